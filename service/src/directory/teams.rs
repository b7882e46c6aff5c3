//! Operations on teams. A policy that names a deleted team is reported as unsatisfiable wherever it's shown.

use super::{begin_read, impact, views};
use crate::accounts::providers::ProviderManagedFields;
use crate::store::Tx;
use crate::store::audit::events;
use crate::store::database::idempotency::{Idempotency, find_created, record_created, retry_on_conflict};
use crate::store::organization::{facts, members, teams};
use crate::{Caller, Error, System, input};
use governance::event::EventDetail;
use governance::ids::{MemberId, TeamId};
use governance::organization::people::{Roster, Team};
use governance::payloads::payload::Digest;
use governance::support::names::sort_key;
use governance::wire::Ref;
use governance::wire::directory::{TeamBody, TeamView};
use governance::{FieldError, FieldErrors, Permission};
use std::collections::BTreeSet;

/// Returns all teams with their members, sorted by name.
#[operation]
pub async fn list(system: &System, caller: &Caller) -> Result<Vec<TeamView>, Error> {
    let tx = begin_read(system, caller).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let mut teams: Vec<_> = roster.teams().map(|team| view(team, &roster)).collect();
    teams.sort_by_cached_key(|team| sort_key(&team.name));
    Ok(teams)
}

const MAX_SUMMARY_MEMBERS: usize = 4;

/// A row of the team list page.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TeamSummary {
    pub id: TeamId,
    pub name: String,
    /// The names of the first few members, including deactivated ones.
    pub first_members: Vec<String>,
    /// The number of members beyond `first_members`.
    pub other_members: usize,
}

/// Returns all teams with a few members each, sorted by name. Unlike [`list`], its cost doesn't grow with team size.
#[operation]
pub async fn summaries(system: &System, caller: &Caller) -> Result<Vec<TeamSummary>, Error> {
    let tx = begin_read(system, caller).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let summary = |team: &Team| {
        let members = roster.all_in_team_by_name(team.id);
        TeamSummary {
            id: team.id,
            name: team.name.clone(),
            first_members: members
                .iter()
                .take(MAX_SUMMARY_MEMBERS)
                .map(|id| roster.member_name(*id).to_owned())
                .collect(),
            other_members: members.len().saturating_sub(MAX_SUMMARY_MEMBERS),
        }
    };
    let mut teams: Vec<_> = roster.teams().map(summary).collect();
    teams.sort_by_cached_key(|team| sort_key(&team.name));
    Ok(teams)
}

/// Returns the teams for a picker, sorted by name. Faster than [`list`], which includes their members.
#[operation]
pub async fn choices(system: &System, caller: &Caller) -> Result<Vec<Ref>, Error> {
    let tx = begin_read(system, caller).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    Ok(views::sort_by_name(roster.teams().map(|team| Ref::new(team.id.0, &team.name))))
}

#[operation]
pub async fn show(system: &System, caller: &Caller, id: TeamId) -> Result<TeamView, Error> {
    let tx = begin_read(system, caller).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    roster.team(id).map(|team| view(team, &roster)).ok_or(Error::NotFound(t!(errors.team)))
}

#[operation]
pub async fn create(
    system: &System,
    caller: &Caller,
    body: TeamBody,
    key: Option<&Idempotency>,
) -> Result<TeamView, Error> {
    retry_on_conflict(key, || async {
        let body = body.clone();
        let tx = system.store.write_as(caller).await?;
        tx.authorize(caller, Permission::MembersManage).await?;
        let roster = facts::roster(&tx, caller.organization).await?;
        if let Some(id) = find_created(&tx, caller, key).await? {
            let team = roster.team(TeamId(id)).ok_or(Error::NotFound(t!(errors.team)))?;
            return Ok(view(team, &roster));
        }
        let (team, member_ids) = insert_team(&tx, system, caller, body, &roster).await?;
        record_created(&tx, caller, key, team.id.0, system.now()).await?;
        tx.commit().await?;
        Ok(views::team_view(team.id, &team.name, member_ids, &roster))
    })
    .await
}

/// Creates the named teams that don't exist yet, with the caller as their first member. The transaction must hold the
/// organization's lock. Validation errors are reported under the field `newTeams`.
pub(crate) async fn create_missing(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    new_teams: &[String],
) -> Result<(), Error> {
    for name in new_teams {
        let roster = facts::roster(tx, caller.organization).await?;
        if roster.find_team(name).is_some() {
            continue;
        }
        tx.authorize(caller, Permission::MembersManage).await?;
        // The team starts empty if the caller is a service account, which can't be in a team.
        let members = roster.member(caller.member).map(|member| member.id.to_string()).into_iter().collect();
        let body = TeamBody { name: name.clone(), members };
        insert_team(tx, system, caller, body, &roster).await.map_err(|error| match error {
            Error::Invalid(errors) => {
                let errors = errors.0.into_iter().map(|error| FieldError { field: "newTeams".to_owned(), ..error });
                Error::Invalid(FieldErrors(errors.collect()))
            }
            other => other,
        })?;
    }
    Ok(())
}

/// Inserts a team and its members, and records the events.
async fn insert_team(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    body: TeamBody,
    roster: &Roster,
) -> Result<(Team, BTreeSet<MemberId>), Error> {
    let id = system.new_id();
    let (team, member_ids) = validate(id, body, roster)?;
    teams::insert(tx, caller.organization, &team).await?;
    events::record(tx, system, caller, t!(subjects.team, name = team.name), EventDetail::TeamCreated).await?;
    if !member_ids.is_empty() {
        members::add_to_team(tx, id, member_ids.iter().copied()).await?;
        let change =
            t!(directory.added_to_team, names = format_member_names(member_ids.iter(), roster), team = team.name);
        events::record(tx, system, caller, t!(subjects.team, name = team.name), EventDetail::TeamChanged { change })
            .await?;
    }
    Ok((team, member_ids))
}

/// Updates a team's name and members. Can fail with [`Error::Unconfirmed`].
#[operation]
pub async fn update(
    system: &System,
    caller: &Caller,
    id: TeamId,
    body: TeamBody,
    confirmed: Option<Digest>,
) -> Result<TeamView, Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::MembersManage).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let before = roster.team(id).ok_or(Error::NotFound(t!(errors.team)))?;
    let (after, member_ids) = validate(id, body, &roster)?;
    let current_ids: BTreeSet<MemberId> = roster.all_in_team(id).iter().copied().collect();
    let joining: Vec<_> = member_ids.difference(&current_ids).copied().collect();
    let leaving: Vec<_> = current_ids.difference(&member_ids).copied().collect();
    ProviderManagedFields::for_organization(&tx, system, caller.organization).await?.check_team_change(
        id,
        joining.iter().chain(&leaving),
        &roster,
    )?;
    let mut changes = Vec::new();
    if before.name != after.name {
        changes.push(t!(directory.renamed_team, before = before.name, after = after.name));
    }
    if !joining.is_empty() {
        changes.push(t!(directory.added_to_team, names = format_member_names(&joining, &roster), team = after.name));
    }
    if !leaving.is_empty() {
        changes.push(t!(
            directory.removed_from_team,
            names = format_member_names(&leaving, &roster),
            team = after.name
        ));
    }
    impact::require_confirmation(
        &tx,
        system,
        caller,
        (&roster, &roster_with_team_members(id, &member_ids, &roster)),
        confirmed,
    )
    .await?;
    if !changes.is_empty() {
        teams::rename(&tx, id, &after.name).await?;
        members::add_to_team(&tx, id, joining).await?;
        members::remove_from_team(&tx, id, leaving).await?;
        let detail = EventDetail::TeamChanged { change: changes.join("; ") };
        events::record(&tx, system, caller, t!(subjects.team, name = after.name), detail).await?;
    }
    tx.commit().await?;
    Ok(views::team_view(id, &after.name, member_ids, &roster))
}

/// Deletes a team, but not its members. Can fail with [`Error::Unconfirmed`].
#[operation]
pub async fn delete(system: &System, caller: &Caller, id: TeamId, confirmed: Option<Digest>) -> Result<(), Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::MembersManage).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let team = roster.team(id).ok_or(Error::NotFound(t!(errors.team)))?;
    let emptied = roster_with_team_members(id, &BTreeSet::new(), &roster);
    impact::require_confirmation(&tx, system, caller, (&roster, &emptied), confirmed).await?;
    teams::delete(&tx, id).await?;
    events::record(&tx, system, caller, t!(subjects.team, name = team.name), EventDetail::TeamDeleted).await?;
    tx.commit().await
}

fn validate(id: TeamId, body: TeamBody, roster: &Roster) -> Result<(Team, BTreeSet<MemberId>), Error> {
    let mut errors = FieldErrors::default();
    let name = input::name(&mut errors, "name", &body.name);
    // Teams that already share a name can still be edited.
    let name_unchanged = roster.team(id).is_some_and(|before| before.name == name);
    if !name_unchanged
        && roster.teams().any(|other| other.id != id && governance::support::names::same(&other.name, &name))
    {
        errors.add("name", t!(directory.team_name_taken));
    }
    let members = input::resolve_names(&mut errors, "members", &body.members, |text| {
        roster.find_member(text).map(|member| member.id).ok_or_else(|| roster.member_lookup_error(text))
    });
    Ok(errors.or((Team { id, name }, members))?)
}

/// Returns a copy of the roster in which the team has exactly these members.
fn roster_with_team_members(id: TeamId, member_ids: &BTreeSet<MemberId>, roster: &Roster) -> Roster {
    impact::with_members(roster, |member| {
        if member_ids.contains(&member.id) {
            member.teams.insert(id);
        } else {
            member.teams.remove(&id);
        }
    })
}

fn view(team: &Team, roster: &Roster) -> TeamView {
    views::team_view(team.id, &team.name, roster.all_in_team(team.id).iter().copied(), roster)
}

fn format_member_names<'a>(ids: impl IntoIterator<Item = &'a MemberId>, roster: &Roster) -> String {
    ids.into_iter().map(|id| roster.member_name(*id)).collect::<Vec<_>>().join(", ")
}
