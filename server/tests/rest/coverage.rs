//! Calls every operation in the OpenAPI document without authentication, without permission, from another organization,
//! and with an unknown field.

use axum::http::Method;
use governance::delivery::pipelines::RunClaims;
use governance::wire::directory::{InvitationBody, TokenBody};
use serde_json::{Value, json};
use service::accounts::invitations;
use service::service_accounts::job;
use service::{Caller, tokens};
use uuid::Uuid;

use crate::rest::api::{Api, ApiResponse, TestAuth, api, id};
use crate::rest::examples::{deployment, simple_policy};
use crate::rest::openapi::operations;

/// The ID of one resource of each kind in an organization, keyed by the first path segment.
struct SampleResources(Vec<(&'static str, String)>);

impl SampleResources {
    /// Creates one resource of each kind in the owner's organization.
    async fn create(api: &Api, caller: &Caller, owner: &TestAuth) -> Self {
        let system = &api.world.system;
        let invitation =
            InvitationBody { email: format!("{}@example.com", Uuid::now_v7().simple()), ..Default::default() };
        let invitation = invitations::create(system, caller, invitation, None).await.unwrap().invitation.id;
        let token = TokenBody { name: "ci".into(), scopes: vec!["requests.read".into()], expires_in_days: None };
        let token = tokens::issue(system, caller, token, None).await.unwrap().token.id;
        let project = json!({ "slug": "shop", "name": "Shop" });
        let project = id(&api.post(owner, "/projects", project).await.expect(201));
        let cluster = id(&api.post(owner, "/clusters", json!({ "slug": "ap-1", "name": "AP" })).await.expect(201));
        let environment = json!({ "project": "shop", "name": "production" });
        let environment = id(&api.post(owner, "/environments", environment).await.expect(201));
        let team = id(&api.post(owner, "/teams", json!({ "name": "shop" })).await.expect(201));
        let role =
            id(&api.post(owner, "/org-roles", json!({ "name": "shopper", "permissions": [] })).await.expect(201));
        let policy = id(&api.post(owner, "/approval-policies", simple_policy("Shop")).await.expect(201));
        let binding = json!({ "policy": policy, "environment": "shop/production" });
        let binding = id(&api.post(owner, "/policy-bindings", binding).await.expect(201));
        let mut request = deployment();
        request["target"]["project"] = json!("shop");
        let request = id(&api.post(owner, "/requests", request).await.expect(201));
        let (session, follow_up) = create_reviewed_session(api, caller, owner).await;
        let webhook = id(&api.post(owner, "/webhooks", webhook_body()).await.expect(201)["webhook"]);
        let delivery = id(&api.post(owner, &format!("/webhooks/{webhook}/test"), json!({})).await.expect(202));
        let account = json!({ "name": "robot", "scopes": ["requests.open"] });
        let account = id(&api.post(owner, "/service-accounts", account).await.expect(201));
        let executor = json!({ "cluster": "ap-1", "url": "https://deploy.example.com/" });
        let executor = id(&api.post(owner, "/executors", executor).await.expect(201)["executor"]);
        // Clients choose action keys, so two organizations could share one. A random key avoids that.
        let action = format!("shop.{}", Uuid::now_v7().simple());
        api.post(owner, "/actions", json!({ "key": action })).await.expect(201);
        let email = format!("delegate-{}@example.com", Uuid::now_v7().simple());
        let delegate = api.world.join(caller, &email, &["member"]).await.member;
        let delegation = json!({ "delegate": delegate, "firstDay": "2026-01-07", "lastDay": "2026-01-09" });
        let delegation = id(&api.post(owner, "/delegations", delegation).await.expect(201));
        let schedule = id(&api.post(owner, "/schedules", schedule_body("Shop")).await.expect(201));
        let code_host_id = code_host_id(api, caller, owner, &account).await;
        Self(vec![
            ("code-host-ids", code_host_id),
            ("schedules", schedule),
            ("delegations", delegation),
            ("executors", executor),
            ("actions", action),
            ("requests", request),
            ("approval-policies", policy),
            ("policy-bindings", binding),
            ("projects", project),
            ("environments", environment),
            ("clusters", cluster),
            ("members", caller.member.to_string()),
            ("teams", team),
            ("org-roles", role),
            ("tokens", token.to_string()),
            ("invitations", invitation.to_string()),
            ("break-glass-sessions", session),
            ("break-glass-follow-ups", follow_up),
            ("webhooks", webhook),
            ("webhook-deliveries", delivery),
            ("service-accounts", account),
        ])
    }

    /// Fills a path's placeholders with the ID of the matching resource.
    fn fill_path(&self, path: &str) -> String {
        let path = &path.replace("{version}", "1");
        let noun = path.trim_start_matches('/').split('/').next().unwrap();
        match self.0.iter().find(|(kind, _)| *kind == noun) {
            Some((_, id)) => path.replace("{id}", id).replace("{key}", id),
            None => path.replace("{secret}", "unknown").replace("{key}", "unknown"),
        }
    }
}

/// Returns a valid body for the operation. Every new operation with a body needs an entry here.
fn example_body(method: &str, path: &str) -> Option<Value> {
    Some(match (method, path) {
        ("POST", "/requests") => deployment(),
        ("POST", "/empty-plans") => json!({ "action": "release.deploy", "target": deployment()["target"] }),
        ("POST", "/requests/{id}/reviews") => json!({ "verdict": "approve" }),
        ("POST", "/requests/{id}/comments") => json!({ "comment": "Why now?" }),
        ("POST", "/requests/{id}/asks") => json!({ "approver": Uuid::now_v7() }),
        ("POST", "/requests/{id}/cancellation") => json!({ "comment": "Not needed" }),
        ("POST", "/requests/{id}/bypass") => json!({ "allowOlder": false }),
        ("POST", "/requests/{id}/claim") => json!({ "payloadDigest": format!("sha256:{}", "0".repeat(64)) }),
        ("POST", "/requests/{id}/result") => json!({ "claimId": Uuid::now_v7(), "status": "failed" }),
        ("POST", "/approval-policies") => simple_policy("New"),
        ("POST", "/approval-policies/{id}/versions") => json!({ "policy": simple_policy("New") }),
        ("POST", "/approval-policies/{id}/versions/{version}/restoration") => json!({ "reason": "It was better" }),
        ("POST", "/approval-policies/{id}/comparison") => simple_policy("New"),
        ("POST", "/approval-policies/{id}/replay") => json!({ "days": 7 }),
        ("POST", "/replays") => {
            json!({ "policy": simple_policy("New"), "places": [{ "environment": "shop/production" }] })
        }
        ("POST" | "PUT", "/schedules" | "/schedules/{id}" | "/schedules/replay") => schedule_body("New"),
        ("POST", "/project-imports") => json!({ "list": "project\nimported" }),
        ("POST", "/schedules/import") => json!({ "calendar": "BEGIN:VCALENDAR" }),
        ("POST", "/notifications/read") => json!({ "all": true }),
        ("PUT", "/notification-preferences") => json!({ "kinds": ["waiting"] }),
        ("POST", "/simulations") => simulation_body(),
        ("POST", "/policy-bindings") => json!({ "policy": Uuid::now_v7(), "organization": true }),
        (_, "/policy-set" | "/policy-set/plan") => json!({ "policies": [], "bindings": [] }),
        ("PATCH", "/policy-bindings/{id}") => json!({ "mode": "observe" }),
        (_, "/projects" | "/projects/{id}") => json!({ "slug": "new", "name": "New" }),
        (_, "/environments" | "/environments/{id}") => json!({ "project": "shop", "name": "new" }),
        ("POST", "/environments/{id}/freeze") => json!({ "reason": "Incident" }),
        (_, "/clusters" | "/clusters/{id}") => json!({ "slug": "new", "name": "New" }),
        (_, "/projects/{id}/access" | "/clusters/{id}/access") => json!({ "mode": "open", "grants": [] }),
        ("PATCH", "/clusters/{id}/gate") => json!({ "mode": "observe" }),
        ("POST", "/clusters/{id}/gate/connection") => json!({ "gateUrl": "https://countersign.example" }),
        ("POST", "/members/{id}/erasure") => json!({ "memberName": "Gus", "reason": "They asked for it" }),
        ("PUT", "/message-settings") => json!({ "showChanges": false }),
        ("PUT", "/retention") => json!({ "payloadMonths": 12 }),
        ("PATCH", "/members/{id}") => json!({ "name": "Another" }),
        (_, "/teams" | "/teams/{id}") => json!({ "name": "new" }),
        ("POST", "/delegations") => json!({ "delegate": "Bo", "firstDay": "2026-01-07", "lastDay": "2026-01-09" }),
        (_, "/org-roles" | "/org-roles/{id}") => json!({ "name": "new", "permissions": [] }),
        ("PUT", "/organization") => {
            json!({ "name": "New", "timezone": "UTC", "requestTtlHours": 24, "approvalTtlHours": 24 })
        }
        ("POST", "/single-sign-on/scim") => json!({ "orgRole": "member" }),
        ("PUT", "/single-sign-on") => json!({ "joining": [], "groups": [] }),
        ("POST", "/break-glass-sessions") => session_body(),
        ("POST", "/break-glass-sessions/{id}/additions") => {
            json!({ "reason": "A second service", "actions": ["cluster.restart"], "understood": true })
        }
        ("POST", "/break-glass-records") => json!({
            "reason": "An outage", "actions": ["release.deploy"], "scope": { "organization": true },
            "from": "2026-01-07T09:00", "until": "2026-01-07T09:30"
        }),
        ("POST", "/break-glass-sessions/{id}/revocation") => json!({ "reason": "It is fixed" }),
        ("POST", "/break-glass-sessions/{id}/review") => json!({ "account": "The disk was full", "justified": true }),
        ("PUT", "/break-glass-limits") => json!({
            "shortestMinutes": 30, "longestMinutes": 240, "pauseMinutes": 0, "sessionsAMonth": 3, "reviewDays": 7,
            "reviewBlocks": false
        }),
        ("POST", "/alerts/read") => json!({ "until": 1 }),
        (_, "/webhooks" | "/webhooks/{id}") => webhook_body(),
        ("POST", "/webhooks/{id}/secret" | "/tokens/{id}/secret") => json!({ "keepPreviousHours": 1 }),
        ("POST", "/actions") => json!({ "key": "shop.open" }),
        ("PUT", "/actions/{key}") => json!({ "risk": "medium" }),
        ("POST", "/executors") => json!({ "project": "shop", "url": "https://deploy.example.com/" }),
        ("PUT", "/executors/{id}") => {
            let actions = ["release.deploy"];
            json!({ "url": "https://deploy.example.com/", "actions": actions, "timeLimitMinutes": 30, "enabled": true })
        }
        ("POST", "/executors/{id}/secret") => json!({ "keepPreviousHours": 1 }),
        ("POST", "/execution-callbacks/{secret}") => json!({ "status": "running" }),
        ("POST", "/tokens") => json!({ "name": "new", "scopes": ["requests.read"] }),
        (_, "/service-accounts" | "/service-accounts/{id}") => json!({ "name": "new", "scopes": ["requests.read"] }),
        ("POST", "/service-accounts/{id}/tokens") => json!({ "name": "new" }),
        ("POST", "/service-accounts/{id}/pipelines") => json!({ "host": "github", "repository": "acme/shop" }),
        ("PUT", "/code-host-tokens") => json!({ "issuer": "https://untrusted.example", "secret": "x" }),
        ("PUT", "/code-host-names") => json!({ "github": "octocat" }),
        ("POST", "/session/pipeline") => json!({ "idToken": "x" }),
        ("POST", "/confirmations") => json!({ "ids": ["01a2e997-0000-7000-8000-000000000000"] }),
        ("POST", "/invitations") => json!({ "email": "gus@example.com" }),
        ("POST", "/invitations/{secret}/acceptance") => json!({ "name": "Gus", "password": "correct horse" }),
        ("POST", "/session") => json!({ "email": "gus@example.com", "password": "correct horse" }),
        ("POST", "/session/command") => json!({ "code": "x", "verifier": "y" }),
        ("POST", "/session/confirmation") => json!({ "code": "081804" }),
        _ => return None,
    })
}

/// Signs in a job of the service account. Returns the ID of the record stored for its repository's owner.
async fn code_host_id(api: &Api, caller: &Caller, owner: &TestAuth, account: &str) -> String {
    let (system, repository) = (&api.world.system, format!("{}/shop", caller.organization));
    let pipeline = json!({ "host": "github", "repository": repository, "branch": "" });
    let trusted = api.post(owner, &format!("/service-accounts/{account}/pipelines"), pipeline).await.expect(201);
    let claims = json!({
        "iss": trusted["pipeline"]["issuer"], "jti": repository, "repository": repository, "repository_owner_id": 100
    });
    job::sign_in(
        system,
        &serde_json::from_value(claims).unwrap(),
        &RunClaims::default(),
        system.now(),
        job::RequestedServiceAccount::default(),
    )
    .await
    .unwrap();
    id(&api.get(owner, "/code-host-ids").await.expect(200)["items"][0])
}

fn schedule_body(name: &str) -> Value {
    let window = json!({ "kind": "deny", "start": "2026-12-24T00:00", "end": "2026-12-27T00:00" });
    json!({ "schedule": { "name": name, "windows": [window] }, "bindings": [] })
}

fn webhook_body() -> Value {
    json!({ "name": "CI", "url": "https://hooks.example.com/countersign", "events": ["request.*"] })
}

/// Returns the body that starts a break-glass session for the whole organization.
fn session_body() -> Value {
    json!({
        "reason": "The disk is full", "actions": ["release.deploy"], "scope": { "organization": true },
        "minutes": 60, "understood": true
    })
}

/// Creates a session of the owner and has an auditor review it. Returns the session and follow-up IDs.
async fn create_reviewed_session(api: &Api, caller: &Caller, owner: &TestAuth) -> (String, String) {
    let session = api.post(owner, "/break-glass-sessions", session_body()).await.expect(201);
    let session = session["session"]["id"].as_str().unwrap().to_owned();
    api.post(owner, &format!("/break-glass-sessions/{session}/revocation"), json!({})).await.expect(200);
    let email = format!("auditor-{}@example.com", Uuid::now_v7().simple());
    let auditor = api.world.join(caller, &email, &["auditor"]).await;
    let review = json!({
        "account": "The disk was full", "justified": true,
        "followUps": [{ "what": "A larger disk", "owner": auditor.member, "due": "2026-02-01" }]
    });
    let auditor = api.person(&email).await;
    let seen = api.post(&auditor, &format!("/break-glass-sessions/{session}/review"), review).await.expect(201);
    let follow_up = seen["review"]["followUps"][0]["id"].as_str().unwrap().to_owned();
    (session, follow_up)
}

fn simulation_body() -> Value {
    json!({ "action": "release.deploy", "target": { "project": "shop", "environment": "production" } })
}

async fn send_example(api: &Api, auth: &TestAuth, method: &str, path_template: &str, filled_path: &str) -> ApiResponse {
    let body = if method == "GET" || method == "DELETE" { None } else { example_body(method, path_template) };
    api.send(auth, method.parse().unwrap(), filled_path, body, &[]).await
}

fn is_public(operation: &Value) -> bool {
    operation["security"].as_array().unwrap().contains(&json!({}))
}

#[tokio::test]
async fn every_operation_with_a_body_has_an_example_here() {
    for (method, path, operation) in operations() {
        let described = operation["requestBody"].is_object();
        let known = !["GET", "DELETE"].contains(&method.as_str()) && example_body(&method, &path).is_some();
        assert_eq!(described, known, "{method} {path}");
    }
}

#[tokio::test]
async fn non_public_operations_require_authentication() {
    let api = api().await;
    let nothing = SampleResources(Vec::new());
    for (method, path, operation) in operations() {
        let address = nothing.fill_path(&path.replace("{id}", &Uuid::now_v7().to_string()));
        let answer = send_example(&api, &TestAuth::Anonymous, &method, &path, &address).await;
        if is_public(operation) {
            assert!([401, 404].contains(&answer.status), "{method} {path}: {answer:?}");
            assert_ne!(answer.body["detail"], "authentication is required", "{method} {path}");
        } else {
            assert_eq!(answer.status, 401, "{method} {path}: {answer:?}");
        }
    }
}

#[tokio::test]
async fn every_documented_permission_is_enforced() {
    let api = api().await;
    let di = api.person("di").await;
    let things = SampleResources::create(&api, &api.cast.di, &di).await;
    api.post(&di, "/org-roles", json!({ "name": "guest", "permissions": [] })).await.expect(201);
    api.world.join(&api.cast.di, "gil@example.com", &["guest"]).await;
    let gil = api.person("gil").await;
    let mut refused = 0;
    for (method, path, operation) in operations().into_iter().filter(|(.., operation)| !is_public(operation)) {
        let address = things.fill_path(&path);
        if path.starts_with("/session") {
            continue;
        }
        let answer = send_example(&api, &gil, &method, &path, &address).await;
        let says = operation["description"].as_str().unwrap_or_default().replace('\n', " ");
        let needs = says.contains("Needs `") || says.contains("needs `");
        if needs {
            refused += 1;
            assert_eq!(answer.status, 403, "{method} {path}: {answer:?}");
            assert_eq!(answer.body["type"], "/api/docs#problem-missing-permission", "{method} {path}: {answer:?}");
        } else {
            let own = ["/notification", "/alerts", "/delegations", "/code-host-names"];
            let own = own.iter().any(|start| path.starts_with(start));
            let every_member_may =
                method == "GET" || path == "/policy-set/plan" || own || path.starts_with("/requests/{id}/");
            assert!(every_member_may, "{method} {path} does not say which permission it needs");
            assert!(answer.status < 500, "{method} {path}: {answer:?}");
        }
    }
    assert!(refused > 25, "{refused}");
}

#[tokio::test]
async fn resources_of_another_organization_are_not_found() {
    let api = api().await;
    let zoe = api.world.other_owner().await;
    let zoes = api.person("zoe@other.example").await;
    let theirs = SampleResources::create(&api, &zoe, &zoes).await;
    let di = api.person("di").await;
    SampleResources::create(&api, &api.cast.di, &di).await;
    let with_ids = operations().into_iter().filter(|(_, path, _)| path.contains("{id}") || path.contains("{key}"));
    for (method, path, _) in with_ids {
        let answer = send_example(&api, &di, &method, &path, &theirs.fill_path(&path)).await;
        assert_eq!(answer.status, 404, "{method} {path}: {answer:?}");
    }
    // A body can't refer to the other organization's resources either.
    let policy = theirs.fill_path("/approval-policies/{id}");
    let body = json!({ "policy": policy.rsplit('/').next(), "organization": true });
    assert_eq!(api.post(&di, "/policy-bindings", body).await.expect(422)["errors"][0]["field"], "policy");
    let project = theirs.fill_path("/projects/{id}");
    let mut body = deployment();
    body["target"]["project"] = json!(project.rsplit('/').next());
    assert_eq!(api.post(&di, "/requests", body).await.expect(422)["errors"][0]["field"], "target.project");
    // No list includes the other organization's resources. This server has no issuer.
    let is_list = |method: &str, path: &str| method == "GET" && !path.contains('{') && path != "/issuer";
    for (_, path, _) in operations().into_iter().filter(|(method, path, _)| is_list(method, path)) {
        let query = if path == "/calendar" { "?project=shop&environment=production" } else { "" };
        let answer = api.get(&di, &format!("{path}{query}")).await.expect(200).to_string();
        for (kind, id) in &theirs.0 {
            assert!(!answer.contains(id), "{path} shows a foreign one of {kind}");
        }
    }
}

#[tokio::test]
async fn an_unknown_field_or_parameter_is_refused_everywhere() {
    let api = api().await;
    let di = api.person("di").await;
    let things = SampleResources::create(&api, &api.cast.di, &di).await;
    let (mut bodies, mut queries) = (0, 0);
    for (method, path, operation) in operations() {
        let address = things.fill_path(&path);
        if let Some(mut body) = example_body(&method, &path).filter(|_| method != "GET" && method != "DELETE") {
            bodies += 1;
            body["surprise"] = json!(1);
            let answer = api.send(&di, method.parse().unwrap(), &address, Some(body), &[]).await;
            let errors = answer.expect(422)["errors"].clone();
            assert_eq!(errors[0]["field"], "surprise", "{method} {path}");
        }
        let parameters = operation["parameters"].as_array().into_iter().flatten();
        // This route ignores unknown parameters, so that clients that send one keep working.
        let is_strict = path != "/requests/{id}/bound";
        if is_strict && parameters.filter(|parameter| parameter["in"] == "query").count() > 0 {
            queries += 1;
            let address = format!("{address}?surprise=1");
            let answer = api.send(&di, method.parse::<Method>().unwrap(), &address, None, &[]).await;
            assert_eq!(answer.expect(422)["errors"][0]["field"], "surprise", "{method} {path}");
        }
    }
    assert!(bodies > 20 && queries > 15, "{bodies} bodies, {queries} queries");
}
