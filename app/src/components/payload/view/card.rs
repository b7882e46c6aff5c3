//! The card that shows a request's payload.

use governance::payload::Digest;
use leptos::prelude::*;
use words::view;

use super::super::reading::View;
use super::super::shown::{Body, Shown};
use super::lines::Lines;
use super::notes::notes;
use super::rows::Rows;
use super::tools::{part_links, tools};
use crate::kit::{Badge, Card, Code, EmptyState, Glyph, Tab, Tabs, given};

/// Shows the payload as a diff if it has an earlier text or is a patch, and as plain content otherwise.
#[component]
pub fn PayloadCard(
    /// `None` if the request has no payload.
    shown: Option<Shown>,
    /// The digest that a claim must present.
    digest: Digest,
    download: String,
    /// If the payload was removed, a sentence that says when and why.
    #[prop(into, optional)]
    removed: String,
) -> impl IntoView {
    let Some(shown) = shown else {
        let kept = !removed.is_empty();
        let says = given(removed).unwrap_or_else(|| t!(payload.no_payload).to_owned());
        return view! {
            <Card title=t!(payload.title) id="payload">
                <p class="text-muted">{says}</p>
                {kept.then(|| view! { <p class="min-w-0 break-all">{rich!(payload.digest, digest = <Code>{digest.to_string()}</Code>)}</p> })}
            </Card>
        }
        .into_any();
    };
    let before = shown.before.then(|| {
        view! { <a class="link" href=format!("{download}?side=before")>{t!(payload.download_before)}</a> }
    });
    let footer = view! {
        <div class="reader-footer">
            <a class="link" href=download>{t!(payload.download)}</a>
            {before}
            <span class="reader-digest">{rich!(payload.digest, digest = <Code>{digest.to_string()}</Code>)}</span>
        </div>
    };
    let format = format_of(&shown.media_type).to_owned();
    let badge = view! { <Badge>{format}</Badge> };
    view! {
        <Card title=t!(payload.title) id="payload" flush=true actions=badge.into_any() footer=footer.into_any()>
            <Reader shown label=t!(payload.title) />
        </Card>
    }
    .into_any()
}

/// Returns the common name of a media type, or the media type itself if it has none.
fn format_of(media_type: &str) -> &str {
    match media_type {
        "application/yaml" => t!(payload.format_yaml),
        "application/json" => t!(payload.format_json),
        "text/plain" => t!(payload.format_text),
        "text/x-diff" => t!(payload.format_diff),
        "text/x-shellscript" => t!(payload.format_shell),
        other => other,
    }
}

/// The payload's content, with notices, layout tabs, a toolbar and pagination.
#[component]
pub fn Reader(
    shown: Shown,
    /// The label for screen readers.
    label: &'static str,
) -> impl IntoView {
    let view = shown.reading.view;
    let tabs: Vec<Tab> = shown
        .views
        .iter()
        .map(|(name, view)| Tab::new(*name, shown.reading.viewed(*view).href(), *view == shown.reading.view))
        .collect();
    let notes = notes(&shown);
    let (tools, links) = (tools(&shown), part_links(&shown));
    let body = match shown.body {
        Body::Same { layout } => {
            let (title, text) = match (layout, shown.line_ends) {
                (_, Some(_)) => (t!(payload.only_line_endings_title), t!(payload.only_line_endings_text)),
                (true, None) => (t!(payload.no_change_title), t!(payload.only_layout_text)),
                (false, None) => (t!(payload.no_change_title), t!(payload.no_change_text)),
            };
            view! { <EmptyState icon=Glyph::FileText title text /> }.into_any()
        }
        Body::Lines(lines) => {
            let lines = view! { <Lines lines reading=shown.reading /> };
            view! { <div class="reader" tabindex="0" role="region" aria-label=label>{lines}</div> }.into_any()
        }
        Body::Rows(stretches) => {
            let rows = view! { <Rows stretches split={view == View::Split} /> };
            view! { <div class="reader diff" tabindex="0" role="region" aria-label=label>{rows}</div> }.into_any()
        }
    };
    view! {
        {notes}
        {(!tabs.is_empty()).then(|| view! { <Tabs label=t!(payload.views_label) tabs /> })}
        {tools}
        {body}
        {links}
    }
}
