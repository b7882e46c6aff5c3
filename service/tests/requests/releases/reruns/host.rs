//! A code host with one run, whose jobs the test ends.

use governance::delivery::pipelines::{HostJob, HostRun, JobStatus, Origin};
use secrecy::ExposeSecret;
use service::reruns::{CodeHostApi, HostAccess, HostAccount, HostError};
use std::sync::{Mutex, MutexGuard};

pub(super) const ACCOUNT_ID: u64 = 99;

#[derive(Debug, Default)]
pub(super) struct FakeHost(Mutex<HostState>);

#[derive(Debug, Default)]
pub(super) struct HostState {
    pub jobs: Vec<HostJob>,
    /// The job of each post that arrived.
    pub posts: Vec<u64>,
    pub reads: usize,
    /// The answer to every call.
    pub error: Option<HostError>,
    /// The answer to the next post, and whether that still starts the job.
    pub post_error: Option<(HostError, bool)>,
}

impl HostState {
    fn last_attempt(&self) -> u64 {
        self.jobs.iter().map(|job| job.attempt).max().unwrap_or(1)
    }

    pub fn end(&mut self, id: u64, status: JobStatus) {
        self.jobs.iter_mut().find(|job| job.id == id).unwrap().status = status;
    }

    /// Starts the next attempt of a job, with an ID that is higher by 100.
    pub fn start_again(&mut self, id: u64) {
        let name = self.jobs.iter().find(|job| job.id == id).unwrap().name.clone();
        self.jobs.push(HostJob::new(id + 100, name, self.last_attempt() + 1, JobStatus::Unfinished));
    }
}

impl FakeHost {
    pub fn state(&self) -> MutexGuard<'_, HostState> {
        self.0.lock().unwrap()
    }
}

#[async_trait::async_trait]
impl CodeHostApi for FakeHost {
    /// A token is the name of its account.
    async fn identify(&self, access: &HostAccess) -> Result<HostAccount, HostError> {
        let name = access.token.expose_secret().to_owned();
        let email = format!("{name}@example.com");
        self.state().error.clone().map_or(Ok(HostAccount { id: ACCOUNT_ID, name, email: Some(email) }), Err)
    }

    async fn read_run(&self, _: &HostAccess, _: &Origin) -> Result<HostRun, HostError> {
        let mut state = self.state();
        state.reads += 1;
        let run = HostRun {
            is_finished: state.jobs.iter().all(|job| job.status != JobStatus::Unfinished),
            attempt: Some(state.last_attempt()),
            jobs: state.jobs.clone(),
        };
        state.error.clone().map_or(Ok(run), Err)
    }

    async fn rerun(&self, _: &HostAccess, _: &Origin, job: u64) -> Result<(), HostError> {
        let mut state = self.state();
        state.posts.push(job);
        let error = state.post_error.take();
        if error.as_ref().is_none_or(|(_, starts)| *starts) {
            state.start_again(job);
        }
        error.map_or(Ok(()), |(error, _)| Err(error))
    }
}
