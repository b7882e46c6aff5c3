//! An approval can cover files and a command line besides the payload.

use crate::build::{drop_all, table};
use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::*;

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let columns = vec![uuid("request_id").primary_key().to_owned(), text("inputs")];
        table(manager, "bound_inputs", columns, &[("request_id", "requests", ForeignKeyAction::Restrict)]).await
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        drop_all(manager, &["bound_inputs"]).await
    }
}
