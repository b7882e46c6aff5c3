//! Checks and stores additions, with the permissions, guards and events of the single operations.

use super::{AddedProject, Additions};
use crate::directory::name_reuse;
use crate::store::audit::events;
use crate::store::audit::events::EventSubject;
use crate::store::organization::resources;
use crate::store::{self, MAX_ROWS_PER_STATEMENT, Tx};
use crate::{Caller, Error, service_accounts};
use governance::event::EventDetail;
use governance::ids::ProjectId;
use governance::organization::access_body::AccessBody;
use governance::organization::resources::Resources;
use governance::support::names;
use governance::wire::directory::TokenScope;
use governance::{Permission, Place};
use std::collections::BTreeSet;

/// A project that would take a former name past a protected policy.
pub(in crate::directory) struct ReusedName {
    pub project: ProjectId,
    pub message: String,
}

impl Additions<'_> {
    /// Returns the resources with the additions. The caller has `resources.manage`.
    pub async fn check(&self, tx: &Tx, caller: &Caller) -> Result<Result<Resources, ReusedName>, Error> {
        if !self.new_teams.is_empty() {
            tx.authorize(caller, Permission::MembersManage).await?;
        }
        if !self.new_accounts.is_empty() {
            service_accounts::authorize(tx, caller).await?;
            service_accounts::check_can_grant_scopes(caller, &TokenScope::PIPELINE_DEFAULTS, &self.facts.roster)?;
        }
        let after = self.resources();
        let former = resources::former_projects(tx, caller.organization).await?;
        let former_names = former.iter().flat_map(|one| &one.names).map(|name| names::key(name)).collect();
        for (project, place) in self.possible_reuses(&former_names, &after) {
            let added = self.projects.iter().find(|added| added.project.id == project);
            let access = added.and_then(|added| Some((project.into(), added.access.as_ref()?.0.clone())));
            let before = &self.facts.resources;
            match name_reuse::check_with_access(tx, caller.organization, place, before, &after, access).await {
                Err(Error::Conflict(message)) => return Ok(Err(ReusedName { project, message })),
                other => other?,
            }
        }
        Ok(Ok(after))
    }

    fn resources(&self) -> Resources {
        let mut resources = self.facts.resources.clone();
        for AddedProject { project, .. } in &self.projects {
            resources = resources.with_project(project.clone());
        }
        for environment in &self.environments {
            resources = resources.with_environment(environment.clone());
        }
        resources
    }

    /// The check of a new project includes its environments, and finds nothing if no project had its names.
    fn possible_reuses(&self, former_names: &BTreeSet<String>, after: &Resources) -> Vec<(ProjectId, Place)> {
        let projects = self.projects.iter().map(|added| (added.project.id, Place::Project(added.project.id)));
        let projects =
            projects.filter(|(_, place)| after.names(*place).any(|name| former_names.contains(&names::key(name))));
        let environments = self.environments.iter().map(|one| (one.project, Place::Environment(one.id)));
        projects.chain(environments.filter(|(project, _)| self.facts.resources.project(*project).is_some())).collect()
    }

    /// `after` is the result of [`Self::check`].
    pub async fn save(&self, tx: &Tx, caller: &Caller, after: &Resources) -> Result<(), Error> {
        let organization = caller.organization;
        let mut new_events = Vec::new();
        let mut evidence = Vec::new();
        let mut log = |about: EventSubject, detail| {
            new_events.push(about.into_event(caller.actor(), detail, self.system.now()));
            evidence.push(std::mem::take(&mut *tx.evidence()));
        };
        store::organization::teams::insert_many(tx, organization, &self.new_teams).await?;
        for team in &self.new_teams {
            tx.evidence().save_team(team.id, &team.name);
            log(t!(subjects.team, name = team.name).into(), EventDetail::TeamCreated);
        }
        store::identity::service_accounts::insert_many(tx, organization, &self.new_accounts).await?;
        for account in &self.new_accounts {
            tx.evidence().save_member(account.id, &account.name, account.active);
            let scopes = account.scopes.iter().map(|scope| scope.key().to_owned()).collect();
            log(
                t!(subjects.service_account, name = account.name).into(),
                EventDetail::ServiceAccountCreated { scopes },
            );
        }

        let rows = Vec::from_iter(
            self.projects.iter().map(|one| (&one.project, one.access.as_ref().map(|(access, _)| access))),
        );
        resources::insert_projects(tx, organization, &rows).await?;
        for AddedProject { project, access } in &self.projects {
            log(EventSubject::for_project(project), EventDetail::ProjectCreated);
            if let Some((access, named)) = access {
                tx.evidence().set_access(project.id.into(), access);
                let change = AccessBody::default().describe_change_to(named);
                log(EventSubject::for_project(project), EventDetail::OrganizationChanged { change });
            }
        }

        resources::insert_environments(tx, organization, &self.environments).await?;
        for environment in &self.environments {
            tx.evidence().set_attributes(Place::Environment(environment.id), after);
            log(EventSubject::for_environment(environment, after), EventDetail::EnvironmentCreated);
        }

        for (chunk, evidence) in new_events.chunks(MAX_ROWS_PER_STATEMENT).zip(evidence.chunks(MAX_ROWS_PER_STATEMENT))
        {
            events::append_with_evidence(tx, organization, chunk, evidence.to_vec()).await?;
        }
        Ok(())
    }
}
