//! The audit timeline: filters, pagination and CSV export.

use crate::support::{SampleOrganization, World, error_text, field_error, world_with_cast};
use chrono::TimeDelta;
use governance::Action;
use governance::event::{Actor, Event, EventDetail, EventKind};
use governance::ids::{BreakGlassSessionId, RequestId};
use governance::policy::Scope;
use governance::samples::{noon, production_gate_body};
use governance::wire::directory::EnvironmentBody;
use governance::wire::events::EventView;
use governance::wire::policies::BindBody;
use governance::wire::requests::{OpenBody, TargetBody};
use sea_orm::{EntityTrait, Set};
use service::audit::export::{self, Format};
use service::audit::{self, AuditFilter};
use service::page::PageRequest;
use service::policies::ChangeReason;
use service::store::audit::events;
use service::store::audit::log::search::MAX_SCANNED_EVENTS;
use service::store::entities::break_glass_sessions;
use service::{Caller, bindings, directory, policies, requests};

/// Returns one page of matching events, and the cursor of the next page.
async fn fetch_page(
    world: &World,
    caller: &Caller,
    filter: &AuditFilter,
    seek: PageRequest,
) -> (Vec<EventView>, Option<String>) {
    let page = audit::list(&world.system, caller, filter, &seek).await.unwrap();
    (page.items, page.next)
}

/// Returns the first page of matching events as "kind subject" lines, oldest first.
async fn event_lines(world: &World, caller: &Caller, filter: &AuditFilter) -> Vec<String> {
    let (events, _) = fetch_page(world, caller, filter, PageRequest::first()).await;
    events.iter().rev().map(|event| format!("{} {}", event.kind.unwrap().key(), event.subject)).collect()
}

async fn open_deployment(world: &World, caller: &Caller, environment: &str, reason: &str) -> RequestId {
    let body = OpenBody {
        action: Action::ReleaseDeploy.key().to_owned(),
        target: TargetBody { project: Some("api".into()), environment: Some(environment.into()), cluster: None },
        reason: reason.to_owned(),
        ..OpenBody::default()
    };
    requests::open(&world.system, caller, requests::Submission::new(body), None).await.unwrap().request.id
}

/// Appends events by Bo, one minute apart.
async fn append_events(
    world: &World,
    cast: &SampleOrganization,
    session: Option<BreakGlassSessionId>,
    details: Vec<EventDetail>,
) {
    let tx = world.system.store.write().await.unwrap();
    let events: Vec<Event> = (0i32..)
        .zip(details)
        .map(|(minute, detail)| Event {
            at: noon() + TimeDelta::minutes(1) * minute,
            actor: Actor::member(cast.bo.member),
            request: None,
            session,
            target: None,
            subject: "break-glass session of Bo".to_owned(),
            concerns: None,
            detail,
        })
        .collect();
    for events in events.chunks(500) {
        events::append(&tx, cast.organization, events).await.unwrap();
    }
    tx.commit().await.unwrap();
}

/// Inserts a break-glass session held by Bo.
async fn insert_session(world: &World, cast: &SampleOrganization) -> BreakGlassSessionId {
    let request = open_deployment(world, &cast.bo, "staging", "Break the glass").await;
    let id = BreakGlassSessionId(world.system.new_id());
    let row = break_glass_sessions::ActiveModel {
        id: Set(id.0),
        organization_id: Set(cast.organization.0),
        holder_id: Set(cast.bo.member.0),
        request_id: Set(request.0),
        actions: Set("[]".to_owned()),
        scope: Set("[]".to_owned()),
        tokens: Set("[]".to_owned()),
        reason: Set("Checkout is down".to_owned()),
        started_at: Set(noon()),
        ends_at: Set(noon() + TimeDelta::hours(1)),
        ..Default::default()
    };
    let tx = world.system.store.write().await.unwrap();
    break_glass_sessions::Entity::insert(row).exec_without_returning(&*tx).await.unwrap();
    tx.commit().await.unwrap();
    id
}

fn event_with_text(comment: &str) -> EventDetail {
    EventDetail::FollowUpDone { what: comment.to_owned(), owner: None, due: None }
}

#[tokio::test]
async fn events_are_found_by_their_resource_and_by_its_parents() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let policy = policies::create(system, &cast.di, &production_gate_body(), None).await.unwrap().id;
    let bind =
        BindBody { policy: policy.to_string(), environment: Some("api/production".into()), ..BindBody::default() };
    bindings::bind(system, &cast.di, &bind, "", None).await.unwrap();
    open_deployment(&world, &cast.el, "production", "Fix checkout").await;
    open_deployment(&world, &cast.el, "staging", "Try it").await;
    world.create_project(&cast.di, "web").await;

    let place = |project: &str, environment: &str, cluster: &str| {
        let given = |text: &str| Some(text.to_owned()).filter(|text| !text.is_empty());
        AuditFilter {
            project: given(project),
            environment: given(environment),
            cluster: given(cluster),
            ..AuditFilter::default()
        }
    };
    let in_production = [
        "environment.created environment api / production",
        "request.opened #1 environment.policy_update to api / production",
        "request.approved #1 environment.policy_update to api / production",
        "request.claimed #1 environment.policy_update to api / production",
        "binding.created policy Production Deploy Gate",
        "request.succeeded #1 environment.policy_update to api / production",
        "request.opened #2 release.deploy to api / production",
    ];
    let production = cast.production.to_string();
    for filter in [
        place("", "api/production", ""),
        place("", "api / Production", ""),
        place("api", "production", ""),
        place("", &production, ""),
        place("api", "", "eu-1"),
    ] {
        assert_eq!(event_lines(&world, &cast.di, &filter).await, in_production, "{filter:?}");
    }
    let on_eu_1 = event_lines(&world, &cast.di, &place("", "", "eu-1")).await;
    assert_eq!(on_eu_1[0], "cluster.created cluster eu-1");
    assert_eq!(on_eu_1[1..], in_production);
    let in_api = event_lines(&world, &cast.di, &place("api", "", "")).await;
    assert_eq!(in_api[0], "project.created project api");
    assert!(in_api.contains(&"request.opened #3 release.deploy to api / staging".to_owned()), "{in_api:?}");
    assert!(!in_api.iter().any(|event| event.contains("web")), "{in_api:?}");

    for nothing in
        [place("no", "", ""), place("", "web/production", ""), place("web", "production", ""), place("", "", "no")]
    {
        assert!(event_lines(&world, &cast.di, &nothing).await.is_empty(), "{nothing:?}");
    }
}

#[tokio::test]
async fn event_keeps_its_cluster_when_the_environment_moves() {
    let (world, cast) = world_with_cast().await;
    open_deployment(&world, &cast.el, "production", "Fix checkout").await;
    world.create_cluster(&cast.di, "us-1", None).await;
    let moved = EnvironmentBody {
        project: "api".into(),
        name: "production".into(),
        cluster: Some("us-1".into()),
        aliases: None,
        labels: None,
        counts_as: None,
    };
    directory::environments::update(&world.system, &cast.di, cast.production, moved, &ChangeReason::default())
        .await
        .unwrap();
    let at = |cluster: &str| AuditFilter { cluster: Some(cluster.to_owned()), ..AuditFilter::default() };
    let before = event_lines(&world, &cast.di, &at("eu-1")).await;
    assert!(before.iter().any(|event| event.starts_with("request.opened")), "{before:?}");
    let after = event_lines(&world, &cast.di, &at("us-1")).await;
    assert_eq!(after, ["cluster.created cluster us-1", "environment.changed environment api / production"]);
}

#[tokio::test]
async fn events_of_a_deleted_resource_are_found_by_its_id_and_its_name() {
    let (world, cast) = world_with_cast().await;
    directory::environments::delete(&world.system, &cast.di, cast.staging, "").await.unwrap();
    let by = |text: String| AuditFilter { environment: Some(text), ..AuditFilter::default() };
    let found = event_lines(&world, &cast.di, &by(cast.staging.to_string())).await;
    let staging = "environment api / staging";
    assert_eq!(found, [format!("environment.created {staging}"), format!("environment.deleted {staging}")]);
    assert_eq!(event_lines(&world, &cast.di, &by("api/staging".into())).await, found);
}

#[tokio::test]
async fn actor_kind_request_and_session_filters_work_alone_and_combined() {
    let (world, cast) = world_with_cast().await;
    let first = open_deployment(&world, &cast.el, "staging", "One").await;
    open_deployment(&world, &cast.ana, "staging", "Two").await;
    let session = insert_session(&world, &cast).await;
    append_events(&world, &cast, Some(session), vec![event_with_text("done")]).await;

    let every = |events: &[EventView], fits: fn(&EventView) -> bool| !events.is_empty() && events.iter().all(fits);
    let find = async |filter: AuditFilter| fetch_page(&world, &cast.di, &filter, PageRequest::first()).await.0;
    let by_el = find(AuditFilter { actor: Some("el@example.com".into()), ..AuditFilter::default() }).await;
    assert!(every(&by_el, |event| event.actor.as_ref().unwrap().name == "El"), "{by_el:?}");
    assert!(find(AuditFilter { actor: Some("nobody".into()), ..AuditFilter::default() }).await.is_empty());

    for request in [first.to_string(), "1".into(), "#1".into()] {
        let of_first = find(AuditFilter { request: Some(request), ..AuditFilter::default() }).await;
        assert!(every(&of_first, |event| event.request.as_ref().unwrap().number == 1), "{of_first:?}");
        assert!(of_first.len() > 1);
    }
    for nothing in ["99", "#", "one"] {
        assert!(
            find(AuditFilter { request: Some(nothing.into()), ..AuditFilter::default() }).await.is_empty(),
            "{nothing}"
        );
    }

    let of_session = find(AuditFilter { session: Some(session), ..AuditFilter::default() }).await;
    assert_eq!(of_session.len(), 1);
    let seen = of_session[0].session.as_ref().unwrap();
    assert_eq!((seen.id, seen.holder.name.as_str(), of_session[0].prominent), (session, "Bo", true));
    assert_eq!(find(AuditFilter { prominent: true, ..AuditFilter::default() }).await, of_session);

    let kinds = vec![EventKind::TeamCreated, EventKind::RequestOpened, EventKind::TeamCreated];
    let either = find(AuditFilter { kinds: kinds.clone(), ..AuditFilter::default() }).await;
    assert!(every(&either, |event| matches!(event.kind, Some(EventKind::TeamCreated | EventKind::RequestOpened))));
    assert_eq!(either.len(), 6, "three teams and three requests");
    assert!(either.is_sorted_by_key(|event| -event.sequence));
    let both = find(AuditFilter { kinds, actor: Some("El".into()), ..AuditFilter::default() }).await;
    assert_eq!(both.iter().filter_map(|event| event.kind).collect::<Vec<_>>(), [EventKind::RequestOpened]);
}

#[tokio::test]
async fn text_search_ignores_case_and_treats_wildcards_literally() {
    let (world, cast) = world_with_cast().await;
    let comments = ["Ölçüm \"güncelle\"", "100% CPU", "Fix a_b", "C:\\temp"];
    append_events(&world, &cast, None, comments.map(event_with_text).to_vec()).await;
    let find = async |text: &str| {
        let filter = AuditFilter { text: Some(text.into()), ..AuditFilter::default() };
        let (events, _) = fetch_page(&world, &cast.di, &filter, PageRequest::first()).await;
        events.into_iter().map(|event| event.text.unwrap_or(event.subject)).collect::<Vec<_>>()
    };
    for (text, comment) in [
        ("ÖLÇÜM", None),
        ("Ölçüm", Some(0)),
        ("\"GÜNCELLE\"", None),
        ("\"güncelle\"", Some(0)),
        ("100% cpu", Some(1)),
        ("A_B", Some(2)),
        ("c:\\TEMP", Some(3)),
    ] {
        // Only PostgreSQL folds the case of non-ASCII letters.
        let found = find(text).await;
        match comment {
            Some(comment) => assert_eq!(found, [comments[comment]], "{text}"),
            None => assert!(found.is_empty() || found == [comments[0]], "{text}"),
        }
    }
    assert_eq!(find("TEAM sre").await, ["team SRE", "team SRE"]);
    for nothing in ["_CPU", "a%b", "no such thing", "\0"] {
        assert!(find(nothing).await.is_empty(), "{nothing}");
    }
}

#[tokio::test]
async fn pagination_has_no_gaps_or_duplicates_with_any_filter() {
    let (world, cast) = world_with_cast().await;
    append_events(&world, &cast, None, (0..12).map(|number| event_with_text(&format!("part {number}"))).collect())
        .await;
    let kinds = vec![EventKind::FollowUpDone, EventKind::TeamCreated, EventKind::ProjectCreated];
    for filter in [
        AuditFilter::default(),
        AuditFilter { kinds, ..AuditFilter::default() },
        AuditFilter { from: Some(noon()), ..AuditFilter::default() },
        AuditFilter { until: Some(noon() + TimeDelta::minutes(9)), ..AuditFilter::default() },
        AuditFilter { text: Some("part".into()), ..AuditFilter::default() },
        AuditFilter { text: Some("part".into()), from: Some(noon()), ..AuditFilter::default() },
    ] {
        let (whole, end) = fetch_page(&world, &cast.di, &filter, PageRequest::first()).await;
        assert!(whole.len() > 8 && end.is_none(), "{filter:?}");
        let newest = whole.iter().map(|event| event.sequence).max().unwrap();
        let (mut walked, mut after) = (Vec::new(), None);
        loop {
            // Events appended between pages don't shift the existing ones.
            append_events(&world, &cast, None, vec![event_with_text("part of what came later")]).await;
            let (events, next) = fetch_page(&world, &cast.di, &filter, PageRequest { after, limit: Some(5) }).await;
            walked.extend(events.into_iter().filter(|event| event.sequence <= newest));
            after = next;
            if after.is_none() {
                break;
            }
        }
        assert_eq!(walked, whole, "{filter:?}");
    }
}

#[tokio::test]
async fn time_range_is_ordered_by_time_even_with_clock_skew() {
    let (world, cast) = world_with_cast().await;
    append_events(&world, &cast, None, (0..3).map(|number| event_with_text(&format!("early {number}"))).collect())
        .await;
    append_events(&world, &cast, None, (0..3).map(|number| event_with_text(&format!("late {number}"))).collect()).await;
    let from = noon() + TimeDelta::minutes(1);
    let filter = AuditFilter { from: Some(from), until: Some(from + TimeDelta::minutes(1)), ..AuditFilter::default() };
    let (events, _) = fetch_page(&world, &cast.di, &filter, PageRequest::first()).await;
    let texts: Vec<_> = events.iter().map(|event| event.text.as_deref().unwrap()).collect();
    assert_eq!(texts, ["late 1", "early 1"]);
    let by_time = AuditFilter { from: Some(from), ..AuditFilter::default() };
    let first = fetch_page(&world, &cast.di, &by_time, PageRequest { after: None, limit: Some(2) }).await;
    let texts: Vec<_> = first.0.iter().map(|event| event.text.as_deref().unwrap()).collect();
    assert_eq!(texts, ["late 2", "early 2"]);
    let elsewhere = PageRequest { after: first.1, limit: None };
    let refused = audit::list(&world.system, &cast.di, &AuditFilter::default(), &elsewhere).await;
    assert_eq!(field_error(refused, "after"), "belongs to a page in another order");
}

#[tokio::test]
async fn text_search_scans_a_limited_number_of_events_per_page() {
    let (world, cast) = world_with_cast().await;
    append_events(&world, &cast, None, vec![event_with_text("the needle")]).await;
    let many = usize::try_from(MAX_SCANNED_EVENTS).unwrap();
    append_events(&world, &cast, None, (0..many).map(|_| event_with_text("hay")).collect()).await;
    let filter = AuditFilter { text: Some("needle".into()), ..AuditFilter::default() };
    let (events, next) = fetch_page(&world, &cast.di, &filter, PageRequest::default()).await;
    assert!(events.is_empty() && next.is_some());
    let (events, next) = fetch_page(&world, &cast.di, &filter, PageRequest { after: next, limit: None }).await;
    assert_eq!((events.len(), next), (1, None));

    // Several kinds share the limit.
    let filter = AuditFilter { kinds: vec![EventKind::FollowUpDone, EventKind::TeamCreated], ..filter };
    let (events, next) = fetch_page(&world, &cast.di, &filter, PageRequest::default()).await;
    assert!(events.is_empty() && next.is_some());
    let (events, next) = fetch_page(&world, &cast.di, &filter, PageRequest { after: next, limit: None }).await;
    assert_eq!((events.len(), next), (1, None));
}

#[tokio::test]
async fn log_requires_permission_and_excludes_other_organizations() {
    let (world, cast) = world_with_cast().await;
    let zoe = world.other_owner().await;
    let first = open_deployment(&world, &cast.el, "staging", "One").await;
    for filter in [
        AuditFilter { request: Some(first.to_string()), ..AuditFilter::default() },
        AuditFilter { project: Some(cast.api.to_string()), ..AuditFilter::default() },
        AuditFilter { actor: Some(cast.di.member.to_string()), ..AuditFilter::default() },
    ] {
        assert!(event_lines(&world, &zoe, &filter).await.is_empty(), "{filter:?}");
        assert_eq!(parse_csv(&export_csv(&world, &zoe, &filter).await).len(), 1, "{filter:?}");
    }
    let all = export_csv(&world, &zoe, &AuditFilter::default()).await;
    assert!(!all.contains("api") && all.contains("Zoe"), "{all}");
    let missing = "you need the permission audit.read for that";
    assert_eq!(
        error_text(audit::list(&world.system, &cast.el, &AuditFilter::default(), &PageRequest::default()).await),
        missing
    );
    assert_eq!(error_text(export::begin(&world.system, &cast.el, &AuditFilter::default(), Format::Csv).await), missing);
    let token = world.token(&cast.di, &["requests.read"]).await;
    let scope = "this token needs the scope audit.read";
    assert_eq!(error_text(export::begin(&world.system, &token, &AuditFilter::default(), Format::Csv).await), scope);
}

async fn export_csv(world: &World, caller: &Caller, filter: &AuditFilter) -> String {
    let mut export = export::begin(&world.system, caller, filter, Format::Csv).await.unwrap();
    let mut bytes = Vec::new();
    while let Some(more) = export.next().await.unwrap() {
        bytes.extend(more);
    }
    String::from_utf8(bytes).unwrap()
}

fn parse_csv(table: &str) -> Vec<csv::StringRecord> {
    csv::ReaderBuilder::new()
        .has_headers(false)
        .from_reader(table.as_bytes())
        .into_records()
        .map(Result::unwrap)
        .collect()
}

#[tokio::test]
async fn export_contains_matching_events_up_to_its_own_audit_event() {
    let (world, cast) = world_with_cast().await;
    open_deployment(&world, &cast.el, "production", "=HYPERLINK(\"https://evil.example\";\"a, b\")\r\nand more").await;
    let filter =
        AuditFilter { project: Some("api".into()), kinds: vec![EventKind::RequestOpened], ..AuditFilter::default() };
    let mut export = export::begin(&world.system, &cast.di, &filter, Format::Csv).await.unwrap();
    // This request comes after the export began, so it's excluded.
    open_deployment(&world, &cast.el, "production", "Later").await;
    assert_eq!(export.file_name, "countersign-audit-acme-2026-01-07.csv");
    let mut bytes = Vec::new();
    while let Some(more) = export.next().await.unwrap() {
        bytes.extend(more);
    }
    let table = String::from_utf8(bytes).unwrap();
    assert!(table.starts_with("sequence,at,actor,actorEmail,token,kind,subject,"), "{table}");
    let rows = parse_csv(&table);
    assert_eq!(rows.len(), 2, "{table}");
    let row = &rows[1];
    assert_eq!(&row[1], "2026-01-07T12:00:00.000000Z");
    assert_eq!([&row[2], &row[3], &row[5]], ["El", "el@example.com", "request.opened"]);
    assert_eq!(&row[6], "#1 release.deploy to api / production");
    assert_eq!(&row[8], "'=HYPERLINK(\"https://evil.example\";\"a, b\")\r\nand more");
    assert_eq!([&row[9], &row[10], &row[11], &row[12]], ["api / production", "1", "", "false"]);
    let detail: serde_json::Value = serde_json::from_str(&row[13]).unwrap();
    assert_eq!(detail["gate"], "allowed");

    let (events, _) = fetch_page(
        &world,
        &cast.di,
        &AuditFilter { kinds: vec![EventKind::AuditExported], ..AuditFilter::default() },
        PageRequest::first(),
    )
    .await;
    let exported = &events[0];
    let through = exported.detail["through"].as_i64().unwrap();
    assert_eq!(through + 1, exported.sequence);
    let says = format!(
        "exported part of the audit log, up to #{through}, as CSV: events of the kind “Request opened”, in the project api"
    );
    assert_eq!((exported.sentence.as_str(), exported.subject.as_str()), (says.as_str(), "audit log"));
}

#[tokio::test]
async fn large_export_spans_batches_and_empty_export_has_only_a_header() {
    let (world, cast) = world_with_cast().await;
    append_events(&world, &cast, None, (0..2_500).map(|number| event_with_text(&format!("-{number}"))).collect()).await;
    let table = export_csv(&world, &cast.di, &AuditFilter::default()).await;
    let rows = parse_csv(&table);
    let sequences: Vec<u64> = rows[1..].iter().map(|row| row[0].parse().unwrap()).collect();
    assert_eq!(sequences, (1..=sequences.len() as u64).collect::<Vec<_>>());
    assert_eq!(rows.iter().filter(|row| row[8].starts_with("'-")).count(), 2_500);
    let nothing = AuditFilter { actor: Some("nobody".into()), ..AuditFilter::default() };
    assert_eq!(export_csv(&world, &cast.di, &nothing).await.lines().count(), 1);
}

#[tokio::test]
async fn an_event_names_the_narrowest_resource() {
    let (world, cast) = world_with_cast().await;
    let (events, _) = fetch_page(&world, &cast.di, &AuditFilter::default(), PageRequest::first()).await;
    let at = |kind: EventKind| {
        let event = events.iter().find(|event| event.kind == Some(kind)).unwrap();
        event.resource.map(|resource| (resource.kind, resource.id))
    };
    assert_eq!(at(EventKind::EnvironmentCreated), Some((Scope::Environment, cast.production.0)));
    assert_eq!(at(EventKind::ProjectCreated), Some((Scope::Project, cast.api.0)));
    assert_eq!(at(EventKind::ClusterCreated), Some((Scope::Cluster, cast.eu_1.0)));
    assert_eq!(at(EventKind::TeamCreated), None);
}

#[tokio::test]
async fn repeated_search_finds_names_as_they_are_now() {
    let (world, cast) = world_with_cast().await;
    crate::support::open_deployment(&world, &cast.el).await;
    let count = async |text: &str| {
        let filter = AuditFilter { text: Some(text.into()), ..AuditFilter::default() };
        fetch_page(&world, &cast.di, &filter, PageRequest::first()).await.0.len()
    };
    assert_eq!(
        [count("El #1").await, count("Eleanor #1").await, count("harbour #1").await].map(|found| found > 0),
        [true, false, false]
    );

    // No event names them in this way, so only their current names can match.
    world.execute_sql("UPDATE members SET name = 'Eleanor' WHERE name = 'El'").await;
    assert!(count("Eleanor #1").await > 0);
    world.execute_sql("UPDATE environments SET name = 'harbour' WHERE name = 'production'").await;
    assert!(count("harbour #1").await > 0);
}
