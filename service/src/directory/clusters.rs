//! Operations on clusters.
//!
//! Changes that could remove a target from a policy also need `policies.manage` (see [`super`]).

use super::naming::RequestedNames;
use super::{Saved, begin_read, coverage_loss, name_reuse, policy_guards, resource_changes, views};
use crate::policies::ChangeReason;
use crate::requests::deleted_target;
use crate::store::audit::events;
use crate::store::audit::events::EventSubject;
use crate::store::database::idempotency::{Idempotency, find_created, record_created, retry_on_conflict};
use crate::store::organization::{facts, resources};
use crate::{Caller, Error, System, input};
use governance::event::EventDetail;
use governance::ids::ClusterId;
use governance::organization::labels::{self, Labels};
use governance::organization::resources::{Cluster, ClusterGateMode, Resources};
use governance::policy::ResourceChange;
use governance::policy::production::preset_cluster_environment;
use governance::wire::directory::{ClusterBody, ClusterView};
use governance::{FieldErrors, Permission, Place};

/// Returns all clusters, sorted by slug.
#[operation]
pub async fn list(system: &System, caller: &Caller) -> Result<Vec<ClusterView>, Error> {
    let tx = begin_read(system, caller).await?;
    let resources = facts::resources(&tx, caller.organization).await?;
    let mut clusters: Vec<_> = resources.clusters().map(views::cluster_view).collect();
    clusters.sort_by(|a, b| a.slug.cmp(&b.slug));
    Ok(clusters)
}

#[operation]
pub async fn show(system: &System, caller: &Caller, id: ClusterId) -> Result<ClusterView, Error> {
    let tx = begin_read(system, caller).await?;
    let resources = facts::resources(&tx, caller.organization).await?;
    resources.cluster(id).map(views::cluster_view).ok_or(Error::NotFound(t!(errors.cluster)))
}

#[operation]
pub async fn create(
    system: &System,
    caller: &Caller,
    body: ClusterBody,
    key: Option<&Idempotency>,
) -> Result<ClusterView, Error> {
    retry_on_conflict(key, || async {
        let body = body.clone();
        let tx = system.store.write_as(caller).await?;
        tx.authorize(caller, Permission::ResourcesManage).await?;
        let resources = facts::resources(&tx, caller.organization).await?;
        if let Some(id) = find_created(&tx, caller, key).await? {
            let cluster = resources.cluster(ClusterId(id)).ok_or(Error::NotFound(t!(errors.cluster)))?;
            return Ok(views::cluster_view(cluster));
        }
        let cluster = validate(system.new_id(), &body, &resources)?;
        let place = Place::Cluster(cluster.id);
        let created = resources.clone().with_cluster(cluster.clone());
        name_reuse::check_policies_preserved(&tx, caller.organization, place, &resources, &created).await?;
        resources::insert_cluster(&tx, caller.organization, &cluster).await?;
        tx.evidence().set_attributes(place, &created);
        events::record(&tx, system, caller, EventSubject::for_cluster(&cluster), EventDetail::ClusterCreated).await?;
        if let Some(change) = labels::changes(&Labels::new(), &cluster.labels) {
            events::record(
                &tx,
                system,
                caller,
                EventSubject::for_cluster(&cluster),
                EventDetail::ClusterLabelled { change },
            )
            .await?;
        }
        record_created(&tx, caller, key, cluster.id.0, system.now()).await?;
        tx.commit().await?;
        Ok(views::cluster_view(&cluster))
    })
    .await
}

/// Updates a cluster's slug, name, aliases, labels and environment name. A body without an environment name clears it,
/// unless that is the default for the cluster's name. Taking a target out of a policy can need approval.
///
/// For web pages, which ask before a policy stops applying, it fails with [`Error::Unconfirmed`] until they confirm.
#[operation]
pub async fn update(
    system: &System,
    caller: &Caller,
    id: ClusterId,
    body: ClusterBody,
    reason: &ChangeReason,
) -> Result<Saved<ClusterView>, Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::ResourcesManage).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let resources = &facts.resources;
    let before = resources.cluster(id).ok_or(Error::NotFound(t!(errors.cluster)))?;
    let after = validate(id, &body, resources)?;
    let change = ResourceChange::save_cluster(before, after.clone());
    let changed = change.resources_after(resources);

    if after.environment != before.environment {
        policy_guards::authorize_cluster_change(&tx, caller, id).await?;
    }
    if after.labels != before.labels {
        policy_guards::authorize_cluster_label_change(&tx, caller, id, resources).await?;
    }
    resource_changes::check(&tx, caller.organization, &change, &facts).await?;
    if body.environment.is_none() {
        let with_old_environment =
            changed.clone().with_cluster(Cluster { environment: before.environment.clone(), ..after.clone() });
        coverage_loss::check_omitted_field(&tx, caller, "environment", &with_old_environment, &changed).await?;
    }
    coverage_loss::check_consent(&tx, caller, resources, &changed, reason.confirmed).await?;

    let outcome = resource_changes::submit(&tx, system, caller, [change], reason).await?;
    tx.commit().await?;
    Ok(Saved { view: views::cluster_view(&after), outcome })
}

/// Deletes a cluster, and cancels its open requests. Fails with [`Error::Conflict`] if it hosts an environment, a policy
/// is bound to it, or its gate is on.
#[operation]
pub async fn delete(system: &System, caller: &Caller, id: ClusterId) -> Result<(), Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::ResourcesManage).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let resources = &facts.resources;
    let cluster = resources.cluster(id).ok_or(Error::NotFound(t!(errors.cluster)))?;
    policy_guards::authorize_cluster_change(&tx, caller, id).await?;
    let hosted = resources.environments().filter(|environment| environment.cluster == Some(id)).count();
    if hosted > 0 {
        return Err(Error::Conflict(t!(directory.cluster_hosts, cluster = cluster.slug, count = hosted)));
    }
    policy_guards::check_unbound(Place::Cluster(id), &facts)?;
    if resources.gate(id).is_some_and(|gate| gate.mode != ClusterGateMode::Off) {
        return Err(Error::Conflict(t!(cluster_gate.still_on, cluster = cluster.slug)));
    }
    policy_guards::check_lends_no_guard(cluster, &facts)?;
    deleted_target::cancel_requests(&tx, caller.organization, Place::Cluster(id), caller.actor(), system.now()).await?;
    if resources::delete_cluster(&tx, id, system.now()).await? {
        let executor = EventSubject::for_executor(Place::Cluster(id), resources);
        events::record(&tx, system, caller, executor, EventDetail::ExecutorDeleted).await?;
    }
    events::record(&tx, system, caller, EventSubject::for_cluster(cluster), EventDetail::ClusterDeleted).await?;
    tx.commit().await
}

fn validate(id: ClusterId, body: &ClusterBody, resources: &Resources) -> Result<Cluster, Error> {
    let mut errors = FieldErrors::default();
    let slug = input::slug(&mut errors, "slug", &body.slug);
    let name = input::name(&mut errors, "name", &body.name);
    let environment = match body.environment.as_deref().map(str::trim) {
        // Sending a new cluster's body again changes nothing, and a stored cluster gets no default.
        None => preset_cluster_environment(&slug, &name)
            .filter(|preset| resources.cluster(id).is_none_or(|stored| stored.environment.as_ref() == Some(preset))),
        Some("") => None,
        Some(text) => Some(input::environment_name(&mut errors, "environment", text)),
    };
    let naming = RequestedNames {
        place: Place::Cluster(id),
        field: "slug",
        name: &slug,
        before: resources.cluster(id).map(|cluster| cluster.slug.as_str()),
        taken: t!(directory.cluster_slug_taken),
        aliases: body.aliases.as_deref(),
    };
    let others = resources.clusters().map(|cluster| Place::Cluster(cluster.id));
    let aliases = naming.check(&mut errors, resources, others);
    let labels = input::labels(&mut errors, Place::Cluster(id), body.labels.as_ref(), resources);
    let gate = resources.gate(id).cloned();
    Ok(errors.or(Cluster { id, slug, name, environment, aliases, labels, gate })?)
}
