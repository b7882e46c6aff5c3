//! Stores members, with their teams and org roles.

use super::facts::snapshot;
use super::memberships;
use crate::Error;
use crate::store::Tx;
use crate::store::entities::{member_roles, members, team_members};
use governance::CodeHost;
use governance::Timestamp;
use governance::ids::{LoginId, MemberId, OrgRoleId, OrganizationId, TeamId};
use governance::organization::people::Member;
use governance::wire::accounts::Membership;
use sea_orm::sea_query::Expr;
use sea_orm::{ActiveModelTrait, ColumnTrait, EntityTrait, QueryFilter, QuerySelect, Set};
use std::collections::BTreeMap;
use std::sync::Arc;
use uuid::Uuid;

#[derive(Clone, Debug)]
pub struct NewMemberRow {
    pub id: MemberId,
    pub organization: OrganizationId,
    pub login: LoginId,
    pub name: String,
    pub email: String,
}

/// Fails with [`Error::Conflict`] if the login or the email address already belongs to a member.
pub async fn insert(tx: &Tx, member: &NewMemberRow, now: Timestamp) -> Result<(), Error> {
    let row = members::ActiveModel {
        id: Set(member.id.0),
        organization_id: Set(member.organization.0),
        login_id: Set(Some(member.login.0)),
        name: Set(member.name.clone()),
        email: Set(member.email.clone()),
        active: Set(true),
        joined_at: Set(now),
        github_name: Set(None),
        gitlab_name: Set(None),
        duplicate_of: Set(None),
    };
    row.insert(&**tx).await?;
    tx.evidence().save_member(member.id, &member.name, true);
    Ok(())
}

/// Sets or removes a member's lower-case username at a code host. Fails with [`Error::Conflict`] if another member has
/// that name.
pub async fn set_code_host_name(tx: &Tx, id: MemberId, host: CodeHost, name: Option<&str>) -> Result<(), Error> {
    let column = match host {
        CodeHost::GitHub => members::Column::GithubName,
        CodeHost::GitLab => members::Column::GitlabName,
    };
    let name = name.map(str::to_owned);
    members::Entity::update_many()
        .col_expr(column, Expr::value(name))
        .filter(members::Column::Id.eq(id.0))
        .exec(&**tx)
        .await?;
    Ok(())
}

/// Marks a member as a duplicate of `primary`, or removes the mark. `primary` must not be a duplicate itself.
pub async fn set_duplicate_of(tx: &Tx, id: MemberId, primary: Option<MemberId>) -> Result<(), Error> {
    members::Entity::update_many()
        .col_expr(members::Column::DuplicateOf, Expr::value(primary.map(|primary| primary.0)))
        .filter(members::Column::Id.eq(id.0))
        .exec(&**tx)
        .await?;
    tx.evidence().set_duplicate(id, primary);
    Ok(())
}

pub async fn update(tx: &Tx, id: MemberId, name: &str, active: bool) -> Result<(), Error> {
    members::Entity::update_many()
        .col_expr(members::Column::Name, Expr::value(name))
        .col_expr(members::Column::Active, Expr::value(active))
        .filter(members::Column::Id.eq(id.0))
        .exec(&**tx)
        .await?;
    tx.evidence().save_member(id, name, active);
    Ok(())
}

/// Returns the time at which each member joined, from the cache.
pub async fn join_times(tx: &Tx, organization: OrganizationId) -> Result<Arc<BTreeMap<MemberId, Timestamp>>, Error> {
    Ok(snapshot(tx, organization).await?.facts.joined_at.clone())
}

/// Returns an organization's members, sorted by name.
pub async fn sorted_by_name(tx: &Tx, organization: OrganizationId) -> Result<Arc<[MemberId]>, Error> {
    Ok(snapshot(tx, organization).await?.facts.members_by_name.clone())
}

pub(in crate::store) async fn load_join_times(
    tx: &Tx,
    organization: OrganizationId,
) -> Result<Arc<BTreeMap<MemberId, Timestamp>>, Error> {
    let rows: Vec<(Uuid, Timestamp)> = members::Entity::find()
        .select_only()
        .columns([members::Column::Id, members::Column::JoinedAt])
        .filter(members::Column::OrganizationId.eq(organization.0))
        .into_tuple()
        .all(&**tx)
        .await?;
    Ok(Arc::new(rows.into_iter().map(|(id, at)| (MemberId(id), at)).collect()))
}

/// Returns a login's active memberships, sorted by organization name.
pub async fn memberships(tx: &Tx, login: LoginId) -> Result<Vec<Membership>, Error> {
    Ok(memberships::load(tx, login).await?.all)
}

/// Fails with [`Error::Conflict`] if one of the members is already in the team.
pub async fn add_to_team(tx: &Tx, team: TeamId, members: impl IntoIterator<Item = MemberId>) -> Result<(), Error> {
    for member in members {
        let row = team_members::ActiveModel { team_id: Set(team.0), member_id: Set(member.0) };
        row.insert(&**tx).await?;
        tx.evidence().join_team(member, team);
    }
    Ok(())
}

pub async fn remove_from_team(tx: &Tx, team: TeamId, members: impl IntoIterator<Item = MemberId>) -> Result<(), Error> {
    for member in members {
        team_members::Entity::delete_by_id((team.0, member.0)).exec(&**tx).await?;
        tx.evidence().leave_team(member, team);
    }
    Ok(())
}

/// Fails with [`Error::Conflict`] if the member already has one of the roles.
pub async fn grant_roles(tx: &Tx, member: MemberId, roles: impl IntoIterator<Item = OrgRoleId>) -> Result<(), Error> {
    for role in roles {
        let row = member_roles::ActiveModel { member_id: Set(member.0), role_id: Set(role.0) };
        row.insert(&**tx).await?;
        tx.evidence().grant_role(member, role);
    }
    Ok(())
}

pub async fn revoke_roles(tx: &Tx, member: MemberId, roles: impl IntoIterator<Item = OrgRoleId>) -> Result<(), Error> {
    for role in roles {
        member_roles::Entity::delete_by_id((member.0, role.0)).exec(&**tx).await?;
        tx.evidence().revoke_role(member, role);
    }
    Ok(())
}

/// Applies the differences in teams and org roles between `before` and `after`.
pub async fn sync_teams_and_roles(tx: &Tx, before: &Member, after: &Member) -> Result<(), Error> {
    revoke_roles(tx, before.id, before.roles.difference(&after.roles).copied()).await?;
    grant_roles(tx, before.id, after.roles.difference(&before.roles).copied()).await?;
    for team in before.teams.difference(&after.teams) {
        remove_from_team(tx, *team, [before.id]).await?;
    }
    for team in after.teams.difference(&before.teams) {
        add_to_team(tx, *team, [before.id]).await?;
    }
    Ok(())
}
