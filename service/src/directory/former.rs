//! Checks names that pass from one resource to another.
//!
//! Pipelines identify their targets by name. If policy changes are protected, reusing a freed name must not redirect a
//! pipeline to a resource that lacks a policy of the name's previous holder.

use crate::store::resources::Former;
use crate::store::{Tx, facts, policies, resources};
use crate::{Caller, Error, System};
use governance::ids::{EnvironmentId, ProjectId};
use governance::resources::{Cluster, Directory, Environment, Project};
use governance::{Action, Binding, Mode, Place, Policy, PolicySet, Timestamp, labels};

/// Checks that a project, environment or cluster that gets a previously used name is covered by the policies that
/// protected the previous holder. `after` is the directory with the change applied.
///
/// Fails with [`Error::Conflict`] if one of those policies wouldn't apply.
pub async fn keeps_policies(
    tx: &Tx,
    caller: &Caller,
    place: Place,
    before: &Directory,
    after: &Directory,
) -> Result<(), Error> {
    let new: Vec<&str> = after.names(place).filter(|name| !before.is_named(place, name)).collect();
    if new.is_empty() {
        return Ok(());
    }
    let set = facts::policy_set(tx, caller.organization).await?;
    if !set.policies.iter().any(|policy| policy.template.protects(Action::EnvironmentPolicyUpdate)) {
        return Ok(());
    }
    let change = NameChange { tx, caller, set: &set, before, after };
    match place {
        Place::Organization => Ok(()),
        Place::Project(id) => change.to_project(id, &new).await,
        Place::Environment(id) => change.to_environment(id, &new).await,
        Place::Cluster(_) => change.to_cluster(place, &new).await,
    }
}

/// Stores the names that a changed project, environment or cluster gave up, with a snapshot of the resource, for
/// [`check_policies_preserved`].
pub async fn keep_names(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    place: Place,
    before: &Directory,
    after: &Directory,
) -> Result<(), Error> {
    let given_up = before.names(place).filter(|name| !after.is_named(place, name));
    let names: Vec<String> = given_up.map(str::to_owned).collect();
    if names.is_empty() {
        return Ok(());
    }
    let (organization, row, until) = (caller.organization, system.new_id(), system.now());
    let labels = before.all_labels(place);
    match place {
        Place::Organization => {}
        Place::Project(id) => {
            if let Some(project) = before.project(id) {
                let former = Former { resource: project.clone(), names, labels, until };
                resources::insert_former_project(tx, organization, row, &former).await?;
            }
        }
        Place::Environment(id) => {
            if let Some(environment) = before.environment(id) {
                let former = Former { resource: environment.clone(), names, labels, until };
                resources::insert_former_environment(tx, organization, row, &former).await?;
            }
        }
        Place::Cluster(id) => {
            if let Some(cluster) = before.cluster(id) {
                let former = Former { resource: cluster.clone(), names, labels, until };
                resources::insert_former_cluster(tx, organization, row, &former).await?;
            }
        }
    }
    Ok(())
}

/// A directory change that gives a resource new names, with the policies to check it against.
struct NameChange<'a> {
    tx: &'a Tx,
    caller: &'a Caller,
    set: &'a PolicySet,
    before: &'a Directory,
    after: &'a Directory,
}

/// The previous holder of a name, with a directory that contains the resource as it was then.
struct FormerHolder {
    place: Place,
    directory: Directory,
    /// The time at which the resource gave up the name.
    until: Timestamp,
}

impl NameChange<'_> {
    async fn to_cluster(&self, next: Place, new: &[&str]) -> Result<(), Error> {
        let former = resources::former_clusters(self.tx, self.caller.organization).await?;
        for name in new {
            // Checking the last holder is enough, because it was checked against the holders before it.
            let Some(last) = former.iter().find(|former| former.had(name)) else { continue };
            let place = Place::Cluster(last.resource.id);
            let directory = self.after.clone().with_cluster(last.resource.clone());
            let directory = directory.with_labels(place, last.labels.clone());
            self.check(&FormerHolder { place, directory, until: last.until }, name, next).await?;
        }
        Ok(())
    }

    async fn to_environment(&self, id: EnvironmentId, new: &[&str]) -> Result<(), Error> {
        let Some(environment) = self.after.environment(id) else { return Ok(()) };
        let former = resources::former_environments(self.tx, environment.project).await?;
        for name in new {
            let Some(last) = former.iter().find(|former| former.had(name)) else { continue };
            self.check(&self.environment(last), name, Place::Environment(id)).await?;
        }
        let projects = resources::former_projects(self.tx, self.caller.organization).await?;
        let called: Vec<&str> = self.after.names(Place::Project(environment.project)).collect();
        self.within_projects(&projects, &called, environment, new).await
    }

    /// Checks a project's new names. Also checks its environments, because pipelines address them by project name.
    async fn to_project(&self, id: ProjectId, new: &[&str]) -> Result<(), Error> {
        let projects = resources::former_projects(self.tx, self.caller.organization).await?;
        for name in new {
            let Some(last) = projects.iter().find(|former| former.had(name)) else { continue };
            // Skip deleted projects, because deleting a project ends its bindings.
            if self.after.project(last.resource.id).is_some() {
                let place = Place::Project(last.resource.id);
                let holder = FormerHolder { place, directory: self.after.clone(), until: last.until };
                self.check(&holder, name, Place::Project(id)).await?;
            }
        }
        for environment in self.after.environments() {
            if environment.project == id {
                let names: Vec<&str> = self.after.names(Place::Environment(environment.id)).collect();
                self.within_projects(&projects, new, environment, &names).await?;
            }
        }
        Ok(())
    }

    /// Checks an environment against the same-named environments of other projects that once had one of
    /// `project_names`. Every holder is checked, not only the last: environments created after their project gave up
    /// the name were never checked against earlier holders.
    async fn within_projects(
        &self,
        projects: &[Former<Project>],
        called: &[&str],
        next: &Environment,
        names: &[&str],
    ) -> Result<(), Error> {
        for project in projects {
            let id = project.resource.id;
            let Some(called) = called.iter().find(|called| project.had(called)) else { continue };
            if id == next.project || self.after.project(id).is_none() {
                continue;
            }
            let mut all = resources::former_environments(self.tx, id).await?;
            for environment in self.after.environments() {
                if environment.project == id {
                    let place = Place::Environment(environment.id);
                    let names = self.after.names(place).map(str::to_owned).collect();
                    let labels = self.after.all_labels(place);
                    all.push(Former { resource: environment.clone(), names, labels, until: project.until });
                }
            }
            for environment in &all {
                let Some(name) = names.iter().find(|name| environment.had(name)) else { continue };
                let holder = self.environment(environment);
                self.check(&holder, &format!("{called} / {name}"), Place::Environment(next.id)).await?;
            }
        }
        Ok(())
    }

    fn environment(&self, former: &Former<Environment>) -> FormerHolder {
        let place = Place::Environment(former.resource.id);
        let directory = self.after.clone().with_environment(former.resource.clone());
        FormerHolder { place, directory: directory.with_labels(place, former.labels.clone()), until: former.until }
    }

    async fn check(&self, earlier: &FormerHolder, name: &str, next: Place) -> Result<(), Error> {
        let kind = next.scope();
        let labels = earlier.directory.labels(earlier.place);
        if !labels.is_empty() {
            let labelled = self.after.clone().with_labels(next, labels.clone());
            if let Some(loss) = self.set.lost(&labelled, self.after).first() {
                return Err(Error::Conflict(t!(
                    directory.earlier_by_labels,
                    policy = loss.policy,
                    kind,
                    name,
                    labels = labels::texts(labels).join(", ")
                )));
            }
        }
        // Bindings created later never protected the resource under this name.
        let bindings = policies::bindings_made_by(self.tx, self.caller.organization, earlier.until).await?;
        let then = PolicySet { policies: self.set.policies.clone(), bindings };
        match then.lost_by_name((earlier.place, &earlier.directory), self.set, (next, self.after)) {
            None => Ok(()),
            Some(policy) => Err(Error::Conflict(t!(
                directory.earlier_protected,
                policy = policy.template.name,
                kind,
                name,
                advice = self.advice(&then, policy, earlier, next)
            ))),
        }
    }

    /// Returns advice on how to make `policy` apply to the name's new holder too.
    fn advice(&self, then: &PolicySet, policy: &Policy, earlier: &FormerHolder, next: Place) -> String {
        let was = &earlier.directory;
        if let (Place::Cluster(old), Place::Cluster(new)) = (earlier.place, next)
            && let Some(environment) = was.cluster(old).and_then(|cluster| cluster.environment.clone())
            && let Some(cluster) = self.after.cluster(new)
        {
            let says = t!(directory.advice_count_as, environment);
            let counting = Cluster { environment: Some(environment), ..cluster.clone() };
            let counting = self.after.clone().with_cluster(counting);
            let lost = then.lost_by_name((earlier.place, was), self.set, (next, &counting));
            if lost.is_none_or(|other| other.id != policy.id) {
                return says;
            }
        }
        let target = earlier.place.target(was);
        let enforced = |binding: &&Binding| binding.mode == Mode::Enforce;
        let mut bindings = then.bindings_of(policy.id).filter(enforced).map(|binding| binding.place);
        let bound = bindings.find(|place| place.holds(&target, was));
        let other = t!(directory.advice_change_policy).to_owned();
        let Some(bound) = bound else { return other };
        let there = bound.name(self.after);
        let here = match (bound, next) {
            (Place::Cluster(cluster), Place::Environment(_)) => {
                let hosted = self.after.cluster_of(&next.target(self.after)) == Some(cluster);
                return if hosted { other } else { t!(directory.advice_run_on, cluster = there) };
            }
            (Place::Project(_), Place::Environment(id)) => {
                self.after.environment(id).map(|environment| Place::Project(environment.project))
            }
            _ => Some(next).filter(|next| next.scope() == bound.scope()),
        };
        let bound_here =
            |here: &Place| self.set.bindings_of(policy.id).filter(enforced).any(|binding| binding.place == *here);
        match here.filter(|here| !bound_here(here)) {
            None => other,
            Some(here) if self.before.names(here).next().is_some() => {
                t!(directory.advice_bind, new = here.name(self.before), old = there)
            }
            Some(_) => t!(directory.advice_other_name, old = there),
        }
    }
}
