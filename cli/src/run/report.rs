//! Step 5 of `run`: reports COMMAND's result to the server.

use super::RunContext;
use super::command::CommandResult;
use super::interrupts::WaitResult;
use crate::client::{CliFailure, Client};
use crate::output::{GREEN, RED};
use governance::StateName;
use governance::ids::{ClaimId, RequestId};
use governance::request::ACCESS_MEDIA_TYPE;
use governance::wire::requests::{ClaimState, RequestWithContext, ResultBody, ResultStatus};

impl RunContext<'_> {
    /// Reports the result, with retries. If that fails, prints an error but keeps the exit status, because COMMAND has
    /// already run.
    pub(super) fn report(&mut self, claim_id: ClaimId, result: &CommandResult) {
        let Some(id) = self.request.as_ref().map(|request| request.id) else { return };
        let status = if result.succeeded { ResultStatus::Succeeded } else { ResultStatus::Failed };
        let body = ResultBody { claim_id, status, detail: result.detail.clone() };
        let ((client, retrier), path) = (self.retrying_client(), format!("/requests/{id}/result"));
        let task = self.interrupts.spawn(move || {
            // The server refuses a duplicate report, which happens if the first response was lost.
            client
                .post_retrying_conflicts(&path, None, &body)
                .or_else(|failure| accept_if_already_reported(&client, id, &body, failure))
        });
        let progress = &mut self.progress;
        let event = loop {
            let event = self.interrupts.wait(&task, None, || {
                progress.draw_status(&retrier.status_message().unwrap_or_else(|| t!(run.reporting).to_owned()));
            });
            match event {
                WaitResult::Signal(_) => retrier.cancel(),
                WaitResult::Done(response) => break response,
                WaitResult::TimedOut => {}
            }
        };
        match event {
            Ok(request) => {
                let (colour, word) = if result.succeeded { (GREEN, t!(run.succeeded)) } else { (RED, t!(run.failed)) };
                self.progress.log(&t!(run.reported, colour, result = word, detail = result.detail));
                self.request = Some(request);
            }
            Err(failure) => match self.find_ended_access(id) {
                Some(request) => {
                    self.progress.log(&t!(run.access_had_ended, detail = result.detail));
                    self.request = Some(request);
                }
                None => self.warn_not_reported(&failure, result),
            },
        }
    }

    /// Returns the request if it's for access that ended before COMMAND did.
    fn find_ended_access(&self, id: RequestId) -> Option<RequestWithContext> {
        self.request.as_ref().filter(|request| can_end_early(request))?;
        let latest = self.client.get::<RequestWithContext>(&format!("/requests/{id}"), &[]).ok()?;
        latest.state.is_final().then_some(latest)
    }

    fn warn_not_reported(&mut self, failure: &CliFailure, result: &CommandResult) {
        self.print_failure(failure);
        let url = self.request.as_ref().map_or_else(String::new, |request| request.url.clone());
        self.progress.log(&t!(run.not_reported, RED, detail = result.detail, url));
    }
}

fn can_end_early(request: &RequestWithContext) -> bool {
    request.admission.is_some() || request.payload.media_type.as_deref() == Some(ACCESS_MEDIA_TYPE)
}

/// Returns the request if the server refused the result because it already has it. Otherwise returns `failure`.
fn accept_if_already_reported(
    client: &Client,
    id: RequestId,
    sent: &ResultBody,
    failure: CliFailure,
) -> Result<RequestWithContext, CliFailure> {
    if !matches!(failure, CliFailure::Refused(_)) {
        return Err(failure);
    }
    let expected_state = match sent.status {
        ResultStatus::Succeeded => StateName::Succeeded,
        ResultStatus::Failed => StateName::Failed,
    };
    let is_same_result = |claim: &ClaimState| claim.claim_id == sent.claim_id && claim.state == expected_state;
    match client.get::<RequestWithContext>(&format!("/requests/{id}"), &[]) {
        // Access also gets a result when it ends.
        Ok(latest)
            if can_end_early(&latest)
                && latest.claim.as_ref().is_some_and(|claim| claim.detail != sent.detail.trim()) =>
        {
            Err(failure)
        }
        Ok(latest) if latest.claim.as_ref().is_some_and(is_same_result) => Ok(latest),
        _ => Err(failure),
    }
}
