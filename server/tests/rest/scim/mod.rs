//! SCIM provisioning as an identity provider uses it, and its effect on members.

mod duplicates;
mod groups;
mod people;
mod protocol;

use axum::http::header;
use serde_json::{Value, json};
use service::Error;
use service::accounts::SignedIn;
use service::accounts::providers::{self, Identity, Provider};

use crate::rest::api::{Api, ApiResponse, TestAuth, api_with, id};

const OKTA_ISSUER: &str = "https://acme.okta.example";

/// The standard test organization, with a SCIM token that its owner Di created for Okta.
struct ScimFixture {
    api: Api,
    di: TestAuth,
    token: String,
}

async fn scim() -> ScimFixture {
    scim_with(true).await
}

async fn scim_with(sends_groups: bool) -> ScimFixture {
    let domains = vec!["example.com".into(), "other.example".into()];
    let okta = Provider { name: "Okta".into(), issuer: OKTA_ISSUER.into(), domains, sends_groups };
    let api = api_with(|system| system.with_providers(vec![okta])).await;
    let di = api.person("di").await;
    ScimFixture { token: create_scim_token(&api, &di).await, api, di }
}

async fn create_scim_token(api: &Api, owner: &TestAuth) -> String {
    let made = api.post(owner, "/single-sign-on/scim", json!({ "orgRole": "member" })).await.expect(200);
    made["secret"].as_str().unwrap().to_owned()
}

impl ScimFixture {
    async fn send(&self, method: &str, path: &str, body: Value) -> ApiResponse {
        let call = self.api.server.method(method.parse().unwrap(), &format!("/scim/v2{path}"));
        let answer = call.authorization_bearer(&self.token).json(&body).content_type("application/scim+json").await;
        let status = answer.status_code().as_u16();
        if status != 204 {
            assert_eq!(answer.header(header::CONTENT_TYPE), "application/scim+json", "{method} {path}");
        }
        ApiResponse { status, headers: answer.headers().clone(), body: answer.text().parse().unwrap_or_default() }
    }

    async fn get(&self, path: &str) -> ApiResponse {
        self.send("GET", path, Value::Null).await
    }

    async fn delete(&self, path: &str) -> ApiResponse {
        self.send("DELETE", path, Value::Null).await
    }

    async fn patch(&self, path: &str, operations: Value) -> ApiResponse {
        let schemas = ["urn:ietf:params:scim:api:messages:2.0:PatchOp"];
        self.send("PATCH", path, json!({ "schemas": schemas, "Operations": operations })).await
    }

    /// Replaces one attribute of a user.
    async fn set(&self, user: &str, path: &str, value: impl Into<Value>) -> ApiResponse {
        self.patch(&format!("/Users/{user}"), json!([{ "op": "replace", "path": path, "value": value.into() }])).await
    }

    /// Creates a SCIM user and returns its ID.
    async fn create_user(&self, email: &str) -> String {
        id(&self.send("POST", "/Users", json!({ "userName": email })).await.expect(201))
    }

    /// Creates a SCIM group and returns its path.
    async fn create_group(&self, name: &str, users: &[&str]) -> String {
        let members: Value = users.iter().map(|user| json!({ "value": user })).collect();
        let body = json!({ "displayName": name, "externalId": format!("id-of-{name}"), "members": members });
        format!("/Groups/{}", id(&self.send("POST", "/Groups", body).await.expect(201)))
    }

    /// Returns the member with this email address, or `null`.
    async fn member(&self, email: &str) -> Value {
        self.api.get(&self.di, &format!("/members?q={email}")).await.expect(200)["items"][0].clone()
    }

    /// Returns the names in a member's `teams` or `orgRoles` field.
    async fn member_names_in(&self, email: &str, field: &str) -> Vec<String> {
        let member = self.member(email).await;
        member[field].as_array().unwrap().iter().map(|one| one["name"].as_str().unwrap().to_owned()).collect()
    }

    async fn patch_member_as_owner(&self, email: &str, change: Value) -> ApiResponse {
        self.api.patch(&self.di, &format!("/members/{}", id(&self.member(email).await)), change).await
    }

    async fn put_sso_rules(&self, query: &str, rules: &Value) -> ApiResponse {
        let path = format!("/single-sign-on{query}");
        self.api.send(&self.di, "PUT".parse().unwrap(), &path, Some(rules.clone()), &[]).await
    }

    async fn log_in(&self, subject: &str, email: &str, groups: &[&str]) -> Result<SignedIn, Error> {
        let identity = Identity {
            issuer: OKTA_ISSUER.into(),
            subject: subject.into(),
            email: email.into(),
            is_verified: true,
            name: String::new(),
            groups: Some(groups.iter().map(|group| (*group).to_owned()).collect()),
        };
        providers::sign_in(&self.api.state.system, identity, None, None).await
    }

    async fn audit_log(&self) -> String {
        self.api.world.audit_lines(&self.api.cast.di).await.join("\n")
    }
}
