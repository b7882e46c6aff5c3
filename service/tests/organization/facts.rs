//! The cached `Facts` of an organization always match the database, whichever process or SQL statement changes it.

use crate::break_glass::one_hour_session;
use crate::support::{SampleOrganization, World, world_with_cast};
use governance::event::NotificationKind;
use governance::organization::action::ActionBody;
use governance::samples::production_gate_body;
use governance::wire::delegations::DelegationBody;
use governance::wire::directory::MemberBody;
use governance::wire::executors::ExecutorBody;
use governance::wire::notifications::NotificationPreferences;
use governance::wire::policies::BindBody;
use governance::wire::requests::{OpenBody, TargetBody};
use governance::wire::service_accounts::ServiceAccountBody;
use governance::{Refusal, Roster};
use messages::webhooks::WebhookBody;
use sea_orm::{ConnectionTrait, DatabaseBackend, Statement};
use service::store::organization::facts::{load_uncached, roster, snapshot};
use service::store::{Store, Tx};
use service::{
    Error, System, actions, bindings, break_glass, delegations, directory, executors, notifications, policies,
    requests, service_accounts, webhooks,
};
use std::collections::BTreeSet;
use std::sync::Arc;

/// A database column, with a SQL expression that changes its value.
struct TableColumn {
    table: String,
    name: String,
    new_value_sql: &'static str,
}

async fn query_string_triples(tx: &Tx, sql: &str) -> Vec<(String, String, String)> {
    let rows = tx.query_all_raw(Statement::from_string(tx.get_database_backend(), sql)).await.unwrap();
    let text = |row: &sea_orm::QueryResult, at: usize| row.try_get_by_index::<String>(at).unwrap();
    rows.iter().map(|row| (text(row, 0), text(row, 1), text(row, 2))).collect()
}

async fn all_columns(tx: &Tx) -> Vec<TableColumn> {
    let sqlite = tx.get_database_backend() == DatabaseBackend::Sqlite;
    let sql = if sqlite {
        "SELECT t.name, c.name, lower(c.type) FROM sqlite_master t, pragma_table_info(t.name) c WHERE t.type = 'table'"
    } else {
        "SELECT table_name::text, column_name::text, data_type::text FROM information_schema.columns \
         WHERE table_schema = 'public'"
    };
    let other = |kind: &str| match kind {
        kind if kind.starts_with("uuid") && sqlite => "randomblob(16)",
        kind if kind.starts_with("uuid") => "gen_random_uuid()",
        kind if kind.starts_with("timestamp") && sqlite => "'2031-01-01 00:00:00+00:00'",
        kind if kind.starts_with("timestamp") => "'2031-01-01T00:00:00Z'",
        kind if kind.starts_with("bool") => "NOT coalesce({c}, FALSE)",
        kind if kind.contains("int") => "coalesce({c}, 0) + 1",
        kind if kind.contains("char") || kind.contains("text") => "coalesce({c}, '') || 'x'",
        _ => "NULL",
    };
    let all = query_string_triples(tx, sql).await;
    all.into_iter().map(|(table, name, kind)| TableColumn { new_value_sql: other(&kind), table, name }).collect()
}

/// Makes Bo the delegate of Ana for today.
async fn create_delegation(world: &World, cast: &SampleOrganization) {
    let today = world.system.now().date_naive();
    let body = DelegationBody { delegate: "Bo".into(), first_day: today, last_day: today, note: String::new() };
    delegations::create(&world.system, &cast.ana, body, None).await.unwrap();
}

/// Creates an organization with rows in every table that `Facts` is loaded from.
async fn world_with_all_facts() -> (World, SampleOrganization) {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    let policy = policies::create(system, di, &production_gate_body(), None).await.unwrap();
    let environment = Some("api/production".to_owned());
    let bind = BindBody { policy: policy.id.to_string(), environment, ..BindBody::default() };
    bindings::bind(system, di, &bind, "", None).await.unwrap();
    let action = ActionBody { key: "terraform.apply".into(), ..ActionBody::default() };
    actions::create(system, di, &action).await.unwrap();
    world.token(di, &["requests.read"]).await;
    let scopes = vec!["requests.read".to_owned()];
    let account = ServiceAccountBody { name: "Deployments".into(), scopes, ..ServiceAccountBody::default() };
    service_accounts::create(system, di, account, &[], None).await.unwrap();
    let url = "https://deploy.example.com/".to_owned();
    let body = ExecutorBody {
        project: Some("api".into()),
        url,
        time_limit_minutes: 30,
        enabled: true,
        ..ExecutorBody::default()
    };
    executors::create(system, di, body, None).await.unwrap();
    let body = WebhookBody {
        name: "All".into(),
        format: None,
        url: "https://hooks.example.com/".into(),
        events: vec!["*".into()],
        enabled: true,
        cdevents: None,
        chat: None,
        projects: None,
        clusters: None,
    };
    webhooks::create(system, di, body, None).await.unwrap();
    let kinds = vec![NotificationKind::Waiting];
    let wanted = NotificationPreferences { kinds, email: Vec::new(), quiet_hours: None };
    notifications::set_preferences(system, di, &wanted).await.unwrap();
    service::restores::record(system).await.unwrap();
    world.clock.advance(chrono::TimeDelta::seconds(1));
    break_glass::start(system, di, &one_hour_session(), None).await.unwrap();
    crate::outgoing::slack::connect(system, di, "xoxb-1", Default::default()).await.unwrap();
    create_delegation(&world, &cast).await;
    (world, cast)
}

/// Updates every column and deletes the rows of every table, one statement at a time. After each statement, the cached
/// snapshot must equal a fresh read in the same transaction.
#[tokio::test]
async fn no_sql_statement_leaves_the_cache_stale() {
    let (world, cast) = world_with_all_facts().await;
    let store = &world.system.store;
    let tx = store.read().await.unwrap();
    let before = format!("{:?}", load_uncached(&tx, cast.organization).await.unwrap());
    let columns = all_columns(&tx).await;
    drop(tx);
    let tables: BTreeSet<&str> = columns.iter().map(|column| column.table.as_str()).collect();
    let change = |column: &TableColumn| {
        let TableColumn { table, name, new_value_sql: other } = column;
        (table.clone(), format!("UPDATE \"{table}\" SET \"{name}\" = {}", other.replace("{c}", &format!("\"{name}\""))))
    };
    let remove = |table: &&str| ((*table).to_owned(), format!("DELETE FROM \"{table}\""));
    let mut kept = BTreeSet::new();
    for (table, statement) in columns.iter().map(change).chain(tables.iter().map(remove)) {
        let tx = store.write().await.unwrap();
        // Warm the cache, as in a running server.
        snapshot(&tx, cast.organization).await.unwrap();
        // Keys and constraints reject some of the statements.
        if tx.execute_unprepared(&statement).await.is_err() {
            continue;
        }
        let anew = load_uncached(&tx, cast.organization).await.map(|facts| format!("{facts:?}")).ok();
        let now = snapshot(&tx, cast.organization).await.map(|snapshot| format!("{:?}", snapshot.facts)).ok();
        assert_eq!(now, anew, "{statement}");
        if anew.as_ref() != Some(&before) {
            kept.insert(table);
        }
    }
    let expected = [
        "actions",
        "bindings",
        "break_glass_sessions",
        "clusters",
        "delegations",
        "environments",
        "executors",
        "member_roles",
        "members",
        "muted_notifications",
        "org_roles",
        "policies",
        "policy_versions",
        "projects",
        "restores",
        "service_accounts",
        "slack_connections",
        "team_members",
        "teams",
        "tokens",
        "unmailed_notifications",
        "webhooks",
    ];
    assert_eq!(kept, expected.map(str::to_owned).into(), "the tables that what is kept is read from");
}

#[tokio::test]
async fn roster_is_cached_until_members_or_teams_change() {
    let (world, cast) = world_with_cast().await;
    let people = async || {
        let tx = world.system.store.read().await.unwrap();
        roster(&tx, cast.organization).await.unwrap()
    };
    // Compare by pointer, to detect a reloaded but equal roster.
    let same =
        |one: &Roster, other: &Roster| std::ptr::eq(one.members().next().unwrap(), other.members().next().unwrap());
    let before = people().await;
    world.token(&cast.di, &["requests.read"]).await;
    assert!(same(&before, &people().await), "a token changes no one");
    create_delegation(&world, &cast).await;
    assert!(same(&before, &people().await), "nor does who approves for whom");
    world.create_team(&cast.di, "data", &[&cast.ana]).await;
    assert!(!same(&before, &people().await));
}

/// Creates a second `System` on the same database, as another server process would.
async fn second_process(world: &World) -> System {
    let store = Store::connect(&world.database.url).await.unwrap();
    System::new(store, Arc::new(world.clock.clone()), "https://countersign.example/")
}

#[tokio::test]
async fn change_by_one_process_applies_in_the_next_transaction_of_another() {
    let (world, cast) = world_with_cast().await;
    let other = second_process(&world).await;
    let target = TargetBody { project: Some("api".into()), environment: Some("staging".into()), cluster: None };
    let open = async |system: &System| {
        let body = OpenBody {
            action: "release.deploy".into(),
            target: target.clone(),
            reason: "Fix".into(),
            ..OpenBody::default()
        };
        requests::open(system, &cast.el, requests::Submission::new(body), None).await
    };
    open(&world.system).await.unwrap();
    open(&other).await.unwrap();
    // Remove a role.
    let roles = |roles: &[&str]| {
        let org_roles = Some(roles.iter().map(|role| (*role).to_owned()).collect());
        MemberBody { org_roles, ..MemberBody::default() }
    };
    directory::members::update(&other, &cast.di, cast.el.member, roles(&["auditor"]), None).await.unwrap();
    assert!(matches!(open(&world.system).await, Err(Error::Forbidden(_))));
    directory::members::update(&world.system, &cast.di, cast.el.member, roles(&["member"]), None).await.unwrap();
    open(&other).await.unwrap();
    // Delete a resource.
    directory::environments::delete(&world.system, &cast.di, cast.staging, "").await.unwrap();
    assert!(matches!(open(&other).await, Err(Error::Invalid(_) | Error::Refused(Refusal::Violations(_)))));
    // Deactivate a member.
    world.deactivate(&cast.di, cast.el.member).await;
    assert!(matches!(open(&other).await, Err(Error::Unauthenticated)));
}

#[tokio::test]
async fn change_reloads_only_its_own_part() {
    let (world, cast) = world_with_all_facts().await;
    let load = async || {
        let tx = world.system.store.read().await.unwrap();
        service::store::organization::facts::load(&tx, cast.organization).await.unwrap()
    };
    // Compare by pointer, to detect a reloaded but equal part.
    let kept_parts = |one: &governance::Facts, other: &governance::Facts| {
        let people = std::ptr::eq(one.roster.members().next().unwrap(), other.roster.members().next().unwrap());
        let resources =
            std::ptr::eq(one.resources.projects().next().unwrap(), other.resources.projects().next().unwrap());
        [people, resources, one.policies.is_copy_of(&other.policies)]
    };

    let before = load().await;
    world.create_project(&cast.di, "shop").await;
    let with_project = load().await;
    assert_eq!(kept_parts(&before, &with_project), [true, false, true]);
    world.create_team(&cast.di, "data", &[&cast.ana]).await;
    assert_eq!(kept_parts(&with_project, &load().await), [false, true, false], "guards depend on people");
}

/// PostgreSQL sends held writes as one statement, whose triggers run only at its end.
#[tokio::test]
async fn tables_of_held_writes_have_only_known_triggers() {
    let (world, _) = world_with_cast().await;
    let tx = world.system.store.read().await.unwrap();
    if tx.get_database_backend() != DatabaseBackend::Postgres {
        return;
    }
    let sql = "SELECT tgname::text, '', '' FROM pg_trigger WHERE NOT tgisinternal \
               AND tgname !~ 'renew_facts|append_only|no_truncate' ORDER BY 1";
    let names = Vec::from_iter(query_string_triples(&tx, sql).await.into_iter().map(|(name, ..)| name));
    assert_eq!(names, ["events_note_deployment", "events_note_related"], "tell `postgres_batch` about a new one");
}
