//! Each policy file of the manual can be planned against the demo, and each file of cases passes.

use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use serde_json::json;
use server::demo;
use server::router::router;
use service::accounts::login;
use service::tokens;
use tokio::net::TcpListener;

use crate::rest::command::countersign;
use crate::site::site;

fn pages() -> Vec<PathBuf> {
    let docs = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs");
    let folders = ["start", "guides", "operation", "reference"].map(|folder| fs::read_dir(docs.join(folder)).unwrap());
    folders.into_iter().flatten().map(|entry| entry.unwrap().path()).collect()
}

/// Returns the YAML blocks of a page, except for alert rules, and for pipelines, which the command's tests run.
fn examples(page: &str) -> impl Iterator<Item = &str> {
    let blocks = page.split("```yaml\n").skip(1).filter_map(|rest| rest.split("```").next());
    let is_other_file = |line: &str| ["  script:", "jobs:", "groups:"].iter().any(|key| line.starts_with(key));
    blocks.filter(move |block| !block.lines().any(is_other_file))
}

#[tokio::test]
async fn every_yaml_example_is_a_complete_file() {
    let site = site().await;
    let system = &site.system;
    let offered = demo::seed(system).await.unwrap().logins.0.remove(0);
    let signed_in = login::login(system, &offered.email, &offered.password.into(), [127, 0, 0, 1].into()).await;
    let owner = login::caller(system, signed_in.unwrap().login, None).await.unwrap();
    let body = serde_json::from_value(json!({ "name": "plans", "scopes": ["requests.read"] })).unwrap();
    let token = tokens::issue(system, &owner, body, None).await.unwrap().secret;
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let service = router(site.state.clone()).into_make_service_with_connect_info::<SocketAddr>();
    tokio::spawn(axum::serve(listener, service).into_future());

    let folder = tempfile::tempdir().unwrap();
    let policies = folder.path().join("policies.yaml").display().to_string();
    let cases = folder.path().join("cases.yaml").display().to_string();
    let mut count = 0;
    let mut failures = String::new();
    for path in pages() {
        for example in examples(&fs::read_to_string(&path).unwrap()) {
            count += 1;
            let failure = if example.contains("cases:") {
                fs::write(&cases, example).unwrap();
                let mut out = Vec::new();
                let mut err = Vec::new();
                let status = cli::run(["countersign", "policy", "test", &policies, &cases], &mut out, &mut err);
                (status != 0).then(|| String::from_utf8([out, err].concat()).unwrap())
            } else {
                fs::write(&policies, example).unwrap();
                let planned = countersign(&url, &token, &["policy", "plan", &policies]).await.unwrap();
                (planned.status != 0).then_some(planned.err)
            };
            failures.extend(failure.map(|failure| format!("{}:\n{example}{failure}\n", path.display())));
        }
    }
    assert!(count > 10 && failures.is_empty(), "{count} examples\n{failures}");
}
