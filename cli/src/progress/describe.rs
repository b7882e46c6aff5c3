//! Short descriptions of a request's state, for progress output.

use crate::output::{RED, YELLOW, format_detail, format_duration, sanitize};
use governance::delivery::execution::ExecutionState;
use governance::delivery::pipelines::CommitRange;
use governance::gate::Gate;
use governance::payloads::comparison::Comparison;
use governance::request::Verdict;
use governance::support::list::join_with_and;
use governance::wire::executors::ExecutionView;
use governance::wire::requests::{CancellationView, PolicyProgress, RequestView, RequestWithContext, ReviewView};
use governance::{StateName, Timestamp};
use std::time::Duration;

const MAX_CHANGE_LINES: usize = 12;

/// A difference between two polls of a request.
#[derive(Debug, PartialEq, Eq)]
pub enum ProgressChange {
    /// A line to print about a new review, a withdrawn approval or a superseding request.
    Message(String),
    /// The missing approvals changed.
    MissingApprovals,
}

/// Summarizes a request's progress: "approved by Ana · needs 1 approval from SRE (Gate) · 6 d 23 h left".
pub fn status_summary(request: &RequestView, now: Option<Timestamp>) -> String {
    let mut parts = Vec::new();
    let approved: Vec<String> = request.counted_approvals().map(|review| sanitize(&review.reviewer_label())).collect();
    if !approved.is_empty() {
        parts.push(t!(requests.approved_by, approvers = join_with_and(&approved)));
    }
    parts.extend(missing_approvals(request));
    parts.extend(blocked_reason(request));
    parts.extend(time_left(request, now));
    parts.join(" · ")
}

/// Describes the approvals that each unsatisfied policy still needs.
fn missing_approvals(request: &RequestView) -> Vec<String> {
    let unsatisfied = request.policies.iter().filter(|policy| !policy.satisfied && policy.waits_for_stage.is_none());
    unsatisfied
        .map(|policy| {
            let name = sanitize(&policy.name);
            match policy.infeasible.first() {
                Some(reason) => {
                    // Drop the reason's ending, because the surrounding message already says that approvers are missing.
                    let reason = reason.strip_suffix(t!(requests.unsatisfiable_suffix)).unwrap_or(reason);
                    t!(
                        requests.unsatisfiable,
                        too_few = t!(common.no_one_can_approve),
                        reason = sanitize(reason),
                        policy = name
                    )
                }
                None => t!(requests.needs, approvals = sanitize(&join_with_and(&policy.missing)), policy = name),
            }
        })
        .collect()
}

fn time_left(request: &RequestView, now: Option<Timestamp>) -> Option<String> {
    let left = (request.expires_at? - now?).to_std().unwrap_or_default();
    // Next to a wait, the time would read as the length of that wait.
    let is_waiting = request.start.is_some() && request.state == StateName::Approved;
    (!is_waiting).then(|| t!(requests.time_left, duration = format_duration(left)))
}

/// Returns the changes between two polls that are worth printing.
pub fn changes_between(before: &RequestView, after: &RequestView) -> Vec<ProgressChange> {
    let new = after.reviews.iter().filter(|review| !before.reviews.contains(review)).map(describe_review);
    let retracted = before.reviews.iter().filter(|review| after.reviews.iter().all(|other| other.by != review.by));
    let retracted = retracted.map(|review| t!(requests.withdrew, name = sanitize(&review.by.name)));
    let newer = superseded_notice(after).filter(|_| before.superseded_by != after.superseded_by);
    let mut changes: Vec<ProgressChange> = new.chain(retracted).chain(newer).map(ProgressChange::Message).collect();
    if after.state == StateName::Pending && missing_approvals(before) != missing_approvals(after) {
        changes.push(ProgressChange::MissingApprovals);
    }
    changes
}

/// Returns the changes since the last deployment, or else those of the payload, with dangerous ones in red.
pub fn change_lines(request: &RequestWithContext) -> Vec<String> {
    let comparison = request.context.comparison.as_ref();
    let summary = comparison.map(Comparison::shown_summary).or_else(|| request.payload.summary.clone());
    let heading = comparison.map(|comparison| comparison.heading(false));
    let heading = heading.or_else(|| request.context.not_compared.clone());
    let lines = heading.into_iter().chain(summary.iter().flat_map(|summary| summary.to_text(MAX_CHANGE_LINES)));
    let highlight = |line: String| if line.starts_with('[') { format!("{RED}{line}{RED:#}") } else { line };
    let later_runs =
        request.context.later_runs.iter().map(|run| format!("{YELLOW}{}{YELLOW:#}", run.describe_as_later()));
    let commits = request.context.commits.iter().flat_map(CommitRange::to_text).map(|line| sanitize(&line));
    lines.map(|line| highlight(sanitize(&line))).chain(commits).chain(later_runs).collect()
}

/// Says why a policy applies, if the changes since the last deployment don't show it.
pub fn whole_payload_note(request: &RequestWithContext, policy: &PolicyProgress) -> Option<String> {
    let note = request.context.policy_notes.iter().find(|note| note.id == policy.id)?;
    note.applies_to_whole_payload.as_deref().map(sanitize)
}

/// Says why a request won't run at once when it's approved.
pub fn start_notice(request: &RequestView) -> Option<String> {
    let reasons: Vec<String> = request.start.as_ref()?.reasons.iter().map(|reason| sanitize(&reason.message)).collect();
    Some(t!(requests.will_wait, reasons = reasons.join("; ")))
}

/// Returns a notice if a newer request supersedes this one.
pub fn superseded_notice(request: &RequestView) -> Option<String> {
    request.superseded_by.as_ref().map(|newer| t!(requests.superseded, number = newer.number))
}

/// Returns a notice with advice if the requester's break-glass session doesn't cover the token in use.
pub fn token_not_covered_notice(request: &RequestView) -> Option<String> {
    request.token_not_covered_by.map(|_| t!(requests.token_not_covered, number = request.number))
}

fn describe_review(review: &ReviewView) -> String {
    let verdict = match review.verdict {
        Verdict::Approve => t!(requests.approved),
        Verdict::Reject => t!(requests.rejected),
    };
    format!("{} {verdict}{}", sanitize(&review.reviewer_label()), comment_suffix(&review.comment))
}

fn describe_cancellation(cancellation: &CancellationView) -> String {
    t!(requests.cancelled_by, name = sanitize(&cancellation.by.name), comment = comment_suffix(&cancellation.comment))
}

/// Formats a comment as `: “comment”`, or returns an empty string if there is none.
fn comment_suffix(comment: &str) -> String {
    let comment = sanitize(comment);
    if comment.is_empty() { comment } else { format!(": “{comment}”") }
}

/// Returns the reason why an approved request can't run now, such as "production is frozen: Incident".
pub fn blocked_reason(request: &RequestView) -> Option<String> {
    let reasons: Vec<String> = request.blocked_by.iter().map(|violation| sanitize(&violation.message)).collect();
    (!reasons.is_empty()).then(|| reasons.join("; "))
}

/// Describes the request's state in a sentence, such as "#42 was cancelled".
pub fn describe_state(request: &RequestView) -> String {
    let number = request.number;
    let rejected = request.reviews.iter().find(|review| review.verdict == Verdict::Reject);
    if let Some(cause) = blocked_reason(request) {
        return t!(requests.is_blocked, number, reason = cause);
    }
    match (request.state, rejected) {
        (StateName::Rejected, Some(review)) => t!(requests.was_rejected, number, review = describe_review(review)),
        (StateName::Approved, _) if request.bypass.is_some() => match request.gate {
            Gate::Bypassed => t!(requests.is_bypassed, number),
            _ => t!(requests.is_let_through, number),
        },
        (StateName::Approved, _) if request.policies.is_empty() => t!(requests.needs_no_approval, number),
        (StateName::Approved, _) => match &request.executor {
            Some(executor) => t!(requests.is_approved_for_executor, number, owner = sanitize(&executor.of)),
            None => t!(requests.is_approved, number),
        },
        (StateName::Executing, _) => match &request.executor {
            Some(executor) => t!(requests.was_sent, number, owner = sanitize(&executor.of)),
            None => t!(requests.is_running, number),
        },
        (StateName::Succeeded, _) => t!(requests.succeeded, number, detail = result_suffix(request)),
        // The message says only "failed": after an executor's refusal or silence, it's unknown whether anything ran.
        (StateName::Failed, _) => t!(requests.failed, number, detail = result_suffix(request)),
        (StateName::Cancelled, _) => {
            let cancellation = request
                .cancellation
                .as_ref()
                .map_or_else(String::new, |cancellation| format!(": {}", describe_cancellation(cancellation)));
            t!(requests.was_cancelled, number, detail = cancellation)
        }
        (StateName::Expired, _) => t!(requests.expired, number),
        (StateName::Pending, _) => t!(requests.is_pending, number),
        (state, _) => t!(requests.is_in_state, number, state = state.into_str()),
    }
}

/// Like [`describe_state`], for a request that Countersign can have cancelled.
pub fn describe_outcome(request: &RequestWithContext) -> String {
    match &request.cancellation {
        Some(cancellation) if request.context.cancelled_automatically => {
            t!(requests.was_cancelled, number = request.number, detail = comment_suffix(&cancellation.comment))
        }
        _ => describe_state(request),
    }
}

/// Describes what the request is still waiting for when `--timeout` is reached.
pub fn describe_timeout(request: &RequestView, waited: Duration) -> String {
    let (number, waited) = (request.number, humantime::format_duration(waited));
    match request.state {
        StateName::Pending => t!(requests.still_pending, number, duration = waited),
        StateName::Approved if !request.blocked_by.is_empty() => {
            t!(requests.still_blocked, number, duration = waited, reason = blocked_reason(request).unwrap_or_default())
        }
        _ => t!(requests.still_no_result, number, duration = waited),
    }
}

/// Formats the detail that was reported with the execution's result, as a suffix.
fn result_suffix(request: &RequestView) -> String {
    request.claim.as_ref().map_or_else(String::new, |claim| format_detail(&claim.detail))
}

/// Describes the executor's progress and its latest message. Returns `None` if there is nothing to report.
pub fn describe_execution(request: &RequestView) -> Option<String> {
    let (executor, execution) = (request.executor.as_ref()?, request.execution.as_ref()?);
    let of = sanitize(&executor.of);
    match (request.state, execution.state) {
        (StateName::Executing, ExecutionState::Sent) => {
            let error_text = execution.last_error.as_deref()?;
            Some(t!(
                requests.executor_not_accepted,
                owner = of,
                count = execution.attempts,
                error = sanitize(error_text)
            ))
        }
        (StateName::Executing, ExecutionState::Acknowledged) => Some(t!(requests.executor_accepted, owner = of)),
        (StateName::Executing, ExecutionState::Running) => {
            Some(t!(requests.executor_running, owner = of, detail = format_detail(&execution.detail)))
        }
        (StateName::Approved, ExecutionState::Failed) => {
            let error_text = execution.last_error.as_deref().unwrap_or_default();
            let error_text = sanitize(error_text.strip_prefix(ExecutionView::NOT_CLAIMED).unwrap_or(error_text));
            let error_text = if error_text.is_empty() { error_text } else { format!(": {error_text}") };
            Some(t!(requests.executor_not_sent, owner = of, detail = error_text))
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    fn request_fixture(change: impl FnOnce(&mut Value)) -> RequestView {
        let mut view: Value = serde_json::from_str(include_str!("../../tests/online/request.json")).unwrap();
        change(&mut view);
        serde_json::from_value(view).unwrap()
    }

    fn approval(name: &str, comment: &str) -> Value {
        json!({ "by": { "id": uuid(name), "name": name }, "verdict": "approve", "comment": comment,
            "at": "2026-01-05T12:01:00Z" })
    }

    fn uuid(name: &str) -> String {
        format!("00000000-0000-0000-0000-0000000000{:02x}", name.as_bytes()[0])
    }

    #[test]
    fn status_summary_shows_approvers_missing_approvals_and_time_left() {
        let now = "2026-01-05T13:00:00Z".parse().ok();
        let table: [(RequestView, &str); 6] = [
            (request_fixture(|_| {}), "needs 2 approvals (Gate) · 6 d 23 h left"),
            (
                request_fixture(|view| {
                    view["reviews"] = json!([approval("Ana", "")]);
                    view["policies"][0]["missing"] = json!(["2 approvals, including 1 from SRE"]);
                }),
                "approved by Ana · needs 2 approvals, including 1 from SRE (Gate) · 6 d 23 h left",
            ),
            (
                request_fixture(|view| {
                    view["reviews"] = json!([approval("Bo", "")]);
                    view["reviews"][0]["onBehalfOf"] = json!({ "id": uuid("Ana"), "name": "Ana" });
                }),
                "approved by Bo for Ana · needs 2 approvals (Gate) · 6 d 23 h left",
            ),
            (
                request_fixture(|view| view["policies"][0]["infeasible"] = json!(["needs 1 more member of SRE"])),
                "too few people can approve: needs 1 more member of SRE (Gate) · 6 d 23 h left",
            ),
            (
                request_fixture(|view| {
                    view["policies"][0]["infeasible"] = json!(["needs 1 approver, but no one can approve"]);
                }),
                "too few people can approve: needs 1 approver (Gate) · 6 d 23 h left",
            ),
            (
                request_fixture(|view| {
                    view["policies"][0]["satisfied"] = json!(true);
                    view["expiresAt"] = json!("2026-01-05T12:00:00Z");
                }),
                "0 s left",
            ),
        ];
        for (request, expected) in table {
            assert_eq!(status_summary(&request, now), expected);
        }
        assert_eq!(status_summary(&request_fixture(|_| {}), None), "needs 2 approvals (Gate)");
    }

    #[test]
    fn changes_include_reviews_superseding_and_missing_approvals() {
        let before = request_fixture(|view| view["reviews"] = json!([approval("Ana", "")]));
        let after = request_fixture(|view| {
            view["reviews"] = json!([approval("Bo", "looks\nfine")]);
            view["policies"][0]["missing"] = json!(["1 approval"]);
        });
        let expected = [
            ProgressChange::Message("Bo approved: “looks fine”".to_owned()),
            ProgressChange::Message("Ana withdrew the approval".to_owned()),
            ProgressChange::MissingApprovals,
        ];
        assert_eq!(changes_between(&before, &after), expected);
        assert_eq!(changes_between(&before, &before), []);
        let newer =
            |number| request_fixture(|view| view["supersededBy"] = json!({ "id": uuid("n"), "number": number }));
        let first = ProgressChange::Message("superseded by #48".to_owned());
        assert_eq!(changes_between(&request_fixture(|_| {}), &newer(48)), [first]);
        assert_eq!(changes_between(&newer(48), &newer(48)), []);
        assert_eq!(changes_between(&newer(48), &request_fixture(|_| {})), []);
    }

    #[test]
    fn state_description_names_the_actor_and_the_reason() {
        let rejected = request_fixture(|view| {
            let mut review = approval("Bo", "not on a Friday");
            review["verdict"] = json!("reject");
            (view["state"], view["reviews"]) = (json!("rejected"), json!([review]));
        });
        assert_eq!(describe_state(&rejected), "#42 was rejected: Bo rejected: “not on a Friday”");
        for (state, expected) in [("expired", "#42 expired"), ("cancelled", "#42 was cancelled")] {
            assert_eq!(describe_state(&request_fixture(|view| view["state"] = json!(state))), expected);
        }
        let cancelled = |comment: &str| {
            describe_state(&request_fixture(|view| {
                view["state"] = json!("cancelled");
                view["cancellation"] = json!({ "by": { "id": uuid("m"), "name": "Marcus" }, "comment": comment,
                    "at": "2026-01-05T13:00:00Z" });
            }))
        };
        assert_eq!(cancelled("Wrong\nbranch"), "#42 was cancelled: Marcus cancelled it: “Wrong branch”");
        assert_eq!(cancelled(""), "#42 was cancelled: Marcus cancelled it");
        let open = request_fixture(|view| (view["state"], view["policies"]) = (json!("approved"), json!([])));
        assert_eq!(describe_state(&open), "#42 needs no approval");
        let frozen = request_fixture(|view| {
            view["state"] = json!("approved");
            view["blockedBy"] = json!([{ "code": "environment-frozen", "message": "production is frozen" }]);
        });
        assert_eq!(describe_state(&frozen), "#42 is approved, but can't run now: production is frozen");
    }

    #[test]
    fn automatic_cancellation_names_no_person() {
        let mut request = RequestWithContext::from(request_fixture(|view| {
            view["state"] = json!("cancelled");
            view["cancellation"] = json!({ "by": { "id": uuid("b"), "name": "Bo" }, "comment": "Superseded by #45",
                "at": "2026-01-05T13:00:00Z" });
        }));
        request.context.cancelled_automatically = true;
        assert_eq!(describe_outcome(&request), "#42 was cancelled: “Superseded by #45”");
    }

    #[test]
    fn timeout_message_includes_the_time_waited() {
        let message_for = |state: &str| {
            describe_timeout(&request_fixture(|view| view["state"] = json!(state)), Duration::from_secs(600))
        };
        assert_eq!(message_for("pending"), "#42 is still waiting for approval after 10m");
        assert_eq!(message_for("executing"), "#42 still has no result after 10m");
    }

    #[test]
    fn execution_description_includes_the_reported_detail() {
        let with_execution = |state: &str, execution: Value| {
            request_fixture(|view| {
                view["state"] = json!(state);
                view["executor"] = json!({ "of": "project api", "host": "deploy.example.com" });
                view["execution"] = execution;
                view["execution"]["id"] = json!(uuid("x"));
                view["execution"]["attempts"] = json!(2);
            })
        };
        let table = [
            ("executing", json!({ "state": "sent" }), None),
            (
                "executing",
                json!({ "state": "sent", "lastStatus": 503, "lastError": "the receiver answered 503" }),
                Some("the executor of project api hasn't accepted it after 2 attempts: the receiver answered 503"),
            ),
            ("executing", json!({ "state": "acknowledged" }), Some("the executor of project api accepted it")),
            ("executing", json!({ "state": "running" }), Some("the executor of project api is running it")),
            (
                "executing",
                json!({ "state": "running", "detail": "3 of 5\u{1b}" }),
                Some("the executor of project api is running it: 3 of 5\u{fffd}"),
            ),
            (
                "approved",
                json!({ "state": "failed", "lastError": "it could not be claimed: production is frozen" }),
                Some("not sent to the executor of project api: production is frozen. Retry on the request's page"),
            ),
            ("failed", json!({ "state": "failed", "detail": "3 of 5" }), None),
        ];
        for (state, execution, expected) in table {
            assert_eq!(describe_execution(&with_execution(state, execution)).as_deref(), expected);
        }
        let ended = |state: &str, detail: &str| {
            describe_state(&request_fixture(|view| {
                view["state"] = json!(state);
                view["claim"] =
                    json!({ "claimId": uuid("c"), "state": state, "since": "2026-01-05T13:00:00Z", "detail": detail });
            }))
        };
        assert_eq!(ended("failed", "## helm\n- timed out"), "#42 failed:\n  | ## helm\n  | - timed out");
        assert_eq!(ended("succeeded", "rolled out"), "#42 succeeded: rolled out");
        assert_eq!(ended("failed", ""), "#42 failed");
    }
}
