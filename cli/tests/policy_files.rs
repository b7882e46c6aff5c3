//! Tests of `countersign policy list|actions|export|plan|apply` against a stub server. Tests against a real server are
//! in `server/tests/rest/policy_files.rs`.
#![allow(clippy::unwrap_used, reason = "a test may fail by panicking, in helpers as well")]

mod stub;

use std::fs;
use std::path::PathBuf;
use stub::{answered, countersign, err, out};

const FILE: &str = "\
policies:
  - name: Gate
    scope: organization
    quorum: { minApprovals: 2, requiredTeamIds: [SRF] }
bindings:
  - { policy: Gate, organization: true }
";

/// Writes `text` to a temporary file, which exists until the returned directory is dropped.
fn file(text: &str) -> (tempfile::TempDir, String) {
    let folder = tempfile::tempdir().unwrap();
    let path: PathBuf = folder.path().join("gates.yaml");
    fs::write(&path, text).unwrap();
    (folder, path.display().to_string())
}

#[test]
fn an_export_is_printed_as_yaml_or_json() {
    let set = r#"{"policies":[{"name":"Gate","scope":"project","quorum":{"minApprovals":1}}],"bindings":[]}"#;
    let (output, asked) = answered("200 OK", set, &["export"]);
    let yaml = "policies:\n- name: Gate\n  scope: project\n  quorum:\n    minApprovals: 1\nbindings: []\n";
    assert_eq!((output.status.code(), out(&output).as_str(), err(&output).as_str()), (Some(0), yaml, ""));
    assert!(asked[0].head.starts_with("get /api/v1/policy-set http/1.1"), "{}", asked[0].head);
    assert!(asked[0].head.contains("authorization: bearer csn_secret"));
    let (output, _) = answered("200 OK", set, &["export", "--output", "json"]);
    assert!(out(&output).starts_with("{\n  \"policies\": [\n"), "{}", out(&output));
}

#[test]
fn a_file_that_cannot_be_read_is_told_with_its_line_and_sent_nowhere() {
    let (_folder, path) = file("policies:\n  - nome: Gate\nbindings: []\n");
    for command in ["plan", "apply"] {
        let (output, asked) = answered("200 OK", "{}", &[command, &path]);
        assert_eq!((output.status.code(), asked.len()), (Some(2), 0));
        let told = err(&output);
        assert!(told.contains("gates.yaml:2:5: policies[0].nome: unknown field `nome`"), "{told}");
    }
    let (output, _) = answered("200 OK", "{}", &["plan", "/nowhere/gates.yaml"]);
    assert_eq!(output.status.code(), Some(2), "{}", err(&output));
}

#[test]
fn a_file_is_read_in_the_encoding_that_it_names() {
    let (folder, path) = file("");
    let plan = format!(r#"{{"base":"sha256:{}","changes":[]}}"#, "0".repeat(64));
    // PowerShell saves the output of `export` as UTF-16 with CRLF.
    let text = format!("\u{feff}{FILE}").replace('\n', "\r\n");
    fs::write(&path, text.encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<u8>>()).unwrap();
    let (output, asked) = answered("200 OK", &plan, &["plan", &path]);
    assert_eq!(output.status.code(), Some(0), "{}", err(&output));
    let sent: serde_json::Value = serde_json::from_str(&asked[0].body).unwrap();
    assert_eq!(sent["policies"][0]["quorum"]["requiredTeamIds"][0], "SRF");
    fs::write(folder.path().join("gates.yaml"), b"policies: [{ name: Gr\xf6\xdfe }]\n").unwrap();
    let (output, _) = answered("200 OK", &plan, &["plan", &path]);
    assert_eq!(output.status.code(), Some(2));
    assert!(err(&output).contains("Save it again as UTF-8"), "{}", err(&output));
}

#[test]
fn what_the_server_refuses_in_a_file_is_told_with_its_line() {
    let problem = r#"{"type":"x","title":"Invalid input","status":422,"detail":"some fields aren't valid",
        "errors":[{"field":"policies[1].quorum.requiredTeamIds","message":"team `SRF` not found"}]}"#;
    let (_first, first) = file("policies: [{ name: Other, scope: project }]\nbindings: []\n");
    let (_second, second) = file(FILE);
    let (output, asked) = answered("422 Unprocessable Content", problem, &["plan", &first, &second]);
    assert_eq!(output.status.code(), Some(13));
    let place = format!("{second}:4:50: policies[0].quorum.requiredTeamIds: team `SRF` not found");
    assert!(err(&output).contains(&place), "{}", err(&output));
    let sent: serde_json::Value = serde_json::from_str(&asked[0].body).unwrap();
    assert_eq!((&sent["policies"][0]["name"], &sent["policies"][1]["name"]), (&"Other".into(), &"Gate".into()));
}

#[test]
fn what_the_server_refuses_in_an_action_is_told_with_its_file() {
    let problem = r#"{"type":"x","title":"Invalid input","status":422,"detail":"some fields aren't valid",
        "errors":[{"field":"actions[1].risk","message":"must be medium, high or critical"},
            {"field":"policies[0].name","message":"is required"}]}"#;
    let (_first, first) = file("actions: [{ key: terraform.apply }]\npolicies: []\nbindings: []\n");
    let (_second, second) = file("policies: [{ name: '', scope: project }]\nbindings: []\n");
    let (_third, third) = file("actions:\n- { key: a.b, risk: huge }\npolicies: []\nbindings: []\n");
    let (output, asked) = answered("422 Unprocessable Content", problem, &["plan", &first, &second, &third]);
    let told = err(&output);
    assert!(told.contains(&format!("{third}:2:21: actions[0].risk: must be medium")), "{told}");
    assert!(told.contains(&format!("{second}:1:20: policies[0].name: is required")), "{told}");
    let sent: serde_json::Value = serde_json::from_str(&asked[0].body).unwrap();
    let keys: Vec<_> = sent["actions"].as_array().unwrap().iter().map(|action| action["key"].clone()).collect();
    assert_eq!(keys, ["terraform.apply", "a.b"]);
    let plan = format!(r#"{{"base":"sha256:{}","changes":[]}}"#, "0".repeat(64));
    let (_, asked) = answered("200 OK", &plan, &["plan", &second]);
    assert!(!asked[0].body.contains("actions"), "a file without them says nothing of them");
}

#[test]
fn a_plan_tells_what_becomes_of_actions() {
    let plan = format!(
        r#"{{"base":"sha256:{}","changes":[
        {{"change":"create-action","policy":"Terraform Apply","action":"terraform.apply","level":"organization",
            "says":"High risk. Target: environment."}},
        {{"change":"change-action","policy":"Migration","action":"database.migrate","level":"organization",
            "fields":[{{"field":"Risk","was":"High","is":"Critical"}}]}}]}}"#,
        "0".repeat(64)
    );
    let (_folder, path) = file(FILE);
    let (output, _) = answered("200 OK", &plan, &["plan", &path]);
    let told = "+ create action Terraform Apply (terraform.apply)\n    High risk. Target: environment.\n\
        ~ change action Migration (database.migrate)\n    Risk: High → Critical\n\n\
        1 action to create, 1 action to change.\n";
    assert_eq!(out(&output), told);
}

#[test]
fn actions_are_listed_with_their_keys_first() {
    let action = |key: &str, name: &str, archived: bool| {
        format!(
            r#"{{"key":"{key}","name":"{name}","verb":"Run","description":"","risk":"high","targets":["environment"],
            "type":"project","blockedByFreeze":true,"replacesOlder":false,"builtIn":false,"archived":{archived}}}"#
        )
    };
    let (own, old) = (action("terraform.apply", "Terraform Apply", false), action("old", "Old", true));
    let list = format!(r#"{{"items":[{own},{old},{}]}}"#, action("x", "X", false));
    let (output, asked) = answered("200 OK", &list, &["actions"]);
    let told =
        "terraform.apply  Terraform Apply (high risk, environment)\nx                X (high risk, environment)\n";
    assert_eq!((output.status.code(), out(&output).as_str()), (Some(0), told));
    assert!(asked[0].head.starts_with("get /api/v1/actions?limit=200 http/1.1"), "{}", asked[0].head);
    let (output, _) = answered("200 OK", &list, &["actions", "--archived", "--output", "json"]);
    let listed: serde_json::Value = serde_json::from_str(&out(&output)).unwrap();
    assert_eq!((listed.as_array().unwrap().len(), &listed[0]["key"]), (1, &"old".into()));
}

#[test]
fn a_plan_warns_beside_its_output_and_its_status_stays() {
    let plan = format!(
        r#"{{"base":"sha256:{}","changes":[],
        "warnings":[{{"code":"unknown-environment","policy":"Gate","says":"Did you mean Pré-prod?"}}]}}"#,
        "0".repeat(64)
    );
    let (_folder, path) = file(FILE);
    let (output, _) = answered("200 OK", &plan, &["plan", &path, "--exit-code"]);
    assert_eq!((output.status.code(), err(&output).as_str()), (Some(0), "warning: Gate: Did you mean Pré-prod?\n"));
    let (output, _) = answered("200 OK", &plan, &["plan", &path, "--output", "json"]);
    assert_eq!((output.status.code(), err(&output).as_str()), (Some(0), ""));
    assert!(out(&output).contains("\"unknown-environment\""), "{}", out(&output));
}

#[test]
fn any_other_refusal_is_told_with_its_violations() {
    let problem = r#"{"type":"x","title":"Policy violations","status":422,"detail":"policy violations",
        "violations":[{"code":"reason-required","message":"A reason is required.","policy":"Gate"}]}"#;
    let (output, _) = answered("422 Unprocessable Content", problem, &["export"]);
    let told = "refused: policy violations\n  Gate: A reason is required. (reason-required)\n";
    assert_eq!((output.status.code(), err(&output).as_str()), (Some(13), told));
    let problem = r#"{"title":"Policy violations",
        "violations":[{"code":"unknown-trigger","message":"Gate needs a member","policy":"Gate"}]}"#;
    let (output, _) = answered("422 Unprocessable Content", problem, &["export"]);
    let told = "refused: Policy violations\n  Gate needs a member (unknown-trigger)\n  \
                to say who started the job, add --triggered-by EMAIL\n";
    assert_eq!(err(&output), told);
    let (output, _) = answered("401 Unauthorized", r#"{"title":"Not authenticated"}"#, &["list"]);
    assert_eq!((output.status.code(), err(&output).as_str()), (Some(13), "refused: Not authenticated\n"));
}

#[test]
fn where_no_countersign_server_answers_it_is_not_reachable() {
    let (_folder, path) = file(FILE);
    for command in [&["list"][..], &["export"], &["plan", &path], &["apply", &path]] {
        // Nothing listens on a port that was just released.
        let port = std::net::TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap().port();
        let output = countersign(&format!("http://127.0.0.1:{port}")).args(command).output().unwrap();
        assert_eq!(output.status.code(), Some(14), "{command:?}: {}", err(&output));
        assert!(err(&output).starts_with("not reachable: "), "{}", err(&output));
    }
    for (status, says) in
        [("200 OK", "isn't from a Countersign server"), ("502 Bad Gateway", "a proxy in front of the server")]
    {
        let (output, _) = answered(status, "<html>", &["export"]);
        assert_eq!(output.status.code(), Some(14), "{}", err(&output));
        assert!(err(&output).contains(says), "{}", err(&output));
    }
}

#[test]
fn the_token_is_not_sent_on_to_another_address() {
    let (output, asked) = answered("308 Permanent Redirect\r\nlocation: https://elsewhere.example/", "", &["export"]);
    assert_eq!((output.status.code(), asked.len()), (Some(14), 1));
    assert!(err(&output).contains("https://elsewhere.example/"), "{}", err(&output));
}

#[test]
fn arguments_that_cannot_be_used_give_2() {
    let none = countersign("").env_remove("COUNTERSIGN_URL").arg("list").output().unwrap();
    assert_eq!(none.status.code(), Some(2));
    assert!(err(&none).contains("--url"), "{}", err(&none));
    let bad = countersign("countersign.example.com").arg("list").output().unwrap();
    assert_eq!(bad.status.code(), Some(2));
    assert!(err(&bad).contains("isn't a URL"), "{}", err(&bad));
    let certificates = ["list", "--ca-file", "/nowhere/ca.pem"];
    assert_eq!(countersign("https://localhost").args(certificates).output().unwrap().status.code(), Some(2));
}

#[test]
fn the_token_is_never_shown() {
    let help = countersign("https://localhost").args(["plan", "--help"]).output().unwrap();
    assert_eq!(help.status.code(), Some(0));
    assert!(out(&help).contains("COUNTERSIGN_TOKEN") && !out(&help).contains("csn_secret"), "{}", out(&help));
    assert!(out(&help).contains("Exit status:"));
}
