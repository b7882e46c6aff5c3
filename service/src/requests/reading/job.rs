//! Says whether a request's job is waiting, and whether Countersign re-runs it.

use crate::store::Tx;
use crate::store::outgoing::request_jobs;
use crate::store::requests::{LoadedRequest, watch};
use crate::{Caller, Error, System};
use governance::Timestamp;
use governance::delivery::pipelines::{MAX_JOB_SILENCE, POLL_RECORD_INTERVAL};
use governance::wire::requests::JobView;

/// Returns `None` unless the request is open, and a job with an ID token or a poll has shown that a job runs it.
pub(super) async fn load_job_view(tx: &Tx, loaded: &LoadedRequest, now: Timestamp) -> Result<Option<JobView>, Error> {
    let LoadedRequest { request, hints, .. } = loaded;
    if !request.state_at(now).is_open() || !request.takes_turns() || hints.has_execution {
        return Ok(None);
    }
    let mut view = JobView { waiting: now - last_sign(loaded) < MAX_JOB_SILENCE, ..JobView::default() };
    let Some(origin) = hints.origin()? else { return Ok(hints.polled_at.and(Some(view))) };
    view.url = origin.run_url;
    if let Some((job, has_token)) = request_jobs::find_with_token(tx, loaded).await? {
        view.url = Some(job.link().url);
        view.automatic_rerun = if request_jobs::is_ready(request) {
            job.rerun.next_at.is_some()
        } else {
            has_token && job.rerun.is_readable && job.rerun.has_posts_left()
        };
        view.rerun_unchecked = !view.automatic_rerun && job.rerun.next_at.is_some();
        view.rerun_started = job.rerun.started_at.is_some();
        if view.automatic_rerun && !view.rerun_started {
            view.rerun_delay = job.rerun.delay;
        }
        view.rerun_failure = job.rerun.failure;
    }
    Ok(Some(view))
}

/// Records a poll if it comes from the token that opened the request, unless a recent one is recorded. A failure
/// doesn't end the job's wait.
pub(super) async fn record_poll(system: &System, caller: &Caller, loaded: &LoadedRequest) {
    let request = &loaded.request;
    let now = system.now();
    let is_opener = caller.token.as_ref().is_some_and(|token| request.token == Some(token.id));
    if !is_opener || !request.state_at(now).is_open() || now - last_sign(loaded) < POLL_RECORD_INTERVAL {
        return;
    }
    let record = async {
        let tx = system.store.write().await?;
        watch::set_polled_at(&tx, request.id, now).await?;
        tx.commit().await
    };
    if let Err(error) = record.await {
        error.log("failed to record that a job is waiting");
    }
}

fn last_sign(loaded: &LoadedRequest) -> Timestamp {
    loaded.hints.polled_at.unwrap_or(loaded.request.opened_at)
}
