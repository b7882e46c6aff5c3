//! ID token claims in the formats that real providers send.

use std::io::Write;
use std::sync::{Arc, Mutex};

use axum_test::TestServer;
use serde_json::{Value, json};
use tracing::instrument::WithSubscriber;

use super::provider::Provider;
use super::{ask, log_in, site_with_okta};
use crate::site::{Site, organization, site_with};

/// Returns whether Di can log in when `overrides` replace her claims. A `null` value removes a claim.
async fn gets_in(site: &Site, provider: &Provider, changed: &Value) -> bool {
    let browser = site.browser();
    let change = |claims: &mut Value| {
        let claims = claims.as_object_mut().unwrap();
        claims.extend(changed.as_object().unwrap().clone());
        claims.retain(|_, value| !value.is_null());
    };
    log_in(site, provider, &browser, change).await;
    organization(&browser).await.is_some()
}

#[tokio::test]
async fn further_audiences_are_accepted_if_the_token_was_issued_to_this_client() {
    let (site, provider) = site_with_okta(&[]).await;
    for (claims, is_accepted) in [
        (json!({ "aud": ["countersign", "300000000000000001"], "azp": "countersign" }), true),
        (json!({ "aud": ["countersign", "other"] }), false),
        (json!({ "aud": ["countersign", "other"], "azp": "other" }), false),
        (json!({ "aud": "countersign", "azp": "other" }), false),
        (json!({ "aud": "countersign", "azp": ["other"] }), false),
        (json!({ "aud": "other", "azp": "countersign" }), false),
    ] {
        assert_eq!(gets_in(&site, &provider, &claims).await, is_accepted, "{claims}");
    }
}

#[tokio::test]
async fn a_known_account_needs_no_verified_address() {
    let (site, provider) = site_with_okta(&[]).await;
    provider.set_user_info(json!({ "sub": "di" }));
    let thin = [json!({ "email_verified": false }), json!({ "email": null, "email_verified": null })];
    for claims in &thin {
        assert!(!gets_in(&site, &provider, claims).await, "{claims}");
    }
    assert!(gets_in(&site, &provider, &json!({})).await);
    for claims in &thin {
        assert!(gets_in(&site, &provider, claims).await, "{claims}");
    }
}

#[tokio::test]
async fn an_administrator_can_vouch_for_the_domains_of_a_provider() {
    let (site, provider) = site_with_okta(&["--oidc-verified-domains", "@Example.com"]).await;
    let di = site.signed_in("di@example.com").await;
    let rule = |domain: &str| json!({ "domain": domain, "orgRole": "member" });
    let rules = json!({ "joining": [rule("example.com"), rule("other.example")] });
    di.put("/api/v1/single-sign-on").json(&rules).await.assert_status_ok();
    for (subject, claims, is_accepted) in [
        ("a", json!({ "email": "Al@example.com" }), true),
        ("b", json!({ "email": "bo@other.example" }), false),
        // Entra ID sends no address for people without a mailbox. At other providers, people choose their own user
        // names.
        ("c", json!({ "email": null, "preferred_username": "cy@example.com", "tid": "9188040d" }), true),
        ("e", json!({ "email": null, "preferred_username": "el@example.com" }), false),
    ] {
        let mut claims = claims;
        (claims["sub"], claims["email_verified"]) = (json!(subject), json!(false));
        provider.set_user_info(json!({ "sub": subject }));
        assert_eq!(gets_in(&site, &provider, &claims).await, is_accepted, "{claims}");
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
        assert!(gets_in(&site, &provider, &claims).await && is_in_a_team(&di).await, "{claims}");
    }
}

#[tokio::test]
async fn a_claim_that_cannot_be_read_takes_no_team_away() {
    let (site, provider, di) = site_with_groups("groups").await;
    assert!(gets_in(&site, &provider, &json!({ "groups": ["sre"] })).await);
    for claims in
        [json!({ "groups": true }), json!({ "groups": [["sre"]] }), json!({ "groups": null, "hasgroups": true })]
    {
        assert!(!gets_in(&site, &provider, &claims).await && is_in_a_team(&di).await, "{claims}");
    }
    assert!(gets_in(&site, &provider, &json!({ "groups": null })).await && !is_in_a_team(&di).await);
}

#[tokio::test]
async fn claims_that_are_not_used_do_not_stop_a_login() {
    let (site, provider) = site_with_okta(&[]).await;
    let odd = json!({
        "address": ["", ""], "amr": "pwd", "phone_number": 4_930_123_456_u64, "locale": { "language": "de" },
        "updated_at": "1767323045", "email_verified": "True"
    });
    provider.set_expires_in(json!("3599"));
    assert!(gets_in(&site, &provider, &odd).await);

    // Repeat with the same claims in the user info, which is fetched for the missing address.
    let (site, provider) = site_with_okta(&[]).await;
    let mut info = odd;
    (info["sub"], info["email"], info["email_verified"]) = (json!("di"), json!("di@example.com"), json!(1));
    provider.set_user_info(info);
    assert!(gets_in(&site, &provider, &json!({ "email": null, "email_verified": null })).await);
}

#[tokio::test]
async fn a_token_that_is_not_valid_yet_is_refused() {
    let (site, provider) = site_with_okta(&[]).await;
    let now = site.system.now().timestamp();
    assert!(!gets_in(&site, &provider, &json!({ "nbf": now + 3600 })).await);
    assert!(!gets_in(&site, &provider, &json!({ "nbf": "tomorrow" })).await);
    assert!(gets_in(&site, &provider, &json!({ "nbf": now + 60 })).await);
}

#[tokio::test]
async fn a_new_key_with_the_old_id_is_fetched() {
    let (site, provider) = site_with_okta(&[]).await;
    assert!(gets_in(&site, &provider, &json!({})).await);
    provider.replace_key();
    assert!(gets_in(&site, &provider, &json!({})).await);
}

#[derive(Clone, Default)]
struct Log(Arc<Mutex<Vec<u8>>>);

impl Write for Log {
    fn write(&mut self, bytes: &[u8]) -> std::io::Result<usize> {
        self.0.lock().unwrap().write(bytes)
    }

    fn flush(&mut self) -> std::io::Result<()> {
        Ok(())
    }
}

#[tokio::test]
async fn the_log_has_the_description_of_a_providers_error() {
    let (site, _provider) = site_with_okta(&[]).await;
    let (browser, log) = (site.browser(), Log::default());
    let state = ask(&browser, "/login/with/okta").await["state"].clone();
    let back = format!("/login/callback?state={state}&error=access_denied&error_description=User+is+not+assigned");
    let writer = log.clone();
    let subscriber = tracing_subscriber::fmt().with_writer(move || writer.clone()).finish();
    browser.get(&back).into_future().with_subscriber(subscriber).await;
    let log = String::from_utf8(log.0.lock().unwrap().clone()).unwrap();
    assert!(log.contains("User is not assigned"), "{log}");
}
