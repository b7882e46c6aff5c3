//! Prints test results as text: failed cases to stdout, and file errors and warnings to stderr.

use super::results::{CaseResult, FileResult, PolicyTestResults};
use crate::Streams;
use crate::log_writer::LogWriter;
use crate::output::{BOLD, DIM, GREEN, RED, YELLOW};
use anstyle::Style;
use governance::authoring::cases::Problem;
use std::io::{self, Write};

/// Prints failures, warnings and errors, followed by the totals.
pub fn print(results: &PolicyTestResults, streams: &mut Streams) -> io::Result<()> {
    for file in &results.files {
        print_diagnostics(streams.err, file)?;
        for case in file.cases.iter().filter(|case| !case.passed) {
            print_failed_case(&mut LogWriter::new(streams.out), &file.file, case)?;
        }
    }
    print_totals(streams.out, results)
}

fn print_diagnostics(err: &mut dyn Write, file: &FileResult) -> io::Result<()> {
    let name = &file.file;
    if let Some(error) = &file.error {
        writeln!(err, "{RED}{}{RED:#}: {BOLD}{name}{BOLD:#}: {error}", t!(common.error))?;
    }
    let mut print_problem = |style: Style, label: &str, problem: &Problem| {
        writeln!(err, "{style}{label}{style:#}: {BOLD}{name}{BOLD:#}:{problem}")
    };
    for problem in &file.problems {
        print_problem(RED, t!(common.error), problem)?;
    }
    for warning in &file.warnings {
        print_problem(YELLOW, t!(common.warning), warning)?;
    }
    Ok(())
}

fn print_failed_case(out: &mut dyn Write, file: &str, case: &CaseResult) -> io::Result<()> {
    let report = &case.report;
    let line = report.line.map_or_else(String::new, |line| format!(":{line}"));
    let (document, name) = (report.document, &report.name);
    writeln!(out, "{}", t!(policies.case_failed, RED, BOLD, case = name, DIM, file, line, document))?;
    let width = report.differences.iter().map(|difference| difference.key.len()).max().unwrap_or_default();
    for difference in &report.differences {
        let (key, expected, actual_value) = (&difference.key, &difference.expected, &difference.came);
        writeln!(out, "  {key:width$}  {}", t!(policies.difference, GREEN, expected, RED, actual = actual_value))?;
        for reason in &difference.why {
            writeln!(out, "  {:width$}  {DIM}{reason}{DIM:#}", "")?;
        }
    }
    writeln!(out)
}

fn print_totals(out: &mut dyn Write, results: &PolicyTestResults) -> io::Result<()> {
    let PolicyTestResults { passed, failed, unreadable, .. } = results;
    let style = if results.exit_status() == 0 { GREEN } else { RED };
    write!(out, "{style}{}{style:#}", t!(policies.totals, passed, failed))?;
    if *unreadable > 0 {
        write!(out, ", {}", t!(policies.unreadable_files, count = *unreadable))?;
    }
    writeln!(out)
}
