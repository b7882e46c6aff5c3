//! Writes a report as CSV, JSON or one self-contained HTML file, a row at a time.

use super::{CheckResult, Report};
use crate::reporting::evidence::ApprovalBasis;
use serde::{Serialize, Serializer};
use serde_json::{Value, json};
use std::io::{self, Write};

/// The members of a [`ReportRow`](super::ReportRow). Programs read these columns, so new ones come last.
const CSV_COLUMNS: &[&str] = &[
    "number",
    "check",
    "problems",
    "basis",
    "action",
    "target",
    "requester",
    "approvers",
    "policies",
    "openedAt",
    "approvedAt",
    "ranAt",
    "result",
    "session",
    "sessionReason",
    "sessionJustified",
    "sessionReviewer",
    "digest",
    "id",
    "changes",
    "production",
    "exceptions",
    "tickets",
    "reason",
    "artifact",
    "commit",
    "requirements",
    "requesterId",
    "approverIds",
    "letThroughBy",
    "letThroughById",
    "sessionReviewerId",
    "sessionReviewedAt",
    "sessionReviewOverdue",
    "tokenAudiences",
    "tokenSubject",
    "accessUntil",
];

/// Leading characters that make a spreadsheet treat a cell as a formula. Some spreadsheets also accept the four
/// full-width forms at the end.
const FORMULA_PREFIXES: [char; 11] = ['=', '+', '-', '@', '\t', '\r', '\n', '＝', '＋', '－', '＠'];

#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::EnumString, strum::IntoStaticStr)]
#[strum(serialize_all = "lowercase", const_into_str, ascii_case_insensitive)]
pub enum ReportFormat {
    Html,
    Csv,
    Json,
}

impl ReportFormat {
    pub const ALL: &'static [Self] = &[Self::Html, Self::Csv, Self::Json];

    pub const fn media_type(self) -> &'static str {
        match self {
            Self::Html => "text/html; charset=utf-8",
            Self::Csv => "text/csv; charset=utf-8; header=present",
            Self::Json => "application/json",
        }
    }
}

#[derive(Serialize)]
struct JsonReport<'a> {
    #[serde(flatten)]
    summary: Value,
    #[serde(serialize_with = "serialize_exceptions")]
    exceptions: &'a Report,
    #[serde(serialize_with = "serialize_rows")]
    requests: &'a Report,
}

fn serialize_exceptions<S: Serializer>(report: &Report, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_seq(report.describe_exceptions())
}

fn serialize_rows<S: Serializer>(report: &Report, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_seq(report.rows())
}

impl Report {
    pub fn write(&self, format: ReportFormat, out: &mut dyn Write) -> io::Result<()> {
        let out = &mut io::BufWriter::with_capacity(1 << 16, out);
        match format {
            ReportFormat::Html => self.write_html(out),
            ReportFormat::Csv => self.write_csv(out),
            ReportFormat::Json => self.write_json(out),
        }?;
        out.flush()
    }

    fn write_json(&self, out: &mut impl Write) -> io::Result<()> {
        let bases: Value =
            ApprovalBasis::ALL.iter().map(|basis| (basis.into_str(), self.count_basis(*basis))).collect();
        let summary = json!({
            "ok": self.is_ok(),
            "status": self.status(),
            "verdict": self.verdict(),
            "fault": self.fault,
            "organizationName": self.header.organization_name,
            "head": self.header.head,
            "events": self.events,
            "evidenceSince": self.history.since,
            "selection": self.selection,
            "warnings": self.warnings,
            "leftOut": self.left_out,
            "counts": {
                "requests": self.requests.len(),
                "passed": self.count(CheckResult::Passed),
                "failed": self.count(CheckResult::Failed),
                "notCheckable": self.count(CheckResult::NotCheckable),
                "basis": bases,
                "changes": self.change_counts(),
            },
            "overdueReviews": self.overdue_reviews(),
            "weakerPeriods": self.weaker,
            "limits": self.limits().1,
        });
        serde_json::to_writer_pretty(&mut *out, &JsonReport { summary, exceptions: self, requests: self })?;
        writeln!(out)
    }

    fn write_csv(&self, out: &mut impl Write) -> io::Result<()> {
        let mut table = csv::WriterBuilder::new().terminator(csv::Terminator::CRLF).from_writer(out);
        table.write_record(CSV_COLUMNS)?;
        // Without this row, a broken log would look like a quiet period.
        let problem = self.problem.iter().map(|problem| json!({ "check": CheckResult::Failed, "problems": problem }));
        for row in problem.chain(self.rows().map(|row| json!(row))) {
            table.write_record(CSV_COLUMNS.iter().map(|column| escape_formula(csv_cell(&row[column]))))?;
        }
        table.flush()
    }
}

fn csv_cell(value: &Value) -> String {
    match value {
        Value::Null => String::new(),
        Value::String(text) => text.clone(),
        Value::Array(items) => items.iter().map(csv_cell).collect::<Vec<_>>().join("; "),
        other => other.to_string(),
    }
}

/// Prefixes an apostrophe if a spreadsheet would treat the cell as a formula (OWASP, "CSV Injection").
///
/// A spreadsheet that splits at semicolons ignores our quotes, so a cell can also start after a semicolon or a line
/// break. A formula there gets a space: `a;=1` becomes `a; =1`.
pub fn escape_formula(cell: String) -> String {
    let starts_formula = |text: &str| text.trim_start_matches('"').starts_with(FORMULA_PREFIXES);
    let mut escaped = String::from(if cell.starts_with(FORMULA_PREFIXES) { "'" } else { "" });
    for (index, part) in cell.split_inclusive([';', '\r', '\n']).enumerate() {
        if index > 0 && starts_formula(part.trim_end_matches(['\r', '\n'])) {
            escaped.push(' ');
        }
        escaped.push_str(part);
    }
    escaped
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formulas_are_escaped_and_other_cells_are_unchanged() {
        for formula in ["=1+1", "+1", "-1", "@SUM(A1)", "\t=1", "＝1"] {
            assert_eq!(escape_formula(formula.to_owned()), format!("'{formula}"));
        }
        for (cell, escaped) in [
            ("\r=1", "'\r =1"),
            ("\n=1", "'\n =1"),
            ("Fix totals;=1+1", "Fix totals; =1+1"),
            ("a;\"=1\r\n\r\n@b", "a; \"=1\r\n\r\n @b"),
        ] {
            assert_eq!(escape_formula(cell.to_owned()), escaped);
        }
        for plain in ["", "a;b\nc", "a = b", "'=1", "12", " =1"] {
            assert_eq!(escape_formula(plain.to_owned()), plain);
        }
    }
}
