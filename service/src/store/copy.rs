//! Copies all tables from one database to another, also between SQLite and PostgreSQL. Values pass through the
//! entities, which handle each database's formats. Triggers aren't copied: the target has its own, to keep tables
//! append-only and to update the version of the [`facts`](super::facts).

use super::entities::{self, audit_keys, organizations, setup_links, web_sessions};
use super::{MAX_ROWS_PER_STATEMENT, Tx};
use crate::{Error, OrInternal};
use sea_orm::sea_query::{Expr, ExprTrait};
use sea_orm::{
    ColumnTrait, ConnectionTrait, DatabaseBackend, EntityTrait, IdenStatic, IntoActiveModel, Iterable, ModelTrait,
    PaginatorTrait, PrimaryKeyToColumn, QueryFilter, QueryOrder, QuerySelect,
};

/// Slightly below SQLite's limit on bind parameters.
const MAX_VALUES_PER_STATEMENT: usize = 32_000;

/// The tables whose rows can hold whole payloads, and the smaller batch size for them.
const LARGE_ROW_TABLES: ([&str; 5], usize) =
    (["payloads", "deliveries", "executions", "gate_changes", "gate_releases"], 8);

/// Generates `tables` and `copy_all_tables` from one list of tables. List each table after the tables that it refers
/// to. Rows are copied in primary key order, or `by` other columns if they refer to rows of the same table.
macro_rules! tables {
    ($($table:ident $(by $($key:ident)+)?,)*) => {
        /// Returns the name and columns of each table that is copied.
        pub fn tables() -> Vec<(&'static str, Vec<&'static str>)> {
            vec![$(table_and_column_names::<entities::$table::Entity>()),*]
        }

        /// Copies all rows and returns their number. Fails with [`Error::Conflict`] if the target already contains
        /// data.
        pub async fn copy_all_tables(from: &Tx, to: &Tx) -> Result<u64, Error> {
            let mut rows = 0;
            delete_first_start_rows(to).await?;
            toggle_facts_triggers(to, "DISABLE").await?;
            $({
                use entities::$table::{Column, Entity};
                let key: &[Column] = &[$($(Column::$key),+)?];
                rows += Box::pin(copy_table::<Entity>(from, to, key)).await?;
            })*
            toggle_facts_triggers(to, "ENABLE").await?;
            restore_facts_versions(from, to).await?;
            Ok(rows)
        }
    };
}

tables! {
    logins,
    factors,
    recovery_codes,
    web_sessions,
    setup_links,
    provider_links,
    organizations,
    message_settings,
    sign_on_rules,
    members,
    scim_connections,
    scim_users,
    scim_groups,
    scim_group_users,
    scim_members,
    account_links,
    account_mails,
    known_browsers,
    org_roles,
    member_roles,
    teams,
    team_members,
    delegations,
    service_accounts,
    erasures,
    clusters,
    projects,
    actions,
    environments,
    tokens,
    pipeline_sessions,
    code_host_ids,
    invitations,
    policies,
    policy_versions,
    bindings,
    // A resubmitted request refers to an earlier request of its organization.
    requests by OrganizationId Number,
    payloads,
    removed_payloads,
    bound_inputs,
    change_summaries,
    request_policies,
    request_places,
    request_reminders,
    pending_policies,
    reviews,
    claims,
    idempotency_keys,
    events,
    audit_keys,
    audit_checkpoints,
    audit_checks,
    notifications,
    muted_notifications,
    unmailed_notifications,
    notification_sweeps,
    late_notifications,
    expiry_warnings,
    quiet_hours,
    break_glass_sessions,
    break_glass_follow_ups,
    alerts,
    webhooks,
    deliveries,
    delivery_attempts,
    executors,
    executions,
    mails,
    insight_progress,
    insight_days,
    insight_requests,
    cluster_gates,
    gate_permits,
    gate_changes,
    gate_releases,
    gate_users,
    schedule_versions,
    slack_connections,
    slack_states,
    slack_users,
    slack_messages,
}

fn table_and_column_names<E: EntityTrait>() -> (&'static str, Vec<&'static str>) {
    (E::default().table_name(), E::Column::iter().map(|column| column.as_str()).collect())
}

/// Deletes the leftovers of a server that was started but never set up: an unused signing key, the setup link and
/// anonymous browser sessions.
async fn delete_first_start_rows(to: &Tx) -> Result<(), Error> {
    if organizations::Entity::find().count(&**to).await? == 0 {
        audit_keys::Entity::delete_many().exec(&**to).await?;
        setup_links::Entity::delete_many().exec(&**to).await?;
        web_sessions::Entity::delete_many().filter(web_sessions::Column::LoginId.is_null()).exec(&**to).await?;
    }
    Ok(())
}

/// Copies a table in batches, then checks that the row counts match.
async fn copy_table<E>(from: &Tx, to: &Tx, key: &[E::Column]) -> Result<u64, Error>
where
    E: EntityTrait,
    E::Model: IntoActiveModel<E::ActiveModel> + Sync + 'static,
{
    let name = E::default().table_name();
    if E::find().count(&**to).await? > 0 {
        return Err(Error::Conflict(t!(database.table_not_empty, table = name)));
    }
    let context = format!("failed to copy the table {name}");
    let primary: Vec<_> = E::PrimaryKey::iter().map(PrimaryKeyToColumn::into_column).collect();
    let key: &[E::Column] = if key.is_empty() { &primary } else { key };
    let sort_key = || Expr::tuple(key.iter().map(|column| Expr::col(column.as_column_ref())));
    let batch_size = if LARGE_ROW_TABLES.0.contains(&name) {
        LARGE_ROW_TABLES.1
    } else {
        MAX_ROWS_PER_STATEMENT.min(MAX_VALUES_PER_STATEMENT / E::Column::iter().count())
    };
    let mut query = E::find();
    loop {
        for column in key {
            query = query.order_by_asc(*column);
        }
        let rows = query.limit(batch_size as u64).all(&**from).await.or_internal_in(&context)?;
        let Some(last) = rows.last() else { break };
        let last = Expr::tuple(key.iter().map(|column| Expr::val(last.get(*column))));
        query = E::find().filter(sort_key().gt(last));
        let rows = rows.into_iter().map(|row| -> E::ActiveModel { row.into_active_model() });
        E::insert_many(rows).exec_without_returning(&**to).await.or_internal_in(&context)?;
    }
    let (before, now) = (E::find().count(&**from).await?, E::find().count(&**to).await?);
    if before != now {
        return Err(Error::internal(format!("the table {name} has {before} rows, but {now} were copied")));
    }
    tracing::info!(table = name, rows = now, "copied a table");
    Ok(now)
}

/// Runs `ENABLE` or `DISABLE` on PostgreSQL's triggers that update the version of the [`facts`](super::facts).
///
/// The triggers slow a copy down: each run leaves a dead version of the organization's row until the transaction ends,
/// and every later foreign key check has to scan all of them.
async fn toggle_facts_triggers(to: &Tx, keyword: &str) -> Result<(), Error> {
    if to.get_database_backend() == DatabaseBackend::Postgres {
        let statement = format!(
            "DO $$ DECLARE t record; BEGIN \
             FOR t IN SELECT tgrelid::regclass AS name, tgname FROM pg_trigger \
             WHERE tgname LIKE '%\\_renew\\_facts' AND pg_table_is_visible(tgrelid) \
             LOOP EXECUTE format('ALTER TABLE %s {keyword} TRIGGER %I', t.name, t.tgname); END LOOP; END $$"
        );
        to.execute_unprepared(&statement).await?;
    }
    Ok(())
}

/// Restores each organization's `facts_version`, which triggers changed while later tables were copied.
async fn restore_facts_versions(from: &Tx, to: &Tx) -> Result<(), Error> {
    use organizations::{Column, Entity};
    for organization in Entity::find().all(&**from).await? {
        let version = Expr::val(organization.facts_version);
        let update = Entity::update_many().col_expr(Column::FactsVersion, version);
        update.filter(Column::Id.eq(organization.id)).exec(&**to).await?;
    }
    Ok(())
}
