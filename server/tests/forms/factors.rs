//! Authenticator apps and recovery codes: enrollment, login and step-up confirmation.

use chrono::TimeDelta;
use serde_json::json;

use super::acme::{Installation, OWNER_EMAIL, acme, deployment, merged, one_approval};
use super::login::{log_in, log_out};
use super::steps::open_request;
use crate::driver::Page;
use crate::site::PASSWORD;
use crate::site::codes::totp_code;

struct AuthenticatorApp {
    key: String,
    recovery_codes: Vec<String>,
}

/// Advances the clock to the app's next code, because each works once.
fn next_code(acme: &Installation, key: &str) -> String {
    acme.site.clock.advance(TimeDelta::seconds(30));
    totp_code(key, acme.site.system.now())
}

/// Adds an app from a page that offers it.
async fn add_app(acme: &Installation, page: &Page) -> AuthenticatorApp {
    page.follow("Add authenticator app").await;
    assert_eq!(page.heading().text(), "Add authenticator app");
    let key = page.find("code.secret").text().replace(' ', "");
    page.fill("Code", &next_code(acme, &key));
    page.fill("Name", "Phone");
    page.press("Add app").await;
    AuthenticatorApp { key, recovery_codes: save_recovery_codes(page).await }
}

async fn save_recovery_codes(page: &Page) -> Vec<String> {
    assert_eq!(page.heading().text(), "Your recovery codes");
    let codes: Vec<_> = page.find("pre.secret").text().split(' ').map(str::to_owned).collect();
    assert_eq!(codes.len(), 10);
    page.follow("I've saved my codes").await;
    codes
}

async fn enter_owners_password(page: &Page) {
    log_in(page, OWNER_EMAIL, PASSWORD).await;
    assert_eq!(page.heading().text(), "Confirm it's you");
}

async fn enter_code(page: &Page, code: &str) {
    page.fill("Code", code);
    page.press("Continue").await;
}

/// Returns a new browser. A recovery code works for login, but doesn't count as step-up confirmation.
async fn logged_in_with_recovery_code(acme: &Installation, email: &str, app: &AuthenticatorApp) -> Page {
    let page = acme.visitor();
    page.rest().post("/session", json!({ "email": email, "password": PASSWORD, "code": app.recovery_codes[0] })).await;
    page
}

#[tokio::test]
async fn a_member_with_an_authenticator_app_logs_in_with_a_code_or_a_recovery_code() {
    let acme = acme().await;
    let owner = acme.owner().await;
    owner.open("/account").await;
    owner.save_for_axe();
    owner.follow("Add authenticator app").await;
    owner.find("[role=img]").named("QR code for your authenticator app").assert_shown();
    owner.save_for_axe();
    owner.fill("Code", "123");
    owner.press("Add app").await;
    owner.field("Code").assert_described("newest code");
    owner.open("/account").await;
    let app = add_app(&acme, &owner).await;
    owner.open("/account").await;
    owner.card("Second factor").assert_shows("You have 10 recovery codes left.");
    owner.save_for_axe();

    let page = acme.visitor();
    page.open("/login?next=%2Faudit").await;
    enter_owners_password(&page).await;
    page.save_for_axe();
    enter_code(&page, "123456").await;
    page.field("Code").assert_described("newest code");
    enter_code(&page, &next_code(&acme, &app.key)).await;
    assert_eq!(page.heading().text(), "Audit");

    log_out(&page).await;
    assert_eq!(page.path(), "/login");
    enter_owners_password(&page).await;
    enter_code(&page, &app.recovery_codes[0]).await;
    page.button("Account of").assert_shown();
    page.open("/audit").await;
    page.main().assert_contains("used a recovery code (9 codes left)");
    page.main().assert_contains("added the authenticator app Phone");
}

#[tokio::test]
async fn a_second_factor_is_renamed_and_removed() {
    let acme = acme().await;
    let owner = acme.owner().await;
    owner.open("/account").await;
    add_app(&acme, &owner).await;
    owner.open("/account").await;
    let dialog = owner.open_dialog("Rename Phone", "Rename Phone");
    dialog.fill("Name", "Old phone");
    dialog.press("Rename").await;

    owner.open_dialog("Remove Old phone", "Remove Old phone?").press("Remove").await;
    owner.assert_notice("Second factor removed.");
    owner.button("Remove Old phone").assert_absent();
}

#[tokio::test]
async fn a_member_confirms_their_identity_and_replaces_their_recovery_codes() {
    let acme = acme().await;
    let owner = acme.owner().await;
    let card = owner.card("Second factor");
    acme.site.clock.advance(TimeDelta::hours(1));
    owner.open("/account").await;
    card.link("Add authenticator app").assert_absent();
    card.fill("Current password", PASSWORD);
    card.press("Confirm").await;
    let app = add_app(&acme, &owner).await;

    acme.site.clock.advance(TimeDelta::hours(1));
    owner.open("/account").await;
    card.button("Create new recovery codes…").assert_absent();
    card.fill("Code", &next_code(&acme, &app.key));
    card.press("Confirm").await;
    card.open_dialog("Create new recovery codes…", "Create new recovery codes?").press("Create recovery codes").await;
    let new_codes = save_recovery_codes(&owner).await;

    log_out(&owner).await;
    enter_owners_password(&owner).await;
    enter_code(&owner, &app.recovery_codes[0]).await;
    assert_eq!(owner.field("Code").attribute("aria-invalid"), "true");
    enter_code(&owner, &new_codes[0]).await;
    owner.button("Account of").assert_shown();
}

#[tokio::test]
async fn an_approval_is_confirmed_with_a_code_in_the_same_form() {
    let acme = acme().await;
    acme.protect_production(merged(one_approval(), json!({ "name": "Confirmed", "requireStepUp": true }))).await;
    let first = open_request(&acme.rest, deployment()).await;
    let bo = acme.join("Bo").await;
    bo.open("/account").await;
    let app = add_app(&acme, &bo).await;

    let desk = logged_in_with_recovery_code(&acme, "bo@acme.example", &app).await;
    let review = desk.card("Your review");
    desk.open(&first.page).await;
    desk.save_for_axe();
    review.press("Approve #").await;
    desk.main().assert_shows("Confirm this with a passkey, or a code from your authenticator app.");
    desk.fill("Code", &next_code(&acme, &app.key));
    review.press("Approve #").await;
    desk.assert_notice(&format!("You approved #{}", first.number));
    let approved = acme.rest.get(&format!("/requests/{}", first.id)).await;
    assert_eq!(approved["reviews"].as_array().unwrap().len(), 1);
    assert_eq!(approved["reviews"][0]["confirmed"], "code");

    // The confirmation stays valid for a few minutes.
    let second = open_request(&acme.rest, deployment()).await;
    desk.open(&second.page).await;
    desk.field("Code").assert_absent();
    review.press("Approve #").await;
    desk.assert_notice(&format!("You approved #{}", second.number));
}

#[tokio::test]
async fn starting_break_glass_needs_a_second_factor_if_the_organization_requires_it() {
    let acme = acme().await;
    acme.create_api_project().await;
    let owner = acme.owner().await;
    owner.open("/settings/organization").await;
    owner.check("Members must confirm");
    owner.press("Save limits").await;
    owner.assert_notice("Break-glass limits saved.");
    owner.open("/break-glass/start").await;
    owner.main().assert_shows("You must confirm this with a passkey or a code.");
    owner.save_for_axe();
    owner.open("/account").await;
    let app = add_app(&acme, &owner).await;

    let desk = logged_in_with_recovery_code(&acme, OWNER_EMAIL, &app).await;
    desk.open("/break-glass/start").await;
    desk.fill("Reason", "Checkout is down");
    desk.group("Project actions").check("Release Deploy");
    desk.group("Environments").check("api/production");
    desk.check("I understand");
    desk.fill("Code", &next_code(&acme, &app.key));
    desk.press("Start break-glass").await;
    desk.assert_notice("You started break-glass.");
}

#[tokio::test]
async fn an_organization_can_require_a_second_factor_of_its_members() {
    let acme = acme().await;
    let bo = acme.join("Bo").await;
    let owner = acme.owner().await;
    owner.open("/settings/organization").await;
    owner.check("Members need a passkey");
    owner.press("Save organization").await;
    assert_eq!(owner.heading().text(), "Add a second factor");
    for page in [owner, bo] {
        page.open("/approvals").await;
        assert_eq!(page.heading().text(), "Add a second factor");
        page.save_for_axe();
        add_app(&acme, &page).await;
        page.open("/approvals").await;
        assert_eq!(page.heading().text(), "Approvals");
    }
}

#[tokio::test]
async fn a_slow_member_confirms_their_identity_and_adds_the_app_with_the_same_key() {
    let acme = acme().await;
    let owner = acme.owner().await;
    owner.open("/account/authenticator").await;
    let key = owner.find("code.secret").text().replace(' ', "");

    acme.site.clock.advance(TimeDelta::minutes(20));
    owner.fill("Code", &next_code(&acme, &key));
    owner.press("Add app").await;
    owner.find("code.secret").assert_absent();
    owner.save_for_axe();
    owner.fill("Current password", PASSWORD);
    owner.press("Confirm").await;

    assert_eq!(owner.find("code.secret").text().replace(' ', ""), key);
    owner.fill("Code", &next_code(&acme, &key));
    owner.press("Add app").await;
    save_recovery_codes(&owner).await;
}
