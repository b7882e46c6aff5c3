//! The tokens that a claim returns. The keys in this folder were made for these tests.

mod keys;
mod openers;
mod people;
mod property;
mod repeats;
mod subjects;

use crate::organization::resource_access::{approvals, approve, body, world_with};
use crate::support::{SampleOrganization, World};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use chrono::TimeDelta;
use governance::Digest;
use governance::delivery::pipelines::JobClaims;
use governance::ids::{MemberId, RequestId};
use governance::wire::credentials::Credential;
use governance::wire::requests::ClaimView;
use governance::wire::requests::RequestView;
use ring::signature::{RSA_PKCS1_2048_8192_SHA256, RsaPublicKeyComponents};
use serde_json::{Value, json};
use service::accounts::code_hosts;
use service::credentials::Issuer;
use service::requests::{self, ClaimCall, Submission};
use service::service_accounts::{self, job};
use service::{Caller, Error, Idempotency, System, break_glass, tokens};

const FIRST_KEY: &str = include_str!("first.pem");
const SECOND_KEY: &str = include_str!("second.pem");

fn issuer(pem: &str) -> Result<Issuer, String> {
    Issuer::new(&pem.into(), "https://keys.example/", 60)
}

/// A server with an issuer, and the service account "Deployments". It trusts acme/shop at GitHub, where Cy is `octocat`.
struct Scene {
    world: World,
    cast: SampleOrganization,
    account: MemberId,
}

/// A caller with the secret that it sends.
struct Job {
    caller: Caller,
    secret: String,
}

impl Scene {
    /// Production needs one approval.
    async fn new() -> Self {
        Self::with_policy(approvals(1)).await
    }

    async fn with_policy(policy: Value) -> Self {
        let (world, cast) = world_with(policy).await;
        Self::in_world(world, cast).await
    }

    async fn in_world(world: World, cast: SampleOrganization) -> Self {
        let (system, di) = (&world.system, &cast.di);
        let scopes = ["requests.open", "requests.read", "requests.claim"];
        let account = body(json!({ "name": "Deployments", "scopes": scopes }));
        let account = service_accounts::create(system, di, account, &[], None).await.unwrap().id.into();
        let pipeline = body(json!({ "host": "github", "branch": "", "repository": "acme/*" }));
        service_accounts::trust(system, di, account, pipeline, None).await.unwrap();
        code_hosts::set(system, &cast.cy, &body(json!({ "github": "octocat" }))).await.unwrap();
        let mut scene = Self { world, cast, account };
        scene.use_keys(&[FIRST_KEY]);
        scene
    }

    fn use_keys(&mut self, keys: &[&str]) {
        self.world.system = self.world.system.clone().with_issuer(issuer(&keys.concat()).unwrap());
    }

    const fn system(&self) -> &System {
        &self.world.system
    }

    fn pass(&self, minutes: i64) {
        self.world.clock.advance(TimeDelta::minutes(minutes));
    }

    /// Starts a job of Cy's for the commit abc123 in run 1, unless `changes` has other claims.
    async fn job(&self, changes: Value) -> Job {
        let system = self.system();
        let mut all = json!({
            "iss": "https://token.actions.githubusercontent.com", "jti": system.new_id::<RequestId>(), "actor": "octocat",
            "repository": "acme/shop", "ref": "refs/heads/main", "sha": "abc123", "run_id": 1,
        });
        all.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
        let claims: JobClaims = body(all.clone());
        let until = system.now() + TimeDelta::days(1);
        let secret = job::sign_in(system, &claims, &body(all), until, Default::default()).await.unwrap().token;
        Job { caller: tokens::authenticate(system, &secret).await.unwrap(), secret }
    }

    async fn api_token(&self, name: &str) -> Job {
        let (system, token) = (self.system(), body(json!({ "name": name })));
        let secret = service_accounts::issue(system, &self.cast.di, self.account, token, None).await.unwrap().secret;
        Job { caller: tokens::authenticate(system, &secret).await.unwrap(), secret }
    }

    async fn open_with(&self, job: &Job, request: Value) -> Result<RequestId, Error> {
        let submission = Submission::new(body(request)).with_token_secret(Some(&job.secret));
        Ok(requests::open(self.system(), &job.caller, submission, None).await?.request.id)
    }

    async fn open(&self, job: &Job, environment: &str) -> RequestId {
        let target = json!({ "project": "api", "environment": environment });
        let request = json!({ "action": "release.deploy", "target": target, "triggeredBy": "cy@example.com" });
        self.open_with(job, request).await.unwrap()
    }

    /// Returns a job, and its request for production that Ana has approved.
    async fn approved(&self) -> (Job, RequestId) {
        let job = self.job(json!({})).await;
        let id = self.open(&job, "production").await;
        approve(self.system(), &self.cast.ana, id).await.unwrap();
        (job, id)
    }

    async fn claim_for(&self, job: &Job, id: RequestId, audiences: Value) -> Result<ClaimView, Error> {
        let claim = json!({ "payloadDigest": Digest::compute(""), "audiences": audiences });
        let key = Idempotency::new(&id.to_string(), "claim", &claim).unwrap();
        let call = ClaimCall::new(body(claim), Some(&job.secret));
        requests::claim(self.system(), &job.caller, id, call, Some(&key)).await
    }

    /// Claims with the audience `vault`. Each call for a request has the same idempotency key.
    async fn claim(&self, job: &Job, id: RequestId) -> Result<ClaimView, Error> {
        self.claim_for(job, id, json!(["vault"])).await
    }

    async fn token(&self, job: &Job, id: RequestId) -> Value {
        self.verify(&self.claim(job, id).await.unwrap().credentials[0])
    }

    /// Checks a token against the published keys, and returns its claims.
    fn verify(&self, credential: &Credential) -> Value {
        let decode = |text: &str| URL_SAFE_NO_PAD.decode(text).unwrap();
        let (signed, signature) = credential.token.rsplit_once('.').unwrap();
        let (header, claims) = signed.split_once('.').unwrap();
        let [header, claims] = [header, claims].map(|part| serde_json::from_slice::<Value>(&decode(part)).unwrap());
        let keys = self.system().issuer().unwrap().key_set();
        let key = keys["keys"].as_array().unwrap().iter().find(|key| key["kid"] == header["kid"]).unwrap();
        let [n, e] = ["n", "e"].map(|name| decode(key[name].as_str().unwrap()));
        let public = RsaPublicKeyComponents { n, e };
        public.verify(&RSA_PKCS1_2048_8192_SHA256, signed.as_bytes(), &decode(signature)).unwrap();
        assert_eq!(header["alg"], "RS256");
        assert_eq!(claims["sub"], credential.subject);
        assert_eq!(claims["exp"], credential.expires_at.timestamp());
        claims
    }

    async fn view(&self, id: RequestId) -> RequestView {
        requests::show(self.system(), &self.cast.di, id).await.unwrap()
    }

    /// Di starts a session of 30 minutes, and lets the request through.
    async fn let_through(&self, id: RequestId) {
        let start = governance::wire::break_glass::StartBody { minutes: 30, ..crate::break_glass::one_hour_session() };
        break_glass::let_through(self.system(), &self.cast.di, id, body(json!({})), Some(&start)).await.unwrap();
    }
}
