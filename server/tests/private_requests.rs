//! Crawls every page and every GET route as an outsider of a private project, and looks for its requests.
//!
//! Each route must answer the owner, or stand in [`WITHOUT_REQUESTS`]. So a new one with parameters needs a case.

use crate::rest::api::{Api, TestAuth, api_with, id};
use crate::rest::openapi::operations;
use crate::world::mails::lease_mails;
use axum::http::{Method, header};
use chrono::TimeDelta;
use serde_json::{Value, json};
use service::outbox::{Outbox, Webhooks};
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

/// Stands in each text of the private requests. Searches use only its start, because pages repeat a query.
const MARKER: &str = "zebra-4711";

/// Every permission that doesn't make its holder a reader.
const OUTSIDERS_PERMISSIONS: [&str; 4] =
    ["members.manage", "tokens.manage", "break_glass.initiate", "break_glass.revoke"];

/// The routes that need a parameter or a key, and have no part in requests or need a permission that reads them all.
const WITHOUT_REQUESTS: &str = "/api/v1/executors/{id} /api/v1/executors/{id}/executions /api/v1/webhooks/{id} \
    /api/v1/webhooks/{id}/deliveries /api/v1/webhook-deliveries/{id} /api/v1/org-roles/{id} /api/v1/policy-bindings/{id} \
    /api/v1/schedules/{id} /api/v1/schedules/{id}/versions /api/v1/service-accounts/{id} /api/v1/invitations/{secret}/acceptance \
    /settings/webhooks/{id} /settings/webhooks/{id}/deliveries/{delivery} /settings/org-roles/{id} /settings/service-accounts/{id} \
    /settings/service-accounts/{id}/pipelines/{pipeline} /settings/service-accounts/{id}/credentials /api/v1/issuer \
    /settings/actions/{key}/credentials \
    /schedules/{id} /schedules/{id}/edit /docs/{name} /invitations/{secret} /setup/{secret} /login/reset-password/{secret} \
    /login/link/{secret} /account/email/{secret} /account/slack/{secret}";

/// The project `api` and the cluster `us-1` are private to SRE, and El has left that team. The project `web` is open.
struct Scene {
    api: Api,
    owner: TestAuth,
    insider: TestAuth,
    outsider: TestAuth,
    policy: String,
    session: String,
    private_ids: Vec<String>,
}

impl Scene {
    async fn new() -> Self {
        let api = api_with(|system| system.with_mail("Countersign <countersign@example.com>")).await;
        let (owner, insider, outsider) = (api.person("di").await, api.person("ana").await, api.person("el").await);
        api.post(&owner, "/org-roles", json!({ "name": "outsiders", "permissions": OUTSIDERS_PERMISSIONS }))
            .await
            .expect(201);
        let roles = json!({ "orgRoles": ["member", "outsiders"], "teams": ["SRE"] });
        api.patch(&owner, &format!("/members/{}", api.cast.el.member), roles).await.expect(200);
        let policy = json!({ "name": "Gate", "scope": "environment", "actions": ["release.deploy"], "quorum": { "minApprovals": 1 } });
        let policy = id(&api.post(&owner, "/approval-policies", policy).await.expect(201));
        api.post(&owner, "/policy-bindings", json!({ "policy": policy, "environment": "api/production" }))
            .await
            .expect(201);
        let access = json!({ "mode": "private", "grants": [{ "team": "SRE", "level": "request" }] });
        api.send(&owner, Method::PUT, &format!("/projects/{}/access", api.cast.api), Some(access.clone()), &[])
            .await
            .expect(200);
        api.post(&owner, "/projects", json!({ "slug": "web", "name": "Web" })).await.expect(201);
        let cluster =
            id(&api.post(&owner, "/clusters", json!({ "slug": "us-1", "name": "America" })).await.expect(201));
        let environment = json!({ "project": "web", "name": "production", "cluster": "us-1" });
        api.post(&owner, "/environments", environment).await.expect(201);
        api.send(&owner, Method::PUT, &format!("/clusters/{cluster}/access"), Some(access), &[]).await.expect(200);
        let channel =
            json!({ "name": "All", "format": "slack", "url": "https://hooks.example.com/a", "events": ["request.*"] });
        api.post(&owner, "/webhooks", channel).await.expect(201);
        let session = json!({ "reason": "Outage", "actions": ["release.deploy"], "scope": { "organization": true }, "minutes": 30, "understood": true });
        api.post(&owner, "/break-glass-sessions", session).await.expect(201);
        let session = id(&api.get(&owner, "/break-glass-sessions").await.expect(200)["items"][0]);
        Self { api, owner, insider, outsider, policy, session, private_ids: Vec::new() }
    }

    async fn leave_team(&self) {
        self.api
            .patch(&self.owner, &format!("/members/{}", self.api.cast.el.member), json!({ "teams": [] }))
            .await
            .expect(200);
    }

    async fn open(&mut self, by: &TestAuth, environment: &str, planned: Option<&str>) -> Value {
        let request = json!({
            "action": "release.deploy", "target": { "project": "api", "environment": environment }, "reason": MARKER,
            "artifact": MARKER, "payload": { "mediaType": "application/yaml", "text": format!("image: {MARKER}") }, "notBefore": planned,
        });
        let opened = self.api.post(by, "/requests", request).await.expect(201);
        self.api
            .post(by, &format!("/requests/{}/comments", id(&opened)), json!({ "comment": MARKER }))
            .await
            .expect(201);
        self.private_ids.push(id(&opened));
        opened
    }

    /// Starts a rollback in the production of `web`, which is private only because of its cluster.
    async fn run_on_private_cluster(&mut self) {
        let target = json!({ "project": "web", "environment": "production", "cluster": "us-1" });
        let request = json!({ "action": "cluster.rollback", "target": target, "reason": MARKER });
        let opened = self.api.post(&self.insider, "/requests", request).await.expect(201);
        let claim = json!({ "payloadDigest": opened["payload"]["digest"] });
        self.api.post(&self.insider, &format!("/requests/{}/claim", id(&opened)), claim).await.expect(200);
        self.private_ids.push(id(&opened));
    }

    /// Adds requests that have succeeded, failed, are pending and are planned.
    async fn add_private_requests(&mut self) {
        let insider = &self.insider.clone();
        for (environment, status) in [("staging", "succeeded"), ("staging", "failed"), ("production", "succeeded")] {
            let request = self.open(insider, environment, None).await;
            let (path, digest) = (format!("/requests/{}", id(&request)), &request["payload"]["digest"]);
            if request["state"] == "pending" {
                let approver = self.api.person("bo").await;
                self.api.post(&approver, &format!("{path}/reviews"), json!({ "verdict": "approve" })).await.expect(201);
            }
            let claim = self.api.post(insider, &format!("{path}/claim"), json!({ "payloadDigest": digest })).await.body;
            let result = json!({ "claimId": claim["claimId"], "status": status, "detail": MARKER });
            self.api.post(insider, &format!("{path}/result"), result).await.expect(200);
        }
        let later = (self.api.world.system.now() + TimeDelta::hours(3)).to_rfc3339();
        self.open(insider, "production", None).await;
        self.open(insider, "production", Some(&later)).await;
    }

    /// Returns the values of a route's first parameter, by the path before it.
    fn values_for(&self, prefix: &str) -> Vec<String> {
        let cast = &self.api.cast;
        let one = |id: &dyn ToString| vec![id.to_string()];
        match prefix.trim_start_matches("/api/v1").trim_start_matches("/settings") {
            "/requests/" | "/approvals/" => self.private_ids.clone(),
            "/approval-policies/" => one(&self.policy),
            "/break-glass-sessions/" | "/break-glass/" => one(&self.session),
            "/projects/" => one(&cast.api),
            "/clusters/" => one(&cast.eu_1),
            "/environments/" | "/resources/environment/" => vec![cast.staging.to_string(), cast.production.to_string()],
            "/members/" => one(&cast.ana.member),
            "/teams/" => one(&cast.sre),
            "/actions/" => one(&"release.deploy"),
            "/resources/" => {
                let places = [
                    ("project", cast.api.0),
                    ("environment", cast.staging.0),
                    ("environment", cast.production.0),
                    ("cluster", cast.eu_1.0),
                ];
                places.map(|(kind, id)| format!("{kind}/{id}")).into()
            }
            _ => panic!("{prefix} has no case. If it can show a private request, add values that lead there"),
        }
    }

    /// Returns the URLs to fetch for each route.
    fn routes(&self) -> BTreeMap<String, Vec<String>> {
        let options = self.api.state.options.clone();
        let pages = leptos_axum::generate_route_list(move || app::shell::shell(options.clone(), None));
        let pages = pages.iter().map(|route| route.path().replace("{kind}/{id}", "{place}"));
        let rest = operations()
            .into_iter()
            .filter(|(method, ..)| method == "GET")
            .map(|(_, path, _)| format!("/api/v1{path}"));
        let all = pages.chain(rest).chain(["/approvals/{id}/payload".to_owned()]);
        let with_urls = |route: String| {
            let urls = match route.split_once('{') {
                Some((prefix, rest)) => {
                    let rest = rest.split_once('}').unwrap().1.replace("{version}", "1");
                    self.values_for(prefix).into_iter().map(|value| format!("{prefix}{value}{rest}")).collect()
                }
                None => vec![route.clone()],
            };
            (route, urls)
        };
        let mut routes: BTreeMap<_, Vec<_>> =
            all.filter(|route| !WITHOUT_REQUESTS.split(' ').any(|other| other == route)).map(with_urls).collect();
        let mut add = |url: String| routes.get_mut(url.split('?').next().unwrap()).unwrap().push(url);
        for list in ["/approvals?view=pending&", "/api/v1/requests?", "/api/v1/requests/export?"] {
            let filters = [
                "status=pending",
                "status=decided",
                "q=zebra",
                "project=api",
                "policy=Gate",
                "requester=ana@example.com",
            ];
            filters.iter().for_each(|filter| add(format!("{list}{filter}")));
        }
        for url in [
            "/approvals?view=decided",
            "/approvals?view=pending",
            "/search?q=zebra",
            "/api/v1/calendar?environment=api/production",
        ] {
            add(url.to_owned());
        }
        (1..9).for_each(|number| add(format!("/search?q={number}")));
        for id in &self.private_ids {
            ["/requests/new?from=", "/simulator?request=", "/approvals/bulk?request="]
                .iter()
                .for_each(|start| add(format!("{start}{id}")));
        }
        routes
    }

    fn urls(&self) -> impl Iterator<Item = String> {
        self.routes().into_values().flatten()
    }

    async fn fetch(&self, auth: &TestAuth, url: &str) -> (u16, String) {
        let TestAuth::Person(cookie) = auth else { panic!("not a person") };
        let response = self.api.server.get(url).add_header(header::COOKIE, cookie).await;
        let location = response.maybe_header(header::LOCATION).map(|value| value.to_str().unwrap().to_owned());
        (response.status_code().as_u16(), response.text() + &location.unwrap_or_default())
    }
}

#[tokio::test]
async fn no_page_route_mail_or_channel_shows_an_outsider_a_private_request() {
    let mut scene = Scene::new().await;
    scene.add_private_requests().await;
    scene.run_on_private_cluster().await;
    scene.open(&scene.owner.clone(), "production", None).await;
    scene.leave_team().await;
    let on_cluster = scene.private_ids.iter().nth_back(1).unwrap();
    for page in ["/", "/environments"] {
        assert!(scene.fetch(&scene.insider, page).await.1.contains(on_cluster), "{page}");
    }
    let history = format!("/resources/environment/{}", scene.api.cast.production);
    for (reader, reads_use) in [(&scene.insider, true), (&scene.outsider, false)] {
        let page = scene.fetch(reader, &history).await.1;
        assert!(page.contains("started break-glass") && page.contains("skipped Gate") == reads_use, "{page}");
    }
    let mut unanswered = Vec::new();
    'routes: for (route, urls) in scene.routes() {
        for url in urls {
            if scene.fetch(&scene.owner, &url).await.0 < 400 {
                continue 'routes;
            }
        }
        unanswered.push(route);
    }
    assert_eq!(unanswered, [""; 0], "these routes need a case");

    let (mut leaks, mut marked) = (Vec::new(), BTreeSet::new());
    for url in scene.urls() {
        let (status, text) = scene.fetch(&scene.outsider, &url).await;
        assert!(status < 500, "{url}: {status}");
        let own_id = scene.private_ids.iter().find(|id| url.contains(*id));
        if text.contains(MARKER) || scene.private_ids.iter().any(|id| Some(id) != own_id && text.contains(id)) {
            leaks.push(url.clone());
        }
        if let Some(id) = own_id {
            let unknown = url.replace(id, &Uuid::nil().to_string());
            assert_eq!(status, scene.fetch(&scene.outsider, &unknown).await.0, "{url} differs from an unknown request");
        }
        // The same crawl finds the marker for an insider, so each kind of case does lead to the requests.
        let kind = url.split(['/', '?']).filter(|part| part.parse::<Uuid>().is_err()).collect::<Vec<_>>().join("/");
        if !marked.contains(&kind) && scene.fetch(&scene.insider, &url).await.1.contains(MARKER) {
            marked.insert(kind);
        }
    }
    assert_eq!(leaks, [""; 0]);
    for kind in [
        "/",
        "/approvals",
        "/break-glass",
        "/environments",
        "/resources/environment",
        "/search/q=zebra",
        "/api/v1/requests/export",
        "/api/v1/requests/q=zebra",
        "/api/v1/requests/payload",
        "/api/v1/coverage",
    ] {
        assert!(marked.contains(kind), "{kind} in {marked:#?}");
    }
    assert!(marked.iter().any(|kind| kind.starts_with("/requests/new/from=")), "{marked:#?}");

    let system = &scene.api.state.system;
    scene.api.world.clock.advance(TimeDelta::minutes(10));
    let mails = Vec::from_iter(lease_mails(system).await.unwrap().iter().map(|mail| format!("{mail:?}")));
    let has_marker = |address: &str| mails.iter().any(|mail| mail.contains(address) && mail.contains(MARKER));
    assert!(
        has_marker("bo@example.com") && !has_marker("el@example.com") && !has_marker("cy@example.com"),
        "{mails:#?}"
    );
    let channel = Webhooks.lease_due(system, &[]).await.unwrap().remove(0).webhook;
    let sent = scene.api.get(&scene.owner, &format!("/webhooks/{channel}/deliveries")).await.expect(200).to_string();
    assert!(sent.contains("start of a break-glass session") && !sent.contains("api / "), "{sent}");
}

#[tokio::test]
async fn private_requests_change_none_of_an_outsiders_answers() {
    let mut scene = Scene::new().await;
    scene.leave_team().await;
    let urls = Vec::from_iter(scene.urls().filter(|url| url.starts_with("/api/")));
    let answers = async |scene: &Scene| {
        let (system, el) = (&scene.api.world.system, &scene.api.cast.el);
        let counts = (
            service::requests::counts(system, el).await.unwrap(),
            service::notifications::bell(system, el).await.unwrap(),
        );
        let mut all = BTreeMap::from([("counts", format!("{counts:?}"))]);
        for url in &urls {
            all.insert(url, scene.fetch(&scene.outsider, url).await.1);
        }
        all
    };
    let before = answers(&scene).await;
    scene.add_private_requests().await;
    for (url, after) in answers(&scene).await {
        assert_eq!(after, before[url], "{url}");
    }
}

#[test]
fn router_has_no_further_route_that_the_crawl_misses() {
    let routes =
        include_str!("../src/router.rs").lines().filter(|line| line.contains(".route(") && line.contains("get("));
    let paths = Vec::from_iter(routes.map(|line| line.split('"').nth(1).unwrap_or(line)));
    // The payload is crawled, and the service's tests cover live updates. The others show no request.
    assert_eq!(
        paths,
        [
            "/live",
            "/login/with/{provider}",
            "/login/callback",
            "/approvals/{id}/payload",
            "/download/{name}",
            "/issuers/{id}/.well-known/openid-configuration",
            "/issuers/{id}/jwks.json",
            "/healthz",
            "/readyz"
        ]
    );
}
