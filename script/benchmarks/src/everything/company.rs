//! A company in which each team has its own policy and restricted projects, and releases keep coming.

use crate::client::{Caller, Client, json_of};
use crate::demo::{Demo, id_of};
use crate::grow::{Size, grow};
use crate::server::Server;
use anyhow::{Context, Result};
use serde_json::{Value, json};
use std::path::Path;

const TEAMS: usize = 12;
const PROJECTS_PER_TEAM: usize = 3;
const CLUSTERS: usize = 2;
const TOKENS: usize = 30;
const SIZE: Size = Size { members: 200, pending: 100, decided: 2_000, events: 12_000 };

pub struct Company {
    pub server: Server,
    pub client: Client,
    pub owner: Caller,
    /// The secret of an API token of the owner.
    pub token: String,
    /// The first team's policy and project, and that project's production and cluster.
    pub policy: String,
    pub project: String,
    pub environment: String,
    pub cluster: String,
}

impl Company {
    /// Builds a company with `scale` times as much of everything as the usual one.
    pub async fn build(demo: &Demo, database: &Path, scale: usize, postgres: Option<&str>) -> Result<Self> {
        demo.copy(database)?;
        let times = |count: i64| count * scale as i64;
        let Size { members, pending, decided, events } = SIZE;
        grow(
            database,
            Size { members: times(members), pending: times(pending), decided: times(decided), events: times(events) },
        )?;

        let server = demo.serve_on(database, postgres)?;
        let mut company = Self {
            client: Client::connect(server.address).await?,
            server,
            owner: demo.person("olivia").context("the owner isn't logged in")?.clone(),
            token: String::new(),
            policy: String::new(),
            project: String::new(),
            environment: String::new(),
            cluster: String::new(),
        };
        for number in (0..CLUSTERS * scale).rev() {
            let slug = format!("region-{number}");
            company.cluster = company.create("clusters", json!({ "slug": slug, "name": slug })).await?;
        }
        for team in (0..TEAMS * scale).rev() {
            company.add_team(team, team % (CLUSTERS * scale)).await?;
        }
        // Both are disabled, so nothing is sent.
        let webhook =
            json!({ "name": "Chat", "url": "https://chat.northwind.example/hook", "events": ["*"], "enabled": false });
        company.client.post("/api/v1/webhooks", Some(&company.owner), &webhook).await?;
        let executor = json!({ "project": "app-0-1", "url": "https://deploy.northwind.example/run", "enabled": false });
        company.client.post("/api/v1/executors", Some(&company.owner), &executor).await?;
        for number in 0..TOKENS * scale {
            let token = json!({ "name": format!("Job {number}"), "scopes": ["requests.read", "policies.manage", "audit.read"] });
            let created = json_of(&company.client.post("/api/v1/tokens", Some(&company.owner), &token).await?)?;
            company.token = created["secret"].as_str().context("a new token has no secret")?.to_owned();
        }
        Ok(company)
    }

    /// Gives one of the teams that [`grow`] has made its projects and its policy.
    async fn add_team(&mut self, team: usize, cluster: usize) -> Result<()> {
        let policy = json!({ "name": format!("Releases of team {team}"), "scope": "project", "actions": ["release.deploy"],
            "quorum": { "minApprovals": team % 2 + 1 }, "conditions": { "environments": ["production"] } });
        self.policy = self.create("approval-policies", policy).await?;

        for number in (0..PROJECTS_PER_TEAM).rev() {
            let slug = format!("app-{team}-{number}");
            self.project = self.create("projects", json!({ "slug": slug, "name": slug })).await?;
            for name in ["staging", "production"] {
                let environment = json!({ "project": slug, "name": name, "cluster": format!("region-{cluster}") });
                self.environment = self.create("environments", environment).await?;
            }
            let path = format!("/api/v1/projects/{}/access", self.project);
            self.client.put(&path, Some(&self.owner), &access_for([team + 1])).await?;
            let binding = json!({ "policy": self.policy, "project": slug, "reason": "Measuring" });
            self.client.post("/api/v1/policy-bindings", Some(&self.owner), &binding).await?;
        }
        Ok(())
    }

    async fn create(&mut self, list: &str, body: Value) -> Result<String> {
        id_of(&self.client.post(&format!("/api/v1/{list}"), Some(&self.owner), &body).await?)
    }

    pub async fn read(&mut self, path: &str) -> Result<Value> {
        json_of(&self.client.get(&format!("/api/v1/{path}"), Some(&self.owner)).await?)
    }

    /// Returns the ID of a list's first item.
    pub async fn first(&mut self, list: &str) -> Result<String> {
        let page = self.read(list).await?;
        Ok(page["items"][0]["id"].as_str().with_context(|| format!("{list} is empty"))?.to_owned())
    }
}

/// Returns the access of a project that is restricted to the teams with these numbers.
pub fn access_for(teams: impl IntoIterator<Item = usize>) -> Value {
    let grants = teams.into_iter().map(|team| json!({ "team": format!("Team {team}"), "level": "request" }));
    json!({ "mode": "restricted", "grants": Vec::from_iter(grants) })
}
