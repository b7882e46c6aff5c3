//! The request page: the reason, the summary, progress and comments, the change, and the review form. Other sections
//! are collapsed.

use governance::comparison::Comparison;
use governance::event::EventKind;
use governance::ids::RequestId;
use governance::request::RELEASE_ACTIONS;
use governance::wire::requests::{RequestContext, RequestView, RequestWithContext};
use governance::{Action, Executor, Request, Risk, StateName};
use leptos::either::Either;
use leptos::prelude::*;
use leptos_meta::Title;
use service::requests::{RequestDetail, RequestOverview};
use words::view;

use super::detail_data::{RequestPageData, load_request};
use super::draft;
use crate::components::break_glass::{
    BypassBadge, BypassNotice, RequestedSession, SessionCoverageNotice, requested_session_title,
};
use crate::components::events::EventItem;
use crate::components::payload::{
    ChangeSummaryCard, ComparisonCard, LinkedComparison, LinkedSummary, PayloadCard, RenderedPayload, ResubmissionCard,
};
use crate::components::plain_text::PlainText;
use crate::components::requests::access::{PassedChangesCard, is_access};
use crate::components::requests::approve::{ApprovalContext, reasons_to_confirm};
use crate::components::requests::ask::AskForm;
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
use crate::components::requests::for_approvers::{EarlierRejectionNotice, PolicyDescriptions};
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::components::requests::inactive_pipeline::InactivePipelineNotice;
use crate::components::requests::newer_versions::NewerVersionsNotice;
use crate::components::requests::outcome::{MissingJob, OutcomeCard};
use crate::components::requests::policies::PoliciesCard;
use crate::components::requests::policy_changes::PolicyChangesCard;
use crate::components::requests::progress::{ApprovalProgress, ApprovalsLine};
use crate::components::requests::review::{AfterReviewRedirect, submitted_text};
use crate::components::requests::source::{SameRunLine, source_line};
use crate::components::requests::stale::StaleCard;
use crate::components::requests::superseded::{OvertakenNotice, SupersededBadge, SupersededNotice};
use crate::components::requests::timing::TimingCard;
use crate::components::requests::too_few_approvers::TooFewApproversNotice;
use crate::components::requests::unfinished::UnfinishedRequests;
use crate::components::requests::upcoming::NextReminderLine;
use crate::form::{self, FormState};
use crate::kit::{
    Button, Count, Crumb, Disclosure, Glyph, LinkButton, Notice, PageHeader, Size, Timeline, TimelineItem, Tone,
    Variant,
};
use crate::moment::Moment;
use crate::page;
use crate::server_functions::requests::{
    AllowOlderRequest, AskApprover, CancelRequest, CommentOnRequest, EndAccess, FinishRun, NudgeRequest,
    ReevaluateRequest, ResumeExecution, RetractApproval, ReviewRequest, RunRequestNow, StartRun,
};

/// A change that passes under access writes no event, so the page asks for new ones this often.
const PASSED_POLL_INTERVAL_MS: u32 = 5_000;
/// Nor does a job that fails to claim its request.
const JOB_POLL_INTERVAL_MS: &str = "8000";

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

fn render_page(data: RequestPageData) -> impl IntoView {
    let RequestPageData {
        overview,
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
        viewer_options,
        passed,
    } = data;
    let RequestOverview { detail, context, approvers, askable, break_glass, awaits_job, is_job_missing, .. } = overview;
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
        {(!pending).then(|| view! { <StateBadge state=request.state large=true stopped=context.access_stopped /> })}
        {(request.risk == Risk::Critical).then(|| view! { <RiskBadge risk=request.risk large=true /> })}
        {request.bypass.is_some().then(|| view! { <BypassBadge large=true /> })}
        {basis_badge(context.approval_basis, true)}
        {request.stale.then(|| view! { <StaleBadge large=true /> })}
        {request.superseded_by.is_some().then(|| view! { <SupersededBadge large=true /> })}
    };
    let cancel = request.can_cancel.then(
        || view! { <Button opens=CANCEL_DIALOG_ID variant=Variant::DangerQuiet>{t!(request.cancel_button)}</Button> },
    );
    let session = break_glass.as_ref().and_then(|offer| offer.session);
    let let_through = break_glass.map(|_| {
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
    let is_own = [Some(&request.requester), request.opened_by.as_ref()].into_iter().flatten().any(|own| own.id == me.0);
    let summary = changes_section(&request, &context, payload.as_ref(), is_own, moment);
    // Live updates replace the changes only if other runs have changed them, which keeps what the user has unfolded.
    let base_key = format!("base {}", context.comparison.as_ref().map_or(0, |comparison| comparison.base.number));
    let runs = context.later_runs.iter().chain(&context.runs_elsewhere);
    let summary_key = runs.fold(base_key.clone(), |key, run| format!("{key} {} {}", run.number, run.state.word()));
    let follows_runs = (request.state.is_open() && RELEASE_ACTIONS.contains(&request.action)).then_some("");
    let has_payload = payload.is_some() || !removed.is_empty();
    let card = has_payload.then(|| {
        view! { <PayloadCard rendered=payload digest=request.payload.digest download_url=download removed state=request.state /> }
    });
    let changes_requested = find_change_request(&request, &timeline).cloned();
    let comments = if pending { find_comments(&timeline, changes_requested.as_ref()) } else { Vec::new() };
    let approval = ApprovalContext {
        follows_decision: form::notice_link().is_some(),
        changes_requested_by: changes_requested.as_ref().map(|comment| reveal_hidden(&comment.actor_name()).0),
        change_requests: timeline.iter().filter(|event| requests_changes(event)).count(),
        comments: comments.len(),
        warnings: reasons_to_confirm(&context),
        compared: context.comparison.as_ref().map(Comparison::shown_summary),
        cannot_help: context.progress.as_ref().is_some_and(|progress| progress.you_cannot_help),
    };
    let changes_requested =
        changes_requested.map(|by| view! { <ChangesRequestedNotice request=request.clone() comment=by me can_open_requests=may_open moment /> });
    let upcoming = request.upcoming.clone();
    let with_context = RequestWithContext::new(request.clone(), context.clone());
    let pending_standing = ApprovalProgress::from_request(&with_context).filter(|standing| !standing.needs.is_empty());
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
    let superseded = match (context.overtaken_by, request.superseded_by.clone()) {
        (Some(newer), _) => Some(view! { <OvertakenNotice newer /> }.into_any()),
        (None, Some(newer)) if !can_decide => Some(view! { <SupersededNotice newer /> }.into_any()),
        (None, _) => None,
    };
    let warnings = context.warnings.iter().map(|warning| reveal_hidden(warning).0);
    let warnings = warnings.map(|text| view! { <Notice tone=Tone::Warn>{text}</Notice> }).collect_view();
    let rejection = context.earlier_rejection.map(|rejection| view! { <EarlierRejectionNotice rejection moment /> });
    let ask_key = askable.len().to_string();
    let descriptions = pending.then(|| view! { <PolicyDescriptions policies=context.policy_notes /> });
    let same_run = view! { <SameRunLine parts=context.same_run co_requester=context.co_requester /> };
    let is_release = Request::OVERTAKING_ACTIONS.contains(&request.action);
    let unfinished = view! { <UnfinishedRequests others=context.unfinished is_release /> };
    let (origin, credentials) = (context.origin, context.credentials);
    let missing_job =
        is_job_missing.then(|| MissingJob { run_url: origin.as_ref().and_then(|origin| origin.run_url.clone()) });
    let request_id = request.id;
    let (review, refused_review) =
        if can_decide { (review, FormState::default()) } else { (FormState::default(), review) };
    let decision = pending
        .then(|| view! { <DecisionCard request=request.clone() me form=review context=approval after step_up /> });
    // A member who started the run in person also reports its result. If a token claimed it, the pipeline reports.
    let started = by(EventKind::RequestClaimed).filter(|event| event.actor.is_some() && event.token.is_none());
    let running = started.is_some() && request.admission.is_none() && (request.requester.id == me.0 || may_manage);
    let is_only_approver = !may_manage && !is_own;
    let outcome = (!pending).then(
        || view! { <OutcomeCard request=request.clone() claimed_by approved_at approvers given_up=given_up.clone() can_open_requests=may_open is_run_by_user=running is_only_approver can_manage=may_manage is_own={request.requester.id == me.0} missing_job moment /> },
    );
    let again =
        executor::poll_interval_ms(&request).or((awaits_job && !is_job_missing).then_some(JOB_POLL_INTERVAL_MS));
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
        form::state_for::<AskApprover>(),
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
                <div id="changes" class="stack" data-live=summary_key data-live-runs=follows_runs>{summary}</div>
                <div id="same-run" class="stack" data-live="">{same_run} {unfinished}</div>
                <div id="warnings" class="stack" data-live="">{rejection} {warnings}</div>
                <div id="changes-requested" data-live="">{changes_requested}</div>
                <div id="superseded" data-live="">{superseded}</div>
                <div id="standing" class="request-standing" data-live="">
                    {pending.then(|| view! { <ApprovalsLine request=with_context /> <TooFewApproversNotice request=request.clone() can_invite invited /> })}
                    {silent_since.map(|since| view! { <InactivePipelineNotice since moment /> })}
                </div>
                <div id="ask" data-live=ask_key><AskForm request=request_id approvers=askable /></div>
                <div id="descriptions" data-live="">{descriptions}</div>
                <div id="comments" data-live=""><RecentComments comments moment /></div>
                {since.map(|since| view! { <ResubmissionCard diff=since /> })}
                <PolicyChangesCard changes />
                <BoundInputsCard bound earlier=earlier.map(|earlier| earlier.bound) options=Some(viewer_options) />
                <RequestedSession request=request.clone() payload=requested_payload />
                {if request.action == Action::BreakGlassInitiate || is_access(&request) {
                    view! { <Disclosure summary=t!(request.show_payload)>{card}</Disclosure> }.into_any()
                } else {
                    view! { <div id="compared" data-live=base_key>{card}</div> }.into_any()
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
                        <div id="details" data-live=""><RequestFacts request=detailed given_up origin credentials moment /></div>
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

/// Renders the changes since the last deployment, or else those of the whole payload, with where they come from.
fn changes_section(
    request: &RequestView,
    context: &RequestContext,
    payload: Option<&RenderedPayload>,
    is_own: bool,
    moment: Moment,
) -> AnyView {
    let source = source_line(context, moment).into_any();
    let Some(payload) = payload.filter(|_| request.action.executor() != Executor::Countersign) else { return source };
    if let Some(comparison) = context.comparison.clone() {
        let (comparison, later_runs) = (LinkedComparison::new(comparison, payload), context.later_runs.clone());
        return view! { <ComparisonCard comparison later_runs source is_own moment /> }.into_any();
    }
    // A request of an earlier release has no stored summary.
    let summary = request.payload.summary.clone().or_else(|| payload.summary.clone());
    let card =
        summary.map(|summary| view! { <ChangeSummaryCard summary=LinkedSummary::new(summary, payload) is_own /> });
    view! { {source} {card} }.into_any()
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
