//! The inbox: which requests wait for which member, sort orders, stable pagination and filters.

use crate::break_glass::{break_glass_fixture, expect_pending, one_hour_session};
use crate::support::changes::Approved;
use crate::support::changes::over_rest;
use crate::support::{SampleOrganization, World, field_error, world_with_cast};
use governance::ids::TemplateId;
use governance::policy::PolicyBody;
use governance::policy::draft::{ApproversBody, QuorumBody};
use governance::request::Verdict;
use governance::samples::{noon, production_gate_body};
use governance::wire::delegations::DelegationBody;
use governance::wire::policies::{BindBody, VersionBody};
use governance::wire::requests::{OpenBody, RequestView, ReviewBody, TargetBody};
use governance::{ActionType, Mode, Risk, StateName};
use sea_orm::{EntityTrait, QueryOrder};
use service::page::PageRequest;
use service::requests::{self, Order, RequestQuery, StatusFilter};
use service::store::Store;
use service::store::database::cache::open_requests::ApprovablePolicies;
use service::store::entities::{pending_policies, request_places, request_policies, requests as rows};
use service::store::organization::facts;
use service::store::requests::search::{self, RequestCriteria, RequestPageSpec, RequestStateFilter};
use service::{Caller, bindings, break_glass, delegations, policies};
use uuid::Uuid;

/// A seeded random number generator, so that every run is the same.
struct SeededRng(u64);

impl SeededRng {
    fn next_below(&mut self, bound: usize) -> usize {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        usize::try_from(self.0 >> 33).unwrap() % bound
    }

    fn pick_one<'a, T: ?Sized>(&mut self, items: &[&'a T]) -> &'a T {
        items[self.next_below(items.len())]
    }

    fn pick_subset(&mut self, items: &[&str]) -> Vec<String> {
        items.iter().filter(|_| self.next_below(3) == 0).map(|name| (*name).to_owned()).collect()
    }

    /// Generates a policy with random approvers for deployments and cluster operations.
    fn random_policy(&mut self, name: &str) -> PolicyBody {
        let approvers = ApproversBody {
            users: self.pick_subset(&["Ana", "El"]),
            teams: self.pick_subset(&["SRE", "platform"]),
            org_roles: self.pick_subset(&["tech-lead"]),
        };
        let quorum = QuorumBody {
            min_approvals: 3,
            required_user_ids: self.pick_subset(&["Cy", "Di"]),
            required_team_ids: self.pick_subset(&["security"]),
            ..QuorumBody::default()
        };
        PolicyBody {
            name: name.to_owned(),
            scope: "organization".to_owned(),
            actions: vec!["release.deploy".into(), "cluster.scale".into(), "command.execute".into()],
            approvers: (self.next_below(4) > 0).then_some(approvers),
            quorum,
            requester_can_approve: self.next_below(2) == 0,
            allow_delegates: self.next_below(2) == 0,
            ..production_gate_body()
        }
    }
}

async fn bind_to_organization(world: &World, cast: &SampleOrganization, policy: TemplateId, mode: Mode) {
    let body = BindBody { policy: policy.to_string(), organization: Some(true), mode, ..BindBody::default() };
    bindings::bind(&world.system, &over_rest(&cast.di), &body, "", None).await.unwrap();
}

async fn open_request(world: &World, caller: &Caller, action: &str, environment: &str, reason: &str) -> RequestView {
    let target = TargetBody { project: Some("api".into()), environment: Some(environment.into()), cluster: None };
    let body = OpenBody { action: action.into(), target, reason: reason.into(), ..OpenBody::default() };
    requests::open(&world.system, caller, requests::Submission::new(body), None).await.unwrap().request.view
}

/// Opens a production request with an API token, as a pipeline that `starter` triggered.
async fn open_from_pipeline(world: &World, token: &Caller, starter: &Caller, action: &str) -> RequestView {
    let target = TargetBody { project: Some("api".into()), environment: Some("production".into()), cluster: None };
    let triggered_by = Some(starter.member.to_string());
    let body = OpenBody { action: action.into(), target, triggered_by, ..OpenBody::default() };
    requests::open(&world.system, token, requests::Submission::new(body), None).await.unwrap().request.view
}

async fn try_review(world: &World, caller: &Caller, request: &RequestView, verdict: Verdict) {
    let body = ReviewBody::new(verdict, "");
    // Ignore the error, because the caller can be ineligible.
    let _ = requests::review(&world.system, caller, request.id, body).await;
}

/// Loads all matching requests, in pages of `limit`.
async fn list_all(world: &World, caller: &Caller, filter: &RequestQuery, limit: u64) -> Vec<RequestView> {
    let mut seek = PageRequest { after: None, limit: Some(limit) };
    let mut all = Vec::new();
    loop {
        let page = requests::list(&world.system, caller, filter, &seek).await.unwrap();
        all.extend(page.items);
        match page.next {
            Some(next) => seek.after = Some(next),
            None => return all,
        }
    }
}

fn request_numbers(views: &[RequestView]) -> Vec<u64> {
    views.iter().map(|request| request.number).collect()
}

/// Creates a random world with versioned policies, some in observe mode, and with delegations. Some of its requests
/// come from pipelines, some are reviewed or re-evaluated, and one is past its deadline.
async fn random_world(seed: u64) -> (World, SampleOrganization) {
    let (world, cast) = world_with_cast().await;
    let mut dice = SeededRng(seed);
    let people = [&cast.ana, &cast.bo, &cast.cy, &cast.di, &cast.el];
    let mut gates = Vec::new();
    for name in ["First", "Second", "Third"] {
        let policy = policies::create(&world.system, &cast.di, &dice.random_policy(name), None).await.unwrap().id;
        bind_to_organization(
            &world,
            &cast,
            policy,
            if dice.next_below(4) == 0 { Mode::Observe } else { Mode::Enforce },
        )
        .await;
        gates.push((policy, name));
    }
    let early = open_request(&world, &cast.el, "release.deploy", "staging", "").await;
    world.clock.advance(chrono::TimeDelta::days(6));
    let mut opened = vec![early];
    for (away, delegate) in [(&cast.ana, "Cy"), (&cast.bo, "El"), (&cast.di, "Cy")] {
        let today = world.system.now().date_naive();
        let body = DelegationBody {
            delegate: delegate.into(),
            first_day: today,
            last_day: today + chrono::Days::new(7),
            note: String::new(),
        };
        delegations::create(&world.system, away, body, None).await.unwrap();
    }
    let pipeline = world.token(&cast.di, &["requests.open"]).await;
    for number in 0..18 {
        if seed % 4 < 2 {
            // Counting updates the cache after each step. The other seeds load the cache only once, at the end.
            requests::counts(&world.system, &cast.ana).await.unwrap();
        }
        world.clock.advance(chrono::TimeDelta::hours(2));
        let who = people[dice.next_below(people.len())];
        let action = dice.pick_one(&["release.deploy", "cluster.scale", "command.execute"]);
        opened.push(match number % 3 {
            0 => open_from_pipeline(&world, &pipeline, who, action).await,
            _ => open_request(&world, who, action, "production", "").await,
        });
        let request = &opened[dice.next_below(opened.len())];
        let verdict = if dice.next_below(6) == 0 { Verdict::Reject } else { Verdict::Approve };
        try_review(&world, people[dice.next_below(people.len())], request, verdict).await;
        if dice.next_below(6) == 0 {
            let (policy, name) = gates[dice.next_below(gates.len())];
            let body = VersionBody {
                base_version: None,
                policy: dice.random_policy(name),
                reason: String::new(),
                confirm: None,
            };
            policies::save(&world.system, &over_rest(&cast.di), policy, &body, None)
                .approved(&world.system, &cast.di)
                .await
                .unwrap();
            // Ignore the error, because the request might already use the newest policy versions.
            let _ = requests::reevaluate(&world.system, &cast.di, opened[dice.next_below(opened.len())].id).await;
        }
    }
    (world, cast)
}

/// Returns the numbers of the requests that need the caller's review, evaluated one request at a time.
async fn numbers_needing_review(world: &World, cast: &SampleOrganization, caller: &Caller, order: Order) -> Vec<u64> {
    let tx = world.system.store.read().await.unwrap();
    let roster = facts::roster(&tx, cast.organization).await.unwrap();
    let pending = RequestCriteria { states: RequestStateFilter::Pending, ..RequestCriteria::default() };
    let part = RequestPageSpec { order, after: None, limit: 200 };
    let found =
        search::find(&tx, service::store::Reader::system(cast.organization), &pending, &part, world.system.now())
            .await
            .unwrap();
    found.iter().filter(|request| request.needs_member(caller.member, &roster)).map(|request| request.number).collect()
}

#[tokio::test]
async fn inbox_filters_and_counts_match_per_request_evaluation() {
    let (mut waited, mut did_not) = (0, 0);
    for seed in 0..8 {
        let (world, cast) = random_world(seed).await;
        if seed % 2 == 1 {
            world.deactivate(&cast.di, cast.bo.member).await;
        }
        for caller in [&cast.ana, &cast.cy, &cast.di, &cast.el] {
            for order in Order::ALL {
                let every = list_all(&world, caller, &RequestQuery { order, ..RequestQuery::default() }, 200).await;
                for wanted in [true, false] {
                    let filter = RequestQuery { can_approve: Some(wanted), order, ..RequestQuery::default() };
                    let expected: Vec<u64> = every
                        .iter()
                        .filter(|request| request.can_approve.eligible == wanted)
                        .map(|request| request.number)
                        .collect();
                    assert_eq!(
                        request_numbers(&list_all(&world, caller, &filter, 3).await),
                        expected,
                        "{} {seed}",
                        caller.name
                    );
                    *(if wanted { &mut waited } else { &mut did_not }) += expected.len();
                }
                let counted = requests::counts(&world.system, caller).await.unwrap();
                let count = |fits: &dyn Fn(&RequestView) -> bool| every.iter().filter(|one| fits(one)).count() as u64;
                let needing = numbers_needing_review(&world, &cast, caller, order).await;
                assert_eq!(
                    counted.waiting_for_me,
                    count(&|one| needing.contains(&one.number) && one.superseded_by.is_none())
                );
                let filter = RequestQuery { needs_me: Some(true), order, ..RequestQuery::default() };
                assert_eq!(
                    request_numbers(&list_all(&world, caller, &filter, 3).await),
                    needing,
                    "{} {seed}",
                    caller.name
                );
                // Repeat with a filter that forces a database query, then check the remaining pending requests.
                let filter = RequestQuery { project: Some("api".into()), ..filter };
                assert_eq!(
                    request_numbers(&list_all(&world, caller, &filter, 3).await),
                    needing,
                    "{} {seed}",
                    caller.name
                );
                let pending = every.iter().filter(|one| one.state == StateName::Pending).map(|one| one.number);
                let others: Vec<u64> = pending.filter(|number| !needing.contains(number)).collect();
                let status = Some(StatusFilter::Pending);
                let filter = RequestQuery { needs_me: Some(false), status, order, ..RequestQuery::default() };
                assert_eq!(
                    request_numbers(&list_all(&world, caller, &filter, 3).await),
                    others,
                    "{} {seed}",
                    caller.name
                );
                let filter = RequestQuery { project: Some("api".into()), ..filter };
                assert_eq!(
                    request_numbers(&list_all(&world, caller, &filter, 3).await),
                    others,
                    "{} {seed}",
                    caller.name
                );
                assert_eq!(counted.pending, count(&|one| one.state == StateName::Pending));
                assert_eq!(counted.stale, count(&|one| one.stale));
                assert_eq!(
                    counted.mine,
                    count(&|one| one.requester.id == caller.member.0 && !one.state.is_final()),
                    "{seed}"
                );
            }
        }
        let token = world.token(&cast.di, &["requests.read"]).await;
        let filter = RequestQuery { can_approve: Some(true), ..RequestQuery::default() };
        assert!(list_all(&world, &token, &filter, 200).await.is_empty(), "tokens never review");
        assert_eq!(requests::counts(&world.system, &token).await.unwrap().waiting_for_me, 0);
    }
    assert!(waited > 100 && did_not > 100, "the worlds hold both: {waited} and {did_not}");
}

#[tokio::test]
async fn pagination_is_stable_while_requests_are_opened_and_decided() {
    for order in Order::ALL {
        for can_approve in [None, Some(true)] {
            let (world, cast) = random_world(3).await;
            let filter = RequestQuery { order, can_approve, ..RequestQuery::default() };
            let before = request_numbers(&list_all(&world, &cast.ana, &filter, 200).await);
            let (mut seek, mut read, mut decided) =
                (PageRequest { after: None, limit: Some(2) }, Vec::new(), Vec::new());
            loop {
                let page = requests::list(&world.system, &cast.ana, &filter, &seek).await.unwrap();
                read.extend(request_numbers(&page.items));
                // Limit the new requests. Some orders put them last, so paging would never end.
                for action in ["command.execute", "cluster.scale"].into_iter().filter(|_| read.len() < 12) {
                    open_request(&world, &cast.cy, action, "production", "").await;
                }
                if can_approve.is_some()
                    && let Some(request) = page.items.first()
                {
                    try_review(&world, &cast.ana, request, Verdict::Reject).await;
                    decided.push(request.number);
                }
                match page.next {
                    Some(next) => seek.after = Some(next),
                    None => break,
                }
            }
            let there: Vec<u64> = read.iter().copied().filter(|number| before.contains(number)).collect();
            assert_eq!(there, before, "{order:?} {can_approve:?}");
            let after = request_numbers(&list_all(&world, &cast.ana, &filter, 200).await);
            assert!(decided.iter().all(|number| !after.contains(number)));
        }
    }
}

/// Opens one request per action that needs Ana's approval, and returns them oldest first.
async fn world_with_requests_for_ana(actions: &[&str]) -> (World, SampleOrganization, Vec<RequestView>) {
    let (world, cast) = world_with_cast().await;
    let ana = ApproversBody { users: vec!["Ana".into()], teams: Vec::new(), org_roles: Vec::new() };
    let quorum = QuorumBody { min_approvals: 1, ..QuorumBody::default() };
    let gate = PolicyBody { approvers: Some(ana), quorum, ..SeededRng(0).random_policy("Gate") };
    let gate = policies::create(&world.system, &cast.di, &gate, None).await.unwrap().id;
    bind_to_organization(&world, &cast, gate, Mode::Enforce).await;
    let mut opened = Vec::new();
    for action in actions {
        opened.push(open_request(&world, &cast.el, action, "production", "").await);
    }
    (world, cast, opened)
}

#[tokio::test]
async fn page_is_full_even_if_a_request_is_opened_during_the_read() {
    let (world, cast, opened) = world_with_requests_for_ana(&["release.deploy", "cluster.scale"]).await;
    let tx = world.system.store.read().await.unwrap();
    let roster = facts::roster(&tx, cast.organization).await.unwrap();
    open_request(&world, &cast.el, "command.execute", "production", "").await;
    // Another reader loads the new request into the process's cache.
    assert_eq!(requests::counts(&world.system, &cast.ana).await.unwrap().waiting_for_me, 3);
    let approvable = ApprovablePolicies::for_member(&tx, cast.organization, cast.ana.member, &roster).await.unwrap();
    let criteria = RequestCriteria {
        states: RequestStateFilter::Pending,
        can_approve: Some((true, approvable)),
        ..RequestCriteria::default()
    };
    let part = RequestPageSpec { order: Order::Newest, after: None, limit: 2 };
    let found =
        search::find(&tx, service::store::Reader::system(cast.organization), &criteria, &part, noon()).await.unwrap();
    let found: Vec<u64> = found.iter().map(|request| request.number).collect();
    assert_eq!(found, [opened[1].number, opened[0].number]);
}

#[tokio::test]
async fn policy_is_evicted_from_the_cache_when_it_has_no_pending_requests() {
    let (world, cast, opened) = world_with_requests_for_ana(&["release.deploy"]).await;
    let kept = async || {
        let tx = world.system.store.read().await.unwrap();
        let roster = facts::roster(&tx, cast.organization).await.unwrap();
        ApprovablePolicies::for_member(&tx, cast.organization, cast.ana.member, &roster)
            .await
            .unwrap()
            .for_others_requests
            .len()
    };
    assert_eq!(kept().await, 1);
    try_review(&world, &cast.ana, &opened[0], Verdict::Reject).await;
    assert_eq!(kept().await, 0);
}

#[tokio::test]
async fn cursor_is_valid_only_for_its_sort_order() {
    let (world, cast) = random_world(1).await;
    let by = |order| RequestQuery { order, ..RequestQuery::default() };
    let first = PageRequest { after: None, limit: Some(1) };
    let next = requests::list(&world.system, &cast.ana, &by(Order::Risk), &first).await.unwrap().next;
    let seek = PageRequest { after: next, limit: None };
    requests::list(&world.system, &cast.ana, &by(Order::Risk), &seek).await.unwrap();
    for order in [Order::Newest, Order::Oldest] {
        let refused = requests::list(&world.system, &cast.ana, &by(order), &seek).await;
        assert_eq!(field_error(refused, "after"), "belongs to a page in another order");
    }
    for none in ["7", "newest", "newest-", "newest-x", "risk-7", "risk-1-", "age-7", "-7"] {
        let seek = PageRequest { after: Some(none.into()), limit: None };
        let refused = requests::list(&world.system, &cast.ana, &by(Order::Newest), &seek).await;
        assert_eq!(field_error(refused, "after"), "isn't the `next` of a page", "{none}");
    }
}

#[tokio::test]
async fn risk_order_sorts_by_highest_risk_then_oldest() {
    let (world, cast) = world_with_cast().await;
    for action in ["cluster.scale", "release.deploy", "command.execute", "release.deploy", "resource.delete"] {
        open_request(&world, &cast.el, action, "production", "").await;
    }
    let found = list_all(&world, &cast.el, &RequestQuery { order: Order::Risk, ..RequestQuery::default() }, 2).await;
    assert_eq!(request_numbers(&found), [3, 5, 2, 4, 1]);
    let risks: Vec<Risk> = found.iter().map(|request| request.risk).collect();
    assert_eq!(risks, [Risk::Critical, Risk::Critical, Risk::High, Risk::High, Risk::Medium]);
    let found = list_all(&world, &cast.el, &RequestQuery { order: Order::Oldest, ..RequestQuery::default() }, 2).await;
    assert_eq!(request_numbers(&found), [1, 2, 3, 4, 5]);
}

#[tokio::test]
async fn break_glass_requests_come_first_in_every_order_without_duplicates() {
    let scene = break_glass_fixture().await;
    scene.require_approval_to_start().await;
    let (world, cast) = (&scene.world, &scene.cast);
    let id = expect_pending(break_glass::start(&world.system, &cast.ana, &one_hour_session(), None).await.unwrap());
    let emergency = requests::show(&world.system, &cast.di, id).await.unwrap().number;
    for _ in 0..4 {
        scene.deploy(&cast.el).await;
    }
    let by_database = RequestQuery { status: Some(StatusFilter::Pending), ..RequestQuery::default() };
    let by_memory = RequestQuery { needs_me: Some(true), ..by_database.clone() };
    for filter in [by_database, by_memory] {
        for order in Order::ALL {
            let filter = RequestQuery { order, ..filter.clone() };
            let mut expected = request_numbers(&list_all(world, &cast.cy, &filter, 2).await);
            assert_eq!(expected.len(), 5, "{filter:?}");
            expected.sort_by_key(|number| *number != emergency);
            let filter = RequestQuery { emergencies_first: true, ..filter };
            assert_eq!(request_numbers(&list_all(world, &cast.cy, &filter, 2).await), expected, "{filter:?}");
        }
    }
    scene.approve(&cast.cy, id).await;
    let every = RequestQuery { emergencies_first: true, ..RequestQuery::default() };
    let expected = request_numbers(&list_all(world, &cast.cy, &RequestQuery::default(), 2).await);
    assert_eq!(request_numbers(&list_all(world, &cast.cy, &every, 2).await), expected, "it is decided");
}

/// Creates a pending policy change that affects both staging and production without targeting either, plus one request
/// for each environment. Also returns the policy that protects changes.
async fn world_with_project_wide_change() -> (World, SampleOrganization, TemplateId) {
    let (world, cast) = world_with_cast().await;
    let guard = PolicyBody {
        name: "Guard".into(),
        scope: "organization".into(),
        actions: vec!["environment.policy_update".into()],
        quorum: QuorumBody::default(),
        ..production_gate_body()
    };
    let guard = policies::create(&world.system, &cast.di, &guard, None).await.unwrap().id;
    bind_to_organization(&world, &cast, guard, Mode::Enforce).await;
    let gate = PolicyBody { name: "Gate".into(), scope: "project".into(), ..production_gate_body() };
    let gate = policies::create(&world.system, &cast.di, &gate, None).await.unwrap().id;
    let at = BindBody { policy: gate.to_string(), project: Some("api".into()), ..BindBody::default() };
    bindings::bind(&world.system, &cast.di, &at, "", None).await.unwrap();
    open_request(&world, &cast.el, "release.deploy", "staging", "Fix checkout").await;
    open_request(&world, &cast.ana, "cluster.scale", "production", "More room").await;
    (world, cast, guard)
}

#[tokio::test]
async fn resource_filter_finds_requests_that_target_or_affect_it() {
    let (world, cast, guard) = world_with_project_wide_change().await;
    world.create_project(&cast.di, "web").await;
    let found = async |filter: RequestQuery| request_numbers(&list_all(&world, &cast.ana, &filter, 1).await);
    let text = |text: &str| Some(text.to_owned());
    let none = RequestQuery::default;
    // Request #1 bound the policy "Guard", #2 waits to bind the policy "Gate", #3 targets staging, and #4 targets
    // production on eu-1.
    for (filter, expected) in [
        (RequestQuery { environment: text("staging"), ..none() }, vec![3, 2, 1]),
        (RequestQuery { environment: text("Production"), ..none() }, vec![4, 2, 1]),
        (RequestQuery { environment: Some(cast.production.to_string()), ..none() }, vec![4, 2, 1]),
        (RequestQuery { environment: text("production"), project: text("api"), ..none() }, vec![4, 2, 1]),
        (RequestQuery { environment: text("production"), project: text("web"), ..none() }, vec![]),
        (RequestQuery { project: text("api"), ..none() }, vec![4, 3, 2, 1]),
        (RequestQuery { project: text("web"), ..none() }, vec![]),
        (RequestQuery { cluster: text("eu-1"), ..none() }, vec![4, 2, 1]),
        (RequestQuery { cluster: text("eu-1"), status: Some(StatusFilter::Pending), ..none() }, vec![2]),
        (RequestQuery { cluster: text("eu-1"), environment: text("staging"), ..none() }, vec![2, 1]),
        (RequestQuery { policy: Some(guard.to_string()), order: Order::Oldest, ..none() }, vec![2]),
        (RequestQuery { policy: text("Guard"), project: text("api"), ..none() }, vec![2]),
        (RequestQuery { kind: Some(ActionType::Cluster), project: text("api"), ..none() }, vec![4]),
        (RequestQuery { text: text("checkout"), ..none() }, vec![3]),
        (RequestQuery { text: text("#4"), ..none() }, vec![4]),
        (RequestQuery { text: text("CLUSTER.SC"), ..none() }, vec![4]),
        (RequestQuery { text: text("release deploy"), ..none() }, vec![3]),
        (RequestQuery { text: text("ana"), ..none() }, vec![4]),
        (RequestQuery { requester: text("El"), ..none() }, vec![3]),
    ] {
        assert_eq!(found(filter.clone()).await, expected, "{filter:?}");
    }
}

type FilterRows = (
    Vec<request_places::Model>,
    Vec<request_policies::Model>,
    Vec<pending_policies::Model>,
    Vec<(Uuid, String, String, i32)>,
);

/// Loads all rows and columns that the request filters use.
async fn load_filter_rows(store: &Store) -> FilterRows {
    let tx = store.read().await.unwrap();
    let mut places = request_places::Entity::find().all(&*tx).await.unwrap();
    places.sort_by_key(|row| (row.request_id, row.resource_id));
    let mut matched = request_policies::Entity::find().all(&*tx).await.unwrap();
    matched.sort_by_key(|row| (row.request_id, row.policy_id));
    let mut pending = pending_policies::Entity::find().all(&*tx).await.unwrap();
    pending.sort_by_key(|row| (row.request_id, row.policy_id));
    let requests = rows::Entity::find().order_by_asc(rows::Column::Id).all(&*tx).await.unwrap();
    let requests: Vec<_> = requests.into_iter().map(|row| (row.id, row.action, row.kind, row.risk_rank)).collect();
    assert!(!places.is_empty() && !matched.is_empty() && !pending.is_empty());
    (places, matched, pending, requests)
}

#[tokio::test]
async fn migration_backfills_the_same_filter_rows_that_operations_write() {
    let (world, cast, _) = world_with_project_wide_change().await;
    for (world, cast) in [random_world(5).await, (world, cast)] {
        for action in ["promotion.execute", "rollback.execute", "manifest.apply", "environment.freeze"] {
            open_request(&world, &cast.di, action, "production", "Try").await;
        }
        let before = load_filter_rows(&world.system.store).await;
        world.migrate_again_since("m0008_inbox").await;
        let store = Store::connect(&world.database.url).await.unwrap();
        assert_eq!(load_filter_rows(&store).await, before);
        store.close().await.unwrap();
    }
}
