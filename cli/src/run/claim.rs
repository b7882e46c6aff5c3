//! Step 3 of `run`: claims the approved request. A request can be claimed only once.

use super::RunContext;
use super::command::CommandResult;
use super::interrupts::WaitResult;
use crate::client::CliFailure;
use crate::exit;
use crate::output::{RED, YELLOW};
use crate::request_args::{RecheckResult, random_idempotency_key};
use governance::wire::requests::ClaimBody;
use governance::wire::requests::ClaimView;
use governance::{StateName, Violation};
use std::time::{Duration, Instant};

/// The time to keep waiting for the claim's response after a signal.
const SIGNAL_GRACE_PERIOD: Duration = Duration::from_secs(5);

impl RunContext<'_> {
    /// Claims the request. Returns `None` if it needs approval again, or has to wait.
    ///
    /// Retrying is safe: if a response was lost, the idempotency key returns the same claim. The key is unique to this
    /// process, so no other run can get this claim.
    pub(super) fn claim(&mut self) -> Result<Option<ClaimView>, u8> {
        let Some(request) = &self.request else { return Err(exit::UNREACHABLE) };
        let (id, approved) = (request.id, request.payload.digest);
        let RecheckResult { digest: payload_digest, changed } =
            self.inputs.recheck(approved).map_err(|failure| self.print_failure(&failure))?;
        let ((client, retrier), key) = (self.retrying_client(), random_idempotency_key());
        let path = format!("/requests/{id}/claim");
        let audiences = self.args.credential.iter().map(|credential| credential.audience.clone()).collect();
        let body = ClaimBody { payload_digest, allow_older: self.args.allow_older, audiences };
        let task = self.interrupts.spawn(move || -> Result<ClaimView, CliFailure> {
            client.post_retrying_conflicts(&path, Some(&key), &body)
        });
        let (mut signal, mut deadline) = (None, None);
        let response = loop {
            let progress = &mut self.progress;
            let event = self.interrupts.wait(&task, deadline, || {
                progress.draw_status(&retrier.status_message().unwrap_or_else(|| t!(run.claiming).to_owned()));
            });
            match (event, signal) {
                (WaitResult::Done(response), _) => break response,
                (WaitResult::Signal(event), None) => {
                    retrier.cancel();
                    (signal, deadline) = (Some(event), Some(Instant::now() + SIGNAL_GRACE_PERIOD));
                }
                (_, signal) => {
                    self.warn_claim_state_unknown();
                    return Err(signal.map_or(exit::UNREACHABLE, |signal| exit::from_signal(signal.number)));
                }
            }
        };
        match (response, signal) {
            (Ok(claim), None) => Ok(Some(claim)),
            (Ok(claim), Some(signal)) => {
                let result = CommandResult::interrupted_before_start(signal.number);
                self.report(claim.claim_id, &result);
                Err(result.status)
            }
            (Err(failure), signal) => match self.handle_claim_failure(&failure, &changed) {
                Err(status) => Err(signal.map_or(status, |signal| exit::from_signal(signal.number))),
                Ok(()) => signal.map_or(Ok(None), |signal| self.handle_interrupt(signal).map(|()| None)),
            },
        }
    }

    /// Prints why the claim failed. Returns `Ok` if the run should wait again.
    fn handle_claim_failure(&mut self, failure: &CliFailure, changed: &[String]) -> Result<(), u8> {
        if matches!(failure, CliFailure::Unavailable { .. }) {
            let status = self.print_failure(failure);
            self.warn_claim_state_unknown();
            return Err(status);
        }
        // An executor was set up during the wait. Print the notice about the executor instead of the refusal.
        if failure.code() == "executor-in-charge" {
            self.refresh_request();
            if self.warn_if_run_by_executor() {
                return Err(exit::RUN_BY_EXECUTOR);
            }
        }
        // A freeze can begin between the last poll and the claim.
        if matches!(failure, CliFailure::Refused(problem) if !problem.violations.is_empty() && problem.violations.iter().all(Violation::is_wait))
        {
            self.refresh_request();
            if self.request.as_ref().is_some_and(|request| self.must_wait(request)) {
                return Ok(());
            }
        }
        let status = self.print_failure(failure);
        if let CliFailure::Refused(problem) = failure
            && problem.violations.iter().any(Violation::is_newer_released)
        {
            self.say_how_to_run_older(t!(run.allow_older_hint), |next_step| t!(run.ci_allow_older_hint, next_step));
        }
        for file in changed {
            self.progress.log(&t!(run.payload_changed_hint, file));
        }
        self.refresh_request();
        match self.request.as_ref().map(|request| request.state) {
            Some(StateName::Pending) => {
                self.progress.log(&t!(run.approval_invalid, YELLOW));
                Ok(())
            }
            Some(StateName::Rejected | StateName::Expired | StateName::Cancelled) => self.wait(),
            _ => {
                self.progress.log(t!(run.not_run));
                Err(status)
            }
        }
    }

    fn warn_claim_state_unknown(&mut self) {
        let url = self.request.as_ref().map_or_else(String::new, |request| request.url.clone());
        self.progress.log(&t!(run.claim_lost, RED, url));
    }
}
