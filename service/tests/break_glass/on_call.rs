//! The person on call, whose only further permission is `break_glass.initiate`, stops releases and records an outage.

use crate::organization::resource_access::{approve, body, deploy, open, restricted_to, set, violation, world_with};
use crate::support::{SampleOrganization, World};
use chrono::TimeDelta;
use governance::reporting::report::Selection;
use governance::wire::requests::RequestView;
use governance::{Action, Permission, Place, StateName};
use serde_json::{Value, json};
use service::page::PageRequest;
use service::requests::{Submission, gated};
use service::{Caller, Error, System, audit, break_glass, directory, notifications, requests};

/// Production needs one approval, and Flo is on call.
struct OnCall {
    world: World,
    cast: SampleOrganization,
    flo: Caller,
}

impl OnCall {
    async fn new() -> Self {
        let reminders = json!({ "remindAfterHours": 1, "escalateAfterHours": 2, "escalateTo": "SRE" });
        let (world, cast) = world_with(json!({ "quorum": { "minApprovals": 1 }, "reminders": reminders })).await;
        let role = json!({ "name": "on-call", "permissions": ["break_glass.initiate"] });
        directory::org_roles::create(&world.system, &cast.di, body(role), None).await.unwrap();
        let flo = world.join(&cast.di, "flo@example.com", &["member", "on-call"]).await;
        Self { world, cast, flo }
    }

    const fn system(&self) -> &System {
        &self.world.system
    }

    async fn start(&self, actions: &[&str], scope: Value) {
        let session =
            json!({ "reason": "Outage", "actions": actions, "scope": scope, "minutes": 240, "understood": true });
        break_glass::start(self.system(), &self.flo, &body(session), None).await.unwrap();
    }

    /// Returns the number of the record's request.
    async fn record(&self, action: &str) -> u64 {
        let record = json!({ "reason": "By hand", "actions": [action], "scope": production(), "from": "2026-01-07T09:00", "until": "2026-01-07T09:30" });
        break_glass::record_later(self.system(), &self.flo, &body(record), None).await.unwrap();
        let newest =
            requests::list(self.system(), &self.flo, &Default::default(), &PageRequest::first()).await.unwrap();
        newest.items[0].number
    }

    async fn claim(&self, request: &RequestView) -> Result<(), Error> {
        let claim = body(json!({ "payloadDigest": request.payload.digest }));
        requests::claim(self.system(), &self.cast.el, request.id, requests::ClaimCall::new(claim, None), None)
            .await
            .map(drop)
    }

    async fn unread(&self, member: &Caller) -> Vec<String> {
        let unread = notifications::list(self.system(), member, true, &PageRequest::first()).await.unwrap().items;
        unread.into_iter().map(|notification| notification.sentence).collect()
    }
}

fn production() -> Value {
    json!({ "environments": ["api/production"] })
}

const fn is_forbidden<T>(result: &Result<T, Error>) -> bool {
    matches!(result, Err(Error::Forbidden(Permission::ResourcesManage)))
}

#[tokio::test]
async fn session_supplies_the_right_to_freeze_in_its_scope_and_nothing_else() {
    let scene = OnCall::new().await;
    let OnCall { cast, flo, .. } = &scene;
    let system = scene.system();
    assert!(is_forbidden(&gated::freeze(system, flo, cast.production, "Stop").await));
    scene.world.create_project(&cast.di, "web").await;
    let elsewhere = scene.world.create_environment(&cast.di, "web", "production", None).await;
    scene
        .start(&["environment.freeze", "environment.unfreeze", "project.delete"], json!({ "projects": ["api"] }))
        .await;

    assert!(is_forbidden(&gated::freeze(system, flo, elsewhere, "Stop").await));
    assert!(is_forbidden(&gated::delete_project(system, flo, cast.api, "").await));
    assert!(break_glass::can_freeze(system, flo, cast.production).await.unwrap());
    gated::freeze(system, flo, cast.production, "Stop").await.unwrap();
    assert!(violation(deploy(system, &cast.el, "production").await).starts_with("environment-frozen"));
    assert!(is_forbidden(&gated::unfreeze(system, flo, cast.production, "").await));
    let lines = scene.world.audit_lines(&cast.di).await;
    assert!(lines.iter().any(|line| line.contains("skipped the permission resources.manage")), "{lines:#?}");
    assert!(audit::report(system, &cast.di, Selection::default()).await.unwrap().report.is_ok());

    let staging = json!({ "project": "api", "environment": "staging" });
    let mut planned = Submission::new(body(json!({ "action": "environment.freeze", "target": staging })));
    planned.body.not_before = Some("2026-01-08T09:00".into());
    assert!(requests::open(system, flo, planned, None).await.is_err(), "it would outlast the session");
    scene.world.clock.advance(TimeDelta::hours(4));
    assert!(is_forbidden(&gated::freeze(system, flo, cast.staging, "Stop").await));
}

#[tokio::test]
async fn recorded_rollback_outdates_the_releases_that_were_open_there() {
    let scene = OnCall::new().await;
    let OnCall { cast, .. } = &scene;
    let system = scene.system();
    let approved = deploy(system, &cast.el, "production").await.unwrap();
    approve(system, &cast.ana, approved.id).await.unwrap();
    let pending = deploy(system, &cast.el, "production").await.unwrap();
    let staging = deploy(system, &cast.el, "staging").await.unwrap();
    let record = scene.record("rollback.execute").await;

    let refusal = format!("by #{record}, which recorded a change on this target during an outage");
    assert!(scene.unread(&cast.el).await[0].contains(&refusal));
    assert!(violation(scene.claim(&approved).await).starts_with(&format!("newer-released: superseded {refusal}")));
    assert!(
        requests::show_with_context(system, &cast.ana, pending.id).await.unwrap().context.warnings[0]
            .starts_with(&format!("Superseded {refusal}"))
    );
    approve(system, &cast.ana, pending.id).await.unwrap();
    assert!(violation(scene.claim(&pending).await).contains(&refusal));
    scene.claim(&staging).await.unwrap();

    requests::allow_older(system, &cast.el, pending.id).await.unwrap();
    assert!(scene.world.can_run(&cast.el, pending.id).await);
    scene.record("release.deploy").await;
    assert!(!scene.world.can_run(&cast.el, pending.id).await, "another outage outdates it again");

    let later = deploy(system, &cast.el, "production").await.unwrap();
    approve(system, &cast.ana, later.id).await.unwrap();
    scene.claim(&later).await.unwrap();
    assert!(audit::report(system, &cast.di, Selection::default()).await.unwrap().report.is_ok());
}

#[tokio::test]
async fn record_also_outdates_an_action_that_replaces_nothing_but_no_other_action() {
    let scene = OnCall::new().await;
    let target = json!({ "project": "api", "environment": "production", "cluster": "eu-1" });
    let apply = open(scene.system(), &scene.cast.el, "manifest.apply", target.clone()).await.unwrap();
    let restart = open(scene.system(), &scene.cast.el, "cluster.restart", target).await.unwrap();
    scene.record("manifest.apply").await;
    assert!(violation(scene.claim(&apply).await).contains("during an outage"));
    scene.claim(&restart).await.unwrap();
}

#[tokio::test]
async fn request_that_only_break_glass_can_run_asks_no_one() {
    let scene = OnCall::new().await;
    let OnCall { cast, flo, .. } = &scene;
    let system = scene.system();
    scene.start(&["environment.freeze", "release.deploy"], production()).await;
    gated::freeze(system, flo, cast.production, "Stop").await.unwrap();
    let target = json!({ "project": "api", "environment": "production" });
    let mut release = Submission::new(body(json!({ "action": "release.deploy", "target": target })));
    release.body.not_before = Some("next-window".into());
    let request = requests::open(system, &cast.el, release, None).await.unwrap().request.view;
    assert_eq!(request.state, StateName::Pending);
    assert_eq!(scene.unread(flo).await[0], "This request can run only if you let it through with break-glass");

    // A reminder, an escalation, the warning of its expiry and a change of teams are all due.
    scene.world.create_team(&cast.di, "night", &[&cast.ana]).await;
    scene.world.clock.advance(TimeDelta::hours(3));
    requests::upkeep::run(system).await.unwrap();
    assert!(requests::ask(system, &cast.el, request.id, &cast.ana.member.to_string()).await.is_err());
    assert_eq!(scene.unread(&cast.ana).await, [""; 0]);
    let told = scene.unread(&cast.el).await;
    assert!(matches!(&told[..], [only] if only.contains("because it opened in a freeze")), "{told:?}");
    assert_eq!(requests::counts(system, &cast.ana).await.unwrap().waiting_for_me, 0);
    let shown = requests::show_with_context(system, &cast.ana, request.id).await.unwrap();
    assert!(!shown.can_approve.last && shown.context.progress.unwrap().you_cannot_help);

    break_glass::let_through(system, flo, request.id, body(json!({})), None).await.unwrap();
    scene.claim(&request).await.unwrap();
}

#[tokio::test]
async fn sweep_syncs_no_request_that_only_break_glass_can_run() {
    let scene = OnCall::new().await;
    let OnCall { cast, flo, .. } = &scene;
    let system = scene.system();
    scene.start(&["environment.freeze", "release.deploy"], production()).await;
    gated::freeze(system, flo, cast.production, "Stop").await.unwrap();
    let target = json!({ "project": "api", "environment": "production" });
    let mut release = Submission::new(body(json!({ "action": "release.deploy", "target": target })));
    release.body.not_before = Some("next-window".into());

    let mut statements = Vec::new();
    for team in ["day", "night"] {
        requests::open(system, &cast.el, release.clone(), None).await.unwrap();
        requests::upkeep::run(system).await.unwrap();
        scene.world.create_team(&cast.di, team, &[&cast.ana]).await;
        let before = system.store.statement_count();
        requests::upkeep::run(system).await.unwrap();
        statements.push(system.store.statement_count() - before);
    }
    assert_eq!(statements[0], statements[1], "a second request costs the sweep nothing");
}

#[tokio::test]
async fn member_can_request_what_their_roles_grants_and_session_allow() {
    let scene = OnCall::new().await;
    let OnCall { cast, flo, .. } = &scene;
    let system = scene.system();
    set(system, &cast.di, cast.api, restricted_to(&["SRE"])).await;
    let offered = async |member: &Caller| {
        let found = requests::requestable(system, member).await.unwrap();
        let actions = [Action::ReleaseDeploy, Action::EnvironmentFreeze, Action::EnvironmentUnfreeze];
        let targets = [cast.staging, cast.production].map(|id| found.has_target(Place::Environment(id)));
        (actions.map(|action| found.has_action(action)), targets)
    };
    assert_eq!(offered(&cast.ana).await, ([true, false, false], [true, true]));
    assert_eq!(offered(&cast.di).await, ([true, true, true], [true, true]));
    assert_eq!(offered(flo).await, ([true, false, false], [false, false]));
    scene.start(&["environment.freeze", "environment.unfreeze"], production()).await;
    assert_eq!(offered(flo).await, ([true, true, false], [false, true]));
    assert_eq!(break_glass::initiators(system, &cast.el).await.unwrap(), ["Di", "Flo"]);
}
