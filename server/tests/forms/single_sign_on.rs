//! Single sign-on, group mapping and SCIM, with a mock provider.

use std::collections::BTreeMap;

use axum::http::Method;
use axum_test::TestServer;
use serde_json::{Value, json};

use super::acme::{Installation, OWNER_EMAIL, acme_with, merged};
use super::login::log_out;
use crate::driver::Page;
use crate::single_sign_on::provider::Provider;

const SETTINGS_PAGE: &str = "/settings/single-sign-on";

pub(super) fn provider_flags(provider: &Provider) -> Vec<&str> {
    let flags = [
        ["--oidc-issuer", &provider.issuer],
        ["--oidc-name", "Acme ID"],
        ["--oidc-client-id", "countersign"],
        ["--oidc-client-secret", "secret"],
        ["--oidc-group-claim", "groups"],
        ["--oidc-networks", "127.0.0.0/8"],
    ];
    flags.as_flattened().to_vec()
}

async fn acme_with_provider() -> (Installation, Provider) {
    let provider = Provider::start().await;
    (acme_with(&provider_flags(&provider)).await, provider)
}

/// Logs in through the provider in a new browser. The login can fail.
pub(super) async fn log_in_at(acme: &Installation, provider: &Provider, email: &str) -> Page {
    let page = acme.visitor();
    page.open("/login").await;
    page.follow("Continue with Acme ID").await;
    authorize(acme, provider, &page, &json!({ "sub": email, "name": email, "email": email })).await;
    page
}

/// Logs in at the provider that the page was sent to, and returns to the site.
async fn authorize(acme: &Installation, provider: &Provider, page: &Page, account: &Value) {
    let query: BTreeMap<_, _> = page.url().query_pairs().into_owned().collect();
    let now = acme.site.system.now().timestamp();
    let claims = json!({
        "iss": provider.issuer, "aud": "countersign", "nonce": query["nonce"], "iat": now, "exp": now + 300,
        "email_verified": true, "groups": [],
    });
    let code = provider.issue_code(&merged(claims, account.clone()), &query["code_challenge"]);
    page.open(&format!("{}?code={code}&state={}", query["redirect_uri"], query["state"])).await;
}

struct ScimClient(TestServer);

impl ScimClient {
    async fn connect(acme: &Installation, owner: &Page) -> Self {
        owner.open(SETTINGS_PAGE).await;
        owner.press("Create SCIM token").await;
        Self::with_displayed_token(acme, owner)
    }

    fn with_displayed_token(acme: &Installation, owner: &Page) -> Self {
        let token = owner.card("Your SCIM token").find("code.secret").nth(0).text();
        let mut client = acme.site.browser();
        client.add_header("authorization", format!("Bearer {token}"));
        Self(client)
    }

    async fn send(&self, method: Method, path: &str, body: Value) -> Value {
        let response = self.0.method(method, &format!("/scim/v2{path}")).json(&body).await;
        response.assert_status_success();
        response.json()
    }

    async fn list_groups(&self) -> Value {
        self.0.get("/scim/v2/Groups").await.json()
    }
}

/// Adds Kim and Kimberly, and lets the provider report that they're one person. Returns the SCIM user's path.
async fn create_duplicate(acme: &Installation, scim: &ScimClient) -> String {
    acme.join("Kim").await;
    acme.join("Kimberly").await;
    let user = scim.send(Method::POST, "/Users", json!({ "userName": "kim@acme.example" })).await;
    let path = format!("/Users/{}", user["id"].as_str().unwrap());
    scim.send(Method::PUT, &path, json!({ "userName": "kimberly@acme.example" })).await;
    path
}

#[tokio::test]
async fn people_join_through_a_provider_whose_groups_map_to_teams() {
    let (acme, provider) = acme_with_provider().await;
    acme.create("/teams", json!({ "name": "SRE" })).await;
    acme.create("/org-roles", json!({ "name": "tech-lead", "permissions": [] })).await;
    let account = json!({ "sub": "fi", "name": "Fi", "email": "fi@acme.example", "groups": ["sre"] });

    // No rule lets Fi in yet.
    let fi = acme.visitor();
    fi.open("/settings/members").await;
    assert_eq!(fi.path(), "/login?next=%2Fsettings%2Fmembers");
    fi.save_for_axe();
    fi.follow("Continue with Acme ID").await;
    authorize(&acme, &provider, &fi, &account).await;
    fi.find("[role=alert]").assert_shows("No organization here has fi@acme.example as an active member.");
    assert_eq!(fi.path(), "/login?next=%2Fsettings%2Fmembers");

    let owner = acme.owner().await;
    owner.open(SETTINGS_PAGE).await;
    owner.save_for_axe();
    owner.fill("Email domain", "acme.example");
    owner.press("Add rule").await;
    owner.assert_notice("Rule added.");
    let mapping = owner.card("Map a group");
    mapping.fill("Group", "sre");
    mapping.group("Teams").check("SRE");
    mapping.press("Save group").await;
    owner.assert_notice("The group sre was saved.");
    owner.save_for_axe();

    fi.follow("Continue with Acme ID").await;
    authorize(&acme, &provider, &fi, &account).await;
    assert_eq!(fi.path(), "/settings/members");
    fi.main().find("tr").containing("fi@acme.example").assert_shows("SRE");

    // The change is previewed before it's applied.
    mapping.fill("Group", "sre");
    mapping.group("Teams").check("SRE");
    mapping.group("Org roles").check("tech-lead");
    mapping.press("Save group").await;
    owner.find("[role=status][autofocus]").assert_shows("This change will update 1 member");
    owner.main().assert_lacks("Fix 1 field");
    owner.main().assert_lacks("Couldn't submit this form");
    owner.main().assert_shows("Fi: gets the org role tech-lead.");
    owner.save_for_axe();
    mapping.check("Make this change");
    mapping.press("Save group").await;
    owner.assert_notice("The group sre was saved.");

    owner.open("/settings/members").await;
    owner.follow("Fi").await;
    owner.main().assert_shows("Acme ID manages SRE, tech-lead.");
    owner.group("Org roles").field("tech-lead").assert_absent();
    owner.save_for_axe();

    fi.open("/account").await;
    fi.card("Single sign-on").assert_shows("fi@acme.example");
    fi.main().assert_lacks("Current password");
    fi.save_for_axe();
    log_out(&fi).await;
    fi.save_for_axe();
    fi.follow("Log out of Acme ID").await;
    assert!(fi.url().as_str().starts_with(&format!("{}/logout", provider.issuer)), "{fi}");
}

#[tokio::test]
async fn an_owner_removes_a_rule_for_joining_and_a_group() {
    let (acme, _provider) = acme_with_provider().await;
    acme.create("/teams", json!({ "name": "SRE" })).await;
    let owner = acme.owner().await;
    let rules = json!({
        "joining": [{ "domain": "acme.example", "orgRole": "member" }],
        "groups": [{ "group": "sre", "teams": ["SRE"] }],
    });
    owner.rest().put("/single-sign-on", rules).await;
    owner.open(SETTINGS_PAGE).await;
    owner.press("Remove the rule for Everyone from acme.example").await;
    owner.assert_notice("Rule removed.");
    owner.press("Remove the group sre").await;
    owner.assert_notice("The group was removed.");

    let rules = owner.rest().get("/single-sign-on").await;
    assert_eq!(rules["joining"], json!([]));
    assert_eq!(rules["groups"], json!([]));
}

#[tokio::test]
async fn a_member_links_their_own_account_but_not_another_members() {
    let (acme, provider) = acme_with_provider().await;
    let ana = acme.join("Ana").await;
    let card = ana.card("Single sign-on");
    ana.open("/account").await;
    card.follow("Link your account").await;
    authorize(&acme, &provider, &ana, &json!({ "sub": "olivia", "name": "Olivia", "email": OWNER_EMAIL })).await;
    card.find("[role=alert]").assert_shows("This Acme ID account belongs to another member.");
    ana.save_for_axe();

    let account = json!({ "sub": "ana", "name": "Ana", "email": "ana.lopez@acme.example" });
    card.follow("Link your account").await;
    authorize(&acme, &provider, &ana, &account).await;
    ana.assert_notice("Your Acme ID account is linked.");
    card.assert_shows("ana.lopez@acme.example");

    let later = acme.visitor();
    later.open("/account").await;
    later.follow("Continue with Acme ID").await;
    authorize(&acme, &provider, &later, &account).await;
    later.card("Profile").assert_shows("ana@acme.example");
}

#[tokio::test]
async fn an_admin_chooses_which_of_two_duplicate_members_to_keep() {
    let (acme, _provider) = acme_with_provider().await;
    let owner = acme.owner().await;
    let scim = ScimClient::connect(&acme, &owner).await;
    create_duplicate(&acme, &scim).await;
    owner.open("/settings/members").await;
    assert_eq!(owner.find("tr").containing("Kimberly").find(".badge").texts(), ["Deactivated", "Duplicate"]);
    owner.follow("Kimberly").await;
    owner.card("Duplicate member").assert_shows("in the place of kim@acme.example");
    owner.save_for_axe();
    owner.press("Keep this member").await;
    owner.assert_notice("You kept Kimberly.");
    owner.main().assert_lacks("Duplicate member");
}

#[tokio::test]
async fn an_admin_marks_two_duplicate_members_as_different_people() {
    let (acme, _provider) = acme_with_provider().await;
    let owner = acme.owner().await;
    let scim = ScimClient::connect(&acme, &owner).await;
    let user = create_duplicate(&acme, &scim).await;
    owner.open("/settings/members").await;
    owner.follow("Kimberly").await;
    owner.press("Mark as different people").await;
    owner.assert_notice("Your provider still knows both members by kimberly@acme.example.");

    scim.send(Method::PUT, &user, json!({ "userName": "kim@acme.example" })).await;
    owner.press("Mark as different people").await;
    owner.assert_notice("Kimberly is no longer a duplicate.");
    owner.main().assert_lacks("Duplicate member");
}

#[tokio::test]
async fn an_owner_turns_scim_on_replaces_its_token_and_turns_it_off() {
    let (acme, _provider) = acme_with_provider().await;
    let owner = acme.owner().await;
    let first = ScimClient::connect(&acme, &owner).await;
    owner.save_for_axe();
    first.send(Method::POST, "/Groups", json!({ "displayName": "Platform engineers" })).await;
    owner.open(SETTINGS_PAGE).await;
    owner.card("Sync people from Acme ID").assert_shows("Platform engineers");
    owner.main().assert_lacks("csn_");

    owner.open_dialog("Replace token…", "Replace the SCIM token?").press("Replace token").await;
    owner.assert_notice("SCIM token created.");
    let second = ScimClient::with_displayed_token(&acme, &owner);
    assert_eq!(first.list_groups().await["status"], "401");
    assert_eq!(second.list_groups().await["totalResults"], 1);

    owner.open_dialog("Turn off SCIM…", "Turn off SCIM?").press("Turn off SCIM").await;
    owner.assert_notice("SCIM is off.");
    assert_eq!(second.list_groups().await["status"], "401");
}
