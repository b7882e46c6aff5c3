//! Prints a request as text.

use crate::output::{BOLD, DIM, GREEN, RED, YELLOW, format_duration, quote_line, sanitize, sanitize_lines};
use crate::progress::{
    blocked_reason, change_lines, describe_execution, describe_outcome, start_notice, superseded_notice,
    token_not_covered_notice, whole_payload_note,
};
use anstyle::Style;
use governance::payloads::change_summary::ChangeSummary;
use governance::request::Verdict;
use governance::support::list::join_with_and;
use governance::support::markdown::strip_markdown;
use governance::wire::executors::ExecutorRef;
use governance::wire::requests::{PolicyProgress, RequestProgress, RequestView, RequestWithContext, ReviewView};
use governance::{StateName, Timestamp};
use std::io::{self, Write};

/// Like [`print_request`], without advice about the payload. Only the job that sent it can follow that.
pub fn print_for_reader(request: RequestWithContext, now: Option<Timestamp>, out: &mut dyn Write) -> io::Result<()> {
    print_request(&without_advice(request), now, out)
}

pub(super) fn without_advice(mut request: RequestWithContext) -> RequestWithContext {
    let compared = request.context.comparison.as_mut().map(|comparison| &mut comparison.summary);
    request.view.payload.summary.iter_mut().chain(compared).for_each(ChangeSummary::remove_advice);
    request
}

pub fn print_request(request: &RequestWithContext, now: Option<Timestamp>, out: &mut dyn Write) -> io::Result<()> {
    print_with(request, now, &FurtherLines::default(), out)
}

/// Lines that only a terminal gets, ready to print.
#[derive(Default)]
pub(super) struct FurtherLines {
    pub about_change: Vec<String>,
    pub checks: Vec<String>,
}

pub(super) fn print_with(
    request: &RequestWithContext,
    now: Option<Timestamp>,
    further: &FurtherLines,
    out: &mut dyn Write,
) -> io::Result<()> {
    print_heading(request, out)?;
    let RequestView { reason, requester, opened_by, via_token, payload, url, .. } = &request.view;
    if !reason.is_empty() {
        writeln!(out, "  {}", sanitize(reason))?;
    }
    let has_id_token = request.context.origin.is_some();
    let token_note = match opened_by {
        Some(owner) if has_id_token => t!(requests.with_id_token_of, owner = sanitize(&owner.name)),
        None if has_id_token => t!(requests.with_id_token).to_owned(),
        Some(owner) => t!(requests.with_token_of, owner = sanitize(&owner.name)),
        None if *via_token => t!(requests.with_token).to_owned(),
        None => String::new(),
    };
    let at = request.created_at.format("%Y-%m-%d %H:%M UTC");
    writeln!(
        out,
        "  {DIM}{}{DIM:#}",
        t!(requests.requested_by, requester = sanitize(&requester.name), with_token = token_note, when = at)
    )?;
    if let (Some(until), Some(now)) = (request.expires_at, now) {
        let duration = format_duration((until - now).to_std().unwrap_or_default());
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
            t!(requests.payload, media_type = sanitize(media_type), digest = payload.digest)
        )?;
    }
    print_options(request, out)?;
    print_source(request, out)?;
    change_lines(request).iter().chain(&further.about_change).try_for_each(|line| writeln!(out, "  {line}"))?;
    for policy in &request.policies {
        print_policy(policy, out)?;
        whole_payload_note(request, policy).iter().try_for_each(|text| writeln!(out, "    {DIM}{text}{DIM:#}"))?;
        let note = request.context.policy_notes.iter().find(|note| note.id == policy.id);
        let description = note.map(|note| strip_markdown(&note.description)).unwrap_or_default();
        description.lines().try_for_each(|line| writeln!(out, "    {DIM}{}{DIM:#}", sanitize(line)))?;
        policy.history().try_for_each(|line| writeln!(out, "    {}", sanitize(line)))?;
    }
    request
        .reviews
        .iter()
        .try_for_each(|review| print_review(review, request.describe_uncounted(review.by.id), out))?;
    request.context.progress.iter().try_for_each(|progress| print_progress(progress, &request.policies, out))?;
    if let Some(finish) = request.finish.as_ref().filter(|finish| !finish.members.is_empty()) {
        writeln!(out, "  {}", t!(requests.can_be_approved_by, approvers = sanitize(&finish.description)))?;
    }
    print_warnings(request, out)?;
    further.checks.iter().try_for_each(|line| writeln!(out, "  {line}"))?;
    if let Some(notice) = token_not_covered_notice(request) {
        writeln!(out, "  {YELLOW}{notice}{YELLOW:#}")?;
    }
    print_superseded(request, out)?;
    if let Some(blocked_by) = blocked_reason(request) {
        writeln!(out, "  {YELLOW}{}{YELLOW:#}: {blocked_by}", t!(requests.cannot_run_now))?;
    }
    if let Some(executor) = &request.executor {
        print_execution(request, executor, now, out)?;
    }
    if let Some(claim) = &request.claim {
        sanitize_lines(&claim.detail).iter().try_for_each(|line| writeln!(out, "{}", quote_line(line)))?;
    }
    if request.cancellation.is_some() {
        writeln!(out, "  {}", describe_outcome(request))?;
    }
    if let Some(reason) = &request.can_approve.reason {
        writeln!(out, "  {DIM}{}{DIM:#}", sanitize(reason))?;
    }
    writeln!(out, "  {url}")
}

/// Prints "1 of 2 approvals · Search ✓ · Payments: waiting".
fn print_progress(progress: &RequestProgress, policies: &[PolicyProgress], out: &mut dyn Write) -> io::Result<()> {
    let mut parts = vec![t!(requests.progress, done = progress.received, count = progress.required)];
    parts.extend(progress.met_names().iter().map(|name| format!("{} ✓", sanitize(name))));
    parts.extend(progress.awaited_names(policies).iter().map(|name| t!(requests.slot_waiting, name = sanitize(name))));
    writeln!(out, "  {}", parts.join(" · "))?;
    if progress.you_cannot_help {
        writeln!(out, "  {DIM}{}{DIM:#}", t!(requests.you_cannot_help))?;
    }
    Ok(())
}

/// Prints the job's commit, run and tokens, and the artifact's runs in other environments.
fn print_source(request: &RequestWithContext, out: &mut dyn Write) -> io::Result<()> {
    let (context, mut lines) = (&request.context, Vec::new());
    if let Some(origin) = &context.origin {
        lines.extend(origin.deployed_commit().and(origin.commit_url.as_ref()).map(|url| t!(requests.commit, url)));
        lines.extend(origin.run_url.as_ref().map(|url| t!(requests.run, url)));
    }
    lines.extend(
        context
            .credentials
            .iter()
            .chain(&context.role)
            .map(|issued| format!("{}: {}", issued.describe(), issued.subject)),
    );
    lines.extend(context.compare_url().map(|url| t!(requests.compare, url)));
    for run in &context.runs_elsewhere {
        lines.push(t!(
            requests.ran_elsewhere,
            state = run.state.into_str(),
            environment = run.environment,
            number = run.number
        ));
    }
    lines.iter().try_for_each(|line| writeln!(out, "  {DIM}{}{DIM:#}", sanitize(line)))
}

fn print_warnings(request: &RequestWithContext, out: &mut dyn Write) -> io::Result<()> {
    let context = &request.context;
    let mut lines = context.warnings.clone();
    lines.extend(context.overtaken_by.as_ref().map(|newer| t!(requests.overtaken, number = newer.number)));
    if let Some(rejection) = &context.earlier_rejection {
        lines.push(format!("{} {}", rejection.describe(), rejection.review.comment));
    }
    if let Some(rejection) = &context.included_rejection {
        lines.push(format!("{} {}", rejection.describe(), rejection.review.comment));
    }
    if let Some(rejection) = &context.artifact_rejection {
        lines.push(format!("{} {}", rejection.describe(), rejection.review.comment));
    }
    lines.iter().try_for_each(|line| writeln!(out, "  {YELLOW}{}{YELLOW:#}", sanitize(line.trim_end())))
}

/// Prints the planned start and end, the tickets, and the artifact with its way.
fn print_options(request: &RequestView, out: &mut dyn Write) -> io::Result<()> {
    let time = |at: Timestamp| at.format("%Y-%m-%d %H:%M UTC");
    let not_before = request.not_before.filter(|_| request.bypass.is_none());
    let mut lines =
        Vec::from_iter(request.bypass.as_ref().map(|bypass| t!(requests.bypass, skipped = bypass.sentence())));
    lines.extend(not_before.map(|at| t!(requests.not_before, when = time(at))));
    lines.extend(request.not_after.map(|at| t!(requests.not_after, when = time(at))));
    lines.extend(
        request
            .tickets
            .iter()
            .map(|ticket| t!(requests.ticket, ticket = ticket.url.as_ref().unwrap_or(&ticket.reference))),
    );
    lines.extend(request.artifact.as_ref().map(|artifact| t!(requests.artifact, artifact)));
    lines.extend(request.promotion.iter().filter(|step| step.met).map(|step| format!("✓ {}", step.description)));
    lines.extend(start_notice(request).filter(|_| request.state == StateName::Pending));
    lines.iter().try_for_each(|line| writeln!(out, "  {DIM}{}{DIM:#}", sanitize(line)))
}

/// Prints the request's executor, its latest message and the time until the next attempt.
fn print_execution(
    request: &RequestView,
    executor: &ExecutorRef,
    now: Option<Timestamp>,
    out: &mut dyn Write,
) -> io::Result<()> {
    let (of, host) = (sanitize(&executor.of), sanitize(&executor.host));
    let Some(execution) = &request.execution else {
        return writeln!(out, "  {}", t!(requests.executor_will_run, owner = of, host));
    };
    let Some(description) = describe_execution(request) else {
        return writeln!(
            out,
            "  {}",
            t!(requests.executor_state, owner = of, host, state = execution.state.into_str())
        );
    };
    writeln!(out, "  {}", t!(requests.executor, owner = of, host))?;
    let left = execution.next_attempt_at.zip(now).and_then(|(next, now)| (next - now).to_std().ok());
    let next = left.map_or_else(String::new, |left| t!(requests.next_attempt, duration = format_duration(left)));
    writeln!(out, "  {description}{next}")
}

/// Prints a short list entry: the heading, the requester, any superseding request and the missing approvals.
pub fn print_summary(request: &RequestWithContext, out: &mut dyn Write) -> io::Result<()> {
    print_heading(request, out)?;
    let reason = if request.reason.is_empty() { String::new() } else { format!(": {}", sanitize(&request.reason)) };
    writeln!(out, "  {DIM}{}{DIM:#}{reason}", sanitize(&request.requester.name))?;
    let comparison = request.context.comparison.as_ref();
    if let Some(found) = comparison {
        writeln!(out, "  {}", t!(requests.since, number = found.base.number, changes = sanitize(&found.gist())))?;
    }
    let dangers = comparison.map_or(request.payload.dangers, |found| found.shown_summary().dangers);
    if !dangers.is_empty() {
        writeln!(out, "  {RED}[{}]{RED:#}", dangers.words().join(", "))?;
    }
    if request.context.unclear {
        writeln!(out, "  {YELLOW}[{}]{YELLOW:#}", t!(requests.unclear))?;
    }
    print_superseded(request, out)?;
    let mut unsatisfied =
        request.policies.iter().filter(|policy| request.state == StateName::Pending && !policy.satisfied);
    unsatisfied.try_for_each(|policy| print_policy(policy, out))
}

fn print_superseded(request: &RequestView, out: &mut dyn Write) -> io::Result<()> {
    superseded_notice(request).map_or(Ok(()), |notice| writeln!(out, "  {YELLOW}{notice}{YELLOW:#}"))
}

fn print_heading(request: &RequestView, out: &mut dyn Write) -> io::Result<()> {
    let RequestView { number, action, target, state, risk, .. } = request;
    let colour = state_colour(*state);
    let word = state_word(*state);
    let stale = if request.stale { t!(requests.stale) } else { "" };
    let target = sanitize(&target.name);
    writeln!(
        out,
        "{}",
        t!(requests.heading, BOLD, number, action, target, colour, state = word, DIM, risk = risk.into_str(), stale)
    )
}

fn print_policy(policy: &PolicyProgress, out: &mut dyn Write) -> io::Result<()> {
    let PolicyProgress { name, version, satisfied, missing, infeasible, uncounted, away, .. } = policy;
    let name = sanitize(name);
    if *satisfied {
        return writeln!(out, "  {GREEN}✓{GREEN:#} {name} {DIM}{}{DIM:#}", t!(requests.policy_satisfied, version));
    }
    writeln!(
        out,
        "  {}",
        t!(requests.policy_needs, YELLOW, policy = name, DIM, version, approvals = sanitize(&join_with_and(missing)))
    )?;
    if let Some(stage) = policy.waits_for_stage {
        writeln!(out, "    {DIM}{}{DIM:#}", t!(requests.after_stage, stage))?;
    }
    if let Some(reason) = &policy.applies_because {
        writeln!(out, "    {DIM}{}{DIM:#}", t!(requests.applies_because, reason = sanitize(reason)))?;
    }
    for approval in uncounted {
        writeln!(
            out,
            "    {}",
            t!(requests.approval_not_counted, name = sanitize(&approval.by.name), reason = sanitize(&approval.reason))
        )?;
    }
    away.iter().try_for_each(|absence| writeln!(out, "    {DIM}{}{DIM:#}", sanitize(&absence.describe())))?;
    infeasible
        .iter()
        .try_for_each(|reason| writeln!(out, "    {RED}{}{RED:#}: {}", t!(common.no_one_can_approve), sanitize(reason)))
}

fn print_review(review: &ReviewView, uncounted: Option<String>, out: &mut dyn Write) -> io::Result<()> {
    let (colour, verdict) = match review.verdict {
        Verdict::Approve if uncounted.is_some() => (DIM, t!(requests.approved)),
        Verdict::Approve => (GREEN, t!(requests.approved)),
        Verdict::Reject => (RED, t!(requests.rejected)),
    };
    let mark = uncounted.map(|text| format!(" ({})", sanitize(&text))).unwrap_or_default();
    let comment = if review.comment.is_empty() { String::new() } else { format!(": {}", sanitize(&review.comment)) };
    writeln!(out, "  {} {colour}{verdict}{colour:#}{mark}{comment}", sanitize(&review.reviewer_label()))
}

pub(super) fn state_word(state: StateName) -> &'static str {
    if state == StateName::Executing { t!(requests.state_running) } else { state.into_str() }
}

pub(super) fn state_colour(state: StateName) -> Style {
    match state {
        StateName::Pending | StateName::Executing => YELLOW,
        StateName::Approved | StateName::Succeeded => GREEN,
        StateName::Failed | StateName::Rejected => RED,
        StateName::Cancelled | StateName::Expired => DIM,
    }
}
