//! One row of a request list, with the reason, action, target, requester, progress and the user's eligibility.

use chrono::TimeDelta;
use governance::ids::MemberId;
use governance::payloads::change_summary::{ChangeSummary, PayloadFormat};
use governance::reporting::evidence::ApprovalBasis;
use governance::request::Verdict;
use governance::wire::requests::{RequestView, RequestWithContext, TargetView};
use governance::{Action, Executor, Risk, StateName, Violation};
use leptos::prelude::*;
use service::requests::Discussion;
use words::view;

use super::badges::{RiskBadge, StaleBadge, StateBadge, action_glyph, basis_badge, headline};
use super::hidden_chars::reveal_hidden;
use super::on_behalf_of::delegate_badge;
use super::outcome::approver_names;
use super::policy_changes::effect_badge;
use super::progress::{ApprovalProgress, ProgressLine};
use super::superseded::superseded_badge;
use crate::components::break_glass::BypassBadge;
use crate::components::payload::danger_badge;
use crate::components::plain_text::one_line;
use crate::islands::selection::SELECTION_FORM_ID;
use crate::kit::{Badge, Glyph, Icon, Tone};
use crate::moment::Moment;

/// A row shows the expiry time if it's within this period.
const EXPIRY_WARNING_PERIOD: TimeDelta = TimeDelta::hours(24);

#[component]
pub fn RequestRow(
    #[prop(into)] request: RequestWithContext,
    me: MemberId,
    moment: Moment,
    /// Adds a checkbox column to select requests for a bulk review. The list must have a
    /// [`SelectionBar`](crate::islands::selection::SelectionBar).
    #[prop(optional)]
    selectable: bool,
    /// Whether the user can approve every request in the list, so that no row needs a badge that says so.
    #[prop(optional)]
    all_need_user: bool,
    /// Whether the user opened every request in the list, so that no row needs a badge that says so.
    #[prop(optional)]
    all_own: bool,
    /// Overrides the link to the request's page, for example to preserve the list's filters.
    #[prop(into, optional)]
    href: String,
    #[prop(optional)] discussion: Discussion,
    #[prop(optional_no_strip)] basis: Option<ApprovalBasis>,
) -> impl IntoView {
    let pending = request.state == StateName::Pending;
    let overtaken = request.context.overtaken_by.as_ref().map(|newer| t!(request.superseded, number = newer.number));
    let is_overtaken = overtaken.is_some();
    let standing = if is_overtaken { None } else { ApprovalProgress::from_request(&request) };
    let chooser = selectable.then(|| selection_checkbox(&request));
    let mark = if let Some(text) = overtaken {
        view! { <Badge plain=true icon=Glyph::CircleDashed>{text}</Badge> }.into_any()
    } else if !pending {
        decided_status(&request, moment)
    } else if (all_need_user && request.can_approve.eligible) || (all_own && !request.can_approve.eligible) {
        ().into_any()
    } else {
        eligibility_badge(&request, me)
    };
    let href = if href.is_empty() { format!("/approvals/{}", request.id) } else { href };
    let reason = one_line(&request.reason);
    let action_and_target = match request.action {
        Action::BreakGlassInitiate => headline(&request).into_any(),
        _ => view! { <span>{format!("{} ", request.verb)}</span> <TargetName target=request.target.clone() /> }
            .into_any(),
    };
    let approvers = approver_names(&request)
        .map(|names| view! { <span class="row-approvers">{t!(inbox.approved_by, names)}</span> });
    // The reason is the most informative title. Fall back to the action if there is none.
    let (title, action_and_target) = if reason.is_empty() {
        (action_and_target, None)
    } else {
        (
            view! { <span class="row-reason" dir="auto">{reason}</span> }.into_any(),
            Some(view! { <span class="row-what">{action_and_target}</span> }),
        )
    };
    let changes_requested = (!discussion.open_change_requests.is_empty())
        .then(|| view! { <Badge tone=Tone::Warn icon=Glyph::MessageSquare>{t!(inbox.changes_requested)}</Badge> });
    let comments = (discussion.comments > 0)
        .then(|| view! { <span class="row-comments"><Badge plain=true icon=Glyph::MessageSquare>{t!(inbox.comments, count = discussion.comments)}</Badge></span> });
    let effect = request.context.policy_change.as_ref().and_then(|change| change.effect).map(effect_badge);
    let emergency = request.bypass.is_some() || request.action == Action::BreakGlassInitiate;
    let through = match &request.opened_by {
        Some(owner) => t!(inbox.through_owner, owner = reveal_hidden(&owner.name).0),
        None if request.via_token => t!(inbox.through_token).to_owned(),
        None => String::new(),
    };
    view! {
        <li class=if emergency { "row row-request row-hazard" } else { "row row-request" } id=format!("request-{}", request.id)>
            {chooser}
            <Icon glyph=action_glyph(request.action) />
            <div class="row-main">
                <p class="row-title">
                    <a href=href>{title}</a>
                    {(request.risk == Risk::Critical).then(|| view! { <RiskBadge risk=Risk::Critical /> })}
                    {danger_badge(&request)}
                    {effect}
                    {changes_requested}
                    {comments}
                    {request.bypass.is_some().then(|| view! { <BypassBadge /> })}
                    {basis_badge(basis, false)}
                    {(request.stale && !is_overtaken).then(|| view! { <StaleBadge /> })}
                    {(!is_overtaken).then(|| superseded_badge(request.superseded_by.as_ref(), false))}
                    {delegate_badge(&request.can_approve, me)}
                </p>
                <p class="row-meta">
                    {action_and_target}
                    <span class="row-number">{format!("#{}", request.number)}</span>
                    <span class="row-by">
                        <span><bdi>{reveal_hidden(&request.requester.name).0}</bdi> {through}</span>
                        <span class="row-age">{moment.ago(request.created_at)}</span>
                    </span>
                    {(!is_overtaken).then(|| expiry_warning(&request, moment))}
                </p>
                {changes_line(&request)}
            </div>
            <div class="row-side">{standing.map(|standing| view! { <ProgressLine progress=standing /> })}{approvers}</div>
            <div class="row-end">
                {mark}
                {selectable.then(|| view! { <span class="row-unlike" hidden=true></span> })}
            </div>
        </li>
    }
}

/// Renders "1.0 → 1.1, replicas 2 → 3", or "Save version 3 of Production Deploy Gate".
fn changes_line(request: &RequestWithContext) -> Option<impl IntoView + use<>> {
    let text = match (&request.context.policy_change, &request.context.comparison) {
        (Some(change), _) => reveal_hidden(&change.text).0,
        (None, Some(comparison)) if comparison.summary.dangers.is_empty() => short_heading(&comparison.summary),
        (None, Some(comparison)) => comparison.gist(),
        (None, None) => describe_payload(request)?,
    };
    Some(view! { <p class="row-changes">{text}</p> })
}

fn describe_payload(request: &RequestView) -> Option<String> {
    let summary = request.payload.summary.as_ref()?;
    let first = summary.lines.first()?;
    // The request's page doesn't show these payloads as changes either.
    if request.action.executor() == Executor::Countersign || summary.format == PayloadFormat::Text {
        return None;
    }
    if first.dangers.is_empty() {
        return Some(short_heading(summary));
    }
    // A row has no list of dangers below it, so it names the first.
    let counts = summary.counts;
    let count = match summary.format {
        // A plan's page counts its resources, and not their fields.
        PayloadFormat::Plan | PayloadFormat::PlanJson => {
            (counts.destroy + counts.add + counts.change).saturating_sub(1)
        }
        _ => summary.truncated(1).more,
    };
    Some(if count == 0 { first.text.clone() } else { t!(release.row_and_more, first = first.text, count) })
}

/// Leaves out "No other setting changed". Only the request's page looks for other changes since the last deployment.
fn short_heading(summary: &ChangeSummary) -> String {
    match summary.version_text() {
        Some(text) if summary.truncated(1).more == 0 => text.to_owned(),
        _ => summary.heading().text,
    }
}

/// Shows a request's target, with the environment emphasized.
#[component]
pub fn TargetName(target: TargetView) -> impl IntoView {
    let name = reveal_hidden(&target.name).0;
    let environment = target.environment.as_ref().map(|name| reveal_hidden(name).0);
    // The target's name dates from when the request was opened. The environment might have been renamed since.
    let parts = environment.and_then(|environment| {
        let (project, rest) = name.split_once(" / ")?;
        let after = rest.strip_prefix(environment.as_str())?;
        Some((project.to_owned(), environment, after.to_owned()))
    });
    match parts {
        Some((project, environment, after)) => view! {
            <span class="row-target">
                <bdi>{project}</bdi> " / " <bdi class="row-environment">{environment}</bdi> {after}
            </span>
        }
        .into_any(),
        None => view! { <bdi class="row-target">{name}</bdi> }.into_any(),
    }
}

/// Renders a checkbox if the user can approve the request, or else a placeholder. Its data attributes let the selection
/// bar restrict a selection to the same action, and the same payload or run.
fn selection_checkbox(request: &RequestWithContext) -> AnyView {
    if !request.can_approve.eligible {
        return view! { <span></span> }.into_any();
    }
    let (action, digest) = (request.action.to_string(), request.payload.digest.to_string());
    view! {
        <label class="choice row-choose">
            <input
                type="checkbox"
                form=SELECTION_FORM_ID
                name="request"
                value=request.id.to_string()
                data-action=action
                data-digest=digest
                data-run=request.context.run.clone()
            />
            <span class="sr-only">{t!(inbox.select_label, number = request.number)}</span>
        </label>
    }
    .into_any()
}

/// Shows the expiry time if the request expires soon.
fn expiry_warning(request: &RequestView, moment: Moment) -> Option<impl IntoView + use<>> {
    let ends = request.expires_at.filter(|ends| *ends - moment.now <= EXPIRY_WARNING_PERIOD)?;
    let what = if request.state == StateName::Approved { t!(inbox.approval_expires) } else { t!(inbox.expires) };
    Some(view! { <span class="row-soon">{what} {moment.relative_time(ends)}</span> })
}

/// Shows whether the user can approve a pending request, or why not.
fn eligibility_badge(request: &RequestWithContext, me: MemberId) -> AnyView {
    let cannot_help = request.context.progress.as_ref().is_some_and(|progress| progress.you_cannot_help);
    if request.can_approve.eligible && cannot_help {
        return view! { <Badge plain=true icon=Glyph::CircleDashed>{t!(inbox.not_needed)}</Badge> }.into_any();
    }
    if request.can_approve.eligible {
        return view! { <Badge plain=true tone=Tone::Accent icon=Glyph::CircleCheck>{t!(inbox.can_approve)}</Badge> }
            .into_any();
    }
    let own_review = request.reviews.iter().find(|review| review.by.id == me.0);
    let (tone, icon, text) = match own_review.map(|review| review.verdict) {
        Some(Verdict::Approve) => (Tone::Ok, Glyph::Check, t!(inbox.you_approved)),
        Some(Verdict::Reject) => (Tone::Danger, Glyph::X, t!(inbox.you_rejected)),
        None if request.requester.id == me.0 => (Tone::Neutral, Glyph::User, t!(inbox.your_request)),
        None => (Tone::Neutral, Glyph::Lock, t!(inbox.not_an_approver)),
    };
    let why = request.can_approve.reason.clone().unwrap_or_default();
    // Use `<details>`, because a `title` tooltip only works with a mouse.
    view! {
        <details class="row-why">
            <summary>
                <Badge plain=true tone icon>{text}</Badge>
                <Icon glyph=Glyph::ChevronDown class="icon-sm" />
                <span class="sr-only">{t!(inbox.why_not_label)}</span>
            </summary>
            <p>{why}</p>
        </details>
    }
    .into_any()
}

/// Shows a decided request's state and the time at which it entered that state.
fn decided_status(request: &RequestWithContext, moment: Moment) -> AnyView {
    if request.blocked_by.iter().any(Violation::is_restored) {
        return view! { <Badge plain=true tone=Tone::Warn icon=Glyph::Lock>{t!(restore.held_badge)}</Badge> }
            .into_any();
    }
    view! {
        <StateBadge state=request.state plain=true stopped=request.context.access_stopped />
        <span>{moment.ago(request.since)}</span>
    }
    .into_any()
}
