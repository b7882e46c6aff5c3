//! Policies as files: what there is, what a file would change, and making it so.

use super::ChangeReason;
use super::change::change;
use crate::actions::schema;
use crate::store::idempotency::{once, recall};
use crate::store::policies::{self, Version};
use crate::store::{facts, requests};
use crate::{Caller, Error, Idempotency, System};
use governance::ids::RequestId;
use governance::names;
use governance::policy::{Change, ChangeSet};
use governance::policy_file::{CurrentVersion, Plan, PolicyFile, Verb};
use governance::wire::directory::TokenScope;
use governance::wire::policies::Gated;
use governance::{Digest, Facts, FieldErrors, Permission, Refusal};
use uuid::Uuid;

/// How to apply a file.
#[derive(Clone, Debug, Default)]
pub struct ApplyOptions {
    /// Archive the policies that the file does not name, and the actions, if it names any; otherwise nothing is changed
    /// where there are such.
    pub prune: bool,
    /// The state that a plan was made on; another one is refused.
    pub base: Option<Digest>,
    /// Why, for those who approve it.
    pub reason: String,
    /// The digest of what it would hold up in vain, if the caller has confirmed that.
    pub confirmed: Option<Digest>,
}

/// All live policies, bindings and own actions as a file. Every member may see them.
#[tracing::instrument(skip_all)]
pub async fn export(system: &System, caller: &Caller) -> Result<PolicyFile, Error> {
    // Who may change them is shown them.
    caller.scope(TokenScope::RequestsRead).or_else(|_| caller.scope(TokenScope::PoliciesManage))?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    Ok(PolicyFile::of(&facts::load(&tx, caller.organization).await?))
}

/// What applying a file would change. Nothing is written. Needs `policies.manage`.
///
/// # Errors
/// [`Error::Invalid`] with every field that cannot be accepted, as `policies[2].quorum.requiredTeamIds`.
#[tracing::instrument(skip_all)]
pub async fn plan(system: &System, caller: &Caller, file: &PolicyFile) -> Result<Plan, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::PoliciesManage).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let stored = policies::list(&tx, caller.organization, false).await?;
    drop(tx);
    let (planning, file, now) = (facts.clone(), file.clone(), system.now());
    let faults = schema_faults(system, &file).await?;
    let planned = system.analyses().run(move || file.plan(&planning, now)).await?;
    let mut plan = schema::with_faults(planned, faults)?;
    let current = |name: &str| {
        let found = names::find(stored.iter(), name, |policy| [policy.current.template.name.as_str()]);
        let Version { version, saved_by, saved_at, .. } = &found.first()?.current;
        Some(CurrentVersion { version: *version, by: facts.roster.member_name(*saved_by).to_owned(), at: *saved_at })
    };
    for planned in plan.changes.iter_mut().filter(|planned| matches!(planned.change, Verb::Save | Verb::Archive)) {
        planned.current = current(&planned.policy);
    }
    Ok(plan)
}

async fn schema_faults(system: &System, file: &PolicyFile) -> Result<FieldErrors, Error> {
    let mut faults = FieldErrors::default();
    for (index, action) in file.actions.iter().flatten().enumerate() {
        faults.0.extend(system.schemas().check_schema(&format!("actions[{index}].payloadSchema"), action).await?.0);
    }
    Ok(faults)
}

/// Makes policies, bindings and own actions equal to a file, all of them at once or nothing. Where that touches
/// environments, it is one request that passes the gates of all of them. Needs `policies.manage`.
///
/// # Errors
/// [`Error::Invalid`] with every field that cannot be accepted; [`Error::Conflict`] where policies
/// would be archived without `prune`, or the state is not the expected one; [`Error::Unconfirmed`] where it would lock
/// somebody out; violations.
#[tracing::instrument(skip_all)]
pub async fn apply(
    system: &System,
    caller: &Caller,
    file: &PolicyFile,
    options: &ApplyOptions,
    key: Option<&Idempotency>,
) -> Result<Gated, Error> {
    once(key, || async {
        let read = system.store.read().await?;
        read.authorize(caller, Permission::PoliciesManage).await?;
        if let Some(earlier) = recall(&read, caller, key).await? {
            return match requests::read(&read, caller.organization, RequestId(earlier), system.now()).await {
                Ok(request) => Ok(Gated::of(&request)),
                // It took effect at once, without a request.
                Err(Error::Refused(Refusal::RequestNotFound)) => Ok(Gated::Done { request: None }),
                Err(other) => Err(other),
            };
        }
        drop(read);
        let faults = schema_faults(system, file).await?;
        let made: Uuid = system.new_id();
        let why = ChangeReason::new(&options.reason, options.confirmed);
        let gated = change(system, caller, why, key.map(|key| (key, made)), |facts| {
            expected(options.base, facts)?;
            let set = schema::with_faults(file.changes(facts, || system.new_id()), faults)?;
            if !options.prune {
                archives_nothing(&set, facts)?;
            }
            Ok(set)
        });
        Ok(gated.await?.unwrap_or(Gated::Done { request: None }))
    })
    .await
}

fn expected(base: Option<Digest>, facts: &Facts) -> Result<(), Error> {
    match base {
        Some(base) if base != PolicyFile::of(facts).digest() => {
            Err(Error::Conflict(t!(policies.plan_outdated).to_owned()))
        }
        _ => Ok(()),
    }
}

fn archives_nothing(set: &ChangeSet, facts: &Facts) -> Result<(), Error> {
    let archived = set.changes.iter().filter_map(|change| match change {
        Change::Archive { policy } => Some(facts.policies.policy(*policy)?.template.name.clone()),
        Change::ArchiveAction { action } => Some(action.to_string()),
        _ => None,
    });
    let names: Vec<String> = archived.collect();
    if names.is_empty() {
        return Ok(());
    }
    Err(Error::Conflict(t!(policies.would_be_archived, names = names.join(", "))))
}
