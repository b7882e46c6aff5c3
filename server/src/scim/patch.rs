//! SCIM PATCH requests. All operations are parsed first, and then applied atomically.

use std::collections::HashSet;

use serde_json::{Value, json};
use service::Error;

use super::filter::AttributePath;
use super::protocol::{JsonObject, ScimError, get_ignore_case};
use super::schema::{AttributeKind, ResourceSchema, as_items};

#[derive(Debug, Default)]
pub struct ScimPatch(Vec<PatchOperation>);

#[derive(Debug)]
struct PatchOperation {
    op: PatchOpKind,
    path: AttributePath,
    /// `null` if the operation has no value.
    value: Value,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum PatchOpKind {
    Add,
    Replace,
    Remove,
}

/// Limits the work of one patch, because other writes are blocked while it runs. The cost is the number of list items
/// processed, weighted by `cost_per_item`. The limit fits 500 simple operations on a group of 10,000.
const MAX_PATCH_COST: usize = 5_000_000;

impl ScimPatch {
    /// Parses a PATCH body. Skips operations on attributes that Countersign doesn't store.
    pub fn parse(body: &JsonObject, schema: &ResourceSchema) -> Result<Self, ScimError> {
        let syntax = |detail: &str| ScimError::bad_request("invalidSyntax", detail);
        let mut patch = Self::default();
        for operation in
            as_items(get_ignore_case(body, "Operations").ok_or_else(|| syntax(t!(scim.operations_required)))?)
        {
            let operation = operation.as_object().ok_or_else(|| syntax(t!(scim.operations_not_a_list)))?;
            let text = |name| get_ignore_case(operation, name).and_then(Value::as_str).unwrap_or_default().trim();
            let op = match text("op").to_ascii_lowercase().as_str() {
                "add" => PatchOpKind::Add,
                "replace" => PatchOpKind::Replace,
                "remove" => PatchOpKind::Remove,
                _ => return Err(syntax(t!(scim.unknown_op))),
            };
            if op != PatchOpKind::Remove && !operation.keys().any(|key| key.eq_ignore_ascii_case("value")) {
                return Err(Error::field("value", t!(scim.value_required)).into());
            }
            patch.parse_operation(
                op,
                text("path"),
                get_ignore_case(operation, "value").unwrap_or(&Value::Null),
                schema,
            )?;
        }
        Ok(patch)
    }

    /// Parses `path` and adds the operation. Without a path, each key of `value` is treated as a path.
    fn parse_operation(
        &mut self,
        op: PatchOpKind,
        path: &str,
        value: &Value,
        schema: &ResourceSchema,
    ) -> Result<(), ScimError> {
        if !path.is_empty() && !path.eq_ignore_ascii_case(schema.id) {
            let path = AttributePath::parse(path, schema)
                .map_err(|message| ScimError::bad_request("invalidPath", t!(scim.invalid_path, problem = message)))?;
            return path.map_or(Ok(()), |path| self.push_operation(op, path, value));
        }
        if op == PatchOpKind::Remove {
            return Err(Error::field("path", t!(scim.path_required)).into());
        }
        let values = value.as_object().ok_or_else(|| Error::field("value", t!(scim.value_not_an_object)))?;
        values.iter().try_for_each(|(path, value)| self.parse_operation(op, path, value, schema))
    }

    fn push_operation(&mut self, op: PatchOpKind, path: AttributePath, raw_value: &Value) -> Result<(), ScimError> {
        let AttributePath { attribute, filter, part } = &path;
        let is_whole_attribute = filter.is_none() && part.is_none();
        if op == PatchOpKind::Remove && is_whole_attribute && attribute.required && raw_value.is_null() {
            return Err(ScimError::bad_request("mutability", t!(scim.cannot_remove, attribute = attribute.name)));
        }
        // Sub-attributes that the object omits keep their values.
        if let (AttributeKind::Object(parts), None, Value::Object(values)) = (attribute.kind, part, raw_value) {
            for (name, value) in values {
                if let Some(part) = parts.iter().find(|part| part.name.eq_ignore_ascii_case(name)) {
                    self.push_operation(op, AttributePath { part: Some(part), ..path.clone() }, value)?;
                }
            }
            return Ok(());
        }
        let value = part.unwrap_or(attribute).normalize(raw_value)?;
        // Keep an empty list distinct from `null`, because removing `[]` must not remove every item.
        let is_list = is_whole_attribute && matches!(attribute.kind, AttributeKind::List(_));
        let value = value.unwrap_or_else(|| if is_list && !raw_value.is_null() { json!([]) } else { Value::Null });
        self.0.push(PatchOperation { op, path, value });
        Ok(())
    }

    /// Applies all operations in order, and returns the updated attributes.
    pub fn apply(&self, mut attributes: JsonObject) -> Result<JsonObject, Error> {
        let mut work = 0;
        for operation in &self.0 {
            let AttributePath { attribute, part, .. } = operation.path;
            let target = attributes.entry(attribute.name).or_insert(Value::Null);
            match (attribute.kind, part) {
                (AttributeKind::List(_), _) => {
                    let before = if let Value::Array(list) = target.take() { list } else { Vec::new() };
                    work += before.len() * operation.cost_per_item();
                    if work > MAX_PATCH_COST {
                        return Err(Error::field("Operations", t!(scim.patch_too_costly)));
                    }
                    *target = operation.apply_to_list(before)?.into();
                }
                (_, Some(part)) => target[part.name] = operation.new_value(),
                (_, None) => *target = operation.new_value(),
            }
        }
        Ok(attributes)
    }
}

impl PatchOperation {
    /// Estimates the cost per list item of matching the filter and copying the value.
    fn cost_per_item(&self) -> usize {
        let is_whole_attribute = self.path.filter.is_none() && self.path.part.is_none();
        let copied = if is_whole_attribute { 0 } else { self.value.to_string().len() / 16 };
        self.path.filter.as_ref().map_or(1, |filter| filter.cost()) + copied
    }

    fn new_value(&self) -> Value {
        if self.op == PatchOpKind::Remove { Value::Null } else { self.value.clone() }
    }

    fn apply_to_list(&self, mut list: Vec<Value>) -> Result<Vec<Value>, Error> {
        let Self { op, path, value } = self;
        let is_primary = |item: &Value| item["primary"] == true;
        let primary_before = list.iter().position(is_primary);
        match (op, &path.filter, path.part) {
            // Entra ID lists the items to remove in `value`, not in a filter.
            (PatchOpKind::Remove, None, None) if !value.is_null() => {
                let key = |item: &Value| item["value"].as_str().map(|text| text.trim().to_lowercase());
                let to_remove: HashSet<_> = as_items(value).iter().map(key).collect();
                list.retain(|item| !to_remove.contains(&key(item)));
                return Ok(list);
            }
            (PatchOpKind::Remove, _, None) => {
                return Ok(list.into_iter().filter(|item| !path.matches_item(item)).collect());
            }
            (PatchOpKind::Replace, None, None) => return Ok(as_items(value).to_vec()),
            (PatchOpKind::Add, None, None) => {
                let present: HashSet<_> = list.iter().collect();
                let new: Vec<_> = as_items(value).iter().filter(|item| !present.contains(item)).cloned().collect();
                list.extend(new);
            }
            _ => self.apply_to_matching_items(&mut list)?,
        }
        if let Some(before) = primary_before.filter(|_| list.iter().filter(|item| is_primary(item)).count() > 1) {
            list[before]["primary"] = false.into();
        }
        Ok(list)
    }

    fn apply_to_matching_items(&self, list: &mut Vec<Value>) -> Result<(), Error> {
        let (path, value) = (&self.path, self.new_value());
        // Entra ID sets `emails[type eq "work"].value` even if no such item exists, so create the item.
        if !value.is_null() && !list.iter().any(|item| path.matches_item(item)) {
            let described = path.filter.iter().flat_map(|filter| filter.required_equalities());
            let item: Value = described.map(|(name, value)| (name, value.clone())).collect();
            if !path.matches_item(&item) {
                return Err(Error::field("path", t!(scim.path_matches_none, attribute = path.attribute.name)));
            }
            list.push(item);
        }
        for item in list.iter_mut().filter(|item| path.matches_item(item)) {
            match (path.part, &value[0]) {
                (Some(part), _) => item[part.name] = value.clone(),
                (None, Value::Object(parts)) => parts.iter().for_each(|(name, part)| item[name] = part.clone()),
                (None, _) => *item = json!({}),
            }
        }
        Ok(())
    }
}
