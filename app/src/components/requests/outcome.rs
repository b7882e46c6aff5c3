//! Shows the outcome of a request that is approved, running, finished or closed.

use governance::gate::Gate;
use governance::ids::BreakGlassSessionId;
use governance::request::{Access, Basis, Verdict};
use governance::support::list::join_with_and;
use governance::wire::requests::{RequestView, ReviewView, TargetView};
use governance::{Action, Executor, StateName, Timestamp, Violation};
use leptos::prelude::*;
use words::view;

use super::access::{is_access, start_instructions, token_instructions};
use super::badges::state_appearance;
use super::executor::{self, ExecutionFacts};
use super::hidden_chars::reveal_hidden;
use super::run::{ReportForm, StartForm};
use crate::components::markdown::Markdown;
use crate::components::plain_text::PlainText;
use crate::form;
use crate::kit::{Button, Card, CodeBlock, Disclosure, Form, Glyph, Variant};
use crate::moment::Moment;
use crate::server_functions::requests::{FinishRun, RunRequestNow};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MissingJob {
    /// The job's run at its code host, if that is known.
    pub run_url: Option<String>,
    /// Whether Countersign has re-run it in vain. A check then says what to do.
    pub was_rerun: bool,
}

/// Describes the state of a request that is no longer pending, and offers the next step.
#[component]
pub fn OutcomeCard(
    request: RequestView,
    /// The name of the claimant, if the request was claimed.
    claimed_by: Option<String>,
    /// The time of the event that approved the request.
    #[prop(optional_no_strip)]
    approved_at: Option<Timestamp>,
    /// Those whose approvals counted, with their teams at the time. Without them, the reviews are shown.
    #[prop(optional)]
    approvers: Vec<String>,
    /// The message to show if the request failed without a report from its executor ([`executor::given_up_message`]).
    #[prop(default = None)]
    given_up: Option<String>,
    /// Whether the user can open requests, and so can resubmit this one.
    can_open_requests: bool,
    /// Whether Countersign cancelled the request, and no member did.
    #[prop(optional)]
    is_cancelled_automatically: bool,
    /// Whether the user started the run in the browser, and must report its result.
    #[prop(optional)]
    is_run_by_user: bool,
    /// Whether the user can cancel the request only as its approver, and so can't run it.
    #[prop(optional)]
    is_only_approver: bool,
    /// Whether the user has `requests.manage`, and so can end an executor's run.
    #[prop(optional)]
    can_manage: bool,
    /// Whether the user is the requester.
    #[prop(optional)]
    is_own: bool,
    /// Set if the job that should run the request has ended.
    #[prop(optional_no_strip)]
    missing_job: Option<MissingJob>,
    /// The break-glass session that the request has started or widened.
    #[prop(optional_no_strip)]
    session: Option<BreakGlassSessionId>,
    /// The request's access, if that has audiences.
    #[prop(optional_no_strip)]
    role: Option<Access>,
    moment: Moment,
) -> impl IntoView {
    let by = claimed_by.unwrap_or_else(|| "Countersign".to_owned());
    let (state, can_run) = (request.state, request.can_cancel && !is_only_approver);
    let detail = request.claim.as_ref().map(|claim| claim.detail.clone()).filter(|detail| !detail.is_empty());
    let rejection = request.reviews.iter().find(|review| review.verdict == Verdict::Reject);
    let cancellation = request.cancellation.as_ref();
    // Only quote a result that the claimant reported. If the executor never reported, the summary already says so.
    let detail = detail.filter(|_| given_up.is_none());
    let executor_status = given_up.or_else(|| executor::describe_execution(&request));
    let default_summary = || match state {
        StateName::Pending => String::new(),
        StateName::Approved if !request.blocked_by.is_empty() => t!(request_run.approved).to_owned(),
        StateName::Approved => describe_approval_basis(&request).to_owned(),
        StateName::Executing if is_access(&request) => t!(access.running, name = by),
        StateName::Succeeded | StateName::Failed if is_access(&request) => t!(access.over, name = by),
        StateName::Executing => t!(request_run.started_by, name = by),
        StateName::Succeeded => t!(request_run.ran_by, name = by),
        StateName::Failed => t!(request_run.failed_by, name = by),
        StateName::Rejected => {
            let who = rejection.map_or_else(|| t!(request_run.unknown_approver).to_owned(), ReviewView::reviewer_label);
            t!(request_run.rejected_by, name = who)
        }
        StateName::Cancelled if is_cancelled_automatically => t!(request_run.cancelled_by, name = "Countersign"),
        StateName::Cancelled => {
            let who = cancellation.map_or(t!(request_run.former_member), |cancellation| cancellation.by.name.as_str());
            t!(request_run.cancelled_by, name = who)
        }
        StateName::Expired if request.bypass.is_some() => t!(request_run.expired_after_break_glass).to_owned(),
        StateName::Expired if request.gate == Gate::Allowed || are_all_policies_satisfied(&request) => {
            t!(request_run.expired_after_approval).to_owned()
        }
        StateName::Expired => t!(request_run.expired_undecided).to_owned(),
    };
    let summary = executor_status.clone().unwrap_or_else(default_summary);
    let comment = rejection.map(|review| &review.comment).or(cancellation.map(|cancellation| &cancellation.comment));
    let comment = comment.filter(|comment| !comment.is_empty()).cloned();
    let quoted = match (detail, comment) {
        (Some(text), _) => Some(view! { <PlainText text /> }.into_any()),
        (None, comment) => comment.map(|text| view! { <Markdown text /> }.into_any()),
    };
    let TargetView { project, cluster, resource, .. } = &request.target;
    let is_target_deleted = resource.is_none() && (project.is_some() || cluster.is_some());
    let can_resubmit =
        matches!(state, StateName::Rejected | StateName::Cancelled | StateName::Expired | StateName::Failed)
            && can_open_requests
            && !is_target_deleted
            && request.admission.is_none()
            && super::is_in_request_form(request.action);
    let resubmit = can_resubmit.then(|| super::resubmit::resubmit_offer(&request, t!(request.resubmit)));
    let approvers = approvers_line(&request, &approvers, approved_at, moment);
    // Until the request runs, the line of approvers says it all.
    let is_repeated = approvers.is_some() && state == StateName::Approved && executor_status.is_none();
    let summary = summary.trim_end_matches('.').to_owned();
    let status = (!is_repeated)
        .then(|| view! { <p>{summary} " · " <span class="text-muted">{moment.ago(request.since)}</span></p> });
    let held = held_line(&request, moment);
    let class = format!("outcome {}", state_appearance(state).0.class());
    view! {
        <Card title=t!(request_run.outcome_title) id="outcome" class>
            <div class="grid gap-3">
                {approvers}
                {status}
                {quoted.map(|text| view! { <div class="quote">{text}</div> })}
                {held}
                {session.map(|id| view! {
                    <p><a class="link font-medium" href=format!("/break-glass/{id}")>{t!(break_glass.open_started)}</a></p>
                })}
                {match (executor_status, state) {
                    (Some(_), _) => {
                        let end = (state == StateName::Executing && can_manage).then(|| stopped_form(&request));
                        view! { <ExecutionFacts request moment /> {end} }.into_any()
                    }
                    (None, StateName::Approved) => view! { <ClaimInstructions request can_run is_own missing_job role moment /> }.into_any(),
                    (None, StateName::Executing) if is_run_by_user => report_form(&request, false),
                    (None, StateName::Executing) if request.admission.is_none() && !is_only_approver => stopped_form(&request),
                    (None, _) => ().into_any(),
                }}
                {resubmit.map(|offer| view! { <div class="actions">{offer}</div> })}
            </div>
        </Card>
    }
}

/// Says that a claim would be refused, and links to the checks that say why.
fn held_line(request: &RequestView, moment: Moment) -> Option<AnyView> {
    request.blocked_by.first()?;
    let only_waits = request.blocked_by.iter().all(Violation::is_wait);
    let title = if only_waits { t!(timing.waiting_title) } else { t!(request_run.blocked_title) };
    let expiry = if only_waits { request.expires_at } else { None };
    let expiry = expiry.map(|at| view! { " " {rich!(timing.waiting_expiry, when = moment.full_date(at))} });
    Some(view! { <p><a class="link font-medium" href="#checks">{title}</a> "." {expiry}</p> }.into_any())
}

/// Renders "Approved by Ana and Bo on 23 Dec 2026, 14:05 UTC", if people approved the request.
fn approvers_line(
    request: &RequestView,
    counted: &[String],
    approved_at: Option<Timestamp>,
    moment: Moment,
) -> Option<AnyView> {
    let names = approver_names(request).map(|all| join_names(counted).unwrap_or(all))?;
    // Break-glass approves the request again, at its own time.
    let at = approved_at
        .filter(|_| request.bypass.is_none())
        .or_else(|| request.reviews.iter().map(|review| review.at).max())?;
    Some(view! { <p>{rich!(request_run.approved_by, names = <strong>{names}</strong>, when = moment.full_date(at))}</p> }.into_any())
}

/// Returns the names of those who approved, if their approvals completed the request.
pub fn approver_names(request: &RequestView) -> Option<String> {
    let was_approved = match request.state {
        StateName::Approved | StateName::Executing | StateName::Succeeded | StateName::Failed => {
            request.bypass.is_none() || are_all_policies_satisfied(request)
        }
        StateName::Cancelled | StateName::Expired => are_all_policies_satisfied(request),
        StateName::Pending | StateName::Rejected => false,
    };
    join_names(
        &request.counted_approvals().filter(|_| was_approved).map(ReviewView::reviewer_label).collect::<Vec<_>>(),
    )
}

fn join_names(names: &[String]) -> Option<String> {
    (!names.is_empty()).then(|| reveal_hidden(&join_with_and(names)).0)
}

fn stopped_form(request: &RequestView) -> AnyView {
    let (open, fields) = (form::state_for::<FinishRun>().refused.is_some(), report_form(request, true));
    view! { <Disclosure summary=t!(request_run.job_stopped) open>{fields}</Disclosure> }.into_any()
}

fn report_form(request: &RequestView, has_stopped: bool) -> AnyView {
    let claim = request.claim.as_ref().map(|claim| claim.claim_id);
    claim.map(|claim| view! { <ReportForm request=request.id claim has_stopped /> }).into_any()
}

fn are_all_policies_satisfied(request: &RequestView) -> bool {
    !request.policies.is_empty() && request.policies.iter().all(|policy| policy.satisfied)
}

fn describe_approval_basis(request: &RequestView) -> &'static str {
    match request.basis {
        Some(Basis::NoPolicy) => t!(request_run.approved_without_policy),
        Some(Basis::BreakGlass) => t!(request_run.approved),
        Some(Basis::Quorum) | None => t!(request_run.approved_by_reviews),
    }
}

/// Explains how to run an approved, unclaimed request, with a button or a `curl` command if the user can claim it.
#[component]
fn ClaimInstructions(
    request: RequestView,
    can_run: bool,
    is_own: bool,
    missing_job: Option<MissingJob>,
    role: Option<Access>,
    moment: Moment,
) -> impl IntoView {
    let can_run = can_run && !request.blocked_by.iter().any(|violation| violation.code == "too-early");
    let is_job_missing = missing_job.is_some();
    let expiry = request.expires_at.filter(|_| request.start.is_none()).map(|at| {
        let when = moment.relative_time(at);
        match missing_job {
            Some(MissingJob { was_rerun: true, .. }) => {
                view! { <p>{rich!(request_run.rerun_failed, when)}</p> }.into_any()
            }
            Some(MissingJob { run_url, .. }) => {
                let retry = match run_url {
                    Some(url) => {
                        view! { <a class="link" href=url rel="noreferrer">{t!(request_run.retry_job)}</a> }.into_any()
                    }
                    None => t!(request_run.retry_job).into_any(),
                };
                view! { <p>{rich!(request_run.job_missing, retry, when)}</p> }.into_any()
            }
            None if request.blocked_by.is_empty() => view! { <p>{rich!(request_run.ready, when)}</p> }.into_any(),
            None => view! { <p>{rich!(request_run.expires, when)}</p> }.into_any(),
        }
    });
    let instructions = if request.action.executor() == Executor::Countersign {
        let button = can_run.then(|| {
            view! {
                <Form action={form::action::<RunRequestNow>()} bare=true>
                    <input type="hidden" name="request" value=request.id.to_string() />
                    <Button icon=Glyph::Play variant=Variant::Primary>{t!(request_run.run_now)}</Button>
                </Form>
            }
        });
        view! {
            {request.start.is_none().then(|| view! { <p>{t!(request_run.not_run_at_once)}</p> })}
            {button}
        }
        .into_any()
    } else if let Some(executor) = &request.executor {
        view! { <p>{t!(request_run.executor_runs_it_later, executor = executor::executor_label(executor))}</p> }
            .into_any()
    } else if is_access(&request) {
        start_instructions(&request, role.as_ref(), is_own)
    } else if request.admission.is_some() {
        view! { <p>{t!(request_run.run_command_again, name = reveal_hidden(&request.requester.name).0)}</p> }.into_any()
    } else {
        let is_manual = !request.via_token;
        let start = (is_manual && can_run && request.blocked_by.is_empty())
            .then(|| view! { <StartForm request=request.id action=request.action /> });
        let runner_text = match (is_manual, start.is_some()) {
            (true, true) => t!(request_run.you_run_it).to_owned(),
            (true, false) => t!(request_run.requester_runs_it, name = reveal_hidden(&request.requester.name).0),
            (false, _) => t!(request_run.pipeline_runs_it).to_owned(),
        };
        let summary = t!(request_run.use_pipeline_summary);
        // For a job's request, a claim by hand would use up the approval and deploy nothing.
        let claim = (is_manual && can_run).then(|| {
            let text = claim_curl_command(&request);
            view! { <Disclosure summary><CodeBlock label=t!(request_run.claim_label) wrap=true text /></Disclosure> }
        });
        view! {
            {(!is_job_missing).then(|| view! { <p class="text-muted">{runner_text}</p> })}
            {start}
            {(is_manual && is_own && request.action == Action::TokenIssue).then(|| token_instructions(&request))}
            {claim}
        }
        .into_any()
    };
    view! { {expiry} {instructions} }
}

fn claim_curl_command(request: &RequestView) -> String {
    let base = request.url.split("/approvals/").next().unwrap_or_default();
    let (id, digest) = (request.id, request.payload.digest);
    format!(
        "curl -X POST {base}/api/v1/requests/{id}/claim \\\n  -H \"Authorization: Bearer $COUNTERSIGN_TOKEN\" \\\n  \
         -H \"Content-Type: application/json\" \\\n  -d '{{\"payloadDigest\": \"{digest}\"}}'"
    )
}
