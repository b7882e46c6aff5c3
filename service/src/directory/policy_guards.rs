//! Checks for directory changes that could remove a target from a policy.
//!
//! Such changes need `policies.manage` if any binding applies, whether it enforces or observes. The policy's actions
//! and conditions are ignored: they can change, and the result would depend on the time of day.

use crate::store::organization::facts;
use crate::store::{Tx, policies};
use crate::{Caller, Error};
use governance::ids::{ClusterId, EnvironmentId};
use governance::organization::resources::{
    BoundSchedule, Cluster, ClusterGateMode, ClusterGateSettings, Environment, Resources, Target,
};
use governance::{Facts, Permission, Place};

/// Authorizes renaming, labelling, moving or deleting an environment. Requires `policies.manage` if a policy is bound
/// to the environment, its project, its cluster or the organization.
pub async fn authorize_environment_change(
    tx: &Tx,
    caller: &Caller,
    environment: &Environment,
    resources: &Resources,
) -> Result<(), Error> {
    let target = Target::for_environment(environment);
    require_permission_if_bound(tx, caller, |place| place.contains_target(&target, resources)).await
}

/// Authorizes deleting a cluster or changing its environment name. Requires `policies.manage` if a policy is bound to
/// the cluster, the organization or any project, because targets of any project can name the cluster.
pub async fn authorize_cluster_change(tx: &Tx, caller: &Caller, id: ClusterId) -> Result<(), Error> {
    let is_affected = |place: &Place| match place {
        Place::Organization | Place::Project(_) => true,
        Place::Cluster(cluster) => *cluster == id,
        Place::Environment(_) => false,
    };
    require_permission_if_bound(tx, caller, is_affected).await
}

/// Authorizes changing a cluster's labels. Hosted environments inherit the labels, so their bindings count too.
pub async fn authorize_cluster_label_change(
    tx: &Tx,
    caller: &Caller,
    id: ClusterId,
    resources: &Resources,
) -> Result<(), Error> {
    authorize_cluster_change(tx, caller, id).await?;
    let hosted = |environment: &Environment| environment.cluster == Some(id);
    let is_affected = |place: &Place| match place {
        Place::Environment(id) => resources.environment(*id).is_some_and(hosted),
        _ => false,
    };
    require_permission_if_bound(tx, caller, is_affected).await
}

/// Fails with [`Error::Conflict`] if a policy or a schedule is bound to an environment or cluster about to be deleted.
/// Unbinding goes through the gate, so deleting and recreating the resource would otherwise bypass it.
pub fn check_unbound(place: Place, Facts { resources, policies, .. }: &Facts) -> Result<(), Error> {
    let binds_it = |bound: &&BoundSchedule| bound.bindings.iter().any(|binding| binding.place == place);
    if let Some(bound) = resources.schedules().iter().find(binds_it) {
        return Err(Error::Conflict(t!(
            schedules.is_bound,
            schedule = bound.schedule.name,
            target = place.name(resources)
        )));
    }
    if policies.bindings.iter().any(|binding| binding.place == place) {
        return Err(Error::Conflict(t!(directory.policy_is_bound, target = place.name(resources))));
    }
    Ok(())
}

/// Fails with [`Error::Conflict`] if a cluster's gate maps a namespace to an environment that is about to be deleted.
/// The namespace would leave the environment's policies without the approval that a change of the gate needs.
pub fn check_unmapped(id: EnvironmentId, resources: &Resources) -> Result<(), Error> {
    let maps = |gate: &ClusterGateSettings| {
        gate.mode != ClusterGateMode::Off && gate.namespaces.values().any(|mapped| *mapped == id)
    };
    match resources.clusters().find(|cluster| resources.gate(cluster.id).is_some_and(maps)) {
        Some(cluster) => Err(Error::Conflict(t!(cluster_gate.still_mapped, cluster = cluster.slug))),
        None => Ok(()),
    }
}

/// Fails with [`Error::Conflict`] if a cluster that is about to be deleted has a guard through its gate's namespaces. A
/// new cluster of that name would lack it.
pub fn check_lends_no_guard(cluster: &Cluster, Facts { resources, policies, .. }: &Facts) -> Result<(), Error> {
    let unmapped = resources.clone().with_gate(cluster.id, ClusterGateSettings::default());
    match policies.lost_policies(resources, &unmapped).iter().find(|(one, _)| policies.guards.contains(&one.id)) {
        Some((policy, _)) => {
            Err(Error::Conflict(t!(cluster_gate.still_lends, cluster = cluster.slug, policy = policy.template.name)))
        }
        None => Ok(()),
    }
}

async fn require_permission_if_bound(
    tx: &Tx,
    caller: &Caller,
    is_affected: impl Fn(&Place) -> bool,
) -> Result<(), Error> {
    let bindings = policies::bindings(tx, caller.organization).await?;
    let resources = facts::resources(tx, caller.organization).await?;
    let of_schedules = resources.schedules().iter().flat_map(|bound| &bound.bindings).map(|binding| binding.place);
    if bindings.iter().map(|binding| binding.place).chain(of_schedules).any(|place| is_affected(&place)) {
        tx.authorize(caller, Permission::PoliciesManage).await?;
    }
    Ok(())
}
