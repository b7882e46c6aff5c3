//! Stores the second factors and recovery codes of logins.

use crate::Error;
use crate::store::Tx;
use crate::store::entities::{StoredSecret, factors, logins, recovery_codes};
use factors::Column as C;
use governance::ids::LoginId;
use governance::{Factor, Timestamp};
use recovery_codes::Column as R;
use sea_orm::sea_query::{Expr, LockType};
use sea_orm::{
    ActiveModelTrait, ColumnTrait, EntityTrait, IntoActiveModel, PaginatorTrait, QueryFilter, QueryOrder, QuerySelect,
    Set,
};
use uuid::Uuid;

/// A passkey or an authenticator app.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoredFactor {
    pub id: Uuid,
    pub login: LoginId,
    pub factor: Factor,
    pub name: String,
    /// The WebAuthn credential id of a passkey.
    pub credential: Option<String>,
    /// The public key of a passkey, or the secret of an app.
    pub key: String,
    /// A passkey's signature counter, or the time step of an app's last code.
    pub counter: i64,
    /// Whether the passkey has ever performed user verification. `None` for apps, and for passkeys last used before
    /// this was tracked.
    pub verifies_user: Option<bool>,
    pub created_at: Timestamp,
    pub used_at: Option<Timestamp>,
}

fn from_row(tx: &Tx, row: factors::Model) -> Result<StoredFactor, Error> {
    Ok(StoredFactor {
        id: row.id,
        login: LoginId(row.login_id),
        factor: row.kind.parse().map_err(|_| Error::internal("an unknown kind of second factor"))?,
        name: row.name,
        credential: row.credential,
        key: tx.open(&row.key)?,
        counter: row.counter,
        verifies_user: row.verifies_user,
        created_at: row.created_at,
        used_at: row.used_at,
    })
}

pub async fn has_any(tx: &Tx, login: LoginId) -> Result<bool, Error> {
    Ok(factors::Entity::find().filter(C::LoginId.eq(login.0)).limit(1).count(&**tx).await? > 0)
}

/// Returns a login's second factors, oldest first.
pub async fn list_for_login(tx: &Tx, login: LoginId) -> Result<Vec<StoredFactor>, Error> {
    let query = factors::Entity::find().filter(C::LoginId.eq(login.0)).order_by_asc(C::Id);
    query.all(&**tx).await?.into_iter().map(|row| from_row(tx, row)).collect()
}

/// Like [`list_for_login`], but locks the login, so that no one else changes its factors until the transaction ends.
pub async fn list_for_update(tx: &Tx, login: LoginId) -> Result<Vec<StoredFactor>, Error> {
    logins::Entity::find_by_id(login.0).lock(LockType::NoKeyUpdate).one(&**tx).await?;
    list_for_login(tx, login).await
}

pub async fn find_by_credential(tx: &Tx, credential: &str) -> Result<Option<StoredFactor>, Error> {
    let query = factors::Entity::find().filter(C::Credential.eq(credential));
    query.one(&**tx).await?.map(|row| from_row(tx, row)).transpose()
}

/// Inserts a second factor. Fails with [`Error::Conflict`] if the passkey is already registered.
pub async fn insert(tx: &Tx, new: &StoredFactor) -> Result<(), Error> {
    let row = factors::Model {
        id: new.id,
        login_id: new.login.0,
        kind: new.factor.into_str().to_owned(),
        name: new.name.clone(),
        credential: new.credential.clone(),
        // A passkey's key is public, and must outlive a lost key.
        key: if new.credential.is_some() { StoredSecret::from_column(new.key.clone()) } else { tx.seal(&new.key)? },
        counter: new.counter,
        verifies_user: new.verifies_user,
        created_at: new.created_at,
        used_at: new.used_at,
    };
    row.into_active_model().reset_all().insert(&**tx).await?;
    Ok(())
}

pub async fn rename(tx: &Tx, login: LoginId, id: Uuid, name: &str) -> Result<(), Error> {
    let update = factors::Entity::update_many().col_expr(C::Name, Expr::value(name));
    let result = update.filter(C::Id.eq(id)).filter(C::LoginId.eq(login.0)).exec(&**tx).await?;
    if result.rows_affected == 1 { Ok(()) } else { Err(Error::NotFound(t!(errors.second_factor))) }
}

pub async fn delete(tx: &Tx, id: Uuid) -> Result<(), Error> {
    factors::Entity::delete_by_id(id).exec(&**tx).await?;
    Ok(())
}

/// Records a use of a factor, and saves its `verifies_user`. Returns `false` if the counter has changed since `factor`
/// was loaded, so that a code works only once.
pub async fn record_use(tx: &Tx, factor: &StoredFactor, counter: i64, now: Timestamp) -> Result<bool, Error> {
    let result = factors::Entity::update_many()
        .col_expr(C::Counter, Expr::value(counter))
        .col_expr(C::VerifiesUser, Expr::value(factor.verifies_user))
        .col_expr(C::UsedAt, Expr::value(now))
        .filter(C::Id.eq(factor.id))
        .filter(C::Counter.eq(factor.counter))
        .exec(&**tx)
        .await?;
    Ok(result.rows_affected == 1)
}

pub async fn recovery_codes_left(tx: &Tx, login: LoginId) -> Result<u64, Error> {
    Ok(recovery_codes::Entity::find().filter(R::LoginId.eq(login.0)).count(&**tx).await?)
}

/// Replaces all recovery codes of a login. An empty list deletes them.
pub async fn replace_recovery_codes(tx: &Tx, login: LoginId, hashes: &[String]) -> Result<(), Error> {
    recovery_codes::Entity::delete_many().filter(R::LoginId.eq(login.0)).exec(&**tx).await?;
    for hash in hashes {
        let row = recovery_codes::ActiveModel { login_id: Set(login.0), hash: Set(hash.clone()) };
        recovery_codes::Entity::insert(row).exec_without_returning(&**tx).await?;
    }
    Ok(())
}

/// Deletes a recovery code so that it works only once. Returns whether it existed.
pub async fn consume_recovery_code(tx: &Tx, login: LoginId, hash: &str) -> Result<bool, Error> {
    let result = recovery_codes::Entity::delete_by_id((login.0, hash.to_owned())).exec(&**tx).await?;
    Ok(result.rows_affected == 1)
}
