//! Plays the job behind the demo's newest release, so that approving it has the effect that it would have at work.

use std::future::pending;
use std::time::Duration;

use governance::ids::RequestId;
use governance::wire::requests::{ClaimBody, ResultBody, ResultStatus};
use governance::{Action, StateName};
use service::page::PageRequest;
use service::requests::{self, KnownState, RequestQuery, StatusFilter};
use service::{Caller, Error, System};

use super::pipeline::JOB;
use super::scenario::SeedContext;

const POLL_DURATION: Duration = Duration::from_secs(20);
const DEPLOYMENT_DURATION: Duration = Duration::from_secs(3);

#[derive(Debug)]
pub struct WaitingJob {
    caller: Caller,
    request: RequestId,
}

impl WaitingJob {
    pub(super) async fn for_newest_pending_release(world: &SeedContext) -> Result<Self, Error> {
        let caller = world.caller_for(JOB).await?;
        let pending = RequestQuery { status: Some(StatusFilter::Pending), ..RequestQuery::default() };
        let all = requests::list(&world.system, &caller, &pending, &PageRequest::first()).await?;
        let release = all.items.iter().find(|request| request.action == Action::ReleaseDeploy);
        let request = release.ok_or(Error::NotFound("request"))?.id;
        Ok(Self { caller, request })
    }

    /// Returns once the request has ended.
    pub async fn run(self, system: System) {
        if let Err(error) = self.wait_and_deploy(&system).await {
            tracing::info!(%error, "the demo's job has stopped");
        }
    }

    async fn wait_and_deploy(&self, system: &System) -> Result<(), Error> {
        let caller = &self.caller;
        let mut request = requests::show(system, caller, self.request).await?;
        while request.state == StateName::Pending {
            let known = KnownState { state: Some(request.state), reviews: None };
            requests::wait(system, caller, request.id, known, POLL_DURATION, pending()).await?;
            request = requests::show(system, caller, request.id).await?;
        }
        if request.state != StateName::Approved {
            return Ok(());
        }
        let claim = requests::claim(
            system,
            caller,
            request.id,
            requests::ClaimCall::new(ClaimBody::new(request.payload.digest), None),
            None,
        )
        .await?;
        tokio::time::sleep(DEPLOYMENT_DURATION).await;
        let detail = "4/4 pods ready. The demo deploys nothing".to_owned();
        let result = ResultBody { claim_id: claim.claim_id, status: ResultStatus::Succeeded, detail };
        requests::report(system, caller, request.id, result).await.map(drop)
    }
}
