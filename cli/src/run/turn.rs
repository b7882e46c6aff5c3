//! With `--ci`, waits while another run deploys to the same environment. Otherwise an older release could finish last.
//! A code host's queue can't do this, because a job would hold it during the whole wait for approval.

use super::RunContext;
use super::interrupts::WaitResult;
use crate::client::Client;
use crate::exit;
use crate::request::list_without_approvers;
use chrono::TimeDelta;
use governance::request::RELEASE_ACTIONS;
use governance::wire::requests::{RequestView, RequestWithContext};
use std::time::{Duration, Instant};

const POLL_INTERVAL: Duration = Duration::from_secs(3);
/// A release that has run for longer has most likely lost its job.
const MAX_RUN_TIME: TimeDelta = TimeDelta::hours(1);

impl RunContext<'_> {
    pub(super) fn wait_for_turn(&mut self) -> Result<(), u8> {
        let Some(request) = self.request.clone() else { return Ok(()) };
        if self.args.ci.is_none() || !RELEASE_ACTIONS.contains(&request.action) || request.bypass.is_some() {
            return Ok(());
        }
        let (started_at, mut announced) = (Instant::now(), None);
        loop {
            let (client, own) = (self.retrying_client().0, request.view.clone());
            let pause = if announced.is_some() { POLL_INTERVAL } else { Duration::ZERO };
            let task = self.interrupts.spawn(move || {
                std::thread::sleep(pause);
                find_running(&client, &own)
            });
            match self.interrupts.wait(&task, None, || {}) {
                WaitResult::Done(None) => return Ok(()),
                WaitResult::Done(Some(other)) if announced.replace(other.id) != Some(other.id) => {
                    self.progress.log(&t!(run.ci_other_is_running, number = other.number, url = other.url));
                }
                WaitResult::Signal(signal) => self.handle_interrupt(signal)?,
                WaitResult::Done(Some(_)) | WaitResult::TimedOut => {}
            }
            if self.args.no_wait || self.args.timeout.is_some_and(|timeout| started_at.elapsed() >= timeout) {
                self.say_how_to_resume();
                return Err(exit::PENDING);
            }
        }
    }
}

/// Finds none if the token can't list requests.
fn find_running(client: &Client, own: &RequestView) -> Option<RequestView> {
    let (project, environment) = (own.target.project.as_deref()?, own.target.environment.as_deref()?);
    let mut running =
        list_without_approvers(client, &[("status", "executing"), ("project", project), ("environment", environment)])
            .ok()?
            .items;
    let now = client.now()?;
    running.retain(|other| {
        other.id != own.id && RELEASE_ACTIONS.contains(&other.action) && now - other.since < MAX_RUN_TIME
    });
    if !running.is_empty() {
        let matrix = client.get::<RequestWithContext>(&format!("/requests/{}", own.id), &[]).ok()?.context.same_run;
        running.retain(|other| matrix.iter().all(|part| part.id != other.id));
    }
    running.pop().map(|other| other.view)
}
