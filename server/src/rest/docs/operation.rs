//! Renders OpenAPI operations for the API reference page.

use leptos::either::Either;
use leptos::prelude::*;
use serde_json::Value;
use words::view;

use super::schema;

const METHODS: [&str; 5] = ["get", "post", "put", "patch", "delete"];

/// Renders the operations that have this tag, ordered by path.
pub fn render_operations(document: &Value, tag: &str) -> impl IntoView + use<> {
    let paths = document["paths"].as_object().into_iter().flatten();
    let operations = paths.flat_map(|(path, item)| METHODS.map(|method| (method, path, &item[method])));
    let tagged = operations.filter(|(.., operation)| operation["tags"][0] == tag);
    tagged.map(|(method, path, operation)| render_operation(method, path, operation)).collect_view()
}

/// Returns a JSON string's contents, or an empty string for any other value.
pub fn str_or_empty(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

/// Renders text, with the parts between backticks as `<code>`.
pub fn render_inline_code(text: &str) -> impl IntoView + use<> {
    let parts = text.split('`').map(str::to_owned).enumerate();
    parts
        .map(
            |(index, part)| {
                if index % 2 == 1 { Either::Left(view! { <code>{part}</code> }) } else { Either::Right(part) }
            },
        )
        .collect_view()
}

fn render_operation(method: &'static str, path: &str, operation: &Value) -> impl IntoView + use<> {
    let id = format!("{method}-{}", path.trim_matches('/').replace(['/', '{', '}'], "-"));
    let public = operation["security"]
        .as_array()
        .is_some_and(|requirements| requirements.iter().any(|requirement| *requirement == serde_json::json!({})));
    view! {
        <article id=id.clone() class="operation">
            <h3>
                <a href=format!("#{id}")>
                    <span class=format!("method {method}")>{method.to_uppercase()}</span>
                    <code>{path.to_owned()}</code>
                </a>
            </h3>
            <p>
                <strong>{format!("{}. ", str_or_empty(&operation["summary"]))}</strong>
                {render_inline_code(str_or_empty(&operation["description"]))}
                {public.then_some(t!(api_docs.public))}
            </p>
            {render_parameters(&operation["parameters"])}
            {render_request_body(&operation["requestBody"])}
            {render_responses(&operation["responses"])}
        </article>
    }
}

fn render_parameters(parameters: &Value) -> Option<impl IntoView + use<>> {
    let parameters = parameters.as_array().filter(|parameters| !parameters.is_empty())?;
    let rows = parameters.iter().map(|parameter| {
        let required = parameter["required"].as_bool().unwrap_or_default();
        view! {
            <tr>
                <th scope="row">
                    <code>{str_or_empty(&parameter["name"]).to_owned()}</code>
                    {required.then(|| view! { <small>{t!(api_docs.required)}</small> })}
                </th>
                <td>{str_or_empty(&parameter["in"]).to_owned()}</td>
                <td>{schema::render_type(&parameter["schema"])}</td>
                <td>{render_inline_code(str_or_empty(&parameter["description"]))}</td>
            </tr>
        }
    });
    Some(view! {
        <h4>{t!(api_docs.parameters)}</h4>
        <div class="wide"><table><tbody>{rows.collect_view()}</tbody></table></div>
    })
}

fn render_request_body(body: &Value) -> Option<impl IntoView + use<>> {
    let schema = body.get("content")?.as_object()?.values().next()?.get("schema")?;
    Some(view! { <h4>{t!(api_docs.body)}</h4><p>{schema::render_type(schema)}</p> })
}

fn render_responses(responses: &Value) -> impl IntoView + use<> {
    let all = responses.as_object().into_iter().flatten();
    let (successes, errors): (Vec<_>, Vec<_>) = all.partition(|(status, _)| status.starts_with('2'));
    let problems = errors.into_iter().filter(|(status, _)| *status != "default").map(|(status, response)| {
        view! { <span title=str_or_empty(&response["description"]).to_owned()><code>{status.clone()}</code>" "</span> }
    });
    let problems = problems.collect_view();
    let rows = successes.into_iter().map(|(status, response)| {
        let content = response["content"].as_object().and_then(|content| content.values().next());
        view! {
            <tr>
                <th scope="row">{status.clone()}</th>
                <td>{str_or_empty(&response["description"]).to_owned()}</td>
                <td>{content.map(|content| schema::render_type(&content["schema"]))}</td>
            </tr>
        }
    });
    view! {
        <h4>{t!(api_docs.answers)}</h4>
        <div class="wide"><table><tbody>{rows.collect_view()}</tbody></table></div>
        <p><a href="#problems">{t!(api_docs.problems)}</a>": "{problems}<code>"5xx"</code></p>
    }
}
