//! Webhooks and their outbox: queueing, leasing, signing, retrying and purging deliveries.

use crate::support::{SampleOrganization, World, error_text, field_error, world, world_with_cast};
use chrono::TimeDelta;
use futures::future::join_all;
use governance::ids::{DeliveryId, WebhookId};
use governance::organization::action::ActionBody;
use governance::policy::PolicyBody;
use governance::request::Verdict;
use governance::samples::production_gate_body;
use governance::wire::directory::TeamBody;
use governance::wire::policies::BindBody;
use governance::wire::requests::{OpenBody, ReviewBody, TargetBody};
use governance::{Permission, wire::directory::TeamView};
use messages::outgoing::{CdEventsVersion, DeliveryOutcome, Format, MAX_ATTEMPTS, MAX_DEAD_DELIVERIES, WebhookMessage};
use messages::webhooks::{DeliveryState, DeliveryView, RotateBody, WebhookBody, WebhookCreated};
use sea_orm::ConnectionTrait;
use service::directory::teams;
use service::outbox::{HttpAttempt, Outbox, OutgoingDelivery, Webhooks};
use service::page::PageRequest;
use service::{Caller, Error, Idempotency, System, actions, bindings, policies, requests, webhooks};
use std::time::Duration;

fn webhook_body(name: &str, events: &[&str]) -> WebhookBody {
    WebhookBody {
        name: name.into(),
        format: None,
        url: "https://hooks.example.com/countersign".into(),
        events: events.iter().map(|event| (*event).to_owned()).collect(),
        enabled: true,
        cdevents: None,
        chat: None,
        projects: None,
        clusters: None,
    }
}

async fn create_webhook(world: &World, cast: &SampleOrganization, name: &str, events: &[&str]) -> WebhookCreated {
    webhooks::create(&world.system, &cast.di, webhook_body(name, events), None).await.unwrap()
}

/// Creates a team, which records a `team.created` event.
async fn trigger_team_event(world: &World, caller: &Caller, name: &str) -> TeamView {
    let body = TeamBody { name: name.into(), members: Vec::new() };
    teams::create(&world.system, caller, body, None).await.unwrap()
}

fn attempt_with_status(system: &System, status: u16, retry_after: Option<&str>) -> HttpAttempt {
    HttpAttempt {
        outcome: DeliveryOutcome::from_response(status, retry_after, system.now()),
        status: Some(status),
        at: system.now(),
        took: Duration::from_millis(12),
        response: b"told".to_vec(),
    }
}

async fn lease_deliveries(world: &World) -> Vec<OutgoingDelivery> {
    Webhooks.lease_due(&world.system, &[]).await.unwrap()
}

async fn record_response(world: &World, delivery: &OutgoingDelivery, status: u16) {
    Webhooks.settle(&world.system, delivery, &attempt_with_status(&world.system, status, None)).await.unwrap();
}

async fn list_deliveries(
    world: &World,
    cast: &SampleOrganization,
    id: WebhookId,
    state: Option<DeliveryState>,
) -> Vec<DeliveryView> {
    webhooks::deliveries(&world.system, &cast.di, id, state, &PageRequest::first()).await.unwrap().items
}

async fn show_delivery(world: &World, cast: &SampleOrganization, id: DeliveryId) -> DeliveryView {
    webhooks::delivery(&world.system, &cast.di, id).await.unwrap().delivery
}

/// Fails all due deliveries `attempts` times, advancing the clock two days each time.
async fn fail_attempts(world: &World, attempts: u32) {
    for _ in 0..attempts {
        let deliveries = lease_deliveries(world).await;
        assert!(!deliveries.is_empty());
        for delivery in &deliveries {
            record_response(world, delivery, 500).await;
        }
        world.clock.advance(TimeDelta::days(2));
    }
}

#[tokio::test]
async fn event_is_queued_for_each_enabled_subscribed_webhook() {
    let (world, cast) = world_with_cast().await;
    let teams = create_webhook(&world, &cast, "Teams", &["team.*"]).await.webhook;
    let all = create_webhook(&world, &cast, "All", &["*"]).await.webhook;
    let requests = create_webhook(&world, &cast, "Requests", &["request.*"]).await.webhook;
    let off = WebhookBody { enabled: false, ..webhook_body("Off", &["*"]) };
    let off = webhooks::create(&world.system, &cast.di, off, None).await.unwrap().webhook;
    trigger_team_event(&world, &cast.di, "night shift").await;
    let kinds = async |id| {
        let all = list_deliveries(&world, &cast, id, None).await;
        all.into_iter().map(|delivery| delivery.event.unwrap().kind.unwrap().key()).collect::<Vec<_>>()
    };
    assert_eq!(kinds(teams.id).await, ["team.created"]);
    assert_eq!(kinds(all.id).await, ["team.created", "webhook.created", "webhook.created", "webhook.created"]);
    assert!(kinds(requests.id).await.is_empty() && kinds(off.id).await.is_empty());
    let shown = webhooks::show(&world.system, &cast.di, all.id).await.unwrap();
    assert_eq!((shown.waiting, shown.dead, shown.last_delivery), (4, 0, None));
}

#[tokio::test]
async fn webhooks_are_isolated_between_organizations() {
    let (world, cast) = world_with_cast().await;
    let ours = create_webhook(&world, &cast, "Ours", &["team.*"]).await.webhook;
    let zoe = world.other_owner().await;
    trigger_team_event(&world, &zoe, "theirs").await;
    assert!(list_deliveries(&world, &cast, ours.id, None).await.is_empty());
    for result in [
        webhooks::show(&world.system, &zoe, ours.id).await.map(drop),
        webhooks::change(&world.system, &zoe, ours.id, &webhook_body("Mine", &["*"])).await.map(drop),
        webhooks::rotate(&world.system, &zoe, ours.id, &RotateBody::default()).await.map(drop),
        webhooks::test(&world.system, &zoe, ours.id).await.map(drop),
        webhooks::retry_dead(&world.system, &zoe, ours.id).await.map(drop),
        webhooks::deliveries(&world.system, &zoe, ours.id, None, &PageRequest::first()).await.map(drop),
        webhooks::delete(&world.system, &zoe, ours.id).await,
    ] {
        assert!(matches!(result, Err(Error::NotFound("webhook"))), "{result:?}");
    }
}

#[tokio::test]
async fn managing_webhooks_needs_organization_manage() {
    let (world, cast) = world_with_cast().await;
    let hook = create_webhook(&world, &cast, "Hook", &["*"]).await.webhook;
    let token = world.token(&cast.di, &["requests.read"]).await;
    for caller in [&cast.el, &token] {
        for result in [
            webhooks::list(&world.system, caller).await.map(drop),
            webhooks::create(&world.system, caller, webhook_body("New", &["*"]), None).await.map(drop),
            webhooks::delete(&world.system, caller, hook.id).await,
        ] {
            let refused =
                matches!(result, Err(Error::Forbidden(Permission::OrganizationManage) | Error::TokenForbidden(_)));
            assert!(refused, "{result:?}");
        }
    }
}

#[tokio::test]
async fn delivery_is_signed_with_the_secret_returned_at_creation() {
    let (world, cast) = world_with_cast().await;
    let made = create_webhook(&world, &cast, "Hook", &["team.*"]).await;
    trigger_team_event(&world, &cast.di, "night shift").await;
    let [delivery] = &lease_deliveries(&world).await[..] else { panic!("expected one delivery") };
    let secret: messages::outgoing::WebhookSecret = made.secret.unwrap().parse().unwrap();
    let (id, at) = (delivery.id.to_string(), world.system.now().timestamp());
    let message = WebhookMessage { id: &id, timestamp: at, body: delivery.body.as_bytes() };
    let [.., (_, signature)] = message.headers(&delivery.secrets);
    secret.verify(&message, &signature, at, 300).unwrap();
    let sent: serde_json::Value = serde_json::from_str(&delivery.body).unwrap();
    assert_eq!(sent["type"], "dev.countersign.team.created");
    assert_eq!(sent["data"]["subject"], "team night shift");
    let listed = serde_json::to_string(&webhooks::list(&world.system, &cast.di).await.unwrap()).unwrap();
    assert!(!listed.contains("whsec_"));
}

#[tokio::test]
async fn both_secrets_sign_during_the_rotation_grace_period() {
    let (world, cast) = world_with_cast().await;
    let made = create_webhook(&world, &cast, "Hook", &["team.*"]).await;
    let rotated = webhooks::rotate(&world.system, &cast.di, made.webhook.id, &RotateBody::default()).await.unwrap();
    assert_eq!(rotated.previous_valid_until, world.system.now() + TimeDelta::hours(24));
    let secrets = async |team: &str| {
        trigger_team_event(&world, &cast.di, team).await;
        let delivery = lease_deliveries(&world).await.pop().unwrap();
        delivery.secrets.iter().map(|secret| secret.reveal().to_string()).collect::<Vec<_>>()
    };
    assert_eq!(secrets("one").await, [rotated.secret.clone(), made.secret.unwrap()]);
    world.clock.advance(TimeDelta::hours(24));
    assert_eq!(secrets("two").await, [rotated.secret]);
    let at_once = RotateBody { keep_previous_hours: Some(0) };
    let last = webhooks::rotate(&world.system, &cast.di, made.webhook.id, &at_once).await.unwrap();
    assert_eq!(secrets("three").await, [last.secret]);
    let long = RotateBody { keep_previous_hours: Some(169) };
    let long = webhooks::rotate(&world.system, &cast.di, made.webhook.id, &long).await;
    assert_eq!(field_error(long, "keepPreviousHours"), "must be from 0 to 168");
}

#[tokio::test]
async fn failed_delivery_is_retried_with_the_same_body_until_it_succeeds() {
    let (world, cast) = world_with_cast().await;
    let hook = create_webhook(&world, &cast, "Hook", &["team.*"]).await.webhook;
    trigger_team_event(&world, &cast.di, "night shift").await;
    let first = lease_deliveries(&world).await.pop().unwrap();
    record_response(&world, &first, 503).await;
    assert!(lease_deliveries(&world).await.is_empty(), "not at once");
    let waits = show_delivery(&world, &cast, first.id).await;
    let wait = waits.next_attempt_at.unwrap() - world.system.now();
    assert!(wait >= TimeDelta::seconds(4) && wait <= TimeDelta::seconds(6), "{wait}");
    assert_eq!(waits.last.unwrap().error.as_deref(), Some("the receiver answered 503"));
    world.clock.advance(TimeDelta::seconds(6));
    let second = lease_deliveries(&world).await.pop().unwrap();
    assert_eq!((second.id, &second.body, second.number), (first.id, &first.body, 2));
    record_response(&world, &second, 204).await;
    let detail = webhooks::delivery(&world.system, &cast.di, first.id).await.unwrap();
    assert_eq!((detail.delivery.state, detail.delivery.attempts), (DeliveryState::Delivered, 2));
    assert_eq!(detail.attempts.iter().map(|attempt| attempt.status).collect::<Vec<_>>(), [Some(503), Some(204)]);
    assert_eq!((detail.attempts[1].took_ms, detail.attempts[1].response.as_str()), (12, "told"));
    let shown = webhooks::show(&world.system, &cast.di, hook.id).await.unwrap();
    assert_eq!((shown.waiting, shown.last_delivery.unwrap().status), (0, Some(204)));
}

#[tokio::test]
async fn expired_lease_is_taken_over_and_its_late_failure_is_ignored() {
    let (world, cast) = world_with_cast().await;
    create_webhook(&world, &cast, "Hook", &["team.*"]).await;
    trigger_team_event(&world, &cast.di, "night shift").await;
    let lost = lease_deliveries(&world).await.pop().unwrap();
    assert!(lease_deliveries(&world).await.is_empty(), "it is taken");
    world.clock.advance(TimeDelta::seconds(60));
    let again = lease_deliveries(&world).await.pop().unwrap();
    assert_eq!((again.id, again.number), (lost.id, 2));
    record_response(&world, &lost, 500).await;
    let now = show_delivery(&world, &cast, lost.id).await;
    assert_eq!(
        (now.state, now.next_attempt_at),
        (DeliveryState::Waiting, Some(world.system.now() + TimeDelta::seconds(60)))
    );
    record_response(&world, &again, 200).await;
    assert_eq!(show_delivery(&world, &cast, lost.id).await.state, DeliveryState::Delivered);
}

#[tokio::test]
async fn concurrent_workers_never_lease_the_same_delivery() {
    let (world, cast) = world_with_cast().await;
    for name in ["One", "Two", "Three"] {
        create_webhook(&world, &cast, name, &["team.*"]).await;
    }
    for team in 0..4 {
        trigger_team_event(&world, &cast.di, &format!("team {team}")).await;
    }
    let taken = join_all((0..6).map(|_| lease_deliveries(&world))).await.concat();
    let mut ids: Vec<_> = taken.iter().map(|delivery| delivery.id).collect();
    ids.sort();
    ids.dedup();
    assert_eq!((ids.len(), taken.len()), (12, 12));
}

#[tokio::test]
async fn busy_webhook_does_not_block_other_webhooks() {
    let (world, cast) = world_with_cast().await;
    let slow = create_webhook(&world, &cast, "Slow", &["team.*"]).await.webhook;
    let fast = create_webhook(&world, &cast, "Fast", &["team.*"]).await.webhook;
    for team in 0..10 {
        trigger_team_event(&world, &cast.di, &format!("team {team}")).await;
    }
    let taken = Webhooks.lease_due(&world.system, &[slow.id]).await.unwrap();
    assert_eq!(taken.len(), Webhooks::LIMITS.max_per_receiver);
    assert!(taken.iter().all(|delivery| delivery.webhook == fast.id));
}

#[tokio::test]
async fn delivery_is_given_up_after_max_attempts_and_can_be_retried_manually() {
    let (world, cast) = world_with_cast().await;
    let hook = create_webhook(&world, &cast, "Hook", &["team.*"]).await.webhook;
    trigger_team_event(&world, &cast.di, "night shift").await;
    fail_attempts(&world, MAX_ATTEMPTS).await;
    let [dead] = &list_deliveries(&world, &cast, hook.id, Some(DeliveryState::Dead)).await[..] else {
        panic!("expected one dead delivery")
    };
    assert_eq!((dead.attempts, dead.next_attempt_at), (MAX_ATTEMPTS, None));
    assert!(lease_deliveries(&world).await.is_empty());
    assert_eq!(webhooks::retry_dead(&world.system, &cast.di, hook.id).await.unwrap(), 1);
    let delivery = lease_deliveries(&world).await.pop().unwrap();
    record_response(&world, &delivery, 500).await;
    assert_eq!(
        show_delivery(&world, &cast, dead.id).await.state,
        DeliveryState::Waiting,
        "it has all its attempts again"
    );
    world.clock.advance(TimeDelta::minutes(1));
    let delivery = lease_deliveries(&world).await.pop().unwrap();
    record_response(&world, &delivery, 200).await;
    let sent_again = webhooks::retry(&world.system, &cast.di, dead.id).await.unwrap();
    assert_eq!(sent_again.state, DeliveryState::Waiting, "also what had arrived");
}

#[tokio::test]
async fn status_410_disables_the_webhook_and_cancels_queued_deliveries() {
    let (world, cast) = world_with_cast().await;
    let hook = create_webhook(&world, &cast, "Hook", &["team.*", "webhook.*"]).await.webhook;
    for team in 0..6 {
        trigger_team_event(&world, &cast.di, &format!("team {team}")).await;
    }
    let deliveries = lease_deliveries(&world).await;
    record_response(&world, &deliveries[0], 410).await;
    let shown = webhooks::show(&world.system, &cast.di, hook.id).await.unwrap();
    assert!(!shown.enabled);
    assert_eq!(shown.disabled_because.as_deref(), Some("the receiver answered 410: it wants no more events"));
    assert_eq!((shown.waiting, shown.dead), (0, 1));
    record_response(&world, &deliveries[1], 410).await;
    trigger_team_event(&world, &cast.di, "later").await;
    assert!(lease_deliveries(&world).await.is_empty());
    let told = world.audit_lines(&cast.di).await;
    let disabled =
        "Countersign disabled the webhook: the receiver answered 410: it wants no more events [webhook Hook]";
    assert_eq!(told.iter().filter(|line| *line == disabled).count(), 1, "{told:?}");
    assert_eq!(
        error_text(webhooks::test(&world.system, &cast.di, hook.id).await),
        "this webhook is disabled. Enable it first"
    );
    let enabled = webhooks::change(&world.system, &cast.di, hook.id, &webhook_body("Hook", &["team.*"])).await.unwrap();
    assert_eq!((enabled.enabled, enabled.disabled_because), (true, None));
}

#[tokio::test]
async fn webhook_is_disabled_after_ten_consecutive_dead_deliveries() {
    let (world, cast) = world_with_cast().await;
    let hook = create_webhook(&world, &cast, "Hook", &["team.*"]).await.webhook;
    for team in 0..MAX_DEAD_DELIVERIES {
        trigger_team_event(&world, &cast.di, &format!("team {team}")).await;
    }
    let shown = async || webhooks::show(&world.system, &cast.di, hook.id).await.unwrap();
    while shown().await.enabled {
        for delivery in lease_deliveries(&world).await {
            record_response(&world, &delivery, 500).await;
        }
        world.clock.advance(TimeDelta::days(2));
    }
    let shown = shown().await;
    assert_eq!((shown.waiting, shown.dead), (0, MAX_DEAD_DELIVERIES));
    assert_eq!(shown.disabled_because.as_deref(), Some("10 deliveries in a row were given up"));
}

#[tokio::test]
async fn test_delivery_reports_its_result_and_records_no_event() {
    let (world, cast) = world_with_cast().await;
    let hook = create_webhook(&world, &cast, "Hook", &["team.*"]).await.webhook;
    let before = world.audit_lines(&cast.di).await;
    let test = webhooks::test(&world.system, &cast.di, hook.id).await.unwrap();
    assert_eq!((test.kind.as_str(), test.event.is_none()), ("dev.countersign.webhook.test", true));
    let delivery = lease_deliveries(&world).await.pop().unwrap();
    assert_eq!(delivery.id, test.id);
    record_response(&world, &delivery, 200).await;
    assert_eq!(show_delivery(&world, &cast, test.id).await.state, DeliveryState::Delivered);
    assert_eq!(world.audit_lines(&cast.di).await, before);
}

#[tokio::test]
async fn a_failed_delivery_is_deleted_after_30_days() {
    let (world, cast) = world_with_cast().await;
    let hook = create_webhook(&world, &cast, "Hook", &["team.*"]).await.webhook;
    trigger_team_event(&world, &cast.di, "fails").await;
    fail_attempts(&world, 16).await;
    assert_eq!(Webhooks.purge(&world.system).await.unwrap(), 0, "it still waits for its last attempt");
    fail_attempts(&world, 1).await;
    world.clock.advance(TimeDelta::days(30));
    assert_eq!(Webhooks.purge(&world.system).await.unwrap(), 1);
    assert!(list_deliveries(&world, &cast, hook.id, None).await.is_empty());
}

#[tokio::test]
async fn delivery_is_purged_after_30_days_unless_still_queued() {
    let (world, cast) = world_with_cast().await;
    let hook = create_webhook(&world, &cast, "Hook", &["team.*"]).await.webhook;
    trigger_team_event(&world, &cast.di, "arrives").await;
    let delivery = lease_deliveries(&world).await.pop().unwrap();
    record_response(&world, &delivery, 200).await;
    trigger_team_event(&world, &cast.di, "waits").await;
    world.clock.advance(TimeDelta::days(30));
    assert_eq!(Webhooks.purge(&world.system).await.unwrap(), 0);
    world.clock.advance(TimeDelta::seconds(1));
    assert_eq!(Webhooks.purge(&world.system).await.unwrap(), 1);
    assert_eq!(list_deliveries(&world, &cast, hook.id, None).await.len(), 1);
}

#[tokio::test]
async fn deleting_a_webhook_drops_its_in_flight_deliveries() {
    let (world, cast) = world_with_cast().await;
    let hook = create_webhook(&world, &cast, "Hook", &["team.*"]).await.webhook;
    trigger_team_event(&world, &cast.di, "night shift").await;
    let delivery = lease_deliveries(&world).await.pop().unwrap();
    webhooks::delete(&world.system, &cast.di, hook.id).await.unwrap();
    record_response(&world, &delivery, 200).await;
    record_response(&world, &delivery, 410).await;
    assert!(matches!(webhooks::show(&world.system, &cast.di, hook.id).await, Err(Error::NotFound("webhook"))));
    assert!(lease_deliveries(&world).await.is_empty());
}

#[tokio::test]
async fn invalid_webhook_is_rejected_with_field_errors() {
    let (world, cast) = world_with_cast().await;
    create_webhook(&world, &cast, "Hook", &["*"]).await;
    let try_one = async |body: WebhookBody| webhooks::create(&world.system, &cast.di, body, None).await;
    assert_eq!(field_error(try_one(webhook_body("Hook", &["*"])).await, "name"), "is the name of another webhook");
    assert_eq!(field_error(try_one(webhook_body("", &["*"])).await, "name"), "is required");
    assert_eq!(
        field_error(try_one(webhook_body("New", &[])).await, "events"),
        "needs at least one event. Use `*` for all events"
    );
    for url in [
        "",
        "hooks",
        "ftp://hooks.example",
        "http://hooks.example",
        "https://127.0.0.1/x",
        "https://[::1]/",
        "https://169.254.169.254/latest",
        "https://u:p@hooks.example/",
    ] {
        let body = WebhookBody { url: url.into(), ..webhook_body("New", &["*"]) };
        assert!(!field_error(try_one(body).await, "url").is_empty(), "{url}");
    }
    let second = create_webhook(&world, &cast, "Second", &["*"]).await.webhook;
    let taken = webhooks::change(&world.system, &cast.di, second.id, &webhook_body("Hook", &["*"])).await;
    assert_eq!(field_error(taken, "name"), "is the name of another webhook");
}

#[tokio::test]
async fn audit_events_omit_the_path_of_the_webhook_url() {
    let (world, cast) = world_with_cast().await;
    let hook = create_webhook(&world, &cast, "Hook", &["*"]).await.webhook;
    let changed = WebhookBody {
        url: "https://other.example.com/services/T000/SECRET".into(),
        events: vec!["request.*".into()],
        ..webhook_body("Chat", &[])
    };
    webhooks::change(&world.system, &cast.di, hook.id, &changed).await.unwrap();
    webhooks::change(&world.system, &cast.di, hook.id, &changed).await.unwrap();
    webhooks::delete(&world.system, &cast.di, hook.id).await.unwrap();
    let told = world.audit_lines(&cast.di).await;
    assert_eq!(
        told[told.len() - 3..],
        [
            "Di created the webhook that sends all events to hooks.example.com [webhook Hook]",
            "Di renamed the webhook Hook to Chat; changed its URL from one at hooks.example.com to one at other.example.com; changed its events from * to request.* [webhook Hook]",
            "Di deleted the webhook [webhook Chat]",
        ]
    );
}

#[tokio::test]
async fn idempotency_key_creates_one_webhook_and_shows_its_secret_once() {
    let (world, cast) = world_with_cast().await;
    let key = Idempotency::new("k1", "webhooks", &webhook_body("Hook", &["*"])).unwrap();
    let create = || webhooks::create(&world.system, &cast.di, webhook_body("Hook", &["*"]), Some(&key));
    let made = create().await.unwrap();
    let says = error_text(create().await);
    assert!(says.contains(&made.webhook.id.to_string()) && says.contains("rotate"), "{says}");
    assert_eq!(webhooks::list(&world.system, &cast.di).await.unwrap().len(), 1);
}

#[tokio::test]
async fn an_installation_with_no_webhook_sends_nothing() {
    let world = world().await;
    world.set_up().await;
    assert!(lease_deliveries(&world).await.is_empty());
    assert_eq!(Webhooks.purge(&world.system).await.unwrap(), 0);
}

fn slack_webhook_body(name: &str) -> WebhookBody {
    WebhookBody {
        format: Some(Format::Slack),
        url: "https://hooks.slack.com/services/T012/B345/aBcDeFgHiJkL".into(),
        ..webhook_body(name, &["team.*", "request.*"])
    }
}

#[tokio::test]
async fn a_slack_webhook_gets_messages_without_signatures() {
    let (world, cast) = world_with_cast().await;
    let made = webhooks::create(&world.system, &cast.di, slack_webhook_body("#releases"), None).await.unwrap();
    assert_eq!((made.secret, made.webhook.format), (None, Format::Slack));
    trigger_team_event(&world, &cast.di, "night shift").await;
    let delivery = lease_deliveries(&world).await.remove(0);
    assert!(delivery.secrets.is_empty() && delivery.format == Format::Slack);
    let message: serde_json::Value = serde_json::from_str(&delivery.body).unwrap();
    assert_eq!(message["blocks"][0]["text"]["text"], "Team created: team night shift");
    assert!(
        error_text(webhooks::rotate(&world.system, &cast.di, made.webhook.id, &RotateBody::default()).await)
            .contains("only secret is its address")
    );
    let test = webhooks::test(&world.system, &cast.di, made.webhook.id).await.unwrap();
    let detail = webhooks::delivery(&world.system, &cast.di, test.id).await.unwrap();
    assert!(detail.body.contains("No action needed"), "{}", detail.body);
}

#[tokio::test]
async fn slack_message_uses_the_wording_of_a_custom_action() {
    let (world, cast) = world_with_cast().await;
    let action =
        ActionBody { key: "terraform.apply".into(), verb: "Apply Terraform plan to".into(), ..ActionBody::default() };
    actions::create(&world.system, &cast.di, &action).await.unwrap();
    let gate = PolicyBody { actions: vec![action.key.clone()], ..production_gate_body() };
    let policy = policies::create(&world.system, &cast.di, &gate, None).await.unwrap();
    let bind =
        BindBody { policy: policy.id.to_string(), environment: Some("api/production".into()), ..BindBody::default() };
    bindings::bind(&world.system, &cast.di, &bind, "", None).await.unwrap();
    webhooks::create(&world.system, &cast.di, slack_webhook_body("#releases"), None).await.unwrap();
    let body = OpenBody {
        action: action.key,
        target: TargetBody { project: Some("api".into()), environment: Some("production".into()), cluster: None },
        reason: "New database".into(),
        ..OpenBody::default()
    };
    let number =
        requests::open(&world.system, &cast.el, requests::Submission::new(body), None).await.unwrap().request.number;
    let message: serde_json::Value = serde_json::from_str(&lease_deliveries(&world).await[0].body).unwrap();
    let title = format!("#{number} needs approval: Apply Terraform plan to api / production");
    assert_eq!(message["blocks"][0]["text"]["text"], title);
}

/// Extracts "team number N" from a delivery's body.
fn mentioned_team(delivery: &OutgoingDelivery) -> String {
    let at = delivery.body.find("team number ").unwrap();
    delivery.body[at..].chars().take(13).collect()
}

#[tokio::test]
async fn test_of_a_paused_webhook_goes_out_at_once_and_only_its_success_ends_the_pause() {
    let (world, cast) = world_with_cast().await;
    let id = create_webhook(&world, &cast, "Busy", &["team.*"]).await.webhook.id;
    trigger_team_event(&world, &cast.di, "first").await;
    let limited = attempt_with_status(&world.system, 429, Some("3600"));
    Webhooks.settle(&world.system, &lease_deliveries(&world).await[0], &limited).await.unwrap();
    trigger_team_event(&world, &cast.di, "second").await;
    let until = world.system.now() + TimeDelta::hours(1);

    for (status, paused_until) in [(500, Some(until)), (200, None)] {
        let test = webhooks::test(&world.system, &cast.di, id).await.unwrap();
        let leased = lease_deliveries(&world).await;
        assert_eq!(Vec::from_iter(leased.iter().map(|delivery| delivery.id)), [test.id]);
        record_response(&world, &leased[0], status).await;
        assert_eq!(webhooks::show(&world.system, &cast.di, id).await.unwrap().paused_until, paused_until);
    }
    assert_eq!(lease_deliveries(&world).await.len(), 1);
}

#[tokio::test]
async fn retry_after_pauses_all_deliveries_of_that_webhook() {
    let (world, cast) = world_with_cast().await;
    let busy = create_webhook(&world, &cast, "Busy", &["team.*"]).await.webhook;
    let other = create_webhook(&world, &cast, "Other", &["team.*"]).await.webhook;
    for number in 0..6 {
        trigger_team_event(&world, &cast.di, &format!("number {number}")).await;
    }
    let deliveries: Vec<_> =
        lease_deliveries(&world).await.into_iter().filter(|delivery| delivery.webhook == busy.id).collect();
    let limited = attempt_with_status(&world.system, 429, Some("90"));
    Webhooks.settle(&world.system, &deliveries[0], &limited).await.unwrap();
    let shorter = attempt_with_status(&world.system, 429, Some("5"));
    Webhooks.settle(&world.system, &deliveries[1], &shorter).await.unwrap();
    for delivery in &deliveries[2..] {
        record_response(&world, delivery, 200).await;
    }
    trigger_team_event(&world, &cast.di, "number 6").await;
    world.clock.advance(TimeDelta::seconds(89));
    assert!(lease_deliveries(&world).await.iter().all(|delivery| delivery.webhook == other.id));
    let waiting = list_deliveries(&world, &cast, busy.id, Some(DeliveryState::Waiting)).await;
    let until = world.system.now() + TimeDelta::seconds(1);
    assert!(waiting.iter().all(|delivery| delivery.next_attempt_at == Some(until)), "{waiting:?}");
    world.clock.advance(TimeDelta::seconds(1));
    assert!(lease_deliveries(&world).await.iter().any(|delivery| delivery.webhook == busy.id));
}

#[tokio::test]
async fn a_webhook_keeps_its_version_of_cdevents_until_another_one_is_chosen() {
    let (world, cast) = world_with_cast().await;
    let hook = create_webhook(&world, &cast, "Hook", &["request.*"]).await.webhook;
    let change = async |cdevents| {
        let body = WebhookBody { cdevents, ..webhook_body("Hook", &["request.*"]) };
        webhooks::change(&world.system, &cast.di, hook.id, &body).await.unwrap().cdevents
    };
    assert_eq!(hook.cdevents, Some(CdEventsVersion::V04), "who names none gets what there was before");
    assert_eq!(change(Some(CdEventsVersion::V06)).await, Some(CdEventsVersion::V06));
    assert_eq!(change(None).await, Some(CdEventsVersion::V06));
    let ask = OpenBody {
        action: "release.deploy".into(),
        target: TargetBody { project: Some("api".into()), environment: Some("production".into()), cluster: None },
        reason: "Fix checkout".into(),
        ..OpenBody::default()
    };
    requests::open(&world.system, &cast.el, requests::Submission::new(ask), None).await.unwrap();
    let body: serde_json::Value = serde_json::from_str(&lease_deliveries(&world).await[0].body).unwrap();
    assert_eq!(body["data"]["context"]["specversion"], "0.6.0-draft");
}

#[tokio::test]
async fn chat_webhook_gets_one_message_at_a_time_in_order() {
    let (world, cast) = world_with_cast().await;
    webhooks::create(&world.system, &cast.di, slack_webhook_body("#releases"), None).await.unwrap();
    for number in 0..4 {
        trigger_team_event(&world, &cast.di, &format!("number {number}")).await;
    }
    let mut told = Vec::new();
    for status in [200, 500, 200, 400, 200, 200] {
        let taken = join_all((0..6).map(|_| lease_deliveries(&world))).await.concat();
        let [delivery] = &taken[..] else { panic!("expected one leased delivery: {taken:?}") };
        assert!(lease_deliveries(&world).await.is_empty(), "it is on its way");
        told.push((mentioned_team(delivery), status));
        record_response(&world, delivery, status).await;
        if status == 500 {
            assert!(lease_deliveries(&world).await.is_empty(), "the others wait for it");
            world.clock.advance(TimeDelta::seconds(6));
        }
        if told.len() == 5 {
            world.clock.advance(TimeDelta::seconds(6));
        }
    }
    let order = [(0, 200), (1, 500), (1, 200), (2, 400), (3, 200), (2, 200)];
    assert_eq!(told, order.map(|(number, status)| (format!("team number {number}"), status)));
}

#[tokio::test]
async fn rejection_reason_is_posted_once_in_each_subscribed_channel() {
    let (world, cast) = world_with_cast().await;
    let policy = policies::create(&world.system, &cast.di, &production_gate_body(), None).await.unwrap();
    let bind =
        BindBody { policy: policy.id.to_string(), environment: Some("api/production".into()), ..BindBody::default() };
    bindings::bind(&world.system, &cast.di, &bind, "", None).await.unwrap();
    for (name, events) in [("#reviews", "request.reviewed"), ("#all", "request.*")] {
        let channel = WebhookBody { events: vec![events.into()], ..slack_webhook_body(name) };
        webhooks::create(&world.system, &cast.di, channel, None).await.unwrap();
    }
    let ask = OpenBody {
        action: "release.deploy".into(),
        target: TargetBody { project: Some("api".into()), environment: Some("production".into()), cluster: None },
        reason: "Fix checkout".into(),
        ..OpenBody::default()
    };
    let id = requests::open(&world.system, &cast.el, requests::Submission::new(ask), None).await.unwrap().request.id;
    let says = ReviewBody::new(Verdict::Reject, "Not on a Friday");
    requests::review(&world.system, &cast.ana, id, says).await.unwrap();
    let mut told: Vec<(String, bool)> = Vec::new();
    loop {
        let deliveries = lease_deliveries(&world).await;
        if deliveries.is_empty() {
            break;
        }
        for delivery in deliveries {
            let name = webhooks::show(&world.system, &cast.di, delivery.webhook).await.unwrap().name;
            told.push((name, delivery.body.contains("Not on a Friday")));
            record_response(&world, &delivery, 200).await;
        }
    }
    told.sort();
    let channel = |name: &str, says| (name.to_owned(), says);
    let each = [channel("#all", false), channel("#all", false), channel("#all", true), channel("#reviews", true)];
    assert_eq!(told, each);
}

#[tokio::test]
async fn slack_url_is_masked_and_kept_unless_replaced() {
    let (world, cast) = world_with_cast().await;
    let id = webhooks::create(&world.system, &cast.di, slack_webhook_body("#releases"), None).await.unwrap().webhook.id;
    let masked = "https://hooks.slack.com/…iJkL";
    for url in ["", masked] {
        let body = WebhookBody { url: url.into(), format: None, ..slack_webhook_body("#ops") };
        assert_eq!(webhooks::change(&world.system, &cast.di, id, &body).await.unwrap().url, masked);
        trigger_team_event(&world, &cast.di, if url.is_empty() { "one" } else { "two" }).await;
        let delivery = lease_deliveries(&world).await.remove(0);
        assert_eq!(delivery.url, slack_webhook_body("").url);
        record_response(&world, &delivery, 200).await;
    }
    let other = WebhookBody {
        url: "https://hooks.slack.com/services/T012/B345/another-one1".into(),
        ..slack_webhook_body("#ops")
    };
    let changed = webhooks::change(&world.system, &cast.di, id, &other).await.unwrap();
    assert_eq!(changed.url, "https://hooks.slack.com/…one1");
    let standard = WebhookBody { format: Some(Format::Standard), ..slack_webhook_body("#ops") };
    let says = field_error(webhooks::change(&world.system, &cast.di, id, &standard).await, "format");
    assert_eq!(says, "can't be changed. Create another webhook");
    let told = world.audit_lines(&cast.di).await.join("\n");
    assert!(told.contains("hooks.slack.com") && !told.contains("services"), "{told}");
    let new = WebhookBody { url: String::new(), ..slack_webhook_body("#other") };
    assert_eq!(field_error(webhooks::create(&world.system, &cast.di, new, None).await, "url"), "is required");
}

#[tokio::test]
async fn failure_to_build_one_delivery_does_not_block_others() {
    let (world, cast) = world_with_cast().await;
    let bad = create_webhook(&world, &cast, "Bad", &["team.*"]).await.webhook;
    let good = create_webhook(&world, &cast, "Good", &["team.*"]).await.webhook;
    trigger_team_event(&world, &cast.di, "night shift").await;
    // Break the delivery by removing its event.
    let tx = world.system.store.write().await.unwrap();
    let broken = "UPDATE deliveries SET event_id = NULL \
                  WHERE webhook_id = (SELECT id FROM webhooks WHERE name = 'Bad')";
    tx.execute_unprepared(broken).await.unwrap();
    tx.commit().await.unwrap();
    trigger_team_event(&world, &cast.di, "day shift").await;

    let deliveries = lease_deliveries(&world).await;
    let to = |id| deliveries.iter().filter(|delivery| delivery.webhook == id).count();
    assert_eq!((to(bad.id), to(good.id)), (1, 2));
    for delivery in &deliveries {
        record_response(&world, delivery, 200).await;
    }
    let waiting = async || {
        let waiting = list_deliveries(&world, &cast, bad.id, Some(DeliveryState::Waiting)).await;
        waiting.into_iter().map(|delivery| (delivery.attempts, delivery.next_attempt_at)).collect::<Vec<_>>()
    };
    let until = world.system.now() + TimeDelta::minutes(1);
    assert_eq!(waiting().await, [(0, Some(until))], "nobody tried it");
    world.clock.advance(TimeDelta::minutes(1));
    assert!(lease_deliveries(&world).await.is_empty());
    assert_eq!(waiting().await, [(0, Some(until + TimeDelta::minutes(1)))]);
}

#[tokio::test]
async fn teams_webhook_gets_unsigned_cards_and_hides_its_url() {
    let (world, cast) = world_with_cast().await;
    let url = "https://example.api.powerplatform.com/workflows/1/triggers/manual/paths/invoke?sig=a-secret-signature";
    let body = WebhookBody { format: Some(Format::Teams), url: url.into(), ..webhook_body("Releases", &["team.*"]) };
    let created = webhooks::create(&world.system, &cast.di, body, None).await.unwrap();
    assert!(created.secret.is_none() && created.webhook.chat.is_none() && !created.webhook.url.contains("a-secret"));
    trigger_team_event(&world, &cast.di, "Data").await;
    let delivery = lease_deliveries(&world).await.pop().unwrap();
    let message: serde_json::Value = serde_json::from_str(&delivery.body).unwrap();
    assert_eq!(message["attachments"][0]["content"]["type"], "AdaptiveCard");
    assert!(delivery.url == url && delivery.secrets.is_empty() && delivery.body.contains("Di created the team"));
}
