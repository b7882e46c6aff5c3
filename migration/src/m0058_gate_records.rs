//! The changes that passed under a request, and the commit of a sync that waits.

use crate::build::{drop_all, keyed};
use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::*;

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        manager.alter_table(Table::alter().table("gate_changes").add_column(text_null("revision")).to_owned()).await?;
        let columns = vec![uuid("request_id"), integer("position"), timestamp_with_time_zone("at"), text("text")];
        let request = [("request_id", "requests", ForeignKeyAction::Restrict)];
        keyed(manager, "gate_records", columns, &["request_id", "position"], &request).await
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        drop_all(manager, &["gate_records"]).await?;
        manager.alter_table(Table::alter().table("gate_changes").drop_column("revision").to_owned()).await
    }
}
