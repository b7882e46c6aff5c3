//! Sample bodies and setup helpers shared by the REST tests.

use serde_json::{Value, json};

use crate::rest::api::{Api, TestAuth, id};

/// Returns a policy that requires two approvals from two teams, including one from SRE and one from a tech-lead.
pub fn production_policy() -> Value {
    json!({
        "name": "Production Deploy Gate",
        "description": "Two people look at every deployment.",
        "scope": "environment",
        "actions": ["release.deploy"],
        "quorum": {
            "minApprovals": 2,
            "minDistinctTeams": 2,
            "requiredTeamIds": ["SRE"],
            "requiredOrgRoles": ["tech-lead"]
        }
    })
}

/// Returns a policy that requires one approval of deployments, from any reviewer.
pub fn simple_policy(name: &str) -> Value {
    json!({ "name": name, "scope": "environment", "actions": ["release.deploy"], "quorum": { "minApprovals": 1 } })
}

/// Returns the body of a request to deploy to production.
pub fn deployment() -> Value {
    json!({
        "action": "release.deploy",
        "target": { "project": "api", "environment": "production" },
        "reason": "Fix checkout",
        "payload": { "mediaType": "application/yaml", "text": "image: api:1.4.2", "before": "image: api:1.4.1" }
    })
}

impl Api {
    /// Creates a policy, binds it to production, and returns its ID.
    pub async fn bind_policy(&self, owner: &TestAuth, policy: Value) -> String {
        let policy = id(&self.post(owner, "/approval-policies", policy).await.expect(201));
        let binding = json!({ "policy": policy, "environment": "api/production" });
        self.post(owner, "/policy-bindings", binding).await.expect(201);
        policy
    }

    /// Opens a request to deploy to production, and returns it.
    pub async fn deploy(&self, auth: &TestAuth) -> Value {
        self.post(auth, "/requests", deployment()).await.expect(201)
    }

    pub async fn approve(&self, auth: &TestAuth, request: &str) -> Value {
        self.post(auth, &format!("/requests/{request}/reviews"), json!({ "verdict": "approve" })).await.expect(201)
    }
}
