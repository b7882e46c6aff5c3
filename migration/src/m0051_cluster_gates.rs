//! The gates of clusters: their settings and keys, the changes that wait or are permitted, and what they have seen.

use crate::build::{drop_all, index, keyed, table, unique};
use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::*;

const TABLES: &[&str] = &["cluster_gates", "gate_permits", "gate_changes", "gate_releases", "gate_users"];
const COLUMNS: [(&str, &str); 2] = [("clusters", "gate"), ("requests", "admission")];

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        for (table, column) in COLUMNS {
            manager.alter_table(Table::alter().table(table).add_column(text_null(column)).to_owned()).await?;
        }
        let owners = [
            ("organization_id", "organizations", ForeignKeyAction::Restrict),
            ("cluster_id", "clusters", ForeignKeyAction::Restrict),
        ];
        let owned = |columns: Vec<ColumnDef>| [vec![uuid("organization_id"), uuid("cluster_id")], columns].concat();

        let columns = owned(vec![
            string("key"),
            string_null("previous_key"),
            timestamp_with_time_zone_null("previous_key_until"),
            string("hash_key"),
            timestamp_with_time_zone_null("last_seen_at"),
            string("last_revision"),
        ]);
        keyed(manager, "cluster_gates", columns, &["cluster_id"], &owners).await?;
        unique(manager, "cluster_gates", &["key"]).await?;
        index(manager, "cluster_gates", &["previous_key"]).await?;

        let columns = owned(vec![
            pk_uuid("id"),
            string("holder"),
            uuid("member_id"),
            string("stage"),
            boolean("is_break_glass"),
            big_integer("size"),
            integer("count"),
            timestamp_with_time_zone("due_at"),
        ]);
        table(manager, "gate_permits", columns, &owners).await?;
        index(manager, "gate_permits", &["due_at"]).await?;
        index(manager, "gate_permits", &["cluster_id", "holder"]).await?;

        let columns = vec![
            uuid("permit_id"),
            string("key"),
            integer_null("position"),
            string("reuse"),
            string_null("reported_by"),
            boolean_null("succeeded"),
            timestamp_with_time_zone_null("used_at"),
            string_null("namespace"),
            text_null("proposal"),
            text_null("release"),
        ];
        let permit = [("permit_id", "gate_permits", ForeignKeyAction::Cascade)];
        keyed(manager, "gate_changes", columns, &["permit_id", "key"], &permit).await?;
        index(manager, "gate_changes", &["reported_by"]).await?;

        let columns = owned(vec![string("key"), text("history")]);
        keyed(manager, "gate_releases", columns, &["cluster_id", "key"], &owners).await?;

        let columns = owned(vec![
            text("name"),
            big_integer("changes"),
            text("last_change"),
            timestamp_with_time_zone("last_seen_at"),
        ]);
        keyed(manager, "gate_users", columns, &["cluster_id", "name"], &owners).await
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        drop_all(manager, TABLES).await?;
        for (table, column) in COLUMNS {
            manager.alter_table(Table::alter().table(table).drop_column(column).to_owned()).await?;
        }
        Ok(())
    }
}
