//! Stores invitations. Only the hashes of their secrets are stored.

use crate::Error;
use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::invitations;
use governance::Timestamp;
use governance::ids::{InvitationId, MemberId, OrgRoleId, OrganizationId, TeamId};
use sea_orm::sea_query::Expr;
use sea_orm::{
    ActiveModelTrait, ColumnTrait, Condition, EntityTrait, PaginatorTrait, QueryFilter, QueryOrder, QuerySelect, Set,
};

#[derive(Clone, Debug)]
pub struct Invitation {
    pub id: InvitationId,
    pub organization: OrganizationId,
    pub email: String,
    pub roles: Vec<OrgRoleId>,
    pub teams: Vec<TeamId>,
    /// `None` if the installation's administrator invited the first owner.
    pub invited_by: Option<MemberId>,
    /// The member whom the account counts as. Differs from `invited_by` if that is a service account.
    pub made_by: Option<MemberId>,
    /// Whom that member counted as then.
    pub first_made_by: Option<MemberId>,
    pub created_at: Timestamp,
    pub expires_at: Timestamp,
}

fn from_row(row: invitations::Model) -> Result<Invitation, Error> {
    Ok(Invitation {
        id: InvitationId(row.id),
        organization: OrganizationId(row.organization_id),
        email: row.email,
        roles: json::deserialize(&row.role_ids)?,
        teams: json::deserialize(&row.team_ids)?,
        invited_by: row.invited_by.map(MemberId),
        made_by: row.made_by.or(row.invited_by).map(MemberId),
        first_made_by: row.first_made_by.map(MemberId),
        created_at: row.created_at,
        expires_at: row.expires_at,
    })
}

pub async fn insert(tx: &Tx, invitation: &Invitation, hash: &str) -> Result<(), Error> {
    let row = invitations::ActiveModel {
        id: Set(invitation.id.0),
        organization_id: Set(invitation.organization.0),
        email: Set(invitation.email.clone()),
        role_ids: Set(json::serialize(&invitation.roles)?),
        team_ids: Set(json::serialize(&invitation.teams)?),
        secret_hash: Set(hash.to_owned()),
        invited_by: Set(invitation.invited_by.map(|id| id.0)),
        made_by: Set(invitation.made_by.map(|id| id.0)),
        first_made_by: Set(invitation.first_made_by.map(|id| id.0)),
        created_at: Set(invitation.created_at),
        expires_at: Set(invitation.expires_at),
        accepted_at: Set(None),
        revoked_at: Set(None),
        mailed_hash: Set(None),
    };
    row.insert(&**tx).await?;
    Ok(())
}

/// Replaces an invitation's secret, which invalidates the old link.
pub async fn replace_secret(tx: &Tx, id: InvitationId, hash: &str) -> Result<(), Error> {
    invitations::Entity::update_many()
        .col_expr(invitations::Column::SecretHash, Expr::value(hash))
        .filter(invitations::Column::Id.eq(id.0))
        .exec(&**tx)
        .await?;
    Ok(())
}

/// Sets or replaces the secret of the link that is emailed to the invitee.
pub async fn set_mailed_secret(tx: &Tx, id: InvitationId, hash: &str) -> Result<(), Error> {
    invitations::Entity::update_many()
        .col_expr(invitations::Column::MailedHash, Expr::value(hash))
        .filter(invitations::Column::Id.eq(id.0))
        .exec(&**tx)
        .await?;
    Ok(())
}

/// Returns whether the secret with this hash was emailed to the invitee, and so shown to no one else.
pub async fn was_mailed(tx: &Tx, id: InvitationId, hash: &str) -> Result<bool, Error> {
    let query = invitations::Entity::find_by_id(id.0).filter(invitations::Column::MailedHash.eq(hash));
    Ok(query.count(&**tx).await? > 0)
}

/// Returns an organization's pending invitations, the newest first.
pub async fn list_pending(tx: &Tx, organization: OrganizationId, now: Timestamp) -> Result<Vec<Invitation>, Error> {
    let query = invitations::Entity::find()
        .filter(invitations::Column::OrganizationId.eq(organization.0))
        .filter(is_pending(now))
        .order_by_desc(invitations::Column::Id);
    query.all(&**tx).await?.into_iter().map(from_row).collect()
}

/// Locks a pending invitation for an update. Fails with [`Error::NotFound`] if it's no longer pending, or belongs to
/// another organization.
pub async fn lock(
    tx: &Tx,
    organization: OrganizationId,
    id: InvitationId,
    now: Timestamp,
) -> Result<Invitation, Error> {
    let query = invitations::Entity::find_by_id(id.0)
        .filter(invitations::Column::OrganizationId.eq(organization.0))
        .filter(is_pending(now));
    from_row(query.lock_exclusive().one(&**tx).await?.ok_or(Error::NotFound(t!(errors.invitation)))?)
}

/// Finds a pending invitation by the hash of its secret. Set `lock` if the invitation is about to be accepted.
pub async fn by_hash(tx: &Tx, hash: &str, now: Timestamp, lock: bool) -> Result<Invitation, Error> {
    let shown_or_mailed =
        Condition::any().add(invitations::Column::SecretHash.eq(hash)).add(invitations::Column::MailedHash.eq(hash));
    let mut query = invitations::Entity::find().filter(shown_or_mailed).filter(is_pending(now));
    if lock {
        query = query.lock_exclusive();
    }
    from_row(query.one(&**tx).await?.ok_or(Error::NotFound(t!(errors.invitation)))?)
}

pub async fn accept(tx: &Tx, id: InvitationId, now: Timestamp) -> Result<(), Error> {
    set_timestamp(tx, id, invitations::Column::AcceptedAt, now).await
}

pub async fn revoke(tx: &Tx, id: InvitationId, now: Timestamp) -> Result<(), Error> {
    set_timestamp(tx, id, invitations::Column::RevokedAt, now).await
}

async fn set_timestamp(tx: &Tx, id: InvitationId, column: invitations::Column, now: Timestamp) -> Result<(), Error> {
    invitations::Entity::update_many()
        .col_expr(column, Expr::value(now))
        .filter(invitations::Column::Id.eq(id.0))
        .exec(&**tx)
        .await?;
    Ok(())
}

fn is_pending(now: Timestamp) -> Condition {
    Condition::all()
        .add(invitations::Column::AcceptedAt.is_null())
        .add(invitations::Column::RevokedAt.is_null())
        .add(invitations::Column::ExpiresAt.gt(now))
}
