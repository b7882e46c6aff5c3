//! The evidence that releases record in their events since 0.4.0, and the reports that they made from them.

use serde_json::Value;

use super::data::{RELEASES, ReleaseFixture, get, open_release};

/// Asserts that `current` has every value of `released`. Objects can have new fields.
fn assert_includes(current: &Value, released: &Value, path: &str) {
    match released {
        Value::Object(fields) => {
            for (name, field) in fields {
                assert!(current.get(name).is_some(), "{path}.{name} is gone");
                assert_includes(&current[name], field, &format!("{path}.{name}"));
            }
        }
        Value::Array(items) => {
            assert_eq!(current.as_array().map(Vec::len), Some(items.len()), "{path}");
            for (index, item) in items.iter().enumerate() {
                assert_includes(&current[index], item, &format!("{path}[{index}]"));
            }
        }
        _ => assert_eq!(current, released, "{path}"),
    }
}

/// Reads one of a release's reports. Its sentence about a new binding also named the usual mode.
fn read_report(release: &ReleaseFixture, file: &str) -> String {
    release.read_file(file).replace(" (enforce)", "").replace(" (test mode)", " in test mode")
}

fn released_report(release: &ReleaseFixture) -> Value {
    let mut report: Value = serde_json::from_str(&read_report(release, "report.json")).unwrap();
    // Release 0.6.0 counted a person's access as a change. Each in its report was approved, and in production.
    if release.format == 6 {
        let rows = report["requests"].as_array().unwrap();
        let accesses = rows.iter().filter(|row| row["accessUntil"].is_string()).count();
        for name in ["production", "approved"] {
            let count = &mut report["counts"]["changes"][name];
            *count = (count.as_u64().unwrap() - accesses as u64).into();
        }
    }
    report
}

#[test]
fn the_report_on_the_export_keeps_its_results_fields_and_columns() {
    for release in &RELEASES[3..] {
        let csv = tempfile::NamedTempFile::new().unwrap();
        let mut out = Vec::new();
        let export = release.file_path("export.jsonl");
        let key = release.file_path("key.pem");
        let command = ["countersign", "audit", "report", &export, "--public-key", &key];
        let flags = ["--output", "json", "--csv", csv.path().to_str().unwrap()];
        let status = cli::run(command.iter().chain(&flags), &mut out, &mut Vec::new());
        assert_eq!(status, 0, "{}", String::from_utf8_lossy(&out));

        let report = serde_json::from_slice::<Value>(&out).unwrap();
        let mut released = released_report(release);
        // These are sentences for people, so their wording can change.
        released.as_object_mut().unwrap().retain(|name, _| name != "verdict" && name != "limits");
        assert!(report["verdict"].is_string() && report["limits"][0].is_string(), "{report}");
        assert_includes(&report, &released, "report");

        let rows = std::fs::read_to_string(&csv).unwrap();
        let released_rows = read_report(release, "report.csv");
        assert_eq!(rows.lines().count(), released_rows.lines().count());
        for (row, released) in rows.lines().zip(released_rows.lines()) {
            assert!(row == released || row.starts_with(&format!("{released},")), "{row}\nwas\n{released}");
        }
    }
}

#[test]
fn exceptions_come_first_and_fail_the_command_only_with_the_flag() {
    let (export, key) = (RELEASES[3].file_path("export.jsonl"), RELEASES[3].file_path("key.pem"));
    let report = |flags: &[&str]| {
        let (command, mut out) = (["countersign", "audit", "report", &export, "--public-key", &key], Vec::new());
        let status = cli::run(command.iter().chain(flags), &mut out, &mut Vec::new());
        (status, String::from_utf8(out).unwrap())
    };
    let (status, out) = report(&[]);
    assert!(status == 0 && out.lines().next().unwrap().contains("need your attention"), "{out}");
    assert_eq!(report(&["--fail-on-exceptions"]).0, 1);
    assert_eq!(report(&["--fail-on-exceptions", "--until", "2020-01-01"]).0, 0);
    assert_eq!(report(&["--fail-on-exceptions", "--environment", "prodction"]).0, 1);
}

#[tokio::test]
async fn every_stored_approval_still_passes() {
    for release in &RELEASES[3..] {
        let (_site, owner, _) = open_release(release).await;
        let report = get(&owner, "/audit-events/report").await;
        let mut released = released_report(release);
        if release.format == 7 {
            // This database has one event more than its export: the review of request 24's session became overdue.
            let rows = released["requests"].as_array_mut().unwrap();
            let row = rows.iter_mut().find(|row| row["number"] == 24).unwrap();
            let exception = row["exceptions"][0].as_str().unwrap();
            let exception = exception.replace("which no one has reviewed yet", "whose review is overdue");
            row["exceptions"][0] = exception.into();
            row["sessionReviewOverdue"] = true.into();
        }
        for field in ["ok", "counts", "evidenceSince", "requests"] {
            assert_includes(&report[field], &released[field], field);
        }
    }
}
