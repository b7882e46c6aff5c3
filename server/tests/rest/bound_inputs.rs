//! Files, folders and a command that an approval covers besides the payload.

use std::fs;
use std::time::Duration;

use governance::Digest;
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::task::JoinHandle;

use crate::rest::api::{Api, TestAuth, api, id};
use crate::rest::command::{CliRunOutput, countersign, listen};
use crate::rest::examples::{deployment, simple_policy};

/// A pipeline with a binary plan, its readable form, and a folder of migrations.
struct Pipeline {
    api: Api,
    url: String,
    token: String,
    folder: TempDir,
}

impl Pipeline {
    async fn new() -> Self {
        let api = api().await;
        api.bind_policy(&api.person("di").await, simple_policy("Gate")).await;
        let TestAuth::Token(token) = api.pipeline().await else { panic!("a pipeline has a token") };
        let pipeline = Self { url: listen(&api).await, api, token, folder: tempfile::tempdir().unwrap() };
        fs::create_dir(pipeline.path("migrations")).unwrap();
        pipeline.write("plan.txt", b"Plan: 0 to add, 1 to change, 0 to destroy.\n");
        pipeline.write("plan", b"\xff\x00change");
        pipeline.write("migrations/1.sql", b"SELECT 1;");
        pipeline
    }

    fn path(&self, name: &str) -> String {
        self.folder.path().join(name).display().to_string()
    }

    fn write(&self, name: &str, content: &[u8]) {
        fs::write(self.path(name), content).unwrap();
    }

    /// Starts `countersign run`, with a command that copies the plan to the file `destination`.
    fn run(&self, options: &[&str], destination: &str) -> JoinHandle<CliRunOutput> {
        let [text, plan, migrations, destination] =
            ["plan.txt", "plan", "migrations", destination].map(|name| self.path(name));
        let ask = ["run", "--action", "release.deploy", "--project", "api", "--environment", "production"];
        let bind = ["--payload", &text, "--bind", &plan, "--bind", &migrations];
        countersign(&self.url, &self.token, &[&ask, &bind[..], options, &["--", "cp", &plan, &destination]].concat())
    }

    async fn wait_for_pending_request(&self) -> Value {
        let token = TestAuth::Token(self.token.clone());
        for _ in 0..1_000 {
            if let Some(request) = self.api.get(&token, "/requests?status=pending").await.expect(200)["items"].get(0) {
                return request.clone();
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        panic!("no request was opened");
    }

    async fn approve(&self, request: &Value) {
        self.api.approve(&self.api.person("ana").await, &id(request)).await;
    }
}

#[tokio::test]
async fn approvers_see_the_bound_inputs_and_the_bound_command_runs() {
    let pipeline = Pipeline::new().await;
    let running = pipeline.run(&[], "applied");
    let request = pipeline.wait_for_pending_request().await;
    let (api, plan) = (&pipeline.api, Digest::compute(b"\xff\x00change").to_string());
    let ana = api.person("ana").await;
    let bound = api.get(&ana, &format!("/requests/{}/bound", id(&request))).await.expect(200);
    assert_eq!(bound["files"][0], json!({ "path": pipeline.path("plan"), "digest": plan }));
    assert_eq!((&bound["files"][1]["fileCount"], &bound["command"][0]), (&json!(1), &json!("cp")));
    let TestAuth::Person(cookie) = &ana else { panic!("Ana is a person") };
    let page = api.server.get(&format!("/approvals/{}", id(&request))).add_header("cookie", cookie).await;
    for text in ["Also covered by the approval", "migrations", "applied", &plan[7..19]] {
        page.assert_text_contains(text);
    }
    pipeline.approve(&request).await;
    running.await.unwrap().expect(0);
    assert_eq!(fs::read(pipeline.path("applied")).unwrap(), b"\xff\x00change");
}

#[tokio::test]
async fn command_does_not_run_if_a_bound_file_or_folder_changed() {
    let pipeline = Pipeline::new().await;
    for (changed, named) in [("plan", "plan"), ("migrations/1.sql", "migrations"), ("migrations/2.sql", "migrations")] {
        let running = pipeline.run(&[], "applied");
        let request = pipeline.wait_for_pending_request().await;
        pipeline.write(changed, b"destroy");
        pipeline.approve(&request).await;
        let done = running.await.unwrap();
        assert!(done.err.contains(&pipeline.path(named)), "{}", done.err);
        done.expect(13);
        assert!(fs::read(pipeline.path("applied")).is_err(), "{changed}");
    }
}

#[tokio::test]
async fn second_job_can_only_run_the_command_that_the_first_one_bound() {
    let pipeline = Pipeline::new().await;
    let waiting = pipeline.run(&["--wait-only", "--idempotency-key", "job"], "applied");
    pipeline.approve(&pipeline.wait_for_pending_request().await).await;
    waiting.await.unwrap().expect(0);
    let second = ["--no-wait", "--idempotency-key", "job"];
    let refused = pipeline.run(&second, "elsewhere").await.unwrap();
    assert!(refused.err.contains("COMMAND differs from the first run"), "{}", refused.err);
    refused.expect(13);
    assert!(fs::read(pipeline.path("applied")).is_err() && fs::read(pipeline.path("elsewhere")).is_err());
    pipeline.run(&second, "applied").await.unwrap().expect(0);
    assert!(fs::read(pipeline.path("applied")).is_ok());
}

#[tokio::test]
async fn a_claim_with_the_digest_of_the_payload_alone_is_refused() {
    let api = api().await;
    let el = api.person("el").await;
    let mut body = deployment();
    body["payload"] = json!({ "json": 1 });
    body["bound"] = json!({ "command": ["./deploy.sh"] });
    let request = api.post(&el, "/requests", body).await.expect(201);
    let claim = async |digest: Value| {
        api.post(&el, &format!("/requests/{}/claim", id(&request)), json!({ "payloadDigest": digest })).await
    };
    let refused = claim(json!(Digest::compute("1"))).await.expect(422);
    assert!(refused["violations"].to_string().contains("payload-mismatch"), "{refused}");
    claim(request["payload"]["digest"].clone()).await.expect(200);
}

#[tokio::test]
async fn bound_inputs_are_refused_if_an_executor_or_the_server_runs_the_action() {
    let api = api().await;
    let di = api.person("di").await;
    api.post(&di, "/executors", json!({ "project": "api", "url": "https://deploy.example.com/" })).await.expect(201);
    for action in ["release.deploy", "environment.freeze"] {
        let body = json!({ "action": action, "target": deployment()["target"], "bound": { "command": ["true"] } });
        assert_eq!(api.post(&di, "/requests", body).await.expect(422)["errors"][0]["field"], "bound");
    }
}

#[tokio::test]
async fn staging_first_compares_the_command_only_with_its_flag() {
    for (flags, status) in [(&[][..], 0), (&["--bind-command"], 13)] {
        let api = api().await;
        let mut policy = simple_policy("Staging first");
        policy["quorum"] = json!({ "minApprovals": 0 });
        policy["requireSuccessIn"] = json!({ "environments": ["staging"] });
        api.bind_policy(&api.person("di").await, policy).await;
        let TestAuth::Token(token) = api.pipeline().await else { panic!("a pipeline has a token") };
        let (url, release) = (listen(&api).await, tempfile::NamedTempFile::new().unwrap());
        let deploy = async |version: &str, environment: &str| {
            fs::write(&release, version).unwrap();
            let ask = ["run", "--action", "release.deploy", "--project", "api", "--environment", environment];
            let rest = ["--no-wait", "--payload", release.path().to_str().unwrap(), "--", "true", environment];
            countersign(&url, &token, &[&ask, flags, &rest].concat()).await.unwrap()
        };
        deploy("1.0", "staging").await.expect(0);
        deploy("1.0", "production").await.expect(status);
        deploy("1.1", "production").await.expect(13);
    }
}
