//! The Slack app: an organization's connection and its state, the members' Slack users, and their direct messages.

use crate::build::{drop_all, index, keyed, renew_facts_on_change, table, unique, unique_where};
use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::*;
use sea_orm_migration::sea_orm::DatabaseBackend;

const TABLES: &[&str] = &["slack_connections", "slack_states", "slack_users", "slack_messages"];

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        manager.alter_table(Table::alter().table("reviews").add_column(string_null("via")).to_owned()).await?;
        let organization = ("organization_id", "organizations", ForeignKeyAction::Restrict);
        let member = ("member_id", "members", ForeignKeyAction::Restrict);

        let columns = vec![
            uuid("organization_id"),
            uuid("revision"),
            string("team_id"),
            string("team_name"),
            string("bot_user_id"),
            text("bot_token"),
            string("transport"),
            text("secret"),
        ];
        keyed(manager, "slack_connections", columns, &["organization_id"], &[organization]).await?;
        unique(manager, "slack_connections", &["team_id", "bot_user_id"]).await?;
        renew_facts_on_change(manager, "slack_connections").await?;

        let columns = vec![
            uuid("organization_id"),
            uuid_null("holder"),
            timestamp_with_time_zone_null("leased_until"),
            timestamp_with_time_zone_null("socket_since"),
            integer("sockets"),
            text_null("socket_error"),
            timestamp_with_time_zone_null("last_click_at"),
        ];
        keyed(manager, "slack_states", columns, &["organization_id"], &[organization]).await?;

        let columns = vec![
            uuid("member_id"),
            uuid("organization_id"),
            string_null("user_id"),
            string_null("user_name"),
            string_null("channel"),
            timestamp_with_time_zone_null("linked_at"),
            string_null("email"),
            string_null("problem"),
            timestamp_with_time_zone_null("checked_at"),
            text("muted"),
        ];
        keyed(manager, "slack_users", columns, &["member_id"], &[organization, member]).await?;
        index(manager, "slack_users", &["organization_id"]).await?;
        unique_where(manager, "slack_users", &["organization_id", "user_id"], "linked_at IS NOT NULL").await?;

        let columns = vec![
            pk_uuid("id"),
            uuid("organization_id"),
            uuid("member_id"),
            uuid_null("request_id"),
            uuid_null("event_id"),
            string("purpose"),
            text_null("link"),
            string_null("channel"),
            string_null("ts"),
            string_null("content_hash"),
            boolean("is_live"),
            boolean("is_stale"),
            integer("attempts"),
            integer("failures"),
            timestamp_with_time_zone("created_at"),
            timestamp_with_time_zone_null("next_at"),
            timestamp_with_time_zone_null("clicked_at"),
            text_null("last_error"),
        ];
        let request = ("request_id", "requests", ForeignKeyAction::Restrict);
        let event = ("event_id", "events", ForeignKeyAction::Restrict);
        table(manager, "slack_messages", columns, &[organization, member, request, event]).await?;
        for column in ["next_at", "request_id", "event_id", "member_id", "organization_id"] {
            index(manager, "slack_messages", &[column]).await?;
        }
        Ok(())
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        drop_all(manager, TABLES).await?;
        if manager.get_database_backend() == DatabaseBackend::Postgres {
            manager.get_connection().execute_unprepared("DROP FUNCTION slack_connections_renew_facts()").await?;
        }
        manager.alter_table(Table::alter().table("reviews").drop_column("via").to_owned()).await
    }
}
