//! Tests of `countersign policy list|actions|export|plan|apply` against a stub server. Tests against a real server are
//! in `server/tests/rest/policy_files.rs`.

use crate::stub::{policy_command, run_against_stub, stderr_text, stdout_text};
use std::fs;
use std::path::PathBuf;

const POLICY_YAML: &str = "\
policies:
  - name: Gate
    scope: organization
    quorum: { minApprovals: 2, requiredTeamIds: [SRF] }
bindings:
  - { policy: Gate, organization: true }
";

/// Writes `text` to a temporary file, which exists until the returned directory is dropped.
fn temp_policy_file(text: &str) -> (tempfile::TempDir, String) {
    let folder = tempfile::tempdir().unwrap();
    let path: PathBuf = folder.path().join("gates.yaml");
    fs::write(&path, text).unwrap();
    (folder, path.display().to_string())
}

#[test]
fn export_is_printed_as_yaml_or_json() {
    let set = r#"{"policies":[{"name":"Gate","scope":"project","quorum":{"minApprovals":1}}],"bindings":[]}"#;
    let (output, calls) = run_against_stub("200 OK", set, &["export"]);
    let yaml = "policies:\n- name: Gate\n  scope: project\n  quorum:\n    minApprovals: 1\nbindings: []\n";
    assert_eq!(
        (output.status.code(), stdout_text(&output).as_str(), stderr_text(&output).as_str()),
        (Some(0), yaml, "")
    );
    assert!(calls[0].head.starts_with("get /api/v1/policy-set/file http/1.1"), "{}", calls[0].head);
    assert!(calls[0].head.contains("authorization: bearer csn_secret"));
    let (output, _) = run_against_stub("200 OK", set, &["export", "--output", "json"]);
    assert!(stdout_text(&output).starts_with("{\n  \"policies\": [\n"), "{}", stdout_text(&output));
}

#[test]
fn invalid_file_is_reported_with_its_line_and_not_sent() {
    let (_folder, path) = temp_policy_file("policies:\n  - nome: Gate\nbindings: []\n");
    for command in ["plan", "apply"] {
        let (output, calls) = run_against_stub("200 OK", "{}", &[command, &path]);
        assert_eq!((output.status.code(), calls.len()), (Some(2), 0));
        let stderr = stderr_text(&output);
        assert!(stderr.contains("gates.yaml:2:5: policies[0].nome: unknown field `nome`"), "{stderr}");
    }
    let (output, _) = run_against_stub("200 OK", "{}", &["plan", "/nowhere/gates.yaml"]);
    assert_eq!(output.status.code(), Some(2), "{}", stderr_text(&output));
}

#[test]
fn file_is_decoded_according_to_its_byte_order_mark() {
    let (folder, path) = temp_policy_file("");
    let plan = format!(r#"{{"base":"sha256:{}","changes":[]}}"#, "0".repeat(64));
    // PowerShell saves the output of `export` as UTF-16 with CRLF.
    let text = format!("\u{feff}{POLICY_YAML}").replace('\n', "\r\n");
    fs::write(&path, text.encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<u8>>()).unwrap();
    let (output, calls) = run_against_stub("200 OK", &plan, &["plan", &path]);
    assert_eq!(output.status.code(), Some(0), "{}", stderr_text(&output));
    let sent: serde_json::Value = serde_json::from_str(&calls[0].body).unwrap();
    assert_eq!(sent["policies"][0]["quorum"]["requiredTeamIds"][0], "SRF");
    fs::write(folder.path().join("gates.yaml"), b"policies: [{ name: Gr\xf6\xdfe }]\n").unwrap();
    let (output, _) = run_against_stub("200 OK", &plan, &["plan", &path]);
    assert_eq!(output.status.code(), Some(2));
    assert!(stderr_text(&output).contains("Save it again as UTF-8"), "{}", stderr_text(&output));
}

#[test]
fn server_validation_error_is_reported_with_file_and_line() {
    let problem = r#"{"type":"x","title":"Invalid input","status":422,"detail":"some fields aren't valid",
        "errors":[{"field":"policies[1].quorum.requiredTeamIds","message":"team `SRF` not found"}]}"#;
    let (_first, first) = temp_policy_file("policies: [{ name: Other, scope: project }]\nbindings: []\n");
    let (_second, second) = temp_policy_file(POLICY_YAML);
    let (output, calls) = run_against_stub("422 Unprocessable Content", problem, &["plan", &first, &second]);
    assert_eq!(output.status.code(), Some(13));
    let expected = format!("{second}:4:50: policies[0].quorum.requiredTeamIds: team `SRF` not found");
    assert!(stderr_text(&output).contains(&expected), "{}", stderr_text(&output));
    let sent: serde_json::Value = serde_json::from_str(&calls[0].body).unwrap();
    assert_eq!((&sent["policies"][0]["name"], &sent["policies"][1]["name"]), (&"Other".into(), &"Gate".into()));
}

#[test]
fn action_validation_error_is_reported_with_its_file() {
    let problem = r#"{"type":"x","title":"Invalid input","status":422,"detail":"some fields aren't valid",
        "errors":[{"field":"actions[1].risk","message":"must be medium, high or critical"},
            {"field":"policies[0].name","message":"is required"}]}"#;
    let (_first, first) = temp_policy_file("actions: [{ key: terraform.apply }]\npolicies: []\nbindings: []\n");
    let (_second, second) = temp_policy_file("policies: [{ name: '', scope: project }]\nbindings: []\n");
    let (_third, third) = temp_policy_file("actions:\n- { key: a.b, risk: huge }\npolicies: []\nbindings: []\n");
    let (output, calls) = run_against_stub("422 Unprocessable Content", problem, &["plan", &first, &second, &third]);
    let stderr = stderr_text(&output);
    assert!(stderr.contains(&format!("{third}:2:21: actions[0].risk: must be medium")), "{stderr}");
    assert!(stderr.contains(&format!("{second}:1:20: policies[0].name: is required")), "{stderr}");
    let sent: serde_json::Value = serde_json::from_str(&calls[0].body).unwrap();
    let keys: Vec<_> = sent["actions"].as_array().unwrap().iter().map(|action| action["key"].clone()).collect();
    assert_eq!(keys, ["terraform.apply", "a.b"]);
    let plan = format!(r#"{{"base":"sha256:{}","changes":[]}}"#, "0".repeat(64));
    let (_, calls) = run_against_stub("200 OK", &plan, &["plan", &second]);
    assert!(!calls[0].body.contains("actions"), "a file without them says nothing of them");
}

#[test]
fn plan_lists_changes_to_actions() {
    let plan = format!(
        r#"{{"base":"sha256:{}","changes":[
        {{"change":"create-action","policy":"Terraform Apply","action":"terraform.apply","level":"organization",
            "says":"High risk. Target: environment."}},
        {{"change":"change-action","policy":"Migration","action":"database.migrate","level":"organization",
            "fields":[{{"field":"Risk","was":"High","is":"Critical"}}]}}]}}"#,
        "0".repeat(64)
    );
    let (_folder, path) = temp_policy_file(POLICY_YAML);
    let (output, _) = run_against_stub("200 OK", &plan, &["plan", &path]);
    let expected = "+ create action Terraform Apply (terraform.apply)\n    High risk. Target: environment.\n\
        ~ change action Migration (database.migrate)\n    Risk: High → Critical\n\n\
        1 action to create, 1 action to change.\n";
    assert_eq!(stdout_text(&output), expected);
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
    let (output, calls) = run_against_stub("200 OK", &list, &["actions"]);
    let expected =
        "terraform.apply  Terraform Apply (high risk, environment)\nx                X (high risk, environment)\n";
    assert_eq!((output.status.code(), stdout_text(&output).as_str()), (Some(0), expected));
    assert!(calls[0].head.starts_with("get /api/v1/actions?limit=200 http/1.1"), "{}", calls[0].head);
    let (output, _) = run_against_stub("200 OK", &list, &["actions", "--archived", "--output", "json"]);
    let listed: serde_json::Value = serde_json::from_str(&stdout_text(&output)).unwrap();
    assert_eq!((listed.as_array().unwrap().len(), &listed[0]["key"]), (1, &"old".into()));
}

#[test]
fn plan_warnings_go_to_stderr_and_do_not_change_the_exit_status() {
    let plan = format!(
        r#"{{"base":"sha256:{}","changes":[],
        "warnings":[{{"code":"unknown-environment","policy":"Gate","says":"Did you mean Pré-prod?"}}]}}"#,
        "0".repeat(64)
    );
    let (_folder, path) = temp_policy_file(POLICY_YAML);
    let (output, _) = run_against_stub("200 OK", &plan, &["plan", &path, "--exit-code"]);
    assert_eq!(
        (output.status.code(), stderr_text(&output).as_str()),
        (Some(0), "warning: Gate: Did you mean Pré-prod?\n")
    );
    let (output, _) = run_against_stub("200 OK", &plan, &["plan", &path, "--output", "json"]);
    assert_eq!((output.status.code(), stderr_text(&output).as_str()), (Some(0), ""));
    assert!(stdout_text(&output).contains("\"unknown-environment\""), "{}", stdout_text(&output));
}

#[test]
fn other_refusals_are_printed_with_their_violations() {
    let problem = r#"{"type":"x","title":"Policy violations","status":422,"detail":"policy violations",
        "violations":[{"code":"reason-required","message":"A reason is required.","policy":"Gate"}]}"#;
    let (output, _) = run_against_stub("422 Unprocessable Content", problem, &["export"]);
    let expected = "refused: policy violations\n  Gate: A reason is required. (reason-required)\n";
    assert_eq!((output.status.code(), stderr_text(&output).as_str()), (Some(13), expected));
    let problem = r#"{"title":"Policy violations",
        "violations":[{"code":"unknown-trigger","message":"Gate needs triggeredBy","policy":"Gate"}]}"#;
    let (output, _) = run_against_stub("422 Unprocessable Content", problem, &["export"]);
    let expected = "refused: Policy violations\n  Gate needs triggeredBy (unknown-trigger)\n  \
                to say who started the job, add --triggered-by EMAIL\n";
    assert_eq!(stderr_text(&output), expected);
    let (output, _) = run_against_stub("401 Unauthorized", r#"{"title":"Not authenticated"}"#, &["list"]);
    assert_eq!((output.status.code(), stderr_text(&output).as_str()), (Some(13), "refused: Not authenticated\n"));
}

#[test]
fn missing_or_non_countersign_server_is_reported_as_not_reachable() {
    let (_folder, path) = temp_policy_file(POLICY_YAML);
    for command in [&["list"][..], &["export"], &["plan", &path], &["apply", &path]] {
        // Nothing listens on a port that was just released.
        let port = std::net::TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap().port();
        let output = policy_command(&format!("http://127.0.0.1:{port}")).args(command).output().unwrap();
        assert_eq!(output.status.code(), Some(14), "{command:?}: {}", stderr_text(&output));
        assert!(stderr_text(&output).starts_with("not reachable: "), "{}", stderr_text(&output));
    }
    for (status, expected) in
        [("200 OK", "isn't from a Countersign server"), ("502 Bad Gateway", "a proxy in front of the server")]
    {
        let (output, _) = run_against_stub(status, "<html>", &["export"]);
        assert_eq!(output.status.code(), Some(14), "{}", stderr_text(&output));
        assert!(stderr_text(&output).contains(expected), "{}", stderr_text(&output));
    }
}

#[test]
fn redirect_is_not_followed_with_the_token() {
    let (output, calls) =
        run_against_stub("308 Permanent Redirect\r\nlocation: https://elsewhere.example/", "", &["export"]);
    assert_eq!((output.status.code(), calls.len()), (Some(14), 1));
    assert!(stderr_text(&output).contains("https://elsewhere.example/"), "{}", stderr_text(&output));
}

#[test]
fn invalid_arguments_exit_with_2() {
    let none = policy_command("").env_remove("COUNTERSIGN_URL").arg("list").output().unwrap();
    assert_eq!(none.status.code(), Some(2));
    assert!(stderr_text(&none).contains("--url"), "{}", stderr_text(&none));
    let bad = policy_command("countersign.example.com").arg("list").output().unwrap();
    assert_eq!(bad.status.code(), Some(2));
    assert!(stderr_text(&bad).contains("isn't a URL"), "{}", stderr_text(&bad));
    let certificates = ["list", "--ca-file", "/nowhere/ca.pem"];
    assert_eq!(policy_command("https://localhost").args(certificates).output().unwrap().status.code(), Some(2));
}

#[test]
fn help_does_not_show_the_token() {
    let help = policy_command("https://localhost").args(["plan", "--help"]).output().unwrap();
    assert_eq!(help.status.code(), Some(0));
    assert!(
        stdout_text(&help).contains("COUNTERSIGN_TOKEN") && !stdout_text(&help).contains("csn_secret"),
        "{}",
        stdout_text(&help)
    );
    assert!(stdout_text(&help).contains("Exit status:"));
}
