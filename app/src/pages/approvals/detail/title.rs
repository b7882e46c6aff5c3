//! The first zone of a request's page: what is requested, by whom and why, and what has become of it.

use governance::event::EventKind;
use governance::wire::events::EventView;
use governance::{Risk, StateName};
use leptos::prelude::*;
use leptos_meta::Title;
use words::view;

use super::data::RequestPageData;
use super::decision::refusal_notices;
use crate::components::break_glass::{BypassBadge, BypassNotice, requested_session_title};
use crate::components::plain_text::PlainText;
use crate::components::requests::access::{PassedChangesCard, is_access};
use crate::components::requests::badges::{RiskBadge, StaleBadge, StateBadge, basis_badge, headline};
use crate::components::requests::byline::Byline;
use crate::components::requests::dialogs::CANCEL_DIALOG_ID;
use crate::components::requests::executor;
use crate::components::requests::outcome::{MissingJob, OutcomeCard};
use crate::components::requests::superseded::superseded_badge;
use crate::components::requests::title::title_from_reason;
use crate::kit::{Crumb, Glyph, Icon, Menu, MenuItem, PageHeader};

/// A change that passes under access writes no event, so the page asks for new ones this often.
const PASSED_POLL_INTERVAL_MS: u32 = 5_000;
/// Nor does a job that fails to claim its request.
const JOB_POLL_INTERVAL_MS: &str = "8000";

pub(super) fn render(data: &RequestPageData) -> AnyView {
    let overview = &data.overview;
    let request = data.request();
    let moment = data.moment;
    let action =
        requested_session_title(request, overview.detail.payload.as_ref()).unwrap_or_else(|| headline(request));
    let tab_title = format!("#{} {action}", request.number);
    // As in the inbox, the reason is the title.
    let (title, action, rest) = match title_from_reason(&request.reason) {
        Some((title, is_whole)) => (title, Some(action), (!is_whole).then(|| whole_reason(data))),
        None => (action, None, Some(missing_reason(data))),
    };
    let list = &data.sidebar.list;
    let breadcrumb = vec![Crumb::new(t!(inbox.title), list.page_url(list.after.as_deref()))];
    let byline = view! {
        <Byline
            request=request.clone()
            action
            version=overview.context.comparison.as_ref().and_then(|found| Some(found.version.as_ref()?.to.clone()))
            token=last_event(data, EventKind::RequestOpened).and_then(|event| event.token.clone())
            resubmissions=overview.detail.resubmissions.clone()
            has_payload={data.payload.is_some() || request.payload.removed.is_some()}
            moment
        />
    };
    let bypass = request.bypass.clone().zip(overview.bypass_session.clone());
    let bypass = bypass.map(|(bypass, session)| view! { <BypassNotice bypass session moment /> });
    let awaits_job = overview.awaits_job && !overview.is_job_missing;
    let outcome_again = executor::poll_interval_ms(request).or(awaits_job.then_some(JOB_POLL_INTERVAL_MS));
    let passed_again = data.passed.access_ends_at.map(|_| PASSED_POLL_INTERVAL_MS);
    let passed = view! { <PassedChangesCard request=request.clone() passed=data.passed.clone() credentials=overview.context.role.clone() moment /> };
    let header = view! { <PageHeader title breadcrumb badges=badges(data) actions=menu(data) /> };
    view! {
        <Title text=tab_title />
        <div id="request-head" class="request-head" data-live="">{header} {byline} {rest}</div>
        {refusal_notices(data)}
        <div id="bypassed" data-live="">{bypass}</div>
        <div id="result" data-live="" data-live-again=outcome_again>{outcome(data)}</div>
        <div id="passed" data-live="" data-live-again=passed_again>{passed}</div>
    }
    .into_any()
}

fn whole_reason(data: &RequestPageData) -> AnyView {
    let text = data.request().reason.clone();
    view! { <div class="quote request-why"><PlainText text /></div> }.into_any()
}

fn missing_reason(data: &RequestPageData) -> AnyView {
    let request = data.request();
    let text = match request.reason.is_empty() {
        false => return whole_reason(data),
        true if request.admission.is_some() && !is_access(request) => t!(request.no_reason_from_cluster),
        true => t!(request.no_reason),
    };
    view! { <p class="text-muted">{text}</p> }.into_any()
}

fn badges(data: &RequestPageData) -> AnyView {
    let request = data.request();
    let context = &data.overview.context;
    let state = (request.state != StateName::Pending)
        .then(|| view! { <StateBadge state=request.state large=true stopped=context.access_stopped /> });
    view! {
        <span class="request-number">{format!("#{}", request.number)}</span>
        {state}
        {(request.risk == Risk::Critical).then(|| view! { <RiskBadge risk=Risk::Critical large=true /> })}
        {request.bypass.is_some().then(|| view! { <BypassBadge large=true /> })}
        {basis_badge(context.approval_basis, true)}
        {request.stale.then(|| view! { <StaleBadge large=true /> })}
        {superseded_badge(request.superseded_by.as_ref(), true)}
    }
    .into_any()
}

/// Renders the rarer actions.
fn menu(data: &RequestPageData) -> AnyView {
    let id = data.request().id;
    let link = |href: String, icon, label: &'static str| view! { <MenuItem href icon>{label}</MenuItem> }.into_any();
    let mut items = Vec::new();
    if data.overview.break_glass.is_some() {
        items.push(link(format!("/approvals/{id}/break-glass"), Glyph::Siren, t!(break_glass_use.button)));
    }
    if data.can_open_requests {
        items.push(link(format!("/simulator?request={id}"), Glyph::Play, t!(request.simulate)));
    }
    if data.request().can_cancel {
        let label = t!(request.cancel_button);
        let button = view! { <button type="button" class="menu-item" popovertarget=CANCEL_DIALOG_ID><Icon glyph=Glyph::Ban /> {label}</button> };
        items.push(button.into_any());
    }
    if items.is_empty() {
        return ().into_any();
    }
    let button = view! { <Icon glyph=Glyph::Ellipsis /> }.into_any();
    view! { <Menu id="request-menu" label=t!(request.more_actions) button class="btn btn-secondary btn-icon" end=true>{items}</Menu> }.into_any()
}

fn last_event(data: &RequestPageData, kind: EventKind) -> Option<&EventView> {
    data.overview.detail.timeline.iter().rfind(|event| event.kind == Some(kind))
}

fn outcome(data: &RequestPageData) -> Option<AnyView> {
    let overview = &data.overview;
    let request = data.request();
    if request.state == StateName::Pending {
        return None;
    }
    let claim = last_event(data, EventKind::RequestClaimed);
    let is_requester = request.requester.id == data.me.0;
    // A member who started the run in person also reports its result. If a token claimed it, the pipeline reports.
    let was_started_in_person = claim.is_some_and(|event| event.actor.is_some() && event.token.is_none());
    let can_report = request.admission.is_none() && (is_requester || data.can_manage_requests);
    let run_url = overview.context.job.as_ref().and_then(|job| job.url.clone());
    let was_rerun = overview.context.job.as_ref().is_some_and(|job| job.rerun_started && job.rerun_failure.is_some());
    let is_record = overview.context.is_empty_plan || overview.context.is_refused_plan;
    let card = view! {
        <OutcomeCard
            request=request.clone()
            claimed_by=claim.and_then(|event| Some(event.actor.as_ref()?.name.clone()))
            approved_at=last_event(data, EventKind::RequestApproved).map(|event| event.at)
            approvers=overview.approvers.clone()
            given_up=executor::given_up_message(&overview.detail.timeline)
            can_open_requests={data.can_open_requests && !is_record}
            is_cancelled_automatically={overview.context.cancelled_automatically || is_record}
            is_run_by_user={was_started_in_person && can_report}
            is_only_approver=data.is_only_approver()
            can_manage=data.can_manage_requests
            is_own=is_requester
            missing_job=overview.is_job_missing.then_some(MissingJob { run_url, was_rerun })
            session=overview.started_session
            role=data.role.clone()
            moment=data.moment
        />
    };
    Some(card.into_any())
}
