//! Stores the one-time link for the initial setup. Only the hash of its secret is stored.

use crate::Error;
use crate::store::Tx;
use crate::store::entities::setup_links;
use governance::Timestamp;
use sea_orm::sea_query::Expr;
use sea_orm::{ActiveModelTrait, ColumnTrait, Condition, EntityTrait, PaginatorTrait, QueryFilter, Set};
use uuid::Uuid;

/// Inserts a link, and deletes all unused older ones.
pub async fn replace(tx: &Tx, hash: &str, now: Timestamp, expires_at: Timestamp) -> Result<(), Error> {
    setup_links::Entity::delete_many().filter(setup_links::Column::UsedAt.is_null()).exec(&**tx).await?;
    let row = setup_links::ActiveModel {
        id: Set(Uuid::now_v7()),
        secret_hash: Set(hash.to_owned()),
        created_at: Set(now),
        expires_at: Set(expires_at),
        used_at: Set(None),
    };
    row.insert(&**tx).await?;
    Ok(())
}

/// Returns whether the link exists, is unused and hasn't expired.
pub async fn is_usable(tx: &Tx, hash: &str, now: Timestamp) -> Result<bool, Error> {
    Ok(setup_links::Entity::find().filter(usable_condition(hash, now)).count(&**tx).await? == 1)
}

/// Marks the link as used. Returns `false` if it wasn't usable.
pub async fn consume(tx: &Tx, hash: &str, now: Timestamp) -> Result<bool, Error> {
    let result = setup_links::Entity::update_many()
        .col_expr(setup_links::Column::UsedAt, Expr::value(now))
        .filter(usable_condition(hash, now))
        .exec(&**tx)
        .await?;
    Ok(result.rows_affected == 1)
}

fn usable_condition(hash: &str, now: Timestamp) -> Condition {
    Condition::all()
        .add(setup_links::Column::SecretHash.eq(hash))
        .add(setup_links::Column::UsedAt.is_null())
        .add(setup_links::Column::ExpiresAt.gt(now))
}
