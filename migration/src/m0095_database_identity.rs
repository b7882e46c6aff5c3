//! Remembers which PostgreSQL database the data was in, so that a start notices a restored dump.

use crate::build::{drop_all, table};
use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::*;

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        table(manager, "database_identities", vec![text("identity").primary_key().to_owned()], &[]).await
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        drop_all(manager, &["database_identities"]).await
    }
}
