//! Binds a policy to many targets as one change.

use crate::policies::ChangeReason;
use crate::policies::change::{change, find_earlier};
use crate::store::database::idempotency::retry_on_conflict;
use crate::{Caller, Error, Idempotency, System};
use governance::ids::TemplateId;
use governance::policy::{ChangeSet, Place, Policy};
use governance::wire::policies::ChangeOutcome;
use governance::{Facts, Mode, Scope, Target};

/// Binds a policy, at the level of its scope, wherever it would apply to one of the targets. If any binding needs approval,
/// all wait in one request. Needs `policies.manage`.
///
/// Fails with [`Error::Unconfirmed`] if the bindings would lock someone out.
#[operation]
pub async fn bind_targets(
    system: &System,
    caller: &Caller,
    policy: TemplateId,
    targets: &[Target],
    mode: Mode,
    reason: &ChangeReason,
    key: Option<&Idempotency>,
) -> Result<ChangeOutcome, Error> {
    bind_many(system, caller, &policy.to_string(), reason, key, |policy, facts| {
        Ok(ChangeSet::for_targets(policy, targets, mode, facts, || system.new_id()))
    })
    .await
}

/// Like [`bind_targets`], for resources of the policy's scope by name. An environment's name is `project/name`.
#[operation]
pub async fn bind_named(
    system: &System,
    caller: &Caller,
    policy: &str,
    names: &[String],
    mode: Mode,
    reason: &ChangeReason,
    key: Option<&Idempotency>,
) -> Result<ChangeOutcome, Error> {
    bind_many(system, caller, policy, reason, key, |policy, facts| {
        let resources = &facts.resources;
        let find = |name: &String| match policy.template.scope {
            Scope::Project => resources
                .find_project(name)
                .map(|one| Place::Project(one.id))
                .ok_or_else(|| resources.project_lookup_error(name)),
            Scope::Cluster => resources
                .find_cluster(name)
                .map(|one| Place::Cluster(one.id))
                .ok_or_else(|| resources.cluster_lookup_error(name)),
            Scope::Environment | Scope::Organization => {
                let found = resources.find_environment_path(name).map(|one| Place::Environment(one.id));
                found.ok_or_else(|| resources.environment_path_lookup_error(name))
            }
        };
        let places = names.iter().map(find).collect::<Result<_, _>>().map_err(|why| Error::field("resources", why))?;
        Ok(ChangeSet::for_places(policy, places, mode, facts, || system.new_id()))
    })
    .await
}

async fn bind_many(
    system: &System,
    caller: &Caller,
    policy: &str,
    reason: &ChangeReason,
    key: Option<&Idempotency>,
    changes: impl Fn(&Policy, &Facts) -> Result<ChangeSet, Error> + Send + Sync,
) -> Result<ChangeOutcome, Error> {
    retry_on_conflict(key, || async {
        if let Some(earlier) = find_earlier(system, caller, key).await? {
            return Ok(earlier);
        }
        let outcome = change(system, caller, reason.clone(), key.map(|key| (key, system.new_id())), |facts| {
            let found = facts.policies.find(policy);
            changes(found.ok_or_else(|| Error::field("policy", facts.policies.lookup_error(policy)))?, facts)
        });
        outcome.await?.ok_or_else(|| Error::field("policy", t!(policies.nothing_to_bind)))
    })
    .await
}
