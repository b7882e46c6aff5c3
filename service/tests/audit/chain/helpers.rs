//! Shared helpers that generate audit events and tamper with the database directly.

use crate::support::{SampleOrganization, World};
use governance::ids::RequestId;
use governance::policy::PolicyBody;
use governance::policy::draft::QuorumBody;
use governance::request::Verdict;
use governance::samples::production_gate_body;
use governance::wire::policies::BindBody;
use governance::wire::requests::{OpenBody, ReviewBody, TargetBody};
use sea_orm::{ConnectOptions, ConnectionTrait, Database, DatabaseBackend, DatabaseConnection};
use service::{Caller, bindings, policies, requests};

/// Binds a policy that requires one approval for production.
pub async fn protect_production(world: &World, cast: &SampleOrganization) {
    let quorum = QuorumBody { min_approvals: 1, ..QuorumBody::default() };
    let body = PolicyBody { quorum, ..production_gate_body() };
    let policy = policies::create(&world.system, &cast.di, &body, None).await.unwrap();
    let body =
        BindBody { policy: policy.id.to_string(), environment: Some("api/production".into()), ..BindBody::default() };
    bindings::bind(&world.system, &cast.di, &body, "", None).await.unwrap();
}

/// Opens a request to deploy to `project / environment`.
pub async fn open_deployment(world: &World, caller: &Caller, project: &str, environment: &str) -> RequestId {
    let target = TargetBody { project: Some(project.into()), environment: Some(environment.into()), cluster: None };
    let (action, reason) = ("release.deploy".into(), "Größe \"L\"\n€ 😀".into());
    let body = OpenBody { action, target, reason, ..OpenBody::default() };
    requests::open(&world.system, caller, requests::Submission::new(body), None).await.unwrap().request.id
}

pub async fn review(world: &World, caller: &Caller, id: RequestId, verdict: Verdict) {
    let body = ReviewBody::new(verdict, "Seen");
    requests::review(&world.system, caller, id, body).await.unwrap();
}

pub async fn connect(world: &World) -> DatabaseConnection {
    let mut options = ConnectOptions::new(&world.database.url);
    options.max_connections(1).sqlx_logging(false);
    options.map_sqlx_sqlite_opts(|sqlite| sqlite.foreign_keys(false));
    Database::connect(options).await.unwrap()
}

/// Opens a connection that bypasses the append-only triggers and foreign keys.
pub async fn tampering_connection(world: &World) -> DatabaseConnection {
    let connection = connect(world).await;
    let statements: &[&str] = match connection.get_database_backend() {
        DatabaseBackend::Postgres => &["SET session_replication_role = replica"],
        _ => &[
            "DROP TRIGGER IF EXISTS events_no_update",
            "DROP TRIGGER IF EXISTS events_no_delete",
            "DROP TRIGGER IF EXISTS audit_checkpoints_no_update",
            "DROP TRIGGER IF EXISTS audit_checkpoints_no_delete",
        ],
    };
    run_sql(&connection, statements).await;
    connection
}

/// Runs SQL statements, in which `ACME` and `OTHER` stand for the two organizations' IDs.
pub async fn run_sql(connection: &DatabaseConnection, statements: &[&str]) {
    for statement in statements {
        let statement = statement
            .replace("ACME", "(SELECT id FROM organizations WHERE name = 'Acme')")
            .replace("OTHER", "(SELECT id FROM organizations WHERE name = 'Other')");
        if let Err(error) = connection.execute_unprepared(&statement).await {
            panic!("{statement}: {error}");
        }
    }
}
