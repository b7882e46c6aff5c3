//! Stores browser sessions. Only a hash of each session id is stored, so read access to the database isn't enough to
//! log in.

use crate::store::Tx;
use crate::store::database::prepared::{PreparedQuery, parameter};
use crate::store::entities::web_sessions;
use crate::store::organization::memberships::{self, Memberships};
use crate::{Error, secret};
use governance::Timestamp;
use governance::ids::LoginId;
use sea_orm::sea_query::{Expr, ExprTrait};
use sea_orm::{ColumnTrait, EntityTrait, FromQueryResult, QueryFilter, QueryOrder, QueryTrait, Set, TryInsertResult};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Record {
    /// The hash of the browser's session id (see [`key`]).
    pub key: String,
    /// The session's login, once someone has logged in.
    pub login: Option<LoginId>,
    /// The web layer's serialized session data. It can hold a secret on its way to the page that shows it.
    pub data: Vec<u8>,
    pub created_at: Timestamp,
    pub expires_at: Timestamp,
}

/// Hashes a session id into the key that the session is stored under.
pub fn key(id: &str) -> String {
    secret::fingerprint(id)
}

/// Returns `None` if the session's data can't be decrypted, which ends the session.
fn from_row(tx: &Tx, row: web_sessions::Model) -> Option<Record> {
    let data = tx.secret_keys().open_bytes(row.data)?;
    Some(Record {
        key: row.id,
        login: row.login_id.map(LoginId),
        data,
        created_at: row.created_at,
        expires_at: row.expires_at,
    })
}

/// Inserts a session. Returns `false` if the id is taken.
pub async fn insert(tx: &Tx, record: &Record) -> Result<bool, Error> {
    let row = web_sessions::ActiveModel {
        id: Set(record.key.clone()),
        login_id: Set(record.login.map(|id| id.0)),
        data: Set(tx.secret_keys().seal_bytes(&record.data)?),
        created_at: Set(record.created_at),
        expires_at: Set(record.expires_at),
    };
    let result = web_sessions::Entity::insert(row).on_conflict_do_nothing().exec_without_returning(&**tx).await?;
    Ok(matches!(result, TryInsertResult::Inserted(1)))
}

/// Finds an unexpired session by the browser's session id.
pub async fn find(tx: &Tx, id: &str, now: Timestamp) -> Result<Option<Record>, Error> {
    let query = web_sessions::Entity::find_by_id(key(id)).filter(web_sessions::Column::ExpiresAt.gt(now));
    Ok(query.one(&**tx).await?.and_then(|row| from_row(tx, row)))
}

/// Like [`find`], with the memberships of the session's login.
pub async fn find_with_memberships(tx: &Tx, id: &str, now: Timestamp) -> Result<Option<(Record, Memberships)>, Error> {
    use web_sessions::Column as C;
    static QUERY: PreparedQuery = PreparedQuery::new(|| {
        let query = web_sessions::Entity::find().filter(C::Id.into_expr().eq(parameter(1)));
        let mut query = query.filter(C::ExpiresAt.into_expr().gt(parameter(2))).into_query();
        memberships::join(&mut query, C::LoginId.into_expr());
        query
    });
    let rows = QUERY.rows(tx, [key(id).into(), now.into()]).await?;
    let session = rows.first().map(|row| web_sessions::Model::from_query_result(row, "")).transpose()?;
    Ok(session.and_then(|row| from_row(tx, row)).zip(Some(memberships::from_rows(&rows)?)))
}

/// Updates a session if it still exists. Never changes its creation time.
pub async fn update(tx: &Tx, record: &Record) -> Result<(), Error> {
    web_sessions::Entity::update_many()
        .col_expr(web_sessions::Column::LoginId, Expr::value(record.login.map(|id| id.0)))
        .col_expr(web_sessions::Column::Data, Expr::value(tx.secret_keys().seal_bytes(&record.data)?))
        .col_expr(web_sessions::Column::ExpiresAt, Expr::value(record.expires_at))
        .filter(web_sessions::Column::Id.eq(record.key.as_str()))
        .exec(&**tx)
        .await?;
    Ok(())
}

pub async fn delete(tx: &Tx, id: &str) -> Result<(), Error> {
    web_sessions::Entity::delete_by_id(key(id)).exec(&**tx).await?;
    Ok(())
}

/// Like [`delete`]. Returns `true` to only one of several callers.
pub(crate) async fn take(tx: &Tx, id: &str) -> Result<bool, Error> {
    Ok(web_sessions::Entity::delete_by_id(key(id)).exec(&**tx).await?.rows_affected == 1)
}

/// Whether an unexpired session has this [`key`].
pub(crate) async fn exists(tx: &Tx, key: &str, now: Timestamp) -> Result<bool, Error> {
    let query = web_sessions::Entity::find_by_id(key).filter(web_sessions::Column::ExpiresAt.gt(now));
    Ok(query.one(&**tx).await?.is_some())
}

/// Deletes expired sessions, and returns the number deleted.
pub async fn delete_expired(tx: &Tx, now: Timestamp) -> Result<u64, Error> {
    let expired = web_sessions::Entity::delete_many().filter(web_sessions::Column::ExpiresAt.lte(now));
    Ok(expired.exec(&**tx).await?.rows_affected)
}

/// Deletes all sessions of a login, except the one with the id `keep`.
pub async fn delete_all_for_login(tx: &Tx, login: LoginId, keep: Option<&str>) -> Result<(), Error> {
    let mut query = web_sessions::Entity::delete_many().filter(web_sessions::Column::LoginId.eq(login.0));
    if let Some(keep) = keep {
        query = query.filter(web_sessions::Column::Id.ne(key(keep)));
    }
    query.exec(&**tx).await?;
    Ok(())
}

/// Deletes a login's session by its stored `key`, and returns whether it existed.
pub async fn delete_by_key(tx: &Tx, login: LoginId, key: &str) -> Result<bool, Error> {
    let query = web_sessions::Entity::delete_many()
        .filter(web_sessions::Column::Id.eq(key))
        .filter(web_sessions::Column::LoginId.eq(login.0));
    Ok(query.exec(&**tx).await?.rows_affected > 0)
}

/// Returns a login's unexpired sessions, the newest first.
pub async fn for_login(tx: &Tx, login: LoginId, now: Timestamp) -> Result<Vec<Record>, Error> {
    let query = web_sessions::Entity::find()
        .filter(web_sessions::Column::LoginId.eq(login.0))
        .filter(web_sessions::Column::ExpiresAt.gt(now))
        .order_by_desc(web_sessions::Column::CreatedAt);
    Ok(query.all(&**tx).await?.into_iter().filter_map(|row| from_row(tx, row)).collect())
}
