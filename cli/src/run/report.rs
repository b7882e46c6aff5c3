//! Step 5 of `run`: reports COMMAND's result to the server.

use super::Run;
use super::command::Ended;
use super::interrupts::Came;
use crate::client::{Client, Failure};
use crate::output::{GREEN, RED};
use governance::StateName;
use governance::ids::{ClaimId, RequestId};
use governance::wire::requests::{ClaimState, RequestView, ResultBody, ResultStatus};

impl Run<'_> {
    /// Reports the result, with retries. If that fails, prints an error but keeps the exit status, because COMMAND has
    /// already run.
    pub(super) fn report(&mut self, claim_id: ClaimId, ended: &Ended) {
        let Some(id) = self.request.as_ref().map(|request| request.id) else { return };
        let status = if ended.succeeded { ResultStatus::Succeeded } else { ResultStatus::Failed };
        let body = ResultBody { claim_id, status, detail: ended.detail.clone() };
        let ((client, watch), path) = (self.insistent(), format!("/requests/{id}/result"));
        let job = self.interrupts.start(move || {
            // The server refuses a duplicate report, which happens if the first response was lost.
            client.insist(&path, None, &body).or_else(|failure| arrived(&client, id, &body, failure))
        });
        let progress = &mut self.progress;
        let came = loop {
            let came = self.interrupts.wait(&job, None, || {
                progress.draw(&watch.trouble().unwrap_or_else(|| t!(run.reporting).to_owned()));
            });
            match came {
                Came::Signal(_) => watch.give_up(),
                Came::Done(answer) => break answer,
                Came::Late => {}
            }
        };
        match came {
            Ok(request) => {
                let (colour, word) = if ended.succeeded { (GREEN, t!(run.succeeded)) } else { (RED, t!(run.failed)) };
                self.progress.say(&t!(run.reported, colour, result = word, detail = ended.detail));
                self.request = Some(request);
            }
            Err(failure) => self.lost(&failure, ended),
        }
    }

    fn lost(&mut self, failure: &Failure, ended: &Ended) {
        self.failed(failure);
        let url = self.request.as_ref().map_or_else(String::new, |request| request.url.clone());
        self.progress.say(&t!(run.not_reported, RED, detail = ended.detail, url));
    }
}

/// Returns the request if the server refused the result because it already has it. Otherwise returns `failure`.
fn arrived(client: &Client, id: RequestId, sent: &ResultBody, failure: Failure) -> Result<RequestView, Failure> {
    if !matches!(failure, Failure::Refused(_)) {
        return Err(failure);
    }
    let ended = match sent.status {
        ResultStatus::Succeeded => StateName::Succeeded,
        ResultStatus::Failed => StateName::Failed,
    };
    let same = |claim: &ClaimState| claim.claim_id == sent.claim_id && claim.state == ended;
    match client.get::<RequestView>(&format!("/requests/{id}"), &[]) {
        Ok(seen) if seen.claim.as_ref().is_some_and(same) => Ok(seen),
        _ => Err(failure),
    }
}
