//! The filter, paging and attribute selection of a SCIM request.

use axum::extract::FromRequestParts;
use axum::http::request::Parts;
use serde_json::Value;
use service::Error;

use super::protocol::{JsonObject, ScimError, get_ignore_case};
use super::schema::{ResourceSchema, as_items};

pub const MAX_PAGE_SIZE: usize = 1000;

/// Limits `attributes` and `excludedAttributes`, because each path is compared with every attribute in the response.
const MAX_PATHS: usize = 200;

/// Parameters from the URL's query string, or from the body of a `.search` request.
pub struct ScimQuery {
    pub filter: Option<String>,
    /// The 1-based index of the first resource to return.
    pub start: usize,
    pub count: usize,
    included_paths: Vec<String>,
    excluded_paths: Vec<String>,
}

impl<S: Send + Sync> FromRequestParts<S> for ScimQuery {
    type Rejection = ScimError;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, ScimError> {
        let mut params = Value::Object(JsonObject::new());
        for (name, value) in form_urlencoded::parse(parts.uri.query().unwrap_or_default().as_bytes()) {
            params[&*name] = as_items(&params[&*name]).iter().cloned().chain([value.into()]).collect();
        }
        Self::parse(params.as_object().unwrap_or(&JsonObject::new()))
    }
}

impl ScimQuery {
    pub fn parse(params: &JsonObject) -> Result<Self, ScimError> {
        let texts = |name: &str| {
            let text = |value: &Value| value.as_str().map_or_else(|| value.to_string(), |text| text.trim().to_owned());
            get_ignore_case(params, name)
                .into_iter()
                .flat_map(as_items)
                .map(text)
                .filter(|text| !text.is_empty())
                .collect::<Vec<_>>()
        };
        let number = |name: &str, default: usize| match texts(name).pop().map(|text| text.parse::<i64>()) {
            None => Ok(default),
            Some(Ok(number)) => Ok(usize::try_from(number).unwrap_or(0)),
            Some(Err(_)) => Err(Error::field(name, t!(scim.not_a_whole_number))),
        };
        let paths = |name: &str| {
            let texts = texts(name);
            let paths: Vec<_> =
                texts.iter().flat_map(|text| text.split(',')).map(|path| path.trim().to_owned()).collect();
            if paths.len() > MAX_PATHS {
                Err(Error::field(name, t!(scim.too_many_attributes, max = MAX_PATHS)))
            } else {
                Ok(paths)
            }
        };
        Ok(Self {
            filter: texts("filter").pop(),
            start: number("startIndex", 1)?.max(1),
            count: number("count", 100)?.min(MAX_PAGE_SIZE),
            included_paths: paths("attributes")?,
            excluded_paths: paths("excludedAttributes")?,
        })
    }

    /// Returns whether the response should include `attribute`, or its sub-attribute `part`.
    pub fn includes(&self, schema: &ResourceSchema, attribute: &str, part: Option<&str>) -> bool {
        let matches_path = |path: &str, any_part: bool| match schema.strip_urn_prefix(path).split_once('.') {
            None => schema.strip_urn_prefix(path).eq_ignore_ascii_case(attribute),
            Some((outer, inner)) => {
                outer.eq_ignore_ascii_case(attribute) && part.map_or(any_part, |part| part.eq_ignore_ascii_case(inner))
            }
        };
        let is_included =
            self.included_paths.is_empty() || self.included_paths.iter().any(|path| matches_path(path, true));
        ["id", "schemas"].contains(&attribute)
            || is_included && !self.excluded_paths.iter().any(|path| matches_path(path, false))
    }

    /// Removes the attributes that the query doesn't ask for from a resource.
    pub fn select_attributes(&self, schema: &ResourceSchema, mut resource: Value) -> Value {
        if let Value::Object(attributes) = &mut resource {
            attributes.retain(|name, _| self.includes(schema, name, None));
            for (name, value) in attributes {
                let values = match value {
                    Value::Array(list) => list.as_mut_slice(),
                    one => std::slice::from_mut(one),
                };
                for parts in values.iter_mut().filter_map(Value::as_object_mut) {
                    parts.retain(|part, _| self.includes(schema, name, Some(part)));
                }
            }
        }
        resource
    }
}
