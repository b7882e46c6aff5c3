//! Second factors over REST: login, and step-up confirmation of approvals.

use axum::http::Method;
use chrono::TimeDelta;
use serde_json::{Value, json};
use service::accounts::factors::{self, Proof};
use service::accounts::login;

use crate::api::{Answer, Api, Who, api, id};
use crate::examples::light;
use crate::world::codes::code;
use crate::world::{PASSWORD, password};

impl Api {
    /// Adds an authenticator app to Ana's login and returns its secret.
    async fn app_of_ana(&self) -> String {
        let system = &self.world.system;
        let here = std::net::Ipv4Addr::LOCALHOST.into();
        let ana = login::login(system, "ana@example.com", &password(PASSWORD), here).await.unwrap().login;
        let app = factors::new_app(system, ana, None).await.unwrap();
        let (now, code) = (system.now(), code(&app.secret, system.now()));
        let proof = Some(Proof { at: now, by: None });
        factors::add_app(system, ana, proof, "Phone", (&app.secret, &code)).await.unwrap();
        app.secret
    }

    /// Advances the clock by one TOTP step and returns the app's new code.
    fn next_code(&self, secret: &str) -> String {
        self.world.clock.advance(TimeDelta::seconds(30));
        code(secret, self.world.system.now())
    }

    /// Requires a second factor of all members.
    async fn require_second_factor(&self, owner: &Who) {
        let mut settings = self.get(owner, "/organization").await.expect(200);
        assert_eq!(settings["requireSecondFactor"], false);
        settings["requireSecondFactor"] = json!(true);
        for field in ["id", "slug"] {
            settings.as_object_mut().unwrap().remove(field);
        }
        self.send(owner, Method::PUT, "/organization", Some(settings), &[]).await.expect(200);
    }

    async fn log_in(&self, code: Option<&str>) -> Answer {
        let mut body = json!({ "email": "ana@example.com", "password": PASSWORD });
        if let Some(code) = code {
            body["code"] = json!(code);
        }
        self.post(&Who::Nobody, "/session", body).await
    }
}

fn kind(body: &Value) -> &str {
    body["type"].as_str().unwrap().trim_start_matches("/api/docs#problem-")
}

#[tokio::test]
async fn a_password_alone_is_not_enough_for_who_has_a_second_factor() {
    let api = api().await;
    let secret = api.app_of_ana().await;
    let half = api.log_in(None).await;
    let cookie = half.cookie();
    assert_eq!(kind(&half.expect(403)), "step-up-required");
    if let Some(cookie) = cookie {
        api.get(&Who::Person(cookie), "/session").await.expect(401);
    }
    assert_eq!(api.log_in(Some("000000")).await.expect(422)["errors"][0]["field"], "code");
    let ana = api.log_in(Some(&api.next_code(&secret))).await;
    let cookie = ana.cookie().unwrap();
    assert_eq!(ana.expect(201)["member"]["name"], "Ana");
    api.get(&Who::Person(cookie), "/session").await.expect(200);
}

#[tokio::test]
async fn an_approval_is_confirmed_before_it_is_given() {
    let api = api().await;
    let di = api.person("di").await;
    let mut policy = light("Strict");
    policy["requireStepUp"] = json!(true);
    api.bound(&di, policy).await;
    let request = api.deploy(&di).await;
    assert_eq!(request["requireStepUp"], true);
    let reviews = format!("/requests/{}/reviews", id(&request));
    let approve = json!({ "verdict": "approve" });

    let secret = api.app_of_ana().await;
    let ana = Who::Person(api.log_in(Some(&api.next_code(&secret))).await.cookie().unwrap());
    api.world.clock.advance(TimeDelta::minutes(6));
    let refused = api.post(&ana, &reviews, approve.clone()).await.expect(403);
    assert_eq!(kind(&refused), "step-up-required");
    let confirm = async |code: String| api.post(&ana, "/session/confirmation", json!({ "code": code })).await;
    assert_eq!(confirm("000000".into()).await.expect(422)["errors"][0]["field"], "code");
    confirm(api.next_code(&secret)).await.expect(200);
    let approved = api.post(&ana, &reviews, approve).await.expect(201);
    assert_eq!((&approved["state"], &approved["reviews"][0]["confirmed"]), (&json!("approved"), &json!("code")));

    let token = api.token(&api.cast.di, &["requests.open"]).await;
    api.post(&token, "/session/confirmation", json!({ "code": "000000" })).await.expect(403);
}

#[tokio::test]
async fn who_has_no_second_factor_gets_into_no_organization_that_requires_one() {
    let api = api().await;
    let (di, token) = (api.person("di").await, api.token(&api.cast.di, &["requests.read"]).await);
    api.require_second_factor(&di).await;
    assert_eq!(kind(&api.get(&di, "/requests").await.expect(403)), "second-factor-missing");
    assert_eq!(kind(&api.log_in(None).await.expect(403)), "second-factor-missing");
    api.get(&token, "/requests").await.expect(200);
}

#[tokio::test]
async fn a_session_that_began_without_a_second_factor_needs_it_once_the_organization_does() {
    let api = api().await;
    let (di, ana) = (api.person("di").await, api.person("ana").await);
    let secret = api.app_of_ana().await;
    api.get(&ana, "/requests").await.expect(200);
    api.require_second_factor(&di).await;
    api.get(&ana, "/requests").await.expect(401);
    let cookie = api.log_in(Some(&api.next_code(&secret))).await.cookie().unwrap();
    api.get(&Who::Person(cookie), "/requests").await.expect(200);
}
