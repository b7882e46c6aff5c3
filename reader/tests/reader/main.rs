//! Tests of the reader of payloads. `tests/payloads` has the output of real tools.
#![allow(clippy::unwrap_used, reason = "tests may panic")]

mod bases;
mod comparison;
mod diffs;
mod documents;
mod doubts;
mod headings;
mod images;
mod limits;
mod losses;
mod messages;
mod names;
mod plans;
mod properties;
mod recreation;
mod secrets;
mod sql;
mod versions;

use governance::Payload;
use governance::payloads::change_summary::ChangeSummary;
use reader::read_changes;

const YAML: &str = "application/yaml";
const JSON: &str = "application/json";
const SQL: &str = "application/sql";
const DIFF: &str = "text/x-diff";
const TEXT: &str = "text/plain";

fn fixture(path: &str) -> String {
    std::fs::read_to_string(format!("{}/tests/payloads/{path}", env!("CARGO_MANIFEST_DIR"))).unwrap()
}

/// Returns the media type that the CLI sends for a file.
fn media_type(path: &str) -> &'static str {
    match path.rsplit('.').next().unwrap() {
        "yaml" => YAML,
        "json" => JSON,
        "sql" => SQL,
        "diff" => DIFF,
        _ => TEXT,
    }
}

fn payload(media_type: &str, before: Option<&str>, text: &str) -> Payload {
    Payload::Text { media_type: media_type.into(), text: text.into(), before: before.map(str::to_owned) }
}

fn summary(media_type: &str, before: Option<&str>, text: &str) -> ChangeSummary {
    read_changes(&payload(media_type, before, text)).summary()
}

fn summary_of_file(before: Option<&str>, path: &str) -> ChangeSummary {
    summary(media_type(path), before.map(fixture).as_deref(), &fixture(path))
}

fn dangerous_lines(summary: &ChangeSummary) -> Vec<String> {
    summary.lines.iter().filter(|line| !line.dangers.is_empty()).map(|line| line.to_text()).collect()
}

/// Returns the dangers, and `?` if the payload wasn't read in full: "destroy secret ?".
fn verdict(summary: &ChangeSummary) -> String {
    let is_unreadable = summary.doubt == Some(governance::payloads::danger::Doubt::Unreadable);
    summary.dangers.words().into_iter().chain(is_unreadable.then(|| "?".to_owned())).collect::<Vec<_>>().join(" ")
}

/// Runs all cases before it fails, and lists those whose result differs.
fn assert_all<'a>(cases: impl IntoIterator<Item = (&'a str, &'a str)>, result: impl Fn(&str) -> String) {
    let results = cases.into_iter().map(|(input, expected)| (input, expected, result(input)));
    let wrong: Vec<_> =
        results.filter(|(_, expected, actual)| expected != actual).map(|case| format!("{case:?}")).collect();
    assert!(wrong.is_empty(), "(input, expected, actual):\n{}", wrong.join("\n"));
}
