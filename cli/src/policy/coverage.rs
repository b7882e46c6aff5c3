//! `countersign policy coverage`: shows which targets need someone else's approval.

use crate::client::{Client, ServerArgs, present_params};
use crate::log_writer::LogWriter;
use crate::output::{BOLD, GREEN, OutputFormat, RED, YELLOW, write_json};
use crate::{Streams, exit, value_or_status};
use governance::authoring::analysis::ApprovalNeed;
use governance::organization::resources::ClusterGateMode;
use governance::support::visible::sanitize;
use governance::wire::coverage::{CoverageItem, CoverageView};
use std::io::{self, Write};

#[derive(clap::Args)]
#[command(after_help = t!(help.policy_coverage_notes))]
pub struct Args {
    #[arg(help = t!(help.policy_coverage_action))]
    #[arg(long, default_value = "release.deploy", value_name = "ACTION")]
    action: String,
    #[arg(help = t!(help.policy_coverage_project))]
    #[arg(long, value_name = "PROJECT")]
    project: Option<String>,
    #[arg(help = t!(help.policy_coverage_environment))]
    #[arg(long, value_name = "ENVIRONMENT")]
    environment: Option<String>,
    #[arg(help = t!(help.policy_coverage_cluster))]
    #[arg(long, value_name = "CLUSTER")]
    cluster: Option<String>,
    #[arg(help = t!(help.policy_coverage_production))]
    #[arg(long)]
    production: bool,
    #[arg(help = t!(help.policy_coverage_fail_on_gap))]
    #[arg(long)]
    fail_on_gap: bool,
    #[arg(help = t!(help.output))]
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    output: OutputFormat,
    #[command(flatten)]
    server: ServerArgs,
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let filters = [("project", &args.project), ("environment", &args.environment), ("cluster", &args.cluster)];
    let production = args.production.then_some(("production", "true"));
    let query = Vec::from_iter(present_params(filters).chain([("action", args.action.as_str())]).chain(production));
    let result = Client::new(&args.server).and_then(|client| client.get::<CoverageView>("/coverage", &query));
    let view = match value_or_status(result, streams)? {
        Ok(view) => view,
        Err(status) => return Ok(status),
    };
    match args.output {
        OutputFormat::Json => write_json(streams.out, &view)?,
        OutputFormat::Human => print_table(&view, &mut LogWriter::new(streams.out))?,
    }
    // A check that finds nothing to check is more likely mistyped than passed.
    let has_failed = view.items.is_empty() || view.items.iter().any(CoverageItem::has_gap);
    Ok(if args.fail_on_gap && has_failed { exit::CHECK_FAILED } else { exit::SUCCESS })
}

fn print_table(CoverageView { action, items, .. }: &CoverageView, out: &mut dyn Write) -> io::Result<()> {
    if items.is_empty() {
        return writeln!(out, "{}", t!(policies.no_targets, action));
    }
    let widest =
        |text: fn(&CoverageItem) -> &str| items.iter().map(|item| text(item).chars().count()).max().unwrap_or(0);
    let (name_width, label_width) = (widest(|item| &item.target.name), widest(|item| &item.protection.label));
    for CoverageItem { target, protection, gate, .. } in items {
        let colour = match protection.needs_approval {
            ApprovalNeed::Always => GREEN,
            ApprovalNeed::Sometimes => YELLOW,
            ApprovalNeed::Never => RED,
        };
        let gap = protection.gap.iter().map(|gap| gap.description.as_str());
        let frozen = protection.frozen.as_ref().map(|_| t!(policies.frozen));
        let gate = gate.filter(|mode| *mode != ClusterGateMode::Enforce).map(|_| t!(policies.gate_not_enforced));
        let notes: Vec<&str> = frozen
            .into_iter()
            .chain(gate)
            .chain(gap)
            .chain(protection.unsatisfiable.iter().map(String::as_str))
            .collect();
        let (name, label) = (sanitize(&target.name), &protection.label);
        let line = format!(
            "{name:name_width$}  {colour}{label}{colour:#}{:padding$}  {}",
            "",
            sanitize(&notes.join(" ")),
            padding = label_width - label.chars().count()
        );
        writeln!(out, "{}", line.trim_end())?;
    }
    let gaps = || items.iter().filter(|item| item.has_gap());
    let (count, production) = (gaps().count(), gaps().filter(|item| item.production).count());
    let total = match count {
        0 => t!(policies.no_gaps, action),
        _ => t!(policies.gaps, count, total = items.len(), action, production),
    };
    writeln!(out, "\n{BOLD}{total}{BOLD:#}")
}
