//! Operations on what counts as production.

use super::{begin_read, policy_guards};
use crate::store::audit::events;
use crate::store::audit::events::EventSubject;
use crate::store::organization::{facts, resources};
use crate::{Caller, Error, System};
use governance::event::EventDetail;
use governance::ids::{ClusterId, EnvironmentId};
use governance::organization::resources::Cluster;
use governance::organization::resources::Environment;
use governance::policy::production::{PRODUCTION, is_production, not_covering};
use governance::wire::directory::EnvironmentView;
use governance::{Permission, Place};
use std::collections::BTreeSet;

/// Returns the environment names that a policy or a schedule for all production lists.
#[operation]
pub async fn names(system: &System, caller: &Caller) -> Result<Vec<String>, Error> {
    let tx = begin_read(system, caller).await?;
    Ok(facts::resources(&tx, caller.organization).await?.production_names())
}

/// Whether a cluster hosts production, counts as it, or is named like it.
#[operation]
pub async fn has_cluster(system: &System, caller: &Caller, id: ClusterId) -> Result<bool, Error> {
    let tx = begin_read(system, caller).await?;
    let resources = facts::resources(&tx, caller.organization).await?;
    Ok(is_production(&Place::Cluster(id).target(&resources), &resources))
}

/// Environments and clusters that should count as production.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ProductionTargets {
    pub environments: BTreeSet<EnvironmentId>,
    pub clusters: BTreeSet<ClusterId>,
}

/// Lets environments and clusters count as production, with the permissions of changing each. Those that count as
/// something already stay as they are, so none loses a policy.
#[operation]
pub async fn include(system: &System, caller: &Caller, targets: &ProductionTargets) -> Result<(), Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::ResourcesManage).await?;
    let resources = facts::resources(&tx, caller.organization).await?;
    let mut changed = resources.clone();
    let mut environments = Vec::new();
    for id in &targets.environments {
        let environment = resources.environment(*id).ok_or(Error::NotFound(t!(errors.environment)))?;
        policy_guards::authorize_environment_change(&tx, caller, environment, &resources).await?;
        if environment.counts_as.is_none() {
            let environment = Environment { counts_as: Some(PRODUCTION.to_owned()), ..environment.clone() };
            changed = changed.with_environment(environment.clone());
            environments.push(environment);
        }
    }
    let mut clusters = Vec::new();
    for id in &targets.clusters {
        let cluster = resources.cluster(*id).ok_or(Error::NotFound(t!(errors.cluster)))?;
        policy_guards::authorize_cluster_change(&tx, caller, *id).await?;
        if cluster.environment.is_none() {
            let cluster = Cluster { environment: Some(PRODUCTION.to_owned()), ..cluster.clone() };
            changed = changed.with_cluster(cluster.clone());
            clusters.push(cluster);
        }
    }
    // Checks and events read the facts, which are loaded again after each write. So the writes stand together.
    for environment in &environments {
        resources::update_environment(&tx, environment).await?;
    }
    for cluster in &clusters {
        resources::update_cluster(&tx, cluster).await?;
    }
    for environment in &environments {
        tx.evidence().set_attributes(Place::Environment(environment.id), &changed);
        let about = EventSubject::for_environment(environment, &resources);
        let change =
            resources.environment(environment.id).and_then(|before| before.describe_edit(environment, &changed));
        let detail = EventDetail::EnvironmentChanged { change: change.unwrap_or_default() };
        events::record(&tx, system, caller, about, detail).await?;
    }
    for cluster in &clusters {
        tx.evidence().set_attributes(Place::Cluster(cluster.id), &changed);
        let change = resources.cluster(cluster.id).and_then(|before| before.describe_edit(cluster));
        let detail = EventDetail::ClusterChanged { change: change.unwrap_or_default() };
        events::record(&tx, system, caller, EventSubject::for_cluster(cluster), detail).await?;
    }
    tx.commit().await
}

/// Returns the names of the organization's policies for production that miss an environment, although it's production.
#[operation]
pub async fn policies_missing(
    system: &System,
    caller: &Caller,
    environment: &EnvironmentView,
) -> Result<Vec<String>, Error> {
    let tx = begin_read(system, caller).await?;
    let set = facts::policy_set(&tx, caller.organization).await?;
    let names = Vec::from_iter(environment.counts_as.iter().chain([&environment.name]).map(String::as_str));
    Ok(not_covering(&set, &names).into_iter().map(str::to_owned).collect())
}
