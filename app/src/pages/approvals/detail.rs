//! The request page: the reason, the summary, progress and comments, the change, and the review form. Other sections
//! are collapsed.

use governance::difference::has_secrets;
use governance::event::EventKind;
use governance::evidence::ApprovalBasis;
use governance::ids::{MemberId, RequestId};
use governance::wire::cluster_gates::PassedChanges;
use governance::wire::requests::RequestView;
use governance::{Action, Executor, Permission, Risk, StateName};
use leptos::either::Either;
use leptos::prelude::*;
use leptos_meta::Title;
use service::break_glass::{LetThroughOffer, offer};
use service::notifications;
use service::requests::{self, RequestDetail};
use words::view;

use super::draft;
use super::sidebar::InboxSidebar;
use crate::components::break_glass::{
    BypassBadge, BypassNotice, RequestedSession, SessionCoverageNotice, requested_session_title,
};
use crate::components::events::EventItem;
use crate::components::payload::{
    ChangeSummaryCard, LinkedSummary, PayloadCard, RenderedPayload, RenderedResubmissionDiff, ResubmissionCard,
    ViewerOptions, render_cached,
};
use crate::components::plain_text::PlainText;
use crate::components::requests::access::{PassedChangesCard, is_access};
use crate::components::requests::approve::ApprovalContext;
use crate::components::requests::badges::{RiskBadge, StaleBadge, StateBadge, basis_badge, headline};
use crate::components::requests::bound_inputs::BoundInputsCard;
use crate::components::requests::byline::Byline;
use crate::components::requests::changes_requested::{ChangesRequestedNotice, find_change_request, requests_changes};
use crate::components::requests::collapsible::CollapsibleCard;
use crate::components::requests::comments::{RecentComments, find_comments};
use crate::components::requests::decision::DecisionCard;
use crate::components::requests::details::RequestFacts;
use crate::components::requests::dialogs::{CANCEL_DIALOG_ID, CancelDialog, CommentForm};
use crate::components::requests::draft::{DraftEnterGuard, carried_draft};
use crate::components::requests::executor;
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::components::requests::inactive_pipeline::InactivePipelineNotice;
use crate::components::requests::newer_versions::NewerVersionsNotice;
use crate::components::requests::outcome::OutcomeCard;
use crate::components::requests::policies::PoliciesCard;
use crate::components::requests::policy_changes::PolicyChangesCard;
use crate::components::requests::progress::{ApprovalProgress, ApprovalsLine};
use crate::components::requests::review::{AfterReviewRedirect, submitted_text};
use crate::components::requests::stale::StaleCard;
use crate::components::requests::superseded::{SupersededBadge, SupersededNotice};
use crate::components::requests::timing::TimingCard;
use crate::components::requests::too_few_approvers::TooFewApproversNotice;
use crate::components::requests::upcoming::NextReminderLine;
use crate::form::{self, FormState};
use crate::kit::{
    Button, Count, Crumb, Disclosure, Glyph, LinkButton, Notice, PageHeader, Size, Timeline, TimelineItem, Tone,
    Variant,
};
use crate::moment::Moment;
use crate::onboarding::open_invitations;
use crate::server_functions::requests::{
    AllowOlderRequest, CancelRequest, CommentOnRequest, EndAccess, FinishRun, NudgeRequest, ReevaluateRequest,
    ResumeExecution, RetractApproval, ReviewRequest, RunRequestNow, StartRun,
};
use crate::session::{AvailableFactors, caller, step_up_factors, system, viewer};
use crate::{AppError, page};

/// A change that passes under access writes no event, so the page asks for new ones this often.
const PASSED_POLL_INTERVAL_MS: u32 = 5_000;

struct RequestPageData {
    detail: RequestDetail,
    basis: Option<ApprovalBasis>,
    approvers: Vec<String>,
    me: MemberId,
    can_open_requests: bool,
    can_reevaluate: bool,
    can_manage_requests: bool,
    can_invite: bool,
    /// The number of open invitations, if the request lacks approvers.
    invited: usize,
    moment: Moment,
    payload: Option<RenderedPayload>,
    /// The differences from the earlier request that this one follows, if any.
    changes_since_earlier: Option<RenderedResubmissionDiff>,
    sidebar: InboxSidebar,
    /// The factors with which the user can confirm an approval, if step-up authentication is required.
    step_up: Option<AvailableFactors>,
    warnings: Vec<String>,
    break_glass: Option<LetThroughOffer>,
    passed: PassedChanges,
}

/// `/approvals/{id}`
#[component]
pub fn RequestPage() -> impl IntoView {
    let load = async {
        let id: RequestId = page::param("id")?;
        match load_request(id).await {
            // A cluster's gate links to a request before it's opened.
            Err(missing) if missing.status == 404 => draft::load(id).await?.map(Either::Right).ok_or(missing),
            loaded => loaded.map(Either::Left),
        }
    };
    page::load_in_frame(load, |data| match data {
        Either::Left(request) => render_page(request).into_any(),
        Either::Right(draft) => draft::render(draft).into_any(),
    })
}

async fn load_request(id: RequestId) -> Result<RequestPageData, AppError> {
    let read = |prefix| ViewerOptions::from_query(&format!("/approvals/{id}"), prefix, page::query);
    let beside = InboxSidebar::load(&system()?, &caller().await?).await?;
    let (payload_options, since_options) = (
        read("").with_extra_params(beside.list.sidebar_params()),
        read("since-").with_extra_params(beside.list.sidebar_params()),
    );
    let (payload_options, since_options) = (
        payload_options.clone().preserving_options_of(&since_options),
        since_options.preserving_options_of(&payload_options),
    );
    if page::is_user_visit() {
        notifications::mark_request_read(&system()?, &caller().await?, id).await?;
    }
    let viewer = viewer().await?;
    let memory = requests::reserve_for_payload(&system()?, &viewer.caller, id).await?;
    let large = memory.is_large();
    let mut detail = requests::detail(&system()?, &viewer.caller, id).await?;
    let can_reveal = requests::can_reveal_secrets(&system()?, &viewer.caller, id).await?;
    let mut is_earlier_locked = false;
    if let Some(earlier) = &detail.earlier {
        is_earlier_locked = !requests::can_reveal_secrets(&system()?, &viewer.caller, earlier.request.id).await?;
    }
    let (payload_options, since_options) =
        (payload_options.allowing_secrets(can_reveal), since_options.allowing_secrets(can_reveal));
    let (mut basis, mut approvers) = (None, Vec::new());
    if detail.request.state != StateName::Pending {
        basis = requests::bases(&system()?, &viewer.caller, &[id]).await?.remove(&id);
        approvers = requests::approvers(&system()?, &viewer.caller, id).await?;
    }
    let step_up = step_up_factors(detail.request.require_step_up && detail.request.can_approve.eligible).await?;
    let warnings = approval_warnings(&detail.request).await?;
    let mut break_glass = None;
    if viewer.can(Permission::BreakGlassInitiate) && detail.request.state.is_open() {
        break_glass = offer(&system()?, &viewer.caller, id).await?;
    }
    let mut passed = PassedChanges::default();
    if detail.request.admission.is_some() && detail.request.claim.is_some() {
        passed = service::cluster_gates::passed(&system()?, &viewer.caller, id).await?;
    }
    let may_open = viewer.can(Permission::RequestsOpen);
    let may_reevaluate = viewer.can(Permission::PoliciesManage);
    let may_manage = viewer.can(Permission::RequestsManage);
    let (me, moment) = (viewer.caller.member, Moment::load().await?);
    let lacks_approvers = detail.request.policies.iter().any(|policy| !policy.infeasible.is_empty());
    let invited = if lacks_approvers { open_invitations(&viewer).await?.len() } else { 0 };
    let work = move || {
        // The comparison reads both payloads as the newer one's type, which anyone can choose to hide nothing.
        detail.earlier.take_if(|earlier| is_earlier_locked && earlier.payload.as_ref().is_some_and(has_secrets));
        let since = RenderedResubmissionDiff::from_detail(&detail, since_options, large);
        let shown = |payload| render_cached(large, payload_options, |reading| RenderedPayload::new(payload, reading));
        let payload = detail.payload.as_ref().map(shown);
        if large && detail.request.action != Action::BreakGlassInitiate {
            // Free the large payloads now, because rendering doesn't need them.
            (detail.payload, detail.earlier) = (None, None);
        }
        (detail, payload, since)
    };
    let (detail, payload, since) = memory.run(work).await?;
    Ok(RequestPageData {
        detail,
        basis,
        approvers,
        me,
        can_open_requests: may_open,
        can_reevaluate: may_reevaluate,
        can_manage_requests: may_manage,
        can_invite: viewer.can(Permission::MembersManage),
        invited,
        moment,
        payload,
        changes_since_earlier: since,
        sidebar: beside,
        step_up,
        warnings,
        break_glass,
        passed,
    })
}

pub(super) async fn approval_warnings(request: &RequestView) -> Result<Vec<String>, AppError> {
    if !request.can_approve.eligible {
        return Ok(Vec::new());
    }
    let warnings = requests::approval_warnings(&system()?, &caller().await?, request.id).await?;
    Ok(warnings.iter().map(|warning| reveal_hidden(warning).0).collect())
}

fn render_page(data: RequestPageData) -> impl IntoView {
    let RequestPageData {
        detail,
        basis,
        approvers,
        me,
        can_open_requests: may_open,
        can_reevaluate: may_reevaluate,
        can_manage_requests: may_manage,
        can_invite,
        invited,
        moment,
        payload,
        changes_since_earlier: since,
        sidebar: beside,
        step_up,
        warnings,
        break_glass,
        passed,
    } = data;
    let RequestDetail {
        request,
        payload: requested_payload,
        bound,
        earlier,
        changes,
        timeline,
        resubmissions,
        silent_since,
        ..
    } = detail;
    let id = request.id.to_string();
    let pending = request.state == StateName::Pending;
    let title = requested_session_title(&request, requested_payload.as_ref()).unwrap_or_else(|| headline(&request));
    let badges = view! {
        <span class="text-xl text-muted">{format!("#{}", request.number)}</span>
        {(!pending).then(|| view! { <StateBadge state=request.state large=true /> })}
        {(request.risk != Risk::Medium).then(|| view! { <RiskBadge risk=request.risk large=true /> })}
        {request.bypass.is_some().then(|| view! { <BypassBadge large=true /> })}
        {basis_badge(basis, true)}
        {request.stale.then(|| view! { <StaleBadge large=true /> })}
        {request.superseded_by.is_some().then(|| view! { <SupersededBadge large=true /> })}
    };
    let cancel = request.can_cancel.then(
        || view! { <Button opens=CANCEL_DIALOG_ID variant=Variant::DangerQuiet>{t!(request.cancel_button)}</Button> },
    );
    let session = break_glass.as_ref().and_then(|offer| offer.session);
    let let_through = break_glass.filter(|_| session.is_none_or(|(_, is_within)| is_within)).map(|_| {
        let href = format!("/approvals/{id}/break-glass");
        view! { <LinkButton href icon=Glyph::Siren>{t!(break_glass_use.button)}</LinkButton> }
    });
    let actions = (let_through, cancel).into_any();
    let simulator = format!("/simulator?request={}", request.id);
    let simulate = may_open.then(|| {
        view! { <div class="actions"><LinkButton href=simulator icon=Glyph::Play size=Size::Small>{t!(request.simulate)}</LinkButton></div> }
    });
    let by = |kind: EventKind| timeline.iter().rev().find(|event| event.kind == Some(kind));
    let token = by(EventKind::RequestOpened).and_then(|event| event.token.clone());
    let claimed_by = by(EventKind::RequestClaimed).and_then(|event| Some(event.actor.as_ref()?.name.clone()));
    let approved_at = by(EventKind::RequestApproved).map(|event| event.at);
    let given_up = executor::given_up_message(&timeline);
    let download = format!("/approvals/{}/payload", request.id);
    let removed = request.payload.removed.map(|removed| {
        let day = moment.local(removed.at).format("%-d %B %Y").to_string();
        t!(request.payload_removed, day, count = removed.after_months)
    });
    let removed = removed.unwrap_or_default();
    let summary = payload.as_ref().filter(|_| request.action.executor() != Executor::Countersign).and_then(|payload| {
        // A request of an earlier release has no stored summary.
        let summary = request.payload.summary.clone().or_else(|| payload.summary.clone())?;
        Some(view! { <ChangeSummaryCard summary=LinkedSummary::new(summary, payload) /> })
    });
    let has_payload = payload.is_some() || !removed.is_empty();
    let card = has_payload.then(|| {
        view! { <PayloadCard rendered=payload digest=request.payload.digest download_url=download removed state=request.state /> }
    });
    let changes_requested = find_change_request(&request, &timeline).cloned();
    let comments = if pending { find_comments(&timeline, changes_requested.as_ref()) } else { Vec::new() };
    let context = ApprovalContext {
        follows_decision: form::notice_link().is_some(),
        changes_requested_by: changes_requested.as_ref().map(|comment| reveal_hidden(&comment.actor_name()).0),
        change_requests: timeline.iter().filter(|event| requests_changes(event)).count(),
        comments: comments.len(),
        warnings,
    };
    let changes_requested =
        changes_requested.map(|by| view! { <ChangesRequestedNotice request=request.clone() comment=by me can_open_requests=may_open moment /> });
    let upcoming = request.upcoming.clone();
    let pending_standing = pending
        .then(|| ApprovalProgress::from_request(&request))
        .flatten()
        .filter(|standing| !standing.needs.is_empty());
    // Live updates replace the review form only if `decision_live_key` changes, which keeps a half-written review.
    let newer = request.superseded_by.as_ref().map_or_else(String::new, |newer| newer.number.to_string());
    let decision_live_key = if request.can_approve.eligible { format!("review {newer}") } else { "comment".to_owned() };
    let after = AfterReviewRedirect {
        next: beside.next_request_number(request.id),
        list_query: to_query_string(beside.list.sidebar_params()),
    };
    let review = form::state_for::<ReviewRequest>();
    let unsaid = if request.can_approve.eligible || review.refused.is_none() {
        carried_draft()
    } else {
        submitted_text(&review)
    };
    // Show a review's error next to its form. Without a form, show it at the top, where live updates don't remove it.
    let can_decide = pending && request.can_approve.eligible;
    // If the user can review, the decision card shows the superseded notice instead.
    let superseded = request.superseded_by.clone().filter(|_| !can_decide);
    let (review, refused_review) =
        if can_decide { (review, FormState::default()) } else { (FormState::default(), review) };
    let decision =
        pending.then(|| view! { <DecisionCard request=request.clone() me form=review context after step_up /> });
    // A member who started the run in person also reports its result. If a token claimed it, the pipeline reports.
    let started = by(EventKind::RequestClaimed).filter(|event| event.actor.is_some() && event.token.is_none());
    let running = started.is_some() && request.admission.is_none() && (request.requester.id == me.0 || may_manage);
    let is_only_approver = !may_manage
        && [Some(&request.requester), request.opened_by.as_ref()].into_iter().flatten().all(|own| own.id != me.0);
    let outcome = (!pending).then(
        || view! { <OutcomeCard request=request.clone() claimed_by approved_at approvers given_up=given_up.clone() can_open_requests=may_open is_run_by_user=running is_only_approver is_own={request.requester.id == me.0} moment /> },
    );
    let again = executor::poll_interval_ms(&request);
    let passed_again = passed.access_ends_at.map(|_| PASSED_POLL_INTERVAL_MS);
    let cancel_form = form::state_for::<CancelRequest>();
    let bypassed = request.bypass.clone().map(|bypass| view! { <BypassNotice bypass moment /> });
    let nudged = form::state_for::<NudgeRequest>();
    let refusals = [
        refused_review,
        form::state_for::<RetractApproval>(),
        form::state_for::<RunRequestNow>(),
        form::state_for::<StartRun>(),
        form::state_for::<FinishRun>(),
        form::state_for::<EndAccess>(),
        form::state_for::<AllowOlderRequest>(),
        form::state_for::<ResumeExecution>(),
        form::state_for::<ReevaluateRequest>(),
        nudged,
        cancel_form.clone(),
    ];
    let reason = request.reason.clone();
    let why = if reason.is_empty() {
        view! { <p class="text-muted">{if request.admission.is_some() && !is_access(&request) { t!(request.no_reason_from_cluster) } else { t!(request.no_reason) }}</p> }.into_any()
    } else {
        view! { <div class="quote request-why"><PlainText text=reason /></div> }.into_any()
    };
    let comment = form::state_for::<CommentOnRequest>();
    let comment_form = view! { <CommentForm request=request.clone() form=comment.clone() draft_comment=unsaid /> };
    // A refused comment keeps its form, even if the user can review by now.
    let shows_comment_form = !can_decide || comment.refused.is_some();
    let decision = match can_decide {
        true => decision.into_any(),
        false => view! { <div id="no-decision" data-live="">{decision}</div> }.into_any(),
    };
    let event_count = timeline.len() as u64;
    let detailed = request.clone();
    let inbox_url = beside.list.page_url(beside.list.after.as_deref());
    let pane = beside.view(request.id, moment);
    let class = if pane.is_some() { "page page-beside" } else { "page page-request" };
    view! {
        <Title text=format!("#{} {title}", request.number) />
        <div class=class data-request=id>
            {can_decide.then(|| view! { <a class="skip-link" href="#review">{t!(request.skip_to_decision)}</a> })}
            {pane}
            <div class="request">
                <DraftEnterGuard />
                <div id="request-head" class="request-head" data-live="">
                    <PageHeader title breadcrumb=vec![Crumb::new(t!(inbox.title), inbox_url)] badges=badges.into_any() actions />
                    <Byline request=request.clone() token resubmissions has_payload moment />
                </div>
                {refusals.into_iter().filter_map(refusal_notice).collect_view()}
                <div id="asked" data-live="">{why}</div>
                <div id="result" data-live="" data-live-again=again>{outcome}</div>
                <div id="passed" data-live="" data-live-again=passed_again>
                    <PassedChangesCard request=request.clone() passed moment />
                </div>
                <div id="bypassed" data-live="">{bypassed} {session.map(|session| view! { <SessionCoverageNotice session /> })}</div>
                <div id="timing" data-live=""><TimingCard request=request.clone() moment /></div>
                {summary}
                <div id="changes-requested" data-live="">{changes_requested}</div>
                <div id="superseded" data-live="">{superseded.map(|newer| view! { <SupersededNotice newer /> })}</div>
                <div id="standing" class="request-standing" data-live="">
                    {pending.then(|| view! { <ApprovalsLine request=request.clone() /> <TooFewApproversNotice request=request.clone() can_invite invited /> })}
                    {silent_since.map(|since| view! { <InactivePipelineNotice since moment /> })}
                </div>
                <div id="comments" data-live=""><RecentComments comments moment /></div>
                {since.map(|since| view! { <ResubmissionCard diff=since /> })}
                <PolicyChangesCard changes />
                <BoundInputsCard bound earlier=earlier.map(|earlier| earlier.bound) />
                <RequestedSession request=request.clone() payload=requested_payload />
                {if request.action == Action::BreakGlassInitiate || is_access(&request) {
                    view! { <Disclosure summary=t!(request.show_payload)>{card}</Disclosure> }.into_any()
                } else {
                    card.into_any()
                }}
                <div id="waiting" class="stack" data-live=""><StaleCard request=request.clone() can_open_requests=may_open moment /></div>
                <div class="folds">
                    <div id="policies" data-live="">
                        <NewerVersionsNotice request=request.clone() can_reevaluate=may_reevaluate />
                        <PoliciesCard
                            policies=request.policies.clone()
                            observed=request.observed.clone()
                            pending
                            bypassed=request.bypass.is_some()
                            finish=request.finish.clone()
                        />
                    </div>
                    <CollapsibleCard title=t!(request.activity_title) open=!pending title_suffix=Some(view! { <span id="happened" data-live=""><Count value=event_count /></span> }.into_any())>
                        <div id="timeline" data-live=""><Timeline>
                            {timeline.into_iter().map(|event| view! { <EventItem event moment /> }).collect_view()}
                            {pending_standing.map(|standing| view! {
                                <TimelineItem icon=Glyph::Clock tone=Tone::Accent
                                    sentence=view! {
                                        <span class="text-muted">{t!(request.waiting, needs = standing.needs)}</span>
                                        {upcoming.map(|upcoming| view! { <NextReminderLine upcoming moment /> })}
                                    }.into_any() />
                            })}
                        </Timeline></div>
                    </CollapsibleCard>
                    <CollapsibleCard title=t!(request.details_title)>
                        <div id="details" data-live=""><RequestFacts request=detailed given_up moment /></div>
                        {simulate}
                    </CollapsibleCard>
                </div>
                <div id="decision" data-live=decision_live_key data-live-unsaid="#new-comment">
                    {decision}
                    {shows_comment_form.then_some(comment_form)}
                </div>
            </div>
            <div id="dialogs" data-live="">{request.can_cancel.then(|| view! { <CancelDialog request form=cancel_form /> })}</div>
        </div>
    }
}

fn to_query_string(fields: Vec<(String, String)>) -> String {
    form_urlencoded::Serializer::new(String::new()).extend_pairs(fields).finish()
}

/// Renders the error notice of a refused action on the request.
fn refusal_notice(form: FormState) -> Option<impl IntoView> {
    let refused = form.refused.filter(|refused| !refused.message.is_empty())?;
    let messages: Vec<String> = refused.details.into_iter().chain(refused.errors.into_values()).collect();
    Some(view! {
        <Notice tone=Tone::Danger live=true title=refused.message>
            {(!messages.is_empty()).then(|| view! { <ul>{messages.into_iter().map(|messages| view! { <li>{messages}</li> }).collect_view()}</ul> })}
        </Notice>
    })
}
