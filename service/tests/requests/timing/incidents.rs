//! An incident has no dead end: rollbacks survive, and break-glass reaches every request in its scope.

use super::{approve, artifact, deploy, open_in, policy, protect, run, show_at, violations, weekend_freeze};
use crate::break_glass::{expect_active, expect_pending};
use crate::organization::resource_access::{restricted_to, set};
use crate::support::{SampleOrganization, World, error_text, field_error, world_with_cast};
use chrono::TimeDelta;
use governance::ids::BreakGlassSessionId;
use governance::reporting::report::{ReportFormat, Selection};
use governance::timing::options::OptionsBody;
use governance::wire::break_glass::{LetThroughBody, RevokeBody};
use governance::wire::requests::OpenBody;
use governance::wire::requests::RequestView;
use governance::wire::requests::ResultStatus::Succeeded;
use governance::{Refusal, StateName};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use service::directory::{members, org_roles, organization};
use service::page::PageRequest;
use service::requests::gated;
use service::{Caller, Error, audit, bindings, break_glass, notifications, policies, requests};

const ROLLBACK: &str = "rollback.execute";
const RELEASE: &str = "release.deploy";

fn body<T: DeserializeOwned>(value: Value) -> T {
    serde_json::from_value(value).unwrap()
}

/// Every production environment needs one approval. Cy is on call, and has no other permission of an admin.
struct Incident {
    world: World,
    cast: SampleOrganization,
}

impl Incident {
    async fn new() -> Self {
        let (world, cast) = world_with_cast().await;
        let (system, di) = (&world.system, &cast.di);
        let on_call = json!({ "name": "on-call", "permissions": ["break_glass.initiate", "tokens.manage"] });
        org_roles::create(system, di, body(on_call), None).await.unwrap();
        members::update(system, di, cast.cy.member, body(json!({ "orgRoles": ["member", "on-call"] })), None)
            .await
            .unwrap();
        let jobs = json!({ "name": "jobs", "permissions": ["tokens.manage"] });
        org_roles::create(system, di, body(jobs), None).await.unwrap();
        for (owner, roles) in
            [(&cast.bo, json!(["member", "jobs"])), (&cast.ana, json!(["member", "tech-lead", "jobs"]))]
        {
            members::update(system, di, owner.member, body(json!({ "orgRoles": roles })), None).await.unwrap();
        }
        let incident = Self { world, cast };
        incident.bind(policy("Gate", json!({ "scope": "organization" }))).await;
        incident
    }

    async fn bind(&self, policy: Value) {
        let (system, di) = (&self.world.system, &self.cast.di);
        let id = policies::create(system, di, &body(policy), None).await.unwrap().id;
        bindings::bind(system, di, &body(json!({ "policy": id, "organization": true })), "", None).await.unwrap();
    }

    async fn cancel_replaced_requests(&self) {
        let settings = json!({ "name": "Acme", "timezone": "UTC", "requestTtlHours": 24, "approvalTtlHours": 24, "superseding": "cancel" });
        organization::update(&self.world.system, &self.cast.di, body(settings), "").await.unwrap();
    }

    async fn freeze(&self) {
        gated::freeze(&self.world.system, &self.cast.di, self.cast.production, "Incident").await.unwrap();
    }

    async fn start(&self, actions: &[&str]) -> BreakGlassSessionId {
        let scope = json!({ "environments": ["api/production"] });
        let session =
            json!({ "reason": "Down", "actions": actions, "scope": scope, "minutes": 60, "understood": true });
        expect_active(break_glass::start(&self.world.system, &self.cast.cy, &body(session), None).await.unwrap()).id
    }

    /// Opens a request as a job with `--ci` does.
    async fn request(&self, by: &Caller, action: &str, project: &str) -> Result<RequestView, Error> {
        self.world.clock.advance(TimeDelta::seconds(1));
        let target = json!({ "project": project, "environment": "production" });
        let request =
            json!({ "action": action, "target": target, "payload": { "json": { "password": "hunter2-x9" } } });
        let options = OptionsBody { not_before: Some("next-window".into()), ..artifact(action) };
        Ok(requests::open(
            &self.world.system,
            by,
            requests::Submission::new(body::<OpenBody>(request).with_options(options)),
            None,
        )
        .await?
        .request
        .view)
    }

    async fn show(&self, request: &RequestView) -> RequestView {
        requests::show(&self.world.system, &self.cast.di, request.id).await.unwrap()
    }

    async fn let_through(&self, request: &RequestView) -> Result<RequestView, Error> {
        break_glass::let_through(
            &self.world.system,
            &self.cast.cy,
            request.id,
            LetThroughBody { allow_older: false },
            None,
        )
        .await
    }

    async fn report(&self) -> Value {
        let report = audit::report(&self.world.system, &self.cast.di, Selection::default()).await.unwrap().report;
        assert!(report.is_ok(), "{}", report.verdict());
        let mut json = Vec::new();
        report.write(ReportFormat::Json, &mut json).unwrap();
        serde_json::from_slice(&json).unwrap()
    }

    async fn alert_titles(&self) -> Vec<&'static str> {
        let page =
            notifications::list_alerts(&self.world.system, &self.cast.di, false, &PageRequest::first()).await.unwrap();
        page.items.iter().rev().filter_map(|alert| alert.event.title()).collect()
    }
}

fn is_not_found<T>(result: &Result<T, Error>) -> bool {
    matches!(result, Err(Error::Refused(Refusal::RequestNotFound)))
}

#[tokio::test]
async fn person_on_call_gets_both_rollbacks_through_a_freeze_while_releases_keep_arriving() {
    let incident = Incident::new().await;
    let Incident { world, cast } = &incident;
    let (system, di, cy) = (&world.system, &cast.di, &cast.cy);
    let payments = world.create_project(di, "payments").await;
    let payments_production = world.create_environment(di, "payments", "production", None).await;
    let mut private = restricted_to(&["SRE", "security"]);
    private["mode"] = "private".into();
    set(system, di, payments, private).await;
    incident.cancel_replaced_requests().await;
    let scopes = ["requests.open", "requests.read", "requests.claim"];
    let (api_job, payments_job) = (&world.token(&cast.bo, &scopes).await, &world.token(&cast.ana, &scopes).await);
    incident.freeze().await;
    gated::freeze(system, di, payments_production, "Incident").await.unwrap();
    assert_eq!(violations(incident.request(api_job, ROLLBACK, "api").await)[0].0, "environment-frozen");

    let session = incident.start(&[ROLLBACK, RELEASE]).await;
    let api_rollback = incident.request(api_job, ROLLBACK, "api").await.unwrap();
    let api_release = incident.request(api_job, RELEASE, "api").await.unwrap();
    let shown = requests::show_with_context(system, cy, api_release.id).await.unwrap();
    assert_eq!(shown.context.unfinished[0].id, api_rollback.id);
    assert_eq!(violations(incident.request(payments_job, ROLLBACK, "payments").await)[0].0, "environment-frozen");

    let addition =
        json!({ "reason": "Payments, too", "scope": { "environments": ["payments/production"] }, "understood": true });
    let ends_at = break_glass::show(system, cy, session).await.unwrap().ends_at;
    let wider = expect_active(break_glass::add_to_session(system, cy, session, &body(addition), None).await.unwrap());
    assert_eq!((wider.id, wider.ends_at, wider.scope.len()), (session, ends_at, 2));
    let payments_rollback = incident.request(payments_job, ROLLBACK, "payments").await.unwrap();
    let payments_release = incident.request(payments_job, RELEASE, "payments").await.unwrap();
    assert_eq!(break_glass::waiting_requests(system, cy).await.unwrap().len(), 4);
    assert!(!requests::overview(system, cy, payments_rollback.id).await.unwrap().can_reveal_secrets);

    for (rollback, job) in [(&api_rollback, api_job), (&payments_rollback, payments_job)] {
        assert_eq!(incident.show(rollback).await.superseded_by, None);
        incident.let_through(rollback).await.unwrap();
        run(world, job, rollback, Succeeded).await.unwrap();
    }
    break_glass::revoke(system, cy, session, &RevokeBody::default()).await.unwrap();
    for release in [&api_release, &payments_release] {
        assert_eq!(incident.show(release).await.state, StateName::Expired);
    }
    assert!(is_not_found(&requests::show(system, cy, payments_rollback.id).await));
    assert_eq!(incident.alert_titles().await[1], "Break-glass widened");
    let report = incident.report().await;
    let reasons =
        Vec::from_iter(report["exceptions"].as_array().unwrap().iter().map(|one| one["why"].as_str().unwrap()));
    let by_cy = |name: &str| {
        format!("Cy let {name}'s request through with break-glass (“Down”), which no one has reviewed yet.")
    };
    assert_eq!(reasons, [by_cy("Bo"), by_cy("Ana")]);
}

#[tokio::test]
async fn release_replaces_a_rollback_only_once_it_has_run() {
    let incident = Incident::new().await;
    let Incident { world, cast } = &incident;
    incident.cancel_replaced_requests().await;
    let rollback = incident.request(&cast.el, ROLLBACK, "api").await.unwrap();
    let release = deploy(world, &cast.el, artifact("v2")).await;
    approve(world, &cast.ana, release.id).await;
    let waiting = incident.show(&rollback).await;
    assert_eq!((waiting.state, waiting.superseded_by), (StateName::Pending, None));
    run(world, &cast.el, &release, Succeeded).await.unwrap();
    assert_eq!(incident.show(&rollback).await.superseded_by.unwrap().id, release.id);
    incident.request(&cast.el, ROLLBACK, "api").await.unwrap();
    assert_eq!(incident.show(&rollback).await.state, StateName::Cancelled);
}

#[tokio::test]
async fn migration_keeps_its_turn_under_a_policy_that_its_doubt_rules_out() {
    let (world, cast) = world_with_cast().await;
    let for_exposure = policy("Exposure", json!({ "conditions": { "changes": ["exposure"] } }));
    protect(&world, &cast, &[for_exposure], &[weekend_freeze()]).await;
    world.clock.set(super::january("09T19:00"));
    let options = OptionsBody { not_before: Some("next-window".into()), ..OptionsBody::default() };
    let payload = json!({ "mediaType": "application/sql", "text": "ALTER TABLE a MODIFY name VARCHAR(255) NOT NULL;" });
    let mut opened = Vec::new();
    for action in [ROLLBACK, RELEASE] {
        let request =
            body(json!({ "action": action, "target": { "environment": "api/production" }, "payload": payload }));
        let origin = Default::default();
        opened.push(
            requests::open(
                &world.system,
                &cast.el,
                requests::Submission::new(OpenBody { bound: origin, ..request }.with_options(options.clone())),
                None,
            )
            .await
            .unwrap()
            .request
            .view,
        );
    }
    assert!(show_at(&world, &cast, opened[1].id, "12T08:00").await.blocked_by[0].is_queued());
}

#[tokio::test]
async fn rollback_that_waited_runs_before_a_newer_release() {
    let (world, cast) = world_with_cast().await;
    protect(&world, &cast, &[], &[weekend_freeze()]).await;
    world.clock.set(super::january("09T19:00"));
    let options = || OptionsBody { not_before: Some("next-window".into()), ..artifact("v") };
    let rollback = open_in(&world, &cast.el, ROLLBACK, "production", options()).await.unwrap();
    let release = deploy(&world, &cast.el, options()).await;
    assert!(show_at(&world, &cast, release.id, "12T08:00").await.blocked_by[0].is_queued());
    run(&world, &cast.el, &rollback, Succeeded).await.unwrap();
}

#[tokio::test]
async fn request_that_opened_for_a_session_replaces_nothing_and_only_break_glass_runs_it() {
    let incident = Incident::new().await;
    let Incident { world, cast } = &incident;
    incident.cancel_replaced_requests().await;
    let older = deploy(world, &cast.el, artifact("v1")).await;
    incident.freeze().await;
    incident.start(&[RELEASE]).await;
    assert_eq!(
        violations(open_in(world, &cast.el, RELEASE, "production", artifact("v2")).await)[0].0,
        "environment-frozen"
    );
    assert_eq!(violations(incident.request(&cast.el, ROLLBACK, "api").await)[0].0, "environment-frozen");
    let hotfix = incident.request(&cast.el, RELEASE, "api").await.unwrap();
    let unused = incident.request(&cast.el, RELEASE, "api").await.unwrap();
    approve(world, &cast.ana, hotfix.id).await;
    gated::unfreeze(&world.system, &cast.di, cast.production, "").await.unwrap();
    requests::upkeep::run(&world.system).await.unwrap();
    assert_eq!(violations(run(world, &cast.el, &hotfix, Succeeded).await)[0].0, "environment-frozen");
    assert!(requests::resume(&world.system, &cast.el, hotfix.id).await.is_err());
    assert_eq!(incident.show(&older).await.superseded_by, None);

    incident.let_through(&hotfix).await.unwrap();
    assert_eq!(incident.show(&older).await.state, StateName::Cancelled);
    run(world, &cast.el, &hotfix, Succeeded).await.unwrap();
    world.clock.advance(TimeDelta::hours(1));
    assert_eq!(incident.show(&unused).await.state, StateName::Expired);
}

#[tokio::test]
async fn holder_reads_only_the_open_requests_that_the_session_covers_and_only_in_person() {
    let incident = Incident::new().await;
    let Incident { world, cast } = &incident;
    let (system, cy) = (&world.system, &cast.cy);
    let mut private = restricted_to(&["SRE", "security"]);
    private["mode"] = "private".into();
    set(system, &cast.di, cast.api, private).await;
    let cancelled = incident.request(&cast.ana, ROLLBACK, "api").await.unwrap();
    requests::cancel(system, &cast.ana, cancelled.id, "").await.unwrap();
    let release = incident.request(&cast.ana, RELEASE, "api").await.unwrap();
    let rollback = incident.request(&cast.ana, ROLLBACK, "api").await.unwrap();
    assert!(is_not_found(&requests::show(system, cy, rollback.id).await));

    incident.start(&[ROLLBACK]).await;
    let listed = requests::list(system, cy, &Default::default(), &PageRequest::first()).await.unwrap().items;
    assert_eq!(
        Vec::from_iter(listed.iter().filter(|one| [ROLLBACK, RELEASE].contains(&one.action.key())).map(|one| one.id)),
        [rollback.id]
    );
    let token = world.token(cy, &["requests.read"]).await;
    for (reader, hidden) in [(cy, &cancelled), (cy, &release), (&token, &rollback)] {
        assert!(is_not_found(&requests::show(system, reader, hidden.id).await));
    }
    world.clock.advance(TimeDelta::hours(1));
    assert!(is_not_found(&requests::show(system, cy, rollback.id).await));
}

#[tokio::test]
async fn addition_passes_the_checks_of_a_start() {
    let incident = Incident::new().await;
    let Incident { world, cast } = &incident;
    let (system, cy) = (&world.system, &cast.cy);
    let session = incident.start(&[RELEASE]).await;
    let add = async |by: &Caller, action: &str| {
        let addition = json!({ "reason": "More", "actions": [action], "understood": true });
        break_glass::add_to_session(system, by, session, &body(addition), None).await
    };
    assert!(field_error(add(cy, RELEASE).await, "scope").contains("doesn't have yet"));
    field_error(add(cy, "break_glass.initiate").await, "actions");
    assert!(error_text(add(&cast.di, ROLLBACK).await).contains("only its holder"));
    incident.bind(policy("Two keys", json!({ "scope": "organization", "actions": ["break_glass.initiate"] }))).await;
    let (first, second) =
        (expect_pending(add(cy, ROLLBACK).await.unwrap()), expect_pending(add(cy, "manifest.apply").await.unwrap()));
    let rollback = incident.request(&cast.el, ROLLBACK, "api").await.unwrap();
    assert!(error_text(incident.let_through(&rollback).await).contains("break-glass add"));

    assert_eq!(approve(world, &cast.ana, first).await.state, StateName::Succeeded);
    assert_eq!(approve(world, &cast.ana, second).await.state, StateName::Failed, "its approver saw another session");
    incident.let_through(&rollback).await.unwrap();
    run(world, &cast.el, &rollback, Succeeded).await.unwrap();
    incident.report().await;
    world.clock.advance(TimeDelta::hours(1));
    assert!(matches!(add(cy, "manifest.apply").await, Err(Error::Refused(Refusal::SessionOver))));
}

#[tokio::test]
async fn recorded_outage_allows_nothing_and_is_alerted_reviewed_and_reported() {
    let incident = Incident::new().await;
    let Incident { world, cast } = &incident;
    let (system, cy) = (&world.system, &cast.cy);
    let record = async |by: &Caller, from: &str, until: &str| {
        let scope = json!({ "environments": ["api/production"] });
        let record = json!({ "reason": "By hand", "actions": [RELEASE], "scope": scope, "from": from, "until": until });
        break_glass::record_later(system, by, &body(record), None).await
    };
    assert!(field_error(record(cy, "2026-01-07T09:00", "2026-01-07T12:30").await, "until").contains("in the past"));
    assert!(
        field_error(record(cy, "2026-01-07T09:00", "2026-01-07T08:00").await, "until").contains("before the start")
    );
    assert!(field_error(record(cy, "2026-01-06T09:00", "2026-01-07").await, "until").contains("must be a time"));
    assert!(matches!(record(&cast.el, "2026-01-07T09:00", "2026-01-07T09:30").await, Err(Error::Forbidden(_))));
    incident.bind(policy("Two keys", json!({ "scope": "organization", "actions": ["break_glass.initiate"] }))).await;

    let session = record(cy, "2025-06-01T09:00", "2025-06-01T09:30").await.unwrap();
    assert_eq!((session.ended_at, session.review_due), (Some(system.now()), Some(system.now() + TimeDelta::days(7))));
    assert_eq!(deploy(world, cy, artifact("v2")).await.state, StateName::Pending);
    assert_eq!(incident.alert_titles().await, ["Break-glass recorded later"; 2]);
    let review = body(json!({ "account": "Checked the job", "justified": true }));
    let reviewed = break_glass::review(system, &cast.di, session.id, &review).await.unwrap();
    assert_eq!(reviewed.recorded_later, session.recorded_later);
    let report = incident.report().await;
    assert_eq!(
        report["exceptions"][0]["why"],
        "Cy states that this ran without Countersign between 1 Jun 2025, 09:00 and 1 Jun 2025, 09:30 (“By hand”), which Di found justified on 7 Jan 2026, 12:00."
    );
}
