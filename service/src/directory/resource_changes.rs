//! Makes the changes of resources that can lift a policy, at once or through a request.

use super::{name_reuse, policy_guards};
use crate::blocking::blocking;
use crate::policies::ChangeReason;
use crate::policies::change::{ChangeAuthor, change_in_transaction};
use crate::requests::deleted_target;
use crate::store::Tx;
use crate::store::audit::events::EventSubject;
use crate::store::organization::{facts, organizations, resources};
use crate::{Caller, Error, System, resource_access};
use governance::event::EventDetail;
use governance::ids::OrganizationId;
use governance::organization::labels;
use governance::organization::resources::{Cluster, Environment};
use governance::policy::{Change, ChangeSet, ResourceChange};
use governance::reporting::evidence::Evidence;
use governance::wire::policies::ChangeOutcome;
use governance::{Facts, Place, Resources};

/// The result of a change that can need approval.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Saved<T> {
    /// The resource as it is once the change has taken effect.
    pub view: T,
    pub outcome: ChangeOutcome,
}

/// Makes the changes, or opens the request that makes them once it's approved. The caller has passed [`check`].
pub(crate) async fn submit(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    changes: impl IntoIterator<Item = ResourceChange>,
    reason: &ChangeReason,
) -> Result<ChangeOutcome, Error> {
    let set = ChangeSet { changes: changes.into_iter().map(Change::Resource).collect() };
    let facts = facts::load(tx, caller.organization).await?;
    let outcome = change_in_transaction(tx, system, caller, reason, set, facts).await?;
    Ok(outcome.unwrap_or(ChangeOutcome::Done { request: None }))
}

/// Fails with [`Error::Conflict`] for a change that no approval can allow.
#[boxed]
pub(crate) async fn check(
    tx: &Tx,
    organization: OrganizationId,
    change: &ResourceChange,
    facts: &Facts,
) -> Result<(), Error> {
    let before = &facts.resources;
    match change {
        ResourceChange::SaveEnvironment { .. } | ResourceChange::SaveCluster { .. } => {
            let after = change.resources_after(before);
            if let Some(loss) = facts.policies.redirected_promotions(before, &after).first() {
                let message = t!(directory.would_redirect_promotion, policy = loss.policy, target = loss.target);
                return Err(Error::Conflict(message));
            }
            name_reuse::check_policies_preserved(tx, organization, change.place(), before, &after).await
        }
        // Unfreezing, unbinding and changing a gate have approvals of their own.
        ResourceChange::DeleteEnvironment { environment } => {
            if let Some(frozen) = before.environment(*environment).filter(|one| one.freeze.is_some()) {
                return Err(Error::Conflict(t!(directory.frozen, environment = frozen.name)));
            }
            policy_guards::check_unbound(change.place(), facts)?;
            policy_guards::check_unmapped(*environment, before)
        }
        ResourceChange::SetTimeZone { .. } | ResourceChange::SetAccess { .. } => Ok(()),
    }
}

/// Stores a change and records its events. `facts` are those before it.
#[boxed]
pub(crate) async fn write(
    tx: &Tx,
    system: &System,
    author: &ChangeAuthor,
    change: &ResourceChange,
    facts: &Facts,
) -> Result<(), Error> {
    let writer = Writer { tx, system, author, facts, after: change.resources_after(&facts.resources) };
    let find = |id| facts.resources.environment(id).ok_or(Error::NotFound(t!(errors.environment)));
    match change {
        ResourceChange::SaveEnvironment { environment, .. } => {
            writer.save_environment(find(environment.id)?, environment).await
        }
        ResourceChange::DeleteEnvironment { environment } => writer.delete_environment(find(*environment)?).await,
        ResourceChange::SaveCluster { cluster, .. } => {
            let before = facts.resources.cluster(cluster.id).ok_or(Error::NotFound(t!(errors.cluster)))?;
            writer.save_cluster(before, cluster).await
        }
        ResourceChange::SetTimeZone { base, zone } => {
            organizations::set_time_zone(tx, author.organization, *zone).await?;
            let name = organizations::load_view(tx, author.organization).await?.name;
            let change = t!(directory.changed_time_zone, before = base.name(), after = zone.name());
            author.record(tx, t!(subjects.organization, name), EventDetail::OrganizationChanged { change }).await
        }
        ResourceChange::SetAccess { resource, access, .. } => {
            tx.evidence().widen_access(change, facts);
            resource_access::save(tx, author, *resource, access, facts).await
        }
    }
}

struct Writer<'a> {
    tx: &'a Tx,
    system: &'a System,
    author: &'a ChangeAuthor,
    facts: &'a Facts,
    after: Resources,
}

impl Writer<'_> {
    async fn save_environment(&self, before: &Environment, after: &Environment) -> Result<(), Error> {
        let Self { tx, author, .. } = *self;
        let place = Place::Environment(after.id);
        self.note_attributes(place).await?;
        resources::update_environment(tx, after).await?;
        self.store_former_names(place).await?;

        let about = EventSubject::for_environment(after, &self.after);
        if let Some(change) = before.describe_edit(after, &self.after) {
            author.record(tx, about.clone(), EventDetail::EnvironmentChanged { change }).await?;
        }
        if let Some(change) = labels::changes(&before.labels, &after.labels) {
            author.record(tx, about, EventDetail::EnvironmentLabelled { change }).await?;
        }
        Ok(())
    }

    /// Also cancels the environment's open requests.
    async fn delete_environment(&self, environment: &Environment) -> Result<(), Error> {
        let Self { tx, author, facts, .. } = *self;
        let place = Place::Environment(environment.id);
        deleted_target::cancel_requests(tx, author.organization, place, author.actor, author.at).await?;
        resources::keep_inherited_labels(tx, environment, &facts.resources).await?;
        resources::delete_environment(tx, environment.id, author.at).await?;
        let about = EventSubject::for_environment(environment, &facts.resources);
        author.record(tx, about, EventDetail::EnvironmentDeleted).await
    }

    async fn save_cluster(&self, before: &Cluster, after: &Cluster) -> Result<(), Error> {
        let Self { tx, author, .. } = *self;
        let place = Place::Cluster(after.id);
        let about = EventSubject::for_cluster(after);
        let relabelled = labels::changes(&before.labels, &after.labels);
        if after.environment != before.environment || relabelled.is_some() {
            self.note_attributes(place).await?;
        }

        // New labels follow with their own event.
        if let Some(change) = before.describe_edit(after) {
            resources::update_cluster(tx, &Cluster { labels: before.labels.clone(), ..after.clone() }).await?;
            self.store_former_names(place).await?;
            author.record(tx, about.clone(), EventDetail::ClusterChanged { change }).await?;
        }
        if let Some(change) = relabelled {
            resources::update_cluster(tx, after).await?;
            author.record(tx, about, EventDetail::ClusterLabelled { change }).await?;
        }
        Ok(())
    }

    /// Gives the next event a resource's new name and labels, and what they lose.
    async fn note_attributes(&self, place: Place) -> Result<(), Error> {
        let before = self.facts.clone();
        let after = self.after.clone();
        let now = self.author.at;
        let evidence = blocking(move || Evidence::for_resource_change(place, &before, &after, now)).await?;
        self.tx.evidence().prepend_changes(evidence);
        Ok(())
    }

    async fn store_former_names(&self, place: Place) -> Result<(), Error> {
        let organization = self.author.organization;
        let before = &self.facts.resources;
        name_reuse::store_former_names(self.tx, self.system, organization, place, before, &self.after).await
    }
}
