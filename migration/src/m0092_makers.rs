//! Remembers who made each account, secret and trusted pipeline. Stored ones have no maker, so they count as confirmed.

use crate::build::{add_columns, drop_all, drop_columns, index, renew_facts_on_change, table};
use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::*;
use sea_orm_migration::sea_orm::DatabaseBackend;

const NEW_COLUMNS: [(&str, &str); 6] = [
    ("tokens", "secret_id"),
    ("tokens", "previous_secret_id"),
    ("requests", "secret_id"),
    ("invitations", "made_by"),
    ("invitations", "first_made_by"),
    ("scim_connections", "made_by"),
];

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let columns = vec![
            uuid("id").primary_key().to_owned(),
            uuid("organization_id"),
            uuid("made_by"),
            uuid("first_made_by"),
            uuid_null("token_id"),
            boolean("is_confirmed"),
            boolean("awaits_provider"),
        ];
        let references = [("organization_id", "organizations"), ("made_by", "members"), ("token_id", "tokens")];
        let references = references.map(|(column, to)| (column, to, ForeignKeyAction::Restrict));
        table(manager, "makers", columns, &references).await?;
        index(manager, "makers", &["organization_id"]).await?;
        renew_facts_on_change(manager, "makers").await?;

        for (table, column) in NEW_COLUMNS {
            add_columns(manager, table, &[uuid_null(column)]).await?;
        }
        Ok(())
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        for (table, column) in NEW_COLUMNS {
            drop_columns(manager, table, &[uuid_null(column)]).await?;
        }

        drop_all(manager, &["makers"]).await?;
        if manager.get_database_backend() == DatabaseBackend::Postgres {
            manager.get_connection().execute_unprepared("DROP FUNCTION makers_renew_facts()").await?;
        }
        Ok(())
    }
}
