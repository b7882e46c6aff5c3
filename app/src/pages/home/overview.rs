//! A member's home page: their tasks and requests, active break-glass sessions, and the last day in production.

use chrono::TimeDelta;
use governance::ids::{MemberId, RequestId};
use governance::reporting::evidence::ApprovalBasis;
use governance::wire::break_glass::SessionView;
use governance::wire::requests::RequestWithContext;
use governance::{Permission, StateName};
use leptos::prelude::*;
use leptos_meta::Title;
use service::break_glass::{self, OtherActiveSession, SessionFilter, VisibleActiveSessions};
use service::home::{self, OwnFollowUp};
use service::page::PageRequest;
use service::requests::{self, InboxCounts, RequestQuery, StatusFilter};
use service::{Caller, System, coverage};
use std::collections::BTreeMap;
use words::view;

use super::checklist::Checklist;
use super::safety_steps::safety_steps;
use super::task::{ActiveSessions, FollowUpTask, ReviewTask};
use crate::components::requests::row::RequestRow;
use crate::kit::{Card, EmptyState, Glyph, LinkButton, Notice, PageHeader, Size, Tone};
use crate::moment::Moment;
use crate::onboarding::{self, SetupStep};
use crate::pages::environments::{PROTECTION_URL, gaps_title};
use crate::session::{Viewer, system, viewer};
use crate::{AppError, page};

/// Longer lists are cut off, and link to the full list.
const MAX_ITEMS_PER_LIST: u64 = 5;

struct HomePageData {
    viewer: Viewer,
    /// The checklist's title and steps. `None` once it's done, or if the user can't do the setup.
    set_up: Option<(&'static str, Vec<SetupStep>)>,
    counts: InboxCounts,
    /// Requests that await the user's review. They have the inbox's order, with replaced ones last.
    approvals: Vec<RequestWithContext>,
    /// Break-glass sessions that the user can review, oldest first.
    reviews: Vec<SessionView>,
    follow_ups: Vec<OwnFollowUp>,
    /// The user's unfinished requests, except those already in `approvals`.
    own_requests: Vec<RequestWithContext>,
    active_sessions: VisibleActiveSessions,
    /// The requests that ran, failed or skipped approval in production in the last 24 hours.
    in_production: Vec<RequestWithContext>,
    /// The basis of each of them.
    bases: BTreeMap<RequestId, ApprovalBasis>,
    /// The production environments that can deploy without approval. 0 if the user neither manages nor audits policies.
    gaps: coverage::ProductionGaps,
}

async fn load() -> Result<HomePageData, AppError> {
    let (system, viewer) = (system()?, viewer().await?);
    let caller = &viewer.caller;
    let few = PageRequest { after: None, limit: Some(MAX_ITEMS_PER_LIST) };
    let waiting = RequestQuery {
        status: Some(StatusFilter::Pending),
        needs_me: Some(true),
        emergencies_first: true,
        ..RequestQuery::default()
    };
    let more = PageRequest { after: None, limit: Some(5 * MAX_ITEMS_PER_LIST) };
    let mut approvals = requests::list_with_context(&system, caller, &waiting, &more).await?.items;
    approvals.retain(|request| request.superseded_by.is_none());
    approvals.truncate(usize::try_from(MAX_ITEMS_PER_LIST).unwrap_or_default());
    let (mut reviews, mut active_sessions) = (Vec::new(), viewer.active_break_glass.clone());
    if viewer.can(Permission::BreakGlassReview) {
        // `viewer.active_break_glass` lists other members' sessions only if the user gets alerts about them or can end
        // them. Reviewers need them too, so load them here.
        if active_sessions.others.is_empty() {
            let active = break_glass::list(
                &system,
                caller,
                &break_glass::BreakGlassFilter { sessions: SessionFilter::Active, ..Default::default() },
                &few,
            )
            .await?
            .items;
            let others = active.into_iter().filter(|session| session.holder.id != caller.member.0);
            let other = |session: SessionView| OtherActiveSession {
                id: session.id,
                holder: session.holder.name,
                ends_at: session.ends_at,
            };
            active_sessions.others = others.map(other).collect();
        }
        // Fetch extra rows, because the result includes the user's own sessions, which they can't review.
        reviews = break_glass::list(
            &system,
            caller,
            &break_glass::BreakGlassFilter { sessions: SessionFilter::Owing, ..Default::default() },
            &more,
        )
        .await?
        .items;
        reviews.retain(|session| session.can_review);
        reviews.truncate(usize::try_from(MAX_ITEMS_PER_LIST).unwrap_or_default());
    }
    let in_production = home::recent_in_production(&system, caller, viewer.moment.now - TimeDelta::hours(24)).await?;
    let ids = Vec::from_iter(in_production.iter().map(|request| request.id));
    let bases = if ids.is_empty() { BTreeMap::new() } else { requests::bases(&system, caller, &ids).await? };
    let set_up = onboarding::load_steps(&viewer).await?;
    let counts = viewer.counts;
    let mut own = if counts.mine > 0 { load_own_open_requests(&system, caller).await? } else { Vec::new() };
    own.retain(|request| approvals.iter().all(|other| other.id != request.id));
    own.truncate(usize::try_from(MAX_ITEMS_PER_LIST).unwrap_or_default());
    let set_up = home::safety(&system, caller).await?.and_then(|safety| {
        let last = safety_steps(&safety, &viewer);
        match set_up {
            Some(first) => Some((t!(home.checklist_title), [first, last].concat())),
            None => onboarding::next_step(&last).is_some().then_some((t!(home.safety_title), last)),
        }
    });
    let sees_gaps = viewer.can(Permission::PoliciesManage) || viewer.can(Permission::AuditRead);
    Ok(HomePageData {
        gaps: if sees_gaps { coverage::production_gaps(&system, caller).await? } else { Default::default() },
        set_up,
        counts,
        approvals,
        reviews,
        follow_ups: home::follow_ups(&system, caller).await?,
        own_requests: own,
        active_sessions,
        in_production,
        bases,
        viewer,
    })
}

/// Returns the caller's unfinished requests. Approved ones, which are ready to run, come first.
async fn load_own_open_requests(system: &System, caller: &Caller) -> Result<Vec<RequestWithContext>, AppError> {
    let few = PageRequest { after: None, limit: Some(MAX_ITEMS_PER_LIST) };
    let mut own = Vec::new();
    for state in [StateName::Approved, StateName::Executing, StateName::Pending] {
        let requester = Some("me".to_owned());
        let filter = RequestQuery { status: Some(StatusFilter::Only(state)), requester, ..RequestQuery::default() };
        let query = RequestQuery { overtaken_is_decided: true, ..filter };
        own.extend(requests::list_with_context(system, caller, &query, &few).await?.items);
    }
    Ok(own)
}

#[component]
pub fn Overview() -> impl IntoView {
    page::load_in_frame(load(), render_page)
}

fn render_page(data: HomePageData) -> impl IntoView {
    let HomePageData {
        viewer,
        set_up,
        counts,
        approvals,
        reviews,
        follow_ups,
        own_requests: own,
        active_sessions,
        in_production,
        bases,
        gaps,
    } = data;
    let (me, moment) = (viewer.caller.member, viewer.moment);
    let actions = viewer
        .can(Permission::RequestsOpen)
        .then(|| view! { <LinkButton href="/requests/new" icon=Glyph::Plus>{t!(home.new_request)}</LinkButton> });
    let gaps = (gaps.total() > 0).then(|| {
        view! {
            <Notice tone=Tone::Warn title=gaps_title(&gaps)>
                <a class="link" href=PROTECTION_URL>{t!(coverage.home_link)}</a>
            </Notice>
        }
    });
    let VisibleActiveSessions { mine, others } = active_sessions;
    let active = mine.is_some() || !others.is_empty();
    let open = counts.mine;
    // An empty list would only distract from the checklist.
    let shows_production = !in_production.is_empty() || set_up.is_none();
    view! {
        <Title text=t!(home.title) />
        <div class="page">
            <PageHeader title=t!(home.title) actions=view! { {actions} }.into_any() />
            <div id="home" class="stack" data-live="" data-live-requests="" data-live-sessions="">
                {set_up.map(|(title, steps)| view! { <Checklist title steps /> })}
                {gaps}
                <TaskList counts approvals reviews follow_ups me moment />
                <OwnRequests requests=own open me moment />
                {active.then(|| view! { <ActiveSessions mine others moment /> })}
                {shows_production.then(|| view! { <RecentInProduction requests=in_production bases me moment /> })}
            </div>
        </div>
    }
}

/// Lists the user's tasks: requests to approve, break-glass sessions to review, and follow-ups.
#[component]
fn TaskList(
    counts: InboxCounts,
    approvals: Vec<RequestWithContext>,
    reviews: Vec<SessionView>,
    follow_ups: Vec<OwnFollowUp>,
    me: MemberId,
    moment: Moment,
) -> impl IntoView {
    let list = if approvals.is_empty() && reviews.is_empty() && follow_ups.is_empty() {
        empty_task_list(&counts)
    } else {
        let approvals =
            approvals.into_iter().map(|request| view! { <RequestRow request me moment all_need_user=true /> });
        let reviews = reviews.into_iter().map(|session| view! { <ReviewTask session moment /> });
        let follow_ups = follow_ups.into_iter().map(|follow_up| view! { <FollowUpTask follow_up moment /> });
        view! {
            <ul class="rows">
                {approvals.collect_view()}
                {reviews.collect_view()}
                {follow_ups.collect_view()}
            </ul>
        }
        .into_any()
    };
    let all =
        (counts.waiting_for_me > MAX_ITEMS_PER_LIST).then(|| t!(home.view_all_waiting, count = counts.waiting_for_me));
    let all = all.map(|label| view! { <LinkButton href="/approvals" size=Size::Small>{label}</LinkButton> });
    view! { <Card title=t!(home.needs_you) flush=true actions=view! { {all} }.into_any()>{list}</Card> }
}

fn empty_task_list(counts: &InboxCounts) -> AnyView {
    let text = match counts.others {
        0 => t!(home.none_pending).to_owned(),
        many => t!(home.pending_for_others, count = many),
    };
    let pending = (counts.pending > 0)
        .then(|| view! { <LinkButton href="/approvals?view=pending">{t!(home.view_all_pending)}</LinkButton> });
    view! { <EmptyState icon=Glyph::CheckCheck title=t!(home.empty_title) text>{pending}</EmptyState> }.into_any()
}

/// Lists the user's own requests. Renders nothing if there are none.
#[component]
fn OwnRequests(
    requests: Vec<RequestWithContext>,
    /// The total number of the user's unfinished requests.
    open: u64,
    me: MemberId,
    moment: Moment,
) -> impl IntoView {
    (!requests.is_empty()).then(|| {
        let all = (open > requests.len() as u64).then(
            || view! { <LinkButton href="/approvals?view=mine" size=Size::Small>{t!(home.view_all)}</LinkButton> },
        );
        let rows = requests.into_iter().map(move |request| view! { <RequestRow request me moment all_own=true /> });
        view! {
            <Card title=t!(home.my_requests) flush=true actions=view! { {all} }.into_any()>
                <ul class="rows">{rows.collect_view()}</ul>
            </Card>
        }
    })
}

#[component]
fn RecentInProduction(
    requests: Vec<RequestWithContext>,
    bases: BTreeMap<RequestId, ApprovalBasis>,
    me: MemberId,
    moment: Moment,
) -> impl IntoView {
    let row = |request: RequestWithContext| {
        let basis = bases.get(&request.id).copied();
        view! { <RequestRow request me moment basis /> }
    };
    let list = match requests.is_empty() {
        true => view! { <p class="card-body text-muted">{t!(home.nothing_ran)}</p> }.into_any(),
        false => view! { <ul class="rows">{requests.into_iter().map(row).collect_view()}</ul> }.into_any(),
    };
    let all =
        view! { <LinkButton href="/approvals?view=decided" size=Size::Small>{t!(resources.view_decided)}</LinkButton> };
    view! { <Card title=t!(home.production_title) flush=true actions=all.into_any()>{list}</Card> }
}
