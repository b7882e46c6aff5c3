//! Compares a list with the organization: what is missing, what differs, and what deserves a warning.

use super::FIELD;
use super::reader::{ProjectList, Row};
use crate::directory::additions::{Additions, Grantees};
use crate::{System, input};
use governance::ids::{ProjectId, TeamId};
use governance::organization::resources::{Environment, Project};
use governance::policy::ResourceChange;
use governance::policy::production::{PRODUCTION, means_production, not_covering, preset_counts_as};
use governance::support::names;
use governance::wire::project_lists::{ImportedEnvironment, ImportedProject, ProjectImport};
use governance::{Facts, FieldErrors, Place};
use std::collections::{BTreeMap, BTreeSet};

/// The environments of a new project for which the list names none.
const USUAL_ENVIRONMENTS: [&str; 2] = [PRODUCTION, "staging"];
/// Further errors, and further names in a warning, are only counted.
const MAX_LISTED: usize = 10;

pub(super) struct Plan<'a> {
    system: &'a System,
    facts: &'a Facts,
    pub additions: Additions<'a>,
    pub result: ProjectImport,
    /// The number of each project's row.
    pub rows: BTreeMap<ProjectId, usize>,
    /// Whether the caller has agreed to the moves. Only then are their teams created, and `moves` filled.
    makes_moves: bool,
    pub moves: Vec<ResourceChange>,
    /// The teams of the new projects, by name.
    teams: BTreeMap<String, TeamId>,
}

impl<'a> Plan<'a> {
    pub fn new(
        list: ProjectList,
        makes_moves: bool,
        system: &'a System,
        facts: &'a Facts,
    ) -> Result<Self, FieldErrors> {
        let resources = &facts.resources;
        let mut projects = BTreeMap::new();
        for project in resources.projects() {
            projects.extend(resources.names(Place::Project(project.id)).map(|name| (names::key(name), project)));
        }
        let mut environments = BTreeMap::<ProjectId, Vec<&Environment>>::new();
        for environment in resources.environments() {
            environments.entry(environment.project).or_default().push(environment);
        }

        let additions = Additions::new(system, facts);
        let mut plan = Self {
            system,
            facts,
            additions,
            result: ProjectImport::default(),
            rows: BTreeMap::new(),
            makes_moves,
            moves: Vec::new(),
            teams: BTreeMap::new(),
        };
        let mut messages = Vec::new();
        for mut row in list.rows {
            let mut seen = BTreeSet::new();
            row.environments.retain(|name| seen.insert(names::key(name)));
            let mut errors = FieldErrors::default();
            match projects.get(&names::key(&row.project)) {
                Some(project) => plan.complete(&mut errors, &row, project, environments.entry(project.id).or_default()),
                None => plan.create(&mut errors, &row),
            }
            for error in errors.0 {
                let column = if error.field == "serviceAccount" { "service account" } else { &error.field };
                messages.push(t!(project_lists.error_in_row, row = row.number, column, message = error.message));
            }
        }
        if !messages.is_empty() {
            return Err(FieldErrors::one(FIELD, abridge(messages, "; ")));
        }
        plan.result.new_teams = plan.additions.new_teams.iter().map(|team| team.name.clone()).collect();
        plan.result.new_service_accounts = plan.additions.new_accounts.iter().map(|one| one.name.clone()).collect();
        plan.result.warnings = plan.warnings(list.ignored_columns);
        Ok(plan)
    }

    fn create(&mut self, errors: &mut FieldErrors, row: &Row) {
        let slug = input::slug(errors, "project", &row.project.to_lowercase());
        let name = if row.name.is_empty() { row.project.clone() } else { input::name(errors, "name", &row.name) };
        let project = Project { id: self.system.new_id(), slug, name, aliases: Vec::new() };
        let grantees = self.additions.grantees(errors, &row.team, &row.service_account);
        self.additions.add_project(project.clone(), grantees.clone());
        self.rows.insert(project.id, row.number);

        let usual = USUAL_ENVIRONMENTS.map(str::to_owned);
        let environments = if row.environments.is_empty() { usual.as_slice() } else { &row.environments };
        let mut imported = self.add_environments(errors, &project, environments);
        let Grantees { team, account } = grantees;
        self.teams.extend(team.iter().map(|team| (team.name.clone(), TeamId(team.id))));
        imported.new = true;
        imported.team = team.map(|team| team.name);
        imported.service_account = account.map(|account| account.name);
        self.result.projects.push(imported);
    }

    /// Adds the environments that an existing project lacks.
    fn complete(&mut self, errors: &mut FieldErrors, row: &Row, project: &Project, existing: &[&Environment]) {
        if let Some(other) = self.rows.insert(project.id, row.number) {
            errors.add("project", t!(project_lists.same_project, other));
        }
        self.result.differences.extend(differences(row, project, existing, self.facts));
        self.plan_move(errors, row, project);
        let exists =
            |name: &str| existing.iter().any(|one| self.facts.resources.is_named(Place::Environment(one.id), name));
        let missing = Vec::from_iter(row.environments.iter().filter(|name| !exists(name)).cloned());
        if !missing.is_empty() {
            let imported = self.add_environments(errors, project, &missing);
            self.result.projects.push(imported);
        }
    }

    /// A project can move if it's restricted to other teams than the list's. An open one would lock out its pipelines.
    fn plan_move(&mut self, errors: &mut FieldErrors, row: &Row, project: &Project) {
        let roster = &self.facts.roster;
        let access = roster.access(project.id.into());
        let has_team = access.unlimited_teams().into_iter().any(|id| names::same(roster.team_name(id), &row.team));
        if row.team.is_empty() || !access.is_restricted() || has_team {
            return;
        }

        self.result.moves.push(t!(project_lists.move_to_team, project = project.slug, team = row.team));
        if self.makes_moves
            && let Some(team) = self.additions.grantees(errors, &row.team, "").team
        {
            self.moves.push(ResourceChange::set_access(project.id.into(), access.moved_to(team.id.into()), roster));
        }
    }

    fn add_environments(&mut self, errors: &mut FieldErrors, project: &Project, names: &[String]) -> ImportedProject {
        self.additions.add_environments(errors, project.id, names);
        let mut imported = ImportedProject::default();
        imported.slug.clone_from(&project.slug);
        imported.name.clone_from(&project.name);
        imported.environments = names
            .iter()
            .map(|name| ImportedEnvironment { name: name.clone(), counts_as: preset_counts_as(name) })
            .collect();
        imported
    }

    fn warnings(&self, ignored_columns: Vec<String>) -> Vec<String> {
        let new_projects = |is_wanted: fn(&ImportedProject) -> bool| {
            let found = self.result.projects.iter().filter(|project| project.new && is_wanted(project));
            list_if_any(found.map(|project| project.slug.clone()).collect())
        };
        let small = self.teams.iter().filter(|(_, id)| self.facts.roster.count_approvers_in([**id]) < 2);
        let small = list_if_any(small.map(|(name, _)| name.clone()).collect());
        let without_production = new_projects(|project| !project.environments.iter().any(is_production));
        let open = new_projects(|project| project.team.is_none());
        let without_pipeline = new_projects(|project| project.team.is_some() && project.service_account.is_none());
        let environments = self.result.projects.iter().flat_map(|project| &project.environments);
        let production =
            BTreeSet::from_iter(environments.filter(|one| is_production(one)).map(|one| one.name.as_str()));
        let missing = production.into_iter().flat_map(|name| not_covering(&self.facts.policies, &[name, PRODUCTION]));
        let missing = list_if_any(BTreeSet::from_iter(missing).into_iter().map(str::to_owned).collect());
        let all = [
            missing.map(|policies| t!(project_lists.not_covered, policies)),
            list_if_any(ignored_columns).map(|columns| t!(project_lists.ignored_columns, columns)),
            without_production.map(|projects| t!(project_lists.no_production, projects)),
            open.map(|projects| t!(project_lists.no_team, projects)),
            small.map(|teams| t!(project_lists.few_approvers, teams)),
            without_pipeline.map(|projects| t!(project_lists.no_pipeline, projects)),
        ];
        all.into_iter().flatten().collect()
    }
}

/// An empty cell says nothing, so it differs from nothing.
fn differences(row: &Row, existing: &Project, environments: &[&Environment], facts: &Facts) -> Vec<String> {
    let Facts { roster, resources, .. } = facts;
    let project = &existing.slug;
    let access = roster.access(existing.id.into());
    let mut found = Vec::new();
    if !row.name.is_empty() && row.name != existing.name {
        found.push(t!(project_lists.other_name, project, name = existing.name, listed = row.name));
    }
    let teams = Vec::from_iter(access.own_teams().into_iter().map(|id| roster.team_name(id)));
    match (row.team.as_str(), teams.as_slice()) {
        ("", _) => {}
        (listed, [only]) if names::same(only, listed) => {}
        (listed, []) => found.push(t!(project_lists.has_no_team, project, listed)),
        (listed, _) => found.push(t!(project_lists.other_team, project, teams = teams.join(", "), listed)),
    }
    let mut accounts = access.service_accounts().into_iter().map(|id| roster.member_name(id));
    if !row.service_account.is_empty() && !accounts.any(|name| names::same(name, &row.service_account)) {
        found.push(t!(project_lists.no_grant, project, listed = row.service_account));
    }
    for Environment { id, name, .. } in environments {
        let is_listed = row.environments.iter().any(|listed| resources.is_named(Place::Environment(*id), listed));
        if !is_listed && !row.environments.is_empty() {
            found.push(t!(project_lists.other_environment, project, name));
        } else if is_listed && preset_counts_as(name).is_some() && resources.counts_as(*id).is_none() {
            found.push(t!(project_lists.not_production, project, name));
        }
    }
    found
}

fn is_production(environment: &ImportedEnvironment) -> bool {
    environment.counts_as.is_some() || means_production(&environment.name)
}

fn list_if_any(names: Vec<String>) -> Option<String> {
    (!names.is_empty()).then(|| abridge(names, ", "))
}

fn abridge(mut texts: Vec<String>, separator: &str) -> String {
    if texts.len() > MAX_LISTED {
        let count = texts.split_off(MAX_LISTED).len();
        texts.push(t!(project_lists.more, count));
    }
    texts.join(separator)
}
