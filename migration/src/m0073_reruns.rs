//! The tokens with which Countersign re-runs jobs, the job of each request, and the last poll of a waiting job.

use crate::build::{drop_all, index, keyed, table};
use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::*;

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let organization = ("organization_id", "organizations", ForeignKeyAction::Restrict);
        let token_columns = vec![
            uuid("organization_id"),
            text("issuer"),
            string("host"),
            text("token"),
            big_integer("account_id"),
            text("account_name"),
            timestamp_with_time_zone("saved_at"),
            text_null("refusal"),
        ];
        keyed(manager, "code_host_tokens", token_columns, &["organization_id", "issuer"], &[organization]).await?;

        let job_columns = vec![
            pk_uuid("id"),
            uuid("organization_id"),
            text("issuer"),
            text("run"),
            text("origin"),
            big_integer("job_id"),
            uuid_null("starter_id"),
            boolean("is_from_listed_bot"),
            integer("attempts"),
            timestamp_with_time_zone_null("next_at"),
            timestamp_with_time_zone_null("ready_at"),
            timestamp_with_time_zone_null("started_at"),
            text_null("failure"),
            text("posts"),
        ];
        let request = ("id", "requests", ForeignKeyAction::Cascade);
        table(manager, "request_jobs", job_columns, &[organization, request]).await?;
        index(manager, "request_jobs", &["next_at"]).await?;
        index(manager, "request_jobs", &["organization_id", "run"]).await?;

        let polled_at = timestamp_with_time_zone_null("polled_at");
        manager.alter_table(Table::alter().table("requests").add_column(polled_at).to_owned()).await
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        manager.alter_table(Table::alter().table("requests").drop_column("polled_at").to_owned()).await?;
        drop_all(manager, &["code_host_tokens", "request_jobs"]).await
    }
}
