//! Second factors over REST: login, and step-up confirmation of approvals.

use axum::http::Method;
use chrono::TimeDelta;
use serde_json::{Value, json};
use service::accounts::factors::{self, Proof};
use service::accounts::login;

use crate::rest::api::{Api, ApiResponse, TestAuth, api, id};
use crate::rest::examples::simple_policy;
use crate::world::codes::totp_code;
use crate::world::{PASSWORD, password};

impl Api {
    /// Adds an authenticator app to Ana's login and returns its secret.
    async fn add_app_for_ana(&self) -> String {
        let system = &self.world.system;
        let here = std::net::Ipv4Addr::LOCALHOST.into();
        let ana = login::login(system, "ana@example.com", &password(PASSWORD), here).await.unwrap().login;
        let app = factors::new_app(system, ana, None).await.unwrap();
        let (now, code) = (system.now(), totp_code(&app.secret, system.now()));
        let proof = Some(Proof { at: now, by: None });
        factors::add_app(system, ana, proof, "Phone", (&app.secret, &code)).await.unwrap();
        app.secret
    }

    /// Advances the clock by one TOTP step and returns the app's new code.
    fn next_code(&self, secret: &str) -> String {
        self.world.clock.advance(TimeDelta::seconds(30));
        totp_code(secret, self.world.system.now())
    }

    /// Requires a second factor of all members.
    async fn require_second_factor(&self, owner: &TestAuth) {
        let mut settings = self.get(owner, "/organization").await.expect(200);
        assert_eq!(settings["requireSecondFactor"], false);
        settings["requireSecondFactor"] = json!(true);
        for field in ["id", "slug"] {
            settings.as_object_mut().unwrap().remove(field);
        }
        self.send(owner, Method::PUT, "/organization", Some(settings), &[]).await.expect(200);
    }

    async fn log_in_as_ana(&self, code: Option<&str>) -> ApiResponse {
        let mut body = json!({ "email": "ana@example.com", "password": PASSWORD });
        if let Some(code) = code {
            body["code"] = json!(code);
        }
        self.post(&TestAuth::Anonymous, "/session", body).await
    }
}

fn problem_code(body: &Value) -> &str {
    body["type"].as_str().unwrap().trim_start_matches("/api/docs#problem-")
}

#[tokio::test]
async fn login_requires_the_code_if_the_user_has_a_second_factor() {
    let api = api().await;
    let secret = api.add_app_for_ana().await;
    let half = api.log_in_as_ana(None).await;
    let cookie = half.cookie();
    assert_eq!(problem_code(&half.expect(403)), "step-up-required");
    if let Some(cookie) = cookie {
        api.get(&TestAuth::Person(cookie), "/session").await.expect(401);
    }
    assert_eq!(api.log_in_as_ana(Some("000000")).await.expect(422)["errors"][0]["field"], "code");
    let ana = api.log_in_as_ana(Some(&api.next_code(&secret))).await;
    let cookie = ana.cookie().unwrap();
    assert_eq!(ana.expect(201)["member"]["name"], "Ana");
    api.get(&TestAuth::Person(cookie), "/session").await.expect(200);
}

#[tokio::test]
async fn step_up_policy_requires_confirmation_before_approving() {
    let api = api().await;
    let di = api.person("di").await;
    let mut policy = simple_policy("Strict");
    policy["requireStepUp"] = json!(true);
    api.bind_policy(&di, policy).await;
    let request = api.deploy(&di).await;
    assert_eq!(request["requireStepUp"], true);
    let reviews = format!("/requests/{}/reviews", id(&request));
    let approve = json!({ "verdict": "approve" });

    let secret = api.add_app_for_ana().await;
    let ana = TestAuth::Person(api.log_in_as_ana(Some(&api.next_code(&secret))).await.cookie().unwrap());
    api.world.clock.advance(TimeDelta::minutes(6));
    let refused = api.post(&ana, &reviews, approve.clone()).await.expect(403);
    assert_eq!(problem_code(&refused), "step-up-required");
    let confirm = async |code: String| api.post(&ana, "/session/confirmation", json!({ "code": code })).await;
    assert_eq!(confirm("000000".into()).await.expect(422)["errors"][0]["field"], "code");
    confirm(api.next_code(&secret)).await.expect(200);
    let approved = api.post(&ana, &reviews, approve).await.expect(201);
    assert_eq!((&approved["state"], &approved["reviews"][0]["confirmed"]), (&json!("approved"), &json!("code")));

    let token = api.token(&api.cast.di, &["requests.open"]).await;
    api.post(&token, "/session/confirmation", json!({ "code": "000000" })).await.expect(403);
}

#[tokio::test]
async fn member_without_a_required_second_factor_is_refused() {
    let api = api().await;
    let (di, token) = (api.person("di").await, api.token(&api.cast.di, &["requests.read"]).await);
    api.require_second_factor(&di).await;
    assert_eq!(problem_code(&api.get(&di, "/requests").await.expect(403)), "second-factor-missing");
    assert_eq!(problem_code(&api.log_in_as_ana(None).await.expect(403)), "second-factor-missing");
    api.get(&token, "/requests").await.expect(200);
}

#[tokio::test]
async fn password_only_session_needs_a_new_login_once_a_factor_is_required() {
    let api = api().await;
    let (di, ana) = (api.person("di").await, api.person("ana").await);
    let secret = api.add_app_for_ana().await;
    api.get(&ana, "/requests").await.expect(200);
    api.require_second_factor(&di).await;
    api.get(&ana, "/requests").await.expect(401);
    let cookie = api.log_in_as_ana(Some(&api.next_code(&secret))).await.cookie().unwrap();
    api.get(&TestAuth::Person(cookie), "/requests").await.expect(200);
}
