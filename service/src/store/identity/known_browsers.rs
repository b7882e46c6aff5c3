//! Stores the browsers that people have logged in with, each under a hash that identifies it.

use crate::Error;
use crate::store::Tx;
use crate::store::entities::known_browsers;
use governance::Timestamp;
use governance::ids::LoginId;
use known_browsers::Column as C;
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, EntityTrait, PaginatorTrait, QueryFilter, QuerySelect, QueryTrait, Set};

pub async fn has_any(tx: &Tx, login: LoginId) -> Result<bool, Error> {
    let query = known_browsers::Entity::find().filter(C::LoginId.eq(login.0)).limit(1);
    Ok(query.count(&**tx).await? > 0)
}

/// Records a login from a browser, and returns whether the browser was already known.
pub async fn record_login(tx: &Tx, login: LoginId, browser_hash: &str, now: Timestamp) -> Result<bool, Error> {
    let updated = known_browsers::Entity::update_many()
        .col_expr(C::LastAt, Expr::value(now))
        .filter(C::LoginId.eq(login.0))
        .filter(C::Mark.eq(browser_hash))
        .exec(&**tx)
        .await?;
    if updated.rows_affected > 0 {
        return Ok(true);
    }
    let row =
        known_browsers::ActiveModel { login_id: Set(login.0), mark: Set(browser_hash.to_owned()), last_at: Set(now) };
    // If two logins race, both report a new browser.
    known_browsers::Entity::insert(row).on_conflict_do_nothing().exec_without_returning(&**tx).await?;
    Ok(false)
}

/// Deletes browsers last used before `before`, but only for people who have logged in since. Otherwise a person's next
/// login would look like their first, which sends no email about a new browser.
pub async fn purge(tx: &Tx, before: Timestamp) -> Result<(), Error> {
    let recent_logins = known_browsers::Entity::find().select_only().column(C::LoginId).filter(C::LastAt.gte(before));
    known_browsers::Entity::delete_many()
        .filter(C::LastAt.lt(before))
        .filter(C::LoginId.in_subquery(recent_logins.into_query()))
        .exec(&**tx)
        .await?;
    Ok(())
}
