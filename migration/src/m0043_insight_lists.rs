//! Insights list the requests behind two more figures: expired requests, and pairs of people. The server adds those that
//! were counted before. It doesn't count them again, which would move them to the teams that reviewers are in today.

use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::*;

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let mut column = big_integer("listed");
        column.default(0);
        manager.alter_table(Table::alter().table("insight_progress").add_column(column).to_owned()).await
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        manager.alter_table(Table::alter().table("insight_progress").drop_column("listed").to_owned()).await
    }
}
