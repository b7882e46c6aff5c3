//! `countersign schedule list`: lists the schedules by name.

use super::describe_period;
use crate::client::{Client, ServerArgs};
use crate::log_writer::LogWriter;
use crate::output::{BOLD, DIM, OutputFormat, YELLOW, sanitize, write_json};
use crate::{Streams, exit, value_or_status};
use governance::wire::schedules::ScheduleView;
use std::io::{self, Write};

/// The arguments of `schedule list`.
#[derive(clap::Args)]
#[command(after_help = t!(help.schedule_list_notes))]
pub struct Args {
    #[arg(help = t!(help.output))]
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    output: OutputFormat,
    #[command(flatten)]
    server: ServerArgs,
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let result = Client::new(&args.server).and_then(|client| client.list::<ScheduleView>("/schedules", &[]));
    match value_or_status(result, streams)? {
        Err(status) => return Ok(status),
        Ok(schedules) if args.output == OutputFormat::Json => write_json(streams.out, &schedules)?,
        Ok(schedules) if schedules.is_empty() => writeln!(streams.out, "{}", t!(schedules.none))?,
        Ok(schedules) => {
            schedules.iter().try_for_each(|schedule| print_schedule(schedule, &mut LogWriter::new(streams.out)))?
        }
    }
    Ok(exit::SUCCESS)
}

fn print_schedule(view: &ScheduleView, out: &mut dyn Write) -> io::Result<()> {
    let zone = view.schedule.zone(governance::timing::zone::Tz::UTC).unwrap_or_default();
    let state = if view.closed { t!(schedules.closed_now) } else { t!(schedules.open_now) };
    let name = sanitize(&view.schedule.name);
    writeln!(out, "{}", t!(schedules.heading, BOLD, name, state, DIM, zone, version = view.version))?;
    view.window_descriptions.iter().try_for_each(|window| writeln!(out, "  {}", sanitize(window)))?;
    if let Some(next) = view.upcoming.first() {
        writeln!(out, "  {DIM}{}{DIM:#}", describe_period(*next, zone))?;
    }
    for place in &view.places {
        writeln!(
            out,
            "  {DIM}{}{DIM:#}",
            t!(schedules.bound_to, place = sanitize(&place.name), mode = place.mode.into_str())
        )?;
    }
    view.warning.iter().try_for_each(|warning| writeln!(out, "  {YELLOW}{warning}{YELLOW:#}"))
}
