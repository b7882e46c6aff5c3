//! `countersign schedule calendar`: lists the coming freezes and planned requests of an environment.

use super::describe_period;
use crate::client::{Client, ServerArgs, present_params};
use crate::log_writer::LogWriter;
use crate::output::{BOLD, OutputFormat, sanitize, write_json};
use crate::{Streams, exit, value_or_status};
use governance::Mode;
use governance::timing::time::instant_in_words;
use governance::wire::schedules::CalendarView;
use std::io::{self, Write};

/// The arguments of `schedule calendar`.
#[derive(clap::Args)]
#[command(after_help = t!(help.schedule_calendar_notes))]
pub struct Args {
    #[arg(help = t!(help.schedule_calendar_project))]
    #[arg(long, value_name = "PROJECT")]
    project: Option<String>,
    #[arg(help = t!(help.schedule_calendar_environment))]
    #[arg(long, value_name = "ENVIRONMENT")]
    environment: String,
    #[arg(help = t!(help.schedule_calendar_from))]
    #[arg(long, value_name = "DAY")]
    from: Option<String>,
    #[arg(help = t!(help.schedule_calendar_weeks))]
    #[arg(long, default_value_t = 4, value_name = "NUMBER")]
    weeks: u32,
    #[arg(help = t!(help.output))]
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    output: OutputFormat,
    #[command(flatten)]
    server: ServerArgs,
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let weeks = args.weeks.to_string();
    let mut query = Vec::from_iter(present_params([("project", &args.project), ("from", &args.from)]));
    query.extend([("environment", args.environment.as_str()), ("weeks", &weeks)]);
    let result = Client::new(&args.server).and_then(|client| client.get::<CalendarView>("/calendar", &query));
    match value_or_status(result, streams)? {
        Err(status) => return Ok(status),
        Ok(calendar) if args.output == OutputFormat::Json => write_json(streams.out, &calendar)?,
        Ok(calendar) => print_calendar(&calendar, &mut LogWriter::new(streams.out))?,
    }
    Ok(exit::SUCCESS)
}

fn print_calendar(calendar: &CalendarView, out: &mut dyn Write) -> io::Result<()> {
    let zone = calendar.timezone.parse().unwrap_or_default();
    let frozen =
        calendar.frozen_since.map(|since| (None, t!(schedules.frozen_since, since = instant_in_words(since, zone))));
    let mut lines = Vec::from_iter(frozen);
    for schedule in &calendar.schedules {
        let mode = if schedule.mode == Mode::Observe { t!(schedules.only_observes) } else { "" };
        let line = |period| format!("{}: {}{mode}", schedule.name, describe_period(period, zone));
        lines.extend(schedule.closed.iter().map(|period| (period.from, line(*period))));
    }
    for request in &calendar.requests {
        let (action, when, state) =
            (&request.action_name, instant_in_words(request.starts_at, zone), request.state.into_str());
        lines.push((Some(request.starts_at), t!(schedules.planned, number = request.number, action, state, when)));
    }
    lines.sort_by_key(|(at, _)| *at);
    writeln!(out, "{BOLD}{}{BOLD:#}", sanitize(&calendar.environment.name))?;
    if lines.is_empty() {
        writeln!(out, "  {}", t!(schedules.nothing_planned))?;
    }
    lines.iter().try_for_each(|(_, line)| writeln!(out, "  {}", sanitize(line)))
}
