//! Measures the calls that only decide, against OPA's server with the same rule.

use crate::client::{Caller, Client, HttpResponse, json_of};
use crate::demo::{Demo, id_of};
use crate::server::Server;
use crate::statistics::{median, print_table};
use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};
use std::net::{SocketAddr, TcpListener};
use std::path::Path;
use std::process::Command;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::task::JoinSet;

const CLIENTS: [usize; 2] = [1, 16];

/// The duration of each round. An extra first round warms up and isn't counted.
const ROUND_DURATION: Duration = Duration::from_millis(700);
const ROUNDS: usize = 7;

const OPA_TOKEN: &str = "a-token-for-measuring";

struct Call {
    name: String,
    server: Arc<Server>,
    path: String,
    caller: Option<Caller>,
    /// `None` for a `GET`.
    body: Option<Value>,
}

impl Call {
    async fn send(&self, client: &mut Client) -> Result<HttpResponse> {
        match &self.body {
            Some(body) => client.post(&self.path, self.caller.as_ref(), body).await,
            None => client.get(&self.path, self.caller.as_ref()).await,
        }
    }

    async fn answer(&self) -> Result<Value> {
        json_of(&self.send(&mut Client::connect(self.server.address).await?).await?)
    }
}

pub async fn measure(demo: &Demo, previous: Option<&Demo>, opa: &Path, folder: &Path) -> Result<()> {
    let mut calls = vec![opa_call(opa, folder, true)?, opa_call(opa, folder, false)?];
    let policies = calls[0].answer().await?["result"].take();
    calls.extend(own_calls(demo, "", &policies, &folder.join("decisions.db")).await?);
    if let Some(previous) = previous {
        calls.extend(own_calls(previous, ", previous", &policies, &folder.join("decisions-previous.db")).await?);
    }
    let calls = Vec::from_iter(calls.into_iter().map(Arc::new));
    // For each call: its rates with each number of clients, and its CPU time with one.
    let mut figures = vec![[Vec::new(), Vec::new(), Vec::new()]; calls.len()];
    for round in 0..=ROUNDS {
        for (place, clients) in CLIENTS.into_iter().enumerate() {
            for (call, figures) in calls.iter().zip(&mut figures) {
                let (rate, cpu) = run_round(call, clients).await?;
                figures[place].extend((round > 0).then_some(rate));
                figures[2].extend((round > 0 && clients == 1).then_some(cpu));
            }
        }
    }
    let figures = Vec::from_iter(figures.into_iter().map(|all| all.map(median)));
    let row = |(call, [one, many, cpu]): (&Arc<Call>, &[f64; 3])| {
        let ratios = [one / figures[0][0], many / figures[0][1]].map(|ratio| format!("{ratio:.2}"));
        let [one, many, cpu] = [one, many, cpu].map(|value| format!("{value:.0}"));
        vec![call.name.clone(), one, ratios[0].clone(), many, ratios[1].clone(), cpu]
    };
    let columns = ["call", "1 client", "of OPA", "16 clients", "of OPA", "microseconds of CPU"];
    let title = format!("Decisions: calls a second, median of {ROUNDS}.");
    print_table(&title, &columns, &Vec::from_iter(calls.iter().zip(&figures).map(row)));
    Ok(())
}

fn opa_call(program: &Path, folder: &Path, has_login: bool) -> Result<Call> {
    let (rules, address) = (folder.join("rules.rego"), free_address()?);
    std::fs::write(&rules, include_str!("rules.rego"))?;
    let mut command = Command::new(program);
    command.args(["run", "--server", "--skip-version-check", "--log-level", "error", "--addr", &address.to_string()]);
    if has_login {
        let access = folder.join("access.rego");
        std::fs::write(&access, format!("package system.authz\n\nallow := input.identity == \"{OPA_TOKEN}\"\n"))?;
        command.args(["--authentication=token", "--authorization=basic"]).arg(access);
    }

    let input = json!({ "action": "release.deploy", "hour": 12, "weekday": "monday", "project": "checkout",
        "environment": "checkout/production", "name": "production", "cluster": "eu-1" });
    Ok(Call {
        name: if has_login { "OPA" } else { "OPA, without a login" }.to_owned(),
        server: Server::start_at(command.arg(rules), address, &folder.join("opa.log"))?.into(),
        path: "/v1/data/countersign/applies".to_owned(),
        caller: has_login.then(|| Caller::token(OPA_TOKEN)).transpose()?,
        body: Some(json!({ "input": input })),
    })
}

fn free_address() -> Result<SocketAddr> {
    Ok(TcpListener::bind("127.0.0.1:0")?.local_addr()?)
}

/// Fails unless the simulation names OPA's `policies`, and the review passes.
async fn own_calls(demo: &Demo, suffix: &str, policies: &Value, database: &Path) -> Result<[Call; 4]> {
    demo.copy(database)?;
    let server = Arc::new(demo.serve(database)?);
    let call = |name: &str, path: String, caller: Option<&Caller>, body| Call {
        name: format!("{name}{suffix}"),
        server: server.clone(),
        path,
        caller: caller.cloned(),
        body,
    };
    let scenario =
        json!({ "action": "release.deploy", "target": { "environment": "checkout/production" }, "reason": "Fix" });
    let mut reviewed = scenario.clone();
    let approval = |name: &str| json!({ "by": format!("{name}@northwind.example"), "verdict": "approve" });
    reviewed["reviews"] = json!([approval("priya"), approval("sofia")]);
    let simulate = |name, body| call(name, "/api/v1/simulations".to_owned(), Some(&demo.token), Some(body));
    let simulation = simulate("simulation", scenario);
    let with_reviews = simulate("simulation with two reviews", reviewed);
    let answer = simulation.answer().await?;
    let names = answer["policies"].as_array().into_iter().flatten().filter(|policy| policy["matched"] == true);
    let mut names = Vec::from_iter(names.map(|policy| policy["name"].clone()));
    names.sort_by_key(Value::to_string);
    ensure!(json!(names) == *policies, "OPA answers {policies}, but Countersign {answer}");

    let review = call("unprotected admission review", connect_cluster(demo, &server).await?, None, Some(review()));
    let answer = review.answer().await?;
    ensure!(answer["response"]["allowed"] == true, "the review was denied: {answer}");
    server.settle().await?;
    let gate = call("a request's gate", format!("/api/v1/requests/{}/gate", demo.approved), Some(&demo.token), None);
    Ok([simulation, with_reviews, gate, review])
}

/// Adds a cluster whose gate enforces, and returns the path for its reviews.
async fn connect_cluster(demo: &Demo, server: &Server) -> Result<String> {
    let (mut client, admin) = (Client::connect(server.address).await?, demo.person("marcus"));
    let cluster = id_of(&client.post("/api/v1/clusters", admin, &json!({ "slug": "lab", "name": "Lab" })).await?)?;
    let connection = json!({ "enforce": true, "gateUrl": "https://127.0.0.1" });
    let connected =
        json_of(&client.post(&format!("/api/v1/clusters/{cluster}/gate/connection"), admin, &connection).await?)?;
    let after_host = connected["configuration"].as_str().and_then(|yaml| yaml.split_once("https://127.0.0.1"));
    let path = after_host.and_then(|(_, rest)| rest.split(['\n', '"', '\'']).next());
    Ok(path.with_context(|| format!("the gate has no URL: {connected}"))?.to_owned())
}

fn review() -> Value {
    let service = |port: u16| {
        json!({ "apiVersion": "v1", "kind": "Service", "metadata": { "name": "web", "namespace": "default" },
            "spec": { "ports": [{ "port": port }] } })
    };
    let (kind, resource) = (
        json!({ "group": "", "version": "v1", "kind": "Service" }),
        json!({ "group": "", "version": "v1", "resource": "services" }),
    );
    json!({ "apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "request": {
        "uid": "0", "kind": kind, "resource": resource, "name": "web", "namespace": "default", "operation": "UPDATE",
        "userInfo": { "username": "ethan@northwind.example" }, "object": service(81), "oldObject": service(80),
    } })
}

/// Returns the calls a second, and the server's microseconds of CPU time for each.
async fn run_round(call: &Arc<Call>, clients: usize) -> Result<(f64, f64)> {
    let (mut running, start, cpu) = (JoinSet::new(), Instant::now(), call.server.cpu()?);
    for _ in 0..clients {
        let call = call.clone();
        running.spawn(async move {
            let (mut client, mut count) = (Client::connect(call.server.address).await?, 0.0);
            while start.elapsed() < ROUND_DURATION {
                call.send(&mut client).await?;
                count += 1.0;
            }
            anyhow::Ok(count)
        });
    }
    let count: f64 = running.join_all().await.into_iter().sum::<Result<f64>>()?;
    Ok((count / start.elapsed().as_secs_f64(), (call.server.cpu()? - cpu).as_secs_f64() * 1e6 / count))
}
