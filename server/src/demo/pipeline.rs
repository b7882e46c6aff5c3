//! The demo's GitLab pipeline, whose jobs sign in with ID tokens.

use governance::CodeHost;
use governance::delivery::pipelines::TrustedPipelineBody;
use governance::delivery::pipelines::{JobClaims, RunClaims};
use governance::wire::service_accounts::{CodeHostNames, ServiceAccountBody};
use service::Error;
use service::accounts::code_hosts;
use service::service_accounts::{self, job};

use super::scenario::SeedContext;

/// The key of the actor that stands for the pipeline's jobs.
pub const JOB: &str = "job";

const ISSUER: &str = "https://gitlab.northwind.example";
const REPOSITORY: &str = "northwind/api";
/// The person who starts the pipeline, and their username at GitLab.
const STARTER: &str = "ethan";

/// A run of the pipeline.
#[derive(Clone, Copy, Debug)]
pub struct PipelineRun {
    pub id: u32,
    pub commit: &'static str,
    /// The commit and its parents, as `git cat-file --batch` prints them.
    pub history: &'static str,
}

/// Creates the service account that trusts the pipeline.
pub async fn trust(world: &SeedContext) -> Result<(), Error> {
    let (system, marcus) = (&world.system, world.person("marcus")?);
    let scopes = ["requests.open", "requests.read", "requests.claim"].map(str::to_owned).to_vec();
    let body = ServiceAccountBody { name: "API releases".to_owned(), scopes, ..ServiceAccountBody::default() };
    let account = service_accounts::create(system, marcus, body, &[], None).await?;
    let pipeline = TrustedPipelineBody {
        host: CodeHost::GitLab,
        issuer: Some(ISSUER.to_owned()),
        repository: REPOSITORY.to_owned(),
        branch: Some("main".to_owned()),
        environment: None,
        allow_outside_events: None,
        allow_merge_queue: false,
        bots: Vec::new(),
    };
    service_accounts::trust(system, marcus, account.id.into(), pipeline, None).await?;
    let names = CodeHostNames { github: None, gitlab: Some(STARTER.to_owned()) };
    code_hosts::set(system, world.person(STARTER)?, &names).await.map(drop)
}

/// Signs a job in, and returns its API token.
pub async fn sign_in(world: &SeedContext, run: Option<PipelineRun>) -> Result<String, Error> {
    let claims = JobClaims {
        iss: ISSUER.to_owned(),
        // No two jobs sign in at the same moment.
        jti: world.system.now().to_string(),
        project_path: Some(REPOSITORY.to_owned()),
        ref_path: Some("refs/heads/main".to_owned()),
        user_login: Some(STARTER.to_owned()),
        ..JobClaims::default()
    };
    let run_claims = RunClaims {
        sha: run.map(|run| run.commit.to_owned()),
        pipeline_id: run.map(|run| run.id.to_string()),
        ..RunClaims::default()
    };
    let (system, account) = (&world.system, job::RequestedServiceAccount::default());
    Ok(job::sign_in(system, &claims, &run_claims, system.now(), account).await?.token)
}
