//! Policy files: export, plan and apply.

use super::ChangeReason;
use super::change::{change, find_earlier};
use crate::actions::schema;
use crate::store::database::idempotency::retry_on_conflict;
use crate::store::organization::facts;
use crate::store::policies::{self, PolicyVersionRecord};
use crate::{Caller, Error, Idempotency, System};
use governance::authoring::policy_file::{CurrentVersion, Plan, PolicyFile, Verb};
use governance::policy::{Change, ChangeSet};
use governance::support::names;
use governance::wire::directory::TokenScope;
use governance::wire::policies::ChangeOutcome;
use governance::{Digest, Facts, FieldErrors};
use uuid::Uuid;

#[derive(Clone, Debug, Default)]
pub struct ApplyOptions {
    /// Whether to archive the policies that the file omits, and the omitted actions and schedules if it lists any.
    /// If false, applying
    /// a file that omits some fails without changes.
    pub prune: bool,
    /// The digest of the state on which the plan was made. Applying fails if the state has changed since.
    pub base: Option<Digest>,
    pub reason: ChangeReason,
}

/// Exports all live policies, bindings and custom actions as a file. Every member can see them.
#[operation]
pub async fn export(system: &System, caller: &Caller) -> Result<PolicyFile, Error> {
    let tx = begin_read(system, caller).await?;
    Ok(PolicyFile::from_facts(&facts::load(&tx, caller.organization).await?))
}

async fn begin_read(system: &System, caller: &Caller) -> Result<crate::store::Tx, Error> {
    // A token that can change policies can also read them.
    caller.require_scope(TokenScope::RequestsRead).or_else(|_| caller.require_scope(TokenScope::PoliciesManage))?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    Ok(tx)
}

/// Returns the changes that applying a file would make. Writes nothing, so everyone who can [`export`] can plan.
///
/// [`Error::Invalid`] names fields by path, such as `policies[2].quorum.requiredTeamIds`.
#[operation]
pub async fn plan(system: &System, caller: &Caller, file: &PolicyFile) -> Result<Plan, Error> {
    let tx = begin_read(system, caller).await?;
    let facts = facts::load_with_deleted(&tx, caller.organization).await?;
    let stored = policies::list(&tx, caller.organization, false).await?;
    drop(tx);
    let (planning, file, now) = (facts.clone(), file.clone(), system.now());
    let faults = validate_payload_schemas(system, &file).await?;
    let planned = system.analyses().run(move || file.plan(&planning, now)).await?;
    let mut plan = schema::with_schema_errors(planned, faults)?;
    let current = |name: &str| {
        let found = names::find(stored.iter(), name, |policy| [policy.current.template.name.as_str()]);
        let PolicyVersionRecord { version, saved_by, saved_at, .. } = &found.first()?.current;
        Some(CurrentVersion { version: *version, by: facts.roster.member_name(*saved_by).to_owned(), at: *saved_at })
    };
    for planned in plan.changes.iter_mut().filter(|planned| matches!(planned.change, Verb::Save | Verb::Archive)) {
        planned.current = current(&planned.policy);
    }
    Ok(plan)
}

async fn validate_payload_schemas(system: &System, file: &PolicyFile) -> Result<FieldErrors, Error> {
    let mut faults = FieldErrors::default();
    for (index, action) in file.actions.iter().flatten().enumerate() {
        faults.0.extend(system.schemas().check_schema(&format!("actions[{index}].payloadSchema"), action).await?.0);
    }
    Ok(faults)
}

/// Atomically makes policies, bindings and custom actions match a file. If that affects environments, a single request
/// is opened, to which the policies of all of them apply. Needs `policies.manage`.
///
/// Fails with [`Error::Conflict`] if something would be archived without `prune`, or if `base` is outdated. Fails with
/// [`Error::Unconfirmed`] on an unconfirmed lockout.
#[operation]
pub async fn apply(
    system: &System,
    caller: &Caller,
    file: &PolicyFile,
    options: &ApplyOptions,
    key: Option<&Idempotency>,
) -> Result<ChangeOutcome, Error> {
    retry_on_conflict(key, || async {
        if let Some(earlier) = find_earlier(system, caller, key).await? {
            return Ok(earlier);
        }
        let faults = validate_payload_schemas(system, file).await?;
        let fallback_id: Uuid = system.new_id();
        let outcome = change(system, caller, options.reason.clone(), key.map(|key| (key, fallback_id)), |facts| {
            check_base_is_current(options.base, facts)?;
            let set = schema::with_schema_errors(file.changes(facts, || system.new_id()), faults)?;
            if !options.prune {
                check_nothing_archived(&set, facts)?;
            }
            Ok(set)
        });
        Ok(outcome.await?.unwrap_or(ChangeOutcome::Done { request: None }))
    })
    .await
}

fn check_base_is_current(base: Option<Digest>, facts: &Facts) -> Result<(), Error> {
    match base {
        Some(base) if base != PolicyFile::from_facts(facts).digest() => {
            Err(Error::Conflict(t!(policies.plan_outdated).to_owned()))
        }
        _ => Ok(()),
    }
}

fn check_nothing_archived(set: &ChangeSet, facts: &Facts) -> Result<(), Error> {
    let archived = set.changes.iter().filter_map(|change| match change {
        Change::Archive { policy } => Some(facts.policies.policy(*policy)?.template.name.clone()),
        Change::ArchiveSchedule { schedule } => Some(facts.resources.schedule(*schedule)?.schedule.name.clone()),
        Change::ArchiveAction { action } => Some(action.to_string()),
        _ => None,
    });
    let names: Vec<String> = archived.collect();
    if names.is_empty() {
        return Ok(());
    }
    Err(Error::Conflict(t!(policies.would_be_archived, names = names.join(", "))))
}
