//! The request page: the reason, the changes, the missing approvals and the review form. Other sections are collapsed.

use governance::event::EventKind;
use governance::ids::{MemberId, RequestId};
use governance::{Action, Permission, Risk, StateName};
use leptos::prelude::*;
use leptos_meta::Title;
use service::notifications;
use service::requests::{self, Detail};
use words::view;

use super::beside::Beside;
use crate::components::break_glass::{BypassBadge, BypassNotice, RequestedSession};
use crate::components::events::EventItem;
use crate::components::payload::{PayloadCard, Reading, Shown, SinceCard, SinceShown, Turn, shared};
use crate::components::plain_text::PlainText;
use crate::components::requests::ask::RequestFacts;
use crate::components::requests::bound::BoundCard;
use crate::components::requests::byline::Byline;
use crate::components::requests::changes::ChangesCard;
use crate::components::requests::changes_requested::{ChangesRequested, changes_requested};
use crate::components::requests::decision::DecisionCard;
use crate::components::requests::dialogs::{CANCEL, CancelDialog, CommentForm};
use crate::components::requests::execution::OutcomeCard;
use crate::components::requests::executor;
use crate::components::requests::fold::Fold;
use crate::components::requests::marks::{RiskBadge, StaleBadge, StateBadge, headline};
use crate::components::requests::newer::NewerVersions;
use crate::components::requests::policies::PoliciesCard;
use crate::components::requests::review::{After, typed};
use crate::components::requests::silent::SilentPipeline;
use crate::components::requests::stale::StaleCard;
use crate::components::requests::standing::{ApprovalsLine, Standing};
use crate::components::requests::superseded::{SupersededBadge, SupersededNotice};
use crate::components::requests::upcoming::UpcomingLine;
use crate::form::{self, Filled};
use crate::kit::{
    Button, Count, Crumb, Disclosure, Glyph, LinkButton, Notice, PageHeader, Size, Timeline, TimelineItem, Tone,
    Variant,
};
use crate::moment::Moment;
use crate::server_functions::requests::{
    AllowOlderRequest, CancelRequest, CarryOut, CommentOnRequest, FinishRun, NudgeRequest, ReevaluateRequest,
    ResumeExecution, RetractApproval, ReviewRequest, StartRun,
};
use crate::session::{Ways, caller, step_up, system, viewer};
use crate::{Refused, page};

struct RequestPageData {
    detail: Detail,
    me: MemberId,
    may_open: bool,
    may_reevaluate: bool,
    may_manage: bool,
    moment: Moment,
    payload: Option<Shown>,
    /// The differences from the earlier request that this one follows, if any.
    since: Option<SinceShown>,
    beside: Beside,
    /// The factors with which the user can confirm an approval, if step-up authentication is required.
    step_up: Option<Ways>,
}

/// `/approvals/{id}`
#[component]
pub fn RequestPage() -> impl IntoView {
    page::inside(
        async {
            let id: RequestId = page::param("id")?;
            let read = |prefix| Reading::of(&format!("/approvals/{id}"), prefix, page::query);
            let beside = Beside::read(&system()?, &caller().await?).await?;
            let (of_payload, of_since) =
                (read("").keeping(beside.list.kept()), read("since-").keeping(beside.list.kept()));
            let (of_payload, of_since) = (of_payload.clone().beside(&of_since), of_since.beside(&of_payload));
            if page::is_seen() {
                notifications::open_request(&system()?, &caller().await?, id).await?;
            }
            let viewer = viewer().await?;
            let large = requests::has_large_payload(&system()?, &viewer.caller, id).await?;
            let turn = Turn::wait(large).await?;
            let mut detail = requests::detail(&system()?, &viewer.caller, id).await?;
            let step_up = step_up(detail.request.require_step_up && detail.request.can_approve.eligible).await?;
            let may_open = viewer.may(Permission::RequestsOpen);
            let may_reevaluate = viewer.may(Permission::PoliciesManage);
            let may_manage = viewer.may(Permission::RequestsManage);
            let (me, moment) = (viewer.caller.member, Moment::load().await?);
            let work = move || {
                let since = SinceShown::of(&detail, of_since, large);
                let shown = |payload| shared(large, of_payload, |reading| Shown::of(payload, reading));
                let payload = detail.payload.as_ref().map(shown);
                if large && detail.request.action != Action::BreakGlassInitiate {
                    // Free the large payloads now, because rendering doesn't need them.
                    (detail.payload, detail.earlier) = (None, None);
                }
                (detail, payload, since)
            };
            let (detail, payload, since) = turn.work(work).await?;
            Ok::<_, Refused>(RequestPageData {
                detail,
                me,
                may_open,
                may_reevaluate,
                may_manage,
                moment,
                payload,
                since,
                beside,
                step_up,
            })
        },
        show,
    )
}

fn show(data: RequestPageData) -> impl IntoView {
    let RequestPageData { detail, me, may_open, may_reevaluate, may_manage, moment, payload, since, beside, step_up } =
        data;
    let Detail { request, payload: asked, bound, earlier, changes, timeline, resubmissions, silent_since, .. } = detail;
    let id = request.id.to_string();
    let pending = request.state == StateName::Pending;
    let title = headline(&request);
    let badges = view! {
        <span class="text-xl text-muted">{format!("#{}", request.number)}</span>
        {(!pending).then(|| view! { <StateBadge state=request.state large=true /> })}
        {(request.risk == Risk::Critical).then(|| view! { <RiskBadge risk=Risk::Critical large=true /> })}
        {request.bypass.is_some().then(|| view! { <BypassBadge large=true /> })}
        {request.stale.then(|| view! { <StaleBadge large=true /> })}
        {request.superseded_by.is_some().then(|| view! { <SupersededBadge large=true /> })}
    };
    let cancel = request
        .can_cancel
        .then(|| view! { <Button opens=CANCEL variant=Variant::DangerQuiet>{t!(request.cancel_button)}</Button> });
    let simulator = format!("/simulator?request={}", request.id);
    let simulate = may_open.then(|| {
        view! { <div class="actions"><LinkButton href=simulator icon=Glyph::Play size=Size::Small>{t!(request.simulate)}</LinkButton></div> }
    });
    let by = |kind: EventKind| timeline.iter().rev().find(|event| event.kind == Some(kind));
    let token = by(EventKind::RequestOpened).and_then(|event| event.token.clone());
    let claimed_by = by(EventKind::RequestClaimed).and_then(|event| Some(event.actor.as_ref()?.name.clone()));
    let given_up = executor::given_up(&timeline);
    let download = format!("/approvals/{}/payload", request.id);
    let removed = request.payload.removed.map(|removed| {
        let day = moment.local(removed.at).format("%-d %B %Y").to_string();
        t!(request.payload_removed, day, count = removed.after_months)
    });
    let removed = removed.unwrap_or_default();
    let card = view! { <PayloadCard shown=payload digest=request.payload.digest download removed /> };
    let changes_requested = changes_requested(&request, &timeline).cloned();
    let changes_requested =
        changes_requested.map(|by| view! { <ChangesRequested request=request.clone() by me may_open moment /> });
    let upcoming = request.upcoming.clone();
    let waits = pending.then(|| Standing::of(&request)).flatten().filter(|standing| !standing.needs.is_empty());
    // Live updates leave a half-written review alone, as long as the user can still submit it.
    let newer = request.superseded_by.as_ref().map_or_else(String::new, |newer| newer.number.to_string());
    let deciding = if request.can_approve.eligible { format!("review {newer}") } else { String::new() };
    let after = After { next: beside.next(request.id), list: in_address(beside.list.kept()) };
    let review = form::of::<ReviewRequest>();
    let unsaid = if request.can_approve.eligible { String::new() } else { typed(&review) };
    // Show a review's error next to its form. Without a form, show it at the top, where live updates don't remove it.
    let can_decide = pending && request.can_approve.eligible;
    // If the user can review, the decision card shows the superseded notice instead.
    let superseded = request.superseded_by.clone().filter(|_| !can_decide);
    let (review, outside) = if can_decide { (review, Filled::default()) } else { (Filled::default(), review) };
    let decision = pending.then(|| view! { <DecisionCard request=request.clone() me form=review after step_up /> });
    // A member who started the run in person also reports its result. If a token claimed it, the pipeline reports.
    let started = by(EventKind::RequestClaimed).filter(|event| event.actor.is_some() && event.token.is_none());
    let running = started.is_some() && (request.requester.id == me.0 || may_manage);
    let outcome = (!pending).then(
        || view! { <OutcomeCard request=request.clone() claimed_by given_up=given_up.clone() may_open running moment /> },
    );
    let again = executor::look_again(&request);
    let cancel_form = form::of::<CancelRequest>();
    let bypassed = request.bypass.clone().map(|bypass| view! { <BypassNotice bypass moment /> });
    let nudged = form::of::<NudgeRequest>();
    let refusals = [
        outside,
        form::of::<RetractApproval>(),
        form::of::<CarryOut>(),
        form::of::<StartRun>(),
        form::of::<FinishRun>(),
        form::of::<AllowOlderRequest>(),
        form::of::<ResumeExecution>(),
        form::of::<ReevaluateRequest>(),
        nudged,
        cancel_form.clone(),
    ];
    let reason = request.reason.clone();
    let why = if reason.is_empty() {
        view! { <p class="text-muted">{t!(request.no_reason)}</p> }.into_any()
    } else {
        view! { <div class="quote request-why"><PlainText text=reason /></div> }.into_any()
    };
    let comment = form::of::<CommentOnRequest>();
    let happened = timeline.len() as u64;
    let timeline_open = !pending || !unsaid.is_empty() || comment.refused.is_some();
    // Each collapsible section's closure needs its own copy.
    let (commented, detailed) = (request.clone(), request.clone());
    let back = beside.list.at(beside.list.after.as_deref());
    let pane = beside.view(request.id);
    let class = if pane.is_some() { "page page-beside" } else { "page page-request" };
    view! {
        <Title text=format!("#{} {title}", request.number) />
        <div class=class data-request=id>
            {pane}
            <div class="request">
                <div id="request-head" class="request-head" data-live="">
                    <PageHeader title breadcrumb=vec![Crumb::new(t!(inbox.title), back)] badges=badges.into_any() actions=cancel.into_any() />
                    <Byline request=request.clone() token resubmissions moment />
                </div>
                {refusals.into_iter().filter_map(refusal).collect_view()}
                <div id="asked" data-live="">{why}</div>
                <div id="bypassed" data-live="">{bypassed}</div>
                <div id="result" data-live="" data-live-again=again>{outcome}</div>
                <div id="changes-requested" data-live="">{changes_requested}</div>
                <div id="superseded" data-live="">{superseded.map(|newer| view! { <SupersededNotice newer /> })}</div>
                {since.map(|since| view! { <SinceCard since /> })}
                <ChangesCard changes />
                <BoundCard bound earlier=earlier.map(|earlier| earlier.bound) />
                <RequestedSession request=request.clone() payload=asked />
                {if request.action == Action::BreakGlassInitiate {
                    view! { <Disclosure summary=t!(request.show_payload)>{card}</Disclosure> }.into_any()
                } else {
                    card.into_any()
                }}
                <div id="standing" class="stack" data-live="">
                    {pending.then(|| view! { <ApprovalsLine request=request.clone() /> })}
                    {silent_since.map(|since| view! { <SilentPipeline since moment /> })}
                    <StaleCard request=request.clone() may_open moment />
                </div>
                <div class="folds">
                    <div id="policies" data-live="">
                        <NewerVersions request=request.clone() may=may_reevaluate />
                        <PoliciesCard
                            policies=request.policies.clone()
                            observed=request.observed.clone()
                            pending
                            bypassed=request.bypass.is_some()
                            finish=request.finish.clone()
                        />
                    </div>
                    <Fold title=t!(request.activity_title) open=timeline_open more=Some(view! { <span id="happened" data-live=""><Count value=happened /></span> }.into_any())>
                        <div id="timeline" data-live=""><Timeline>
                            {timeline.into_iter().map(|event| view! { <EventItem event moment /> }).collect_view()}
                            {waits.map(|standing| view! {
                                <TimelineItem icon=Glyph::Clock tone=Tone::Accent
                                    sentence=view! {
                                        <span class="text-muted">{t!(request.waiting, needs = standing.needs)}</span>
                                        {upcoming.map(|upcoming| view! { <UpcomingLine upcoming moment /> })}
                                    }.into_any() />
                            })}
                        </Timeline></div>
                        <CommentForm request=commented form=comment unsaid />
                    </Fold>
                    <Fold title=t!(request.details_title)>
                        <div id="details" data-live=""><RequestFacts request=detailed given_up moment /></div>
                        {simulate}
                    </Fold>
                </div>
                <div id="decision" data-live=deciding data-live-unsaid="#new-comment">{decision}</div>
            </div>
            <div id="dialogs" data-live="">{request.can_cancel.then(|| view! { <CancelDialog request form=cancel_form /> })}</div>
        </div>
    }
}

fn in_address(fields: Vec<(String, String)>) -> String {
    form_urlencoded::Serializer::new(String::new()).extend_pairs(fields).finish()
}

/// Renders the error notice of a refused action on the request.
fn refusal(form: Filled) -> Option<impl IntoView> {
    let refused = form.refused.filter(|refused| !refused.message.is_empty())?;
    let says: Vec<String> = refused.details.into_iter().chain(refused.errors.into_values()).collect();
    Some(view! {
        <Notice tone=Tone::Danger live=true title=refused.message>
            {(!says.is_empty()).then(|| view! { <ul>{says.into_iter().map(|says| view! { <li>{says}</li> }).collect_view()}</ul> })}
        </Notice>
    })
}
