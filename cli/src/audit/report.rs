//! `countersign audit report EXPORT`: checks every approval in an export again, offline.

use super::input::{self, FileError};
use crate::output::{BOLD, DIM, GREEN, OutputFormat, RED, YELLOW, sanitize};
use crate::period::PeriodArgs;
use crate::target_filter::TargetFilter;
use crate::{Streams, exit};
use governance::audit::ExportStream;
use governance::reporting::report::{Report, ReportFormat, ReportStatus, ReportStream, Section, Selection};
use governance::support::numbers::format_thousands;
use std::fs::{self, File};
use std::io::{self, Write};

const EVENTS_PER_PROGRESS_LINE: u64 = 100_000;
const MAX_PRINTED_ROWS: usize = 50;

/// The arguments of `audit report`.
#[derive(clap::Args)]
#[command(after_help = t!(help.audit_report_notes))]
pub struct Args {
    #[arg(help = t!(help.audit_verify_export))]
    #[arg(value_name = "EXPORT")]
    export: String,
    #[arg(help = t!(help.audit_report_public_key))]
    #[arg(long, required = true, value_name = "FILE")]
    public_key: Vec<String>,
    #[arg(help = t!(help.audit_verify_witness))]
    #[arg(long, value_name = "FILE")]
    witness: Vec<String>,
    #[command(flatten)]
    period: PeriodArgs,
    #[command(flatten)]
    target: TargetFilter,
    #[arg(help = t!(help.audit_report_html))]
    #[arg(long, value_name = "FILE")]
    html: Option<String>,
    #[arg(help = t!(help.audit_report_csv))]
    #[arg(long, value_name = "FILE")]
    csv: Option<String>,
    #[arg(help = t!(help.audit_report_json))]
    #[arg(long, value_name = "FILE")]
    json: Option<String>,
    #[arg(help = t!(help.audit_report_fail_on_exceptions))]
    #[arg(long)]
    fail_on_exceptions: bool,
    #[arg(help = t!(help.output))]
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    output: OutputFormat,
}

impl Args {
    fn selection(&self) -> Selection {
        let (from, until) = self.period.bounds();
        Selection {
            from,
            until,
            project: self.target.project.clone(),
            environment: self.target.environment.clone(),
            cluster: self.target.cluster.clone(),
            timezone: self.period.timezone,
        }
    }

    fn files(&self) -> impl Iterator<Item = (ReportFormat, &String)> {
        let all = [(ReportFormat::Html, &self.html), (ReportFormat::Csv, &self.csv), (ReportFormat::Json, &self.json)];
        all.into_iter().filter_map(|(format, file)| Some((format, file.as_ref()?)))
    }
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    if let Err(failure) = args.period.check_order() {
        return failure.print(&streams.flags, streams.err);
    }
    let report = match build_and_save(args, args.selection(), streams.err) {
        Ok(report) => report,
        Err(error) => return error.report(streams),
    };
    match args.output {
        OutputFormat::Human => print(&report, streams.out)?,
        OutputFormat::Json => report.write(ReportFormat::Json, streams.out)?,
    }
    for warning in report.warnings().iter().map(String::as_str).chain(report.left_out()) {
        writeln!(streams.err, "{YELLOW}{}{YELLOW:#}: {}", t!(common.warning), sanitize(warning))?;
    }
    // With a mistyped or too narrow filter, a scheduled job would otherwise pass forever.
    let needs_attention = report.has_exceptions() || !report.warnings().is_empty() || report.left_out().is_some();
    let has_failed = !report.is_ok() || (args.fail_on_exceptions && needs_attention);
    Ok(if has_failed { exit::CHECK_FAILED } else { exit::SUCCESS })
}

fn build_and_save(args: &Args, selection: Selection, progress: &mut dyn Write) -> Result<Report, FileError> {
    let locate = |file: &String| fs::canonicalize(file).unwrap_or_else(|_| file.into());
    let mut used: Vec<_> = args.public_key.iter().chain(&args.witness).chain([&args.export]).map(locate).collect();
    for (_, file) in args.files() {
        if file == "-" || used.contains(&locate(file)) {
            return Err(FileError::new(file, t!(audit.needs_own_file)));
        }
        used.push(locate(file));
    }
    let export = ExportStream::new(Some(input::read_keys(&args.public_key)?), input::read_witnesses(&args.witness)?);
    let (mut stream, mut announced) = (ReportStream::new(export, selection), 0);
    input::read_export(&args.export, |bytes| {
        stream.push(bytes)?;
        if stream.events() >= announced + EVENTS_PER_PROGRESS_LINE {
            announced += EVENTS_PER_PROGRESS_LINE;
            // The report matters more than its progress.
            let _ = writeln!(progress, "{}", t!(audit.progress, number = format_thousands(announced)));
        }
        Ok(!stream.has_fault())
    })?;
    let report = stream.finish().map_err(|why| FileError::for_export(&args.export, why))?;
    for (format, file) in args.files() {
        File::create(file)
            .and_then(|mut out| report.write(format, &mut out))
            .map_err(|error| FileError::new(file, error))?;
    }
    Ok(report)
}

fn print(report: &Report, out: &mut dyn Write) -> io::Result<()> {
    let colour = match report.status_for_people() {
        ReportStatus::Clean => GREEN,
        ReportStatus::Failed => RED,
        _ => YELLOW,
    };
    let verdict = format!("{colour}{}{colour:#}", sanitize(&report.verdict()));
    writeln!(out, "{verdict}")?;
    report.left_out().into_iter().try_for_each(|left_out| writeln!(out, "{}", sanitize(left_out)))?;
    report.exceptions().into_iter().try_for_each(|section| print_section(section, out))?;
    writeln!(out, "\n{BOLD}{}{BOLD:#}", sanitize(&report.title()))?;
    report.scope().iter().try_for_each(|(term, value)| writeln!(out, "  {DIM}{term}:{DIM:#} {}", sanitize(value)))?;
    for group in report.counts() {
        writeln!(out)?;
        group
            .iter()
            .try_for_each(|(label, count)| writeln!(out, "  {label:<18}{:>8}", format_thousands(*count as u64)))?;
    }
    report.weaker_section().into_iter().try_for_each(|section| print_section(section, out))?;
    let (heading, limits) = report.limits();
    writeln!(out, "\n{BOLD}{heading}{BOLD:#}")?;
    limits.iter().try_for_each(|limit| writeln!(out, "  - {limit}"))?;
    // The first line can have scrolled out of view.
    writeln!(out, "\n{verdict}")
}

fn print_section(section: Section, out: &mut dyn Write) -> io::Result<()> {
    writeln!(out, "\n{BOLD}{}: {}{BOLD:#}", section.title, format_thousands(section.count as u64))?;
    for (cells, _) in section.rows.take(MAX_PRINTED_ROWS) {
        let labelled = section.columns.iter().zip(&cells).skip(1);
        let parts = Vec::from_iter(labelled.map(|(column, cell)| format!("{DIM}{column}:{DIM:#} {}", sanitize(cell))));
        writeln!(out, "  - {}\n    {}", sanitize(&cells[0]), parts.join("  "))?;
    }
    match section.count.saturating_sub(MAX_PRINTED_ROWS) {
        0 => Ok(()),
        more => writeln!(out, "  {}", t!(audit.more_rows, number = format_thousands(more as u64))),
    }
}
