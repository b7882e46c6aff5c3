//! Records wrong second-factor codes per login. They share the table of one-time links, because they also expire, and
//! are deleted when the login's password changes.

use crate::Error;
use crate::store::Tx;
use crate::store::entities::account_links;
use account_links::Column as C;
use governance::Timestamp;
use governance::ids::LoginId;
use sea_orm::{ActiveModelTrait, ColumnTrait, EntityTrait, QueryFilter, Set};
use uuid::Uuid;

/// The `purpose` that marks these rows. No real link uses it.
const PURPOSE: &str = "wrong-code";

/// A summary of a login's unexpired wrong codes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WrongCodes {
    pub count: usize,
    /// Whether the user was emailed about any of the wrong codes.
    pub mailed: bool,
}

pub async fn for_login(tx: &Tx, login: LoginId, now: Timestamp) -> Result<WrongCodes, Error> {
    let query = account_links::Entity::find()
        .filter(C::LoginId.eq(login.0))
        .filter(C::Purpose.eq(PURPOSE))
        .filter(C::ExpiresAt.gt(now));
    let rows = query.all(&**tx).await?;
    Ok(WrongCodes { count: rows.len(), mailed: rows.iter().any(|row| row.email.is_some()) })
}

/// Records a wrong code that counts until `until`. `mailed_to` is the address that is warned about it, if any.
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
        // The row has no secret. No secret hashes to an id, so it can't be used as a link.
        secret_hash: Set(id.to_string()),
        email: Set(mailed_to),
        made_by: Set(None),
        created_at: Set(now),
        expires_at: Set(until),
    };
    row.insert(&**tx).await?;
    Ok(())
}
