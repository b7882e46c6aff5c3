//! The `--from` and `--until` options, which take days and times.

use crate::client::CliFailure;
use chrono::{Days, SecondsFormat};
use governance::Timestamp;
use governance::timing::written::WrittenTime;
use governance::timing::zone::Tz;

#[derive(clap::Args)]
pub struct PeriodArgs {
    #[arg(help = t!(help.period_from))]
    #[arg(long, value_name = "DAY", value_parser = parse_bound)]
    from: Option<WrittenTime>,
    #[arg(help = t!(help.period_until))]
    #[arg(long, value_name = "DAY", value_parser = parse_bound)]
    until: Option<WrittenTime>,
    #[arg(help = t!(help.period_timezone))]
    #[arg(long, default_value = "UTC", value_name = "ZONE")]
    pub timezone: Tz,
}

fn parse_bound(text: &str) -> Result<WrittenTime, &'static str> {
    WrittenTime::parse(text).ok_or(t!(audit.bad_day))
}

impl PeriodArgs {
    /// Returns the first instant of the period, and the first one after it.
    pub fn bounds(&self) -> (Option<Timestamp>, Option<Timestamp>) {
        let instant = |bound: WrittenTime, days_later| bound.instant(self.timezone, Days::new(days_later));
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
