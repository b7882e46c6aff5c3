//! Short descriptions of a request's state, for progress output.

use crate::output::{behind, harmless, listed, span};
use governance::execution::ExecutionState;
use governance::request::Verdict;
use governance::wire::executors::ExecutionView;
use governance::wire::requests::{CancellationView, RequestView, ReviewView};
use governance::{StateName, Timestamp};
use std::time::Duration;

/// A difference between two polls of a request.
#[derive(Debug, PartialEq, Eq)]
pub enum Change {
    /// A line to print about a new review, a withdrawn approval or a superseding request.
    Said(String),
    /// The missing approvals changed.
    Standing,
}

/// Summarizes a request's progress: "approved by Ana · needs 1 approval from SRE (Gate) · 6 d 23 h left".
pub fn standing(request: &RequestView, now: Option<Timestamp>) -> String {
    let mut parts = Vec::new();
    let approved = request.reviews.iter().filter(|review| review.verdict == Verdict::Approve);
    let approved: Vec<String> = approved.map(|review| harmless(&review.who())).collect();
    if !approved.is_empty() {
        parts.push(t!(requests.approved_by, approvers = listed(&approved)));
    }
    parts.extend(missing(request));
    parts.extend(blocked(request));
    parts.extend(left(request, now));
    parts.join(" · ")
}

/// Describes the approvals that each unsatisfied policy still needs.
fn missing(request: &RequestView) -> Vec<String> {
    let open = request.policies.iter().filter(|policy| !policy.satisfied);
    open.map(|policy| {
        let name = harmless(&policy.name);
        match policy.infeasible.first() {
            Some(reason) => {
                // The message's prefix already says that no one can approve.
                let reason = reason.strip_suffix(t!(requests.unsatisfiable_suffix)).unwrap_or(reason);
                t!(requests.unsatisfiable, reason, policy = name)
            }
            None => t!(requests.needs, approvals = listed(&policy.missing), policy = name),
        }
    })
    .collect()
}

fn left(request: &RequestView, now: Option<Timestamp>) -> Option<String> {
    let left = (request.expires_at? - now?).to_std().unwrap_or_default();
    Some(t!(requests.time_left, duration = span(left)))
}

/// Returns the changes between two polls that are worth printing.
pub fn changes(before: &RequestView, after: &RequestView) -> Vec<Change> {
    let new = after.reviews.iter().filter(|review| !before.reviews.contains(review)).map(reviewed);
    let retracted = before.reviews.iter().filter(|review| after.reviews.iter().all(|other| other.by != review.by));
    let retracted = retracted.map(|review| t!(requests.withdrew, name = harmless(&review.by.name)));
    let newer = superseded(after).filter(|_| before.superseded_by != after.superseded_by);
    let mut changes: Vec<Change> = new.chain(retracted).chain(newer).map(Change::Said).collect();
    if after.state == StateName::Pending && missing(before) != missing(after) {
        changes.push(Change::Standing);
    }
    changes
}

/// Returns a notice if a newer request supersedes this one.
pub fn superseded(request: &RequestView) -> Option<String> {
    request.superseded_by.as_ref().map(|newer| t!(requests.superseded, number = newer.number))
}

/// Returns a notice with advice if the requester's break-glass session doesn't cover the token in use.
pub fn not_covered(request: &RequestView) -> Option<&'static str> {
    request.token_not_covered_by.map(|_| t!(requests.token_not_covered))
}

fn reviewed(review: &ReviewView) -> String {
    let verdict = match review.verdict {
        Verdict::Approve => t!(requests.approved),
        Verdict::Reject => t!(requests.rejected),
    };
    format!("{} {verdict}{}", harmless(&review.who()), quoted(&review.comment))
}

fn cancelled(cancellation: &CancellationView) -> String {
    t!(requests.cancelled_by, name = harmless(&cancellation.by.name), comment = quoted(&cancellation.comment))
}

/// Formats a comment as `: “comment”`, or returns an empty string if there is none.
fn quoted(comment: &str) -> String {
    let comment = harmless(comment);
    if comment.is_empty() { comment } else { format!(": “{comment}”") }
}

/// Returns the reason why an approved request can't run now, such as "production is frozen: Incident".
pub fn blocked(request: &RequestView) -> Option<String> {
    let why: Vec<String> = request.blocked_by.iter().map(|violation| harmless(&violation.message)).collect();
    (!why.is_empty()).then(|| why.join("; "))
}

/// Describes the request's state in a sentence, such as "#42 was cancelled".
pub fn ending(request: &RequestView) -> String {
    let number = request.number;
    let rejected = request.reviews.iter().find(|review| review.verdict == Verdict::Reject);
    if let Some(why) = blocked(request) {
        return t!(requests.is_blocked, number, reason = why);
    }
    match (request.state, rejected) {
        (StateName::Rejected, Some(review)) => t!(requests.was_rejected, number, review = reviewed(review)),
        (StateName::Approved, _) if request.bypass.is_some() => t!(requests.is_bypassed, number),
        (StateName::Approved, _) if request.policies.is_empty() => t!(requests.needs_no_approval, number),
        (StateName::Approved, _) => match &request.executor {
            Some(executor) => t!(requests.is_approved_for_executor, number, owner = harmless(&executor.of)),
            None => t!(requests.is_approved, number),
        },
        (StateName::Executing, _) => match &request.executor {
            Some(executor) => t!(requests.was_sent, number, owner = harmless(&executor.of)),
            None => t!(requests.is_running, number),
        },
        (StateName::Succeeded, _) => t!(requests.succeeded, number, detail = detail(request)),
        // If an executor refused the request or its delivery was given up, it's unknown whether anything ran.
        (StateName::Failed, _) => t!(requests.failed, number, detail = detail(request)),
        (StateName::Cancelled, _) => {
            let who = request.cancellation.as_ref().map_or_else(String::new, |who| format!(": {}", cancelled(who)));
            t!(requests.was_cancelled, number, detail = who)
        }
        (StateName::Expired, _) => t!(requests.expired, number),
        (StateName::Pending, _) => t!(requests.is_pending, number),
        (state, _) => t!(requests.is_in_state, number, state = state.word()),
    }
}

/// Describes what the request is still waiting for when `--timeout` is reached.
pub fn overdue(request: &RequestView, waited: Duration) -> String {
    let (number, waited) = (request.number, humantime::format_duration(waited));
    match request.state {
        StateName::Pending => t!(requests.still_pending, number, duration = waited),
        StateName::Approved if !request.blocked_by.is_empty() => {
            t!(requests.still_blocked, number, duration = waited, reason = blocked(request).unwrap_or_default())
        }
        _ => t!(requests.still_no_result, number, duration = waited),
    }
}

/// Formats the detail that was reported with the execution's result, as a suffix.
fn detail(request: &RequestView) -> String {
    request.claim.as_ref().map_or_else(String::new, |claim| behind(&claim.detail))
}

/// Describes the executor's progress and its latest message. Returns `None` if there is nothing to report.
pub fn reported(request: &RequestView) -> Option<String> {
    let (executor, execution) = (request.executor.as_ref()?, request.execution.as_ref()?);
    let of = harmless(&executor.of);
    match (request.state, execution.state) {
        (StateName::Executing, ExecutionState::Sent) => {
            let why = execution.last_error.as_deref()?;
            Some(t!(requests.executor_not_accepted, owner = of, count = execution.attempts, error = harmless(why)))
        }
        (StateName::Executing, ExecutionState::Acknowledged) => Some(t!(requests.executor_accepted, owner = of)),
        (StateName::Executing, ExecutionState::Running) => {
            Some(t!(requests.executor_running, owner = of, detail = behind(&execution.detail)))
        }
        (StateName::Approved, ExecutionState::Failed) => {
            let why = execution.last_error.as_deref().unwrap_or_default();
            let why = harmless(why.strip_prefix(ExecutionView::NOT_CLAIMED).unwrap_or(why));
            let why = if why.is_empty() { why } else { format!(": {why}") };
            Some(t!(requests.executor_not_sent, owner = of, detail = why))
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    fn request(change: impl FnOnce(&mut Value)) -> RequestView {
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
    fn where_a_request_stands_is_who_approved_what_is_missing_and_the_time_left() {
        let now = "2026-01-05T13:00:00Z".parse().ok();
        let table: [(RequestView, &str); 6] = [
            (request(|_| {}), "needs 2 approvals (Gate) · 6 d 23 h left"),
            (
                request(|view| {
                    view["reviews"] = json!([approval("Ana", "")]);
                    view["policies"][0]["missing"] = json!(["2 approvals, including 1 from SRE"]);
                }),
                "approved by Ana · needs 2 approvals, including 1 from SRE (Gate) · 6 d 23 h left",
            ),
            (
                request(|view| {
                    view["reviews"] = json!([approval("Bo", "")]);
                    view["reviews"][0]["onBehalfOf"] = json!({ "id": uuid("Ana"), "name": "Ana" });
                }),
                "approved by Bo for Ana · needs 2 approvals (Gate) · 6 d 23 h left",
            ),
            (
                request(|view| view["policies"][0]["infeasible"] = json!(["needs 1 more member of SRE"])),
                "no one can approve this: needs 1 more member of SRE (Gate) · 6 d 23 h left",
            ),
            (
                request(|view| {
                    view["policies"][0]["infeasible"] = json!(["needs 1 approver, but no one can approve"]);
                }),
                "no one can approve this: needs 1 approver (Gate) · 6 d 23 h left",
            ),
            (
                request(|view| {
                    view["policies"][0]["satisfied"] = json!(true);
                    view["expiresAt"] = json!("2026-01-05T12:00:00Z");
                }),
                "0 s left",
            ),
        ];
        for (request, says) in table {
            assert_eq!(standing(&request, now), says);
        }
        assert_eq!(standing(&request(|_| {}), None), "needs 2 approvals (Gate)");
    }

    #[test]
    fn a_change_is_a_review_or_another_standing() {
        let before = request(|view| view["reviews"] = json!([approval("Ana", "")]));
        let after = request(|view| {
            view["reviews"] = json!([approval("Bo", "looks\nfine")]);
            view["policies"][0]["missing"] = json!(["1 approval"]);
        });
        let told = [
            Change::Said("Bo approved: “looks fine”".to_owned()),
            Change::Said("Ana withdrew the approval".to_owned()),
            Change::Standing,
        ];
        assert_eq!(changes(&before, &after), told);
        assert_eq!(changes(&before, &before), []);
        let newer = |number| request(|view| view["supersededBy"] = json!({ "id": uuid("n"), "number": number }));
        let first = Change::Said("a newer request replaces this one: #48".to_owned());
        assert_eq!(changes(&request(|_| {}), &newer(48)), [first]);
        assert_eq!(changes(&newer(48), &newer(48)), []);
        assert_eq!(changes(&newer(48), &request(|_| {})), []);
    }

    #[test]
    fn an_ending_says_who_and_why() {
        let rejected = request(|view| {
            let mut review = approval("Bo", "not on a Friday");
            review["verdict"] = json!("reject");
            (view["state"], view["reviews"]) = (json!("rejected"), json!([review]));
        });
        assert_eq!(ending(&rejected), "#42 was rejected: Bo rejected: “not on a Friday”");
        for (state, says) in [("expired", "#42 expired"), ("cancelled", "#42 was cancelled")] {
            assert_eq!(ending(&request(|view| view["state"] = json!(state))), says);
        }
        let cancelled = |comment: &str| {
            ending(&request(|view| {
                view["state"] = json!("cancelled");
                view["cancellation"] = json!({ "by": { "id": uuid("m"), "name": "Marcus" }, "comment": comment,
                    "at": "2026-01-05T13:00:00Z" });
            }))
        };
        assert_eq!(cancelled("Wrong\nbranch"), "#42 was cancelled: Marcus cancelled it: “Wrong branch”");
        assert_eq!(cancelled(""), "#42 was cancelled: Marcus cancelled it");
        let open = request(|view| (view["state"], view["policies"]) = (json!("approved"), json!([])));
        assert_eq!(ending(&open), "#42 needs no approval");
        let frozen = request(|view| {
            view["state"] = json!("approved");
            view["blockedBy"] = json!([{ "code": "environment-frozen", "message": "production is frozen" }]);
        });
        assert_eq!(ending(&frozen), "#42 is approved, but can't run now: production is frozen");
    }

    #[test]
    fn a_wait_that_is_over_says_after_how_long() {
        let of = |state: &str| overdue(&request(|view| view["state"] = json!(state)), Duration::from_secs(600));
        assert_eq!(of("pending"), "#42 is still waiting for approval after 10m");
        assert_eq!(of("executing"), "#42 still has no result after 10m");
    }

    #[test]
    fn an_execution_is_told_with_what_was_said_of_it() {
        let in_hands = |state: &str, execution: Value| {
            request(|view| {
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
        for (state, execution, says) in table {
            assert_eq!(reported(&in_hands(state, execution)).as_deref(), says);
        }
        let ended = |state: &str, detail: &str| {
            ending(&request(|view| {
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
