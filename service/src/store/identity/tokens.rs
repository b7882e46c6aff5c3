//! Stores API tokens. Only the hashes of their secrets are stored.

use super::pipeline_sessions;
use crate::Error;
use crate::store::Tx;
use crate::store::database::json;
use crate::store::database::prepared::{PreparedQuery, parameter};
use crate::store::entities::{members, tokens};
use chrono::TimeDelta;
use governance::Timestamp;
use governance::delivery::pipelines::TrustedPipeline;
use governance::ids::{MemberId, OrganizationId, SecretId, TokenId};
use governance::organization::people::Roster;
use governance::wire::Ref;
use governance::wire::directory::{TokenScope, TokenView};
use sea_orm::sea_query::Expr;
use sea_orm::{
    ActiveModelTrait, ColumnTrait, Condition, ConnectionTrait, EntityTrait, ExprTrait, FromQueryResult, JoinType,
    QueryFilter, QueryOrder, QueryResult, QuerySelect, QueryTrait, Select, Set,
};
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

#[derive(Clone, Debug)]
pub struct Token {
    pub id: TokenId,
    pub organization: OrganizationId,
    pub owner: MemberId,
    pub name: String,
    /// The first characters of the secret, by which people recognize the token.
    pub prefix: String,
    pub secret_hash: String,
    /// The hash of the secret from before the last rotation, and the time until which it's still accepted.
    pub previous: Option<(String, Timestamp)>,
    /// The last use of the previous secret since the rotation.
    pub previous_used_at: Option<Timestamp>,
    pub scopes: Vec<TokenScope>,
    pub created_at: Timestamp,
    pub expires_at: Option<Timestamp>,
    pub last_used_at: Option<Timestamp>,
    pub revoked_at: Option<Timestamp>,
    /// The CI jobs that can use this token in exchange for their ID token. Such a token has no secret of its own.
    pub pipeline: Option<TrustedPipeline>,
    /// Whether the jobs of GitHub's merge queue can name their requester.
    pub allow_merge_queue: bool,
    /// The account names of the bots that can start the pipeline's jobs.
    pub bots: Vec<String>,
    /// Identifies a service account's secret, if its maker is known.
    pub secret_id: Option<SecretId>,
    pub previous_secret_id: Option<SecretId>,
}

/// The token that a presented secret belongs to.
#[derive(Clone, Debug)]
pub struct TokenMatch {
    pub token: Token,
    /// The name of the token's owner, who is always active.
    pub owner_name: String,
    /// Whether the presented secret is the one from before the last rotation.
    pub is_previous_secret: bool,
    /// The names that identify the member who started the CI job, if a job got the secret for its ID token.
    pub started_by: Option<Vec<String>>,
}

impl Token {
    /// Returns whether the token is neither revoked nor expired.
    pub fn is_usable(&self, now: Timestamp) -> bool {
        self.revoked_at.is_none() && self.expires_at.is_none_or(|at| at > now)
    }

    /// Returns the secrets that work, of those whose maker is known.
    pub fn usable_secrets(&self, now: Timestamp) -> impl Iterator<Item = SecretId> {
        let has_previous = self.previous.as_ref().is_some_and(|(_, until)| now < *until);
        let secrets = [self.secret_id, self.previous_secret_id.filter(|_| has_previous)];
        secrets.into_iter().flatten().filter(move |_| self.is_usable(now))
    }

    /// Builds the token's view. Includes the previous secret's expiry and last use only while that secret is still
    /// valid.
    pub fn into_view(self, roster: &Roster, now: Timestamp) -> TokenView {
        let usable = self.is_usable(now);
        let previous_until = self.previous.map(|(_, until)| until).filter(|until| usable && *until > now);
        TokenView {
            id: self.id.0,
            name: self.name,
            prefix: self.prefix,
            owner: Ref::new(self.owner.0, roster.member_name(self.owner)),
            scopes: self.scopes,
            created_at: self.created_at,
            expires_at: self.expires_at,
            last_used_at: self.last_used_at,
            previous_until,
            previous_used_at: self.previous_used_at.filter(|_| previous_until.is_some()),
            revoked_at: self.revoked_at,
            pipeline: self.pipeline,
        }
    }
}

fn from_row(row: tokens::Model) -> Result<Token, Error> {
    Ok(Token {
        id: TokenId(row.id),
        organization: OrganizationId(row.organization_id),
        owner: MemberId(row.owner_id),
        name: row.name,
        prefix: row.prefix,
        secret_hash: row.secret_hash,
        previous: row.previous_hash.zip(row.previous_until),
        previous_used_at: row.previous_used_at,
        scopes: json::deserialize(&row.scopes)?,
        created_at: row.created_at,
        expires_at: row.expires_at,
        last_used_at: row.last_used_at,
        revoked_at: row.revoked_at,
        secret_id: row.secret_id.map(SecretId),
        previous_secret_id: row.previous_secret_id.map(SecretId),
        allow_merge_queue: row.allow_merge_queue,
        bots: row.bots.as_deref().map(json::deserialize).transpose()?.unwrap_or_default(),
        pipeline: row.pipeline.as_deref().map(json::deserialize).transpose()?,
    })
}

/// Fails with [`Error::Conflict`] if the secret is already in use.
pub async fn insert(tx: &Tx, token: &Token) -> Result<(), Error> {
    let row = tokens::ActiveModel {
        id: Set(token.id.0),
        organization_id: Set(token.organization.0),
        owner_id: Set(token.owner.0),
        name: Set(token.name.clone()),
        prefix: Set(token.prefix.clone()),
        secret_hash: Set(token.secret_hash.clone()),
        previous_hash: Set(None),
        previous_until: Set(None),
        previous_used_at: Set(None),
        secret_id: Set(token.secret_id.map(|id| id.0)),
        previous_secret_id: Set(None),
        scopes: Set(json::serialize(&token.scopes)?),
        created_at: Set(token.created_at),
        expires_at: Set(token.expires_at),
        last_used_at: Set(token.last_used_at),
        revoked_at: Set(token.revoked_at),
        allow_merge_queue: Set(token.allow_merge_queue),
        bots: Set((!token.bots.is_empty()).then(|| json::serialize(&token.bots)).transpose()?),
        pipeline: Set(token.pipeline.as_ref().map(json::serialize).transpose()?),
    };
    row.insert(&**tx).await?;
    Ok(())
}

/// Returns an organization's tokens, the newest first.
pub async fn list(tx: &Tx, organization: OrganizationId) -> Result<Vec<Token>, Error> {
    let query = tokens::Entity::find()
        .filter(tokens::Column::OrganizationId.eq(organization.0))
        .order_by_desc(tokens::Column::Id);
    query.all(&**tx).await?.into_iter().map(from_row).collect()
}

/// Like [`list`], for up to `limit` tokens that are older than `before`.
pub async fn list_before(
    tx: &Tx,
    organization: OrganizationId,
    before: Option<TokenId>,
    limit: u64,
) -> Result<Vec<Token>, Error> {
    let query = tokens::Entity::find()
        .filter(tokens::Column::OrganizationId.eq(organization.0))
        .filter(sea_orm::Condition::all().add_option(before.map(|id| tokens::Column::Id.lt(id.0))))
        .order_by_desc(tokens::Column::Id);
    query.limit(limit).all(&**tx).await?.into_iter().map(from_row).collect()
}

pub(in crate::store) async fn load_unrevoked_ids(
    tx: &Tx,
    organization: OrganizationId,
) -> Result<BTreeSet<TokenId>, Error> {
    let ids: Vec<Uuid> = tokens::Entity::find()
        .select_only()
        .column(tokens::Column::Id)
        .filter(tokens::Column::OrganizationId.eq(organization.0))
        .filter(tokens::Column::RevokedAt.is_null())
        .into_tuple()
        .all(&**tx)
        .await?;
    Ok(ids.into_iter().map(TokenId).collect())
}

/// Returns a member's usable tokens, the newest first.
pub async fn usable_for_member(
    tx: &Tx,
    organization: OrganizationId,
    owner: MemberId,
    now: Timestamp,
) -> Result<Vec<Token>, Error> {
    let query = tokens::Entity::find()
        .filter(tokens::Column::OrganizationId.eq(organization.0))
        .filter(tokens::Column::OwnerId.eq(owner.0))
        .order_by_desc(tokens::Column::Id);
    let all: Vec<Token> = query.all(&**tx).await?.into_iter().map(from_row).collect::<Result<_, _>>()?;
    Ok(all.into_iter().filter(|token| token.is_usable(now)).collect())
}

pub async fn names(
    tx: &Tx,
    organization: OrganizationId,
    ids: impl IntoIterator<Item = TokenId>,
) -> Result<BTreeMap<TokenId, String>, Error> {
    let rows: Vec<(Uuid, String)> = tokens::Entity::find()
        .select_only()
        .column(tokens::Column::Id)
        .column(tokens::Column::Name)
        .filter(tokens::Column::OrganizationId.eq(organization.0))
        .filter(tokens::Column::Id.is_in(ids.into_iter().map(|id| id.0)))
        .into_tuple()
        .all(&**tx)
        .await?;
    Ok(rows.into_iter().map(|(id, name)| (TokenId(id), name)).collect())
}

/// Returns when a token was last used, accurate to a minute, or `None` if it never was.
pub async fn last_used(tx: &Tx, id: TokenId) -> Result<Option<Timestamp>, Error> {
    let token = tokens::Entity::find_by_id(id.0).one(&**tx).await?;
    Ok(token.and_then(|token| token.last_used_at))
}

/// Returns the number of the newest request that was opened with a token, among the organization's latest.
pub(crate) async fn newest_request(tx: &Tx, organization: OrganizationId, id: TokenId) -> Result<Option<u64>, Error> {
    use crate::store::entities::requests::{Column as C, Entity};
    /// No index has the token, so this limits the search.
    const MAX_REQUESTS: u64 = 1_000;
    let query =
        Entity::find().select_only().columns([C::Number, C::TokenId]).filter(C::OrganizationId.eq(organization.0));
    let latest: Vec<(i64, Option<Uuid>)> =
        query.order_by_desc(C::Number).limit(MAX_REQUESTS).into_tuple().all(&**tx).await?;
    Ok(latest.into_iter().find(|(_, token)| *token == Some(id.0)).map(|(number, _)| number.unsigned_abs()))
}

pub(crate) async fn find(tx: &Tx, organization: OrganizationId, id: TokenId) -> Result<Token, Error> {
    let query = tokens::Entity::find_by_id(id.0).filter(tokens::Column::OrganizationId.eq(organization.0));
    from_row(query.one(&**tx).await?.ok_or(Error::NotFound(t!(errors.token)))?)
}

/// Loads and locks a token for an update.
pub async fn lock(tx: &Tx, organization: OrganizationId, id: TokenId) -> Result<Token, Error> {
    let query = tokens::Entity::find_by_id(id.0).filter(tokens::Column::OrganizationId.eq(organization.0));
    from_row(query.lock_exclusive().one(&**tx).await?.ok_or(Error::NotFound(t!(errors.token)))?)
}

/// Finds a token by the hash of its current secret, of its still valid previous secret, or of a CI job's secret.
pub async fn by_hash(tx: &Tx, hash: &str, now: Timestamp) -> Result<Option<TokenMatch>, Error> {
    use tokens::Column as C;
    static CURRENT: PreparedQuery = PreparedQuery::new(|| {
        select_with_active_owner().filter(C::SecretHash.into_expr().eq(parameter(1))).into_query()
    });
    if let Some(row) = CURRENT.first_row(tx, [hash.into()]).await? {
        let (token, owner) = parse_token_and_owner(&row)?;
        return Ok(Some(TokenMatch { token, owner_name: owner, is_previous_secret: false, started_by: None }));
    }
    let previous = Condition::all().add(C::PreviousHash.eq(hash)).add(C::PreviousUntil.gt(now));
    if let Some((token, owner)) = find_with_active_owner(tx, previous).await? {
        return Ok(Some(TokenMatch { token, owner_name: owner, is_previous_secret: true, started_by: None }));
    }
    let Some((id, started_by)) = pipeline_sessions::by_hash(tx, hash, now).await? else { return Ok(None) };
    let found = find_with_active_owner(tx, Condition::all().add(C::Id.eq(id.0))).await?;
    Ok(found.map(|(token, owner)| TokenMatch {
        token,
        owner_name: owner,
        is_previous_secret: false,
        started_by: Some(started_by),
    }))
}

/// Finds a matching token of an active member or service account, and returns it with the owner's name.
async fn find_with_active_owner(tx: &Tx, filter: Condition) -> Result<Option<(Token, String)>, Error> {
    tx.query_one(&select_with_active_owner().filter(filter).into_query())
        .await?
        .as_ref()
        .map(parse_token_and_owner)
        .transpose()
}

/// Parses a row of [`select_with_active_owner`].
fn parse_token_and_owner(row: &QueryResult) -> Result<(Token, String), Error> {
    Ok((from_row(tokens::Model::from_query_result(row, "")?)?, row.try_get_by("owner_name")?))
}

/// Selects the tokens whose owner is active, with the owner's name.
fn select_with_active_owner() -> Select<tokens::Entity> {
    let owner = tokens::Entity::belongs_to(members::Entity).from(tokens::Column::OwnerId).to(members::Column::Id);
    tokens::Entity::find()
        .join(JoinType::InnerJoin, owner.into())
        .column_as(members::Column::Name, "owner_name")
        .filter(members::Column::Active.eq(true))
}

/// Returns the unrevoked tokens that CI jobs can get for their ID tokens, in all organizations, each with the name of
/// its service account.
pub async fn list_pipeline_tokens(tx: &Tx) -> Result<Vec<(Token, String)>, Error> {
    let query = select_with_active_owner()
        .filter(tokens::Column::Pipeline.is_not_null())
        .filter(tokens::Column::RevokedAt.is_null());
    tx.query_all(&query.into_query()).await?.iter().map(parse_token_and_owner).collect()
}

/// Stores a rotated token's secrets and expiry, and the last use of its previous secret.
pub async fn save_rotation(tx: &Tx, token: &Token) -> Result<(), Error> {
    let (hash, until) = token.previous.clone().unzip();
    let row = tokens::ActiveModel {
        id: Set(token.id.0),
        prefix: Set(token.prefix.clone()),
        secret_hash: Set(token.secret_hash.clone()),
        previous_hash: Set(hash),
        previous_until: Set(until),
        secret_id: Set(token.secret_id.map(|id| id.0)),
        previous_secret_id: Set(token.previous_secret_id.map(|id| id.0)),
        previous_used_at: Set(token.previous_used_at),
        expires_at: Set(token.expires_at),
        ..Default::default()
    };
    row.update(&**tx).await?;
    Ok(())
}

pub async fn revoke(tx: &Tx, id: TokenId, now: Timestamp) -> Result<(), Error> {
    tokens::Entity::update_many()
        .col_expr(tokens::Column::RevokedAt, Expr::value(now))
        .filter(tokens::Column::Id.eq(id.0))
        .exec(&**tx)
        .await?;
    Ok(())
}

/// Updates the token's last use, unless the stored one is less than `min_interval` old. With `is_previous_secret`, also
/// updates the last use of the previous secret.
pub async fn record_use(
    tx: &Tx,
    id: TokenId,
    is_previous_secret: bool,
    now: Timestamp,
    min_interval: TimeDelta,
) -> Result<(), Error> {
    use tokens::Column as C;
    let columns = if is_previous_secret { vec![C::LastUsedAt, C::PreviousUsedAt] } else { vec![C::LastUsedAt] };
    for column in columns {
        let is_stale = Condition::any().add(column.is_null()).add(column.lte(now - min_interval));
        tokens::Entity::update_many()
            .col_expr(column, Expr::value(now))
            .filter(C::Id.eq(id.0))
            .filter(is_stale)
            .exec(&**tx)
            .await?;
    }
    Ok(())
}
