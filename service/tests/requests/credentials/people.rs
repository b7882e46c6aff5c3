//! A person's access with credentials. Cy asks for the role `database.read` in production.

use super::Scene;
use crate::break_glass::{expect_active, one_hour_session};
use crate::organization::private_requests::private_to;
use crate::organization::resource_access::{approve, body, restricted_to, set, violation};
use crate::support::world_with_cast;
use chrono::TimeDelta;
use governance::StateName;
use governance::ids::{BreakGlassSessionId, RequestId};
use governance::request::ACCESS_MEDIA_TYPE;
use governance::wire::break_glass::StartBody;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};
use service::directory::members;
use service::requests::{self, ClaimCall};
use service::{
    Caller, Error, actions, audit, bindings, break_glass, delegations, executors, policies, restores, schedules,
};

const ROLE: &str = "database.read";

async fn unprotected() -> Scene {
    let (world, cast) = world_with_cast().await;
    let action = json!({ "key": ROLE, "name": "Read the database", "targets": ["environment"] });
    actions::create(&world.system, &cast.di, &body(action)).await.unwrap();
    Scene::in_world(world, cast).await
}

async fn protected() -> Scene {
    let scene = unprotected().await;
    scene.bind(json!({ "name": "Roles", "actions": [ROLE] }), "enforce").await;
    scene
}

impl Scene {
    async fn bind(&self, mut policy: Value, mode: &str) {
        policy["scope"] = "environment".into();
        let id = policies::create(self.system(), &self.cast.di, &body(policy), None).await.unwrap().id;
        let binding = body(json!({ "policy": id, "environment": "api/production", "mode": mode }));
        bindings::bind(self.system(), &self.cast.di, &binding, "", None).await.unwrap();
    }

    async fn ask_for(&self, caller: &Caller, action: &str, access: Value) -> Result<RequestId, Error> {
        let payload = json!({ "mediaType": ACCESS_MEDIA_TYPE, "text": access.to_string() });
        let request = json!({ "action": action, "target": { "environment": "api/production" }, "payload": payload });
        Ok(requests::open(self.system(), caller, requests::Submission::new(body(request)), None).await?.request.id)
    }

    async fn ask(&self, caller: &Caller) -> Result<RequestId, Error> {
        self.ask_for(caller, ROLE, json!({ "actions": [ROLE], "minutes": 30, "audiences": ["vault"] })).await
    }

    async fn start(&self, caller: &Caller, id: RequestId) -> Result<Value, Error> {
        let claim = body(json!({ "payloadDigest": self.view(id).await.payload.digest }));
        let claimed = requests::claim(self.system(), caller, id, ClaimCall::new(claim, None), None).await?;
        Ok(self.verify(&claimed.credentials[0]))
    }

    async fn renew(&self, caller: &Caller, id: RequestId) -> Result<Value, Error> {
        Ok(self.verify(&requests::renew_tokens(self.system(), caller, id).await?.credentials[0]))
    }

    async fn approved_access(&self) -> RequestId {
        let id = self.ask(&self.cast.cy).await.unwrap();
        approve(self.system(), &self.cast.ana, id).await.unwrap();
        id
    }

    async fn running_access(&self) -> RequestId {
        let id = self.approved_access().await;
        self.start(&self.cast.cy, id).await.unwrap();
        id
    }

    /// Di starts a session of 30 minutes.
    async fn break_glass(&self, actions: &[&str]) -> BreakGlassSessionId {
        let actions = actions.iter().map(ToString::to_string).collect();
        let start = StartBody { actions, minutes: 30, ..one_hour_session() };
        expect_active(break_glass::start(self.system(), &self.cast.di, &start, None).await.unwrap()).id
    }

    fn minutes_left(&self, token: &Value) -> i64 {
        (token["exp"].as_i64().unwrap() - self.system().now().timestamp()) / 60
    }
}

#[tokio::test]
async fn token_names_the_member_and_matches_no_trust_of_a_pipeline() {
    let scene = protected().await;
    let cast = &scene.cast;
    let id = scene.ask(&cast.cy).await.unwrap();
    assert!(scene.start(&cast.cy, id).await.is_err());
    assert!(scene.renew(&cast.cy, id).await.is_err());
    approve(scene.system(), &cast.ana, id).await.unwrap();
    let token = scene.start(&cast.cy, id).await.unwrap();
    assert_eq!(token["sub"], format!("person_approved:{}:people:{ROLE}", cast.production));
    assert_eq!(token["review"], "person_approved");
    assert_eq!(token["member"], cast.cy.member.to_string());
    assert_eq!(token["aud"], "vault");
    assert_eq!(token["request_number"], scene.view(id).await.number.to_string());
}

#[tokio::test]
async fn only_the_requester_opens_claims_and_renews_and_only_in_person() {
    let scene = protected().await;
    let cast = &scene.cast;
    let own_token = scene.world.token(&cast.di, &["requests.open", "requests.read", "requests.claim"]).await;
    let job = scene.api_token("ci").await.caller;
    for opener in [&own_token, &job] {
        assert!(violation(scene.ask(opener).await).contains("API tokens get no access"));
    }
    let admin = scene.world.join(&cast.di, "admin@example.com", &["owner"]).await;
    let id = scene.ask(&cast.di).await.unwrap();
    approve(scene.system(), &cast.ana, id).await.unwrap();
    let others = [&own_token, &job, &admin, &cast.ana];
    for other in others {
        assert!(scene.start(other, id).await.is_err());
    }
    let other_audience = json!({ "payloadDigest": scene.view(id).await.payload.digest, "audiences": ["aws"] });
    let call = ClaimCall::new(body(other_audience), None);
    let refused = requests::claim(scene.system(), &cast.di, id, call, None).await;
    assert!(violation(refused).contains("the audience aws isn't part"));
    scene.start(&cast.di, id).await.unwrap();
    for other in others {
        assert!(scene.renew(other, id).await.is_err());
    }
    scene.renew(&cast.di, id).await.unwrap();
}

#[tokio::test]
async fn access_is_refused_unless_someone_else_approves() {
    let scene = unprotected().await;
    let cy = &scene.cast.cy;
    assert!(violation(scene.ask(cy).await).starts_with("no-other-approver"));
    scene.bind(json!({ "name": "Test", "actions": [ROLE] }), "observe").await;
    assert!(violation(scene.ask(cy).await).starts_with("no-other-approver"));
    scene.bind(json!({ "name": "Alone", "actions": [ROLE], "requesterCanApprove": true }), "enforce").await;
    assert!(violation(scene.ask(cy).await).starts_with("no-other-approver"));
    scene.bind(json!({ "name": "Tokens", "actions": ["token.issue"] }), "enforce").await;
    scene.running_access().await;
}

#[tokio::test]
async fn access_in_a_private_project_is_for_its_team_alone() {
    let scene = protected().await;
    let cast = &scene.cast;
    set(scene.system(), &cast.di, cast.api, private_to(&["SRE"])).await;
    assert!(scene.ask(&cast.cy).await.is_err());
    let id = scene.ask(&cast.ana).await.unwrap();
    assert!(requests::show(scene.system(), &cast.cy, id).await.is_err());
    assert!(approve(scene.system(), &cast.cy, id).await.is_err());
    approve(scene.system(), &cast.bo, id).await.unwrap();
    scene.start(&cast.ana, id).await.unwrap();
    assert_eq!(scene.renew(&cast.ana, id).await.unwrap()["review"], "person_approved");
}

#[tokio::test]
async fn executor_never_gets_a_persons_access() {
    let scene = protected().await;
    let executor = json!({ "project": "api", "url": "https://deploy.example.com/", "actions": [ROLE] });
    executors::create(scene.system(), &scene.cast.di, body(executor), None).await.unwrap();
    let id = scene.approved_access().await;
    let view = scene.view(id).await;
    assert!(view.state == StateName::Approved && view.executor.is_none(), "{view:?}");
    scene.start(&scene.cast.cy, id).await.unwrap();
}

#[tokio::test]
async fn access_names_no_artifact_that_staging_first_could_count() {
    let scene = protected().await;
    let text = json!({ "actions": [ROLE], "minutes": 30, "audiences": ["vault"] }).to_string();
    let payload = json!({ "mediaType": ACCESS_MEDIA_TYPE, "text": text });
    let request: governance::wire::requests::OpenBody =
        body(json!({ "action": ROLE, "target": { "environment": "api/production" }, "payload": payload }));
    let options = governance::timing::options::OptionsBody { artifact: Some("1.2".to_owned()), ..Default::default() };
    let refused =
        requests::open(scene.system(), &scene.cast.cy, requests::Submission::new(request.with_options(options)), None)
            .await;
    assert!(matches!(refused, Err(Error::Invalid(errors)) if errors.0[0].field == "artifact"));
}

#[tokio::test]
async fn release_is_no_role() {
    let scene = Scene::new().await;
    let access = json!({ "actions": ["release.deploy"], "minutes": 30, "audiences": ["vault"] });
    let refused = scene.ask_for(&scene.cast.cy, "release.deploy", access).await;
    assert!(matches!(&refused, Err(Error::Invalid(errors)) if errors.0[0].field == "access.actions"), "{refused:?}");
}

#[tokio::test]
async fn token_lasts_five_minutes_and_never_past_the_access() {
    let scene = protected().await;
    let cy = &scene.cast.cy;
    let id = scene.approved_access().await;
    scene.pass(90);
    assert_eq!(scene.minutes_left(&scene.start(cy, id).await.unwrap()), 5);
    let claim = requests::detail(scene.system(), cy, id).await.unwrap().timeline.pop().unwrap().detail.to_string();
    assert!(claim.contains("person_approved:") && claim.contains("vault"), "{claim}");
    let events = scene.world.audit_lines(&scene.cast.di).await;
    for (minutes, left) in [(2, 5), (26, 2)] {
        scene.pass(minutes);
        assert_eq!(scene.minutes_left(&scene.renew(cy, id).await.unwrap()), left);
    }
    assert_eq!(scene.world.audit_lines(&scene.cast.di).await, events);
    scene.pass(2);
    assert!(violation(scene.renew(cy, id).await).starts_with("access-ended"));
    requests::upkeep::run(scene.system()).await.unwrap();
    assert_eq!(scene.view(id).await.state, StateName::Succeeded);
}

#[tokio::test]
async fn break_glass_gives_the_role_only_while_its_session_lasts() {
    let scene = protected().await;
    let di = &scene.cast.di;
    let session = scene.break_glass(&[ROLE, "token.issue"]).await;
    scene.pass(15);
    let id = scene.ask(di).await.unwrap();
    let token = scene.start(di, id).await.unwrap();
    assert_eq!(token["sub"], format!("person_break_glass:{}:people:{ROLE}", scene.cast.production));
    scene.pass(12);
    assert_eq!(scene.minutes_left(&scene.renew(di, id).await.unwrap()), 3);
    break_glass::revoke(scene.system(), di, session, &body(json!({ "reason": "Done" }))).await.unwrap();
    assert!(violation(scene.renew(di, id).await).starts_with("access-ended"));
}

#[tokio::test]
async fn break_glass_covers_a_role_without_a_policy() {
    let scene = unprotected().await;
    let di = &scene.cast.di;
    scene.break_glass(&[ROLE, "token.issue"]).await;
    let id = scene.ask(di).await.unwrap();
    assert_eq!(scene.start(di, id).await.unwrap()["review"], "person_break_glass");
    let late = scene.ask(di).await.unwrap();
    scene.pass(30);
    assert!(scene.start(di, late).await.is_err());
}

#[tokio::test]
async fn renewals_stop_with_any_cause() {
    for cause in ["ended", "deactivated", "grant", "freeze", "schedule", "restore"] {
        let scene = protected().await;
        let (system, cast) = (scene.system(), &scene.cast);
        let id = scene.running_access().await;
        scene.pass(2);
        scene.renew(&cast.cy, id).await.unwrap();
        match cause {
            "ended" => drop(requests::end_access(system, &cast.ana, id).await.unwrap()),
            "deactivated" => scene.world.deactivate(&cast.di, cast.cy.member).await,
            "grant" => drop(set(system, &cast.di, cast.api, restricted_to(&["SRE"])).await),
            "freeze" => drop(requests::gated::freeze(system, &cast.di, cast.production, "").await.unwrap()),
            "schedule" => {
                let windows = json!([{ "kind": "deny", "start": "2026-01-07T12:05", "end": "2026-01-08T00:00" }]);
                let schedule = json!({ "name": "Sale", "timezone": "UTC", "windows": windows, "actions": [ROLE] });
                let all = json!({ "schedule": schedule, "bindings": [{ "environment": "api/production", "mode": "enforce" }] });
                schedules::save(system, &cast.di, None, &body(all)).await.unwrap();
                scene.renew(&cast.cy, id).await.unwrap();
                scene.pass(3);
            }
            _ => restores::record(system).await.unwrap(),
        }
        assert!(scene.renew(&cast.cy, id).await.is_err(), "{cause}");
    }
}

/// Replaces Cy's org roles.
async fn give_roles(scene: &Scene, roles: &[&str]) {
    let change = body(json!({ "orgRoles": roles }));
    members::update(scene.system(), &scene.cast.di, scene.cast.cy.member, change, None).await.unwrap();
}

#[tokio::test]
async fn access_ends_for_good_once_its_holder_loses_the_right() {
    for cause in ["deactivated", "no role", "auditor"] {
        let scene = protected().await;
        let (system, cast) = (scene.system(), &scene.cast);
        let id = scene.running_access().await;
        let start = system.now();
        scene.pass(1);
        match cause {
            "deactivated" => scene.world.deactivate(&cast.di, cast.cy.member).await,
            "no role" => give_roles(&scene, &[]).await,
            _ => give_roles(&scene, &["auditor"]).await,
        }
        assert_eq!(scene.view(id).await.state, StateName::Failed, "{cause}");

        scene.pass(1);
        let restored = body(json!({ "active": true, "orgRoles": ["member"] }));
        members::update(system, &cast.di, cast.cy.member, restored, None).await.unwrap();
        assert!(violation(scene.renew(&cast.cy, id).await).starts_with("access-ended"), "{cause}");
        let report = audit::report(system, &cast.di, Default::default()).await.unwrap().report;
        let row = report.rows().find(|row| row.id == id).unwrap();
        assert_eq!(row.access_until, Some(start + TimeDelta::minutes(1)), "{cause}");
    }
}

#[tokio::test]
async fn approved_access_does_not_start_without_the_right() {
    let scene = protected().await;
    let id = scene.approved_access().await;
    give_roles(&scene, &["auditor"]).await;
    assert!(violation(scene.start(&scene.cast.cy, id).await).contains("requests.open"));
}

#[tokio::test]
async fn report_lists_who_had_access_until_it_ended() {
    let scene = protected().await;
    let id = scene.running_access().await;
    let start = scene.system().now();
    scene.pass(7);
    requests::end_access(scene.system(), &scene.cast.cy, id).await.unwrap();
    let report = audit::report(scene.system(), &scene.cast.di, Default::default()).await.unwrap().report;
    let row = report.rows().find(|row| row.id == id).unwrap();
    assert_eq!(row.access_until, Some(start + TimeDelta::minutes(7)));
    assert_eq!(row.check, governance::reporting::report::CheckResult::Passed);
    let (cells, _) = report.access_section().unwrap().rows.next().unwrap();
    assert!(cells[0].contains(ROLE) && cells[1] == "Cy" && cells[4] == "Ana", "{cells:?}");
}

/// Binds up to two policies, of which some ask no one else. Di, who requests, can be a delegate and can have one.
async fn random_scene(random: &mut StdRng) -> Scene {
    let scene = unprotected().await;
    for number in 0..random.random_range(0..=2) {
        let policy = json!({
            "name": format!("Policy {number}"), "actions": [([ROLE, "token.issue"].choose(random))], "waitMinutes": 1,
            "quorum": { "minApprovals": random.random_range(0..=2) }, "requesterCanApprove": random.random_bool(0.4),
        });
        scene.bind(policy, if random.random_bool(0.85) { "enforce" } else { "observe" }).await;
    }
    for (delegator, delegate) in [(&scene.cast.ana, "Di"), (&scene.cast.cy, "El")] {
        if random.random_bool(0.5) {
            let delegation = crate::organization::delegations::delegation_body(delegate, "2026-01-07", "2026-01-09");
            delegations::create(scene.system(), delegator, delegation, None).await.unwrap();
        }
    }
    scene
}

#[tokio::test]
async fn no_person_gets_a_token_without_someone_elses_approval_or_break_glass() {
    let mut seen = [0; 3];
    for seed in 0..16 {
        let random = &mut StdRng::seed_from_u64(seed);
        let scene = random_scene(random).await;
        let (system, cast) = (scene.system(), &scene.cast);
        let mut has_session = false;
        for round in 0..6 {
            if round == 5 {
                has_session = true;
                scene.break_glass([&[ROLE, "token.issue"][..], &[ROLE]].choose(random).unwrap()).await;
            }
            let Ok(id) = scene.ask(&cast.di).await else { continue };
            for _ in 0..random.random_range(0..5) {
                let person = [&cast.ana, &cast.bo, &cast.di, &cast.di, &cast.el].choose(random).copied().unwrap();
                if approve(system, person, id).await.is_ok() && random.random_bool(0.25) {
                    let _ = requests::retract(system, person, id).await;
                }
            }
            scene.pass(1);
            let is_other = |name: &str| !name.contains("Di");
            let has_other = scene.view(id).await.reviews.iter().any(|review| is_other(&review.reviewer_label()));
            let claimed = scene.start(&cast.di, id).await;
            assert_eq!(scene.renew(&cast.di, id).await.is_ok(), claimed.is_ok(), "seed {seed}, round {round}");
            let (kind, is_right) = match claimed.as_ref().map(|token| token["review"].as_str().unwrap()) {
                Err(_) => (0, true),
                Ok("person_approved") => (1, has_other),
                Ok(review) => (2, review == "person_break_glass" && has_session),
            };
            assert!(is_right, "seed {seed}, round {round}: {claimed:?}");
            seen[kind] += 1;
        }
    }
    assert!(seen.iter().all(|count| *count > 0), "{seen:?}");
}

#[tokio::test]
async fn report_counts_no_access_as_a_change_and_still_points_out_break_glass() {
    let scene = protected().await;
    let (system, di) = (scene.system(), &scene.cast.di);
    scene.running_access().await;
    let report = audit::report(system, di, Default::default()).await.unwrap().report;
    assert_eq!(report.verdict(), "No change ran in production.");
    assert!(report.changes_section().is_none() && !report.has_exceptions());

    scene.break_glass(&[ROLE, "token.issue"]).await;
    scene.start(di, scene.ask(di).await.unwrap()).await.unwrap();
    let report = audit::report(system, di, Default::default()).await.unwrap().report;
    assert_eq!(report.verdict(), "No change ran in production. 1 entry needs your attention.");
    assert_eq!(report.access_section().unwrap().count, 2);
}
