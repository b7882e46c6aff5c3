//! `countersign schedule import FILE`: prints a calendar file as a policy file with one schedule.

use crate::client::{CliFailure, Client, ServerArgs};
use crate::input::{MAX_IMPORT_BYTES, read_text};
use crate::{Streams, exit, value_or_status};
use governance::authoring::policy_file::{PolicyFile, ScheduleEntry};
use governance::wire::schedules::{CalendarFileBody, ImportedWindows};
use std::io;

/// The arguments of `schedule import`.
#[derive(clap::Args)]
#[command(after_help = t!(help.schedule_import_notes))]
pub struct Args {
    #[arg(help = t!(help.schedule_import_file))]
    #[arg(value_name = "FILE")]
    file: String,
    #[arg(help = t!(help.schedule_import_name))]
    #[arg(long, value_name = "NAME")]
    name: String,
    #[arg(help = t!(help.schedule_import_timezone))]
    #[arg(long, value_name = "ZONE")]
    timezone: Option<String>,
    #[command(flatten)]
    server: ServerArgs,
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let ImportedWindows { timezone, windows, skipped, joined } = match value_or_status(read_windows(args), streams)? {
        Ok(imported) => imported,
        Err(status) => return Ok(status),
    };
    writeln!(streams.err, "{}", t!(schedules.imported, count = windows.len(), skipped))?;
    if joined > 0 {
        writeln!(streams.err, "{}", t!(schedules.joined_events, count = joined))?;
    }
    let schedule =
        ScheduleEntry { name: args.name.clone(), timezone: Some(timezone), windows, ..ScheduleEntry::default() };
    write!(streams.out, "{}", PolicyFile { schedules: Some(vec![schedule]), ..PolicyFile::default() }.to_yaml())?;
    Ok(exit::SUCCESS)
}

fn read_windows(args: &Args) -> Result<ImportedWindows, CliFailure> {
    let calendar = read_text(&args.file, MAX_IMPORT_BYTES)
        .map_err(|error| CliFailure::InvalidInput(format!("{}: {error}", args.file)))?;
    Client::new(&args.server)?
        .post("/schedules/import", &CalendarFileBody { calendar, timezone: args.timezone.clone() })
}
