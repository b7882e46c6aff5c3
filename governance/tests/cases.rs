//! Runs policy test files: our own examples, and the cases collected from other projects' tests.

use governance::authoring::cases;
use std::path::{Path, PathBuf};

/// Returns the YAML and JSON files in a folder, sorted by path.
fn policy_test_files(folder: &Path) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let mut files: Vec<PathBuf> =
        entries.filter(|path| path.extension().is_some_and(|ending| ending == "yaml" || ending == "json")).collect();
    files.sort();
    assert!(!files.is_empty(), "{} holds no policy test file", folder.display());
    files
}

/// Runs every policy test file in a folder, and panics with a list of all failures.
fn assert_all_pass(folder: &Path) {
    let mut failures = String::new();
    for file in policy_test_files(folder) {
        let name = file.display();
        match cases::run(&std::fs::read_to_string(&file).unwrap()) {
            Ok(report) => {
                assert!(!report.cases.is_empty(), "{name} holds no case");
                for case in report.failures() {
                    failures += &format!("\n{name}, document {}, {}:", case.document, case.name);
                    for difference in &case.differences {
                        let cases::Difference { key, expected, came, why } = difference;
                        failures += &format!("\n  {key}: expected {expected}, came {came} ({})", why.join("; "));
                    }
                }
            }
            Err(problems) => {
                for problem in problems {
                    failures += &format!("\n{name}:{problem}");
                }
            }
        }
    }
    assert!(failures.is_empty(), "{failures}");
}

#[test]
fn own_examples_pass() {
    assert_all_pass(&Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/files"));
}

#[test]
fn cases_collected_from_other_projects_pass() {
    assert_all_pass(&Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/collected"));
}
