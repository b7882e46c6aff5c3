//! The card that shows a request's payload.

use governance::StateName;
use governance::payloads::change_summary::PayloadFormat;
use governance::payloads::payload::Digest;
use leptos::prelude::*;
use words::view;

use super::super::options::PayloadLayout;
use super::super::rendered::{RenderedPayload, RenderedPayloadBody};
use super::lines::FoldableLines;
use super::notes::render_notices;
use super::rows::DiffTable;
use super::toolbar::{render_line_form, render_pagination, render_toolbar};
use super::viewer_link;
use crate::components::requests::collapsible::CollapsibleCard;
use crate::kit::{Badge, Card, Code, EmptyState, Glyph, non_empty};

/// Shows the payload as a diff if it has an earlier text or is a patch, and as plain content otherwise.
#[component]
pub fn PayloadCard(
    /// `None` if the request has no payload.
    rendered: Option<RenderedPayload>,
    /// The digest that a claim must present.
    digest: Digest,
    download_url: String,
    /// If the payload was removed, a sentence that says when and why.
    #[prop(into, optional)]
    removed: String,
    /// The request's state. Once the request has ended, the card no longer speaks of the future.
    #[prop(optional)]
    state: Option<StateName>,
    /// Whether a summary stands above the card, so that it can start folded.
    #[prop(optional)]
    follows_summary: bool,
    /// Stands above the payload.
    #[prop(optional_no_strip)]
    intro: Option<AnyView>,
) -> impl IntoView {
    let (title, download_before) = match state {
        Some(StateName::Succeeded) => (t!(payload.title_succeeded), t!(payload.download_previous)),
        Some(state) if state.is_final() => (t!(payload.title_ended), t!(payload.download_previous)),
        _ => (t!(payload.title), t!(payload.download_before)),
    };
    let Some(rendered) = rendered else {
        let was_removed = !removed.is_empty();
        let message = non_empty(removed).unwrap_or_else(|| t!(payload.no_payload).to_owned());
        return view! {
            <Card title id="payload">
                <p class="text-muted">{message}</p>
                {was_removed.then(|| view! { <p class="min-w-0 break-all">{rich!(payload.digest, digest = <Code>{digest.to_string()}</Code>)}</p> })}
            </Card>
        }
        .into_any();
    };
    let can_download = !(rendered.options.locks_secrets && rendered.has_secrets);
    let before = (rendered.has_before && rendered.options.base.is_none() && can_download).then(|| {
        view! { <a class="link" href=format!("{download_url}?side=before")>{download_before}</a> }
    });
    let footer = view! {
        <div class="card-footer reader-footer">
            {can_download.then(|| view! { <a class="link" href=download_url>{t!(payload.download)}</a> })}
            {before}
            <span class="reader-digest">{rich!(payload.digest, digest = <Code>{digest.to_string()}</Code>)}</span>
        </div>
    };
    let format = match rendered.summary.as_ref().map(|summary| summary.format) {
        Some(PayloadFormat::Plan) => t!(payload.format_plan),
        Some(PayloadFormat::Sql) => t!(payload.format_sql),
        _ => media_type_label(&rendered.media_type),
    };
    let format = format.to_owned();
    let compared = rendered.options.base.map(
        |number| view! { <span class="text-sm text-muted max-md:hidden">{t!(release.compared_with, number)}</span> },
    );
    let suffix = view! { <span class="fold-suffix">{compared} <Badge>{format}</Badge></span> }.into_any();
    let open = !follows_summary || rendered.starts_open();
    view! {
        <CollapsibleCard title id="payload" flush=true open title_suffix=Some(suffix)>
            {intro}
            <PayloadViewer rendered label=title />
            {footer}
        </CollapsibleCard>
    }
    .into_any()
}

/// Returns the common name of a media type, or the media type itself if it has none.
fn media_type_label(media_type: &str) -> &str {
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
pub fn PayloadViewer(
    rendered: RenderedPayload,
    /// The label for screen readers.
    label: &'static str,
) -> impl IntoView {
    let view = rendered.options.view;
    let tab = |(name, layout): &(&'static str, PayloadLayout)| {
        viewer_link(rendered.options.with_layout(*layout).href(), "tab", name, *layout == view)
    };
    let tabs: Vec<_> = rendered.layouts.iter().map(tab).collect();
    let notes = render_notices(&rendered);
    let (tools, links) = (render_toolbar(&rendered), render_pagination(&rendered));
    let line_form = render_line_form(&rendered);
    let body = match rendered.body {
        RenderedPayloadBody::Same { formatting_differs: layout } => {
            let (title, text) = match (layout, rendered.line_ends) {
                (_, Some(_)) => (t!(payload.only_line_endings_title), t!(payload.only_line_endings_text)),
                (_, None) if rendered.options.base.is_some() => (t!(release.same_title), t!(release.same_text)),
                (true, None) => (t!(payload.no_change_title), t!(payload.only_layout_text)),
                (false, None) => (t!(payload.no_change_title), t!(payload.no_change_text)),
            };
            view! { <EmptyState icon=Glyph::FileText title text /> }.into_any()
        }
        RenderedPayloadBody::Lines(lines) => {
            let lines = view! { <FoldableLines lines options=rendered.options dangerous=rendered.dangerous_objects /> };
            view! { <div class="reader" tabindex="0" role="region" aria-label=label>{lines}</div> }.into_any()
        }
        RenderedPayloadBody::Rows(groups) => {
            let rows = view! { <DiffTable groups split={view == PayloadLayout::Split} dangerous=rendered.dangerous_objects /> };
            view! { <div class="reader diff" tabindex="0" role="region" aria-label=label>{rows}</div> }.into_any()
        }
    };
    view! {
        {notes}
        {(!tabs.is_empty()).then(|| view! { <nav class="tabs" aria-label=t!(payload.views_label)>{tabs}</nav> })}
        {tools}
        {body}
        {links}
        {line_form}
    }
}
