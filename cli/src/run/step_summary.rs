//! Tells GitHub Actions how a run ended: in the job's summary for people, and in the step's outputs for later steps.

use crate::exit;
use crate::output::sanitize;
use crate::progress::describe_outcome;
use governance::support::terminal::strip_colours;
use governance::wire::requests::{RequestWithContext, ReviewView};
use std::fs::OpenOptions;
use std::io::Write;

/// A summary only informs, so a failure to write it is ignored. `hint` says how an open request goes on.
pub(super) fn append(request: Option<&RequestWithContext>, status: u8, failure: &str, hint: &str) {
    let text = match request {
        Some(request) => describe(request, status, hint),
        // Only an empty plan succeeds without a request.
        None if status == exit::SUCCESS => t!(run.summary_empty_plan).to_owned(),
        None => describe_refusal(failure),
    };
    append_to("GITHUB_STEP_SUMMARY", &text);
}

/// The exit status alone can't tell a wait from a failure, because COMMAND can end with any status.
pub(super) fn set_outcome(status: u8, has_claimed: bool) {
    let outcome = match status {
        exit::SUCCESS => "succeeded",
        _ if has_claimed => "failed",
        exit::PENDING => "waiting",
        _ => "stopped",
    };
    append_to("GITHUB_OUTPUT", &format!("outcome={outcome}"));
}

/// Adds a line to the file that this variable names, if it's set.
fn append_to(variable: &str, text: &str) {
    let Some(path) = std::env::var_os(variable) else { return };
    if let Ok(mut file) = OpenOptions::new().append(true).create(true).open(path) {
        let _ = writeln!(file, "{text}");
    }
}

fn describe_refusal(failure: &str) -> String {
    let lines = Vec::from_iter(strip_colours(failure).lines().map(|line| escape(line.trim())));
    format!("{}\n\n{}", t!(run.summary_not_opened), lines.join("\n\n"))
}

fn describe(request: &RequestWithContext, status: u8, hint: &str) -> String {
    let names = Vec::from_iter(request.counted_approvals().map(ReviewView::reviewer_label)).join(", ");
    let approvers = if names.is_empty() { t!(run.summary_no_one).to_owned() } else { escape(&names) };
    let (target, result) = (escape(&request.target.name), escape(&describe_outcome(request)));
    let summary = t!(
        run.summary,
        number = request.number,
        url = request.url,
        action = request.action.key(),
        target,
        approvers,
        result
    );
    let is_waiting = status == exit::PENDING && request.state.is_open();
    if is_waiting { format!("{summary}\n{hint}.") } else { summary }
}

/// Keeps other people's words from being read as Markdown or HTML.
fn escape(text: &str) -> String {
    let mut escaped = String::new();
    for character in sanitize(text).chars() {
        escaped.extend("\\`*_[]<>#@&~".contains(character).then_some('\\'));
        escaped.push(character);
    }
    escaped
}
