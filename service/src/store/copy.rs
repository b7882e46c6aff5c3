//! Copies every table from one database to another, of the same kind or not. Values go through the entities, which know
//! how each database keeps them. What differs afterwards is nothing that anybody sees: the triggers that forbid changes
//! and renew [`facts`](super::facts) are the target's own.

use super::entities::{self, audit_keys, organizations, setup_links, web_sessions};
use super::{CHUNK, Tx};
use crate::Error;
use sea_orm::sea_query::{Expr, ExprTrait};
use sea_orm::{
    ColumnTrait, ConnectionTrait, DatabaseBackend, DbErr, EntityTrait, IdenStatic, IntoActiveModel, Iterable,
    ModelTrait, PaginatorTrait, PrimaryKeyToColumn, QueryFilter, QueryOrder, QuerySelect,
};

/// The most values that SQLite takes in a statement, and a little less.
const VALUES: usize = 32_000;

/// Tables whose rows can hold whole payloads, and how many of these are in memory at once.
const LARGE: ([&str; 3], usize) = (["payloads", "deliveries", "executions"], 8);

/// Names the tables once, for all that is done with each. A table stands after those that it refers to. Rows are copied in
/// the order of the primary key, or `by` other columns, where they refer to rows of the same table.
macro_rules! tables {
    ($($table:ident $(by $($key:ident)+)?,)*) => {
        /// The tables that are copied, each with its columns.
        pub fn tables() -> Vec<(&'static str, Vec<&'static str>)> {
            vec![$(described::<entities::$table::Entity>()),*]
        }

        /// Copies every row, and gives how many there are.
        ///
        /// # Errors
        /// [`Error::Conflict`] where there is data in the target.
        pub async fn everything(from: &Tx, to: &Tx) -> Result<u64, Error> {
            let mut rows = 0;
            leave_first_start(to).await?;
            renewing(to, "DISABLE").await?;
            $({
                use entities::$table::{Column, Entity};
                let key: &[Column] = &[$($(Column::$key),+)?];
                rows += Box::pin(table::<Entity>(from, to, key)).await?;
            })*
            renewing(to, "ENABLE").await?;
            keep_versions(from, to).await?;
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
    // A request can ask again for what an earlier one of its organization asked for.
    requests by OrganizationId Number,
    payloads,
    removed_payloads,
    bound_inputs,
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
}

fn described<E: EntityTrait>() -> (&'static str, Vec<&'static str>) {
    (E::default().table_name(), E::Column::iter().map(|column| column.as_str()).collect())
}

/// Removes what a server leaves that was started once and never set up: a key that signed nothing, the link to set it up,
/// and the sessions of browsers in which nobody signed in.
async fn leave_first_start(to: &Tx) -> Result<(), Error> {
    if organizations::Entity::find().count(&**to).await? == 0 {
        audit_keys::Entity::delete_many().exec(&**to).await?;
        setup_links::Entity::delete_many().exec(&**to).await?;
        web_sessions::Entity::delete_many().filter(web_sessions::Column::LoginId.is_null()).exec(&**to).await?;
    }
    Ok(())
}

/// Copies a table, and compares how many rows there are.
async fn table<E>(from: &Tx, to: &Tx, key: &[E::Column]) -> Result<u64, Error>
where
    E: EntityTrait,
    E::Model: IntoActiveModel<E::ActiveModel> + Sync + 'static,
{
    let name = E::default().table_name();
    if E::find().count(&**to).await? > 0 {
        return Err(Error::Conflict(t!(database.table_not_empty, table = name)));
    }
    let failed = |error: DbErr| Error::internal(format!("the table {name} can't be copied: {error}"));
    let primary: Vec<_> = E::PrimaryKey::iter().map(PrimaryKeyToColumn::into_column).collect();
    let key: &[E::Column] = if key.is_empty() { &primary } else { key };
    let place = || Expr::tuple(key.iter().map(|column| Expr::col(column.as_column_ref())));
    let most = if LARGE.0.contains(&name) { LARGE.1 } else { CHUNK.min(VALUES / E::Column::iter().count()) };
    let mut query = E::find();
    loop {
        for column in key {
            query = query.order_by_asc(*column);
        }
        let rows = query.limit(most as u64).all(&**from).await.map_err(failed)?;
        let Some(last) = rows.last() else { break };
        let last = Expr::tuple(key.iter().map(|column| Expr::val(last.get(*column))));
        query = E::find().filter(place().gt(last));
        let rows = rows.into_iter().map(|row| -> E::ActiveModel { row.into_active_model() });
        E::insert_many(rows).exec_without_returning(&**to).await.map_err(failed)?;
    }
    let (before, now) = (E::find().count(&**from).await?, E::find().count(&**to).await?);
    if before != now {
        return Err(Error::internal(format!("the table {name} has {before} rows, but {now} were copied")));
    }
    tracing::info!(table = name, rows = now, "copied");
    Ok(now)
}

/// On PostgreSQL, turns the triggers that renew [`facts`](super::facts) off or on. Each of their updates leaves a row of the
/// organization behind until the transaction ends, and every later row that refers to the organization looks at all of them.
async fn renewing(to: &Tx, turn: &str) -> Result<(), Error> {
    if to.get_database_backend() == DatabaseBackend::Postgres {
        let statement = format!(
            "DO $$ DECLARE t record; BEGIN \
             FOR t IN SELECT tgrelid::regclass AS name, tgname FROM pg_trigger \
             WHERE tgname LIKE '%\\_renew\\_facts' AND pg_table_is_visible(tgrelid) \
             LOOP EXECUTE format('ALTER TABLE %s {turn} TRIGGER %I', t.name, t.tgname); END LOOP; END $$"
        );
        to.execute_unprepared(&statement).await?;
    }
    Ok(())
}

/// Gives organizations the versions of their facts again, which triggers drew anew with the rows that came after them.
async fn keep_versions(from: &Tx, to: &Tx) -> Result<(), Error> {
    use organizations::{Column, Entity};
    for organization in Entity::find().all(&**from).await? {
        let version = Expr::val(organization.facts_version);
        let kept = Entity::update_many().col_expr(Column::FactsVersion, version);
        kept.filter(Column::Id.eq(organization.id)).exec(&**to).await?;
    }
    Ok(())
}
