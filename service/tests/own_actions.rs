//! Custom actions, which an organization defines itself, in requests, policies, policy files and reports.

use crate::break_glass::{active, hour};
use crate::support::{Cast, World, field, no, world_with_cast};
use governance::action::{ActionBody, CustomKey};
use governance::event::EventKind;
use governance::policy::PolicyBody;
use governance::policy_file::{BindingEntry, PolicyFile};
use governance::replay::Difference;
use governance::request::Verdict;
use governance::samples::production_gate_body;
use governance::wire::break_glass::StartBody;
use governance::wire::executors::ExecutorBody;
use governance::wire::policies::{BindBody, Gated};
use governance::wire::replays::DraftReplayBody;
use governance::wire::requests::{ClaimBody, OpenBody, PayloadBody, RequestView, ReviewBody, TargetBody};
use governance::{Gate, Risk, StateName, payload};
use messages::webhooks::WebhookBody;
use serde_json::json;
use service::insights::{self, RequestFilter};
use service::page::Seek;
use service::policies::files::{self, ApplyOptions};
use service::requests::gated;
use service::{Caller, Error, actions, bindings, break_glass, executors, policies, replay, requests, store, webhooks};
use std::time::Duration;

/// Builds the custom action that most tests use, with default settings.
fn terraform() -> ActionBody {
    ActionBody { key: "terraform.apply".into(), ..ActionBody::default() }
}

fn key() -> CustomKey {
    "terraform.apply".parse().unwrap()
}

async fn defined(body: ActionBody) -> (World, Cast) {
    let (world, cast) = world_with_cast().await;
    actions::create(&world.system, &cast.di, &body).await.unwrap();
    (world, cast)
}

/// Builds a policy that requires one approval by anyone for these actions. An empty list covers all actions.
fn light(actions: &[&str]) -> PolicyBody {
    PolicyBody {
        name: "Gate".into(),
        actions: actions.iter().map(|action| (*action).to_owned()).collect(),
        quorum: Default::default(),
        ..production_gate_body()
    }
}

async fn protect(world: &World, cast: &Cast, body: &PolicyBody) {
    let policy = policies::create(&world.system, &cast.di, body, None).await.unwrap().id.to_string();
    let bind = BindBody { policy, environment: Some("api/production".into()), ..BindBody::default() };
    bindings::bind(&world.system, &cast.di, &bind, "", None).await.unwrap();
}

fn to(environment: &str, action: &str) -> OpenBody {
    OpenBody {
        action: action.into(),
        target: TargetBody { project: Some("api".into()), environment: Some(environment.into()), cluster: None },
        reason: "New database".into(),
        ..OpenBody::default()
    }
}

async fn try_to_open(world: &World, caller: &Caller, body: OpenBody) -> Result<RequestView, Error> {
    Ok(requests::open(&world.system, caller, body, None).await?.request)
}

async fn open(world: &World, caller: &Caller, environment: &str) -> RequestView {
    try_to_open(world, caller, to(environment, "terraform.apply")).await.unwrap()
}

fn approval() -> ReviewBody {
    ReviewBody::new(Verdict::Approve, "")
}

#[tokio::test]
async fn an_action_is_defined_once_changed_archived_and_restored() {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    let view = actions::create(system, di, &terraform()).await.unwrap();
    assert_eq!(
        (view.name.as_str(), view.risk, view.built_in, view.archived),
        ("Terraform Apply", Risk::High, false, false)
    );
    assert_eq!(actions::create(system, di, &terraform()).await.unwrap(), view, "the same again");
    let riskier = ActionBody { risk: "critical".into(), ..terraform() };
    assert_eq!(field(actions::create(system, di, &riskier).await, "key"), "another action has this key");

    // The body can omit the key, because the URL has it.
    let change = ActionBody { key: String::new(), ..riskier.clone() };
    assert_eq!(actions::change(system, di, key(), &change).await.unwrap().risk, Risk::Critical);
    assert_eq!(actions::change(system, di, key(), &riskier).await.unwrap().risk, Risk::Critical);
    let other_key = ActionBody { key: "terraform.destroy".into(), ..riskier.clone() };
    assert!(
        field(actions::change(system, di, key(), &other_key).await, "key").starts_with("must stay `terraform.apply`")
    );

    assert!(actions::archive(system, di, key()).await.unwrap().archived);
    assert!(field(actions::create(system, di, &riskier).await, "key").contains("Restore"));
    assert!(!actions::restore(system, di, key()).await.unwrap().archived);
    let told = world.told(di).await.into_iter().filter(|line| line.ends_with("[action terraform.apply]"));
    let expected =
        ["defined the action", "changed the risk from high to critical", "archived the action", "restored the action"];
    assert_eq!(told.collect::<Vec<_>>(), expected.map(|did| format!("Di {did} [action terraform.apply]")));
}

#[tokio::test]
async fn only_who_manages_policies_defines_actions_and_only_here() {
    let (world, cast) = defined(terraform()).await;
    let system = &world.system;
    let refused = no(actions::create(system, &cast.el, &terraform()).await);
    assert_eq!(refused, "you need the permission policies.manage for that");
    assert!(actions::known(system, &cast.el).await.unwrap().custom_action(key()).is_some());
    let pipeline = world.token(&cast.di, &["requests.open"]).await;
    assert_eq!(no(actions::known(system, &pipeline).await), "this token needs the scope policies.manage");
    let zoe = world.other_owner().await;
    for result in [
        actions::show(system, &zoe, key().as_str().parse().unwrap()).await,
        actions::change(system, &zoe, key(), &terraform()).await,
        actions::archive(system, &zoe, key()).await,
        actions::restore(system, &zoe, key()).await,
    ] {
        assert!(matches!(result, Err(Error::NotFound("action"))), "{result:?}");
    }
    let built_in: CustomKey = "release.deploy".parse().unwrap();
    for result in [
        actions::change(system, &cast.di, built_in, &terraform()).await,
        actions::archive(system, &cast.di, built_in).await,
    ] {
        assert_eq!(no(result), "release.deploy is built in and can't be changed");
    }
}

#[tokio::test]
async fn a_request_names_an_action_that_is_there() {
    let (world, cast) = defined(terraform()).await;
    protect(&world, &cast, &light(&[])).await;
    let wrong = try_to_open(&world, &cast.el, to("production", "terraform.app")).await;
    assert_eq!(field(wrong, "action"), "unknown action `terraform.app`. Did you mean `terraform.apply`?");
    let at_cluster = OpenBody {
        target: TargetBody { cluster: Some("eu-1".into()), ..TargetBody::default() },
        ..to("production", "terraform.apply")
    };
    let wrong = try_to_open(&world, &cast.el, at_cluster).await;
    assert_eq!(field(wrong, "target.project"), "Terraform Apply needs a project and an environment");

    // Open requests continue after the action is archived.
    let before = open(&world, &cast.el, "production").await;
    assert_eq!((before.gate, before.action_name.as_str()), (Gate::Pending, "Terraform Apply"));
    actions::archive(&world.system, &cast.di, key()).await.unwrap();
    let refused = try_to_open(&world, &cast.el, to("production", "terraform.apply")).await;
    assert_eq!(field(refused, "action"), "the action `terraform.apply` is archived. Restore it to use it again");
    requests::review(&world.system, &cast.ana, before.id, approval()).await.unwrap();
    let claim = ClaimBody::of(payload::digest(None));
    requests::claim(&world.system, &cast.el, before.id, claim, None).await.unwrap();
    let found = requests::Filter { text: Some("terraform app".into()), ..requests::Filter::default() };
    let found = requests::list(&world.system, &cast.el, &found, &Seek::first()).await.unwrap().items;
    assert_eq!(found.len(), 1, "it is found by its name, too");
}

#[tokio::test]
async fn a_payload_that_does_not_match_the_schema_is_refused_at_its_field() {
    let schema = json!({ "type": "object", "required": ["plan"], "properties": { "plan": { "type": "string" } } });
    let (world, cast) = defined(ActionBody { payload_schema: Some(schema), ..terraform() }).await;
    let with = |payload: PayloadBody| OpenBody { payload: Some(payload), ..to("staging", "terraform.apply") };
    let json = |text: &str| with(PayloadBody { json: Some(text.parse().unwrap()), ..PayloadBody::default() });
    let text = |text: &str| with(PayloadBody { text: Some(text.into()), ..PayloadBody::default() });
    for (body, wrong) in [
        (json(r#"{ "plan": 3 }"#), "payload.json.plan"),
        (json("{}"), "payload.json"),
        (text("{}"), "payload.text"),
        (text("+ 3 resources"), "payload"),
        (to("staging", "terraform.apply"), "payload"),
    ] {
        field(try_to_open(&world, &cast.el, body).await, wrong);
    }
    try_to_open(&world, &cast.el, json(r#"{ "plan": "+ 3 resources" }"#)).await.unwrap();
    try_to_open(&world, &cast.el, text(r#"{ "plan": "+ 3 resources" }"#)).await.unwrap();

    let nonsense = ActionBody { payload_schema: Some(json!({ "type": "planet" })), ..terraform() };
    let says = field(actions::change(&world.system, &cast.di, key(), &nonsense).await, "payloadSchema");
    assert!(says.starts_with("isn't a JSON Schema"), "{says}");
}

#[tokio::test]
async fn a_payload_is_checked_again_where_the_schema_changed_meanwhile() {
    let requiring = |field: &str| {
        let schema = json!({ "type": "object", "required": [field] });
        ActionBody { payload_schema: Some(schema), ..terraform() }
    };
    let (world, cast) = defined(requiring("plan")).await;
    let payload = PayloadBody { json: Some(r#"{ "plan": 3 }"#.parse().unwrap()), ..PayloadBody::default() };
    let body = OpenBody { payload: Some(payload), ..to("staging", "terraform.apply") };
    let tx = world.system.store.write().await.unwrap();
    store::organizations::lock(&tx, cast.organization).await.unwrap();
    let change = async {
        // Give the first validation time to finish.
        tokio::time::sleep(Duration::from_millis(200)).await;
        let other = requiring("workspace").check().unwrap();
        store::actions::update(&tx, cast.organization, &other).await.unwrap();
        tx.commit().await.unwrap();
    };
    let (refused, ()) = tokio::join!(try_to_open(&world, &cast.el, body), change);
    let says = field(refused, "payload.json");
    assert!(says.contains("workspace"), "{says}");
}

#[tokio::test]
async fn nothing_gets_around_a_policy_or_a_freeze_by_another_meaning() {
    let (world, cast) = defined(terraform()).await;
    let (system, di) = (&world.system, &cast.di);
    protect(&world, &cast, &light(&["terraform.apply", "environment.policy_update"])).await;
    let wider = ActionBody { targets: vec!["environment".into(), "project".into()], ..terraform() };
    let refused = no(actions::change(system, di, key(), &wider).await);
    assert!(refused.contains("could get around Gate at api / production"), "{refused}");
    assert_eq!(
        no(actions::archive(system, di, key()).await),
        "Gate names terraform.apply. Remove it from that policy first"
    );

    gated::freeze(system, di, cast.staging, "Quarter end").await.unwrap();
    let free = ActionBody { blocked_by_freeze: Some(false), ..terraform() };
    let refused = no(actions::change(system, di, key(), &free).await);
    assert_eq!(refused, "api / staging is frozen, which blocks terraform.apply. Unfreeze it first");
    gated::unfreeze(system, di, cast.staging, "").await.unwrap();
    actions::change(system, di, key(), &free).await.unwrap();
}

#[tokio::test]
async fn a_request_keeps_the_meaning_with_which_it_was_opened() {
    let (world, cast) = defined(terraform()).await;
    let (system, di) = (&world.system, &cast.di);
    let before = open(&world, &cast.el, "staging").await;
    let other = ActionBody {
        name: "Plan".into(),
        verb: "Plan for".into(),
        risk: "medium".into(),
        blocked_by_freeze: Some(false),
        ..terraform()
    };
    actions::change(system, di, key(), &other).await.unwrap();
    let after = open(&world, &cast.el, "staging").await;
    gated::freeze(system, di, cast.staging, "Quarter end").await.unwrap();
    let shown = async |id| requests::show(system, &cast.el, id).await.unwrap();
    let (before, after) = (shown(before.id).await, shown(after.id).await);
    assert_eq!((before.verb.as_str(), before.risk, before.blocked_by.len()), ("Terraform Apply on", Risk::High, 1));
    assert_eq!((after.verb.as_str(), after.risk, after.blocked_by.len()), ("Plan for", Risk::Medium, 0));
    let claim = async |id| requests::claim(system, &cast.el, id, ClaimBody::of(payload::digest(None)), None).await;
    assert!(claim(before.id).await.is_err());
    claim(after.id).await.unwrap();
}

#[tokio::test]
async fn break_glass_and_executors_cover_own_actions() {
    let (world, cast) = defined(terraform()).await;
    let (system, di) = (&world.system, &cast.di);
    protect(&world, &cast, &light(&["terraform.apply"])).await;
    let of = |action: &str| StartBody { actions: vec![action.into()], ..hour() };
    let wrong = field(break_glass::start(system, di, &of("terraform.app"), None).await, "actions");
    assert!(wrong.ends_with("Did you mean `terraform.apply`?"), "{wrong}");
    active(break_glass::start(system, di, &of("terraform.apply"), None).await.unwrap());
    assert_eq!(open(&world, di, "production").await.gate, Gate::Bypassed);
    assert_eq!(open(&world, &cast.el, "production").await.gate, Gate::Pending);

    let executor = ExecutorBody {
        project: Some("api".into()),
        url: "https://deploy.example.com/".into(),
        actions: vec!["terraform.apply".into()],
        time_limit_minutes: 30,
        enabled: true,
        ..ExecutorBody::default()
    };
    executors::create(system, di, executor, None).await.unwrap();
    for (action, runs) in [("terraform.apply", true), ("release.deploy", false)] {
        let request = try_to_open(&world, &cast.el, to("staging", action)).await.unwrap().id;
        let request = requests::show(system, &cast.el, request).await.unwrap();
        assert_eq!(request.executor.is_some(), runs, "{action}");
    }
}

#[tokio::test]
async fn newer_requests_replace_older_ones_where_the_action_says_so() {
    let (world, cast) = defined(ActionBody { replaces_older: Some(true), ..terraform() }).await;
    let migration = ActionBody { key: "database.migrate".into(), ..ActionBody::default() };
    actions::create(&world.system, &cast.di, &migration).await.unwrap();
    protect(&world, &cast, &light(&[])).await;
    for (action, replaces) in [("terraform.apply", true), ("database.migrate", false)] {
        let older = try_to_open(&world, &cast.el, to("production", action)).await.unwrap();
        let newer = try_to_open(&world, &cast.bo, to("production", action)).await.unwrap();
        let older = requests::show(&world.system, &cast.el, older.id).await.unwrap();
        assert_eq!(older.superseded_by.map(|by| by.number), replaces.then_some(newer.number), "{action}");
    }
}

#[tokio::test]
async fn requests_for_an_own_action_are_decided_together() {
    let (world, cast) = defined(terraform()).await;
    protect(&world, &cast, &light(&[])).await;
    let own = [open(&world, &cast.el, "production").await.id, open(&world, &cast.bo, "production").await.id];
    let done = requests::review_many(&world.system, &cast.ana, &own, &approval()).await.unwrap();
    assert!(done.into_iter().all(|(_, result)| result.unwrap().state == StateName::Approved));
    let built_in = try_to_open(&world, &cast.el, to("production", "release.deploy")).await.unwrap().id;
    let another = open(&world, &cast.el, "production").await.id;
    let refused = requests::review_many(&world.system, &cast.ana, &[another, built_in], &approval()).await;
    assert!(field(refused, "requests").contains("a different action"));
}

#[tokio::test]
async fn replays_and_insights_tell_of_requests_as_they_were_meant() {
    let (world, cast) = defined(terraform()).await;
    let (system, di) = (&world.system, &cast.di);
    open(&world, &cast.el, "production").await;
    protect(&world, &cast, &light(&["terraform.apply"])).await;
    let decided = open(&world, &cast.el, "production").await;
    requests::review(system, &cast.ana, decided.id, approval()).await.unwrap();
    actions::change(system, di, key(), &ActionBody { verb: "Plan for".into(), ..terraform() }).await.unwrap();

    let draft = DraftReplayBody { days: None, policy: light(&["terraform.apply"]), places: None };
    let replayed = replay::of_draft(system, di, &draft).await.unwrap();
    let newly = replayed.differences.iter().find(|group| group.difference == Difference::NewlyGated).unwrap();
    assert_eq!((newly.count, newly.requests[0].verb.as_str()), (1, "Terraform Apply on"));

    insights::upkeep::run(system).await.unwrap();
    let listed = insights::requests(system, di, &RequestFilter::default(), &Seek::first()).await.unwrap().items;
    assert!(!listed.is_empty() && listed.iter().all(|request| request.verb == "Terraform Apply on"), "{listed:?}");
}

#[tokio::test]
async fn webhooks_hear_of_changes_of_actions() {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    let body = WebhookBody {
        name: "Actions".into(),
        format: None,
        url: "https://hooks.example.com/".into(),
        events: vec!["action.*".into()],
        enabled: true,
        cdevents: None,
        chat: None,
    };
    let webhook = webhooks::create(system, di, body, None).await.unwrap().webhook.id;
    actions::create(system, di, &terraform()).await.unwrap();
    actions::archive(system, di, key()).await.unwrap();
    let sent = webhooks::deliveries(system, di, webhook, None, &Seek::first()).await.unwrap().items;
    let kinds: Vec<_> = sent.into_iter().map(|delivery| delivery.event.unwrap().kind.unwrap()).collect();
    assert_eq!(kinds, [EventKind::ActionArchived, EventKind::ActionCreated]);
}

/// Builds a policy file that defines these actions and requires approval for `terraform.apply` in production.
fn file(actions: Vec<ActionBody>) -> PolicyFile {
    let binding =
        BindingEntry { policy: "Gate".into(), environment: Some("api/production".into()), ..BindingEntry::default() };
    PolicyFile { actions: Some(actions), policies: vec![light(&["terraform.apply"])], bindings: vec![binding] }
}

#[tokio::test]
async fn a_file_defines_an_action_and_protects_it_in_one_run() {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    let file = file(vec![terraform()]);
    let apply = async |file: &PolicyFile, prune: bool| {
        files::apply(system, di, file, &ApplyOptions { prune, ..ApplyOptions::default() }, None).await
    };
    assert!(matches!(apply(&file, false).await, Ok(Gated::Done { .. })));
    assert_eq!(open(&world, &cast.el, "production").await.gate, Gate::Pending);
    assert_eq!(files::export(system, di).await.unwrap().actions, file.actions);

    // A file without the `actions` key leaves actions alone. With the key, omitted actions are archived, which requires
    // `prune`.
    let nothing = PolicyFile { actions: None, ..PolicyFile::default() };
    apply(&nothing, true).await.unwrap();
    assert!(!actions::show(system, di, key().as_str().parse().unwrap()).await.unwrap().archived);
    let none = PolicyFile { actions: Some(Vec::new()), ..PolicyFile::default() };
    assert!(no(apply(&none, false).await).starts_with("terraform.apply would be archived"));
    apply(&none, true).await.unwrap();
    assert!(actions::show(system, di, key().as_str().parse().unwrap()).await.unwrap().archived);
    let wrong = ActionBody { payload_schema: Some(json!({ "type": "planet" })), ..terraform() };
    let refused = files::plan(system, di, &self::file(vec![wrong])).await;
    field(refused, "actions[0].payloadSchema");
}

#[tokio::test]
async fn actions_of_a_file_wait_with_its_policies_for_approval() {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    let guard = PolicyBody { name: "Guard".into(), ..light(&["environment.policy_update"]) };
    protect(&world, &cast, &guard).await;
    let mut file = PolicyFile { actions: Some(vec![terraform()]), ..files::export(system, di).await.unwrap() };
    file.policies.extend(self::file(Vec::new()).policies);
    file.bindings.extend(self::file(Vec::new()).bindings);
    let Ok(Gated::Pending { request, .. }) = files::apply(system, di, &file, &ApplyOptions::default(), None).await
    else {
        panic!("expected a pending request");
    };
    assert!(matches!(actions::archive(system, di, key()).await, Err(Error::NotFound("action"))));
    let detail = requests::detail(system, &cast.ana, request).await.unwrap();
    let told: Vec<String> = detail.changes.iter().map(governance::policy_file::Planned::headline).collect();
    assert_eq!(told[0], "Create the action Terraform Apply (terraform.apply)");
    assert_eq!(requests::review(system, &cast.ana, request, approval()).await.unwrap().state, StateName::Succeeded);
    assert_eq!(open(&world, &cast.el, "production").await.gate, Gate::Pending);
}
