//! Custom actions, which an organization defines itself, in requests, policies, policy files and reports.

use crate::break_glass::{expect_active, one_hour_session};
use crate::support::changes::Approved;
use crate::support::{SampleOrganization, World, error_text, field_error, world_with_cast};
use governance::authoring::policy_file::{BindingEntry, PolicyFile};
use governance::authoring::replay::Difference;
use governance::event::EventKind;
use governance::organization::action::{ActionBody, CustomKey};
use governance::payloads::payload;
use governance::policy::PolicyBody;
use governance::request::Verdict;
use governance::samples::production_gate_body;
use governance::wire::break_glass::StartBody;
use governance::wire::executors::ExecutorBody;
use governance::wire::policies::{BindBody, ChangeOutcome};
use governance::wire::replays::DraftReplayBody;
use governance::wire::requests::{ClaimBody, OpenBody, PayloadBody, RequestView, ReviewBody, TargetBody};
use governance::{Gate, Risk, StateName};
use messages::webhooks::WebhookBody;
use serde_json::json;
use service::insights::{self, RequestFilter};
use service::page::PageRequest;
use service::policies::files::{self, ApplyOptions};
use service::requests::gated;
use service::{Caller, Error, actions, bindings, break_glass, executors, policies, replay, requests, store, webhooks};

/// Builds the custom action that most tests use, with default settings.
fn terraform_action() -> ActionBody {
    ActionBody { key: "terraform.apply".into(), ..ActionBody::default() }
}

fn terraform_key() -> CustomKey {
    "terraform.apply".parse().unwrap()
}

async fn world_with_action(body: ActionBody) -> (World, SampleOrganization) {
    let (world, cast) = world_with_cast().await;
    actions::create(&world.system, &cast.di, &body).await.unwrap();
    (world, cast)
}

/// Builds a policy that requires one approval by anyone for these actions. An empty list covers all actions.
fn one_approval_policy(actions: &[&str]) -> PolicyBody {
    PolicyBody {
        name: "Gate".into(),
        actions: actions.iter().map(|action| (*action).to_owned()).collect(),
        quorum: Default::default(),
        ..production_gate_body()
    }
}

async fn bind_to_production(world: &World, cast: &SampleOrganization, body: &PolicyBody) {
    let policy = policies::create(&world.system, &cast.di, body, None).await.unwrap().id.to_string();
    let bind = BindBody { policy, environment: Some("api/production".into()), ..BindBody::default() };
    bindings::bind(&world.system, &cast.di, &bind, "", None).await.unwrap();
}

fn open_body(environment: &str, action: &str) -> OpenBody {
    OpenBody {
        action: action.into(),
        target: TargetBody { project: Some("api".into()), environment: Some(environment.into()), cluster: None },
        reason: "New database".into(),
        ..OpenBody::default()
    }
}

async fn try_to_open(world: &World, caller: &Caller, body: OpenBody) -> Result<RequestView, Error> {
    Ok(requests::open(&world.system, caller, requests::Submission::new(body), None).await?.request.view)
}

async fn open_terraform_request(world: &World, caller: &Caller, environment: &str) -> RequestView {
    try_to_open(world, caller, open_body(environment, "terraform.apply")).await.unwrap()
}

fn approval_body() -> ReviewBody {
    ReviewBody::new(Verdict::Approve, "")
}

#[tokio::test]
async fn action_can_be_created_idempotently_updated_archived_and_restored() {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    let view = actions::create(system, di, &terraform_action()).await.unwrap();
    assert_eq!(
        (view.name.as_str(), view.risk, view.built_in, view.archived),
        ("Terraform Apply", Risk::High, false, false)
    );
    assert_eq!(actions::create(system, di, &terraform_action()).await.unwrap(), view, "the same again");
    let riskier = ActionBody { risk: "critical".into(), ..terraform_action() };
    assert_eq!(field_error(actions::create(system, di, &riskier).await, "key"), "another action has this key");

    // The body can omit the key, because the URL has it.
    let change = ActionBody { key: String::new(), ..riskier.clone() };
    assert_eq!(actions::change(system, di, terraform_key(), &change).await.unwrap().risk, Risk::Critical);
    assert_eq!(actions::change(system, di, terraform_key(), &riskier).await.unwrap().risk, Risk::Critical);
    let other_key = ActionBody { key: "terraform.destroy".into(), ..riskier.clone() };
    assert!(
        field_error(actions::change(system, di, terraform_key(), &other_key).await, "key")
            .starts_with("must stay `terraform.apply`")
    );

    assert!(actions::archive(system, di, terraform_key()).await.unwrap().archived);
    assert!(field_error(actions::create(system, di, &riskier).await, "key").contains("Restore"));
    assert!(!actions::restore(system, di, terraform_key()).await.unwrap().archived);
    let told = world.audit_lines(di).await.into_iter().filter(|line| line.ends_with("[action terraform.apply]"));
    let expected =
        ["defined the action", "changed the risk from high to critical", "archived the action", "restored the action"];
    assert_eq!(told.collect::<Vec<_>>(), expected.map(|did| format!("Di {did} [action terraform.apply]")));
}

#[tokio::test]
async fn managing_actions_needs_policies_manage_in_their_organization() {
    let (world, cast) = world_with_action(terraform_action()).await;
    let system = &world.system;
    let refused = error_text(actions::create(system, &cast.el, &terraform_action()).await);
    assert_eq!(refused, "you need the permission policies.manage for that");
    assert!(actions::list(system, &cast.el).await.unwrap().custom_action(terraform_key()).is_some());
    let pipeline = world.token(&cast.di, &["requests.open"]).await;
    assert_eq!(error_text(actions::list(system, &pipeline).await), "this token needs the scope policies.manage");
    let zoe = world.other_owner().await;
    for result in [
        actions::show(system, &zoe, terraform_key().as_str().parse().unwrap()).await,
        actions::change(system, &zoe, terraform_key(), &terraform_action()).await,
        actions::archive(system, &zoe, terraform_key()).await,
        actions::restore(system, &zoe, terraform_key()).await,
    ] {
        assert!(matches!(result, Err(Error::NotFound("action"))), "{result:?}");
    }
    let built_in: CustomKey = "release.deploy".parse().unwrap();
    for result in [
        actions::change(system, &cast.di, built_in, &terraform_action()).await,
        actions::archive(system, &cast.di, built_in).await,
    ] {
        assert_eq!(error_text(result), "release.deploy is built in and can't be changed");
    }
}

#[tokio::test]
async fn request_needs_a_known_unarchived_action_and_a_matching_target() {
    let (world, cast) = world_with_action(terraform_action()).await;
    bind_to_production(&world, &cast, &one_approval_policy(&[])).await;
    let wrong = try_to_open(&world, &cast.el, open_body("production", "terraform.app")).await;
    assert_eq!(field_error(wrong, "action"), "unknown action `terraform.app`. Did you mean `terraform.apply`?");
    let at_cluster = OpenBody {
        target: TargetBody { cluster: Some("eu-1".into()), ..TargetBody::default() },
        ..open_body("production", "terraform.apply")
    };
    let wrong = try_to_open(&world, &cast.el, at_cluster).await;
    assert_eq!(field_error(wrong, "target.project"), "Terraform Apply needs a project and an environment");

    // Open requests continue after the action is archived.
    let before = open_terraform_request(&world, &cast.el, "production").await;
    assert_eq!((before.gate, before.action_name.as_str()), (Gate::Pending, "Terraform Apply"));
    actions::archive(&world.system, &cast.di, terraform_key()).await.unwrap();
    let refused = try_to_open(&world, &cast.el, open_body("production", "terraform.apply")).await;
    assert_eq!(field_error(refused, "action"), "the action `terraform.apply` is archived. Restore it to use it again");
    requests::review(&world.system, &cast.ana, before.id, approval_body()).await.unwrap();
    let claim = ClaimBody::new(payload::digest(None));
    requests::claim(&world.system, &cast.el, before.id, requests::ClaimCall::new(claim, None), None).await.unwrap();
    let found = requests::RequestQuery { text: Some("terraform app".into()), ..requests::RequestQuery::default() };
    let found = requests::list(&world.system, &cast.el, &found, &PageRequest::first()).await.unwrap().items;
    assert_eq!(found.len(), 1, "it is found by its name, too");
}

#[tokio::test]
async fn payload_that_violates_the_schema_is_rejected_with_a_field_error() {
    let schema = json!({ "type": "object", "required": ["plan"], "properties": { "plan": { "type": "string" } } });
    let (world, cast) = world_with_action(ActionBody { payload_schema: Some(schema), ..terraform_action() }).await;
    let with = |payload: PayloadBody| OpenBody { payload: Some(payload), ..open_body("staging", "terraform.apply") };
    let json = |text: &str| with(PayloadBody { json: Some(text.parse().unwrap()), ..PayloadBody::default() });
    let text = |text: &str| with(PayloadBody { text: Some(text.into()), ..PayloadBody::default() });
    for (body, wrong) in [
        (json(r#"{ "plan": 3 }"#), "payload.json.plan"),
        (json("{}"), "payload.json"),
        (text("{}"), "payload.text"),
        (text("+ 3 resources"), "payload"),
        (open_body("staging", "terraform.apply"), "payload"),
    ] {
        field_error(try_to_open(&world, &cast.el, body).await, wrong);
    }
    try_to_open(&world, &cast.el, json(r#"{ "plan": "+ 3 resources" }"#)).await.unwrap();
    try_to_open(&world, &cast.el, text(r#"{ "plan": "+ 3 resources" }"#)).await.unwrap();

    let nonsense = ActionBody { payload_schema: Some(json!({ "type": "planet" })), ..terraform_action() };
    let says = field_error(actions::change(&world.system, &cast.di, terraform_key(), &nonsense).await, "payloadSchema");
    assert!(says.starts_with("isn't a JSON Schema"), "{says}");
}

#[tokio::test]
async fn payload_is_validated_again_if_the_schema_changes_concurrently() {
    let requiring = |field: &str| {
        let schema = json!({ "type": "object", "required": [field] });
        ActionBody { payload_schema: Some(schema), ..terraform_action() }
    };
    let (world, cast) = world_with_action(requiring("plan")).await;
    let payload = PayloadBody { json: Some(r#"{ "plan": 3 }"#.parse().unwrap()), ..PayloadBody::default() };
    let body = OpenBody { payload: Some(payload), ..open_body("staging", "terraform.apply") };
    let tx = world.system.store.write().await.unwrap();
    store::organization::organizations::lock(&tx, cast.organization).await.unwrap();
    let statements = world.system.store.statement_count();
    let change = async {
        // From its first statement on, the request's read transaction sees the old schema.
        while world.system.store.statement_count() == statements {
            tokio::task::yield_now().await;
        }
        let other = requiring("workspace").check().unwrap();
        store::organization::actions::update(&tx, cast.organization, &other).await.unwrap();
        tx.commit().await.unwrap();
    };
    let (refused, ()) = tokio::join!(try_to_open(&world, &cast.el, body), change);
    let says = field_error(refused, "payload.json");
    assert!(says.contains("workspace"), "{says}");
}

#[tokio::test]
async fn redefining_an_action_cannot_bypass_a_policy_or_a_freeze() {
    let (world, cast) = world_with_action(terraform_action()).await;
    let (system, di) = (&world.system, &cast.di);
    bind_to_production(&world, &cast, &one_approval_policy(&["terraform.apply", "environment.policy_update"])).await;
    let wider = ActionBody { targets: vec!["environment".into(), "project".into()], ..terraform_action() };
    let refused = error_text(actions::change(system, di, terraform_key(), &wider).await);
    assert!(refused.contains("could get around Gate at api / production"), "{refused}");
    assert_eq!(
        error_text(actions::archive(system, di, terraform_key()).await),
        "Gate names terraform.apply. Remove it from that policy first"
    );

    gated::freeze(system, di, cast.staging, "Quarter end").await.unwrap();
    let free = ActionBody { blocked_by_freeze: Some(false), ..terraform_action() };
    let refused = error_text(actions::change(system, di, terraform_key(), &free).await);
    assert_eq!(refused, "api / staging is frozen, which blocks terraform.apply. Unfreeze it first");
    gated::unfreeze(system, di, cast.staging, "").await.unwrap();
    actions::change(system, di, terraform_key(), &free).await.unwrap();
}

#[tokio::test]
async fn request_keeps_the_action_definition_it_was_opened_with() {
    let (world, cast) = world_with_action(terraform_action()).await;
    let (system, di) = (&world.system, &cast.di);
    let before = open_terraform_request(&world, &cast.el, "staging").await;
    let other = ActionBody {
        name: "Plan".into(),
        verb: "Plan for".into(),
        risk: "medium".into(),
        blocked_by_freeze: Some(false),
        ..terraform_action()
    };
    actions::change(system, di, terraform_key(), &other).await.unwrap();
    let after = open_terraform_request(&world, &cast.el, "staging").await;
    gated::freeze(system, di, cast.staging, "Quarter end").await.unwrap();
    let shown = async |id| requests::show(system, &cast.el, id).await.unwrap();
    let (before, after) = (shown(before.id).await, shown(after.id).await);
    assert_eq!((before.verb.as_str(), before.risk, before.blocked_by.len()), ("Terraform Apply on", Risk::High, 1));
    assert_eq!((after.verb.as_str(), after.risk, after.blocked_by.len()), ("Plan for", Risk::Medium, 0));
    let claim = async |id| {
        requests::claim(
            system,
            &cast.el,
            id,
            requests::ClaimCall::new(ClaimBody::new(payload::digest(None)), None),
            None,
        )
        .await
    };
    assert!(claim(before.id).await.is_err());
    claim(after.id).await.unwrap();
}

#[tokio::test]
async fn break_glass_and_executors_cover_custom_actions() {
    let (world, cast) = world_with_action(terraform_action()).await;
    let (system, di) = (&world.system, &cast.di);
    bind_to_production(&world, &cast, &one_approval_policy(&["terraform.apply"])).await;
    let of = |action: &str| StartBody { actions: vec![action.into()], ..one_hour_session() };
    let wrong = field_error(break_glass::start(system, di, &of("terraform.app"), None).await, "actions");
    assert!(wrong.ends_with("Did you mean `terraform.apply`?"), "{wrong}");
    expect_active(break_glass::start(system, di, &of("terraform.apply"), None).await.unwrap());
    assert_eq!(open_terraform_request(&world, di, "production").await.gate, Gate::Bypassed);
    assert_eq!(open_terraform_request(&world, &cast.el, "production").await.gate, Gate::Pending);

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
        let request = try_to_open(&world, &cast.el, open_body("staging", action)).await.unwrap().id;
        let request = requests::show(system, &cast.el, request).await.unwrap();
        assert_eq!(request.executor.is_some(), runs, "{action}");
    }
}

#[tokio::test]
async fn newer_request_supersedes_older_ones_if_the_action_enables_it() {
    let (world, cast) = world_with_action(ActionBody { replaces_older: Some(true), ..terraform_action() }).await;
    let migration = ActionBody { key: "database.migrate".into(), ..ActionBody::default() };
    actions::create(&world.system, &cast.di, &migration).await.unwrap();
    bind_to_production(&world, &cast, &one_approval_policy(&[])).await;
    for (action, replaces) in [("terraform.apply", true), ("database.migrate", false)] {
        let older = try_to_open(&world, &cast.el, open_body("production", action)).await.unwrap();
        let newer = try_to_open(&world, &cast.bo, open_body("production", action)).await.unwrap();
        let older = requests::show(&world.system, &cast.el, older.id).await.unwrap();
        assert_eq!(older.superseded_by.map(|by| by.number), replaces.then_some(newer.number), "{action}");
    }
}

#[tokio::test]
async fn requests_for_a_custom_action_can_be_reviewed_in_bulk() {
    let (world, cast) = world_with_action(ActionBody { replaces_older: Some(false), ..terraform_action() }).await;
    bind_to_production(&world, &cast, &one_approval_policy(&[])).await;
    let own = [
        open_terraform_request(&world, &cast.el, "production").await.id,
        open_terraform_request(&world, &cast.bo, "production").await.id,
    ];
    let done = requests::review_many(&world.system, &cast.ana, &own, &approval_body()).await.unwrap();
    assert!(done.into_iter().all(|(_, result)| result.unwrap().state == StateName::Approved));
    let built_in = try_to_open(&world, &cast.el, open_body("production", "release.deploy")).await.unwrap().id;
    let another = open_terraform_request(&world, &cast.el, "production").await.id;
    let refused = requests::review_many(&world.system, &cast.ana, &[another, built_in], &approval_body()).await;
    assert!(field_error(refused, "requests").contains("a different action"));
}

#[tokio::test]
async fn replays_and_insights_use_the_original_action_definition() {
    let (world, cast) = world_with_action(terraform_action()).await;
    let (system, di) = (&world.system, &cast.di);
    open_terraform_request(&world, &cast.el, "production").await;
    bind_to_production(&world, &cast, &one_approval_policy(&["terraform.apply"])).await;
    let decided = open_terraform_request(&world, &cast.el, "production").await;
    requests::review(system, &cast.ana, decided.id, approval_body()).await.unwrap();
    actions::change(system, di, terraform_key(), &ActionBody { verb: "Plan for".into(), ..terraform_action() })
        .await
        .unwrap();

    let draft = DraftReplayBody { days: None, policy: one_approval_policy(&["terraform.apply"]), places: None };
    let replayed = replay::replay_draft(system, di, &draft).await.unwrap();
    let newly = replayed.differences.iter().find(|group| group.difference == Difference::NewlyGated).unwrap();
    assert_eq!((newly.count, newly.requests[0].verb.as_str()), (1, "Terraform Apply on"));

    insights::upkeep::run(system).await.unwrap();
    let listed = insights::requests(system, di, &RequestFilter::default(), &PageRequest::first()).await.unwrap().items;
    assert!(!listed.is_empty() && listed.iter().all(|request| request.verb == "Terraform Apply on"), "{listed:?}");
}

#[tokio::test]
async fn action_changes_are_delivered_to_webhooks() {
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
        projects: None,
        clusters: None,
    };
    let webhook = webhooks::create(system, di, body, None).await.unwrap().webhook.id;
    actions::create(system, di, &terraform_action()).await.unwrap();
    actions::archive(system, di, terraform_key()).await.unwrap();
    let sent = webhooks::deliveries(system, di, webhook, None, &PageRequest::first()).await.unwrap().items;
    let kinds: Vec<_> = sent.into_iter().map(|delivery| delivery.event.unwrap().kind.unwrap()).collect();
    assert_eq!(kinds, [EventKind::ActionArchived, EventKind::ActionCreated]);
}

/// Builds a policy file that defines these actions and requires approval for `terraform.apply` in production.
fn policy_file_with_actions(actions: Vec<ActionBody>) -> PolicyFile {
    let binding =
        BindingEntry { policy: "Gate".into(), environment: Some("api/production".into()), ..BindingEntry::default() };
    PolicyFile {
        actions: Some(actions),
        policies: vec![one_approval_policy(&["terraform.apply"])],
        bindings: vec![binding],
        schedules: None,
    }
}

#[tokio::test]
async fn policy_file_defines_and_protects_an_action_in_one_apply() {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    let file = policy_file_with_actions(vec![terraform_action()]);
    let apply = async |file: &PolicyFile, prune: bool| {
        files::apply(system, di, file, &ApplyOptions { prune, ..ApplyOptions::default() }, None)
            .approved(system, di)
            .await
    };
    assert!(matches!(apply(&file, false).await, Ok(ChangeOutcome::Done { .. })));
    assert_eq!(open_terraform_request(&world, &cast.el, "production").await.gate, Gate::Pending);
    assert_eq!(files::export(system, di).await.unwrap().actions, file.actions);

    // A file without the `actions` key leaves actions alone. With the key, omitted actions are archived, which requires
    // `prune`.
    let nothing = PolicyFile { actions: None, ..PolicyFile::default() };
    apply(&nothing, true).await.unwrap();
    assert!(!actions::show(system, di, terraform_key().as_str().parse().unwrap()).await.unwrap().archived);
    let none = PolicyFile { actions: Some(Vec::new()), ..PolicyFile::default() };
    assert!(error_text(apply(&none, false).await).starts_with("terraform.apply would be archived"));
    apply(&none, true).await.unwrap();
    assert!(actions::show(system, di, terraform_key().as_str().parse().unwrap()).await.unwrap().archived);
    let wrong = ActionBody { payload_schema: Some(json!({ "type": "planet" })), ..terraform_action() };
    let refused = files::plan(system, di, &policy_file_with_actions(vec![wrong])).await;
    field_error(refused, "actions[0].payloadSchema");
}

#[tokio::test]
async fn actions_in_a_policy_file_wait_for_approval_with_its_policies() {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    let guard = PolicyBody { name: "Guard".into(), ..one_approval_policy(&["environment.policy_update"]) };
    bind_to_production(&world, &cast, &guard).await;
    let mut file = PolicyFile { actions: Some(vec![terraform_action()]), ..files::export(system, di).await.unwrap() };
    file.policies.extend(policy_file_with_actions(Vec::new()).policies);
    file.bindings.extend(policy_file_with_actions(Vec::new()).bindings);
    let Ok(ChangeOutcome::Pending { request, .. }) =
        files::apply(system, di, &file, &ApplyOptions::default(), None).await
    else {
        panic!("expected a pending request");
    };
    assert!(matches!(actions::archive(system, di, terraform_key()).await, Err(Error::NotFound("action"))));
    let detail = requests::detail(system, &cast.ana, request).await.unwrap();
    let told: Vec<String> = detail.changes.iter().map(governance::authoring::policy_file::Planned::headline).collect();
    assert_eq!(told[0], "Create the action Terraform Apply (terraform.apply)");
    assert_eq!(
        requests::review(system, &cast.ana, request, approval_body()).await.unwrap().state,
        StateName::Succeeded
    );
    assert_eq!(open_terraform_request(&world, &cast.el, "production").await.gate, Gate::Pending);
}
