//! SCIM PATCH requests. All operations are parsed first, and then applied atomically.

use std::collections::HashSet;

use serde_json::{Value, json};
use service::Error;

use super::exchange::{Failure, Object, named};
use super::filter::Path;
use super::schema::{Kind, Schema, items};

#[derive(Debug, Default)]
pub struct Patch(Vec<Operation>);

#[derive(Debug)]
struct Operation {
    verb: Verb,
    path: Path,
    /// `null` if the operation has no value.
    value: Value,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Verb {
    Add,
    Replace,
    Remove,
}

/// The maximum number of list items that one patch can process, such as 500 operations on a group of 10,000. Other
/// writes are blocked while a patch runs.
const MAX_WORK: usize = 5_000_000;

impl Patch {
    /// Parses a PATCH body. Skips operations on attributes that Countersign doesn't store.
    pub fn read(body: &Object, schema: &Schema) -> Result<Self, Failure> {
        let syntax = |detail: &str| Failure::bad("invalidSyntax", detail);
        let mut patch = Self::default();
        for operation in items(named(body, "Operations").ok_or_else(|| syntax(t!(scim.operations_required)))?) {
            let operation = operation.as_object().ok_or_else(|| syntax(t!(scim.operations_not_a_list)))?;
            let text = |name| named(operation, name).and_then(Value::as_str).unwrap_or_default().trim();
            let verb = match text("op").to_ascii_lowercase().as_str() {
                "add" => Verb::Add,
                "replace" => Verb::Replace,
                "remove" => Verb::Remove,
                _ => return Err(syntax(t!(scim.unknown_op))),
            };
            if verb != Verb::Remove && !operation.keys().any(|key| key.eq_ignore_ascii_case("value")) {
                return Err(Error::field("value", t!(scim.value_required)).into());
            }
            patch.push_named(verb, text("path"), named(operation, "value").unwrap_or(&Value::Null), schema)?;
        }
        Ok(patch)
    }

    /// Parses `path` and adds the operation. Without a path, each key of `value` is treated as a path.
    fn push_named(&mut self, verb: Verb, path: &str, value: &Value, schema: &Schema) -> Result<(), Failure> {
        if !path.is_empty() && !path.eq_ignore_ascii_case(schema.id) {
            let path = Path::parse(path, schema)
                .map_err(|says| Failure::bad("invalidPath", t!(scim.invalid_path, problem = says)))?;
            return path.map_or(Ok(()), |path| self.push(verb, path, value));
        }
        if verb == Verb::Remove {
            return Err(Error::field("path", t!(scim.path_required)).into());
        }
        let values = value.as_object().ok_or_else(|| Error::field("value", t!(scim.value_not_an_object)))?;
        values.iter().try_for_each(|(path, value)| self.push_named(verb, path, value, schema))
    }

    fn push(&mut self, verb: Verb, path: Path, given: &Value) -> Result<(), Failure> {
        let Path { attribute, filter, part } = &path;
        let is_whole = filter.is_none() && part.is_none();
        if verb == Verb::Remove && is_whole && attribute.required && given.is_null() {
            return Err(Failure::bad("mutability", t!(scim.cannot_remove, attribute = attribute.name)));
        }
        // Sub-attributes that the object omits keep their values.
        if let (Kind::Object(parts), None, Value::Object(values)) = (attribute.kind, part, given) {
            for (name, value) in values {
                if let Some(part) = parts.iter().find(|part| part.name.eq_ignore_ascii_case(name)) {
                    self.push(verb, Path { part: Some(part), ..path.clone() }, value)?;
                }
            }
            return Ok(());
        }
        let value = part.unwrap_or(attribute).read(given)?;
        // Keep an empty list distinct from `null`, because removing `[]` must not remove every item.
        let is_list = is_whole && matches!(attribute.kind, Kind::List(_));
        let value = value.unwrap_or_else(|| if is_list && !given.is_null() { json!([]) } else { Value::Null });
        self.0.push(Operation { verb, path, value });
        Ok(())
    }

    /// Applies all operations in order, and returns the updated attributes.
    pub fn apply(&self, mut attributes: Object) -> Result<Object, Error> {
        let mut work = 0;
        for operation in &self.0 {
            let Path { attribute, part, .. } = operation.path;
            let target = attributes.entry(attribute.name).or_insert(Value::Null);
            match (attribute.kind, part) {
                (Kind::List(_), _) => {
                    let before = if let Value::Array(list) = target.take() { list } else { Vec::new() };
                    work += before.len() * operation.cost_per_item();
                    if work > MAX_WORK {
                        return Err(Error::field("Operations", t!(scim.patch_too_costly)));
                    }
                    *target = operation.on_list(before)?.into();
                }
                (_, Some(part)) => target[part.name] = operation.new_value(),
                (_, None) => *target = operation.new_value(),
            }
        }
        Ok(attributes)
    }
}

impl Operation {
    /// Estimates the cost per list item of matching the filter and copying the value.
    fn cost_per_item(&self) -> usize {
        let is_whole = self.path.filter.is_none() && self.path.part.is_none();
        let copied = if is_whole { 0 } else { self.value.to_string().len() / 16 };
        self.path.filter.as_ref().map_or(1, |filter| filter.cost()) + copied
    }

    fn new_value(&self) -> Value {
        if self.verb == Verb::Remove { Value::Null } else { self.value.clone() }
    }

    fn on_list(&self, mut list: Vec<Value>) -> Result<Vec<Value>, Error> {
        let Self { verb, path, value } = self;
        let is_primary = |item: &Value| item["primary"] == true;
        let primary_before = list.iter().position(is_primary);
        match (verb, &path.filter, path.part) {
            // Entra ID lists the items to remove in `value`, not in a filter.
            (Verb::Remove, None, None) if !value.is_null() => {
                let key = |item: &Value| item["value"].as_str().map(|text| text.trim().to_lowercase());
                let named: HashSet<_> = items(value).iter().map(key).collect();
                list.retain(|item| !named.contains(&key(item)));
                return Ok(list);
            }
            (Verb::Remove, _, None) => return Ok(list.into_iter().filter(|item| !path.selects(item)).collect()),
            (Verb::Replace, None, None) => return Ok(items(value).to_vec()),
            (Verb::Add, None, None) => {
                let present: HashSet<_> = list.iter().collect();
                let new: Vec<_> = items(value).iter().filter(|item| !present.contains(item)).cloned().collect();
                list.extend(new);
            }
            _ => self.on_items(&mut list)?,
        }
        if let Some(before) = primary_before.filter(|_| list.iter().filter(|item| is_primary(item)).count() > 1) {
            list[before]["primary"] = false.into();
        }
        Ok(list)
    }

    fn on_items(&self, list: &mut Vec<Value>) -> Result<(), Error> {
        let (path, value) = (&self.path, self.new_value());
        // Entra ID sets `emails[type eq "work"].value` even if no such item exists, so create the item.
        if !value.is_null() && !list.iter().any(|item| path.selects(item)) {
            let described = path.filter.iter().flat_map(|filter| filter.equalities());
            let item: Value = described.map(|(name, value)| (name, value.clone())).collect();
            if !path.selects(&item) {
                return Err(Error::field("path", t!(scim.path_matches_none, attribute = path.attribute.name)));
            }
            list.push(item);
        }
        for item in list.iter_mut().filter(|item| path.selects(item)) {
            match (path.part, &value[0]) {
                (Some(part), _) => item[part.name] = value.clone(),
                (None, Value::Object(parts)) => parts.iter().for_each(|(name, part)| item[name] = part.clone()),
                (None, _) => *item = json!({}),
            }
        }
        Ok(())
    }
}
