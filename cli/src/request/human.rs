//! Prints a request as text.

use crate::output::{BOLD, DIM, GREEN, RED, YELLOW, harmless, harmless_lines, listed, set_apart, span};
use crate::progress::{blocked, ending, not_covered, reported, superseded};
use anstyle::Style;
use governance::request::Verdict;
use governance::wire::executors::ExecutorRef;
use governance::wire::requests::{PolicyProgress, RequestView, ReviewView};
use governance::{StateName, Timestamp};
use std::io::{self, Write};

/// Prints a request with its policies and reviews.
pub fn print_request(request: &RequestView, now: Option<Timestamp>, out: &mut dyn Write) -> io::Result<()> {
    heading(request, out)?;
    let RequestView { reason, requester, opened_by, via_token, payload, url, .. } = request;
    if !reason.is_empty() {
        writeln!(out, "  {}", harmless(reason))?;
    }
    let through = match opened_by {
        Some(owner) => t!(requests.with_token_of, owner = harmless(&owner.name)),
        None if *via_token => t!(requests.with_token).to_owned(),
        None => String::new(),
    };
    let at = request.created_at.format("%Y-%m-%d %H:%M UTC");
    writeln!(
        out,
        "  {DIM}{}{DIM:#}",
        t!(requests.requested_by, requester = harmless(&requester.name), with_token = through, when = at)
    )?;
    if let (Some(until), Some(now)) = (request.expires_at, now) {
        let duration = span((until - now).to_std().unwrap_or_default());
        let left = if request.state == StateName::Pending {
            t!(requests.left_to_decide, duration)
        } else {
            t!(requests.left_to_claim, duration)
        };
        writeln!(out, "  {DIM}{left}{DIM:#}")?;
    }
    if let Some(media_type) = &payload.media_type {
        writeln!(
            out,
            "  {DIM}{}{DIM:#}",
            t!(requests.payload, media_type = harmless(media_type), digest = payload.digest)
        )?;
    }
    request.policies.iter().try_for_each(|policy| print_policy(policy, out))?;
    request.reviews.iter().try_for_each(|review| print_review(review, out))?;
    if let Some(finish) = request.finish.as_ref().filter(|finish| !finish.members.is_empty()) {
        writeln!(out, "  {}", t!(requests.can_be_approved_by, approvers = harmless(&finish.says)))?;
    }
    if let Some(says) = not_covered(request) {
        writeln!(out, "  {YELLOW}{says}{YELLOW:#}")?;
    }
    print_superseded(request, out)?;
    if let Some(why) = blocked(request) {
        writeln!(out, "  {YELLOW}{}{YELLOW:#}: {why}", t!(requests.cannot_run_now))?;
    }
    if let Some(executor) = &request.executor {
        execution(request, executor, now, out)?;
    }
    if let Some(claim) = &request.claim {
        harmless_lines(&claim.detail).iter().try_for_each(|line| writeln!(out, "{}", set_apart(line)))?;
    }
    if request.cancellation.is_some() {
        writeln!(out, "  {}", ending(request))?;
    }
    if let Some(reason) = &request.can_approve.reason {
        writeln!(out, "  {DIM}{reason}{DIM:#}")?;
    }
    writeln!(out, "  {url}")
}

/// Prints the request's executor, its latest message and the time until the next attempt.
fn execution(
    request: &RequestView,
    executor: &ExecutorRef,
    now: Option<Timestamp>,
    out: &mut dyn Write,
) -> io::Result<()> {
    let (of, host) = (harmless(&executor.of), harmless(&executor.host));
    let Some(execution) = &request.execution else {
        return writeln!(out, "  {}", t!(requests.executor_will_run, owner = of, host));
    };
    let Some(says) = reported(request) else {
        return writeln!(out, "  {}", t!(requests.executor_state, owner = of, host, state = execution.state.word()));
    };
    writeln!(out, "  {}", t!(requests.executor, owner = of, host))?;
    let left = execution.next_attempt_at.zip(now).and_then(|(next, now)| (next - now).to_std().ok());
    let next = left.map_or_else(String::new, |left| t!(requests.next_attempt, duration = span(left)));
    writeln!(out, "  {says}{next}")
}

/// Prints a short list entry: the heading, the requester, any superseding request and the missing approvals.
pub fn print_summary(request: &RequestView, out: &mut dyn Write) -> io::Result<()> {
    heading(request, out)?;
    let reason = if request.reason.is_empty() { String::new() } else { format!(": {}", harmless(&request.reason)) };
    writeln!(out, "  {DIM}{}{DIM:#}{reason}", harmless(&request.requester.name))?;
    print_superseded(request, out)?;
    let mut open = request.policies.iter().filter(|policy| request.state == StateName::Pending && !policy.satisfied);
    open.try_for_each(|policy| print_policy(policy, out))
}

fn print_superseded(request: &RequestView, out: &mut dyn Write) -> io::Result<()> {
    superseded(request).map_or(Ok(()), |says| writeln!(out, "  {YELLOW}{says}{YELLOW:#}"))
}

fn heading(request: &RequestView, out: &mut dyn Write) -> io::Result<()> {
    let RequestView { number, action, target, state, risk, .. } = request;
    let (colour, word) = (colour(*state), state.word());
    let stale = if request.stale { t!(requests.stale) } else { "" };
    let target = harmless(&target.name);
    writeln!(
        out,
        "{}",
        t!(requests.heading, BOLD, number, action, target, colour, state = word, DIM, risk = risk.word(), stale)
    )
}

fn print_policy(policy: &PolicyProgress, out: &mut dyn Write) -> io::Result<()> {
    let PolicyProgress { name, version, satisfied, missing, infeasible, uncounted, away, .. } = policy;
    let name = harmless(name);
    if *satisfied {
        return writeln!(out, "  {GREEN}✓{GREEN:#} {name} {DIM}{}{DIM:#}", t!(requests.policy_satisfied, version));
    }
    writeln!(out, "  {}", t!(requests.policy_needs, YELLOW, policy = name, DIM, version, approvals = listed(missing)))?;
    for approval in uncounted {
        writeln!(
            out,
            "    {}",
            t!(requests.approval_not_counted, name = harmless(&approval.by.name), reason = harmless(&approval.reason))
        )?;
    }
    away.iter().try_for_each(|absence| writeln!(out, "    {DIM}{}{DIM:#}", harmless(&absence.says())))?;
    infeasible
        .iter()
        .try_for_each(|reason| writeln!(out, "    {RED}{}{RED:#}: {reason}", t!(common.no_one_can_approve)))
}

fn print_review(review: &ReviewView, out: &mut dyn Write) -> io::Result<()> {
    let (colour, verdict) = match review.verdict {
        Verdict::Approve => (GREEN, t!(requests.approved)),
        Verdict::Reject => (RED, t!(requests.rejected)),
    };
    let comment = if review.comment.is_empty() { String::new() } else { format!(": {}", harmless(&review.comment)) };
    writeln!(out, "  {} {colour}{verdict}{colour:#}{comment}", harmless(&review.who()))
}

fn colour(state: StateName) -> Style {
    match state {
        StateName::Pending | StateName::Executing => YELLOW,
        StateName::Approved | StateName::Succeeded => GREEN,
        StateName::Failed | StateName::Rejected => RED,
        StateName::Cancelled | StateName::Expired => DIM,
    }
}
