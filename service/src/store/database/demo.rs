//! Distinguishes a demo database from one with real data.

use crate::Error;
use crate::store::Tx;
use crate::store::entities::logins;
use crate::store::organization::organizations;
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, PaginatorTrait, QueryFilter, QuerySelect, Statement};

/// Whether a SQLite database holds a demo, recognized by logins with email addresses at `domain`. A database without
/// tables or organizations also counts as a demo. An unreadable one doesn't.
pub async fn is_demo(tx: &Tx, domain: &str) -> bool {
    let tables = Statement::from_string(tx.get_database_backend(), "SELECT 1 FROM sqlite_master");
    tx.query_one_raw(tables).await.is_ok_and(|table| table.is_none())
        || has_logins_at_domain(tx, domain).await.unwrap_or(false)
        || organizations::has_any(tx).await.is_ok_and(|any| !any)
}

async fn has_logins_at_domain(tx: &Tx, domain: &str) -> Result<bool, Error> {
    let people = logins::Entity::find().filter(logins::Column::Email.ends_with(format!("@{domain}")));
    Ok(people.limit(1).count(&**tx).await? > 0)
}
