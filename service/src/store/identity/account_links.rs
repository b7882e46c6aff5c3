//! One-time links for a login, such as password resets. Only the hashes of their secrets are stored.

use crate::Error;
use crate::store::Tx;
use crate::store::entities::account_links;
use account_links::Column as C;
use governance::Timestamp;
use governance::ids::LoginId;
use sea_orm::{ActiveModelTrait, ColumnTrait, EntityTrait, QueryFilter, Set};
use uuid::Uuid;

#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "lowercase", const_into_str)]
pub enum LinkPurpose {
    /// Choosing a new password.
    Password,
    /// Verifying an email address, which then becomes the login's address.
    Email,
    /// Logging in when no single sign-on provider works.
    Login,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AccountLink {
    pub login: LoginId,
    /// The address that the link was mailed to. `None` if someone hands the link over instead.
    pub email: Option<String>,
    pub expires_at: Timestamp,
}

pub async fn insert(
    tx: &Tx,
    purpose: LinkPurpose,
    link: &AccountLink,
    hash: &str,
    now: Timestamp,
) -> Result<(), Error> {
    let row = account_links::ActiveModel {
        id: Set(Uuid::now_v7()),
        login_id: Set(link.login.0),
        purpose: Set(purpose.into_str().to_owned()),
        secret_hash: Set(hash.to_owned()),
        email: Set(link.email.clone()),
        made_by: Set(None),
        created_at: Set(now),
        expires_at: Set(link.expires_at),
    };
    row.insert(&**tx).await?;
    Ok(())
}

/// Inserts a link and deletes the login's older links with the same purpose.
pub async fn replace(
    tx: &Tx,
    purpose: LinkPurpose,
    link: &AccountLink,
    hash: &str,
    now: Timestamp,
) -> Result<(), Error> {
    let older = account_links::Entity::delete_many().filter(C::LoginId.eq(link.login.0));
    older.filter(C::Purpose.eq(purpose.into_str())).exec(&**tx).await?;
    insert(tx, purpose, link, hash, now).await
}

/// Finds an unexpired link by the hash of its secret.
pub async fn find(tx: &Tx, purpose: LinkPurpose, hash: &str, now: Timestamp) -> Result<Option<AccountLink>, Error> {
    let query = account_links::Entity::find()
        .filter(C::SecretHash.eq(hash))
        .filter(C::Purpose.eq(purpose.into_str()))
        // A link that a member made for a colleague would let them approve as that colleague.
        .filter(C::MadeBy.is_null())
        .filter(C::ExpiresAt.gt(now));
    Ok(query.one(&**tx).await?.map(|row| AccountLink {
        login: LoginId(row.login_id),
        email: row.email,
        expires_at: row.expires_at,
    }))
}

/// Deletes a link so that it works only once. Returns whether it existed.
pub async fn consume(tx: &Tx, purpose: LinkPurpose, hash: &str) -> Result<bool, Error> {
    let delete = account_links::Entity::delete_many().filter(C::SecretHash.eq(hash));
    Ok(delete.filter(C::Purpose.eq(purpose.into_str())).exec(&**tx).await?.rows_affected == 1)
}

pub async fn delete_for_login(tx: &Tx, login: LoginId) -> Result<(), Error> {
    account_links::Entity::delete_many().filter(C::LoginId.eq(login.0)).exec(&**tx).await?;
    Ok(())
}

pub async fn delete_expired(tx: &Tx, now: Timestamp) -> Result<(), Error> {
    account_links::Entity::delete_many().filter(C::ExpiresAt.lte(now)).exec(&**tx).await?;
    Ok(())
}
