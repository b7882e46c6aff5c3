//! Renders the API reference page from the OpenAPI document.

use leptos::prelude::*;
use serde_json::Value;
use words::view;

use super::operation::{self, render_inline_code, str_or_empty};
use super::schema;
use crate::rest::problem::kinds;

/// Renders the page as HTML. `per_minute` is the rate limit of an API token, or 0 if there's no limit.
pub fn render(document: &Value, per_minute: u32) -> String {
    let tags: Vec<&str> =
        document["tags"].as_array().into_iter().flatten().map(|tag| str_or_empty(&tag["name"])).collect();
    let groups =
        document["tags"].as_array().into_iter().flatten().map(|tag| render_tag_section(document, tag)).collect_view();
    let schemas = document["components"]["schemas"].as_object().into_iter().flatten();
    let schemas = schemas.map(|(name, schema)| schema::render_component(name, schema)).collect_view();
    let links = tags.iter().map(|tag| view! { <li><a href=format!("#{}", slug(tag))>{(*tag).to_owned()}</a></li> });
    let links = links.collect_view();
    let page = view! {
        <html lang="en">
            <head>
                <meta charset="utf-8"/>
                <meta name="viewport" content="width=device-width, initial-scale=1"/>
                <title>{t!(api_docs.title)}</title>
                <link rel="stylesheet" href="/api/docs.css"/>
                <link rel="icon" href="/favicon.svg"/>
                <script type="module" src="/api/docs.js"></script>
            </head>
            <body>
                <nav aria-label=t!(api_docs.contents)>
                    <p><a href="/">"Countersign"</a></p>
                    <ul>
                        {links}
                        <li><a href="#problems">{t!(api_docs.problems)}</a></li>
                        <li><a href="#schemas">{t!(api_docs.schemas)}</a></li>
                    </ul>
                </nav>
                <main>
                    <h1>{t!(api_docs.title)}</h1>
                    <p>{render_inline_code(str_or_empty(&document["info"]["description"]))}</p>
                    <p>
                        {t!(api_docs.version, version = str_or_empty(&document["info"]["version"]))}
                        {rich!(
                            api_docs.base_address,
                            address = <code>"/api/v1"</code>,
                            link = <a href="/api/openapi.json">"openapi.json"</a>
                        )}
                    </p>
                    <p>{render_rate_limit(per_minute)}</p>
                    <div id="filter" role="search" hidden=true>
                        <label for="q">{t!(api_docs.search_label)}</label>
                        <input id="q" type="search" autocomplete="off" spellcheck="false"
                            placeholder=t!(api_docs.search_placeholder)/>
                        <p role="status"></p>
                    </div>
                    {groups}
                    <section id="problems">
                        <h2>{t!(api_docs.problems)}</h2>
                        <p>{t!(api_docs.problems_intro)}</p>
                        {kinds::ALL.iter().map(|kind| render_problem_kind(kind)).collect_view()}
                    </section>
                    <section id="schemas"><h2>{t!(api_docs.schemas)}</h2>{schemas}</section>
                </main>
            </body>
        </html>
    };
    format!("<!DOCTYPE html>{}", page.to_html())
}

fn render_rate_limit(per_minute: u32) -> AnyView {
    if per_minute == 0 {
        return t!(api_docs.no_limit).into_any();
    }
    view! {
        {t!(api_docs.limit, per_minute)}
        <a href="#problem-rate-limited">"429"</a> "."
    }
    .into_any()
}

fn render_tag_section(document: &Value, tag: &Value) -> impl IntoView + use<> {
    let name = str_or_empty(&tag["name"]).to_owned();
    let description = str_or_empty(&tag["description"]).to_owned();
    let operations = operation::render_operations(document, &name);
    let anchor = slug(&name);
    view! { <section id=anchor class="group"><h2>{name}</h2><p>{description}</p>{operations}</section> }
}

fn render_problem_kind(kind: &'static kinds::ProblemKind) -> impl IntoView {
    view! {
        <article id=format!("problem-{}", kind.code)>
            <h3><code>{kind.code}</code></h3>
            <p><strong>{format!("{} {}. ", kind.status.as_u16(), kind.title)}</strong>{kind.help}</p>
        </article>
    }
}

fn slug(name: &str) -> String {
    name.to_lowercase().replace(' ', "-")
}
