//! Stores a release's outline, which is used to find its base, and the reason if it has no base.

use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::*;

const COLUMNS: [&str; 2] = ["outline", "base_doubt"];

/// A pending release can have the wrong base, so a worker compares it again.
const COMPARE_AGAIN: &str = "UPDATE change_summaries \
     SET comparison = NULL, compare_at = (SELECT opened_at FROM requests WHERE id = change_summaries.request_id) \
     WHERE base_id IS NOT NULL AND request_id IN (SELECT id FROM requests WHERE state = 'pending')";

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        for column in COLUMNS {
            manager
                .alter_table(Table::alter().table("change_summaries").add_column(text_null(column)).to_owned())
                .await?;
        }
        manager.get_connection().execute_unprepared(COMPARE_AGAIN).await?;
        Ok(())
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        for column in COLUMNS {
            manager.alter_table(Table::alter().table("change_summaries").drop_column(column).to_owned()).await?;
        }
        Ok(())
    }
}
