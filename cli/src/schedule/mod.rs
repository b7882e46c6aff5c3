//! `countersign schedule`: lists schedules, shows an environment's calendar, and reads calendar files.

mod calendar;
mod import;
mod list;

use crate::Streams;
use governance::timing::time::instant_in_words;
use governance::timing::zone::Tz;
use governance::wire::schedules::ClosedPeriod;
use std::io;

/// The arguments of `schedule`.
#[derive(clap::Args)]
pub struct Args {
    #[command(subcommand)]
    command: Command,
}

#[derive(clap::Subcommand)]
enum Command {
    #[command(about = t!(help.schedule_list_about))]
    List(list::Args),
    #[command(about = t!(help.schedule_calendar_about))]
    Calendar(calendar::Args),
    #[command(about = t!(help.schedule_import_about))]
    Import(import::Args),
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    match &args.command {
        Command::List(args) => list::run(args, streams),
        Command::Calendar(args) => calendar::run(args, streams),
        Command::Import(args) => import::run(args, streams),
    }
}

fn describe_period(period: ClosedPeriod, zone: Tz) -> String {
    match [period.from, period.until].map(|at| at.map(|at| instant_in_words(at, zone))) {
        [Some(from), Some(until)] => t!(schedules.closed_between, from, until),
        [None, Some(until)] => t!(schedules.closed_until, until),
        [Some(from), None] => t!(schedules.closed_from, from),
        [None, None] => t!(schedules.closed_throughout).to_owned(),
    }
}
