//! Calls the REST APIs of GitHub and GitLab, to re-run jobs. The network rules and the proxy are those of webhooks.

mod github;
mod gitlab;
mod http;

use std::time::Duration;

use governance::CodeHost;
use governance::delivery::pipelines::{HostRun, Origin};
use messages::outgoing::{AllowedNetwork, TransportError};
use service::System;
use service::outbox::{OutgoingRerun, RerunAttempt};
use service::reruns::{CodeHostApi, HostAccess, HostAccount, HostError};

use crate::outgoing::Proxies;
use crate::outgoing::connections::{EgressClient, UnresolvedHostPolicy};
use crate::workers::outbox::Transport;
use http::HostCalls;

/// The time limit for one method, with all the pages that it reads.
const TIMEOUT: Duration = Duration::from_secs(15);

#[derive(Clone, Debug)]
pub(crate) struct CodeHostClient(EgressClient);

impl CodeHostClient {
    pub(crate) fn new(allow: &[AllowedNetwork], proxies: Proxies) -> Self {
        Self(EgressClient::new(allow, proxies, UnresolvedHostPolicy::Refuse))
    }
}

#[async_trait::async_trait]
impl CodeHostApi for CodeHostClient {
    async fn identify(&self, access: &HostAccess) -> Result<HostAccount, HostError> {
        let calls = HostCalls { client: &self.0, access };
        match access.host {
            CodeHost::GitHub => in_time(github::identify(calls)).await,
            CodeHost::GitLab => in_time(gitlab::identify(calls)).await,
        }
    }

    async fn read_run(&self, access: &HostAccess, origin: &Origin) -> Result<HostRun, HostError> {
        let calls = HostCalls { client: &self.0, access };
        let run = origin.run.as_deref().unwrap_or_default();
        match access.host {
            CodeHost::GitHub => in_time(github::read_run(calls, &origin.repository, run)).await,
            CodeHost::GitLab => in_time(gitlab::read_run(calls, &origin.repository, run)).await,
        }
    }

    async fn rerun(&self, access: &HostAccess, origin: &Origin, job: u64) -> Result<(), HostError> {
        let path = match access.host {
            CodeHost::GitHub => github::rerun_path(&origin.repository, job),
            CodeHost::GitLab => gitlab::rerun_path(&origin.repository, job),
        };
        in_time(HostCalls { client: &self.0, access }.post(&path)).await
    }
}

async fn in_time<T>(calls: impl Future<Output = Result<T, HostError>>) -> Result<T, HostError> {
    let late = |_| HostError::unavailable(TransportError::Timeout(TIMEOUT.as_secs()).to_string());
    tokio::time::timeout(TIMEOUT, calls).await.map_err(late)?
}

/// The outbox transport for re-runs. An attempt makes several calls, through the client that the system has.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RerunTransport;

impl Transport<OutgoingRerun> for RerunTransport {
    type Attempt = RerunAttempt;

    async fn send(&self, system: &System, rerun: &OutgoingRerun) -> RerunAttempt {
        rerun.attempt(system).await
    }
}
