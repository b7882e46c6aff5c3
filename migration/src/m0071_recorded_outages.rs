//! A request stores the record of an outage that has outdated it.

use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::*;

const COLUMN: &str = "outage_record_id";

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        manager.alter_table(Table::alter().table("requests").add_column(uuid_null(COLUMN)).to_owned()).await
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        manager.alter_table(Table::alter().table("requests").drop_column(COLUMN).to_owned()).await
    }
}
