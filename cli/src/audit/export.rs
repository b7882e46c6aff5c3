//! `countersign audit export`: downloads the audit log.

use crate::client::{ServerArgs, present_params};
use crate::output::OutputFormat;
use crate::period::PeriodArgs;
use crate::{Streams, download};
use clap::ValueEnum;
use std::io;
use std::path::PathBuf;

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
enum ExportFormat {
    #[value(help = t!(help.audit_export_format_jsonl))]
    Jsonl,
    #[value(help = t!(help.audit_export_format_csv))]
    Csv,
}

/// The arguments of `audit export`.
#[derive(clap::Args)]
#[command(after_help = t!(help.audit_export_notes))]
pub struct Args {
    #[arg(help = t!(help.audit_export_format))]
    #[arg(long, value_enum, default_value = "jsonl", value_name = "FORMAT")]
    format: ExportFormat,
    #[arg(help = t!(help.audit_export_to))]
    #[arg(long, value_name = "FILE")]
    to: Option<PathBuf>,
    #[arg(help = t!(help.audit_export_actor))]
    #[arg(long, value_name = "MEMBER")]
    actor: Option<String>,
    #[arg(help = t!(help.audit_export_kind))]
    #[arg(long, value_name = "KINDS")]
    kind: Option<String>,
    #[arg(help = t!(help.audit_export_project))]
    #[arg(long, value_name = "PROJECT")]
    project: Option<String>,
    #[arg(help = t!(help.audit_export_environment))]
    #[arg(long, value_name = "ENVIRONMENT")]
    environment: Option<String>,
    #[arg(help = t!(help.audit_export_cluster))]
    #[arg(long, value_name = "CLUSTER")]
    cluster: Option<String>,
    #[arg(help = t!(help.audit_export_request))]
    #[arg(long, value_name = "REQUEST")]
    request: Option<String>,
    #[arg(help = t!(help.audit_export_session))]
    #[arg(long, value_name = "SESSION")]
    session: Option<String>,
    #[command(flatten)]
    period: PeriodArgs,
    #[arg(help = t!(help.audit_export_prominent))]
    #[arg(long)]
    prominent: bool,
    #[arg(help = t!(help.audit_export_query))]
    #[arg(long, short, allow_hyphen_values = true, value_name = "TEXT")]
    query: Option<String>,
    #[arg(help = t!(help.audit_export_output))]
    #[arg(long, short, value_enum, default_value_t, requires = "to", value_name = "FORMAT")]
    output: OutputFormat,
    #[command(flatten)]
    server: ServerArgs,
}

/// Writes the export to the `--to` file, or to stdout.
pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let format = if args.format == ExportFormat::Csv { "csv" } else { "jsonl" };
    let [from, until] = args.period.params();
    let filters = [
        ("actor", &args.actor),
        ("kind", &args.kind),
        ("project", &args.project),
        ("environment", &args.environment),
        ("cluster", &args.cluster),
        ("request", &args.request),
        ("session", &args.session),
        ("from", &from),
        ("until", &until),
        ("q", &args.query),
    ];
    let mut query = vec![("format", format)];
    query.extend(present_params(filters));
    if args.prominent {
        query.push(("prominent", "true"));
    }
    download::save(&args.server, ("/audit-events/export", &query), args.to.as_deref(), args.output, streams)
}
