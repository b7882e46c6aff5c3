//! ID token claims in the formats that real providers send.

use std::io::Write;
use std::sync::{Arc, Mutex};

use axum_test::TestServer;
use serde_json::{Value, json};
use tracing::instrument::WithSubscriber;

use super::provider::Provider;
use super::{log_in, site_with_okta, start_authorization};
use crate::site::{Site, current_organization, site_with};

/// Returns whether Di can log in when `overrides` replace her claims. A `null` value removes a claim.
async fn can_log_in(site: &Site, provider: &Provider, overrides: &Value) -> bool {
    let browser = site.browser();
    let change = |claims: &mut Value| {
        let claims = claims.as_object_mut().unwrap();
        claims.extend(overrides.as_object().unwrap().clone());
        claims.retain(|_, value| !value.is_null());
    };
    log_in(site, provider, &browser, change).await;
    current_organization(&browser).await.is_some()
}

#[tokio::test]
async fn extra_audiences_are_accepted_if_azp_is_this_client() {
    let (site, provider) = site_with_okta(&[]).await;
    for (claims, is_accepted) in [
        (json!({ "aud": ["countersign", "300000000000000001"], "azp": "countersign" }), true),
        (json!({ "aud": ["countersign", "other"] }), false),
        (json!({ "aud": ["countersign", "other"], "azp": "other" }), false),
        (json!({ "aud": "countersign", "azp": "other" }), false),
        (json!({ "aud": "countersign", "azp": ["other"] }), false),
        (json!({ "aud": "other", "azp": "countersign" }), false),
    ] {
        assert_eq!(can_log_in(&site, &provider, &claims).await, is_accepted, "{claims}");
    }
}

#[tokio::test]
async fn already_linked_account_needs_no_verified_email() {
    let (site, provider) = site_with_okta(&[]).await;
    provider.set_user_info(json!({ "sub": "di" }));
    let thin = [json!({ "email_verified": false }), json!({ "email": null, "email_verified": null })];
    for claims in &thin {
        assert!(!can_log_in(&site, &provider, claims).await, "{claims}");
    }
    assert!(can_log_in(&site, &provider, &json!({})).await);
    for claims in &thin {
        assert!(can_log_in(&site, &provider, claims).await, "{claims}");
    }
}

#[tokio::test]
async fn addresses_in_configured_domains_count_as_verified() {
    let (site, provider) = site_with_okta(&["--oidc-verified-domains", "@Example.com"]).await;
    let di = site.signed_in("di@example.com").await;
    let rule = |domain: &str| json!({ "domain": domain, "orgRole": "member" });
    let rules = json!({ "joining": [rule("example.com"), rule("other.example")] });
    di.put("/api/v1/single-sign-on").json(&rules).await.assert_status_ok();
    for (subject, claims, is_accepted) in [
        ("a", json!({ "email": "Al@example.com" }), true),
        ("b", json!({ "email": "bo@other.example" }), false),
        // Entra ID sends no email for people without a mailbox. Other providers let people choose any username.
        ("c", json!({ "email": null, "preferred_username": "cy@example.com", "tid": "9188040d" }), true),
        ("e", json!({ "email": null, "preferred_username": "el@example.com" }), false),
    ] {
        let mut claims = claims;
        (claims["sub"], claims["email_verified"]) = (json!(subject), json!(false));
        provider.set_user_info(json!({ "sub": subject }));
        assert_eq!(can_log_in(&site, &provider, &claims).await, is_accepted, "{claims}");
    }
}

/// Sets up an organization in which the group `sre`, read from `claim`, grants the team SRE.
async fn site_with_groups(claim: &str) -> (Site, Provider, TestServer) {
    let provider = Provider::start().await;
    provider.set_user_info(json!({ "sub": "di" }));
    let client = ["--oidc-name", "Okta", "--oidc-client-id", "countersign", "--oidc-client-secret", "secret"];
    let more = ["--oidc-issuer", &provider.issuer, "--oidc-networks", "127.0.0.0/8", "--oidc-group-claim", claim];
    let site = site_with(&[client, more].concat()).await;
    site.owner().await;
    site.verify("di@example.com").await;
    let di = site.signed_in("di@example.com").await;
    di.post("/api/v1/teams").json(&json!({ "name": "SRE" })).await.assert_status_success();
    let rules = json!({ "groups": [{ "group": "sre", "teams": ["SRE"] }] });
    di.put("/api/v1/single-sign-on").json(&rules).await.assert_status_ok();
    (site, provider, di)
}

async fn is_in_a_team(di: &TestServer) -> bool {
    di.get("/api/v1/members").await.json::<Value>()["items"][0]["teams"] != json!([])
}

#[tokio::test]
async fn groups_are_read_from_objects_and_dotted_paths() {
    let roles = "urn:zitadel:iam:org:project:roles";
    for (claim, claims) in [
        (roles, json!({ roles: { "sre": { "300000000000000002": "acme.zitadel.example" } } })),
        ("realm_access.roles", json!({ "realm_access": { "roles": ["offline_access", "sre"] } })),
        ("groups", json!({ "groups": [{ "id": "17", "name": "sre" }] })),
    ] {
        let (site, provider, di) = site_with_groups(claim).await;
        assert!(can_log_in(&site, &provider, &claims).await && is_in_a_team(&di).await, "{claims}");
    }
}

#[tokio::test]
async fn unreadable_group_claim_fails_the_login_and_keeps_teams() {
    let (site, provider, di) = site_with_groups("groups").await;
    assert!(can_log_in(&site, &provider, &json!({ "groups": ["sre"] })).await);
    for claims in
        [json!({ "groups": true }), json!({ "groups": [["sre"]] }), json!({ "groups": null, "hasgroups": true })]
    {
        assert!(!can_log_in(&site, &provider, &claims).await && is_in_a_team(&di).await, "{claims}");
    }
    assert!(can_log_in(&site, &provider, &json!({ "groups": null })).await && !is_in_a_team(&di).await);
}

#[tokio::test]
async fn malformed_unused_claims_do_not_block_a_login() {
    let (site, provider) = site_with_okta(&[]).await;
    let odd = json!({
        "address": ["", ""], "amr": "pwd", "phone_number": 4_930_123_456_u64, "locale": { "language": "de" },
        "updated_at": "1767323045", "email_verified": "True"
    });
    provider.set_expires_in(json!("3599"));
    assert!(can_log_in(&site, &provider, &odd).await);

    // Repeat with the same claims in the user info, which is fetched for the missing address.
    let (site, provider) = site_with_okta(&[]).await;
    let mut info = odd;
    (info["sub"], info["email"], info["email_verified"]) = (json!("di"), json!("di@example.com"), json!(1));
    provider.set_user_info(info);
    assert!(can_log_in(&site, &provider, &json!({ "email": null, "email_verified": null })).await);
}

#[tokio::test]
async fn a_token_that_is_not_valid_yet_is_refused() {
    let (site, provider) = site_with_okta(&[]).await;
    let now = site.system.now().timestamp();
    assert!(!can_log_in(&site, &provider, &json!({ "nbf": now + 3600 })).await);
    assert!(!can_log_in(&site, &provider, &json!({ "nbf": "tomorrow" })).await);
    assert!(can_log_in(&site, &provider, &json!({ "nbf": now + 60 })).await);
}

#[tokio::test]
async fn new_signing_key_is_fetched_even_if_it_reuses_the_old_key_id() {
    let (site, provider) = site_with_okta(&[]).await;
    assert!(can_log_in(&site, &provider, &json!({})).await);
    provider.replace_key();
    assert!(can_log_in(&site, &provider, &json!({})).await);
}

#[derive(Clone, Default)]
struct CapturedLog(Arc<Mutex<Vec<u8>>>);

impl Write for CapturedLog {
    fn write(&mut self, bytes: &[u8]) -> std::io::Result<usize> {
        self.0.lock().unwrap().write(bytes)
    }

    fn flush(&mut self) -> std::io::Result<()> {
        Ok(())
    }
}

#[tokio::test]
async fn provider_error_description_is_logged() {
    let (site, _provider) = site_with_okta(&[]).await;
    let (browser, log) = (site.browser(), CapturedLog::default());
    let state = start_authorization(&browser, "/login/with/okta").await["state"].clone();
    let back = format!("/login/callback?state={state}&error=access_denied&error_description=User+is+not+assigned");
    let writer = log.clone();
    let subscriber = tracing_subscriber::fmt().with_writer(move || writer.clone()).finish();
    browser.get(&back).into_future().with_subscriber(subscriber).await;
    let log = String::from_utf8(log.0.lock().unwrap().clone()).unwrap();
    assert!(log.contains("User is not assigned"), "{log}");
}
