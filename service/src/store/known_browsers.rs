//! The browsers in which people logged in, each under a hash of what it is known by.

use super::{Tx, entities::known_browsers};
use crate::Error;
use governance::Timestamp;
use governance::ids::LoginId;
use known_browsers::Column as C;
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, EntityTrait, PaginatorTrait, QueryFilter, QuerySelect, QueryTrait, Set};

/// Whether any browser of a login is known.
pub async fn any(tx: &Tx, login: LoginId) -> Result<bool, Error> {
    let query = known_browsers::Entity::find().filter(C::LoginId.eq(login.0)).limit(1);
    Ok(query.count(&**tx).await? > 0)
}

/// Notes that someone logged in with a browser, and tells whether it was known before.
pub async fn note(tx: &Tx, login: LoginId, mark: &str, now: Timestamp) -> Result<bool, Error> {
    let seen = known_browsers::Entity::update_many()
        .col_expr(C::LastAt, Expr::value(now))
        .filter(C::LoginId.eq(login.0))
        .filter(C::Mark.eq(mark))
        .exec(&**tx)
        .await?;
    if seen.rows_affected > 0 {
        return Ok(true);
    }
    let row = known_browsers::ActiveModel { login_id: Set(login.0), mark: Set(mark.to_owned()), last_at: Set(now) };
    // Of two at once, both are new.
    known_browsers::Entity::insert(row).on_conflict_do_nothing().exec_without_returning(&**tx).await?;
    Ok(false)
}

/// Forgets browsers that were last used before an instant, of those who logged in since. Whoever didn't keeps theirs: without
/// any, the next login would pass for their first.
pub async fn forget(tx: &Tx, before: Timestamp) -> Result<(), Error> {
    let lately = known_browsers::Entity::find().select_only().column(C::LoginId).filter(C::LastAt.gte(before));
    known_browsers::Entity::delete_many()
        .filter(C::LastAt.lt(before))
        .filter(C::LoginId.in_subquery(lately.into_query()))
        .exec(&**tx)
        .await?;
    Ok(())
}
