//! A request keeps the dangers of its payload for good, and the payload's summary for as long as the payload.

use crate::build::{drop_all, table};
use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::*;

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        manager.alter_table(Table::alter().table("requests").add_column(text_null("assessment")).to_owned()).await?;
        let columns = vec![uuid("request_id").primary_key().to_owned(), text("summary")];
        table(manager, "change_summaries", columns, &[("request_id", "requests", ForeignKeyAction::Restrict)]).await
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        drop_all(manager, &["change_summaries"]).await?;
        manager.alter_table(Table::alter().table("requests").drop_column("assessment").to_owned()).await
    }
}
