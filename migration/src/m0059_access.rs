//! Who has access to a project or a cluster. The triggers of both tables renew the facts for any column.

use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::*;

const TABLES: [&str; 2] = ["projects", "clusters"];

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        for table in TABLES {
            manager.alter_table(Table::alter().table(table).add_column(text_null("access")).to_owned()).await?;
        }
        Ok(())
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        for table in TABLES {
            manager.alter_table(Table::alter().table(table).drop_column("access").to_owned()).await?;
        }
        Ok(())
    }
}
