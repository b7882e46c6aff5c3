//! Passkeys, authenticator apps, linked accounts and duplicate members that release 2 stored.

use axum_test::TestServer;
use chrono::TimeDelta;
use governance::Factor;
use serde_json::{Value, json};
use service::accounts::factors::{self, FactorResponse};
use service::accounts::providers::{self, Identity};
use service::accounts::{SignedIn, login};

use super::data::{RELEASES, list_all, open_release_with};
use crate::single_sign_on::log_in;
use crate::single_sign_on::provider::Provider;
use crate::site::Site;
use crate::site::codes::totp_code;
use crate::site::passkey::Passkey;

/// The provider of the release's SCIM connection. It's never called.
const ISSUER: &str = "http://127.0.0.1:36589";

async fn open_release_2_with_accounts() -> (Site, TestServer) {
    let provider = ["--oidc-issuer", ISSUER, "--oidc-client-id", "id", "--oidc-client-secret", "secret"];
    let flags = [&provider[..], &["--public-url", "https://countersign.example"]].concat();
    let (site, owner, _) = open_release_with(&RELEASES[1], &RELEASES[1].read_file("accounts.sql"), &flags).await;
    (site, owner)
}

async fn log_in_with_provider(site: &Site, subject: &str) -> SignedIn {
    let identity = Identity { issuer: ISSUER.into(), subject: subject.into(), ..Identity::default() };
    providers::sign_in(&site.system, identity, None, None).await.unwrap()
}

#[tokio::test]
async fn passkeys_apps_and_linked_accounts_still_log_in_and_confirm() {
    let (site, _) = open_release_2_with_accounts().await;
    let (system, here) = (&site.system, std::net::Ipv4Addr::LOCALHOST.into());
    let marcus = log_in_with_provider(&site, "marcus").await.login;
    assert_eq!(login::caller(system, marcus, None).await.unwrap().name, "Marcus Lindqvist");
    assert!(factors::list(system, marcus).await.unwrap().factors.iter().all(|own| own.can_confirm));

    let keys = ["es256", "ed25519", "rs256"]
        .map(|name| std::fs::read(RELEASES[1].file_path(&format!("passkeys/{name}.der"))).unwrap());
    for mut passkey in keys.map(|key| Passkey::from_pkcs8(&key)) {
        passkey.owner = Some(marcus);
        let (signed_in, _) = factors::log_in(system, ("one", &passkey.assertion_response("one")), here).await.unwrap();
        let answer = FactorResponse::Passkey { challenge: "two", signed: &passkey.assertion_response("two") };
        let confirmed = factors::confirm(system, marcus, answer).await.unwrap();
        assert_eq!((signed_in.login, confirmed.by), (marcus, Factor::Passkey));
    }

    let next_code = || {
        site.clock.advance(TimeDelta::seconds(30));
        totp_code("GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ", system.now())
    };
    let browser = site.browser();
    let login = json!({ "email": "marcus@northwind.example", "password": "northwind-demo", "code": next_code() });
    browser.post("/api/v1/session").json(&login).await.assert_status_success();
    browser.post("/api/v1/session/confirmation").json(&json!({ "code": next_code() })).await.assert_status_ok();
}

#[tokio::test]
async fn a_linked_account_still_logs_in_and_confirms_with_a_fresh_login() {
    let provider = Provider::start().await;
    let client = ["--oidc-name", "Okta", "--oidc-client-id", "countersign", "--oidc-client-secret", "secret"];
    let flags = [&client[..], &["--oidc-issuer", &provider.issuer, "--oidc-networks", "127.0.0.0/8"]].concat();
    let rows = RELEASES[1].read_file("accounts.sql").replace(ISSUER, &provider.issuer);
    let (site, ..) = open_release_with(&RELEASES[1], &rows, &flags).await;
    let browser = site.browser();
    for (auth_time, is_confirmed) in [(Value::Null, false), (json!(site.system.now().timestamp()), true)] {
        let lena = |claims: &mut Value| {
            (claims["sub"], claims["email"]) = (json!("lena"), json!("lena.new@northwind.example"));
            claims["auth_time"] = auth_time;
        };
        log_in(&site, &provider, &browser, lena).await;
        let page = browser.get("/account").await.text();
        assert!(page.contains("lena.new@northwind.example") && page.contains("Add authenticator app") == is_confirmed);
    }
}

async fn duplicate_emails(owner: &TestServer) -> Vec<Value> {
    list_all(owner, "/duplicate-members").await.iter().map(|member| member["email"].clone()).collect()
}

async fn member_path(owner: &TestServer, name: &str) -> String {
    let members = list_all(owner, "/members").await;
    let member = members.iter().find(|member| member["email"] == format!("{name}@northwind.example")).unwrap();
    format!("/api/v1/members/{}", member["id"].as_str().unwrap())
}

#[tokio::test]
async fn duplicate_members_are_listed_and_count_once() {
    let (site, owner) = open_release_2_with_accounts().await;
    // Aiko, Daniel and Lena each have two members. Lena's first was deactivated manually, so her second isn't a
    // duplicate. Daniel left the company, so his second stays a duplicate.
    assert_eq!(duplicate_emails(&owner).await, ["aiko.new@northwind.example", "daniel.new@northwind.example"]);
    owner.get("/settings/members").await.assert_text_contains("2 members are the same person as another");

    for (subject, counts) in [("aiko", false), ("daniel", false), ("lena", true)] {
        let caller = login::caller(&site.system, log_in_with_provider(&site, subject).await.login, None).await.unwrap();
        let tx = site.system.store.read().await.unwrap();
        let roster = service::store::organization::facts::roster(&tx, caller.organization).await.unwrap();
        assert_eq!(roster.duplicate_of(caller.member).is_none(), counts, "{subject}");
    }

    let daniel = format!("{}/keep", member_path(&owner, "daniel.new").await);
    owner.post(&daniel).await.assert_status_conflict();
    let erasure = json!({ "memberName": "Daniel Okafor", "reason": "They asked for it" });
    let refused = owner.post(&format!("{}/erasure", member_path(&owner, "daniel").await)).json(&erasure).await;
    refused.assert_text_contains("daniel.new@northwind.example is the same person");
    // Deactivating a member manually also deactivates their duplicate.
    let (path, left) = (member_path(&owner, "aiko").await, json!({ "active": false }));
    if let Some(confirm) = owner.patch(&path).json(&left).await.json::<Value>()["confirm"].as_str() {
        owner.patch(&path).add_query_param("confirm", confirm).json(&left).await.assert_status_ok();
    }
    assert_eq!(duplicate_emails(&owner).await, ["daniel.new@northwind.example"]);
}
