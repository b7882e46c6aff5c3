//! A colleague's re-run has a second requester, and a trusted pipeline can let the merge queue name its requester.

use crate::build::{drop_all, index, renew_facts_on_change, table};
use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::*;
use sea_orm_migration::sea_orm::DatabaseBackend;

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let columns = vec![uuid("request_id").primary_key().to_owned(), uuid("organization_id"), uuid("member_id")];
        let references = [("request_id", "requests"), ("organization_id", "organizations"), ("member_id", "members")];
        table(
            manager,
            "co_requesters",
            columns,
            &references.map(|(column, to)| (column, to, ForeignKeyAction::Restrict)),
        )
        .await?;
        index(manager, "co_requesters", &["organization_id"]).await?;
        renew_facts_on_change(manager, "co_requesters").await?;
        manager
            .alter_table(
                Table::alter().table("tokens").add_column(boolean("allow_merge_queue").default(false)).to_owned(),
            )
            .await
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        drop_all(manager, &["co_requesters"]).await?;
        if manager.get_database_backend() == DatabaseBackend::Postgres {
            manager.get_connection().execute_unprepared("DROP FUNCTION co_requesters_renew_facts()").await?;
        }
        manager.alter_table(Table::alter().table("tokens").drop_column("allow_merge_queue").to_owned()).await
    }
}
