//! The results of running a policy test file.

use crate::support::yaml::Problem;
use serde::Serialize;
use std::fmt;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Report {
    pub warnings: Vec<Problem>,
    pub cases: Vec<CaseReport>,
}

impl Report {
    pub fn failures(&self) -> impl Iterator<Item = &CaseReport> {
        self.cases.iter().filter(|case| !case.passed())
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct CaseReport {
    /// The 1-based number of the file's YAML document that contains the case.
    pub document: usize,
    /// The first line of the case. Only set if the case failed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub line: Option<usize>,
    pub name: String,
    pub differences: Vec<Difference>,
}

impl CaseReport {
    pub fn passed(&self) -> bool {
        self.differences.is_empty()
    }
}

/// A failed expectation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Difference {
    /// A key of `expect`, or `reviews[0].expect`.
    pub key: String,
    pub expected: ReportValue,
    /// The actual value.
    pub came: ReportValue,
    /// Sentences that explain the actual value.
    pub why: Vec<String>,
}

/// An expected or actual value in a report.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(untagged)]
pub enum ReportValue {
    Word(String),
    List(Vec<String>),
}

impl fmt::Display for ReportValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Word(word) => f.write_str(word),
            Self::List(words) if words.is_empty() => f.write_str(t!(policy_tests.none)),
            Self::List(words) => f.write_str(&words.join(", ")),
        }
    }
}
