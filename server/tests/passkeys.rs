//! Passkeys in a browser: WebAuthn's verification steps, and the limits of a security key without a PIN.

use axum::http::header;
use axum_test::{TestResponse, TestServer};
use chrono::TimeDelta;
use governance::ids::LoginId;
use serde_json::{Value, json};
use service::accounts::factors::{self, Proof};
use service::accounts::login;
use service::{Caller, Error};

use crate::site::passkey::{Passkey, ed25519_key, es256_key, rs256_key};
use crate::site::{PASSWORD, Site, current_organization, site_with, value};

const ORIGIN: &str = "https://countersign.example";
const BACKUP_STATE_FLAG: u8 = 1 << 4;

type PasskeyMutation = fn(&mut Passkey);

struct PasskeyFixture {
    site: Site,
    owner: Caller,
    login: LoginId,
}

async fn passkey_fixture() -> PasskeyFixture {
    let site = site_with(&["--public-url", ORIGIN]).await;
    let owner = site.owner().await;
    let here = std::net::Ipv4Addr::LOCALHOST.into();
    let login = login::login(&site.system, "di@example.com", &PASSWORD.to_owned().into(), here).await.unwrap().login;
    PasskeyFixture { site, owner, login }
}

impl PasskeyFixture {
    async fn add_passkey(&self, passkey: &mut Passkey) -> Result<(), Error> {
        passkey.owner = Some(self.login);
        let (system, made) = (&self.site.system, passkey.registration_response("challenge"));
        let proof = Some(Proof { at: system.now(), by: None });
        factors::add_passkey(system, self.login, proof, "Key", ("challenge", &made)).await.map(drop)
    }

    /// Returns whether the passkey can log in without a password.
    async fn can_log_in(&self, passkey: &mut Passkey) -> bool {
        let browser = self.site.browser();
        submit_signed(&browser, "factors/log-in", passkey, &[]).await;
        current_organization(&browser).await.is_some()
    }

    /// Returns a browser that logged in with the password, and with the passkey as the second step.
    async fn log_in_with_password(&self, passkey: &mut Passkey) -> TestServer {
        let browser = self.site.browser();
        submit(&browser, "accounts/log-in", &[("email", "di@example.com"), ("password", PASSWORD)]).await;
        let asked = submit_signed(&browser, "factors/finish-login", passkey, &[]).await;
        assert_eq!((asked.as_str(), current_organization(&browser).await.as_deref()), ("preferred", Some("Acme")));
        browser
    }

    /// Opens a request that the owner must approve with a second factor. Returns its id.
    async fn open_step_up_request(&self, owner: &TestServer) -> String {
        let post = async |browser: &TestServer, path: &str, body: Value| {
            let answer = browser.post(&format!("/api/v1{path}")).json(&body).await;
            answer.assert_status_success();
            answer.json::<Value>()["id"].as_str().unwrap().to_owned()
        };
        self.site.join(&self.owner, "bo@example.com").await;
        post(owner, "/clusters", json!({ "slug": "eu-1", "name": "Europe" })).await;
        let policy = json!({
            "name": "Strict", "scope": "cluster", "actions": ["cluster.sync"], "quorum": { "minApprovals": 1 },
            "requireStepUp": true
        });
        let policy = post(owner, "/approval-policies", policy).await;
        post(owner, "/policy-bindings", json!({ "policy": policy, "cluster": "eu-1" })).await;
        let request = json!({ "action": "cluster.sync", "target": { "cluster": "eu-1" }, "reason": "Drift" });
        post(&self.site.signed_in("bo@example.com").await, "/requests", request).await
    }
}

async fn submit(browser: &TestServer, form: &str, fields: &[(&str, &str)]) -> TestResponse {
    let post = browser.post(&format!("/forms/{form}")).add_header(header::ACCEPT, value("application/json"));
    post.add_header(header::ORIGIN, value(ORIGIN)).form(fields).await
}

/// Submits a form with a signature. Returns the `userVerification` that the server asked for.
async fn submit_signed(browser: &TestServer, form: &str, passkey: &mut Passkey, fields: &[(&str, &str)]) -> String {
    let options: Value = submit(browser, "factors/passkey-to-use", &[]).await.json();
    let signed = passkey.assertion_response(options["challenge"].as_str().unwrap());
    submit(browser, form, &[fields, &[("passkey", &signed)]].concat()).await;
    options["userVerification"].as_str().unwrap().to_owned()
}

async fn request_state(browser: &TestServer, request: &str) -> Value {
    browser.get(&format!("/api/v1/requests/{request}")).await.json::<Value>()["state"].clone()
}

async fn can_change_factors(browser: &TestServer) -> bool {
    browser.get("/account").await.text().contains("Add authenticator app")
}

#[tokio::test]
async fn a_passkey_confirms_only_if_it_verifies_the_user() {
    let (fixture, mut passkey) = (passkey_fixture().await, Passkey::new());
    fixture.add_passkey(&mut passkey).await.unwrap();
    let browser = fixture.log_in_with_password(&mut passkey).await;
    let request = fixture.open_step_up_request(&browser).await;
    fixture.site.clock.advance(TimeDelta::minutes(6));

    // A laptop with its lid closed can't read a fingerprint, so it signs without verifying the user.
    passkey.verifies_user = false;
    let approval = [("request", request.as_str()), ("verdict", "approve")];
    let asked = submit_signed(&browser, "requests/review", &mut passkey, &approval).await;
    assert_eq!((asked.as_str(), request_state(&browser, &request).await), ("required", json!("pending")));
    submit_signed(&browser, "factors/confirm", &mut passkey, &[]).await;
    assert!(!can_change_factors(&browser).await);

    passkey.verifies_user = true;
    submit_signed(&browser, "requests/review", &mut passkey, &approval).await;
    assert_eq!(request_state(&browser, &request).await, "approved");
}

#[tokio::test]
async fn key_without_pin_works_as_second_factor_but_cannot_confirm_approvals() {
    let (fixture, mut key) = (passkey_fixture().await, Passkey::new());
    (key.verifies_user, key.owner) = (false, Some(fixture.login));
    let adding = fixture.site.signed_in("di@example.com").await;
    let request = fixture.open_step_up_request(&adding).await;
    let options: Value = submit(&adding, "factors/passkey-to-create", &[]).await.json();
    submit(
        &adding,
        "factors/add-passkey",
        &[("passkey", &key.registration_response(options["challenge"].as_str().unwrap()))],
    )
    .await;

    for browser in [adding, fixture.log_in_with_password(&mut key).await] {
        submit(&browser, "requests/review", &[("request", &request), ("verdict", "approve")]).await;
        assert_eq!(request_state(&browser, &request).await, "pending");
        assert!(can_change_factors(&browser).await, "the password was just typed");
        browser.get("/account").await.assert_text_contains("This key can't confirm approvals");
    }
}

#[tokio::test]
async fn a_passkey_is_added_from_its_attestation_object() {
    let (fixture, mut passkey) = (passkey_fixture().await, Passkey::new());
    let browser = fixture.site.signed_in("di@example.com").await;
    let options: Value = submit(&browser, "factors/passkey-to-create", &[]).await.json();
    let attested = passkey.registration_response(options["challenge"].as_str().unwrap());
    submit(&browser, "factors/add-passkey", &[("passkey", &attested)]).await;
    passkey.owner = Some(fixture.login);
    assert!(fixture.can_log_in(&mut passkey).await);
    assert!(!browser.get("/account").await.text().contains("This key can't confirm approvals"));
}

#[tokio::test]
async fn assertion_that_fails_a_webauthn_check_is_refused() {
    let fixture = passkey_fixture().await;
    let faults: [(&str, PasskeyMutation); 4] = [
        ("a lower count than when it was added", |passkey| passkey.counter = 2),
        ("no user handle", |passkey| passkey.owner = None),
        ("backed up, but not eligible for backups", |passkey| passkey.flags = BACKUP_STATE_FLAG),
        ("in a frame of another site", |passkey| passkey.top_origin = Some("https://other.example")),
    ];
    let mut accepted = Vec::new();
    for (fault, apply) in faults {
        let mut passkey = Passkey::new();
        passkey.counter = 500;
        fixture.add_passkey(&mut passkey).await.unwrap();
        apply(&mut passkey);
        accepted.extend(fixture.can_log_in(&mut passkey).await.then_some(fault));
        (passkey.counter, passkey.owner, passkey.flags, passkey.top_origin) = (600, Some(fixture.login), 0, None);
        assert!(fixture.can_log_in(&mut passkey).await, "{fault}");
    }
    assert_eq!(accepted, [""; 0]);
}

#[tokio::test]
async fn malformed_public_key_is_refused() {
    let fixture = passkey_fixture().await;
    let (modulus, exponent) = ([0xff; 256], [1, 0, 1]);
    for (fault, key) in [
        ("a zero before the modulus", rs256_key(&[&[0][..], &modulus].concat(), &exponent)),
        ("a short modulus", rs256_key(&modulus[..128], &exponent)),
        ("no exponent", rs256_key(&modulus, &[])),
        ("empty coordinates", es256_key(&[], &[])),
        ("a point off the curve", es256_key(&[1; 32], &[2; 32])),
        ("a short Ed25519 key", ed25519_key(&[1; 31])),
    ] {
        let mut passkey = Passkey::new();
        passkey.public_key = key;
        assert!(matches!(fixture.add_passkey(&mut passkey).await, Err(Error::Invalid(_))), "{fault}");
    }
}

#[tokio::test]
async fn authenticator_app_label_includes_the_server_host() {
    let fixture = passkey_fixture().await;
    let address = factors::new_app(&fixture.site.system, fixture.login, None).await.unwrap().address;
    assert!(address.starts_with("otpauth://totp/Countersign:di@example.com%20%28countersign.example%29?"), "{address}");
}
