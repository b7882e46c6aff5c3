//! Tests of CI jobs: identifying who triggered them, and authenticating with an ID token.

use crate::gate::{Gate, problem};
use crate::process::{Finish, Place};
use crate::stub::{Asked, Reply};
use serde_json::{Value, json};

const OPEN: [&str; 8] =
    ["request", "open", "--action", "release.deploy", "--project", "api", "--environment", "production"];

/// Returns a server that exchanges an ID token for an API token. It also issues ID tokens, as GitHub does.
fn gate() -> Gate {
    Gate::new(|asked, _| match () {
        () if asked.line.starts_with("GET /github?") => Some(match asked.header("authorization") {
            Some("bearer ask") => Reply::json("200 OK", json!({ "count": 1, "value": "id.of.job" })),
            _ => Reply::json("401 Unauthorized", ""),
        }),
        () if asked.is("POST", "/session/pipeline") => Some(match body(asked)["idToken"].as_str() {
            Some("id.of.job") => Reply::json(
                "201 Created",
                json!({ "token": "csn_job", "expiresAt": "2026-01-05T13:30:00Z",
                    "serviceAccount": { "id": "01900000-0000-7000-8000-0000000000d1", "name": "Deployments" } }),
            ),
            _ => problem("401 Unauthorized", "id-token-refused", "this ID token was already used. Each works once"),
        }),
        () => None,
    })
}

fn body(asked: &Asked) -> Value {
    serde_json::from_str(&asked.body).unwrap()
}

/// Returns the last call that opened a request.
fn opened(gate: &Gate) -> Asked {
    gate.stub.asked_for("POST", "/requests").pop().unwrap()
}

#[test]
fn whoever_started_the_job_counts_as_the_requester() {
    let (gate, place) = (gate(), Place::new());
    place.countersign(&gate.stub, &OPEN).done().expect(0, &[]);
    assert_eq!(body(&opened(&gate)).get("triggeredBy"), None);
    let job = |args: &[&str]| {
        let mut command = place.countersign(&gate.stub, args);
        command.env("GITHUB_ACTIONS", "true").env("GITHUB_ACTOR", "octocat").env("GITHUB_TRIGGERING_ACTOR", "hubot");
        command
    };
    job(&OPEN).done().expect(0, &[]);
    assert_eq!(body(&opened(&gate))["triggeredBy"], "github:hubot");
    let named: Vec<&str> = OPEN.into_iter().chain(["--triggered-by", "ana@example.com"]).collect();
    job(&named).done().expect(0, &[]);
    assert_eq!(body(&opened(&gate))["triggeredBy"], "ana@example.com");
}

#[test]
fn a_job_at_github_needs_no_stored_token() {
    let (gate, place) = (gate(), Place::new());
    let url = format!("{}/github?api=2", gate.stub.url());
    let job = |secret: &str| {
        let mut command = place.nobody(&gate.stub, &OPEN);
        command.env("GITHUB_ACTIONS", "true").env("GITHUB_ACTOR", "octocat");
        command.env("ACTIONS_ID_TOKEN_REQUEST_URL", &url).env("ACTIONS_ID_TOKEN_REQUEST_TOKEN", secret);
        command
    };
    job("ask").done().expect(0, &["#42"]);
    let asked = gate.stub.asked();
    assert!(asked[0].line.contains("/github?api=2&audience=http"), "{}", asked[0].line);
    assert_eq!(body(&asked[1]), json!({ "idToken": "id.of.job" }));
    let opened = opened(&gate);
    assert_eq!(opened.header("authorization"), Some("bearer csn_job"));
    // The ID token already identifies who triggered the job.
    assert_eq!(body(&opened).get("triggeredBy"), None);
    job("wrong").args(["--patience", "1s"]).done().expect(14, &["GitHub Actions didn't give an ID token: 401"]);
}

#[test]
fn a_job_at_gitlab_gives_its_id_token() {
    let (gate, place) = (gate(), Place::new());
    let job = |id_token: &str| {
        let mut command = place.nobody(&gate.stub, &OPEN);
        command.env("COUNTERSIGN_ID_TOKEN", id_token).env("COUNTERSIGN_SERVICE_ACCOUNT", "Deployments");
        command.env("COUNTERSIGN_ORGANIZATION", "acme");
        command
    };
    job("id.of.job").done().expect(0, &["#42"]);
    assert_eq!(
        body(&gate.stub.asked()[0]),
        json!({ "idToken": "id.of.job", "organization": "acme", "serviceAccount": "Deployments" })
    );
    assert_eq!(opened(&gate).header("authorization"), Some("bearer csn_job"));
    job("id.of.other").done().expect(13, &["this ID token was already used"]);
    // An empty variable counts as unset.
    job("").done().expect(2, &["you aren't logged in"]);
}
