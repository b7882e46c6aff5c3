//! Stores teams and org roles. [`super::members`] stores their assignment to members.

use crate::Error;
use crate::store::database::json;
use crate::store::entities::{org_roles, teams};
use crate::store::{MAX_ROWS_PER_STATEMENT, Tx};
use governance::Permission;
use governance::ids::{OrgRoleId, OrganizationId, TeamId};
use governance::organization::people::{OrgRole, Team};
use sea_orm::sea_query::Expr;
use sea_orm::{ActiveModelTrait, ColumnTrait, EntityTrait, QueryFilter, Set};

/// Fails with [`Error::Conflict`] if the name is taken.
pub async fn insert(tx: &Tx, organization: OrganizationId, team: &Team) -> Result<(), Error> {
    insert_many(tx, organization, std::slice::from_ref(team)).await?;
    tx.evidence().save_team(team.id, &team.name);
    Ok(())
}

/// An event must record each team as its evidence.
pub(crate) async fn insert_many(tx: &Tx, organization: OrganizationId, new: &[Team]) -> Result<(), Error> {
    let row = |team: &Team| teams::ActiveModel {
        id: Set(team.id.0),
        organization_id: Set(organization.0),
        name: Set(team.name.clone()),
    };
    for chunk in new.chunks(MAX_ROWS_PER_STATEMENT) {
        teams::Entity::insert_many(chunk.iter().map(row)).exec_without_returning(&**tx).await?;
    }
    Ok(())
}

pub async fn rename(tx: &Tx, id: TeamId, name: &str) -> Result<(), Error> {
    teams::Entity::update_many()
        .col_expr(teams::Column::Name, Expr::value(name))
        .filter(teams::Column::Id.eq(id.0))
        .exec(&**tx)
        .await?;
    tx.evidence().save_team(id, name);
    Ok(())
}

/// Deletes a team, but not its members.
pub async fn delete(tx: &Tx, id: TeamId) -> Result<(), Error> {
    teams::Entity::delete_by_id(id.0).exec(&**tx).await?;
    tx.evidence().delete_team(id);
    Ok(())
}

/// Fails with [`Error::Conflict`] if the name is taken.
pub async fn insert_role(tx: &Tx, organization: OrganizationId, role: &OrgRole) -> Result<(), Error> {
    let row = org_roles::ActiveModel {
        id: Set(role.id.0),
        organization_id: Set(organization.0),
        name: Set(role.name.clone()),
        permissions: Set(json::serialize(&role.permissions)?),
        built_in: Set(role.built_in),
    };
    row.insert(&**tx).await?;
    tx.evidence().save_role(role);
    Ok(())
}

/// Updates an org role's name and permissions.
pub async fn update_role(tx: &Tx, role: &OrgRole) -> Result<(), Error> {
    org_roles::Entity::update_many()
        .col_expr(org_roles::Column::Name, Expr::value(role.name.as_str()))
        .col_expr(org_roles::Column::Permissions, Expr::value(json::serialize(&role.permissions)?))
        .filter(org_roles::Column::Id.eq(role.id.0))
        .exec(&**tx)
        .await?;
    tx.evidence().save_role(role);
    Ok(())
}

pub async fn delete_role(tx: &Tx, id: OrgRoleId) -> Result<(), Error> {
    org_roles::Entity::delete_by_id(id.0).exec(&**tx).await?;
    tx.evidence().delete_role(id);
    Ok(())
}

/// Whether any of these roles has a powerful permission. Reads no roster, which each write to a member would load again.
pub(in crate::store) async fn has_powerful_role(tx: &Tx, ids: &[OrgRoleId]) -> Result<bool, Error> {
    if ids.is_empty() {
        return Ok(false);
    }
    let roles =
        org_roles::Entity::find().filter(org_roles::Column::Id.is_in(ids.iter().map(|id| id.0))).all(&**tx).await?;
    for role in roles {
        let permissions: Vec<Permission> = json::deserialize(&role.permissions)?;
        if permissions.into_iter().any(Permission::is_powerful) {
            return Ok(true);
        }
    }
    Ok(false)
}
