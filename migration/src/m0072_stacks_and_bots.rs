//! A request for an own action stores its verified leg, and a trusted pipeline lists the bots that can start its jobs.

use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::*;

const COLUMNS: [(&str, &str); 2] = [("requests", "leg"), ("tokens", "bots")];

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        for (table, column) in COLUMNS {
            manager.alter_table(Table::alter().table(table).add_column(text_null(column)).to_owned()).await?;
        }
        Ok(())
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        for (table, column) in COLUMNS {
            manager.alter_table(Table::alter().table(table).drop_column(column).to_owned()).await?;
        }
        Ok(())
    }
}
