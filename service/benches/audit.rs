//! Compares the latency of the audit timeline with 1,000,000 events and with 10,000, on SQLite or PostgreSQL
//! (`TEST_DATABASE_URL`). The newest events are the same in both logs, so only the length differs. `EVENTS` sets the
//! length of the large log, and `ROUNDS` the number of runs per query.
//!
//! `cargo bench -p service --bench audit`

#![allow(clippy::unwrap_used, reason = "a benchmark may panic")]

#[path = "../tests/support/mod.rs"]
mod support;
#[path = "../tests/support/timeline.rs"]
mod timeline;

use chrono::TimeDelta;
use governance::event::EventKind;
use governance::ids::{BreakGlassSessionId, MemberId};
use governance::organization::resources::Target;
use governance::samples::noon;
use service::audit::{self, AuditFilter};
use service::page::PageRequest;
use std::time::{Duration, Instant};
use support::{SampleOrganization, World, world_with_cast};
use timeline::{FIRST_SEQUENCE, RARE_EVENT_KIND, Timeline};

/// Number of events in the small and the large log.
const EVENT_COUNTS: [i64; 2] = [10_000, 1_000_000];

/// Number of timed runs per query.
const ROUNDS: usize = 300;

struct AuditBenchCase {
    name: &'static str,
    filter: fn(&SampleOrganization) -> AuditFilter,
    starts_in_middle: bool,
}

fn queries() -> Vec<AuditBenchCase> {
    let first_page = |name, filter| AuditBenchCase { name, filter, starts_in_middle: false };
    vec![
        first_page("first page", |_| AuditFilter::default()),
        AuditBenchCase { name: "a page in the middle", filter: |_| AuditFilter::default(), starts_in_middle: true },
        first_page("actor", |cast| AuditFilter { actor: Some(cast.bo.member.to_string()), ..AuditFilter::default() }),
        first_page("actor who did little", |cast| AuditFilter {
            actor: Some(cast.el.member.to_string()),
            ..AuditFilter::default()
        }),
        first_page("kind", |_| AuditFilter { kinds: vec![EventKind::RequestApproved], ..AuditFilter::default() }),
        first_page("rare kind", |_| AuditFilter { kinds: vec![RARE_EVENT_KIND], ..AuditFilter::default() }),
        first_page("several kinds", |_| AuditFilter {
            kinds: vec![
                EventKind::RequestApproved,
                EventKind::RequestCommented,
                RARE_EVENT_KIND,
                EventKind::TeamCreated,
            ],
            ..AuditFilter::default()
        }),
        first_page("project", |_| AuditFilter { project: Some("api".into()), ..AuditFilter::default() }),
        first_page("environment", |_| AuditFilter {
            environment: Some("api/production".into()),
            ..AuditFilter::default()
        }),
        first_page("cluster", |_| AuditFilter { cluster: Some("eu-1".into()), ..AuditFilter::default() }),
        first_page("request", |_| AuditFilter {
            request: Some(Timeline::request_id(5_000).to_string()),
            ..AuditFilter::default()
        }),
        first_page("session", |_| AuditFilter {
            session: Timeline::session_id(2_000).map(BreakGlassSessionId),
            ..AuditFilter::default()
        }),
        first_page("prominent", |_| AuditFilter { prominent: true, ..AuditFilter::default() }),
        first_page("a day", |_| AuditFilter {
            from: Some(noon() - TimeDelta::days(4)),
            until: Some(noon() - TimeDelta::days(3)),
            ..AuditFilter::default()
        }),
        first_page("the last hour", |_| AuditFilter {
            from: Some(noon() - TimeDelta::hours(1)),
            ..AuditFilter::default()
        }),
        first_page("text", |_| AuditFilter { text: Some("part 13 of".into()), ..AuditFilter::default() }),
        first_page("text that is nowhere", |_| AuditFilter {
            text: Some("no such thing".into()),
            ..AuditFilter::default()
        }),
        first_page("project and prominent", |_| AuditFilter {
            project: Some("api".into()),
            prominent: true,
            ..AuditFilter::default()
        }),
    ]
}

#[tokio::main]
async fn main() {
    let env_number = |name: &str| std::env::var(name).ok().and_then(|value| value.parse::<usize>().ok());
    let rounds = env_number("ROUNDS").unwrap_or(ROUNDS);
    let large_count = env_number("EVENTS").map_or(EVENT_COUNTS[1], |events| i64::try_from(events).unwrap());
    let mut logs = Vec::new();
    for count in [EVENT_COUNTS[0], large_count] {
        logs.push((seed_audit_log(count).await, count));
    }
    println!("{:28} {:>9} {:>9} {:>9} {:>9} {:>7}", "", "small p50", "p99", "large p50", "p99", "ratio");
    for AuditBenchCase { name, filter, starts_in_middle: middle } in queries() {
        // Alternate between the logs, so that background load affects both equally.
        let mut timings = [Vec::new(), Vec::new()];
        for round in 0..rounds + rounds / 10 {
            for (((world, cast), count), timings) in logs.iter().zip(&mut timings) {
                let after = middle.then(|| (FIRST_SEQUENCE + count / 2).to_string());
                let filter = filter(cast);
                let start = Instant::now();
                audit::list(&world.system, &cast.di, &filter, &PageRequest { after, limit: None }).await.unwrap();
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
        println!("{name:28} {a:>9} {b:>9} {c:>9} {d:>9} {ratio:>7.2}");
    }
}

async fn seed_audit_log(count: i64) -> (World, SampleOrganization) {
    let (world, cast) = world_with_cast().await;
    let mut targets =
        vec![Target { project: Some(cast.api), environment: Some(cast.production), cluster: Some(cast.eu_1) }];
    for number in 0..9 {
        let slug = format!("service-{number}");
        let project = world.create_project(&cast.di, &slug).await;
        let environment = world.create_environment(&cast.di, &slug, "production", None).await;
        targets.push(Target { project: Some(project), environment: Some(environment), cluster: None });
    }
    let mut actors: Vec<MemberId> =
        [&cast.el, &cast.ana, &cast.bo, &cast.cy, &cast.di].map(|caller| caller.member).to_vec();
    for _ in 0..35 {
        actors.push(MemberId(world.system.new_id()));
    }
    let start = Instant::now();
    Timeline { organization: cast.organization, actors: &actors, places: &targets, count, until: noon() }
        .write(&world.system.store)
        .await;
    eprintln!("{count} events written in {:.0} s", start.elapsed().as_secs_f64());
    (world, cast)
}
