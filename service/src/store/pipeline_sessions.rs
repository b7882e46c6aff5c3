//! The secrets that jobs got for their ID tokens; only hashes. Each lasts at least as long as its ID token, so that none is
//! taken twice.

use super::entities::pipeline_sessions;
use super::{Tx, json};
use crate::Error;
use governance::Timestamp;
use governance::ids::{OrganizationId, TokenId};
use sea_orm::{ActiveModelTrait, ColumnTrait, EntityTrait, QueryFilter, Set};
use uuid::Uuid;

/// A secret of a token for one job.
#[derive(Clone, Debug)]
pub struct PipelineSession {
    pub organization: OrganizationId,
    pub token: TokenId,
    pub secret_hash: String,
    pub id_token_hash: String,
    /// The names by which the member who started the job is known.
    pub started_by: Vec<String>,
    pub expires_at: Timestamp,
}

/// Adds one, and removes those that have expired.
///
/// # Errors
/// [`Error::Conflict`] where the ID token was taken before.
pub async fn insert(tx: &Tx, session: &PipelineSession, now: Timestamp) -> Result<(), Error> {
    use pipeline_sessions::{ActiveModel, Column, Entity};
    Entity::delete_many().filter(Column::ExpiresAt.lte(now)).exec(&**tx).await?;
    let row = ActiveModel {
        id: Set(Uuid::now_v7()),
        organization_id: Set(session.organization.0),
        token_id: Set(session.token.0),
        secret_hash: Set(session.secret_hash.clone()),
        id_token_hash: Set(session.id_token_hash.clone()),
        started_by: Set(json::write(&session.started_by)?),
        expires_at: Set(session.expires_at),
    };
    row.insert(&**tx).await?;
    Ok(())
}

/// Whether an ID token was taken before.
pub async fn is_taken(tx: &Tx, id_token_hash: &str) -> Result<bool, Error> {
    use pipeline_sessions::{Column, Entity};
    let found = Entity::find().filter(Column::IdTokenHash.eq(id_token_hash)).one(&**tx).await?;
    Ok(found.is_some())
}

/// The token that a secret of this hash opens, and who started the job.
pub(super) async fn by_hash(tx: &Tx, hash: &str, now: Timestamp) -> Result<Option<(TokenId, Vec<String>)>, Error> {
    use pipeline_sessions::{Column, Entity};
    let query = Entity::find().filter(Column::SecretHash.eq(hash)).filter(Column::ExpiresAt.gt(now));
    let Some(row) = query.one(&**tx).await? else { return Ok(None) };
    Ok(Some((TokenId(row.token_id), json::read(&row.started_by)?)))
}
