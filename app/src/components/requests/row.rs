//! One request in a list: why, then what, where, who and when; how far it is, and whether the reader decides.

use chrono::TimeDelta;
use governance::ids::MemberId;
use governance::request::Verdict;
use governance::wire::requests::{RequestView, TargetView};
use governance::{Action, Risk, StateName};
use leptos::prelude::*;
use words::view;

use super::marks::{RiskBadge, StaleBadge, StateBadge, action_glyph};
use super::names::delegate_badge;
use super::selection::SELECTION;
use super::standing::{Standing, StandingLine};
use super::superseded::SupersededBadge;
use super::visible::visible;
use crate::components::break_glass::BypassBadge;
use crate::components::plain_text::one_line;
use crate::kit::{Badge, Glyph, Icon, Tone};
use crate::moment::Moment;

/// How long before its end a request says so.
const SOON: TimeDelta = TimeDelta::hours(24);

/// The line of a request.
#[component]
pub fn RequestRow(
    request: RequestView,
    /// The reader.
    me: MemberId,
    moment: Moment,
    /// Has a place for a check box, by which what the reader can approve is chosen for a review of several
    /// requests. For lists with a [`Selection`](super::selection::Selection).
    #[prop(optional)]
    choose: bool,
    /// All requests of the list need the reader, so that no line has to say it.
    #[prop(optional)]
    needed: bool,
    /// All requests of the list are the reader's own, so that no line has to say it.
    #[prop(optional)]
    own: bool,
    /// Its page; in a list with filters, the one that keeps them.
    #[prop(into, optional)]
    href: String,
) -> impl IntoView {
    let pending = request.state == StateName::Pending;
    let standing = pending.then(|| Standing::of(&request)).flatten();
    let chooser = choose.then(|| chooser(&request));
    let mark = if !pending {
        decided(&request, moment)
    } else if (needed && request.can_approve.eligible) || (own && !request.can_approve.eligible) {
        ().into_any()
    } else {
        can_approve(&request, me)
    };
    let href = if href.is_empty() { format!("/approvals/{}", request.id) } else { href };
    let reason = one_line(&request.reason);
    let what = view! { {format!("{} ", request.verb)} <TargetName target=request.target.clone() /> };
    // The reason tells most. Without one, the action takes its place.
    let (title, what) = if reason.is_empty() {
        (what.into_any(), None)
    } else {
        (
            view! { <span class="row-reason" dir="auto">{reason}</span> }.into_any(),
            Some(view! { <span class="row-what">{what}</span> }),
        )
    };
    let emergency = request.bypass.is_some() || request.action == Action::BreakGlassInitiate;
    let through = match &request.opened_by {
        Some(owner) => t!(inbox.through_owner, owner = visible(&owner.name).0),
        None if request.via_token => t!(inbox.through_token).to_owned(),
        None => String::new(),
    };
    view! {
        <li class=if emergency { "row row-hazard" } else { "row" } id=format!("request-{}", request.id)>
            {chooser}
            <Icon glyph=action_glyph(request.action) />
            <div class="row-main">
                <p class="row-title">
                    <a href=href>{title}</a>
                    {(request.risk == Risk::Critical).then(|| view! { <RiskBadge risk=Risk::Critical /> })}
                    {request.bypass.is_some().then(|| view! { <BypassBadge /> })}
                    {request.stale.then(|| view! { <StaleBadge /> })}
                    {request.superseded_by.is_some().then(|| view! { <SupersededBadge /> })}
                    {delegate_badge(&request.can_approve, me)}
                </p>
                <p class="row-meta">
                    {what}
                    <span>{format!("#{}", request.number)}</span>
                    <span><bdi>{visible(&request.requester.name).0}</bdi> {through}</span>
                    <span>{moment.ago(request.created_at)}</span>
                    {soon(&request, moment)}
                </p>
            </div>
            <div class="row-side">{standing.map(|standing| view! { <StandingLine standing /> })}</div>
            <div class="row-end" data-live-gone="">
                {mark}
                {choose.then(|| view! { <span class="row-unlike" hidden=true></span> })}
            </div>
        </li>
    }
}

/// What a request is aimed at. The environment, which matters most, stands out.
#[component]
pub fn TargetName(target: TargetView) -> impl IntoView {
    let name = visible(&target.name).0;
    let environment = target.environment.as_ref().map(|name| visible(name).0);
    // The name is the one of the time when the request was opened; the environment may have another by now.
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

/// The check box of what the reader can approve; an empty place otherwise. Its attributes say what a review
/// of it would be about, so that only what is alike is chosen together.
fn chooser(request: &RequestView) -> AnyView {
    if !request.can_approve.eligible {
        return view! { <span></span> }.into_any();
    }
    let (action, digest) = (request.action.to_string(), request.payload.digest.to_string());
    view! {
        <label class="choice row-choose">
            <input
                type="checkbox"
                form=SELECTION
                name="request"
                value=request.id.to_string()
                data-action=action
                data-digest=digest
            />
            <span class="sr-only">{t!(inbox.select_label, number = request.number)}</span>
        </label>
    }
    .into_any()
}

/// That its time is nearly over.
fn soon(request: &RequestView, moment: Moment) -> Option<impl IntoView + use<>> {
    let ends = request.expires_at.filter(|ends| *ends - moment.now <= SOON)?;
    let what = if request.state == StateName::Approved { t!(inbox.approval_expires) } else { t!(inbox.expires) };
    Some(view! { <span class="row-soon">{what} {moment.distance(ends)}</span> })
}

/// The mark of a pending request: what the reader may do, or why not.
fn can_approve(request: &RequestView, me: MemberId) -> AnyView {
    if request.can_approve.eligible {
        return view! { <Badge plain=true tone=Tone::Accent icon=Glyph::CircleCheck>{t!(inbox.can_approve)}</Badge> }
            .into_any();
    }
    let mine = request.reviews.iter().find(|review| review.by.id == me.0);
    let (tone, icon, says) = match mine.map(|review| review.verdict) {
        Some(Verdict::Approve) => (Tone::Ok, Glyph::Check, t!(inbox.you_approved)),
        Some(Verdict::Reject) => (Tone::Danger, Glyph::X, t!(inbox.you_rejected)),
        None if request.requester.id == me.0 => (Tone::Neutral, Glyph::User, t!(inbox.your_request)),
        None => (Tone::Neutral, Glyph::Lock, t!(inbox.not_an_approver)),
    };
    let why = request.can_approve.reason.clone().unwrap_or_default();
    // What opens by a tap, a key or a click: a title would be for those with a mouse alone.
    view! {
        <details class="row-why">
            <summary>
                <Badge plain=true tone icon>{says}</Badge>
                <Icon glyph=Glyph::ChevronDown class="icon-sm" />
                <span class="sr-only">{t!(inbox.why_not_label)}</span>
            </summary>
            <p>{why}</p>
        </details>
    }
    .into_any()
}

/// The mark of a decided request: its state, and since when.
fn decided(request: &RequestView, moment: Moment) -> AnyView {
    view! {
        <StateBadge state=request.state plain=true />
        <span>{moment.ago(request.since)}</span>
    }
    .into_any()
}
