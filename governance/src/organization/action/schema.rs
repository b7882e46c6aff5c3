//! Static checks of a payload schema: keywords that have no effect, and references that make validation too expensive.

use crate::support::nearest::nearest;
use crate::support::visible::one_line;
use serde_json::{Map, Value};
use std::collections::BTreeMap;

/// Keywords whose subschemas apply to the same value as the schema itself.
const IN_PLACE_APPLICATORS: &str = "allOf anyOf oneOf not if then else dependentSchemas dependencies";
/// The other keywords with subschemas.
const CHILD_APPLICATORS: &str = "properties patternProperties additionalProperties unevaluatedProperties propertyNames items \
    prefixItems additionalItems unevaluatedItems contains contentSchema $defs definitions";
/// Keywords whose value maps names to subschemas.
const MAP_KEYWORDS: &str = "properties patternProperties dependentSchemas dependencies $defs definitions";
/// Keywords without subschemas, from draft 4 to 2020-12.
const LEAF_KEYWORDS: &str = "type enum const required dependentRequired format pattern minimum maximum exclusiveMinimum \
    exclusiveMaximum multipleOf minLength maxLength minItems maxItems uniqueItems minContains maxContains minProperties \
    maxProperties contentEncoding contentMediaType title description default examples deprecated readOnly writeOnly id $id \
    $schema $ref $anchor $comment $vocabulary $dynamicRef $dynamicAnchor $recursiveRef $recursiveAnchor";
const FORMATS: &str = "date date-time time duration email idn-email hostname ipv4 ipv6 uri uri-reference uri-template iri \
    iri-reference uuid regex json-pointer relative-json-pointer";

/// Older drafts, each with the keywords and formats that the next draft added.
const ADDED_AFTER_DRAFT: [(&str, &str); 4] = [
    ("2019-09", "prefixItems $dynamicRef"),
    (
        "draft-07",
        "dependentRequired dependentSchemas unevaluatedProperties unevaluatedItems minContains maxContains uuid duration",
    ),
    ("draft-06", "if then else iri iri-reference idn-email relative-json-pointer"),
    ("draft-04", "const contains propertyNames uri-reference uri-template json-pointer"),
];
/// Keywords that don't validate anything.
const ANNOTATIONS: &str = "title description default examples deprecated readOnly writeOnly definitions id";

/// The maximum number of subschemas that can apply to one value. A subschema counts once for each path to it.
pub const MAX_APPLICATIONS: u64 = 20_000;
/// The maximum nesting of references and combinators on one value.
const MAX_CHAIN_DEPTH: usize = 200;
const MAX_WARNINGS: usize = 10;
const MAX_NAME_CHARS: usize = 60;

fn contains_word(list: &str, word: &str) -> bool {
    list.split_whitespace().any(|known| known == word)
}

/// Returns the subschemas directly under these keywords, each with its path from `schema`.
fn children<'a>(schema: &'a Map<String, Value>, keywords: &str) -> Vec<(String, &'a Map<String, Value>)> {
    let mut found = Vec::new();
    for (keyword, value) in schema.iter().filter(|(keyword, _)| contains_word(keywords, keyword)) {
        match value {
            Value::Object(map) if contains_word(MAP_KEYWORDS, keyword) => {
                found.extend(map.iter().map(|(name, child)| (format!("{keyword}.{name}"), child)));
            }
            Value::Array(list) => {
                found.extend(list.iter().enumerate().map(|(index, child)| (format!("{keyword}[{index}]"), child)));
            }
            child => found.push((keyword.clone(), child)),
        }
    }
    found.into_iter().filter_map(|(path, child)| Some((path, child.as_object()?))).collect()
}

/// Returns the schema and all its subschemas, each with the path prefix of its keywords, such as `properties.name.`.
fn subschemas(root: &Value) -> Vec<(String, &Map<String, Value>)> {
    let mut all: Vec<_> = root.as_object().map(|root| (String::new(), root)).into_iter().collect();
    let mut next = 0;
    while let Some((prefix, schema)) = all.get(next).cloned() {
        let below =
            [IN_PLACE_APPLICATORS, CHILD_APPLICATORS].into_iter().flat_map(|keywords| children(schema, keywords));
        all.extend(below.map(|(path, child)| (format!("{prefix}{}.", one_line(&path, MAX_NAME_CHARS)), child)));
        next += 1;
    }
    all
}

/// Returns warnings about unknown keywords and formats. JSON Schema ignores them, so they validate nothing.
pub fn warnings(schema: &Value) -> Vec<String> {
    let keywords =
        || [IN_PLACE_APPLICATORS, CHILD_APPLICATORS, LEAF_KEYWORDS].into_iter().flat_map(str::split_whitespace);
    let suggestion =
        |meant: Option<&str>| meant.map(|meant| t!(actions.schema_did_you_mean, meant)).unwrap_or_default();
    let warning = |prefix: &str, keyword: &str, value: &Value| {
        let name = one_line(keyword, MAX_NAME_CHARS);
        let path = format!("{prefix}{name}");
        if !keyword.starts_with("x-") && !keywords().any(|known| known == keyword) {
            return Some(t!(actions.schema_unknown_keyword, path, suggestion = suggestion(nearest(&name, keywords()))));
        }
        let format = value.as_str().filter(|format| keyword == "format" && !contains_word(FORMATS, format))?;
        let format = one_line(format, MAX_NAME_CHARS);
        let suggestion = suggestion(nearest(&format, FORMATS.split_whitespace()));
        Some(t!(actions.schema_unknown_format, format, path, suggestion))
    };
    let all = subschemas(schema);
    let draft = ADDED_AFTER_DRAFT
        .iter()
        .position(|(draft, _)| schema["$schema"].as_str().is_some_and(|url| url.contains(draft)));
    let entries = all.iter().flat_map(|(prefix, schema)| schema.iter().map(move |entry| (prefix, schema, entry)));
    let warnings = entries.filter_map(|(prefix, schema, (keyword, value))| {
        warning(prefix, keyword, value).or_else(|| {
            let draft = draft.filter(|draft| is_ignored_by_draft(*draft, schema, keyword))?;
            Some(t!(
                actions.schema_ignored_by_draft,
                path = format!("{prefix}{keyword}"),
                draft = ADDED_AFTER_DRAFT[draft].0
            ))
        })
    });
    warnings.take(MAX_WARNINGS).collect()
}

/// Whether the schema's draft, an index into [`ADDED_AFTER_DRAFT`], ignores `keyword`. A draft ignores keywords that
/// were added later, and up to draft 7, all siblings of a `$ref`.
fn is_ignored_by_draft(draft: usize, schema: &Map<String, Value>, keyword: &str) -> bool {
    let name = schema[keyword].as_str().filter(|_| keyword == "format").unwrap_or(keyword);
    let checks = !(keyword.starts_with('$') || keyword.starts_with("x-") || contains_word(ANNOTATIONS, keyword));
    ADDED_AFTER_DRAFT[..=draft].iter().any(|(_, added)| contains_word(added, name))
        || draft > 0 && checks && schema.contains_key("$ref")
}

/// Returns a value to fill in, with the schema's required fields.
pub fn blank(schema: &Value) -> Value {
    if let Some(required) = schema["required"].as_array() {
        let field = |name: &str| (name.to_owned(), blank(&schema["properties"][name]));
        return Value::Object(required.iter().filter_map(Value::as_str).map(field).collect());
    }
    // A number or a boolean would pass unread, so it starts as `null`.
    match schema["type"].as_str() {
        Some("object") => Value::Object(Map::new()),
        Some("array") => Value::Array(Vec::new()),
        Some("string") => Value::from(""),
        _ => Value::Null,
    }
}

/// Whether references make more than [`MAX_APPLICATIONS`] subschemas apply to one value, or form an overlong chain.
/// Recursion into parts of the value doesn't count, because the payload's depth limits it.
pub fn multiplies_work(root: &Value) -> bool {
    let mut counts = BTreeMap::new();
    subschemas(root).iter().any(|(_, schema)| count_applications(root, schema, 0, &mut counts) > MAX_APPLICATIONS)
}

/// Counts the subschemas that apply to one value. Follows only JSON Pointer references. The limits on validation itself
/// cover other references.
fn count_applications(
    root: &Value,
    schema: &Map<String, Value>,
    depth: usize,
    counts: &mut BTreeMap<*const Map<String, Value>, u64>,
) -> u64 {
    if let Some(count) = counts.get(&std::ptr::from_ref(schema)) {
        return *count;
    }
    if depth > MAX_CHAIN_DEPTH {
        return u64::MAX;
    }
    // Validators stop at a cycle, so it counts once.
    counts.insert(schema, 1);
    let pointer = schema.get("$ref").and_then(Value::as_str).and_then(|reference| reference.strip_prefix('#'));
    let referred = pointer.and_then(|pointer| root.pointer(pointer)?.as_object());
    let applied = children(schema, IN_PLACE_APPLICATORS).into_iter().map(|(_, child)| child).chain(referred);
    let count = applied.map(|child| count_applications(root, child, depth + 1, counts)).fold(1, u64::saturating_add);
    counts.insert(schema, count);
    count
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn unknown_keywords_and_formats_are_reported_with_their_path() {
        let schema = json!({ "require": ["a"], "properties": { "until": { "format": "datetime", "x-note": 1 } } });
        assert_eq!(
            warnings(&schema),
            [
                "`require` isn't a keyword of JSON Schema, so it checks nothing. Did you mean `required`?",
                "The format `datetime` at `properties.until.format` is unknown, so it checks nothing. Did you mean `date-time`?"
            ]
        );
        assert_eq!(warnings(&json!({ "flag": "checkout", "percent": 5 })).len(), 2, "an example isn't a schema");
    }

    #[test]
    fn keywords_ignored_by_an_older_draft_are_reported() {
        let properties =
            json!({ "id": { "format": "uuid" }, "name": { "$ref": "#", "title": "Name", "maxLength": 9 } });
        let mut schema = json!({ "properties": properties, "const": 1 });
        assert_eq!(warnings(&schema), [""; 0]);
        schema["$schema"] = json!("http://json-schema.org/draft-07/schema#");
        let paths: Vec<_> = warnings(&schema).iter().map(|text| text.split('`').nth(1).unwrap().to_owned()).collect();
        assert_eq!(paths, ["properties.id.format", "properties.name.maxLength"]);
    }

    #[test]
    fn names_of_properties_and_values_are_not_keywords() {
        let schema = json!({ "properties": { "flag": { "const": { "any": 1 }, "default": { "other": 2 } } } });
        assert_eq!(warnings(&schema), [""; 0]);
    }

    #[test]
    fn doubling_references_multiply_work_and_recursion_does_not() {
        let doubling = |levels: usize| {
            let next = |level: usize| json!({ "$ref": format!("#/$defs/{}", level + 1) });
            let level = |level: usize| (level.to_string(), json!({ "allOf": [next(level), next(level)] }));
            let definitions: Map<_, _> = (0..levels).map(level).chain([(levels.to_string(), json!({}))]).collect();
            json!({ "$defs": definitions, "properties": { "a": { "$ref": "#/$defs/0" } } })
        };
        assert!(!multiplies_work(&doubling(8)));
        assert!(multiplies_work(&doubling(24)) && multiplies_work(&doubling(300)));
        let node = json!({ "properties": { "child": { "$ref": "#" } } });
        assert!(!multiplies_work(&json!({ "anyOf": [node, node] })));
    }
}
