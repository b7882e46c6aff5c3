//! Step 3 of `run`: claims the approved request. A request can be claimed only once.

use super::Run;
use super::command::Ended;
use super::interrupts::Came;
use crate::client::Failure;
use crate::exit;
use crate::output::{RED, YELLOW};
use crate::request_args::{Recheck, random_key};
use governance::ids::ClaimId;
use governance::wire::requests::{ClaimBody, ClaimView};
use governance::{StateName, Violation};
use std::time::{Duration, Instant};

/// The time to keep waiting for the claim's response after a signal.
const AFTER_SIGNAL: Duration = Duration::from_secs(5);

impl Run<'_> {
    /// Claims the request. Returns `None` if it needs approval again.
    ///
    /// Retrying is safe: if a response was lost, the idempotency key returns the same claim. The key is unique to this
    /// process, so no other run can get this claim.
    pub(super) fn claim(&mut self) -> Result<Option<ClaimId>, u8> {
        let Some(request) = &self.request else { return Err(exit::UNREACHABLE) };
        let (id, approved) = (request.id, request.payload.digest);
        let Recheck { digest: payload_digest, changed } =
            self.inputs.recheck(approved).map_err(|failure| self.failed(&failure))?;
        let ((client, watch), key) = (self.insistent(), random_key());
        let (path, body) =
            (format!("/requests/{id}/claim"), ClaimBody { payload_digest, allow_older: self.args.allow_older });
        let job =
            self.interrupts.start(move || -> Result<ClaimView, Failure> { client.insist(&path, Some(&key), &body) });
        let (mut signal, mut until) = (None, None);
        let answer = loop {
            let progress = &mut self.progress;
            let came = self.interrupts.wait(&job, until, || {
                progress.draw(&watch.trouble().unwrap_or_else(|| t!(run.claiming).to_owned()));
            });
            match (came, signal) {
                (Came::Done(answer), _) => break answer,
                (Came::Signal(came), None) => {
                    watch.give_up();
                    (signal, until) = (Some(came), Some(Instant::now() + AFTER_SIGNAL));
                }
                (_, signal) => {
                    self.unknown();
                    return Err(signal.map_or(exit::UNREACHABLE, |signal| exit::of_signal(signal.number)));
                }
            }
        };
        match (answer, signal) {
            (Ok(claim), None) => Ok(Some(claim.claim_id)),
            (Ok(claim), Some(signal)) => {
                let ended = Ended::not_begun(signal.number);
                self.report(claim.claim_id, &ended);
                Err(ended.status)
            }
            (Err(failure), signal) => match self.refused(&failure, &changed) {
                Err(status) => Err(signal.map_or(status, |signal| exit::of_signal(signal.number))),
                Ok(()) => signal.map_or(Ok(None), |signal| self.interrupted(signal).map(|()| None)),
            },
        }
    }

    /// Prints why the claim failed. Returns `Ok` if the request needs new approvals, so the run should wait again.
    fn refused(&mut self, failure: &Failure, changed: &[String]) -> Result<(), u8> {
        if matches!(failure, Failure::Away { .. }) {
            let status = self.failed(failure);
            self.unknown();
            return Err(status);
        }
        // An executor took over during the wait. The notice about that replaces the refusal.
        if failure.code() == "executor-in-charge" {
            self.look();
            if self.in_other_hands() {
                return Err(exit::EXECUTOR);
            }
        }
        let status = self.failed(failure);
        if let Failure::Refused(problem) = failure
            && problem.violations.iter().any(Violation::is_newer_released)
        {
            self.progress.say(t!(run.allow_older_hint));
        }
        for file in changed {
            self.progress.say(&t!(run.payload_changed_hint, file));
        }
        self.look();
        match self.request.as_ref().map(|request| request.state) {
            Some(StateName::Pending) => {
                self.progress.say(&t!(run.approval_invalid, YELLOW));
                Ok(())
            }
            Some(StateName::Rejected | StateName::Expired | StateName::Cancelled) => self.wait(),
            _ => {
                self.progress.say(t!(run.not_run));
                Err(status)
            }
        }
    }

    fn unknown(&mut self) {
        let url = self.request.as_ref().map_or_else(String::new, |request| request.url.clone());
        self.progress.say(&t!(run.claim_lost, RED, url));
    }
}
