//! The wrong codes that were entered for logins. They are kept among the one-time links: like these, they expire, and end with
//! the login's password.

use super::{Tx, entities::account_links};
use crate::Error;
use account_links::Column as C;
use governance::Timestamp;
use governance::ids::LoginId;
use sea_orm::{ActiveModelTrait, ColumnTrait, EntityTrait, QueryFilter, Set};
use uuid::Uuid;

/// What they are kept as. No link has this purpose.
const PURPOSE: &str = "wrong-code";

/// Those of a login that count.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WrongCodes {
    pub count: usize,
    /// Whether the login's holder was mailed about one of them.
    pub mailed: bool,
}

/// Those of a login that haven't expired.
pub async fn of_login(tx: &Tx, login: LoginId, now: Timestamp) -> Result<WrongCodes, Error> {
    let query = account_links::Entity::find()
        .filter(C::LoginId.eq(login.0))
        .filter(C::Purpose.eq(PURPOSE))
        .filter(C::ExpiresAt.gt(now));
    let rows = query.all(&**tx).await?;
    Ok(WrongCodes { count: rows.len(), mailed: rows.iter().any(|row| row.email.is_some()) })
}

/// Adds one that counts until an instant, with the address that is mailed about it, if one is.
pub async fn insert(
    tx: &Tx,
    login: LoginId,
    mailed_to: Option<String>,
    now: Timestamp,
    until: Timestamp,
) -> Result<(), Error> {
    let id = Uuid::now_v7();
    let row = account_links::ActiveModel {
        id: Set(id),
        login_id: Set(login.0),
        purpose: Set(PURPOSE.to_owned()),
        // It has no secret, and no secret has this hash.
        secret_hash: Set(id.to_string()),
        email: Set(mailed_to),
        made_by: Set(None),
        created_at: Set(now),
        expires_at: Set(until),
    };
    row.insert(&**tx).await?;
    Ok(())
}
