//! Schedules against the `rrule` crate, and their periods against the local clock.

use chrono::{NaiveDate, NaiveDateTime, TimeDelta, TimeZone};
use governance::Timestamp;
use governance::organization::action::Actions;
use governance::timing::schedule::{
    Repeat, Schedule, ScheduleBody, WindowBody, WindowKind, format_local, next_opening,
};
use governance::timing::zone::Tz;
use proptest::prelude::*;
use proptest::sample::{select, subsequence};
use rrule::RRuleSet;

/// Each zone with a day on which its clocks go forward, and one on which they go back. Lord Howe's move by 30 minutes.
const ZONES: [(&str, [&str; 2]); 3] = [
    ("Europe/Berlin", ["2026-03-29", "2026-10-25"]),
    ("America/New_York", ["2026-03-08", "2026-11-01"]),
    ("Australia/Lord_Howe", ["2026-10-04", "2026-04-05"]),
];

const DAYS: [&str; 7] = ["MO", "TU", "WE", "TH", "FR", "SA", "SU"];

fn any_rule() -> impl Strategy<Value = String> {
    let list = |key: &'static str, values: Vec<&'static str>| {
        subsequence(values, 1..=3).prop_map(move |chosen| format!(";{key}={}", chosen.join(",")))
    };
    let or_none = |part: BoxedStrategy<String>| prop_oneof![Just(String::new()), part];
    let weekdays = || list("BYDAY", DAYS.to_vec()).boxed();
    let positions = || list("BYDAY", vec!["1MO", "2TU", "3SA", "5FR", "-1FR", "-2SU"]).boxed();
    let month_days = || list("BYMONTHDAY", vec!["1", "13", "29", "30", "31", "-1", "-31"]).boxed();
    let both = (weekdays(), month_days()).prop_map(|(days, dates)| days + &dates).boxed();
    let in_month = or_none(prop_oneof![weekdays(), positions(), month_days(), both].boxed());
    let days = prop_oneof![
        (select(vec!["DAILY", "WEEKLY"]), or_none(weekdays())),
        (select(vec!["MONTHLY", "YEARLY"]), in_month),
    ];
    let months = or_none(list("BYMONTH", vec!["2", "3", "4", "10", "11"]).boxed());
    let end = or_none(
        prop_oneof![(1..20).prop_map(|count| format!(";COUNT={count}")), Just(";UNTIL=20270315T120000Z".into())]
            .boxed(),
    );
    (days, 1..4, months, end).prop_map(|((frequency, days), interval, months, end)| {
        format!("FREQ={frequency};INTERVAL={interval}{days}{months}{end}")
    })
}

/// Returns a window that starts on the first day from `from` on that its rule selects.
fn repeated(rule: &str, from: NaiveDateTime, minutes: i64, kind: WindowKind, zone: Tz) -> Option<WindowBody> {
    let start = Repeat::parse(rule, zone).unwrap().first_day(from.date())?.and_time(from.time());
    let (start, end) = (format_local(start), format_local(start + TimeDelta::minutes(minutes)));
    let window = WindowBody { name: String::new(), kind, start, end, repeat: Some(rule.into()), except: Vec::new() };
    window.check(zone).is_ok().then_some(window)
}

fn schedule_of(windows: Vec<WindowBody>, zone: Tz) -> Schedule {
    ScheduleBody { name: "Freeze".into(), windows, ..ScheduleBody::default() }.check(&Actions::default(), zone).unwrap()
}

fn new_year(hour: u32, minute: u32) -> NaiveDateTime {
    NaiveDate::from_ymd_opt(2026, 1, 1).unwrap().and_hms_opt(hour, minute, 0).unwrap()
}

proptest! {
    #![proptest_config(crate::properties::config())]

    /// No start is in an hour that the clocks skip or repeat, where the two differ on purpose.
    #[test]
    fn repeats_agree_with_the_rrule_crate(rule in any_rule(), (name, _) in select(&ZONES), day in 0..400i64, hour in 4..23u32) {
        let zone: Tz = name.parse().unwrap();
        let from = new_year(hour, 30) + TimeDelta::days(day);
        let Some(window) = repeated(&rule, from, 20, WindowKind::Deny, zone) else { return Ok(()) };
        let first = window.start.replace(['-', ':'], "");
        let theirs: RRuleSet = format!("DTSTART;TZID={name}:{first}00\nRRULE:{rule}").parse().unwrap();
        let range = new_year(0, 0).and_utc() - TimeDelta::days(1)..new_year(0, 0).and_utc() + TimeDelta::days(3 * 365);
        let theirs: Vec<Timestamp> = theirs.into_iter().map(|at| at.to_utc()).take_while(|at| *at < range.end).collect();
        let ours = schedule_of(vec![window], zone).closed_periods(range);
        prop_assert_eq!(ours.iter().map(|period| period.start).collect::<Vec<_>>(), theirs);
    }

    #[test]
    fn periods_follow_the_local_clock_while_it_changes(
        (name, changes) in select(&ZONES),
        change in 0..2usize,
        windows in prop::collection::vec((0..16u32, 1..12i64, any::<bool>()), 1..4),
    ) {
        let zone: Tz = name.parse().unwrap();
        let bodies = windows.iter().map(|(start, length, allows)| {
            let kind = if *allows { WindowKind::Allow } else { WindowKind::Deny };
            repeated("FREQ=DAILY", new_year(start / 4, start % 4 * 15), length * 15, kind, zone).unwrap()
        });
        let schedule = schedule_of(bodies.collect(), zone);
        let is_closed = |at: Timestamp| {
            let clock = at.with_timezone(&zone).naive_local();
            let quarter = (clock - clock.date().and_hms_opt(0, 0, 0).unwrap()).num_minutes() / 15;
            let of_kind = |allow: bool| windows.iter().filter(move |(.., allows)| *allows == allow);
            let is_active = |(start, length, _): &(u32, i64, bool)| (0..*length).contains(&(quarter - i64::from(*start)));
            of_kind(false).any(is_active) || (of_kind(true).count() > 0 && !of_kind(true).any(is_active))
        };
        let midnight = changes[change].parse::<NaiveDate>().unwrap().and_hms_opt(0, 0, 0).unwrap();
        let from = zone.from_local_datetime(&midnight).unwrap().to_utc();
        let steps: Vec<Timestamp> = (0..4 * 50).map(|step| from + TimeDelta::minutes(15 * step)).collect();
        let periods = schedule.closed_periods(from..from + TimeDelta::hours(50));
        for at in &steps {
            prop_assert_eq!(schedule.is_closed(*at), is_closed(*at), "{}", at);
            prop_assert_eq!(periods.iter().any(|period| period.contains(at)), is_closed(*at), "{}", at);
        }
        if let Some(opening) = steps.iter().find(|at| !is_closed(**at)) {
            prop_assert_eq!(next_opening(&[&schedule], from), Some(*opening));
        }
    }
}
