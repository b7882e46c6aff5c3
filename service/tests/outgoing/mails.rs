//! Email notifications: recipients, content, timing, retries and failures.

use crate::break_glass::one_hour_session;
use crate::requests::releases::run;
use crate::support::mails::{lease_mails, settle_mail};
use crate::support::{SampleOrganization, World, error_text, field_error, world_with_cast};
use chrono::TimeDelta;
use futures::future::join_all;
use governance::event::NotificationKind;
use governance::ids::RequestId;
use governance::organization::action::ActionBody;
use governance::policy::PolicyBody;
use governance::policy::draft::{ApproversBody, QuorumBody};
use governance::policy::reminders::RemindersBody;
use governance::request::Verdict;
use governance::samples::production_gate_body;
use governance::wire::directory::MessageSettings;
use governance::wire::notifications::{NotificationPreferences, QuietHoursBody};
use governance::wire::policies::BindBody;
use governance::wire::requests::{ClaimBody, OpenBody, PayloadBody, ResultBody, ResultStatus, ReviewBody, TargetBody};
use messages::mail::{MAX_ATTEMPTS, SmtpOutcome};
use service::directory::message_settings;
use service::notifications::{late, mark_request_read, preferences, set_preferences};
use service::outbox::{Mails, Outbox, OutgoingMail, Webhooks};
use service::store::Store;
use service::store::outgoing::mails;
use service::{Caller, Error, System, actions, bindings, break_glass, mail, policies, requests};
use std::sync::Arc;

const FROM_ADDRESS: &str = "Countersign <countersign@example.com>";

/// Creates a world that sends mail, and in which production requires one approval by anyone.
async fn world_with_mail() -> (World, SampleOrganization) {
    world_with_mail_and_policy(PolicyBody { name: "Light".into(), quorum: one_approval(), ..production_gate_body() })
        .await
}

fn one_approval() -> QuorumBody {
    QuorumBody { min_approvals: 1, ..QuorumBody::default() }
}

/// Creates a world that sends mail, with this policy bound to production.
async fn world_with_mail_and_policy(policy: PolicyBody) -> (World, SampleOrganization) {
    let (mut world, cast) = world_with_cast().await;
    let policy = policies::create(&world.system, &cast.di, &policy, None).await.unwrap();
    let body =
        BindBody { policy: policy.id.to_string(), environment: Some("api/production".into()), ..BindBody::default() };
    bindings::bind(&world.system, &cast.di, &body, "", None).await.unwrap();
    world.system = world.system.with_mail(FROM_ADDRESS);
    (world, cast)
}

async fn open_deployment(world: &World, caller: &Caller) -> RequestId {
    open_with_payload(world, caller, None).await
}

async fn open_with_payload(world: &World, caller: &Caller, payload: Option<PayloadBody>) -> RequestId {
    let body = OpenBody {
        action: "release.deploy".into(),
        target: TargetBody { project: Some("api".into()), environment: Some("production".into()), cluster: None },
        reason: "Fix checkout".into(),
        payload,
        ..OpenBody::default()
    };
    requests::open(&world.system, caller, requests::Submission::new(body), None).await.unwrap().request.id
}

async fn approve(world: &World, caller: &Caller, id: RequestId) {
    let body = ReviewBody::new(Verdict::Approve, "");
    requests::review(&world.system, caller, id, body).await.unwrap();
}

async fn start_break_glass(world: &World, caller: &Caller) {
    break_glass::start(&world.system, caller, &one_hour_session(), None).await.unwrap();
}

/// Advances the clock past the batching delay, and leases the mails that are due.
async fn lease_due_mails(world: &World) -> Vec<OutgoingMail> {
    world.clock.advance(TimeDelta::seconds(30));
    lease_mails(&world.system).await.unwrap()
}

async fn record_outcome(world: &World, outgoing: &[OutgoingMail], outcome: &SmtpOutcome) {
    for outgoing_mail in outgoing {
        settle_mail(&world.system, outgoing_mail, outcome).await.unwrap();
    }
}

/// Marks the due mails as sent, and returns their [`mail_summaries`].
async fn send_due_mails(world: &World) -> Vec<String> {
    let parcels = lease_due_mails(world).await;
    record_outcome(world, &parcels, &SmtpOutcome::Sent).await;
    mail_summaries(&parcels)
}

/// Returns "recipient: first line" for each mail, sorted by recipient.
fn mail_summaries(outgoing: &[OutgoingMail]) -> Vec<String> {
    let mut told: Vec<_> =
        outgoing.iter().map(|parcel| format!("{}: {}", parcel.to_name, first_line(parcel))).collect();
    told.sort();
    told
}

fn first_line(outgoing: &OutgoingMail) -> &str {
    outgoing.letter.text.lines().next().unwrap()
}

fn approval_needed_summaries(number: u32) -> Vec<String> {
    ["Ana", "Bo", "Cy", "Di"].map(|name| format!("{name}: #{number} needs your approval")).to_vec()
}

async fn update_preferences(world: &World, caller: &Caller, change: impl FnOnce(&mut NotificationPreferences)) {
    let mut wanted = preferences(&world.system, caller).await.unwrap();
    change(&mut wanted);
    set_preferences(&world.system, caller, &wanted).await.unwrap();
}

#[tokio::test]
async fn approvers_are_mailed_the_request_and_its_failure_in_one_thread() {
    let (world, cast) = world_with_mail().await;
    let id = open_deployment(&world, &cast.el).await;
    assert!(lease_mails(&world.system).await.unwrap().is_empty(), "it settles first");
    let parcels = lease_due_mails(&world).await;
    record_outcome(&world, &parcels, &SmtpOutcome::Sent).await;
    let to_ana = parcels.iter().find(|parcel| parcel.to_name == "Ana").unwrap();
    let to_bo = parcels.iter().find(|parcel| parcel.to_name == "Bo").unwrap();
    assert_eq!(to_ana.to_address, "ana@example.com");
    assert_eq!(parcels.len(), 4, "El asks and is not told of it");
    assert!(to_ana.letter.text.contains(&format!("https://countersign.example/approvals/{id}")));
    assert!(to_ana.letter.text.contains("Still needed: 1 approval"), "{}", to_ana.letter.text);
    let why = "El requested your approval.\nYou can approve this: Light needs 1 more approval.\n";
    assert!(to_ana.letter.text.contains(why), "{}", to_ana.letter.text);

    approve(&world, &cast.bo, id).await;
    let parcels = lease_due_mails(&world).await;
    assert_eq!(mail_summaries(&parcels), ["El: #2 was approved"], "the other approvers have nothing to do");
    record_outcome(&world, &parcels, &SmtpOutcome::Sent).await;
    run(&world.system, &cast.el, id, "failed").await;
    let parcels = lease_due_mails(&world).await;
    assert_eq!(mail_summaries(&parcels), ["Bo: #2 has failed"]);
    assert_eq!(parcels[0].letter.thread, to_bo.letter.thread);
    assert_eq!(to_bo.letter.subject, "Deploy api / production (#2)");
    assert_eq!(parcels[0].letter.subject, to_bo.letter.subject);
    record_outcome(&world, &parcels, &SmtpOutcome::Sent).await;
    assert_eq!(send_due_mails(&world).await, Vec::<String>::new(), "nothing is sent twice");
}

#[tokio::test]
async fn mail_uses_the_wording_of_a_custom_action() {
    let every_action = PolicyBody { actions: Vec::new(), quorum: one_approval(), ..production_gate_body() };
    let (world, cast) = world_with_mail_and_policy(every_action).await;
    let action =
        ActionBody { key: "terraform.apply".into(), verb: "Apply Terraform plan to".into(), ..ActionBody::default() };
    actions::create(&world.system, &cast.di, &action).await.unwrap();
    let body = OpenBody {
        action: action.key,
        target: TargetBody { project: Some("api".into()), environment: Some("production".into()), cluster: None },
        reason: "New database".into(),
        ..OpenBody::default()
    };
    let number =
        requests::open(&world.system, &cast.el, requests::Submission::new(body), None).await.unwrap().request.number;
    let parcels = lease_due_mails(&world).await;
    let to_ana = parcels.iter().find(|parcel| parcel.to_name == "Ana").unwrap();
    assert_eq!(to_ana.letter.subject, format!("Apply Terraform plan to api / production (#{number})"));
    assert_eq!(first_line(to_ana), format!("#{number} needs your approval"));
    assert!(to_ana.letter.text.contains("Terraform Apply (terraform.apply)"), "{}", to_ana.letter.text);
}

#[tokio::test]
async fn mail_summarizes_changes_and_redacts_secrets() {
    let (world, cast) = world_with_mail().await;
    let payload = PayloadBody {
        media_type: Some("application/yaml".into()),
        text: Some("replicas: 5\napiToken: one\n".into()),
        before: Some("replicas: 3\napiToken: two\n".into()),
        ..PayloadBody::default()
    };
    open_with_payload(&world, &cast.el, Some(payload)).await;
    let text = lease_due_mails(&world).await.remove(0).letter.text;
    let says = "\nChanges:      [secret] apiToken changed\n              replicas 3 → 5\n";
    assert!(text.contains(says), "{text}");
}

#[tokio::test]
async fn an_organization_can_turn_the_summary_of_changes_off() {
    let (world, cast) = world_with_mail().await;
    let (system, off) = (&world.system, MessageSettings { show_changes: false });
    assert!(message_settings::change(system, &cast.el, off).await.is_err());
    message_settings::change(system, &cast.di, off).await.unwrap();
    let chat = serde_json::json!({ "name": "#ops", "format": "slack", "url": "https://chat.example.com/x", "events": ["request.opened"] });
    service::webhooks::create(system, &cast.di, serde_json::from_value(chat).unwrap(), None).await.unwrap();
    let payload = serde_json::json!({ "json": { "replicas": 5 }, "before": { "replicas": 3 } });
    open_with_payload(&world, &cast.el, Some(serde_json::from_str(&payload.to_string()).unwrap())).await;
    let message = Webhooks.lease_due(system, &[]).await.unwrap().remove(0).body;
    for text in [lease_due_mails(&world).await.remove(0).letter.text, message] {
        assert!(text.contains("approval") && !text.contains("replicas"), "{text}");
    }
}

#[tokio::test]
async fn mail_is_skipped_if_the_request_is_decided_or_read_first() {
    let (world, cast) = world_with_mail().await;
    let first = open_deployment(&world, &cast.el).await;
    approve(&world, &cast.bo, first).await;
    assert_eq!(send_due_mails(&world).await, ["El: #2 was approved"]);
    let second = open_deployment(&world, &cast.el).await;
    mark_request_read(&world.system, &cast.ana, second).await.unwrap();
    assert_eq!(send_due_mails(&world).await, approval_needed_summaries(3)[1..]);
}

#[tokio::test]
async fn mails_follow_each_members_preferences() {
    let (world, cast) = world_with_mail().await;
    update_preferences(&world, &cast.ana, |wanted| wanted.email.retain(|kind| *kind != NotificationKind::Waiting))
        .await;
    update_preferences(&world, &cast.bo, |wanted| wanted.kinds.clear()).await;
    let id = open_deployment(&world, &cast.el).await;
    // The mail is already queued, but preferences are checked again when it's due.
    update_preferences(&world, &cast.cy, |wanted| wanted.email.clear()).await;
    assert_eq!(send_due_mails(&world).await, approval_needed_summaries(2)[3..]);
    requests::comment(&world.system, &cast.ana, id, "Why now?", None).await.unwrap();
    assert_eq!(send_due_mails(&world).await, ["El: #2 has a new comment"]);
    world.deactivate(&cast.di, cast.el.member).await;
    approve(&world, &cast.ana, id).await;
    assert_eq!(send_due_mails(&world).await, [""; 0], "the requester has left");
}

#[tokio::test]
async fn more_than_five_mails_are_combined_into_a_digest() {
    let (world, cast) = world_with_mail().await;
    for _ in 0..5 {
        open_deployment(&world, &cast.el).await;
    }
    let parcels = lease_due_mails(&world).await;
    assert_eq!(parcels.iter().filter(|parcel| parcel.to_name == "Ana").count(), 5);
    record_outcome(&world, &parcels, &SmtpOutcome::Sent).await;
    for _ in 0..6 {
        open_deployment(&world, &cast.el).await;
    }
    let told = send_due_mails(&world).await;
    assert_eq!(
        told,
        ["Ana", "Bo", "Cy", "Di"].map(|name| format!("{name}: 6 requests need your approval (5 superseded)"))
    );
}

#[tokio::test]
async fn quiet_hours_hold_mail_back_but_not_break_glass() {
    let (world, cast) = world_with_mail().await;
    // The test clock starts at noon, inside these quiet hours.
    let quiet = QuietHoursBody { from: 9, to: 15, timezone: "UTC".into() };
    for caller in [&cast.di, &cast.ana] {
        update_preferences(&world, caller, |wanted| wanted.quiet_hours = Some(quiet.clone())).await;
    }
    assert_eq!(preferences(&world.system, &cast.di).await.unwrap().quiet_hours, Some(quiet));
    open_deployment(&world, &cast.el).await;
    assert_eq!(send_due_mails(&world).await, approval_needed_summaries(2)[1..3], "Bo and Cy have none");
    start_break_glass(&world, &cast.di).await;
    let told = send_due_mails(&world).await;
    assert!(told.contains(&"Di: *** BREAK-GLASS ***".to_owned()), "{told:?}");
    assert!(!told.iter().any(|told| told.contains("needs your approval")), "{told:?}");
    world.clock.advance(TimeDelta::hours(2));
    assert_eq!(send_due_mails(&world).await, Vec::<String>::new());
    world.clock.advance(TimeDelta::hours(1));
    let both = [approval_needed_summaries(2)[0].clone(), approval_needed_summaries(2)[3].clone()];
    assert_eq!(send_due_mails(&world).await, both, "at three");
}

#[tokio::test]
async fn alert_is_mailed_immediately_regardless_of_preferences() {
    let (world, cast) = world_with_mail().await;
    update_preferences(&world, &cast.di, |wanted| {
        wanted.kinds.clear();
        wanted.email.clear();
    })
    .await;
    start_break_glass(&world, &cast.di).await;
    let parcels = lease_mails(&world.system).await.unwrap();
    let alert = parcels
        .iter()
        .find(|parcel| parcel.letter.subject.starts_with("Break-glass"))
        .expect("the alert should be due immediately");
    assert_eq!((alert.to_name.as_str(), &alert.letter.unsubscribe), ("Di", &None));
}

#[tokio::test]
async fn several_processes_share_the_work_and_send_nothing_twice() {
    let (world, cast) = world_with_mail().await;
    for _ in 0..3 {
        open_deployment(&world, &cast.el).await;
    }
    world.clock.advance(TimeDelta::seconds(30));
    let process = async || {
        let store = Store::connect(&world.database.url).await.unwrap();
        System::new(store, Arc::new(world.clock.clone()), "https://countersign.example").with_mail(FROM_ADDRESS)
    };
    let processes = [process().await, process().await, process().await];
    let taken = join_all(processes.iter().map(lease_mails)).await;
    let mut ids: Vec<_> = taken.into_iter().flat_map(Result::unwrap).map(|parcel| parcel.id).collect();
    assert_eq!(ids.len(), 12, "three requests, four members");
    ids.sort_unstable();
    ids.dedup();
    assert_eq!(ids.len(), 12);
    // Leases expire, so the mails of a crashed process become due again.
    assert!(lease_due_mails(&world).await.is_empty());
    world.clock.advance(TimeDelta::minutes(11));
    assert_eq!(lease_due_mails(&world).await.len(), 12);
}

#[tokio::test]
async fn failed_mail_is_retried_for_a_day_and_can_then_be_resent_manually() {
    let (world, cast) = world_with_mail().await;
    mail::test(&world.system, &cast.di).await.unwrap();
    let failed = SmtpOutcome::Failed("the connection was refused".into());
    for attempt in 1..=MAX_ATTEMPTS {
        let parcels = lease_due_mails(&world).await;
        assert_eq!(parcels.len(), 1, "{attempt}");
        record_outcome(&world, &parcels, &failed).await;
        let shown = mail::overview(&world.system, &cast.di).await.unwrap().failures.remove(0);
        assert_eq!((shown.attempts, shown.given_up), (attempt, attempt == MAX_ATTEMPTS));
        assert_eq!((shown.error.as_str(), shown.to.name.as_str()), ("the connection was refused", "Di"));
        world.clock.advance(TimeDelta::minutes(75));
    }
    assert!(lease_due_mails(&world).await.is_empty());
    let overview = mail::overview(&world.system, &cast.di).await.unwrap();
    assert_eq!((overview.from.as_deref(), overview.waiting, overview.failed), (Some(FROM_ADDRESS), 0, 1));
    assert_eq!(mail::retry(&world.system, &cast.di, Some(overview.failures[0].id)).await.unwrap(), 1);
    assert_eq!(send_due_mails(&world).await, ["Di: Email works"]);
    let overview = mail::overview(&world.system, &cast.di).await.unwrap();
    assert_eq!((overview.sent, overview.failed, overview.failures.len()), (1, 0, 0));
    assert_eq!(error_text(mail::retry(&world.system, &cast.di, Some(uuid::Uuid::now_v7())).await), "email not found");
    assert_eq!(mail::retry(&world.system, &cast.di, None).await.unwrap(), 0);

    mail::test(&world.system, &cast.di).await.unwrap();
    let parcels = lease_due_mails(&world).await;
    record_outcome(&world, &parcels, &SmtpOutcome::Refused("550 no such user".into())).await;
    assert_eq!(mail::overview(&world.system, &cast.di).await.unwrap().failed, 1, "given up at once");
    world.clock.advance(TimeDelta::days(31));
    Mails::Ordinary.purge(&world.system).await.unwrap();
    assert_eq!(mail::overview(&world.system, &cast.di).await.unwrap().failed, 0);
}

#[tokio::test]
async fn mail_overview_needs_permission_and_is_scoped_to_the_organization() {
    let (world, cast) = world_with_mail().await;
    mail::test(&world.system, &cast.di).await.unwrap();
    let parcels = lease_due_mails(&world).await;
    record_outcome(&world, &parcels, &SmtpOutcome::Refused("550 no such user".into())).await;
    let id = mail::overview(&world.system, &cast.di).await.unwrap().failures[0].id;
    let system = &world.system;
    assert!(matches!(mail::overview(system, &cast.ana).await, Err(Error::Forbidden(_))));
    assert!(matches!(mail::test(system, &cast.ana).await, Err(Error::Forbidden(_))));
    assert!(matches!(mail::retry(system, &cast.ana, None).await, Err(Error::Forbidden(_))));
    let zoe = world.other_owner().await;
    assert_eq!(mail::overview(system, &zoe).await.unwrap().failures, []);
    assert!(matches!(mail::retry(system, &zoe, Some(id)).await, Err(Error::NotFound(_))));
    assert_eq!(mail::retry(system, &zoe, None).await.unwrap(), 0);
    assert!(lease_due_mails(&world).await.is_empty());
}

#[tokio::test]
async fn nothing_is_queued_without_a_mail_server() {
    let (mut world, cast) = world_with_mail().await;
    let store = Store::connect(&world.database.url).await.unwrap();
    world.system = System::new(store, Arc::new(world.clock.clone()), "https://countersign.example");
    open_deployment(&world, &cast.el).await;
    start_break_glass(&world, &cast.di).await;
    assert_eq!(error_text(mail::test(&world.system, &cast.di).await), "no mail server is configured");
    assert_eq!(mail::overview(&world.system, &cast.di).await.unwrap().from, None);
    world.system = world.system.with_mail(FROM_ADDRESS);
    assert_eq!(mail::overview(&world.system, &cast.di).await.unwrap().waiting, 0);
}

#[tokio::test]
async fn invalid_quiet_hours_are_rejected() {
    let (world, cast) = world_with_mail().await;
    let wanted = |from: u8, to: u8, timezone: &str| NotificationPreferences {
        quiet_hours: Some(QuietHoursBody { from, to, timezone: timezone.into() }),
        ..NotificationPreferences::default()
    };
    let refused =
        async |wanted, name: &str| field_error(set_preferences(&world.system, &cast.ana, &wanted).await, name);
    assert_eq!(refused(wanted(24, 8, "UTC"), "quietHours.from").await, "must be a full hour from 0 to 23");
    assert_eq!(refused(wanted(8, 8, "UTC"), "quietHours.to").await, "must differ from quietHours.from");
    let zone = "Time zone `Berlin` not found. Did you mean Europe/Berlin?";
    assert_eq!(refused(wanted(20, 8, "Berlin"), "quietHours.timezone").await, zone);
    assert_eq!(preferences(&world.system, &cast.ana).await.unwrap(), NotificationPreferences::default());
}

#[tokio::test]
async fn failure_to_compose_one_members_mail_does_not_block_others() {
    let (world, cast) = world_with_mail().await;
    open_deployment(&world, &cast.el).await;
    let anas = "WHERE member_id = (SELECT id FROM members WHERE name = 'Ana')";
    world.execute_sql(&format!("UPDATE mails SET occasion = 'nonsense' {anas}")).await;
    assert_eq!(send_due_mails(&world).await, approval_needed_summaries(2)[1..]);
    let now = world.system.now();
    let tx = world.system.store.read().await.unwrap();
    assert_eq!(mails::members_with_due(&tx, false, now, &[], 25).await.unwrap(), [], "it is postponed");
    let then = mails::members_with_due(&tx, false, now + TimeDelta::minutes(1), &[], 25).await.unwrap();
    assert_eq!(then, [(cast.organization, cast.ana.member)]);
    drop(tx);
    world.execute_sql(&format!("UPDATE mails SET occasion = 'waiting' {anas}")).await;
    world.clock.advance(TimeDelta::minutes(1));
    assert_eq!(send_due_mails(&world).await, approval_needed_summaries(2)[..1]);
}

#[tokio::test]
async fn urgent_mail_has_its_own_queue_and_the_longest_waiting_is_due_first() {
    let (world, cast) = world_with_mail().await;
    open_deployment(&world, &cast.el).await;
    world.clock.advance(TimeDelta::seconds(30));
    let due = async || {
        let tx = world.system.store.read().await.unwrap();
        let members = async |urgent, except: &[_]| {
            let due = mails::members_with_due(&tx, urgent, world.system.now(), except, 25).await.unwrap();
            due.into_iter().map(|(_, member)| member).collect::<Vec<_>>()
        };
        let urgent = members(true, &[]).await;
        [urgent.clone(), members(false, &urgent).await].concat()
    };
    assert_eq!(due().await.len(), 4);
    let later = |caller: &Caller| (caller.member, world.system.now() + TimeDelta::seconds(1));
    for (member, until) in [later(&cast.ana), later(&cast.cy)] {
        let tx = world.system.store.write().await.unwrap();
        mails::postpone_due(&tx, member, false, world.system.now(), until).await.unwrap();
        tx.commit().await.unwrap();
    }
    assert_eq!(due().await.len(), 2);
    world.clock.advance(TimeDelta::seconds(5));
    mail::test(&world.system, &cast.di).await.unwrap();
    let due = due().await;
    assert_eq!(due[..2], [cast.di.member, cast.bo.member]);
    assert_eq!(due.len(), 4);
}

#[tokio::test]
async fn a_leased_mail_is_late_before_its_lease_ends() {
    let (world, cast) = world_with_mail().await;
    open_deployment(&world, &cast.el).await;
    world.clock.advance(TimeDelta::seconds(30));
    let first = lease_mails(&world.system).await.unwrap();
    assert!(!first[0].is_late(world.system.now() + TimeDelta::minutes(8)));
    assert!(first[0].is_late(world.system.now() + TimeDelta::minutes(8) + TimeDelta::seconds(1)));
}

#[tokio::test]
async fn escalation_is_mailed_to_its_team_but_the_approval_is_not() {
    let reminders = RemindersBody {
        remind_after_hours: Some(1),
        escalate_after_hours: Some(4),
        escalate_to: Some("platform".into()),
    };
    let (world, cast) = world_with_mail_and_policy(PolicyBody {
        name: "Bo alone".into(),
        quorum: one_approval(),
        approvers: Some(ApproversBody { users: vec!["Bo".into()], ..ApproversBody::default() }),
        reminders: Some(reminders),
        ..production_gate_body()
    })
    .await;
    let id = open_deployment(&world, &cast.el).await;
    assert_eq!(send_due_mails(&world).await, approval_needed_summaries(2)[1..2]);
    world.clock.advance(TimeDelta::hours(4));
    requests::upkeep::run(&world.system).await.unwrap();
    let told = send_due_mails(&world).await;
    assert!(told.contains(&"Cy: #2 is still not approved".to_owned()), "{told:?}");
    approve(&world, &cast.bo, id).await;
    assert_eq!(send_due_mails(&world).await, ["El: #2 was approved"]);
}

#[tokio::test]
async fn reviewers_are_mailed_a_cancellation_but_not_the_approval() {
    let (world, cast) = world_with_mail_and_policy(production_gate_body()).await;
    let id = open_deployment(&world, &cast.el).await;
    assert_eq!(send_due_mails(&world).await, approval_needed_summaries(2));
    approve(&world, &cast.bo, id).await;
    assert_eq!(send_due_mails(&world).await, Vec::<String>::new(), "Ana can still finish it, and Cy and Di cannot");
    approve(&world, &cast.ana, id).await;
    let says =
        |names: &[&str], fate: &str| -> Vec<String> { names.iter().map(|name| format!("{name}: #2 {fate}")).collect() };
    assert_eq!(send_due_mails(&world).await, says(&["El"], "was approved"));
    requests::cancel(&world.system, &cast.el, id, "Not today").await.unwrap();
    let parcels = lease_due_mails(&world).await;
    assert!(parcels.iter().all(|parcel| parcel.letter.text.contains("\n> Not today\n")));
    assert_eq!(mail_summaries(&parcels), says(&["Ana", "Bo"], "was cancelled"), "those who reviewed it");
}

#[tokio::test]
async fn many_approvers_get_no_outdated_mail_and_none_twice() {
    let (world, cast) = world_with_mail().await;
    for number in 0..100 {
        world.join(&cast.di, &format!("m{number}@example.com"), &["member"]).await;
    }
    let send_all = async || {
        let mut all = Vec::new();
        while let sent @ [_, ..] = &send_due_mails(&world).await[..] {
            all.extend_from_slice(sent);
        }
        all
    };
    send_all().await;
    let id = open_deployment(&world, &cast.el).await;
    late::run(&world.system).await.unwrap();
    approve(&world, &cast.bo, id).await;
    assert_eq!(send_all().await, ["El: #2 was approved"], "the worker hasn't seen the decision yet");
    late::run(&world.system).await.unwrap();

    let id = open_deployment(&world, &cast.el).await;
    late::run(&world.system).await.unwrap();
    assert_eq!(send_all().await.len(), 104);
    approve(&world, &cast.bo, id).await;
    world.execute_sql("CREATE TABLE before_restart AS SELECT * FROM late_notifications").await;
    late::run(&world.system).await.unwrap();
    assert_eq!(send_all().await, ["El: #3 was approved"]);
    world.execute_sql("INSERT INTO late_notifications SELECT * FROM before_restart").await;
    assert_eq!(late::run(&world.system).await.unwrap(), 1);
    assert_eq!(send_all().await, Vec::<String>::new());
}

#[tokio::test]
async fn a_rejection_is_mailed_with_its_reason() {
    let (world, cast) = world_with_mail().await;
    let id = open_deployment(&world, &cast.el).await;
    record_outcome(&world, &lease_due_mails(&world).await, &SmtpOutcome::Sent).await;
    let body = ReviewBody::new(Verdict::Reject, "Not on a Friday");
    requests::review(&world.system, &cast.bo, id, body).await.unwrap();
    let parcels = lease_due_mails(&world).await;
    assert_eq!(mail_summaries(&parcels), ["El: #2 was rejected"]);
    assert!(parcels[0].letter.text.contains("\n> Not on a Friday\n"), "{}", parcels[0].letter.text);
}

#[tokio::test]
async fn approver_is_mailed_the_rejection_that_overrules_them() {
    let (world, cast) = world_with_mail_and_policy(production_gate_body()).await;
    let id = open_deployment(&world, &cast.el).await;
    record_outcome(&world, &lease_due_mails(&world).await, &SmtpOutcome::Sent).await;
    let says = |verdict, comment: &str| ReviewBody::new(verdict, comment);
    requests::review(&world.system, &cast.bo, id, says(Verdict::Approve, "Looks right")).await.unwrap();
    requests::review(&world.system, &cast.ana, id, says(Verdict::Reject, "Not on a Friday")).await.unwrap();
    let parcels = lease_due_mails(&world).await;
    assert_eq!(mail_summaries(&parcels), ["Bo: #2 was rejected", "El: #2 was rejected"]);
    let text = &parcels.iter().find(|parcel| parcel.to_name == "Bo").unwrap().letter.text;
    assert!(text.contains("\n> Not on a Friday\n") && text.contains("rejected by Ana"), "{text}");
}

#[tokio::test]
async fn outcome_mail_reports_the_approval_even_if_the_run_has_since_failed() {
    let (world, cast) = world_with_mail().await;
    let id = open_deployment(&world, &cast.el).await;
    assert_eq!(send_due_mails(&world).await, approval_needed_summaries(2));
    approve(&world, &cast.bo, id).await;
    let payload_digest = requests::show(&world.system, &cast.el, id).await.unwrap().payload.digest;
    let claim = requests::claim(
        &world.system,
        &cast.el,
        id,
        requests::ClaimCall::new(ClaimBody::new(payload_digest), None),
        None,
    )
    .await
    .unwrap();
    let result = ResultBody { claim_id: claim.claim_id, status: ResultStatus::Failed, detail: "exit 1".into() };
    requests::report(&world.system, &cast.el, id, result).await.unwrap();
    assert_eq!(send_due_mails(&world).await, ["Bo: #2 has failed", "El: #2 was approved"], "El ran it himself");
}

#[tokio::test]
async fn mails_queued_within_seconds_of_each_other_are_batched() {
    let (world, cast) = world_with_mail().await;
    let take = async || {
        let parcels = lease_mails(&world.system).await.unwrap();
        record_outcome(&world, &parcels, &SmtpOutcome::Sent).await;
        let to_ana = parcels.into_iter().filter(|parcel| parcel.to_name == "Ana");
        to_ana.map(|parcel| parcel.letter.subject).collect::<Vec<_>>()
    };
    for _ in 0..8 {
        open_deployment(&world, &cast.el).await;
        world.clock.advance(TimeDelta::seconds(3));
        assert_eq!(take().await, Vec::<String>::new());
    }
    world.clock.advance(TimeDelta::seconds(16));
    assert_eq!(take().await, Vec::<String>::new(), "19 seconds after the newest");
    world.clock.advance(TimeDelta::seconds(1));
    assert_eq!(take().await, ["8 requests need your approval (7 superseded)"]);

    // If requests keep coming, mails older than 20 seconds are sent after two minutes.
    let mut told = Vec::new();
    for _ in 0..13 {
        open_deployment(&world, &cast.el).await;
        world.clock.advance(TimeDelta::seconds(10));
        told.push(take().await);
    }
    assert!(told[..11].iter().all(Vec::is_empty), "{told:?}");
    assert_eq!(told[11], ["11 requests need your approval (11 superseded)"]);
    assert_eq!(told[12], Vec::<String>::new());
}

#[tokio::test]
async fn member_is_not_mailed_about_actions_of_their_own_token() {
    let (world, cast) = world_with_mail().await;
    let token = world.token(&cast.di, &["requests.open", "requests.claim"]).await;
    let id = open_deployment(&world, &token).await;
    requests::cancel(&world.system, &token, id, "").await.unwrap();
    assert_eq!(send_due_mails(&world).await, Vec::<String>::new());
}

#[tokio::test]
async fn a_bypass_is_mailed_with_the_reasons_of_the_request_and_of_the_session() {
    let (world, cast) = world_with_mail().await;
    start_break_glass(&world, &cast.di).await;
    record_outcome(&world, &lease_due_mails(&world).await, &SmtpOutcome::Sent).await;
    open_deployment(&world, &cast.di).await;
    let parcels = lease_due_mails(&world).await;
    let bypass = parcels.iter().find(|parcel| parcel.letter.text.contains("Di skipped")).unwrap();
    for line in ["Request reason: Fix checkout\n", "Session reason: Checkout is down\n"] {
        assert!(bypass.letter.text.contains(line), "{}", bypass.letter.text);
    }
}

#[tokio::test]
async fn mail_says_when_a_request_is_superseded() {
    let (world, cast) = world_with_mail().await;
    open_deployment(&world, &cast.el).await;
    open_deployment(&world, &cast.el).await;
    let parcels = lease_due_mails(&world).await;
    let to_ana: Vec<_> = parcels.iter().filter(|parcel| parcel.to_name == "Ana").map(|parcel| &parcel.letter).collect();
    assert!(to_ana[0].text.starts_with("#2 needs your approval, superseded by #3\n"), "{}", to_ana[0].text);
    assert!(to_ana[1].text.starts_with("#3 needs your approval\n"), "{}", to_ana[1].text);
    assert!(to_ana[0].text.contains("El requested your approval. Superseded by #3."), "{}", to_ana[0].text);
}

#[tokio::test]
async fn overdue_review_mail_names_the_session_holder_scope_and_date() {
    let (world, cast) = world_with_mail().await;
    start_break_glass(&world, &cast.di).await;
    world.clock.advance(TimeDelta::hours(2));
    requests::upkeep::run(&world.system).await.unwrap();
    world.clock.advance(TimeDelta::days(30));
    requests::upkeep::run(&world.system).await.unwrap();
    let parcels = lease_due_mails(&world).await;
    let says = "review of this session as overdue";
    let overdue = parcels.iter().find(|parcel| parcel.letter.text.contains(says)).unwrap();
    assert_eq!(overdue.letter.subject, "Break-glass review overdue: Di");
    for fact in ["Started by: Di\n", "Covers:     the organization\n", "From:       7 January 2026, 12:00 UTC\n"] {
        assert!(overdue.letter.text.contains(fact), "{}", overdue.letter.text);
    }
}

#[tokio::test]
async fn mail_unsent_for_a_day_is_marked_as_failed() {
    let (world, cast) = world_with_mail().await;
    start_break_glass(&world, &cast.di).await;
    let overview = async || mail::overview(&world.system, &cast.di).await.unwrap();
    let waiting = overview().await.waiting;
    assert!(waiting > 0);
    world.clock.advance(TimeDelta::days(1));
    Mails::Ordinary.purge(&world.system).await.unwrap();
    assert_eq!((overview().await.waiting, overview().await.failed), (waiting, 0));
    world.clock.advance(TimeDelta::minutes(1));
    Mails::Ordinary.purge(&world.system).await.unwrap();
    let shown = overview().await;
    assert_eq!((shown.waiting, shown.failed), (0, waiting));
    assert_eq!(shown.failures[0].error, "not sent in time");
    assert!(lease_due_mails(&world).await.is_empty());
}
