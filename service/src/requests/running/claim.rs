//! Claims an approved request. A request can be claimed only once.

use super::{credentials, execute, roles, waits};
use crate::cluster_gates::access;
use crate::store::Tx;
use crate::store::database::idempotency::{find_created, record_created, retry_on_conflict};
use crate::store::outgoing::executions;
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::{Caller, Error, Idempotency, System, secret};
use governance::delivery::credentials::check_audiences;
use governance::ids::{ClaimId, RequestId};
use governance::request::{Access, ClaimDecision, CredentialDemand, Outcome, WrongClaimant};
use governance::wire::credentials::Credential;
use governance::wire::directory::TokenScope;
use governance::wire::requests::ClaimBody;
use governance::wire::requests::ClaimView;
use governance::{Digest, Executor, Facts, Refusal};

/// The input of [`claim`].
#[derive(Clone, Debug)]
pub struct ClaimCall {
    pub body: ClaimBody,
    secret_hash: Option<String>,
}

impl ClaimCall {
    /// `token_secret` is the secret that authenticated the caller. It tells the jobs of a trusted pipeline apart.
    pub fn new(body: ClaimBody, token_secret: Option<&str>) -> Self {
        Self { body, secret_hash: token_secret.map(secret::fingerprint) }
    }
}

/// Claims a request in order to run it. Needs `requests.manage`, unless it's the caller's own request. If Countersign
/// is the executor, the claim also runs the request. With `allow_older`, the claim succeeds even if a newer request for
/// the same action and target has run since the approval. A repeat with the same idempotency key returns the same
/// claim, so a lost response can be recovered. With `audiences`, the job that opened the request gets a token for each.
/// A person's access returns the tokens of its own audiences.
///
/// Fails with [`Refusal::ExecutorInCharge`] if an executor runs the request, or with [`Refusal::Violations`] listing
/// everything that blocks the claim. A refusal for violations is recorded.
#[operation]
pub async fn claim(
    system: &System,
    caller: &Caller,
    id: RequestId,
    call: ClaimCall,
    key: Option<&Idempotency>,
) -> Result<ClaimView, Error> {
    caller.require_scope(TokenScope::RequestsClaim)?;
    let audiences = &check_audiences(&call.body.audiences)?;
    let digest = call.body.payload_digest;

    retry_on_conflict(key, || async {
        let tx = system.store.write_as(caller).await?;
        let mut current = RequestWithFacts::load(&tx, caller.reader(), id, system.now()).await?;
        let demand =
            credentials::load_demand(&tx, system, caller, call.secret_hash.as_deref(), audiences, &current).await?;
        let access = if current.loaded.request.is_access() { Some(access::load(&tx, id).await?) } else { None };
        let claimant = Claimant { tx: &tx, system, caller, digest, audiences, demand, access };

        if let Some(earlier) = find_created(&tx, caller, key).await? {
            let tokens = claimant.repeat_tokens(&current).await?;
            return Ok(ClaimView { claim_id: ClaimId(earlier), credentials: tokens });
        }

        claimant.check_is_own_to_claim(&current).await?;
        if call.body.allow_older {
            current = claimant.allow_older(current).await?;
        }

        // A refusal is recorded, too, so both answers commit.
        let claim_id: ClaimId = system.new_id();
        let answer = claimant.claim(current, claim_id).await?;
        if answer.is_ok() {
            record_created(&tx, caller, key, claim_id.0, system.now()).await?;
        }
        tx.commit().await?;
        answer.map(|tokens| ClaimView { claim_id, credentials: tokens })
    })
    .await
}

/// The tokens of a claim that succeeded, or its refusal.
type ClaimAnswer = Result<Vec<Credential>, Error>;

/// A caller who claims a request, in one transaction.
struct Claimant<'a> {
    tx: &'a Tx,
    system: &'a System,
    caller: &'a Caller,
    digest: Digest,
    audiences: &'a [String],
    /// Present if a job asks for tokens.
    demand: Option<CredentialDemand>,
    /// Present if the request is for timed access.
    access: Option<Access>,
}

impl Claimant<'_> {
    /// Returns the access, if it gives a person tokens for other systems.
    fn role(&self) -> Option<&Access> {
        self.access.as_ref().filter(|access| access.is_role())
    }

    async fn repeat_tokens(&self, current: &RequestWithFacts) -> Result<Vec<Credential>, Error> {
        match self.role() {
            Some(_) => roles::repeat(self.tx, self.system, self.caller, current).await,
            None => credentials::repeat(self.tx, self.system, self.demand.as_ref(), current).await,
        }
    }

    async fn check_is_own_to_claim(&self, current: &RequestWithFacts) -> Result<(), Error> {
        let RequestWithFacts { loaded, facts } = current;
        let execution = executions::find_if_hinted(self.tx, loaded.request.id, &loaded.hints).await?;
        let executor = execution.map(|execution| execution.executor_label);
        loaded.request.check_claimant(self.caller.member, executor, facts).map_err(|wrong| match wrong {
            WrongClaimant::Executor { refusal, .. } => refusal.into(),
            WrongClaimant::OthersAccess => Error::Conflict(t!(cluster_gate.access_not_own).to_owned()),
            WrongClaimant::ClusterGate => Error::Conflict(t!(cluster_gate.runs_on_cluster).to_owned()),
        })
    }

    /// Records that the caller wants the request although a newer one holds it, if one does.
    async fn allow_older(&self, current: RequestWithFacts) -> Result<RequestWithFacts, Error> {
        let request = current.loaded.request.clone();
        match request.allow_older(&current.facts, self.caller.actor(), self.system.now())? {
            Some(outcome) => current.record(self.tx, &outcome, self.system.now()).await,
            None => Ok(current),
        }
    }

    async fn claim(&self, current: RequestWithFacts, claim_id: ClaimId) -> Result<ClaimAnswer, Error> {
        let Self { tx, system, caller, digest, .. } = *self;
        let request = &current.loaded.request;
        let runs_in_countersign = request.action.executor() == Executor::Countersign;
        if runs_in_countersign && digest == request.digest && self.demand.is_none() {
            let (_, answer) = execute::claim_and_run(tx, system, current, caller.actor(), claim_id).await?;
            return Ok(answer.map(|()| Vec::new()));
        }

        let ClaimDecision { outcome, answer } = self.decide(&current, claim_id)?;
        // Signing comes before the commit, so that a failure leaves the request approved.
        let tokens = self.sign_tokens(&outcome, &current.facts).await?;
        let opens_gate =
            self.access.as_ref().is_some_and(|access| access.passes_gate(request.target, &current.facts.resources));

        let recorded = current.record(tx, &outcome, system.now()).await?;
        if answer.is_ok() && opens_gate {
            access::start(tx, caller, &recorded.loaded.request, system.now()).await?;
        }
        waits::update(tx, recorded, system.now()).await?;
        Ok(answer.map(|_| tokens).map_err(Error::from))
    }

    fn decide(&self, current: &RequestWithFacts, claim_id: ClaimId) -> Result<ClaimDecision, Refusal> {
        let request = current.loaded.request.clone();
        let facts = &current.facts;
        let digest = self.digest;
        let now = self.system.now();
        match (self.role(), &self.demand) {
            (None, None) => request.claim(facts, self.caller.actor(), claim_id, digest, now),
            (None, Some(demand)) => request.claim_with_credentials(facts, demand, claim_id, digest, now),
            (Some(role), _) => {
                let demand = credentials::new_demand(self.system, self.caller, self.audiences);
                request.claim_role(facts, role, &demand, claim_id, digest, now)
            }
        }
    }

    async fn sign_tokens(&self, outcome: &Outcome, facts: &Facts) -> Result<Vec<Credential>, Error> {
        let Some(issued) = outcome.credentials() else { return Ok(Vec::new()) };
        match (self.role(), &self.demand) {
            (Some(_), _) => roles::sign(self.system, self.caller, &outcome.request, facts, issued).await,
            (None, Some(demand)) => credentials::sign(self.system, demand, &outcome.request, issued).await,
            (None, None) => Ok(Vec::new()),
        }
    }
}
