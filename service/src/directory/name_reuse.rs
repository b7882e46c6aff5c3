//! Checks names that pass from one resource to another.
//!
//! Pipelines identify their targets by name. At a guarded target, reusing a freed name must not
//! redirect a pipeline to a resource that lacks a policy of the name's previous holder.

use crate::store::organization::resources::FormerResource;
use crate::store::organization::{facts, resources};
use crate::store::{Tx, policies};
use crate::{Error, System};
use governance::ids::{EnvironmentId, OrganizationId, ProjectId};
use governance::organization::grants::{Resource, ResourceAccess};
use governance::organization::labels;
use governance::organization::resources::{BoundSchedule, Cluster, Environment, Project, Resources};
use governance::{Binding, Mode, Place, Policy, PolicySet, Roster, Timestamp};

/// Checks that a project, environment or cluster that gets a previously used name is covered by the policies that
/// protected the previous holder. `after` has the resources with the change applied.
///
/// Fails with [`Error::Conflict`] if one of those policies wouldn't apply.
pub async fn check_policies_preserved(
    tx: &Tx,
    organization: OrganizationId,
    place: Place,
    before: &Resources,
    after: &Resources,
) -> Result<(), Error> {
    check_with_access(tx, organization, place, before, after, None).await
}

/// Like [`check_policies_preserved`], with the access of a new project, which isn't stored yet.
pub async fn check_with_access(
    tx: &Tx,
    organization: OrganizationId,
    place: Place,
    before: &Resources,
    after: &Resources,
    new_access: Option<(Resource, ResourceAccess)>,
) -> Result<(), Error> {
    let new_names: Vec<&str> = after.names(place).filter(|name| !before.is_named(place, name)).collect();
    if new_names.is_empty() {
        return Ok(());
    }
    let set = facts::policy_set(tx, organization).await?;
    if !set.has_guarded_targets() {
        return Ok(());
    }
    let roster = &facts::roster(tx, organization).await?;
    let change = NameChange { tx, organization, policy_set: &set, roster, new_access, before, after };
    match place {
        Place::Organization => Ok(()),
        Place::Project(id) => change.check_project(id, &new_names).await,
        Place::Environment(id) => change.check_environment(id, &new_names).await,
        Place::Cluster(_) => change.check_cluster(place, &new_names).await,
    }
}

/// Stores the names that a changed project, environment or cluster gave up, with a snapshot of the resource, for
/// [`check_policies_preserved`].
pub async fn store_former_names(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    place: Place,
    before: &Resources,
    after: &Resources,
) -> Result<(), Error> {
    let released = before.names(place).filter(|name| !after.is_named(place, name));
    let names: Vec<String> = released.map(str::to_owned).collect();
    if names.is_empty() {
        return Ok(());
    }
    let row = system.new_id();
    let until = system.now();
    let labels = before.all_labels(place);
    match place {
        Place::Organization => {}
        Place::Project(id) => {
            if let Some(project) = before.project(id) {
                let former = FormerResource { resource: project.clone(), names, until };
                resources::insert_former_project(tx, organization, row, &former).await?;
            }
        }
        Place::Environment(id) => {
            if let Some(environment) = before.environment(id) {
                let former = FormerResource { resource: Environment { labels, ..environment.clone() }, names, until };
                resources::insert_former_environment(tx, organization, row, &former).await?;
            }
        }
        Place::Cluster(id) => {
            if let Some(cluster) = before.cluster(id) {
                let former = FormerResource { resource: cluster.clone(), names, until };
                resources::insert_former_cluster(tx, organization, row, &former).await?;
            }
        }
    }
    Ok(())
}

/// A directory change that gives a resource new names, with the policies to check it against.
struct NameChange<'a> {
    tx: &'a Tx,
    organization: OrganizationId,
    policy_set: &'a PolicySet,
    roster: &'a Roster,
    new_access: Option<(Resource, ResourceAccess)>,
    before: &'a Resources,
    after: &'a Resources,
}

/// The previous holder of a name, with the resources as they were then.
struct FormerHolder {
    place: Place,
    resources: Resources,
    /// The time at which the resource gave up the name.
    until: Timestamp,
}

impl NameChange<'_> {
    async fn check_cluster(&self, new_holder: Place, new_names: &[&str]) -> Result<(), Error> {
        let former = resources::former_clusters(self.tx, self.organization).await?;
        for name in new_names {
            // Checking the last holder is enough, because it was checked against the holders before it.
            let Some(last) = former.iter().find(|former| former.had_name(name)) else { continue };
            let place = Place::Cluster(last.resource.id);
            let gate = self.after.gate(last.resource.id).cloned();
            let resources = self.after.clone().with_cluster(Cluster { gate, ..last.resource.clone() });
            self.check_against_holder(&FormerHolder { place, resources, until: last.until }, name, new_holder).await?;
        }
        Ok(())
    }

    async fn check_environment(&self, id: EnvironmentId, new_names: &[&str]) -> Result<(), Error> {
        let Some(environment) = self.after.environment(id) else { return Ok(()) };
        let former = resources::former_environments(self.tx, environment.project).await?;
        for name in new_names {
            let Some(last) = former.iter().find(|former| former.had_name(name)) else { continue };
            self.check_against_holder(&self.former_environment_holder(last), name, Place::Environment(id)).await?;
        }
        let projects = resources::former_projects(self.tx, self.organization).await?;
        let project_names: Vec<&str> = self.after.names(Place::Project(environment.project)).collect();
        self.check_against_former_projects(&projects, &project_names, environment, new_names).await
    }

    /// Checks a project's new names. Also checks its environments, because pipelines address them by project name.
    async fn check_project(&self, id: ProjectId, new_names: &[&str]) -> Result<(), Error> {
        let projects = resources::former_projects(self.tx, self.organization).await?;
        for name in new_names {
            let Some(last) = projects.iter().find(|former| former.had_name(name)) else { continue };
            // Skip deleted projects, because deleting a project ends its bindings.
            if self.after.project(last.resource.id).is_some() {
                let place = Place::Project(last.resource.id);
                let holder = FormerHolder { place, resources: self.after.clone(), until: last.until };
                self.check_against_holder(&holder, name, Place::Project(id)).await?;
            }
        }
        for environment in self.after.environments() {
            if environment.project == id {
                let names: Vec<&str> = self.after.names(Place::Environment(environment.id)).collect();
                self.check_against_former_projects(&projects, new_names, environment, &names).await?;
            }
        }
        Ok(())
    }

    /// Checks an environment against the same-named environments of other projects that once had one of
    /// `project_names`. Every holder is checked, not only the last: environments created after their project gave up
    /// the name were never checked against earlier holders.
    async fn check_against_former_projects(
        &self,
        projects: &[FormerResource<Project>],
        project_names: &[&str],
        new_holder: &Environment,
        names: &[&str],
    ) -> Result<(), Error> {
        for project in projects {
            let id = project.resource.id;
            let Some(project_names) = project_names.iter().find(|project_names| project.had_name(project_names)) else {
                continue;
            };
            if id == new_holder.project {
                continue;
            }
            let mut candidates = resources::former_environments(self.tx, id).await?;
            for environment in self.after.environments() {
                if environment.project == id {
                    let place = Place::Environment(environment.id);
                    let names = self.after.names(place).map(str::to_owned).collect();
                    let labels = self.after.all_labels(place);
                    candidates.push(FormerResource {
                        resource: Environment { labels, ..environment.clone() },
                        names,
                        until: project.until,
                    });
                }
            }
            for environment in &candidates {
                let Some(name) = names.iter().find(|name| environment.had_name(name)) else { continue };
                let holder = self.former_environment_holder(environment);
                self.check_against_holder(
                    &holder,
                    &format!("{project_names} / {name}"),
                    Place::Environment(new_holder.id),
                )
                .await?;
            }
        }
        Ok(())
    }

    fn former_environment_holder(&self, former: &FormerResource<Environment>) -> FormerHolder {
        let place = Place::Environment(former.resource.id);
        // A schedule still lists its bindings to a deleted project, although they have ended.
        let live = |bound: &BoundSchedule| BoundSchedule { bindings: bound.live_bindings(self.after), ..bound.clone() };
        let resources = self.after.clone().with_schedules(self.after.schedules().iter().map(live).collect());
        FormerHolder { place, resources: resources.with_environment(former.resource.clone()), until: former.until }
    }

    async fn check_against_holder(
        &self,
        former_holder: &FormerHolder,
        name: &str,
        new_holder: Place,
    ) -> Result<(), Error> {
        let kind = new_holder.scope();
        let labels = former_holder.resources.labels(former_holder.place);
        if !labels.is_empty() {
            let labelled = self.after.clone().with_labels(new_holder, labels.clone());
            if let Some(loss) = self.policy_set.coverage_losses(&labelled, self.after).first() {
                return Err(Error::Conflict(t!(
                    directory.earlier_by_labels,
                    policy = loss.policy,
                    kind,
                    name,
                    labels = labels::texts(labels).join(", ")
                )));
            }
        }
        // Ignore bindings created after the former holder gave up the name, because they never applied under it.
        let bindings = policies::bindings_created_until(self.tx, self.organization, former_holder.until).await?;
        let former_policies = PolicySet { bindings, ..self.policy_set.clone() };
        let former = (former_holder.place, &former_holder.resources);
        if let Some(schedule) = former_policies.schedule_lost_by_moved_name(former, (new_holder, self.after)) {
            return Err(Error::Conflict(t!(schedules.earlier_name, schedule, kind, name)));
        }
        if let Some(policy) = former_policies.loss_from_moved_name(former, self.policy_set, (new_holder, self.after)) {
            let advice = self.advice(&former_policies, policy, former_holder, new_holder);
            let message = t!(directory.earlier_protected, policy = policy.template.name, kind, name, advice);
            return Err(Error::Conflict(message));
        }

        let access = |resource| match &self.new_access {
            Some((new, access)) if *new == resource => access.clone(),
            _ => self.roster.access(resource),
        };
        if let Some(policy) = former_policies.loosened_by_moved_name(former, (new_holder, self.after), access) {
            return Err(Error::Conflict(t!(directory.earlier_restricted, policy = policy.template.name, kind, name)));
        }
        Ok(())
    }

    /// Returns the name that the former holder counted as, and the resources in which the new one does, too.
    fn counting_like(&self, former: &FormerHolder, new_holder: Place) -> Option<(String, Resources)> {
        match (former.place, new_holder) {
            (Place::Cluster(old), Place::Cluster(new)) => {
                let name = former.resources.cluster(old)?.environment.clone()?;
                let cluster = Cluster { environment: Some(name.clone()), ..self.after.cluster(new)?.clone() };
                Some((name, self.after.clone().with_cluster(cluster)))
            }
            (Place::Environment(old), Place::Environment(new)) => {
                let name = former.resources.counts_as(old)?.to_owned();
                Some((name.clone(), self.after.clone().with_counts_as(new, Some(name))))
            }
            _ => None,
        }
    }

    /// Returns advice on how to make `policy` apply to the name's new holder too.
    fn advice(
        &self,
        former_policies: &PolicySet,
        policy: &Policy,
        former_holder: &FormerHolder,
        new_holder: Place,
    ) -> String {
        let former_resources = &former_holder.resources;
        if let Some((environment, counting)) = self.counting_like(former_holder, new_holder) {
            let lost = former_policies.loss_from_moved_name(
                (former_holder.place, former_resources),
                self.policy_set,
                (new_holder, &counting),
            );
            if lost.is_none_or(|other| other.id != policy.id) {
                return t!(directory.advice_count_as, environment);
            }
        }
        let target = former_holder.place.target(former_resources);
        let enforced = |binding: &&Binding| binding.mode == Mode::Enforce;
        let mut bindings = former_policies.bindings_of(policy.id).filter(enforced).map(|binding| binding.place);
        let bound = bindings.find(|place| place.contains_target(&target, former_resources));
        let other = t!(directory.advice_change_policy).to_owned();
        let Some(bound) = bound else { return other };
        let bound_name = bound.name(self.after);
        let new_place = match (bound, new_holder) {
            (Place::Cluster(cluster), Place::Environment(_)) => {
                let hosted = self.after.cluster_of(&new_holder.target(self.after)) == Some(cluster);
                return if hosted { other } else { t!(directory.advice_run_on, cluster = bound_name) };
            }
            (Place::Project(_), Place::Environment(id)) => {
                self.after.environment(id).map(|environment| Place::Project(environment.project))
            }
            _ => Some(new_holder).filter(|new_holder| new_holder.scope() == bound.scope()),
        };
        let bound_here = |new_place: &Place| {
            self.policy_set.bindings_of(policy.id).filter(enforced).any(|binding| binding.place == *new_place)
        };
        match new_place.filter(|new_place| !bound_here(new_place)) {
            None => other,
            Some(new_place) if self.before.names(new_place).next().is_some() => {
                t!(directory.advice_bind, new = new_place.name(self.before), old = bound_name)
            }
            Some(_) => t!(directory.advice_other_name, old = bound_name),
        }
    }
}
