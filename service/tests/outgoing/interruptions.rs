//! People are interrupted only when they must act: the emails, the bell and the chat channel of a team of five.

use crate::organization::resource_access::{approvals, approve, body, world_with};
use crate::requests::releases::run;
use crate::support::mails::{lease_mails, settle_mail};
use crate::support::{SampleOrganization, World};
use chrono::TimeDelta;
use governance::event::NotificationKind;
use governance::wire::requests::RequestView;
use messages::mail::SmtpOutcome;
use messages::outgoing::DeliveryOutcome;
use serde_json::{Value, json};
use service::outbox::{HttpAttempt, Outbox, Webhooks};
use service::page::PageRequest;
use service::{Caller, System, break_glass, delegations, directory, notifications, requests, webhooks};
use std::time::Duration;

/// The events of the channel in the manual.
const CHANNEL_EVENTS: [&str; 4] = ["request.opened", "request.approved", "request.rejected", "break_glass.*"];
const VOLUME: &str = "---\napiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: { name: data }\n";

struct Team {
    world: World,
    cast: SampleOrganization,
}

impl Team {
    /// `policy` protects production.
    async fn new(policy: Value) -> Self {
        let (mut world, cast) = world_with(policy).await;
        world.system = world.system.with_mail("countersign@example.com");
        let role = json!({ "name": "pipelines", "permissions": ["tokens.manage"] });
        directory::org_roles::create(&world.system, &cast.di, body(role), None).await.unwrap();
        for member in [&cast.ana, &cast.bo, &cast.cy, &cast.el] {
            let roles = body(json!({ "orgRoles": ["member", "pipelines"] }));
            directory::members::update(&world.system, &cast.di, member.member, roles, None).await.unwrap();
        }
        Self { world, cast }
    }

    const fn system(&self) -> &System {
        &self.world.system
    }

    async fn connect(&self, format: &str, events: &[&str]) {
        let webhook =
            json!({ "name": format, "format": format, "url": "https://chat.example.com/hooks/1", "events": events });
        webhooks::create(self.system(), &self.cast.di, body(webhook), None).await.unwrap();
    }

    async fn open(&self, by: &Caller, action: &str, environment: &str, more: &str) -> RequestView {
        let text = format!("apiVersion: apps/v1\nkind: Deployment\nmetadata: {{ name: web }}\n{more}");
        let target = json!({ "project": "api", "environment": environment });
        let request =
            json!({ "action": action, "target": target, "payload": { "mediaType": "application/yaml", "text": text } });
        requests::open(self.system(), by, requests::Submission::new(body(request)), None).await.unwrap().request.view
    }

    async fn release(&self, by: &Caller, environment: &str) -> RequestView {
        self.open(by, "release.deploy", environment, "").await
    }

    async fn pipeline(&self, owner: &Caller) -> Caller {
        self.world.token(owner, &["requests.open", "requests.read", "requests.claim"]).await
    }

    /// Lets a minute pass, and returns the emails as "Ana: #2 needs your approval", sorted.
    async fn emails(&self) -> Vec<String> {
        self.world.clock.advance(TimeDelta::minutes(1));
        requests::upkeep::run(self.system()).await.unwrap();
        self.world.clock.advance(TimeDelta::minutes(1));
        let mut all = Vec::new();
        for mail in lease_mails(self.system()).await.unwrap() {
            settle_mail(self.system(), &mail, &SmtpOutcome::Sent).await.unwrap();
            all.push(format!("{}: {}", mail.to_name, mail.letter.text.lines().next().unwrap()));
        }
        all.sort();
        all
    }

    /// Returns the bodies of the deliveries that are due.
    async fn posts(&self) -> Vec<String> {
        let mut all = Vec::new();
        while let leased @ [_, ..] = &Webhooks.lease_due(self.system(), &[]).await.unwrap()[..] {
            let at = self.system().now();
            let outcome = DeliveryOutcome::from_response(200, None, at);
            let attempt = HttpAttempt { outcome, status: Some(200), at, took: Duration::ZERO, response: Vec::new() };
            for delivery in leased {
                Webhooks.settle(self.system(), delivery, &attempt).await.unwrap();
                all.push(delivery.body.clone());
            }
            self.world.clock.advance(TimeDelta::seconds(2));
        }
        all
    }

    /// Returns the member's notifications, with a star for the unread ones.
    async fn bell(&self, member: &Caller) -> Vec<String> {
        let all = notifications::list(self.system(), member, false, &PageRequest::first()).await.unwrap().items;
        all.into_iter()
            .map(|one| format!("{}{}", if one.read_at.is_none() { "* " } else { "" }, one.sentence))
            .collect()
    }

    async fn delegate(&self, from: &Caller, to: &Caller) {
        let today = self.system().now().date_naive();
        let absence = json!({ "delegate": to.member, "firstDay": today, "lastDay": today });
        delegations::create(self.system(), from, body(absence), None).await.unwrap();
        self.emails().await;
    }
}

fn asked(names: &[&str], request: &RequestView) -> Vec<String> {
    names.iter().map(|name| format!("{name}: #{} needs your approval", request.number)).collect()
}

#[tokio::test]
async fn in_a_week_of_twenty_releases_most_emails_ask_for_a_decision() {
    let team = Team::new(approvals(1)).await;
    team.connect("slack", &CHANNEL_EVENTS).await;
    let SampleOrganization { ana, bo, cy, di, el, .. } = &team.cast;
    let members = [ana, bo, cy, di, el];
    let mut pipelines = Vec::new();
    for member in members {
        pipelines.push(team.pipeline(member).await);
    }
    let mut emails = Vec::new();
    let mut posts = Vec::new();
    for release in 0..20 {
        let requester = &members[release % 5].name;
        let pipeline = &pipelines[release % 5];
        let staging = team.release(pipeline, "staging").await;
        run(team.system(), pipeline, staging.id, "succeeded").await;
        let production = team.release(pipeline, "production").await;
        let others = Vec::from_iter(members.iter().map(|member| member.name.as_str()).filter(|name| name != requester));
        let questions = team.emails().await;
        assert_eq!(questions, asked(&others, &production));
        posts.extend(team.posts().await);

        let approver = members[(release + 1) % 5];
        approve(team.system(), approver, production.id).await.unwrap();
        let fails = release % 7 == 6;
        run(team.system(), pipeline, production.id, if fails { "failed" } else { "succeeded" }).await;
        let results = team.emails().await;
        let mut expected = match fails {
            true => {
                [requester, &approver.name].map(|name| format!("{name}: #{} has failed", production.number)).to_vec()
            }
            false => vec![format!("{requester}: #{} was approved", production.number)],
        };
        expected.sort();
        assert_eq!(results, expected);
        emails.extend(questions.into_iter().chain(results));
        posts.extend(team.posts().await);
        team.world.clock.advance(TimeDelta::hours(8));
    }
    for member in members {
        let own = Vec::from_iter(emails.iter().filter(|email| email.starts_with(&member.name)));
        let questions = own.iter().filter(|email| email.ends_with("needs your approval")).count();
        assert!(own.len() <= 24 && questions * 3 >= own.len() * 2, "{own:#?}");
    }
    assert_eq!(posts.len(), 40);
    assert!(posts.iter().all(|post| post.contains("api / production")));
}

#[tokio::test]
async fn bell_lists_a_routine_run_as_read_and_counts_a_failure() {
    let team = Team::new(approvals(2)).await;
    let SampleOrganization { ana, bo, el, .. } = &team.cast;
    let pipeline = team.pipeline(el).await;
    let request = team.release(&pipeline, "production").await;
    approve(team.system(), ana, request.id).await.unwrap();
    approve(team.system(), bo, request.id).await.unwrap();
    assert_eq!(team.bell(el).await, ["* Your request is approved"]);
    assert!(team.bell(ana).await.contains(&"* A request you reviewed is approved".to_owned()));
    assert_eq!(team.emails().await, [format!("El: #{} was approved", request.number)]);

    run(team.system(), &pipeline, request.id, "succeeded").await;
    assert_eq!(team.bell(el).await, ["Your request succeeded"]);
    assert!(team.bell(ana).await.contains(&"A request you reviewed succeeded".to_owned()));
    assert_eq!(team.emails().await, [""; 0]);

    let staging = team.release(&pipeline, "staging").await;
    run(team.system(), &pipeline, staging.id, "failed").await;
    assert_eq!(team.bell(el).await[0], "* Your request failed while running");
    assert_eq!(team.emails().await, [format!("El: #{} has failed", staging.number)]);
}

#[tokio::test]
async fn success_under_break_glass_is_still_emailed() {
    let team = Team::new(approvals(1)).await;
    let SampleOrganization { di, el, .. } = &team.cast;
    let pipeline = team.pipeline(el).await;
    let request = team.release(&pipeline, "production").await;
    let session = crate::break_glass::one_hour_session();
    break_glass::let_through(team.system(), di, request.id, body(json!({})), Some(&session)).await.unwrap();
    team.emails().await;
    run(team.system(), &pipeline, request.id, "succeeded").await;
    let emails = team.emails().await;
    assert!(emails.contains(&format!("El: #{} has succeeded", request.number)), "{emails:?}");
}

#[tokio::test]
async fn email_that_an_earlier_release_queued_about_a_handled_request_is_dropped() {
    let team = Team::new(approvals(1)).await;
    team.release(&team.cast.el, "production").await;
    team.world.execute_sql("UPDATE mails SET occasion = 'handled'").await;
    assert_eq!(team.emails().await, [""; 0]);
}

#[tokio::test]
async fn absent_member_is_skipped_only_if_their_delegate_can_approve_and_is_asked() {
    for (count, allows_delegates, approvers, is_muted, expected) in [
        (1, true, &["Ana"][..], false, &["Cy"][..]),
        (1, true, &["Ana", "Bo", "Cy"], false, &["Bo", "Cy"]),
        (1, false, &["Ana"], false, &["Ana"]),
        (1, false, &["Ana", "Cy"], false, &["Ana", "Cy"]),
        // Cy reviews only once.
        (2, true, &["Ana", "Cy"], false, &["Ana", "Cy"]),
        (1, true, &["Ana"], true, &["Ana"]),
    ] {
        let mut policy = approvals(count);
        policy["approvers"] = json!({ "users": approvers });
        policy["allowDelegates"] = allows_delegates.into();
        let team = Team::new(policy).await;
        let SampleOrganization { ana, cy, el, .. } = &team.cast;
        team.delegate(ana, cy).await;
        let mut preferences = notifications::preferences(team.system(), cy).await.unwrap();
        preferences.kinds.retain(|kind| !is_muted || *kind != NotificationKind::Waiting);
        notifications::set_preferences(team.system(), cy, &preferences).await.unwrap();
        let request = team.release(el, "production").await;
        assert_eq!(team.emails().await, asked(expected, &request), "{count} of {approvers:?}, {allows_delegates}");
        assert_eq!(requests::counts(team.system(), ana).await.unwrap().waiting_for_me, 1);
    }
}

#[tokio::test]
async fn absent_member_is_asked_once_they_are_back() {
    let team = Team::new(json!({ "approvers": { "users": ["Ana"] }, "allowDelegates": true })).await;
    let SampleOrganization { ana, cy, el, .. } = &team.cast;
    team.delegate(ana, cy).await;
    let request = team.release(el, "production").await;
    assert_eq!(team.emails().await, asked(&["Cy"], &request));
    team.world.clock.advance(TimeDelta::days(1));
    let emails = [team.emails().await, team.emails().await].concat();
    assert_eq!(emails, asked(&["Ana"], &request));
}

#[tokio::test]
async fn channel_skips_only_the_ordinary_steps_of_a_routine_release() {
    let team = Team::new(approvals(1)).await;
    let el = &team.cast.el;
    team.world.create_environment(&team.cast.di, "api", "prod-us", None).await;
    team.connect("teams", &["request.*"]).await;
    let privileged = "spec: { template: { spec: { hostPID: true } } }\n";
    for (action, environment, more, status, posts) in [
        ("release.deploy", "staging", VOLUME, "succeeded", 0),
        ("promotion.execute", "staging", VOLUME, "succeeded", 0),
        ("release.deploy", "staging", VOLUME, "failed", 1),
        ("rollback.execute", "staging", VOLUME, "succeeded", 4),
        // Only the comparison shows that the volume is removed.
        ("release.deploy", "staging", "", "succeeded", 4),
        ("release.deploy", "staging", privileged, "succeeded", 4),
        ("release.deploy", "prod-us", "", "succeeded", 4),
    ] {
        let request = team.open(el, action, environment, more).await;
        run(team.system(), el, request.id, status).await;
        assert_eq!(team.posts().await.len(), posts, "{action} to {environment}: {more:?}, {status}");
    }
}

#[tokio::test]
async fn plain_webhook_gets_every_step_of_a_routine_release() {
    let team = Team::new(approvals(1)).await;
    team.connect("standard", &["request.*"]).await;
    let request = team.release(&team.cast.el, "staging").await;
    run(team.system(), &team.cast.el, request.id, "succeeded").await;
    assert_eq!(team.posts().await.len(), 4);
}

#[tokio::test]
async fn a_requester_hears_once_why_no_one_is_asked() {
    for (case, reason) in
        [("own", "too few people can"), ("left", "too few people can"), ("muted", "notifications off")]
    {
        let team = Team::new(json!({ "approvers": { "users": [if case == "own" { "El" } else { "Ana" }] } })).await;
        let SampleOrganization { ana, cy, di, el, .. } = &team.cast;
        if case == "muted" {
            let mut preferences = notifications::preferences(team.system(), ana).await.unwrap();
            preferences.kinds.retain(|kind| *kind != NotificationKind::Waiting);
            notifications::set_preferences(team.system(), ana, &preferences).await.unwrap();
        }
        let request = team.release(&team.pipeline(el).await, "production").await;
        if case == "left" {
            assert_eq!(team.emails().await, asked(&["Ana"], &request));
            team.world.deactivate(di, ana.member).await;
        }
        assert_eq!(team.emails().await, [format!("El: #{} is still not approved", request.number)], "{case}");
        let bell = team.bell(el).await;
        assert!(
            matches!(&bell[..], [only] if only.starts_with("* No one was asked") && only.contains(reason)),
            "{bell:?}"
        );

        team.world.deactivate(di, if case == "muted" { ana.member } else { cy.member }).await;
        assert_eq!(team.emails().await, [""; 0], "{case}");
        assert_eq!(team.bell(el).await, bell);
    }
}
