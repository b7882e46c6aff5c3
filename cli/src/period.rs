//! The `--from` and `--until` options, which take days and times.

use crate::client::CliFailure;
use chrono::{Days, NaiveDate, SecondsFormat};
use governance::Timestamp;
use governance::timing::time::start_of_day;
use governance::timing::zone::Tz;

#[derive(clap::Args)]
pub struct PeriodArgs {
    #[arg(help = t!(help.period_from))]
    #[arg(long, value_name = "DAY", value_parser = parse_bound)]
    from: Option<Bound>,
    #[arg(help = t!(help.period_until))]
    #[arg(long, value_name = "DAY", value_parser = parse_bound)]
    until: Option<Bound>,
    #[arg(help = t!(help.period_timezone))]
    #[arg(long, default_value = "UTC", value_name = "ZONE")]
    pub timezone: Tz,
}

/// The start or the end of the period.
#[derive(Clone, Copy)]
enum Bound {
    Day(NaiveDate),
    Instant(Timestamp),
}

fn parse_bound(text: &str) -> Result<Bound, &'static str> {
    // The parser would read 01-07-26 as a day of the year 1.
    let has_year = text.find('-') == Some(4);
    let bound = text.parse().map(Bound::Day).or_else(|_| text.parse().map(Bound::Instant));
    bound.ok().filter(|_| has_year).ok_or(t!(audit.bad_day))
}

impl PeriodArgs {
    /// Returns the first instant of the period, and the first one after it.
    pub fn bounds(&self) -> (Option<Timestamp>, Option<Timestamp>) {
        let instant = |bound, days_later| match bound {
            Bound::Day(day) => start_of_day(day + Days::new(days_later), self.timezone),
            Bound::Instant(at) => at,
        };
        (self.from.map(|from| instant(from, 0)), self.until.map(|until| instant(until, 1)))
    }

    pub fn check_order(&self) -> Result<(), CliFailure> {
        match self.bounds() {
            (Some(from), Some(until)) if from >= until => {
                Err(CliFailure::InvalidInput(t!(audit.period_reversed).to_owned()))
            }
            _ => Ok(()),
        }
    }

    /// Returns the values of the API's `from` and `until`.
    pub fn params(&self) -> [Option<String>; 2] {
        <[_; 2]>::from(self.bounds()).map(|at| at.map(|at| at.to_rfc3339_opts(SecondsFormat::AutoSi, true)))
    }
}
