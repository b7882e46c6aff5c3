//! Stores the hashes of the secrets that CI jobs get in exchange for their ID tokens. Each row lasts at least as long
//! as its ID token, so that no ID token can be exchanged twice.

use crate::Error;
use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::pipeline_sessions;
use governance::Timestamp;
use governance::delivery::pipelines::VerifiedJob;
use governance::ids::{OrganizationId, TokenId};
use sea_orm::{ActiveModelTrait, ColumnTrait, EntityTrait, QueryFilter, Set};
use uuid::Uuid;

/// A short-lived secret that lets one CI job use an API token.
#[derive(Clone, Debug)]
pub struct PipelineSession {
    pub organization: OrganizationId,
    pub token: TokenId,
    pub secret_hash: String,
    pub id_token_hash: String,
    /// The names that identify the member who started the job.
    pub started_by: Vec<String>,
    pub expires_at: Timestamp,
    pub job: Option<VerifiedJob>,
}

/// Inserts a session, and deletes expired ones. Fails with [`Error::Conflict`] if the ID token was already exchanged.
pub async fn insert(tx: &Tx, session: &PipelineSession, now: Timestamp) -> Result<(), Error> {
    use pipeline_sessions::{ActiveModel, Column, Entity};
    Entity::delete_many().filter(Column::ExpiresAt.lte(now)).exec(&**tx).await?;
    let row = ActiveModel {
        id: Set(Uuid::now_v7()),
        organization_id: Set(session.organization.0),
        token_id: Set(session.token.0),
        secret_hash: Set(session.secret_hash.clone()),
        id_token_hash: Set(session.id_token_hash.clone()),
        started_by: Set(json::serialize(&session.started_by)?),
        expires_at: Set(session.expires_at),
        job: Set(session.job.as_ref().map(json::serialize).transpose()?),
    };
    row.insert(&**tx).await?;
    Ok(())
}

pub async fn is_id_token_used(tx: &Tx, id_token_hash: &str) -> Result<bool, Error> {
    use pipeline_sessions::{Column, Entity};
    let found = Entity::find().filter(Column::IdTokenHash.eq(id_token_hash)).one(&**tx).await?;
    Ok(found.is_some())
}

/// Finds an unexpired session by the hash of its secret. Returns its API token and the names of the member who started
/// the job.
pub(in crate::store) async fn by_hash(
    tx: &Tx,
    hash: &str,
    now: Timestamp,
) -> Result<Option<(TokenId, Vec<String>)>, Error> {
    use pipeline_sessions::{Column, Entity};
    let query = Entity::find().filter(Column::SecretHash.eq(hash)).filter(Column::ExpiresAt.gt(now));
    let Some(row) = query.one(&**tx).await? else { return Ok(None) };
    Ok(Some((TokenId(row.token_id), json::deserialize(&row.started_by)?)))
}

/// Returns the job that uses `token` with the secret that has this hash.
pub(crate) async fn job(tx: &Tx, token: TokenId, hash: &str) -> Result<Option<VerifiedJob>, Error> {
    use pipeline_sessions::{Column, Entity};
    let row = Entity::find().filter(Column::SecretHash.eq(hash)).filter(Column::TokenId.eq(token.0)).one(&**tx).await?;
    row.and_then(|row| row.job).as_deref().map(json::deserialize).transpose()
}
