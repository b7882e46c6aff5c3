//! Runs every shell snippet in the documentation, as a reader would copy it.

mod scenarios;
mod shell;
mod snippets;

use crate::fake_server::{REQUEST_ID, problem};
use crate::stub::{RecordedCall, Reply, Stub};
use scenarios::DeploymentScenario;
use serde_json::json;
use shell::SnippetShell;
use snippets::DocSnippet;
use std::process::Output;
use std::thread;

/// Shell options to test with. Some CI systems stop a script at the first failure, and others don't.
const SHELL_OPTIONS: [&[&str]; 2] = [&["-e"], &[]];

/// Returns whether the snippet runs something that needs approval.
fn is_deployment(snippet: &DocSnippet) -> bool {
    snippet.jobs.iter().any(|job| job.contains("countersign run ") || job.contains("/claim"))
}

#[test]
fn deployment_snippets_deploy_only_after_an_approval() {
    let texts: Vec<DocSnippet> = snippets::all().into_iter().filter(is_deployment).collect();
    // The snippets are in the README, the guides and the integration recipes.
    assert_eq!(texts.len(), 17, "{:?}", texts.iter().map(|text| &text.location).collect::<Vec<_>>());
    thread::scope(|scope| {
        for text in &texts {
            for options in SHELL_OPTIONS {
                scope.spawn(move || DeploymentScenario::ALL.iter().for_each(|outcome| outcome.check(text, options)));
            }
        }
    });
}

#[test]
fn other_snippets_succeed_and_stop_at_the_first_refusal() {
    for text in snippets::all().iter().filter(|text| !is_deployment(text)) {
        let (succeeded, output, calls) = run_snippet(text, usize::MAX);
        assert!(succeeded, "{}: {output}", text.location);
        for refused in 0..calls {
            let (succeeded, output, _) = run_snippet(text, refused);
            assert!(!succeeded, "{} goes on after refusal {refused}: {output}", text.location);
        }
    }
}

#[test]
fn shown_commands_and_their_flags_exist() {
    let mut commands = snippets::shown_commands();
    commands.retain(|command| command.starts_with("countersign "));
    assert!(commands.len() > 10, "{commands:?}");
    for command in &commands {
        let words = Vec::from_iter(command.split_whitespace().take_while(|word| !["--", "|", "#"].contains(word)));
        let is_name = |word: &&str| word.starts_with(char::is_lowercase);
        let name = words.iter().copied().take(3).take_while(is_name);
        let mut help = Vec::new();
        assert_eq!(cli::run(name.chain(["--help"]), &mut help, &mut Vec::new()), 0, "{command}");
        let help = String::from_utf8(help).unwrap();
        for flag in words.iter().filter(|word| word.starts_with("--")) {
            assert!(help.contains(flag.split('=').next().unwrap()), "{command}: {flag}");
        }
    }
}

#[test]
fn pages_show_the_recipes_as_they_are() {
    for (page, recipe) in [
        ("start/github-actions.md", "github-actions.yml"),
        ("start/gitlab-ci.md", "gitlab-ci.yml"),
        ("guides/pipelines.md", "deploy-gate.sh"),
        ("guides/policies-in-git.md", "policies-gitlab-ci.yml"),
    ] {
        let recipe = snippets::read(&format!("docs/integrations/{recipe}"));
        assert!(snippets::read(&format!("docs/{page}")).contains(&recipe), "{page} must have:\n{recipe}");
    }
}

#[test]
fn commit_message_cannot_expand_the_token_variable() {
    // Kubernetes expands `$(NAME)` in a variable's value if `NAME` is defined above it.
    let recipe = snippets::read("docs/integrations/tekton.yaml");
    let (_, below) = recipe.split_once("- name: COUNTERSIGN_TOKEN").unwrap();
    let (variables, _) = below.split_once("script:").unwrap();
    assert!(!variables.contains("$(params."), "{variables}");
    // GitLab expands `$NAME` in the variables that it creates from commit messages.
    for job in
        snippets::all().iter().filter(|text| text.location.ends_with("gitlab-ci.yml")).flat_map(|text| &text.jobs)
    {
        assert!(!job.contains("$CI_COMMIT_TITLE") && !job.contains("$CI_COMMIT_MESSAGE"), "{job}");
    }
}

/// Runs a snippet against a server that refuses the call with index `refused`. Returns whether the snippet succeeded,
/// its output, and the number of calls it made.
fn run_snippet(snippet: &DocSnippet, refused: usize) -> (bool, String, usize) {
    let mut calls = 0..;
    let stub = Stub::new(move |http_call| match calls.next() {
        Some(call) if call == refused => problem("403 Forbidden", "forbidden", "you don't have this permission"),
        _ => success_reply(http_call),
    });
    let reader = SnippetShell::new();
    let run = |job: &String| reader.start(&stub.url(), &["-e"], job).wait_with_output().unwrap();
    let outputs: Vec<Output> = snippet.jobs.iter().map(run).collect();
    let succeeded = outputs.iter().all(|output| output.status.success());
    (succeeded, format!("{outputs:?}"), stub.calls().len())
}

fn success_reply(call: &RecordedCall) -> Reply {
    let body = match call.line.split('?').next().unwrap_or_default() {
        "GET /api/v1/audit-events/export" => {
            return Reply::json("200 OK", snippets::first_code_block("docs/reference/audit-format.md", "jsonl"));
        }
        "GET /api/v1/policy-set/file" => json!({ "policies": [], "bindings": [] }),
        "POST /api/v1/policy-set/plan" => json!({ "base": format!("sha256:{}", "0".repeat(64)), "changes": [] }),
        "GET /api/v1/coverage" => json!({ "action": "release.deploy", "items": [{
            "target": { "name": "api / production" }, "production": true, "needsApproval": "always",
            "label": "1 approval", "approvals": 1, "unsatisfiable": [], "policies": [],
        }] }),
        "PUT /api/v1/policy-set" => json!({ "outcome": "done" }),
        "POST /api/v1/break-glass-sessions" => json!({ "session": { "id": REQUEST_ID } }),
        _ => json!({ "debt": "settled" }),
    };
    Reply::json("200 OK", body)
}
