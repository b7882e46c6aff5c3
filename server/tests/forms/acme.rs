//! The organization that form tests start with, and its usual projects and policies.

use std::net::SocketAddr;

use axum::Router;
use axum_test::TestServer;
use serde_json::{Value, json};
use server::router::router;
use service::accounts::bootstrap::{Bootstrap, bootstrap};
use tokio::net::TcpListener;

use crate::driver::{Page, Rest};
use crate::site::{PASSWORD, Site, secret, site_with};

pub const OWNER_EMAIL: &str = "olivia@acme.example";
pub const OWNER_TOKEN: &str = "csn_the-token-of-the-owner-in-tests";

/// An installation without workers. Its clock moves only when a test advances it.
pub struct Installation {
    /// A REST client with the owner's token.
    pub rest: Rest,
    router: Router,
    pub site: Site,
}

/// Creates Acme with its owner, olivia, and nothing else.
pub async fn acme() -> Installation {
    acme_with(&[]).await
}

/// Like [`acme`], with the server's flags.
pub async fn acme_with(flags: &[&str]) -> Installation {
    let site = Box::pin(site_with(flags)).await;
    let input = Bootstrap {
        organization: "Acme".into(),
        email: OWNER_EMAIL.into(),
        password: Some(PASSWORD.into()),
        token: Some(OWNER_TOKEN.into()),
    };
    bootstrap(&site.system, input).await.unwrap();
    Installation::new(site)
}

/// The IDs of the project `api` and its environments.
pub struct ApiProject {
    pub project: String,
    pub production: String,
    pub staging: String,
}

/// The IDs of a policy and its binding.
pub struct BoundPolicy {
    pub policy: String,
    pub binding: String,
}

impl Installation {
    pub fn new(site: Site) -> Self {
        let router = router(site.state.clone());
        Self { rest: Rest::with_token(TestServer::new(router.clone()), OWNER_TOKEN), router, site }
    }

    /// Serves the installation on a loopback port, and returns its URL.
    pub async fn listen(&self) -> String {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        let service = self.router.clone().into_make_service_with_connect_info::<SocketAddr>();
        tokio::spawn(axum::serve(listener, service).into_future());
        url
    }

    pub fn rest_with(&self, token: &str) -> Rest {
        Rest::with_token(TestServer::new(self.router.clone()), token)
    }

    /// Returns a new browser in which no one is logged in.
    pub fn visitor(&self) -> Page {
        Page::new(TestServer::builder().save_cookies().build(self.router.clone()), self.site.system.base_url())
    }

    pub async fn logged_in(&self, email: &str, password: &str) -> Page {
        let page = self.visitor();
        page.rest().post("/session", json!({ "email": email, "password": password })).await;
        page
    }

    pub async fn owner(&self) -> Page {
        self.logged_in(OWNER_EMAIL, PASSWORD).await
    }

    /// Adds a member, and returns their browser. Bo's email address is `bo@acme.example`.
    pub async fn join(&self, name: &str) -> Page {
        self.join_as(name, &["member"], &[]).await
    }

    pub async fn join_as(&self, name: &str, org_roles: &[&str], teams: &[&str]) -> Page {
        let email = format!("{}@acme.example", name.to_lowercase());
        let invited =
            self.rest.post("/invitations", json!({ "email": email, "orgRoles": org_roles, "teams": teams })).await;
        let acceptance = format!("/invitations/{}/acceptance", secret(invited["url"].as_str().unwrap()));
        let page = self.visitor();
        page.rest().post(&acceptance, json!({ "name": name, "password": PASSWORD })).await;
        page
    }

    /// Creates something, and returns its ID.
    pub async fn create(&self, path: &str, body: Value) -> String {
        self.rest.post(path, body).await["id"].as_str().unwrap().to_owned()
    }

    pub async fn create_api_project(&self) -> ApiProject {
        ApiProject {
            project: self.create("/projects", json!({ "slug": "api", "name": "Public API" })).await,
            production: self.create("/environments", json!({ "project": "api", "name": "production" })).await,
            staging: self.create("/environments", json!({ "project": "api", "name": "staging" })).await,
        }
    }

    /// Creates the teams SRE and platform, and the org role tech-lead with a member's permissions.
    pub async fn create_teams_and_role(&self) {
        for name in ["SRE", "platform"] {
            self.create("/teams", json!({ "name": name, "members": [] })).await;
        }
        self.create("/org-roles", json!({ "name": "tech-lead", "permissions": ["requests.open", "requests.review"] }))
            .await;
    }

    /// Creates a policy, and binds it to a resource such as `{ "cluster": "eu-1" }`.
    pub async fn bind(&self, policy: Value, resource: Value) -> BoundPolicy {
        let policy = self.create("/approval-policies", policy).await;
        let binding = self.create("/policy-bindings", merged(resource, json!({ "policy": policy }))).await;
        BoundPolicy { policy, binding }
    }

    /// Creates the project `api`, and binds the policy to its production.
    pub async fn protect_production(&self, policy: Value) -> BoundPolicy {
        self.create_api_project().await;
        self.bind(policy, json!({ "environment": "api/production" })).await
    }
}

/// Returns a policy that requires one approval from any reviewer.
/// Approves the change that a call has left waiting.
pub async fn approve_as(member: &Page, change: Value) {
    let reviews = format!("/requests/{}/reviews", change["request"].as_str().unwrap());
    assert_eq!(member.rest().post(&reviews, json!({ "verdict": "approve" })).await["state"], "succeeded");
}

pub fn one_approval() -> Value {
    json!({
        "name": "One approval",
        "description": "",
        "scope": "environment",
        "actions": ["release.deploy"],
        "quorum": { "minApprovals": 1 },
    })
}

pub fn two_approvals() -> Value {
    merged(one_approval(), json!({ "name": "Two approvals", "quorum": { "minApprovals": 2 } }))
}

pub fn deployment_of(text: &str) -> Value {
    merged(deployment(), json!({ "payload": { "text": text } }))
}

/// Returns the body of a request to deploy `api` to production.
pub fn deployment() -> Value {
    json!({
        "action": "release.deploy",
        "target": { "project": "api", "environment": "production" },
        "reason": "Fix checkout",
    })
}

/// Returns `base` with its top-level fields replaced by those of `changes`.
pub fn merged(mut base: Value, changes: Value) -> Value {
    base.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
    base
}
