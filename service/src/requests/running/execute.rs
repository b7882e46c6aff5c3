//! Runs the actions that Countersign executes itself, as soon as they're approved (docs/reference/rules.md, section 8):
//! freezing, unfreezing, deleting a project, changing policies and bindings, and starting a break-glass session.
//!
//! Countersign claims the request like any other caller, so all checks run again, and then reports the result. If the
//! claim is refused, the request stays approved or returns to pending. An event records why, and the requester can
//! claim it later.

use super::waits;
use crate::policies::change::{ChangeAuthor, write_changes};
use crate::policies::consequences::find_obstacle;
use crate::requests::deleted_target;
use crate::requests::opening::gated::frozen_environment;
use crate::store::audit::events;
use crate::store::organization::{effects, facts, resources};
use crate::store::policies;
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::store::{Tx, requests};
use crate::{Error, System, break_glass};
use governance::event::{Actor, Event, EventDetail};
use governance::ids::{ClaimId, OrganizationId};
use governance::organization::resources::{Environment, Target};
use governance::payloads::payload;
use governance::policy::ChangeSet;
use governance::request::{Request, StateName};
use governance::{Action, Executor, Facts, Payload, Place};

/// Records whether an approved request has to wait. If it doesn't and Countersign is its executor, runs it.
#[boxed]
pub(crate) async fn run_if_approved(
    tx: &Tx,
    system: &System,
    current: RequestWithFacts,
) -> Result<RequestWithFacts, Error> {
    let current = waits::update(tx, current, system.now()).await?;
    let request = &current.loaded.request;
    let is_ready = request.state_at(system.now()) == StateName::Approved && request.wait.is_none();
    if request.action.executor() != Executor::Countersign || !is_ready {
        return Ok(current);
    }
    claim_and_run(tx, system, current, Actor::System, system.new_id()).await.map(|(done, _)| done)
}

/// Claims a request on behalf of `actor` and runs it. The second value holds the refusal if the claim is refused.
/// Refusals are recorded, so commit the transaction in either case.
pub(in crate::requests) async fn claim_and_run(
    tx: &Tx,
    system: &System,
    current: RequestWithFacts,
    actor: Actor,
    claim: ClaimId,
) -> Result<(RequestWithFacts, Result<(), Error>), Error> {
    let now = system.now();
    let (organization, request) = (current.loaded.organization, &current.loaded.request);
    let stored = requests::payload(tx, request.id).await?;
    let digest = payload::digest(stored.as_ref());
    let decision = request.clone().claim(&current.facts, actor, claim, digest, now)?;
    let claimed = current.record(tx, &decision.outcome, now).await?;
    if let Err(refusal) = decision.answer {
        return Ok((claimed, Err(refusal.into())));
    }
    // The action can change permissions, policies and resources, which makes the snapshots stale.
    tx.clear_snapshots();
    let (request, facts) = (&claimed.loaded.request, &claimed.facts);
    let result = ActionRunner { tx, system, organization, request, facts }.run().await?;
    let outcome = request.clone().report(facts, Actor::System, claim, result, now)?;
    let ended = claimed.record(tx, &outcome, now).await?;
    Ok((RequestWithFacts { facts: facts::load(tx, organization).await?, ..ended }, Ok(())))
}

/// The context in which Countersign runs a claimed request's action.
struct ActionRunner<'a> {
    tx: &'a Tx,
    system: &'a System,
    organization: OrganizationId,
    request: &'a Request,
    facts: &'a Facts,
}

/// The result of an action: a success message, or the reason why it's no longer possible.
type ActionResult = Result<String, String>;

impl ActionRunner<'_> {
    async fn run(&self) -> Result<ActionResult, Error> {
        let (tx, request) = (self.tx, self.request);
        let environment = request.target.environment.and_then(|id| self.facts.resources.environment(id));
        match (request.action, environment) {
            (Action::EnvironmentFreeze, Some(Environment { freeze: Some(_), .. })) => {
                Ok(Err(t!(requests.result_already_frozen).to_owned()))
            }
            (Action::EnvironmentUnfreeze, Some(Environment { freeze: None, .. })) => {
                Ok(Err(t!(requests.result_unfrozen).to_owned()))
            }
            (Action::EnvironmentFreeze, Some(environment)) => {
                // Never date the freeze before earlier requests, even if the clock went back. A break-glass bypass
                // reports only the freezes that began after its request.
                let at = self.facts.sessions.effective_now(self.system.now());
                effects::freeze(tx, environment.id, request.requester, &request.reason, at).await?;
                let detail = EventDetail::EnvironmentFrozen { reason: request.reason.clone() };
                self.record_event(t!(subjects.environment, name = request.target_name), detail).await?;
                Ok(Ok(t!(requests.result_frozen).to_owned()))
            }
            (Action::EnvironmentUnfreeze, Some(environment)) => {
                effects::unfreeze(tx, environment.id).await?;
                self.record_event(
                    t!(subjects.environment, name = request.target_name),
                    EventDetail::EnvironmentUnfrozen,
                )
                .await?;
                Ok(Ok(t!(requests.result_unfrozen).to_owned()))
            }
            (Action::EnvironmentPolicyUpdate, _) => self.change_policies().await,
            (Action::ProjectDelete, _) => self.delete_project().await,
            (Action::BreakGlassInitiate, _) => {
                break_glass::run_request(tx, self.system, self.organization, request, self.facts).await
            }
            _ => Ok(Err(t!(requests.result_cannot_run).to_owned())),
        }
    }

    async fn delete_project(&self) -> Result<ActionResult, Error> {
        let resources = &self.facts.resources;
        let Some(project) = self.request.target.project.and_then(|id| resources.project(id)) else {
            return Ok(Err(t!(requests.result_project_gone).to_owned()));
        };
        if let Some(frozen) = frozen_environment(self.facts, project.id) {
            return Ok(Err(t!(requests.result_project_frozen, environment = frozen)));
        }

        let place = Place::Project(project.id);
        deleted_target::cancel_requests(self.tx, self.organization, place, self.request.opener(), self.system.now())
            .await?;

        let environments = resources.environments().filter(|environment| environment.project == project.id);
        let mut resource_ids = vec![project.id.0];
        for environment in environments {
            resources::keep_inherited_labels(self.tx, environment, resources).await?;
            resource_ids.push(environment.id.0);
        }
        policies::unbind_all(self.tx, resource_ids).await?;
        if effects::delete_project(self.tx, project.id, self.system.now()).await? {
            self.record_event(t!(subjects.project_executor, project = project.slug), EventDetail::ExecutorDeleted)
                .await?;
        }
        self.tx.evidence().delete_project(project.id, self.facts, self.system.now());
        self.record_event(t!(subjects.project, name = project.slug), EventDetail::ProjectDeleted).await?;
        Ok(Ok(t!(requests.result_project_deleted).to_owned()))
    }

    /// Applies the approved policy changes, if they're still possible and need no further policy.
    async fn change_policies(&self) -> Result<ActionResult, Error> {
        let Some(Payload::Json { json, .. }) = &requests::payload(self.tx, self.request.id).await? else {
            return Ok(Err(t!(requests.result_no_change).to_owned()));
        };
        let Ok(set) = json.read::<ChangeSet>() else {
            return Ok(Err(t!(requests.result_outdated).to_owned()));
        };
        let facts = self.facts;
        if let Some(reason) = find_obstacle(self.tx, self.organization, self.request, &set, facts).await? {
            return Ok(Err(t!(requests.result_impossible, reason)));
        }

        let author = ChangeAuthor {
            organization: self.organization,
            actor: self.request.opener(),
            request: Some(self.request.id),
            session: self.request.session,
            at: self.system.now(),
        };
        write_changes(self.tx, self.system, &author, &set.apply(facts)?, facts).await?;
        Ok(Ok(t!(requests.result_policies_changed).to_owned()))
    }

    /// Records an event for the action, attributed to the requester and linked to the request.
    async fn record_event(&self, subject: String, detail: EventDetail) -> Result<(), Error> {
        let actor = self.request.opener();
        let target = Some(Target { cluster: self.request.cluster, ..self.request.target });
        let event = Event {
            at: self.system.now(),
            actor,
            request: Some(self.request.id),
            session: self.request.session,
            target,
            subject,
            concerns: None,
            detail,
        };
        events::append(self.tx, self.organization, &[event]).await.map(drop)
    }
}
