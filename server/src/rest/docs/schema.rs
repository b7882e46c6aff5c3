//! Renders summaries of JSON schemas for the API reference page.

use leptos::either::EitherOf3;
use leptos::prelude::*;
use serde_json::Value;
use words::view;

use super::operation::{render_inline_code, str_or_empty};
use crate::rest::openapi::DOCUMENT;

/// Renders a named schema with a table of its fields.
pub fn render_component(name: &str, schema: &Value) -> impl IntoView + use<> {
    let parts = schema["allOf"].as_array().map_or_else(|| vec![schema], |parts| parts.iter().collect());
    let rows: Vec<_> = parts.iter().flat_map(|part| render_field_rows(resolve(part))).collect();
    let table = (!rows.is_empty()).then(|| view! { <div class="wide"><table><tbody>{rows}</tbody></table></div> });
    let type_summary = (table.is_none()).then(|| view! { <p>{render_type(schema)}</p> });
    view! {
        <article id=anchor(name)>
            <h3><code>{name.to_owned()}</code></h3>
            <p>{render_inline_code(str_or_empty(&schema["description"]))}</p>
            {table}
            {type_summary}
        </article>
    }
}

/// Returns the schema that a reference names, or else the schema itself.
fn resolve(schema: &Value) -> &Value {
    let named = schema["$ref"].as_str().and_then(|path| DOCUMENT.pointer(path.trim_start_matches('#')));
    named.unwrap_or(schema)
}

/// An optional reference has its description on one of its alternatives.
fn field_description(field: &Value) -> &str {
    let alternatives = field["oneOf"].as_array().into_iter().flatten();
    std::iter::once(field).chain(alternatives).find_map(|part| part["description"].as_str()).unwrap_or_default()
}

fn render_field_rows(schema: &Value) -> Vec<AnyView> {
    let required = |name: &str| schema["required"].as_array().is_some_and(|names| names.iter().any(|one| one == name));
    let fields = schema["properties"].as_object().into_iter().flatten().map(|(name, field)| {
        view! {
            <tr>
                <th scope="row">
                    <code>{name.clone()}</code>
                    {required(name).then(|| view! { <small>{t!(api_docs.required)}</small> })}
                </th>
                <td>{render_type(field)}</td>
                <td>{render_inline_code(field_description(field))}</td>
            </tr>
        }
        .into_any()
    });
    fields.collect()
}

/// Renders a schema's type on one line: a link to a named schema, alternatives, enum values, an array or a primitive.
pub fn render_type(schema: &Value) -> AnyView {
    if let Some(name) = schema["$ref"].as_str().and_then(|path| path.rsplit('/').next()) {
        return view! { <a href=format!("#{}", anchor(name))><code>{name.to_owned()}</code></a> }.into_any();
    }
    let alternatives = ["oneOf", "anyOf", "allOf"].into_iter().find_map(|key| schema[key].as_array());
    let view = if let Some(alternatives) = alternatives {
        let rendered = alternatives.iter().filter(|alternative| alternative["type"] != "null").map(render_type);
        EitherOf3::A(
            rendered
                .enumerate()
                .map(|(index, alternative)| ((index > 0).then_some(t!(api_docs.or)), alternative))
                .collect_view(),
        )
    } else if let Some(values) = schema["enum"].as_array() {
        let values: Vec<String> = values.iter().map(|value| str_or_empty(value).to_owned()).collect();
        EitherOf3::B(values.into_iter().map(|value| view! { <code>{value}</code> " " }).collect_view())
    } else {
        EitherOf3::C(
            (schema["type"] == "array")
                .then(|| (t!(api_docs.list_of), render_type(&schema["items"])))
                .map_or_else(|| primitive_type_name(schema).into_any(), |list| view! { {list.0} {list.1} }.into_any()),
        )
    };
    view.into_any()
}

fn primitive_type_name(schema: &Value) -> String {
    let types = match &schema["type"] {
        Value::String(name) => name.clone(),
        Value::Array(names) => {
            names.iter().map(str_or_empty).filter(|name| *name != "null").collect::<Vec<_>>().join(t!(api_docs.or))
        }
        _ => t!(api_docs.any_json).to_owned(),
    };
    match schema["format"].as_str() {
        Some(format) => format!("{types} ({format})"),
        None => types,
    }
}

fn anchor(name: &str) -> String {
    format!("schema-{}", name.replace(|c: char| !c.is_ascii_alphanumeric(), "-"))
}
