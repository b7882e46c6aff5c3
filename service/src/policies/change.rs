//! The single path for all changes to policies, bindings, schedules, custom actions, gates and resources.
//!
//! A change that affects a bound policy opens an `environment.policy_update` request with the changes as its payload.
//! That request needs the guards that it lifts, and the policies for that action at all affected targets. The changes
//! are made once it's approved (docs/reference/rules.md, section 12). Other changes take effect immediately.

use super::ChangeReason;
use crate::blocking::blocking;
use crate::directory::resource_changes;
use crate::requests::opening::new_request::{NewRequest, open_in_transaction};
use crate::requests::opening::trigger::RequesterAttribution;
use crate::store::audit::events::{self, EventSubject};
use crate::store::database::idempotency::{find_created, record_created};
use crate::store::organization::{actions, facts};
use crate::store::policies::{self, schedules};
use crate::store::{Tx, cluster_gates, requests};
use crate::{Caller, Error, Idempotency, OrInternal, System};
use governance::authoring::changes::{AppliedChanges, ChangeError, ChangeStep};
use governance::authoring::impact::{LockoutAudience, lockout};
use governance::event::{Actor, Event, EventDetail};
use governance::ids::{BreakGlassSessionId, OrganizationId, RequestId};
use governance::organization::resources::Target;
use governance::payloads::payload::Digest;
use governance::policy::{Binding, Change, ChangeSet};
use governance::reporting::evidence::Evidence;
use governance::wire::policies::ChangeOutcome;
use governance::wire::requests::check_text;
use governance::{Action, Facts, FieldErrors, Permission, Refusal, Timestamp};
use std::collections::BTreeSet;
use uuid::Uuid;

/// Applies changes, or opens the request that applies them once approved. `prepare` builds the changes from the facts
/// in the transaction. Returns `None` if nothing changes.
///
/// `key` is an idempotency key with a fallback ID. The ID of the opened request is stored under the key, or the
/// fallback if no request was needed.
///
/// Fails with [`Error::Unconfirmed`] if the changes would cause a lockout that the caller hasn't confirmed.
pub(crate) async fn change(
    system: &System,
    caller: &Caller,
    change_reason: ChangeReason,
    key: Option<(&Idempotency, Uuid)>,
    prepare: impl FnOnce(&Facts) -> Result<ChangeSet, Error>,
) -> Result<Option<ChangeOutcome>, Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::PoliciesManage).await?;
    if find_created(&tx, caller, key.map(|(key, _)| key)).await?.is_some() {
        // A concurrent call with this idempotency key committed first. This error makes `retry_on_conflict` retry and
        // return that call's result.
        return Err(Error::Conflict(t!(errors.key_was_faster).to_owned()));
    }
    let facts = facts::load(&tx, caller.organization).await?;
    let set = prepare(&facts)?;
    let Some(outcome) = change_in_transaction(&tx, system, caller, &change_reason, set, facts).await? else {
        return Ok(None);
    };
    if let Some((key, fallback_id)) = key {
        let id = outcome.request().map_or(fallback_id, |request| request.0);
        record_created(&tx, caller, Some(key), id, system.now()).await?;
    }
    tx.commit().await?;
    Ok(Some(outcome))
}

/// Returns the result of an earlier [`change`] with the same idempotency key. Needs `policies.manage`.
pub(crate) async fn find_earlier(
    system: &System,
    caller: &Caller,
    key: Option<&Idempotency>,
) -> Result<Option<ChangeOutcome>, Error> {
    let read = system.store.read().await?;
    read.authorize(caller, Permission::PoliciesManage).await?;
    let Some(earlier) = find_created(&read, caller, key).await? else { return Ok(None) };
    match requests::read(&read, caller.reader(), RequestId(earlier), system.now()).await {
        Ok(request) => Ok(Some(ChangeOutcome::from_request(&request))),
        // The earlier call took effect immediately, without a request.
        Err(Error::Refused(Refusal::RequestNotFound)) => Ok(Some(ChangeOutcome::Done { request: None })),
        Err(other) => Err(other),
    }
}

/// Like [`change`], but inside a transaction that has locked the organization and loaded `facts`. The calling code must
/// authorize the caller and commit.
#[boxed]
pub(crate) async fn change_in_transaction(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    change_reason: &ChangeReason,
    set: ChangeSet,
    facts: Facts,
) -> Result<Option<ChangeOutcome>, Error> {
    let reason = check_text("reason", &change_reason.reason)?;
    let facts = match set.depends_on_deleted_targets() {
        true => facts::add_deleted_for(tx, caller.organization, Action::EnvironmentPolicyUpdate, facts).await?,
        false => facts,
    };
    let applied = set.apply(&facts)?;
    if applied.is_empty() {
        return Ok(None);
    }
    check_no_lockout(caller, &facts, &applied, change_reason.confirmed, system.now())?;

    let affected_targets = set.affected_targets(&facts);
    if !set.needs_request(&affected_targets, &facts) {
        write_changes(tx, system, &ChangeAuthor::for_caller(system, caller), &applied, &facts).await?;
        return Ok(Some(ChangeOutcome::Done { request: None }));
    }

    // A change of a resource has needed only its own permission so far.
    tx.authorize(caller, Permission::PoliciesManage).await?;
    let mut errors = FieldErrors::default();
    let triggered_by =
        RequesterAttribution::validate_triggered_by(&mut errors, caller, change_reason.triggered_by.as_deref());
    let new = NewRequest {
        triggered_by: errors.or(triggered_by)?,
        ..build_policy_update_request(&set, affected_targets, reason, &facts)?
    };
    let opened = open_in_transaction(tx, system, caller, new, facts).await.map_err(add_starter_advice)?;
    Ok(Some(ChangeOutcome::from_request(&opened.loaded.request)))
}

/// Only applying a policy file can name who started a job, so the refusal says what else to do.
fn add_starter_advice(mut error: Error) -> Error {
    if let Error::Refused(Refusal::Violations(violations)) = &mut error {
        for violation in violations.iter_mut().filter(|one| one.message.contains("triggeredBy")) {
            violation.message = t!(policies.starter_of_change, refusal = violation.message);
        }
    }
    error
}

/// Checks for a lockout: after the changes, no one could approve a policy change or a break-glass session. A lockout is
/// allowed only if the caller has confirmed it.
fn check_no_lockout(
    caller: &Caller,
    facts: &Facts,
    applied: &AppliedChanges,
    confirmed: Option<Digest>,
    now: Timestamp,
) -> Result<(), Error> {
    let audience = if caller.on_page { LockoutAudience::Person } else { LockoutAudience::Program };
    let impact = lockout(facts, &applied.policies, audience, now);
    if impact.is_empty() || confirmed == Some(impact.digest()) { Ok(()) } else { Err(Error::Unconfirmed(impact)) }
}

/// Builds the `environment.policy_update` request for a change set.
fn build_policy_update_request(
    set: &ChangeSet,
    affected_targets: BTreeSet<Target>,
    reason: String,
    facts: &Facts,
) -> Result<NewRequest, Error> {
    let target = Target::enclosing(&affected_targets);
    let payload = set.to_payload(facts).or_internal()?;
    Ok(NewRequest {
        touches: if affected_targets.len() == 1 { BTreeSet::new() } else { affected_targets },
        guards: set.lifted_guards(facts),
        ..NewRequest::new(Action::EnvironmentPolicyUpdate, target, reason, Some(payload))
    })
}

/// The author and context of policy changes, for their audit events.
pub(crate) struct ChangeAuthor {
    pub organization: OrganizationId,
    pub actor: Actor,
    /// The request that proposed the changes, if any.
    pub request: Option<RequestId>,
    /// The break-glass session that bypassed their approval, if any.
    pub session: Option<BreakGlassSessionId>,
    pub at: Timestamp,
}

impl ChangeAuthor {
    /// Returns the author of a change that needs no request.
    pub fn for_caller(system: &System, caller: &Caller) -> Self {
        Self {
            organization: caller.organization,
            actor: caller.actor(),
            request: None,
            session: None,
            at: system.now(),
        }
    }

    pub async fn record(&self, tx: &Tx, about: impl Into<EventSubject>, detail: EventDetail) -> Result<(), Error> {
        let event = about.into().into_event(self.actor, detail, self.at);
        events::append(tx, self.organization, &[Event { request: self.request, session: self.session, ..event }])
            .await?;
        Ok(())
    }
}

/// Stores changes and records their events. The organization must be locked, and `applied` computed under that lock.
pub(crate) async fn write_changes(
    tx: &Tx,
    system: &System,
    author: &ChangeAuthor,
    applied: &AppliedChanges,
    facts: &Facts,
) -> Result<(), Error> {
    for change in &applied.resources {
        resource_changes::write(tx, system, author, change, facts).await?;
    }
    if applied.steps.is_empty() {
        return Ok(());
    }

    for step in &applied.steps {
        write_change(tx, author, &step.change).await?;
    }
    let event = |step: &ChangeStep| Event {
        at: author.at,
        actor: author.actor,
        request: author.request,
        session: author.session,
        target: step.target,
        subject: step.subject.clone(),
        concerns: None,
        detail: step.detail.clone(),
    };
    let new: Vec<Event> = applied.steps.iter().map(event).collect();
    let (applied, facts, now) = (applied.clone(), facts.clone(), author.at);
    let evidence = blocking(move || Evidence::for_changes(&applied, &facts, now)).await?;
    events::append_with_evidence(tx, author.organization, &new, evidence).await.map(drop)
}

async fn write_change(tx: &Tx, author: &ChangeAuthor, change: &Change) -> Result<(), Error> {
    let saved_by =
        || author.actor.member_id().ok_or_else(|| Error::internal("the author of a policy version is not a member"));
    match change {
        Change::Create { policy, template } => {
            policies::insert(tx, author.organization, *policy, template, saved_by()?, author.at).await
        }
        Change::Save { policy, base, template } => {
            policies::save(tx, *policy, base + 1, template, saved_by()?, author.at).await
        }
        Change::Archive { policy } => policies::archive(tx, *policy, author.at).await,
        Change::Bind { binding, policy, place, mode, .. } => {
            let binding = Binding { id: *binding, policy: *policy, place: *place, mode: *mode };
            policies::bind(tx, author.organization, &binding, author.at).await
        }
        Change::SetMode { binding, mode } => policies::set_mode(tx, *binding, *mode).await,
        Change::Unbind { binding } => policies::unbind(tx, *binding).await,
        Change::CreateAction { action } => actions::insert(tx, author.organization, action).await,
        Change::ChangeAction { action, .. } => actions::update(tx, author.organization, action).await,
        Change::ArchiveAction { action } => {
            actions::set_archived(tx, author.organization, *action, Some(author.at)).await
        }
        Change::RestoreAction { action } => actions::set_archived(tx, author.organization, *action, None).await,
        Change::SaveSchedule { next } => schedules::save(tx, author.organization, next, saved_by()?, author.at).await,
        Change::ArchiveSchedule { schedule } => schedules::retire(tx, *schedule).await,
        Change::Resource(_) => Err(Error::internal("a change of a resource is no step")),
        Change::SetGate { cluster, settings, .. } => {
            cluster_gates::save(tx, author.organization, *cluster, settings).await
        }
    }
}

impl From<ChangeError> for Error {
    fn from(obstacle: ChangeError) -> Self {
        match obstacle {
            ChangeError::Gone(kind) => Self::NotFound(kind),
            ChangeError::Conflict(message) => Self::Conflict(message),
            ChangeError::Field(field, message) => Self::field(field, message),
        }
    }
}
