//! Compares the latency of the inbox with 100,000 requests and with 2,000, on SQLite or PostgreSQL
//! (`TEST_DATABASE_URL`). In both organizations, every second one of the newest 2,000 requests is pending, so only the
//! length of the history differs. Each organization has 200 members.
//!
//! `cargo bench -p service --bench inbox`

#![allow(clippy::unwrap_used, reason = "a benchmark may panic")]

#[path = "../tests/support/history.rs"]
mod history;
#[path = "../tests/support/mod.rs"]
mod support;

use governance::ids::MemberId;
use governance::organization::resources::Target;
use governance::policy::{Mode, PolicyBody, PolicyMatch};
use governance::samples::{noon, production_gate_body};
use history::History;
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, ConnectionTrait, DatabaseBackend, EntityTrait, QueryFilter, Set};
use service::page::PageRequest;
use service::requests::{self, RequestQuery, StatusFilter};
use service::search::search;
use service::store::entities::{logins, member_roles, members, org_roles, organizations, team_members};
use service::store::organization::facts;
use service::{Caller, policies};
use std::time::{Duration, Instant};
use support::{SampleOrganization, World, world_with_cast};
use uuid::Uuid;

/// Number of requests in the small and the large organization.
const REQUEST_COUNTS: [u32; 2] = [2_000, 100_000];

/// Number of members in addition to those of the standard fixture.
const EXTRA_MEMBERS: usize = 195;

/// Number of timed runs per query.
const ROUNDS: usize = 300;

/// An inbox query to measure: a request list, the tab counts, or a global search.
#[expect(clippy::large_enum_variant, reason = "there are only a few cases")]
enum InboxBenchCase {
    List(RequestQuery),
    Counts,
    Search(&'static str),
}

#[tokio::main]
async fn main() {
    let rounds = std::env::var("ROUNDS").ok().and_then(|rounds| rounds.parse().ok()).unwrap_or(ROUNDS);
    let mut worlds = Vec::new();
    for count in REQUEST_COUNTS {
        worlds.push(seed_organization(count).await);
    }
    println!("{:36} {:>9} {:>9} {:>9} {:>9} {:>7}", "", "small p50", "p99", "large p50", "p99", "ratio");
    for (name, query) in queries() {
        // Alternate between the organizations, so that background load affects both equally.
        let mut timings = [Vec::new(), Vec::new()];
        for round in 0..rounds + rounds / 10 {
            for ((world, cast), timings) in worlds.iter().zip(&mut timings) {
                let caller = if name.ends_with("(none)") { &cast.el } else { &cast.ana };
                let start = Instant::now();
                run_query(world, caller, &query).await;
                if round >= rounds / 10 {
                    timings.push(start.elapsed());
                }
            }
        }
        let [small, large] = timings.map(|mut timings| {
            timings.sort();
            [timings[timings.len() / 2], timings[timings.len() * 99 / 100]]
        });
        let ms = |time: Duration| format!("{:.2} ms", time.as_secs_f64() * 1_000.0);
        let ratio = large[1].as_secs_f64() / small[1].as_secs_f64();
        let [a, b, c, d] = [small[0], small[1], large[0], large[1]].map(ms);
        println!("{name:36} {a:>9} {b:>9} {c:>9} {d:>9} {ratio:>7.2}");
    }
}

fn queries() -> Vec<(&'static str, InboxBenchCase)> {
    let list = InboxBenchCase::List;
    let pending = RequestQuery { status: Some(StatusFilter::Pending), ..RequestQuery::default() };
    let decided = RequestQuery { status: Some(StatusFilter::Decided), ..RequestQuery::default() };
    let waiting = RequestQuery { can_approve: Some(true), ..pending.clone() };
    let narrowed = RequestQuery { project: Some("api".into()), text: Some("part 13 of".into()), ..pending.clone() };
    vec![
        ("waiting for me", list(waiting.clone())),
        ("waiting for me (none)", list(waiting)),
        ("all pending", list(pending)),
        ("decided", list(decided.clone())),
        ("pending, project and text", list(narrowed)),
        ("decided, project", list(RequestQuery { project: Some("api".into()), ..decided })),
        ("counts", InboxBenchCase::Counts),
        ("counts (none)", InboxBenchCase::Counts),
        ("search", InboxBenchCase::Search("part 13")),
        ("search (none)", InboxBenchCase::Search("nothing like it")),
    ]
}

async fn run_query(world: &World, caller: &Caller, query: &InboxBenchCase) {
    match query {
        InboxBenchCase::List(filter) => {
            requests::list(&world.system, caller, filter, &PageRequest::default()).await.unwrap();
        }
        InboxBenchCase::Counts => {
            requests::counts(&world.system, caller).await.unwrap();
        }
        InboxBenchCase::Search(text) => {
            search(&world.system, caller, text).await.unwrap();
        }
    }
}

async fn seed_organization(count: u32) -> (World, SampleOrganization) {
    let (world, cast) = world_with_cast().await;
    let everyone = add_members(&world, &cast).await;
    let second = PolicyBody { name: "Second".into(), ..production_gate_body() };
    for body in [production_gate_body(), second] {
        let named = governance::policy::draft::ApproversBody { teams: vec!["SRE".into()], ..Default::default() };
        let body = PolicyBody { approvers: Some(named), ..body };
        policies::create(&world.system, &cast.di, &body, None).await.unwrap();
    }
    let mut targets = Vec::new();
    for number in 0..9 {
        let slug = format!("service-{number}");
        let project = world.create_project(&cast.di, &slug).await;
        let environment = world.create_environment(&cast.di, &slug, "production", None).await;
        targets.push(Target { project: Some(project), environment: Some(environment), cluster: None });
    }
    targets.push(Target { project: Some(cast.api), environment: Some(cast.production), cluster: Some(cast.eu_1) });
    let facts = facts::load(&world.system.store.read().await.unwrap(), cast.organization).await.unwrap();
    let policies = facts.policies.policies.iter().cloned();
    let matched =
        policies.map(|policy| PolicyMatch { policy, bindings: Vec::new(), mode: Mode::Enforce, is_guard: false });
    History {
        organization: cast.organization,
        requesters: &everyone,
        targets: &targets,
        matched: &matched.collect::<Vec<_>>(),
        count,
        is_pending: |newer| newer < 2_000 && newer % 2 == 0,
        until: noon(),
    }
    .write(&world.system.store)
    .await;
    let tx = world.system.store.write().await.unwrap();
    // Seeded requests are numbered from 1,000. Update the counter, because search uses it to decide how many to read.
    organizations::Entity::update_many()
        .col_expr(organizations::Column::RequestSequence, Expr::value(i64::from(count) + 1_000))
        .filter(organizations::Column::Id.eq(cast.organization.0))
        .exec(&*tx)
        .await
        .unwrap();
    if tx.get_database_backend() == DatabaseBackend::Postgres {
        tx.execute_unprepared("ANALYZE").await.unwrap();
    }
    tx.commit().await.unwrap();
    (world, cast)
}

/// Adds members in bulk. Every tenth member joins a team.
async fn add_members(world: &World, cast: &SampleOrganization) -> Vec<MemberId> {
    let tx = world.system.store.write().await.unwrap();
    let first = logins::Entity::find().all(&*tx).await.unwrap().remove(0);
    let member = org_roles::Entity::find()
        .filter(org_roles::Column::OrganizationId.eq(cast.organization.0))
        .filter(org_roles::Column::Name.eq("member"))
        .one(&*tx)
        .await
        .unwrap()
        .unwrap();
    let mut everyone = Vec::new();
    for number in 0..EXTRA_MEMBERS {
        let (login, id) = (Uuid::now_v7(), Uuid::now_v7());
        let email = format!("member-{number}@example.com");
        let mut row: logins::ActiveModel = first.clone().into();
        (row.id, row.email) = (Set(login), Set(email.clone()));
        logins::Entity::insert(row).exec_without_returning(&*tx).await.unwrap();
        let row = members::ActiveModel {
            id: Set(id),
            organization_id: Set(cast.organization.0),
            login_id: Set(Some(login)),
            name: Set(format!("Member {number}")),
            email: Set(email),
            active: Set(true),
            joined_at: Set(noon()),
            github_name: Set(None),
            gitlab_name: Set(None),
            duplicate_of: Set(None),
        };
        members::Entity::insert(row).exec_without_returning(&*tx).await.unwrap();
        let row = member_roles::ActiveModel { member_id: Set(id), role_id: Set(member.id) };
        member_roles::Entity::insert(row).exec_without_returning(&*tx).await.unwrap();
        if number % 10 == 0 {
            let row = team_members::ActiveModel { team_id: Set(cast.sre.0), member_id: Set(id) };
            team_members::Entity::insert(row).exec_without_returning(&*tx).await.unwrap();
        }
        everyone.push(MemberId(id));
    }
    tx.commit().await.unwrap();
    everyone
}
