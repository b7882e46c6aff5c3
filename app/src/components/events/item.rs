//! Renders one event as a timeline item.

use chrono::SecondsFormat;
use governance::event::{EventKind, has_comment};
use governance::policy::Scope;
use governance::wire::events::EventView;
use governance::wire::requests::{PolicyChangeSummary, ResourceRef};
use leptos::prelude::*;
use words::view;

use super::{icon_and_tone, request_title};
use crate::actions;
use crate::components::markdown::Markdown;
use crate::components::plain_text::PlainText;
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::kit::{Badge, Code, CodeBlock, Disclosure, Fact, Facts, Glyph, TimelineItem, Tone, classes};
use crate::moment::Moment;

/// An event on a timeline. In the `audit` log, it also shows all details and links to its subject and related events.
#[component]
pub fn EventItem(
    event: EventView,
    moment: Moment,
    #[prop(optional)] audit: bool,
    /// Whether the item is on a break-glass session's timeline, which links to requests and shows full timestamps.
    #[prop(optional)]
    in_session: bool,
    /// Why this approval no longer counts.
    #[prop(optional_no_strip)]
    uncounted: Option<String>,
) -> impl IntoView {
    let (icon, tone) = if uncounted.is_some() { (Glyph::CircleDashed, Tone::Neutral) } else { icon_and_tone(&event) };
    let uncounted = uncounted.map(|text| remark(&text));
    let actor = event.actor_name();
    let token = event.token.as_ref().map(|token| t!(audit.through_token, token));
    let sentence = match event.kind {
        Some(_) => view! {
            <strong>{reveal_hidden(&actor).0}</strong>
            {token.map(|token| view! { <span class="text-muted">{token}</span> })}
            " "
            {reveal_hidden(&event.sentence).0}
        }
        .into_any(),
        None => view! { <strong>{t!(audit.unreadable_event, number = event.sequence)}</strong> ": " {reveal_hidden(&event.sentence).0} }
            .into_any(),
    };
    let time = match (audit, in_session) {
        (true, _) => moment.time_with_seconds(event.at),
        (false, true) => moment.full_date(event.at),
        (false, false) => moment.ago(event.at),
    };
    // Omit a request's reason outside the audit log, because the request's page already shows it.
    let quoted = event.text.as_ref().filter(|_| audit || event.kind != Some(EventKind::RequestOpened));
    let quoted = quoted.map(|text| {
        let text = if event.kind.is_some_and(has_comment) {
            view! { <Markdown text=text.as_str() /> }.into_any()
        } else {
            view! { <PlainText text=text.as_str() /> }.into_any()
        };
        view! { <div class="quote">{text}</div> }
    });
    let request = event.request.as_ref().filter(|_| in_session).map(|request| {
        let subject = readable_subject(&event);
        view! { <p class="event-about"><a class="link" href=format!("/approvals/{}", request.id)>{subject}</a></p> }
    });
    let id = format!("event-{}", event.sequence);
    let about = audit.then(|| {
        let proposed = proposed_change(&event).map(|text| remark(&text));
        (proposed, version_difference(&event), audit_footer(&event))
    });
    let prominent = is_highlighted(&event);
    view! {
        <TimelineItem id icon tone prominent sentence time>
            {request}
            {uncounted}
            {quoted}
            {about}
        </TimelineItem>
    }
}

fn readable_subject(event: &EventView) -> String {
    reveal_hidden(&event.readable_subject(&actions::known())).0
}

/// Says how a new version of a policy differs: "Weaker. Approvals: 1 (was: 2)".
pub fn version_difference(event: &EventView) -> Option<AnyView> {
    let change = event.policy_change().filter(|_| event.kind == Some(EventKind::PolicyChanged))?;
    Some(remark(change.line().strip_prefix(&change.headline())?.trim_start_matches(". ")))
}

/// Says what an opened request asks to change: "Unbind Production Deploy Gate from the organization".
pub(crate) fn proposed_change(event: &EventView) -> Option<String> {
    PolicyChangeSummary::new(&event.proposed_changes()).map(|summary| summary.text)
}

fn remark(text: &str) -> AnyView {
    let text = reveal_hidden(text).0;
    view! { <p class="text-sm text-muted wrap-anywhere">{text}</p> }.into_any()
}

/// Renders the audit log's extra line: an importance badge, the request's title, the subject and the details.
fn audit_footer(event: &EventView) -> impl IntoView + use<> {
    let subject = readable_subject(event);
    // The styles hide a subject under the row or the band that already names it.
    let class = if is_about_session(event) {
        "event-session"
    } else if is_change(event) {
        ""
    } else {
        "event-request"
    };
    let subject = match subject_path(event) {
        Some(href) => view! { <a class=classes(&["link", class]) href=href>{subject}</a> }.into_any(),
        None => view! { <span>{subject}</span> }.into_any(),
    };
    // An opening and the start of a session quote the whole reason.
    let title = match &event.request {
        Some(request) if event.kind != Some(EventKind::RequestOpened) && !is_about_session(event) => {
            request_title(request.id)
        }
        _ => None,
    };
    view! {
        <div class="event-about">
            {is_highlighted(event).then(|| highlight_badge(event))}
            {title.map(|title| view! { <bdi class="event-title">{title}</bdi> })}
            {subject}
            {details_disclosure(event)}
        </div>
    }
}

/// Whether the event is about a break-glass session itself, and not about one of its requests.
pub fn is_about_session(event: &EventView) -> bool {
    event.kind.is_some_and(|kind| kind.key().starts_with("break_glass.") && kind != EventKind::BreakGlassBypassed)
}

/// Whether an event of a request records what Countersign changed when it ran that request.
pub fn is_change(event: &EventView) -> bool {
    event.kind.is_some_and(|kind| !kind.key().starts_with("request.") && kind != EventKind::BreakGlassBypassed)
}

/// Returns whether to highlight an event. Prominent events are highlighted, except in a break-glass session, where all
/// are prominent. There, only bypasses, refused claims, frequent use and overdue reviews or follow-ups are.
pub fn is_highlighted(event: &EventView) -> bool {
    use EventKind as K;
    let highlighted_kinds =
        [K::BreakGlassBypassed, K::ClaimRefused, K::BreakGlassFrequent, K::BreakGlassReviewOverdue, K::FollowUpOverdue];
    event.prominent && (event.session.is_none() || event.kind.is_none_or(|kind| highlighted_kinds.contains(&kind)))
}

/// Renders the badge that says why an event is highlighted.
pub fn highlight_badge(event: &EventView) -> AnyView {
    let (tone, icon, word) = match event.kind {
        None => (Tone::Danger, Glyph::TriangleAlert, t!(audit.unreadable_badge)),
        Some(EventKind::BreakGlassBypassed) => (Tone::Hazard, Glyph::Siren, t!(audit.skipped_badge)),
        Some(_) => (Tone::Warn, Glyph::TriangleAlert, t!(audit.important_badge)),
    };
    view! { <Badge tone icon=icon>{word}</Badge> }.into_any()
}

/// Returns the path of the event's subject. Deleted resources have none.
fn subject_path(event: &EventView) -> Option<String> {
    if let Some(request) = &event.request {
        return Some(format!("/approvals/{}", request.id));
    }
    if let Some(session) = &event.session {
        return Some(format!("/break-glass/{}", session.id));
    }
    if let Some(key) = event.subject.strip_prefix("action ").filter(|_| is_about_action(event)) {
        return Some(format!("/settings/actions/{key}"));
    }
    let is_deletion = matches!(
        event.kind,
        Some(EventKind::ProjectDeleted | EventKind::EnvironmentDeleted | EventKind::ClusterDeleted)
    );
    let resource = event.resource.filter(|_| !is_deletion)?;
    Some(format!("/resources/{}/{}", resource.kind.into_str(), resource.id))
}

fn is_about_action(event: &EventView) -> bool {
    event.kind.is_some_and(|kind| kind.key().starts_with("action."))
}

/// Returns labels and links for the audit log, filtered by the event's session, request or resource.
fn related_links(event: &EventView) -> Vec<(&'static str, String)> {
    let session =
        event.session.as_ref().map(|session| (t!(audit.same_session), format!("/audit?session={}", session.id)));
    let request =
        event.request.as_ref().map(|request| (t!(audit.same_request), format!("/audit?request={}", request.number)));
    let resource = event.resource.map(|ResourceRef { kind, id }| {
        let label = match kind {
            Scope::Organization => t!(audit.same_organization),
            Scope::Project => t!(audit.same_project),
            Scope::Cluster => t!(audit.same_cluster),
            Scope::Environment => t!(audit.same_environment),
        };
        (label, format!("/audit?resource={kind}:{id}"))
    });
    session.into_iter().chain(request).chain(resource).collect()
}

/// Renders links to related events, and the data that an auditor compares with an export: id, hash and stored JSON.
fn details_disclosure(event: &EventView) -> impl IntoView + use<> {
    let related = related_links(event)
        .into_iter()
        .map(|(link_text, href)| view! { <a class="event-more" href=href>{link_text}</a> });
    let related: Vec<_> = related.collect();
    let related = (!related.is_empty())
        .then(|| view! { <Fact term=t!(audit.related_term)><div class="event-same">{related}</div></Fact> });
    let text = event.detail.as_object().filter(|fields| !fields.is_empty());
    let text = text.and_then(|fields| serde_json::to_string_pretty(fields).ok()).map(|text| reveal_hidden(&text).0);
    let id = event.id.to_string();
    let at = event.at.to_rfc3339_opts(SecondsFormat::Micros, true);
    let kind = event.kind.map(|kind| view! { <Fact term=t!(audit.kind_term)><Code>{kind.key()}</Code></Fact> });
    let hash = Some(reveal_hidden(&event.hash).0).filter(|hash| !hash.is_empty());
    let hash = hash.map(|hash| view! { <Fact term=t!(audit.hash_term)><Code>{hash}</Code></Fact> });
    let summary = t!(audit.details_summary, number = event.sequence);
    view! {
        <Disclosure summary=summary.clone() class="disclosure-small">
            <div class="event-detail">
                <Facts>
                    {related}
                    {kind}
                    <Fact term=t!(audit.recorded_term)><Code>{at}</Code></Fact>
                    <Fact term=t!(audit.id_term)><Code>{id}</Code></Fact>
                    {hash}
                </Facts>
                {text.map(|text| view! { <CodeBlock text label=summary wrap=true /> })}
            </div>
        </Disclosure>
    }
}
