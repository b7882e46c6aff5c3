//! Collects new projects with their environments, teams and service accounts, for the form and the import. The time
//! grows only with their number: names are indexed, and all checks come before the first write.

mod save;

use crate::store::identity::service_accounts::ServiceAccountRecord;
use crate::{System, input};
use governance::ids::ProjectId;
use governance::organization::access_body::{AccessBody, GrantBody};
use governance::organization::grants::{AccessMode, ResourceAccess};
use governance::organization::labels::Labels;
use governance::organization::people::Team;
use governance::organization::resources::{Environment, Project};
use governance::policy::production::preset_counts_as;
use governance::support::names;
use governance::wire::Ref;
use governance::wire::directory::TokenScope;
use governance::{Facts, FieldErrors};
use std::collections::{BTreeMap, BTreeSet};

/// The number of environments that a project can get at once.
const MAX_ENVIRONMENTS: usize = 20;

pub(super) struct Additions<'a> {
    system: &'a System,
    facts: &'a Facts,
    /// The existing and the new ones, by [`names::key`]. Teams of early releases can share a name.
    teams: BTreeMap<String, Vec<Ref>>,
    accounts: BTreeMap<String, Ref>,
    member_names: BTreeSet<String>,
    pub new_teams: Vec<Team>,
    pub new_accounts: Vec<ServiceAccountRecord>,
    projects: Vec<AddedProject>,
    environments: Vec<Environment>,
}

/// Those who get a grant in a new project. It's restricted if it has a team.
#[derive(Clone)]
pub(super) struct Grantees {
    pub team: Option<Ref>,
    pub account: Option<Ref>,
}

struct AddedProject {
    project: Project,
    /// The access as it's stored, and with names for the log. `None` without grantees.
    access: Option<(ResourceAccess, AccessBody)>,
}

impl<'a> Additions<'a> {
    pub fn new(system: &'a System, facts: &'a Facts) -> Self {
        let roster = &facts.roster;
        let mut teams = BTreeMap::<String, Vec<Ref>>::new();
        for team in roster.teams() {
            teams.entry(names::key(&team.name)).or_default().push(Ref::new(team.id.0, &team.name));
        }
        Self {
            system,
            facts,
            teams,
            accounts: roster
                .service_accounts()
                .map(|one| (names::key(&one.name), Ref::new(one.id.0, &one.name)))
                .collect(),
            member_names: roster.members().map(|member| names::key(&member.name)).collect(),
            new_teams: Vec::new(),
            new_accounts: Vec::new(),
            projects: Vec::new(),
            environments: Vec::new(),
        }
    }

    /// Finds or adds both by name. An empty name stands for none. Errors are in `team` and `serviceAccount`.
    pub fn grantees(&mut self, errors: &mut FieldErrors, team: &str, account: &str) -> Grantees {
        let team = (!team.trim().is_empty()).then(|| self.team(errors, team));
        let account = (!account.trim().is_empty()).then(|| self.account(errors, account));
        Grantees { team, account }
    }

    fn team(&mut self, errors: &mut FieldErrors, text: &str) -> Ref {
        let name = input::name(errors, "team", text);
        let found = self.teams.entry(names::key(&name)).or_default();
        if found.is_empty() {
            if name.contains([',', ';']) {
                errors.add("team", t!(project_lists.several_teams, name));
            }
            let team = Team { id: self.system.new_id(), name };
            found.push(Ref::new(team.id.0, &team.name));
            self.new_teams.push(team);
        } else if found.len() > 1 {
            errors.add("team", t!(project_lists.ambiguous_team, name));
        }
        found[0].clone()
    }

    fn account(&mut self, errors: &mut FieldErrors, text: &str) -> Ref {
        let name = input::name(errors, "serviceAccount", text);
        let key = names::key(&name);
        if let Some(known) = self.accounts.get(&key) {
            return known.clone();
        }
        if self.member_names.contains(&key) {
            errors.add("serviceAccount", t!(tokens.name_of_member));
        }
        let account = ServiceAccountRecord {
            id: self.system.new_id(),
            name,
            active: true,
            team: None,
            scopes: BTreeSet::from_iter(TokenScope::PIPELINE_DEFAULTS.iter().copied()).into_iter().collect(),
            created_at: self.system.now(),
        };
        let added = Ref::new(account.id.0, &account.name);
        self.accounts.insert(key, added.clone());
        self.new_accounts.push(account);
        added
    }

    /// The project's names must be valid and free.
    pub fn add_project(&mut self, project: Project, Grantees { team, account }: Grantees) {
        let mut access = ResourceAccess::default();
        let mut named = AccessBody::default();
        if let Some(team) = team {
            access = ResourceAccess::for_team(team.id.into());
            named = AccessBody { mode: AccessMode::Restricted, grants: vec![GrantBody::for_team(team.name)] };
        }
        if let Some(account) = account {
            access = access.with_service_account(account.id.into());
            named.grants.push(GrantBody::for_service_account(account.name));
        }
        let access = (!named.grants.is_empty()).then_some((access, named));
        self.projects.push(AddedProject { project, access });
    }

    /// The project must have none of these names yet. Errors are in `environments`.
    pub fn add_environments(&mut self, errors: &mut FieldErrors, project: ProjectId, texts: &[String]) {
        if texts.len() > MAX_ENVIRONMENTS {
            errors.add("environments", t!(errors.at_most, most = MAX_ENVIRONMENTS));
            return;
        }
        let mut seen = BTreeSet::new();
        for text in texts {
            let mut own = FieldErrors::default();
            let name = input::environment_name(&mut own, "name", text);
            if !seen.insert(names::key(&name)) {
                own.add("name", t!(directory.environment_name_taken));
            }
            for error in own.0 {
                errors.add("environments", format!("`{text}`: {}", error.message));
            }
            let counts_as = preset_counts_as(&name);
            let environment = Environment {
                id: self.system.new_id(),
                project,
                name,
                cluster: None,
                freeze: None,
                aliases: Vec::new(),
                labels: Labels::new(),
                counts_as,
            };
            self.environments.push(environment);
        }
    }
}
