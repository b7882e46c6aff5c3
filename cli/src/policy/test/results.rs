//! The results of `policy test`, which are also its JSON output.

use governance::authoring::cases::{CaseReport, Problem, Report};
use serde::Serialize;

#[derive(Serialize)]
pub struct PolicyTestResults {
    pub passed: usize,
    pub failed: usize,
    /// The number of files that couldn't be read or parsed.
    pub unreadable: usize,
    pub files: Vec<FileResult>,
}

#[derive(Serialize)]
pub struct FileResult {
    pub file: String,
    /// The I/O error, if the file couldn't be opened.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
    /// Errors in the file's contents. If there are any, none of its cases ran.
    pub problems: Vec<Problem>,
    pub warnings: Vec<Problem>,
    pub cases: Vec<CaseResult>,
}

#[derive(Serialize)]
pub struct CaseResult {
    pub passed: bool,
    #[serde(flatten)]
    pub report: CaseReport,
}

impl FileResult {
    pub fn new(file: &str, outcome: Result<Report, Vec<Problem>>) -> Self {
        let (report, problems) = match outcome {
            Ok(report) => (report, Vec::new()),
            Err(problems) => (Report::default(), problems),
        };
        let result = |report: CaseReport| CaseResult { passed: report.passed(), report };
        let cases = report.cases.into_iter().map(result).collect();
        Self {
            file: crate::input::display_name(file).to_owned(),
            error: None,
            problems,
            warnings: report.warnings,
            cases,
        }
    }

    /// Creates the result for a file that couldn't be opened.
    pub fn unreadable(file: &str, error: String) -> Self {
        Self { error: Some(error), ..Self::new(file, Ok(Report::default())) }
    }

    fn is_readable(&self) -> bool {
        self.error.is_none() && self.problems.is_empty()
    }
}

impl PolicyTestResults {
    pub fn from_files(files: Vec<FileResult>) -> Self {
        let cases = || files.iter().flat_map(|file| &file.cases);
        Self {
            passed: cases().filter(|case| case.passed).count(),
            failed: cases().filter(|case| !case.passed).count(),
            unreadable: files.iter().filter(|file| !file.is_readable()).count(),
            files,
        }
    }

    /// Returns 0 if all cases passed, 1 if any failed, and 2 if a file couldn't be read.
    pub fn exit_status(&self) -> u8 {
        match (self.unreadable, self.failed) {
            (0, 0) => 0,
            (0, _) => 1,
            _ => 2,
        }
    }
}
