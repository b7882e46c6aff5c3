//! Runs every shell snippet in the documentation, as a reader would copy it.

mod outcomes;
mod reader;
mod texts;

use crate::gate::{ID, problem};
use crate::stub::{Asked, Reply, Stub};
use outcomes::Outcome;
use reader::Reader;
use serde_json::json;
use std::process::Output;
use std::thread;
use texts::Text;

/// Shell options to test with. Some CI systems stop a script at the first failure, and others don't.
const SHELLS: [&[&str]; 2] = [&["-e"], &[]];

/// Returns whether the snippet runs something that needs approval.
fn deploys(text: &Text) -> bool {
    text.jobs.iter().any(|job| job.contains("countersign run ") || job.contains("/claim"))
}

#[test]
fn texts_that_deploy_do_so_only_after_an_approval() {
    let texts: Vec<Text> = texts::all().into_iter().filter(deploys).collect();
    // The snippets are in the README, the guides and the integration recipes.
    assert_eq!(texts.len(), 12, "{:?}", texts.iter().map(|text| &text.place).collect::<Vec<_>>());
    thread::scope(|scope| {
        for text in &texts {
            for options in SHELLS {
                scope.spawn(move || Outcome::ALL.iter().for_each(|outcome| outcome.check(text, options)));
            }
        }
    });
}

#[test]
fn all_other_texts_work_and_stop_at_the_first_refusal() {
    for text in texts::all().iter().filter(|text| !deploys(text)) {
        let (succeeded, says, calls) = attempt(text, usize::MAX);
        assert!(succeeded, "{}: {says}", text.place);
        for refused in 0..calls {
            let (succeeded, says, _) = attempt(text, refused);
            assert!(!succeeded, "{} goes on after refusal {refused}: {says}", text.place);
        }
    }
}

#[test]
fn a_commit_message_cannot_spell_out_the_token() {
    // Kubernetes expands `$(NAME)` in a variable's value if `NAME` is defined above it.
    let recipe = texts::read("docs/integrations/tekton.yaml");
    let (_, below) = recipe.split_once("- name: COUNTERSIGN_TOKEN").unwrap();
    let (variables, _) = below.split_once("script:").unwrap();
    assert!(!variables.contains("$(params."), "{variables}");
    // GitLab expands `$NAME` in the variables that it creates from commit messages.
    for job in texts::all().iter().filter(|text| text.place.ends_with("gitlab-ci.yml")).flat_map(|text| &text.jobs) {
        assert!(!job.contains("$CI_COMMIT_TITLE") && !job.contains("$CI_COMMIT_MESSAGE"), "{job}");
    }
}

/// Runs a snippet against a server that refuses the call with index `refused`. Returns whether the snippet succeeded,
/// its output, and the number of calls it made.
fn attempt(text: &Text, refused: usize) -> (bool, String, usize) {
    let mut calls = 0..;
    let stub = Stub::new(move |asked| match calls.next() {
        Some(call) if call == refused => problem("403 Forbidden", "forbidden", "you don't have this permission"),
        _ => answer(asked),
    });
    let reader = Reader::new();
    let run = |job: &String| reader.start(&stub.url(), &["-e"], job).wait_with_output().unwrap();
    let outputs: Vec<Output> = text.jobs.iter().map(run).collect();
    let succeeded = outputs.iter().all(|output| output.status.success());
    (succeeded, format!("{outputs:?}"), stub.asked().len())
}

/// Returns a successful response for the call.
fn answer(asked: &Asked) -> Reply {
    let body = match asked.line.split('?').next().unwrap_or_default() {
        "GET /api/v1/audit-events/export" => {
            return Reply::json("200 OK", texts::block("docs/audit-format.md", "jsonl"));
        }
        "GET /api/v1/policy-set" => json!({ "policies": [], "bindings": [] }),
        "POST /api/v1/policy-set/plan" => json!({ "base": format!("sha256:{}", "0".repeat(64)), "changes": [] }),
        "PUT /api/v1/policy-set" => json!({ "outcome": "done" }),
        "POST /api/v1/break-glass-sessions" => json!({ "session": { "id": ID } }),
        _ => json!({ "debt": "settled" }),
    };
    Reply::json("200 OK", body)
}
