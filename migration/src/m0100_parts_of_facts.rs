//! Gives each large part of the facts a version of its own, so that a change reloads only its part.

use crate::build::{add_columns, drop_columns};
use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::*;
use sea_orm_migration::sea_orm::DatabaseBackend;

/// Each new column of `organizations`, with the tables of its part.
const PARTS: [(&str, &[&str]); 4] = [
    ("people_version", &["members", "service_accounts", "teams", "team_members", "org_roles", "member_roles"]),
    ("resources_version", &["projects", "environments", "clusters", "actions", "schedule_versions", "restores"]),
    ("policies_version", &["policies", "policy_versions", "bindings"]),
    ("tokens_version", &["tokens"]),
];

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let (nil, random) = match manager.get_database_backend() {
            DatabaseBackend::Postgres => ("'00000000-0000-0000-0000-000000000000'", "gen_random_uuid()"),
            _ => ("X'00000000000000000000000000000000'", "randomblob(16)"),
        };
        for (column, _) in PARTS {
            add_columns(manager, "organizations", &[uuid(column).default(Expr::cust(nil)).to_owned()]).await?;
            let fill = format!("UPDATE organizations SET {column} = {random}");
            manager.get_connection().execute_unprepared(&fill).await?;
        }

        replace_triggers(manager, |column| format!("facts_version = {random}, {column} = {random}")).await
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let is_postgres = manager.get_database_backend() == DatabaseBackend::Postgres;
        let random = if is_postgres { "gen_random_uuid()" } else { "randomblob(16)" };
        replace_triggers(manager, |_| format!("facts_version = {random}")).await?;

        drop_columns(manager, "organizations", &PARTS.map(|(column, _)| uuid(column))).await
    }
}

/// `assignments` gives what a trigger sets, for the column of its table's part.
async fn replace_triggers(manager: &SchemaManager<'_>, assignments: impl Fn(&str) -> String) -> Result<(), DbErr> {
    let is_postgres = manager.get_database_backend() == DatabaseBackend::Postgres;
    let mut statements = Vec::new();
    for (column, tables) in PARTS {
        for table in tables {
            let renew = |rows: &[&str]| {
                let ids = Vec::from_iter(rows.iter().map(|row| organization_of(table, row)));
                format!("UPDATE organizations SET {} WHERE id IN ({});", assignments(column), ids.join(", "))
            };
            if is_postgres {
                statements.push(function(&format!("{table}_renew_facts"), &renew(&["NEW", "OLD"])));
                continue;
            }
            // A token's other columns change with each use.
            let update = if *table == "tokens" { "UPDATE OF id, organization_id, revoked_at" } else { "UPDATE" };
            let events: [(_, _, &[&str]); 3] =
                [("insert", "INSERT", &["NEW"]), ("delete", "DELETE", &["OLD"]), ("update", update, &["NEW", "OLD"])];
            for (name, event, rows) in events {
                let trigger = format!("{table}_renew_facts_on_{name}");
                statements.push(format!("DROP TRIGGER {trigger}"));
                statements.push(format!("CREATE TRIGGER {trigger} AFTER {event} ON {table} BEGIN {} END", renew(rows)));
            }
        }
    }

    // The tables that an import fills share one function for inserts.
    if is_postgres {
        let [people, resources] = ["people_version", "resources_version"].map(|column| {
            format!(
                "UPDATE organizations SET {} WHERE id IN (SELECT organization_id FROM inserted);",
                assignments(column)
            )
        });
        let body = format!("IF TG_TABLE_NAME IN ('projects', 'environments') THEN {resources} ELSE {people} END IF;");
        statements.push(function("renew_facts_of_inserted", &body));
    }

    for statement in statements {
        manager.get_connection().execute_unprepared(&statement).await?;
    }
    Ok(())
}

fn organization_of(table: &str, row: &str) -> String {
    let (parent, column) = match table {
        "team_members" => ("teams", "team_id"),
        "member_roles" => ("org_roles", "role_id"),
        "policy_versions" => ("policies", "policy_id"),
        _ => return format!("{row}.organization_id"),
    };
    format!("(SELECT organization_id FROM {parent} WHERE id = {row}.{column})")
}

fn function(name: &str, body: &str) -> String {
    format!(
        "CREATE OR REPLACE FUNCTION {name}() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN {body} RETURN NULL; END $$"
    )
}
