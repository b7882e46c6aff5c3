//! The ids that names at GitHub and GitLab had in the first ID token.

use crate::build::{drop_all, table, unique};
use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::*;

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let columns = vec![
            pk_uuid("id"),
            uuid("organization_id"),
            string("host"),
            text("issuer"),
            string("kind"),
            text("name"),
            text("host_id"),
            timestamp_with_time_zone("first_seen_at"),
        ];
        let organization = ("organization_id", "organizations", ForeignKeyAction::Restrict);
        table(manager, "code_host_ids", columns, &[organization]).await?;
        unique(manager, "code_host_ids", &["organization_id", "issuer", "kind", "name"]).await
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        drop_all(manager, &["code_host_ids"]).await
    }
}
