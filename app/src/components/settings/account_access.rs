//! The restricted projects and clusters that a service account can deploy, and the fields that change them.

use std::collections::BTreeSet;

use governance::ids::{MemberId, TeamId};
use governance::organization::grants::Resource;
use governance::support::names;
use governance::wire::directory::EnvironmentView;
use leptos::prelude::*;
use service::resource_access::{self, AccountGrant, RestrictedResource};
use service::{Caller, System};
use words::view;

use crate::AppError;
use crate::components::picker::{PickerKind, ResourceField};
use crate::form::FormHandle;
use crate::kit::{CheckboxGroup, Choice};

/// The values of the field `groups`.
const TEAM_PROJECTS: &str = "team";
const ALL_PROJECTS: &str = "all";

/// Whether an account can request in an environment. A later variant is a better target for an example.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum EnvironmentAccess {
    Refused,
    Open,
    Granted,
}

/// All restricted projects and clusters, with one account's grants.
#[derive(Clone, Debug, Default)]
pub struct AccountAccess(Vec<RestrictedResource>);

impl AccountAccess {
    /// `account` is `None` for a new one.
    pub async fn load(system: &System, caller: &Caller, account: Option<MemberId>) -> Result<Self, AppError> {
        Ok(Self(resource_access::for_account(system, caller, account).await?))
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn granted(&self) -> impl Iterator<Item = &RestrictedResource> {
        self.0.iter().filter(|one| one.grant.is_some())
    }

    fn projects(&self) -> impl Iterator<Item = &RestrictedResource> {
        self.0.iter().filter(|one| one.is_project())
    }

    /// Returns the team's projects in which the account can't request.
    pub fn missing_projects(&self, team: Option<TeamId>) -> impl Iterator<Item = &RestrictedResource> {
        self.projects().filter(move |one| one.grant.is_none() && team.is_some_and(|id| one.teams.contains(&id)))
    }

    /// Returns a function that says whether the account can request in an environment.
    pub fn by_environment(&self) -> impl Fn(&EnvironmentView) -> EnvironmentAccess {
        let grants = std::collections::BTreeMap::from_iter(self.0.iter().map(|one| (one.resource.id(), &one.grant)));
        move |environment| match grants.get(&environment.project.id) {
            None => EnvironmentAccess::Open,
            Some(Some(AccountGrant::Everywhere)) => EnvironmentAccess::Granted,
            Some(Some(AccountGrant::Limited { environments, .. }))
                if environments.iter().any(|one| one.id == environment.id) =>
            {
                EnvironmentAccess::Granted
            }
            Some(_) => EnvironmentAccess::Refused,
        }
    }

    /// Returns the resources that the submitted [`AccountAccessFields`] stand for.
    pub fn parse(
        &self,
        groups: &[String],
        texts: &[String],
        team: Option<TeamId>,
    ) -> Result<BTreeSet<Resource>, AppError> {
        let mut chosen = BTreeSet::new();
        let by_description = names::Index::new(&self.0, |one| one.description.as_str());
        for text in texts {
            let described = by_description.find(text).first().copied();
            let found = described.or_else(|| self.0.iter().find(|one| names::same(&one.slug, text)));
            chosen.insert(found.ok_or_else(|| AppError::invalid().field("access", t!(grants.unknown, text)))?.resource);
        }
        let has = |group: &str| groups.iter().any(|one| one == group);
        if has(ALL_PROJECTS) {
            chosen.extend(self.projects().map(|one| one.resource));
        }
        if has(TEAM_PROJECTS) {
            chosen.extend(self.missing_projects(team).map(|one| one.resource));
        }
        Ok(chosen)
    }
}

/// `team_hint` describes the team's projects, and is `None` if there are none to add. They're preset until the account
/// has a grant.
#[component]
pub fn AccountAccessFields(form: FormHandle, access: AccountAccess, team_hint: Option<String>) -> impl IntoView {
    let stored = Vec::from_iter(access.granted().map(|one| one.description.clone()));
    let preset = if stored.is_empty() { vec![TEAM_PROJECTS.to_owned()] } else { Vec::new() };
    let mut groups =
        Vec::from_iter(team_hint.map(|hint| Choice::new(TEAM_PROJECTS, t!(grants.team_projects)).hint(hint)));
    let count = access.projects().count();
    if count > 1 && access.projects().any(|one| one.grant.is_none()) {
        groups.push(Choice::new(ALL_PROJECTS, t!(grants.all_projects, count)));
    }
    let groups = (!groups.is_empty()).then(|| {
        let selected = form.values("groups", &preset);
        view! { <CheckboxGroup name="groups[]" legend=t!(grants.groups) hint=t!(grants.groups_hint) choices=groups selected /> }
    });
    // Only the user's own changes count, so that a page that was open for long undoes no one else's.
    let hidden = |id: String| view! { <input type="hidden" name="shown[]" value=id /> };
    let shown = Vec::from_iter(access.granted().map(|one| one.resource.id().to_string()));
    let shown = form.values("shown", &shown).into_iter().map(hidden).collect_view();
    let choices = access.0.into_iter().map(|one| Choice::new(one.description.clone(), one.description)).collect();
    let selected = form.values("access", &stored);
    view! {
        {shown}
        {groups}
        <ResourceField form name="access" legend=t!(grants.offered) kind=PickerKind::Resources choices selected />
    }
}
