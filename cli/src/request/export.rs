//! `countersign request export`: downloads requests as CSV.

use super::filter::FilterArgs;
use crate::client::{Client, ServerArgs};
use crate::output::OutputFormat;
use crate::{Streams, download, exit};
use governance::timing::written::WrittenTime;
use std::io;
use std::path::PathBuf;

/// The arguments of `request export`.
#[derive(clap::Args)]
#[command(after_help = t!(help.request_export_notes))]
pub struct Args {
    #[arg(help = t!(help.audit_export_to))]
    #[arg(long, value_name = "FILE", value_parser = parse_file_name)]
    to: Option<PathBuf>,
    #[arg(help = t!(help.request_export_status))]
    #[arg(long, value_name = "STATUS")]
    status: Option<String>,
    #[command(flatten)]
    filter: FilterArgs,
    #[arg(help = t!(help.audit_export_output))]
    #[arg(long, short, value_enum, default_value_t, requires = "to", value_name = "FORMAT")]
    output: OutputFormat,
    #[command(flatten)]
    server: ServerArgs,
}

/// Refuses a date, because `--from … --to …` reads as a period.
fn parse_file_name(text: &str) -> Result<PathBuf, &'static str> {
    let is_date = WrittenTime::parse(text).is_some();
    if is_date { Err(t!(help.request_export_date_as_file)) } else { Ok(text.into()) }
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let period = args.filter.period.params();
    let query = args.filter.params(&args.status, &period);
    let status = download::save(&args.server, ("/requests/export", &query), args.to.as_deref(), args.output, streams)?;
    if let (exit::SUCCESS, Ok(client)) = (status, Client::new(&args.server)) {
        super::warn_of_unknown_names(&client, &query, streams.err)?;
    }
    Ok(status)
}
