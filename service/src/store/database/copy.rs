//! Copies all tables from one database to another, also between SQLite and PostgreSQL. Values pass through the
//! entities, which handle each database's formats. Triggers aren't copied: the target has its own, to keep tables
//! append-only and to update the version of the [`facts`](crate::store::organization::facts).

use crate::store::entities::{
    self, StoredSecret, audit_keys, database_identities, organizations, setup_links, web_sessions,
};
use crate::store::{MAX_ROWS_PER_STATEMENT, Tx};
use crate::{Error, OrInternal};
use sea_orm::sea_query::{Expr, ExprTrait, Order, Query};
use sea_orm::{
    ColumnTrait, ConnectionTrait, DatabaseBackend, DbErr, EntityTrait, FromQueryResult, IdenStatic, Iterable,
    ModelTrait, PaginatorTrait, PrimaryKeyToColumn, QueryFilter, QueryResult, Value,
};

/// Slightly below SQLite's limit on bind parameters.
const MAX_VALUES_PER_STATEMENT: usize = 32_000;

/// The tables whose rows can hold whole payloads, and the smaller batch size for them.
const LARGE_ROW_TABLES: ([&str; 5], usize) =
    (["payloads", "deliveries", "executions", "gate_changes", "gate_releases"], 8);

/// Defines `all_tables`. List each table after the tables that it refers to. Rows are copied in primary key order, or
/// `by` other columns if they refer to rows of the same table.
macro_rules! tables {
    ($($table:ident $(by $($key:ident)+)?,)*) => {
        pub(in crate::store) fn all_tables() -> Vec<Table> {
            vec![$(Table::new::<entities::$table::Entity>(&[$($(entities::$table::Column::$key.as_str()),+)?])),*]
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
    makers,
    pipeline_sessions,
    code_host_ids,
    code_host_tokens,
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
    request_origins,
    request_jobs,
    co_requesters,
    narrowed_doubts,
    request_policies,
    request_places,
    request_reminders,
    pending_policies,
    reviews,
    claims,
    idempotency_keys,
    refused_attempts,
    given_rights,
    // The trigger on `events` leaves existing rows alone.
    related_events,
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
    gate_records,
    gate_passes,
    gate_releases,
    gate_users,
    schedule_versions,
    slack_connections,
    slack_states,
    slack_users,
    slack_messages,
    restores,
    database_identities,
}

/// An entity as plain data, so that the code that copies it is compiled once.
pub(in crate::store) struct Table {
    pub name: &'static str,
    pub columns: Vec<&'static str>,
    /// The columns of the type [`StoredSecret`].
    pub secrets: Vec<&'static str>,
    pub sort_key: Vec<&'static str>,
    /// Returns a row's values in the order of `columns`.
    pub read_row: fn(&QueryResult) -> Result<Vec<Value>, DbErr>,
}

impl Table {
    // Loops, because iterator adapters would be compiled for each entity.
    fn new<E: EntityTrait>(order: &[&'static str]) -> Self {
        let (mut columns, mut secrets, mut sort_key) = (Vec::new(), Vec::new(), order.to_vec());
        for column in E::Column::iter() {
            columns.push(column.as_str());
            if *column.def().get_column_type() == <StoredSecret as sea_orm::sea_query::ValueType>::column_type() {
                secrets.push(column.as_str());
            }
        }
        if order.is_empty() {
            for key in E::PrimaryKey::iter() {
                sort_key.push(key.into_column().as_str());
            }
        }
        let read_row = |row: &QueryResult| {
            let (model, mut values) = (E::Model::from_query_result(row, "")?, Vec::new());
            for column in E::Column::iter() {
                values.push(model.get(column));
            }
            Ok(values)
        };
        Self { name: E::default().table_name(), columns, secrets, sort_key, read_row }
    }

    async fn count_rows(&self, tx: &Tx) -> Result<u64, Error> {
        let row = tx.query_one(Query::select().expr(Expr::cust("COUNT(*)")).from(self.name)).await?;
        let count: i64 = row.ok_or_else(|| Error::internal("a count returned no row"))?.try_get_by_index(0)?;
        u64::try_from(count).or_internal()
    }
}

/// Returns the name and columns of each table that is copied.
pub fn tables() -> Vec<(&'static str, Vec<&'static str>)> {
    all_tables().into_iter().map(|table| (table.name, table.columns)).collect()
}

/// Copies all rows and returns their number. Fails with [`Error::Conflict`] if the target already contains data.
pub async fn copy_all_tables(from: &Tx, to: &Tx) -> Result<u64, Error> {
    let mut rows = 0;
    delete_first_start_rows(to).await?;
    toggle_facts_triggers(to, "DISABLE").await?;
    for table in all_tables() {
        rows += copy_table(from, to, &table).await?;
    }
    toggle_facts_triggers(to, "ENABLE").await?;
    restore_facts_versions(from, to).await?;
    super::identity::save_current(to).await?;
    Ok(rows)
}

/// Deletes the leftovers of a server that was started but never set up: an unused signing key, the setup link and
/// anonymous browser sessions.
async fn delete_first_start_rows(to: &Tx) -> Result<(), Error> {
    if organizations::Entity::find().count(&**to).await? == 0 {
        audit_keys::Entity::delete_many().exec(&**to).await?;
        database_identities::Entity::delete_many().exec(&**to).await?;
        setup_links::Entity::delete_many().exec(&**to).await?;
        web_sessions::Entity::delete_many().filter(web_sessions::Column::LoginId.is_null()).exec(&**to).await?;
    }
    Ok(())
}

/// Copies a table in batches, then checks that the row counts match.
async fn copy_table(from: &Tx, to: &Tx, table: &Table) -> Result<u64, Error> {
    let Table { name, ref columns, ref sort_key, read_row, .. } = *table;
    if table.count_rows(to).await? > 0 {
        return Err(Error::Conflict(t!(database.table_not_empty, table = name)));
    }
    let context = format!("failed to copy the table {name}");
    let batch_size = if LARGE_ROW_TABLES.0.contains(&name) {
        LARGE_ROW_TABLES.1
    } else {
        MAX_ROWS_PER_STATEMENT.min(MAX_VALUES_PER_STATEMENT / columns.len())
    };
    let qualified = |column: &&'static str| Expr::col((name, *column));
    let mut first_batch =
        Query::select().exprs(columns.iter().map(qualified)).from(name).limit(batch_size as u64).take();
    for column in sort_key {
        first_batch.order_by_expr(qualified(column), Order::Asc);
    }
    let mut batch = first_batch.clone();
    loop {
        let rows = from.query_all(&batch).await.or_internal_in(&context)?;
        let rows =
            rows.into_iter().map(|row| read_row(&row)).collect::<Result<Vec<_>, _>>().or_internal_in(&context)?;
        let Some(last) = rows.last() else { break };
        let positions = sort_key.iter().filter_map(|key| columns.iter().position(|column| column == key));
        let last_key = Expr::tuple(positions.map(|position| Expr::val(last[position].clone())));
        batch = first_batch.clone();
        batch.and_where(Expr::tuple(sort_key.iter().map(qualified)).gt(last_key));
        let mut insert = Query::insert().into_table(name).columns(columns.clone()).to_owned();
        for row in rows {
            insert.values(row.into_iter().map(Expr::val)).or_internal_in(&context)?;
        }
        to.execute(&insert).await.or_internal_in(&context)?;
    }
    let (before, now) = (table.count_rows(from).await?, table.count_rows(to).await?);
    if before != now {
        return Err(Error::internal(format!("the table {name} has {before} rows, but {now} were copied")));
    }
    tracing::info!(table = name, rows = now, "copied a table");
    Ok(now)
}

/// Runs `ENABLE` or `DISABLE` on PostgreSQL's triggers that update the version of the [`facts`](crate::store::organization::facts).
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

/// Restores each organization's versions of the facts, which triggers changed while later tables were copied.
async fn restore_facts_versions(from: &Tx, to: &Tx) -> Result<(), Error> {
    use organizations::{Column, Entity};
    for organization in Entity::find().all(&**from).await? {
        let update = Entity::update_many()
            .col_expr(Column::FactsVersion, Expr::val(organization.facts_version))
            .col_expr(Column::PeopleVersion, Expr::val(organization.people_version))
            .col_expr(Column::ResourcesVersion, Expr::val(organization.resources_version))
            .col_expr(Column::PoliciesVersion, Expr::val(organization.policies_version))
            .col_expr(Column::TokensVersion, Expr::val(organization.tokens_version));
        update.filter(Column::Id.eq(organization.id)).exec(&**to).await?;
    }
    Ok(())
}
