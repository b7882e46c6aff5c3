//! Stores the SCIM connections through which identity providers manage an organization's members. Only token hashes are
//! stored.

use crate::Error;
use crate::store::Tx;
use crate::store::entities::scim_connections::{Column as C, Entity, Model};
use governance::Timestamp;
use governance::ids::{MemberId, OrgRoleId, OrganizationId};
use sea_orm::sea_query::{Expr, OnConflict};
use sea_orm::{ColumnTrait, EntityTrait, IntoActiveModel, QueryFilter, QueryOrder};
use uuid::Uuid;

/// The connection of one identity provider to one organization.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScimConnection {
    pub id: Uuid,
    pub organization: OrganizationId,
    pub issuer: String,
    /// The org role that new members get.
    pub role: OrgRoleId,
    pub secret_hash: String,
    pub last_used_at: Option<Timestamp>,
    /// The owner who created the token, if that was recorded.
    pub made_by: Option<MemberId>,
}

impl From<Model> for ScimConnection {
    fn from(Model { id, organization_id, issuer, role_id, secret_hash, last_used_at, made_by }: Model) -> Self {
        let made_by = made_by.map(MemberId);
        Self {
            id,
            organization: organization_id.into(),
            issuer,
            role: role_id.into(),
            secret_hash,
            last_used_at,
            made_by,
        }
    }
}

/// Returns an organization's connections, the oldest first.
pub async fn for_organization(tx: &Tx, organization: OrganizationId) -> Result<Vec<ScimConnection>, Error> {
    list(tx, C::OrganizationId.eq(organization.0)).await
}

/// Returns a provider's connections in all organizations.
pub async fn for_issuer(tx: &Tx, issuer: &str) -> Result<Vec<ScimConnection>, Error> {
    list(tx, C::Issuer.eq(issuer)).await
}

pub async fn find(tx: &Tx, organization: OrganizationId, issuer: &str) -> Result<Option<ScimConnection>, Error> {
    Ok(for_organization(tx, organization).await?.into_iter().find(|connection| connection.issuer == issuer))
}

pub async fn by_hash(tx: &Tx, hash: &str) -> Result<Option<ScimConnection>, Error> {
    Ok(list(tx, C::SecretHash.eq(hash)).await?.pop())
}

pub(super) async fn list(tx: &Tx, filter: Expr) -> Result<Vec<ScimConnection>, Error> {
    let rows = Entity::find().filter(filter).order_by_asc(C::Id).all(&**tx).await?;
    Ok(rows.into_iter().map(ScimConnection::from).collect())
}

/// Inserts a connection, or replaces its token and org role.
pub async fn save(tx: &Tx, connection: ScimConnection) -> Result<(), Error> {
    let ScimConnection { id, organization, issuer, role, secret_hash, last_used_at, made_by } = connection;
    let made_by = made_by.map(|id| id.0);
    let row =
        Model { id, organization_id: organization.0, issuer, role_id: role.0, secret_hash, last_used_at, made_by };
    let replace =
        OnConflict::column(C::Id).update_columns([C::RoleId, C::SecretHash, C::LastUsedAt, C::MadeBy]).to_owned();
    Entity::insert(row.into_active_model()).on_conflict(replace).exec_without_returning(&**tx).await?;
    Ok(())
}

pub async fn update_last_used(tx: &Tx, id: Uuid, now: Timestamp) -> Result<(), Error> {
    Entity::update_many().col_expr(C::LastUsedAt, Expr::value(now)).filter(C::Id.eq(id)).exec(&**tx).await?;
    Ok(())
}

/// Deletes a connection with its users and groups.
pub async fn delete(tx: &Tx, id: Uuid) -> Result<(), Error> {
    Entity::delete_by_id(id).exec(&**tx).await?;
    Ok(())
}
