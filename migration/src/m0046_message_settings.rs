//! An organization can keep summaries of payloads out of emails and chat messages.

use crate::build::{drop_all, table};
use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::*;

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let columns = vec![uuid("organization_id").primary_key().to_owned(), boolean("show_changes")];
        table(manager, "message_settings", columns, &[("organization_id", "organizations", ForeignKeyAction::Restrict)])
            .await
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        drop_all(manager, &["message_settings"]).await
    }
}
