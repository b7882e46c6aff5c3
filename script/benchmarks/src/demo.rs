//! The server's demo organization, extended with the data that the benchmarks need.

use crate::client::{Caller, Client, HttpResponse, json_of};
use crate::postgres;
use crate::server::Server;
use anyhow::{Context, Result};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

/// The members that the benchmarks log in as: approvers from two teams, the owner, the admin and the auditor.
const PEOPLE: [&str; 6] = ["ethan", "marcus", "olivia", "priya", "ruth", "sofia"];

/// The number of benchmark environments. Each client needs its own, because a newer request supersedes an older one for
/// the same target.
pub const ENVIRONMENTS: usize = 16;

/// A template database that each benchmark copies, and the credentials for it.
pub struct Demo {
    program: PathBuf,
    database: PathBuf,
    people: BTreeMap<&'static str, Caller>,
    pub token: Caller,
    /// The id of the first environment.
    pub environment: String,
    /// The id of the first member by name.
    pub member: String,
    /// The id of a request that waits for its second approval.
    pub pending: String,
    /// The id of an approved request.
    pub approved: String,
}

impl Demo {
    /// Runs the server once to create the demo data. The login sessions stay valid in every copy.
    pub async fn make(program: &Path, folder: &Path, name: &str) -> Result<Self> {
        let database = folder.join(format!("{name}.db"));
        let mut command = Command::new(program);
        command.args(["demo", "--listen", "127.0.0.1:0", "--database"]).arg(&database);
        let server = Server::start(&mut command, &folder.join(format!("{name}.log")))?;
        let secret = server.startup_output.lines().find_map(|line| line.strip_prefix("API token"));
        let token = Caller::token(secret.context("the demo printed no API token")?.trim())?;

        let mut client = Client::connect(server.address).await?;
        let mut people = BTreeMap::new();
        for person in PEOPLE {
            let email = format!("{person}@northwind.example");
            people.insert(person, client.sign_in(&email, "northwind-demo").await?);
        }
        let environment =
            set_up_environments(&mut client, &people["marcus"], [&people["priya"], &people["sofia"]]).await?;
        let members = json_of(&client.get("/api/v1/members?limit=1", Some(&people["marcus"])).await?)?;
        let mut demo = Self {
            program: program.to_owned(),
            database,
            people,
            token,
            environment,
            member: members["items"][0]["id"].as_str().context("there are no members")?.to_owned(),
            pending: String::new(),
            approved: String::new(),
        };
        let opened: [(usize, &[&str]); 2] = [(0, &["priya"]), (1, &["priya", "sofia"])];
        for (environment, approvers) in opened {
            let id = id_of(&demo.open(&mut client, environment).await?)?;
            for person in approvers {
                demo.review(&mut client, &id, person, "approve").await?;
            }
            if approvers.len() == 1 { demo.pending = id } else { demo.approved = id }
        }
        drop(client);
        server.stop()?;
        // The WAL file isn't copied, so it must hold no writes.
        rusqlite::Connection::open(&demo.database)?.execute_batch("PRAGMA wal_checkpoint(TRUNCATE)")?;
        Ok(demo)
    }

    pub fn person(&self, name: &str) -> Option<&Caller> {
        self.people.get(name)
    }

    pub fn copy(&self, to: &Path) -> Result<()> {
        fs::copy(&self.database, to).with_context(|| format!("{} can't be written", to.display()))?;
        Ok(())
    }

    /// Starts a server on a copy of the database, with default settings except that tokens have no rate limit.
    pub fn serve(&self, database: &Path) -> Result<Server> {
        self.serve_at(&format!("sqlite://{}", database.display()), &database.with_extension("log"))
    }

    /// Migrates the copy to PostgreSQL and starts a server on it.
    pub fn serve_on_postgres(&self, database: &Path, postgres: &str) -> Result<Server> {
        self.serve_at(&postgres::copy(&self.program, database, postgres)?, &database.with_extension("postgres.log"))
    }

    /// Starts a server on PostgreSQL if there is one, and otherwise on SQLite.
    pub fn serve_on(&self, database: &Path, postgres: Option<&str>) -> Result<Server> {
        postgres.map_or_else(|| self.serve(database), |postgres| self.serve_on_postgres(database, postgres))
    }

    fn serve_at(&self, address: &str, log: &Path) -> Result<Server> {
        let mut command = Command::new(&self.program);
        command.args(["serve", "--listen", "127.0.0.1:0", "--token-requests-per-minute", "0", "--database-url"]);
        Server::start(command.arg(address), log)
    }

    /// Opens a request that needs two approvals, with the pipeline's token.
    pub async fn open(&self, client: &mut Client, environment: usize) -> Result<HttpResponse> {
        let body = json!({
            "action": "release.deploy",
            "target": { "project": "api", "environment": format!("bench-{environment}") },
            "reason": "Fix checkout",
            "payload": { "mediaType": "application/yaml", "text": "image: api:1.4.2\nreplicas: 3\n" },
        });
        client.post("/api/v1/requests", Some(&self.token), &body).await
    }

    pub async fn review(&self, client: &mut Client, id: &str, person: &str, verdict: &str) -> Result<HttpResponse> {
        let path = format!("/api/v1/requests/{id}/reviews");
        client.post(&path, self.person(person), &json!({ "verdict": verdict, "comment": "Looks right" })).await
    }

    /// Claims the request in this answer as the pipeline.
    pub async fn claim(&self, client: &mut Client, request: &Value) -> Result<HttpResponse> {
        let path = format!("/api/v1/requests/{}/claim", request["id"].as_str().context("the request has no id")?);
        client.post(&path, Some(&self.token), &json!({ "payloadDigest": request["payload"]["digest"] })).await
    }

    /// Reports that the action of this claim succeeded.
    pub async fn report(&self, client: &mut Client, id: &str, claim: &HttpResponse) -> Result<HttpResponse> {
        let result = json!({ "claimId": json_of(claim)?["claimId"], "status": "succeeded" });
        client.post(&format!("/api/v1/requests/{id}/result"), Some(&self.token), &result).await
    }
}

pub fn id_of(response: &HttpResponse) -> Result<String> {
    Ok(json_of(response)?["id"].as_str().context("an answer has no id")?.to_owned())
}

/// Creates the environments and binds the demo's Production Deploy Gate to them. Unbinds the off-hours policy, so that
/// results don't depend on the time of day. Returns the id of the first environment.
async fn set_up_environments(client: &mut Client, admin: &Caller, approvers: [&Caller; 2]) -> Result<String> {
    let bindings = json_of(&client.get("/api/v1/policy-bindings?limit=200", Some(admin)).await?)?;
    let off_hours = binding(&bindings, "Off-Hours Change Gate")?["id"].as_str().unwrap_or_default();
    let unbound = client.delete(&format!("/api/v1/policy-bindings/{off_hours}?reason=Measuring"), Some(admin)).await?;
    if let Some(request) = json_of(&unbound).ok().filter(|answer| answer["outcome"] == "pending") {
        let path = format!("/api/v1/requests/{}/reviews", request["request"].as_str().unwrap_or_default());
        for approver in approvers {
            let review = json!({ "verdict": "approve", "comment": "Measuring" });
            if json_of(&client.post(&path, Some(approver), &review).await?)?["state"] != "pending" {
                break;
            }
        }
    }

    let policy = &binding(&bindings, "Production Deploy Gate")?["policy"]["id"];
    let mut first = None;
    for number in 0..ENVIRONMENTS {
        let name = format!("bench-{number}");
        let body = json!({ "project": "api", "name": name });
        let environment = id_of(&client.post("/api/v1/environments", Some(admin), &body).await?)?;
        let body = json!({ "policy": policy, "environment": environment, "reason": "Measuring" });
        client.post("/api/v1/policy-bindings", Some(admin), &body).await?;
        first.get_or_insert(environment);
    }
    first.context("there are no environments")
}

/// Finds a binding by its policy's name.
fn binding<'a>(bindings: &'a Value, policy: &str) -> Result<&'a Value> {
    let mut all = bindings["items"].as_array().into_iter().flatten();
    all.find(|binding| binding["policy"]["name"] == policy).with_context(|| format!("{policy} isn't bound"))
}
