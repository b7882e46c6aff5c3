//! Step 2 of `run`: waits until the request is decided.

use super::RunContext;
use super::interrupts::WaitResult;
use super::open::is_stopped;
use crate::client::Retrier;
use crate::exit;
use crate::output::{GREEN, RED, YELLOW, format_duration, sanitize};
use crate::progress::{
    ProgressChange, blocked_reason, changes_between, describe_outcome, describe_state, describe_timeout, status_summary,
};
use crate::request::{exit_status_for, is_temporarily_blocked, poll};
use governance::wire::requests::{RequestView, RequestWithContext};
use governance::{StateName, Violation};
use std::time::{Duration, Instant};

/// The time limit for fetching the request again. It's short, because that only adds detail and blocks signal handling.
const REFRESH_RETRY_TIMEOUT: Duration = Duration::from_secs(5);
const CHECK_POLL_INTERVAL: Duration = Duration::from_millis(500);

impl RunContext<'_> {
    /// Waits until the request is approved and nothing delays it. Any other outcome is printed.
    pub(super) fn wait(&mut self) -> Result<(), u8> {
        let started_at = Instant::now();
        let deadline = self.args.timeout.map(|timeout| started_at + timeout);
        let mut last_blocked_reason = None;
        while let Some(request) = self.request.clone() {
            let is_blocked = self.must_wait(&request) || (self.args.wait_only && is_temporarily_blocked(&request));
            if request.state != StateName::Pending && !is_blocked {
                return self.handle_decision(&request);
            }
            if let Some(newer) = request.context.overtaken_by.as_ref().filter(|_| !self.args.allow_older) {
                self.progress.log(&t!(run.overtaken, RED, number = request.number, newer = newer.number));
                self.say_how_to_run_older(t!(run.overtaken_hint), |next_step| t!(run.ci_overtaken_hint, next_step));
                return Err(exit::REFUSED);
            }
            let timed_out_after = self.args.timeout.filter(|timeout| started_at.elapsed() >= *timeout);
            let ending = match (timed_out_after, self.start_beyond(&request, deadline)) {
                (Some(timeout), _) => Some(describe_timeout(&request, timeout)),
                (None, Some(start)) => Some(start),
                (None, None) => self.args.no_wait.then(|| describe_state(&request)),
            };
            if let Some(message) = ending {
                self.progress.log(&format!("{YELLOW}{message}{YELLOW:#}"));
                self.say_how_to_resume();
                return Err(exit::PENDING);
            }
            let summary = Some(blocked_reason(&request));
            if last_blocked_reason != summary && !self.progress.is_live() {
                self.log_status(&request);
            }
            last_blocked_reason = summary;
            let ((client, retrier), known) = (self.retrying_client(), request.clone());
            let task = self.interrupts.spawn(move || poll(&client, &known, None));
            let (progress, client) = (&mut self.progress, &self.client);
            let event = self.interrupts.wait(&task, deadline, || {
                let summary = retrier.status_message().unwrap_or_else(|| status_summary(&request, client.now()));
                progress.draw_status(&t!(
                    run.waiting_live,
                    duration = format_duration(started_at.elapsed()),
                    status = summary
                ));
            });
            match event {
                WaitResult::Done(Ok(latest)) => self.update_request(latest),
                WaitResult::Done(Err(failure)) => return Err(self.print_failure(&failure)),
                WaitResult::Signal(signal) => self.handle_interrupt(signal)?,
                WaitResult::TimedOut => {}
            }
        }
        Err(exit::UNREACHABLE)
    }

    /// Describes the request's earliest start if it lies beyond the deadline of `--timeout`.
    fn start_beyond(&self, request: &RequestView, deadline: Option<Instant>) -> Option<String> {
        let start = request.start.as_ref()?;
        let at = start.reasons.iter().filter_map(|reason| reason.until).max()?;
        let is_beyond = (at - self.client.now()?).to_std().ok()? > deadline?.saturating_duration_since(Instant::now());
        let reasons: Vec<String> = start.reasons.iter().map(|reason| sanitize(&reason.message)).collect();
        is_beyond.then(|| t!(run.starts_after_timeout, number = request.number, reasons = reasons.join("; ")))
    }

    /// The server reads the job's run some seconds after the opening, and promises a re-run only then.
    fn await_check_of_run(&mut self) {
        let Some(id) = self.request.as_ref().map(|request| request.id) else { return };
        let client = self.client.with_retrier(&Retrier::new(REFRESH_RETRY_TIMEOUT));
        let started_at = Instant::now();
        while self.job.rerun_unchecked && started_at.elapsed() < REFRESH_RETRY_TIMEOUT {
            std::thread::sleep(CHECK_POLL_INTERVAL);
            let latest: Option<RequestWithContext> = client.get(&format!("/requests/{id}"), &[]).ok();
            self.job = latest.and_then(|latest| latest.context.job).unwrap_or_default();
        }
    }

    pub(super) fn say_how_to_resume(&mut self) {
        let is_superseded = self.request.as_ref().is_some_and(|request| request.superseded_by.is_some());
        if is_superseded && self.args.ci.is_some() {
            self.say_if_legs_are_missing();
        }

        self.await_check_of_run();
        match self.args.request.has_idempotency_key() || self.args.request.is_role() {
            true if self.job.automatic_rerun => self.progress.log(t!(run.rerun_hint)),
            true => self.progress.log(self.args.hint(t!(run.retry_hint), t!(run.ci_retry_hint))),
            false => self.progress.log(&t!(run.resume_hint, key = sanitize(&self.key))),
        }
    }

    /// Says how a superseded request can still run. `for_ci` gets the sentence about the job's re-run.
    pub(super) fn say_how_to_run_older(&mut self, usual: &str, for_ci: fn(&str) -> String) {
        if self.args.ci.is_none() {
            self.progress.log(usual);
            return;
        }

        self.say_if_legs_are_missing();
        self.job = self.request.as_ref().and_then(|request| request.context.job.clone()).unwrap_or_default();
        self.await_check_of_run();
        let next_step = if self.job.automatic_rerun { t!(run.then_automatic_rerun) } else { t!(run.then_rerun) };
        self.progress.log(&for_ci(next_step));
    }

    fn say_if_legs_are_missing(&mut self) {
        // A poll lacks this part of the context.
        self.refresh_request();
        if let Some(other) = self.request.as_ref().and_then(|request| request.context.other_part.as_ref()) {
            self.progress.log(&t!(run.other_part_hint, number = other.number));
        }
    }

    /// Whether an approved request only has to wait, such as for the end of a freeze. With `--no-wait`, the claim is
    /// tried at once and refused.
    pub(super) fn must_wait(&self, request: &RequestView) -> bool {
        let can_pass = |violation: &Violation| {
            violation.is_temporary() || (self.args.allow_older && violation.is_newer_released())
        };
        !self.args.no_wait
            && request.blocked_by.iter().any(Violation::is_wait)
            && request.blocked_by.iter().all(can_pass)
    }

    /// Stores the latest state of the request and prints the changes.
    pub(super) fn update_request(&mut self, latest: RequestWithContext) {
        let before = self.request.replace(latest.clone());
        let was_overtaken = before.as_ref().is_some_and(|before| before.context.overtaken_by.is_some());
        if let Some(newer) = latest.context.overtaken_by.as_ref().filter(|_| self.args.allow_older && !was_overtaken) {
            self.progress.log(&t!(run.overtaken_but_waiting, newer = newer.number));
        }
        for change in before.map(|before| changes_between(&before, &latest)).unwrap_or_default() {
            match change {
                ProgressChange::Message(message) => self.progress.log(&message),
                ProgressChange::MissingApprovals if self.progress.is_live() => {}
                ProgressChange::MissingApprovals => self.log_status(&latest),
            }
        }
    }

    /// Fetches the request again. Ignores failures.
    pub(super) fn refresh_request(&mut self) {
        if let Some(id) = self.request.as_ref().map(|request| request.id)
            && let Ok(latest) =
                self.client.with_retrier(&Retrier::new(REFRESH_RETRY_TIMEOUT)).get(&format!("/requests/{id}"), &[])
        {
            self.update_request(latest);
        }
    }

    fn log_status(&mut self, request: &RequestView) {
        let summary = status_summary(request, self.client.now());
        self.progress.log(&t!(run.waiting, status = summary));
    }

    /// Prints the decision. Returns `Ok` if the request is approved, and the exit status otherwise.
    fn handle_decision(&mut self, request: &RequestWithContext) -> Result<(), u8> {
        let message = describe_outcome(request);
        if request.state == StateName::Approved {
            let colour = if request.blocked_by.is_empty() { GREEN } else { YELLOW };
            self.progress.log(&format!("{colour}{message}{colour:#}"));
            return Ok(());
        }
        self.progress.log(&format!("{RED}{message}{RED:#}"));
        if self.args.request.has_idempotency_key() && is_stopped(request) {
            self.progress.log(self.args.hint(t!(run.stopped_hint), t!(run.ci_stopped_hint)));
        }
        match exit_status_for(request.state) {
            // Someone else has already claimed the request, so COMMAND must not run again.
            exit::SUCCESS => {
                self.progress.log(self.args.hint(t!(run.runs_only_once), t!(run.ci_runs_only_once)));
                Err(exit::REFUSED)
            }
            status => Err(status),
        }
    }
}
