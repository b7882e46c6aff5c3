//! Break-glass sessions, from start to review.

use axum::http::Method;
use chrono::TimeDelta;
use serde_json::json;

use super::acme::{Installation, acme, deployment, merged, one_approval, two_approvals};
use super::steps::{approve_and_confirm, open_request};
use crate::driver::Page;

const REASON: &str = "Checkout is down for everybody";

/// Creates Acme, and protects production with two policies and a freeze.
async fn frozen_acme() -> Installation {
    let acme = acme().await;
    let api = acme.create_api_project().await;
    let project_policy = merged(two_approvals(), json!({ "name": "Project gate", "scope": "project" }));
    acme.bind(one_approval(), json!({ "environment": "api/production" })).await;
    acme.bind(project_policy, json!({ "project": "api" })).await;
    acme.rest.post(&format!("/environments/{}/freeze", api.production), json!({ "reason": "Black Friday" })).await;
    acme
}

/// Starts a session for deployments to production, and returns the path of its page.
pub(super) async fn start_session(page: &Page) -> String {
    page.open("/break-glass").await;
    page.follow("Start break-glass").await;
    assert_eq!(page.heading().text(), "Start break-glass");
    page.fill("Reason", REASON);
    page.group("Project actions").check("Release Deploy");
    page.group("Environments").check("api/production");
    page.check("I understand");
    page.press("Start break-glass").await;
    page.assert_notice("You started break-glass.");
    page.path()
}

fn session_id(path: &str) -> &str {
    path.strip_prefix("/break-glass/").unwrap()
}

async fn assert_deployments_are_blocked(page: &Page) {
    assert_eq!(page.rest().call(Method::POST, "/requests", Some(deployment())).await.0, 422);
}

fn bar(page: &Page) -> Page {
    page.find("section[aria-label='Your break-glass session']")
}

#[tokio::test]
async fn a_session_visibly_bypasses_two_policies_and_a_freeze_and_others_end_and_review_it() {
    let acme = frozen_acme().await;
    let permissions = ["break_glass.revoke", "security.alerts", "audit.read"];
    acme.create("/org-roles", json!({ "name": "watch", "permissions": permissions })).await;
    let bo = acme.join_as("Bo", &["watch"], &[]).await;
    let ruth = acme.join_as("Ruth", &["auditor"], &[]).await;
    let owner = acme.owner().await;
    assert_deployments_are_blocked(&owner).await;

    let session = start_session(&owner).await;
    bar(&owner).assert_shows("Everything you do is logged.");
    owner.save_for_axe();
    // An auditor gets no alert, but sees the session on the home page.
    ruth.open("/").await;
    assert_eq!(ruth.card("Active break-glass").find("a").attribute("href"), session);

    let request = owner.rest().post("/requests", deployment()).await;
    assert_eq!(request["gate"], "bypassed");
    assert_eq!(request["state"], "approved");
    assert_eq!(request["basis"], "break_glass");
    let number = &request["number"];
    let request_page = format!("/approvals/{}", request["id"].as_str().unwrap());
    owner.open(&request_page).await;
    bar(&owner).assert_shown();
    owner.main().assert_shows("olivia let this request through with break-glass, without its approvals");
    owner.find("#bypassed").assert_shows(REASON);
    owner.main().assert_contains("One approval (version 1), Project gate (version 1)");
    owner.main().assert_contains("the freeze of production");
    let skipped = ["One approval (version 1)", "Project gate (version 1)", "Freeze of production: Black Friday"];
    assert_eq!(owner.find("#bypassed li").shown().texts(), skipped);
    owner.save_for_axe();

    // A member with security alerts was notified of the start and the bypass, and can end the session.
    bo.open("/notifications/alerts").await;
    bo.main().assert_shows("started break-glass for Deploy at api / production");
    bo.main().assert_shows("skipped One approval (version 1), Project gate (version 1)");
    bo.save_for_axe();
    bo.open(&session).await;
    bo.main().assert_shows(REASON);
    bo.find("#session-bypassed").assert_shows("Freeze of production: Black Friday");
    bar(&bo).assert_absent();
    assert_eq!(bo.find("#timeline").link(&format!("#{number}")).nth(0).attribute("href"), request_page);
    let question = bo.open_dialog("End this session…", "End this session?");
    question.assert_shows(&format!("#{number} Deploy api / production"));
    question.fill("Why", "It is fixed");
    question.press("End the session of").await;
    bo.assert_notice("Session ended.");

    // The unclaimed request loses its approval, and the holder can't review their own session.
    assert_deployments_are_blocked(&owner).await;
    owner.open(&request_page).await;
    bar(&owner).assert_absent();
    owner.main().assert_contains("its break-glass session ended");
    owner.find("#bypassed").assert_shows("no one has reviewed it yet");
    owner.open(&session).await;
    owner.button("Submit review").assert_absent();

    ruth.open("/break-glass").await;
    ruth.main().assert_shows("1 session needs a review.");
    let row = ruth.find("tr").containing("Checkout is down");
    row.assert_shows("One approval");
    row.assert_shows("Freeze of production");
    row.assert_shows("Needs review");
    ruth.save_for_axe();
    ruth.open(&session).await;
    ruth.main().assert_shows("By Bo");
    ruth.fill("Follow-up 1", "Page a second person");
    ruth.fill("Due", "2020-01-31");
    ruth.press("Submit review").await;
    for error in ["Say what happened", "Choose yes or no", "Choose an owner", "Must be today, "] {
        ruth.main().assert_shows(error);
    }
    ruth.fill("What happened", "A provider was down, and no one else was awake.");
    ruth.check("Yes, justified");
    assert_eq!(ruth.find("#follow-up-owners option").containing("Ruth").count(), 1);
    ruth.fill("Owner", "Ruth");
    let next_month = acme.site.system.now() + TimeDelta::days(30);
    ruth.fill("Due", &next_month.date_naive().to_string());
    ruth.press("Submit review").await;
    ruth.assert_notice("Review submitted.");
    ruth.main().assert_shows("Justified");
    ruth.press("Mark as done: Page a second person").await;
    ruth.assert_notice("The follow-up is done.");
    ruth.button("Mark as done").assert_absent();
    ruth.save_for_axe();
    ruth.open("/break-glass").await;
    row.assert_shows("Justified");
    ruth.open(&request_page).await;
    ruth.find("#bypassed").assert_shows("Justified Ruth reviewed the session");

    // The audit log groups the events under their session.
    ruth.open("/audit").await;
    ruth.group("Break-glass").nth(0).assert_shown();
    ruth.main().assert_contains("reviewed the session: it was justified");
    ruth.open(&format!("/audit?session={}", session_id(&session))).await;
    ruth.main().assert_contains("started break-glass for Deploy");
    ruth.save_for_axe();
}

#[tokio::test]
async fn the_start_form_shows_errors_beside_its_fields_and_keeps_the_input() {
    let acme = frozen_acme().await;
    let owner = acme.owner().await;
    owner.open("/break-glass/start").await;
    owner.fill("Reason", REASON);
    owner.press("Start break-glass").await;
    owner.main().assert_shows("Choose at least one action");
    owner.main().assert_shows("Confirm that you understand this");
    assert_eq!(owner.field("Reason").value(), REASON);
    owner.save_for_axe();
}

#[tokio::test]
async fn the_holder_ends_a_session_from_the_bar_and_can_have_only_one_at_a_time() {
    let acme = frozen_acme().await;
    let owner = acme.owner().await;
    start_session(&owner).await;
    owner.open("/break-glass/start").await;
    owner.main().assert_shows("You already have an active break-glass session. It ends in");
    owner.button("Start break-glass").assert_absent();
    owner.open("/break-glass").await;
    owner.main().link("Start break-glass").assert_absent();

    bar(&owner).follow("End now…").await;
    owner.card("End this session?").press("End session").await;
    owner.assert_notice("Session ended.");
    owner.main().assert_shows("No requests were let through");
    owner.main().assert_shows("Ended early");
    owner.main().assert_lacks("Ended by someone else");
    bar(&owner).assert_absent();
}

#[tokio::test]
async fn the_confirmation_for_ending_a_session_lists_the_approvals_that_will_expire() {
    let acme = frozen_acme().await;
    let owner = acme.owner().await;
    start_session(&owner).await;
    let request = open_request(&owner.rest(), deployment()).await;
    bar(&owner).follow("End now…").await;
    let question = owner.card("End this session?");
    question.assert_shows(&format!("#{} Deploy api / production", request.number));
    bar(&owner).assert_shown();
    owner.save_for_axe();
    question.follow("Keep session").await;
    bar(&owner).assert_shown();

    bar(&owner).follow("End now…").await;
    question.press("End session").await;
    owner.assert_notice("Session ended.");
    owner.open(&request.page).await;
    owner.main().assert_shows("Expired");
}

#[tokio::test]
async fn a_session_that_requires_approval_starts_when_it_is_approved() {
    let acme = frozen_acme().await;
    let two_keys = json!({ "name": "Two keys", "scope": "organization", "actions": ["break_glass.initiate"] });
    acme.bind(merged(one_approval(), two_keys), json!({ "organization": true })).await;
    let bo = acme.join("Bo").await;
    let owner = acme.owner().await;
    owner.open("/break-glass/start").await;
    owner.main().assert_shows("This needs approval by Two keys first");
    owner.fill("Reason", REASON);
    owner.group("Project actions").check("Release Deploy");
    owner.check("The whole organization");
    owner.check("I understand");
    owner.press("Request access").await;
    owner.assert_notice("The session starts once it's approved.");
    bar(&owner).assert_absent();
    let request = owner.path();
    owner.open("/break-glass").await;
    assert_eq!(owner.card("Waiting for approval").find("a").attribute("href"), request);

    bo.open(&request).await;
    bo.card("Requested session").assert_shows("30 minutes");
    approve_and_confirm(&bo).await;
    bo.main().assert_contains("Session started for 30 minutes.");
    owner.reload().await;
    owner.find("tr").containing("the organization").assert_shows("Active");
    bar(&owner).assert_shown();
}

#[tokio::test]
async fn an_organization_can_configure_its_session_limits() {
    let acme = acme().await;
    let owner = acme.owner().await;
    owner.open("/settings/organization").await;
    let limits = owner.card("Break-glass");
    limits.fill("Longest session (minutes)", "20");
    limits.press("Save limits").await;
    owner.main().assert_shows("Must be at least the shortest length");
    limits.fill("Longest session (minutes)", "45");
    limits.press("Save limits").await;
    owner.assert_notice("Break-glass limits saved.");
    owner.open("/break-glass/start").await;
    assert_eq!(owner.field("Duration").find("option").texts(), ["30 minutes", "45 minutes"]);
}

#[tokio::test]
async fn the_action_of_a_new_session_runs_in_three_clicks() {
    let acme = frozen_acme().await;
    let reasons = merged(one_approval(), json!({ "name": "Reasons", "conditions": { "requireReason": true } }));
    acme.bind(reasons, json!({ "environment": "api/production" })).await;
    let owner = acme.owner().await;
    let session = start_session(&owner).await;

    owner.main().follow("Deploy api / production").await;
    assert_eq!(owner.field("Reason").value(), REASON);
    let preview = owner.find("aside").named("Approvals required");
    preview.assert_shows("Your break-glass session skips 3 policies and a freeze.");
    owner.save_for_axe();
    owner.press("Open request").await;
    owner.card("Outcome").press("Start").await;
    owner.find("#request-head").assert_shows("Running");

    owner.open(&session).await;
    owner.main().assert_contains(session_id(&session));
    owner.main().follow("View in audit log").await;
    // The three bindings, the freeze and the session's start were the first requests.
    owner.main().assert_shows("#6 Deploy api / production");
    owner.open(&session).await;
    owner.main().follow("View request").await;
    owner.find("#request-head").assert_shows("Start break-glass for api / production");
}

#[tokio::test]
async fn holder_finds_a_waiting_request_and_adds_a_second_one_to_the_session() {
    let acme = frozen_acme().await;
    let (owner, bo) = (acme.owner().await, acme.join("Bo").await);
    let session = start_session(&owner).await;
    let for_next_window = |action: &str| merged(deployment(), json!({ "action": action, "notBefore": "next-window" }));
    owner.follow("Add to session…").await;
    owner.fill("Reason", "It needs a rollback");
    owner.check("I understand");
    owner.press("Add to session").await;
    owner.main().assert_shows("an action or a target that the session doesn't have yet");
    owner.group("Project actions").check("Rollback");
    owner.press("Add to session").await;
    owner.assert_notice("Your session is wider now");
    owner.main().assert_shows("widened their break-glass session");

    let rollback = bo.rest().post("/requests", for_next_window("rollback.execute")).await;
    let release = bo.rest().post("/requests", for_next_window("release.deploy")).await;
    owner.open(&session).await;
    owner.card("Waiting requests").assert_shows(&format!("#{}", rollback["number"]));
    owner.open(&format!("/approvals/{}", release["id"].as_str().unwrap())).await;
    owner.main().assert_shows(&format!("A rollback is also waiting #{}", rollback["number"]));

    let everywhere = merged(one_approval(), json!({ "name": "Everywhere", "scope": "organization" }));
    acme.bind(everywhere, json!({ "organization": true })).await;
    let staging = merged(deployment(), json!({ "target": { "project": "api", "environment": "staging" } }));
    let staging = bo.rest().post("/requests", staging).await;
    owner.open(&format!("/approvals/{}", staging["id"].as_str().unwrap())).await;
    owner.press("More actions").await;
    owner.follow("Use break-glass…").await;
    owner.fill("Reason", "Staging first");
    owner.check("I understand");
    owner.press(&format!("Let #{} through", staging["number"])).await;
    owner.assert_notice("You let");
    owner.open(&session).await;
    owner.main().assert_shows("api / staging");
}

#[tokio::test]
async fn outage_is_recorded_as_a_session_that_someone_else_reviews() {
    let acme = frozen_acme().await;
    let (owner, ruth) = (acme.owner().await, acme.join_as("Ruth", &["auditor"], &[]).await);
    owner.open("/break-glass").await;
    owner.follow("Record an outage…").await;
    owner.fill("Reason", REASON);
    owner.group("Project actions").check("Release Deploy");
    owner.group("Environments").check("api/production");
    owner.fill("First change", "2025-12-30T09:00");
    owner.fill("Last change", "2025-12-30T08:00");
    owner.press("Record it").await;
    owner.main().assert_shows("be before the start");
    owner.fill("Last change", "2025-12-30T09:30");
    owner.press("Record it").await;
    owner.assert_notice("Recorded.");
    owner.main().assert_shows("recorded later that Deploy ran in api / production without Countersign");
    bar(&owner).assert_absent();
    let listed = acme.rest.get("/break-glass-sessions?status=owing").await;
    assert!(listed["items"][0]["recordedLater"]["from"].as_str().unwrap().starts_with("2025-12-30"), "{listed}");
    ruth.open("/break-glass").await;
    ruth.main().assert_shows("Recorded later");
    ruth.open("/audit?resource=project:api&prominent=true").await;
    ruth.find(".hazard-story").assert_shows("30 Dec 2025, 09:00, for 30 minutes, recorded later, review due");
    ruth.open("/audit/report").await;
    ruth.find(".report-line").assert_shows("Recorded later: Deploy in api / production");
}

#[tokio::test]
async fn member_on_call_freezes_production_and_others_see_whom_to_call() {
    let acme = acme().await;
    let api = acme.create_api_project().await;
    acme.create("/org-roles", json!({ "name": "on-call", "permissions": ["break_glass.initiate"] })).await;
    let priya = acme.join_as("Priya", &["member", "on-call"], &[]).await;
    let bo = acme.join("Bo").await;
    assert_eq!(bo.try_open("/break-glass/start").await, 403);
    bo.main().assert_shows("or Priya to start a session.");
    bo.save_for_axe();
    bo.open("/break-glass").await;
    bo.main().assert_shows("or Priya to start a session.");

    priya.open("/requests/new").await;
    priya.field("Action").assert_contains("Release Deploy");
    priya.field("Action").assert_lacks("Environment Freeze");
    let scope = json!({ "environments": ["api/production"] });
    let session = json!({ "reason": REASON, "actions": ["environment.freeze"], "scope": scope, "minutes": 30, "understood": true });
    priya.rest().post("/break-glass-sessions", session).await;
    priya.open("/requests/new").await;
    priya.field("Action").assert_contains("Environment Freeze");
    priya.field("Action").assert_lacks("Project Delete");
    priya.open(&format!("/settings/environments/{}", api.production)).await;
    priya.card("Freeze").press("Freeze production").await;
    assert_deployments_are_blocked(&bo).await;
    priya.main().button("Unfreeze production").assert_absent();
}

#[tokio::test]
async fn approved_start_links_to_its_session() {
    let acme = acme().await;
    let bo = acme.join("Bo").await;
    let policy = json!({ "name": "Two keys", "scope": "organization", "actions": ["break_glass.initiate"] });
    acme.bind(policy, json!({ "organization": true })).await;
    let owner = acme.owner().await;
    let session = json!({ "reason": REASON, "actions": ["release.deploy"], "scope": { "organization": true }, "minutes": 30, "understood": true });
    let pending = owner.rest().post("/break-glass-sessions", session).await;
    let id = pending["request"].as_str().unwrap();
    bo.rest().post(&format!("/requests/{id}/reviews"), json!({ "verdict": "approve" })).await;

    owner.open(&format!("/approvals/{id}")).await;
    owner.main().assert_lacks("Once approved");
    owner.find("#outcome").follow("Open the session").await;
    assert_eq!(session_id(&owner.path()), owner.rest().get("/break-glass-sessions").await["items"][0]["id"]);
}

#[tokio::test]
async fn the_log_has_one_row_for_a_request_under_break_glass_and_its_band_says_the_verdict() {
    let acme = frozen_acme().await;
    let ruth = acme.join_as("Ruth", &["auditor"], &[]).await;
    let owner = acme.owner().await;
    let session = format!("/break-glass-sessions/{}", session_id(&start_session(&owner).await));
    let request = open_request(&owner.rest(), deployment()).await;
    acme.site.clock.advance(TimeDelta::minutes(14));
    owner.rest().post(&format!("{session}/revocation"), json!({ "reason": "Checkout is back" })).await;
    let review = json!({ "account": "Two approvers were online.", "justified": false });
    ruth.rest().post(&format!("{session}/review"), review).await;

    ruth.open("/audit").await;
    let band = ruth.find("#audit-events .hazard");
    let story =
        format!("“{REASON}” · 7 Jan 2026, 12:00, for 14 minutes, used 1 time, ended early, found not justified");
    assert_eq!(band.find(".hazard-story").text(), story);
    let rows = band.find("li.event").containing(&format!("#{} ", request.number));
    assert_eq!(rows.count(), 1);
    rows.assert_shows("skipped One approval (version 1)");
    band.assert_shows(REASON);
    band.assert_shows("ended the session after 14 minutes");
    ruth.save_for_axe();

    // A band says the same, whichever of its events are in view.
    ruth.open("/audit?kind=break_glass.bypassed").await;
    assert_eq!(band.find(".hazard-story").text(), story);
    ruth.open("/audit").await;

    // Without the session's start, the band still has its reason.
    acme.site.clock.advance(TimeDelta::hours(11) + TimeDelta::minutes(36));
    start_session(&owner).await;
    acme.site.clock.advance(TimeDelta::minutes(20));
    let next_day = open_request(&owner.rest(), deployment()).await;
    ruth.reload().await;
    band.containing(&format!("#{} ", next_day.number)).assert_shows(REASON);
}

#[tokio::test]
async fn refused_late_claim_stays_in_the_row_of_its_request() {
    let acme = frozen_acme().await;
    let owner = acme.owner().await;
    start_session(&owner).await;
    let request = owner.rest().post("/requests", deployment()).await;
    acme.site.clock.advance(TimeDelta::minutes(31));
    let claim = json!({ "payloadDigest": request["payload"]["digest"] });
    let path = format!("/requests/{}/claim", request["id"].as_str().unwrap());
    assert!(owner.rest().call(Method::POST, &path, Some(claim)).await.0 >= 400);

    owner.open("/audit").await;
    let rows = owner.find("li.event").containing(&format!("#{} ", request["number"]));
    assert_eq!(rows.count(), 1);
    rows.assert_shows("couldn't run the request");
    rows.assert_shows("skipped One approval (version 1)");
}

#[tokio::test]
async fn text_of_a_review_stays_if_someone_else_submits_theirs_first() {
    let acme = frozen_acme().await;
    let ruth = acme.join_as("Ruth", &["auditor"], &[]).await;
    let sam = acme.join_as("Sam", &["auditor"], &[]).await;
    let owner = acme.owner().await;
    let page = start_session(&owner).await;
    let session = format!("/break-glass-sessions/{}", session_id(&page));
    owner.rest().post(&format!("{session}/revocation"), json!({})).await;

    ruth.open(&page).await;
    ruth.fill("What happened", "I have typed a lot.");
    ruth.check("No, not justified");
    sam.rest().post(&format!("{session}/review"), json!({ "account": "Fine.", "justified": true })).await;
    ruth.press("Submit review").await;
    ruth.main().assert_shows("Someone else submitted the review first");
    assert_eq!(ruth.field("Your text").value(), "I have typed a lot.");
    ruth.save_for_axe();
}
