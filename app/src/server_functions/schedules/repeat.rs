//! The repeats that the schedule form offers, so that no one has to write a rule.

use chrono::{Datelike, NaiveDate};
use governance::timing::schedule::Repeat;

/// The choice that takes a typed rule.
pub const CUSTOM: &str = "custom";

/// The choice that takes weekdays and times instead of dates.
pub const EVERY_WEEK: &str = "every-week";

/// The value, label and rule of each choice. The placeholders are filled in from the window's first day.
pub const CHOICES: [(&str, &str, &str); 9] = [
    ("daily", t!(schedules.repeat_daily), "FREQ=DAILY"),
    ("weekdays", t!(schedules.repeat_weekdays), "FREQ=WEEKLY;BYDAY=MO,TU,WE,TH,FR"),
    ("weekly", t!(schedules.repeat_weekly), "FREQ=WEEKLY;BYDAY={weekday}"),
    ("two-weeks", t!(schedules.repeat_two_weeks), "FREQ=WEEKLY;INTERVAL=2;BYDAY={weekday}"),
    ("monthly", t!(schedules.repeat_monthly), "FREQ=MONTHLY;BYMONTHDAY={day}"),
    ("nth-weekday", t!(schedules.repeat_nth_weekday), "FREQ=MONTHLY;BYDAY={position}{weekday}"),
    ("last-weekday", t!(schedules.repeat_last_weekday), "FREQ=MONTHLY;BYDAY=-1{weekday}"),
    ("last-day", t!(schedules.repeat_last_day), "FREQ=MONTHLY;BYMONTHDAY=-1"),
    ("yearly", t!(schedules.repeat_yearly), "FREQ=YEARLY"),
];

/// Returns the rule of a choice for a window that starts on `first`.
pub fn rule_for(choice: &str, first: NaiveDate) -> Option<String> {
    let (_, _, rule) = CHOICES.iter().find(|(value, ..)| *value == choice)?;
    let rule = rule.replace("{weekday}", Repeat::day_code(first.weekday())).replace("{day}", &first.day().to_string());
    Some(rule.replace("{position}", &first.day().div_ceil(7).to_string()))
}

/// Returns the choice that gives this rule, and its last day. `None` if only a typed rule can say it.
pub fn choice_for(rule: &str, first: NaiveDate) -> Option<(&'static str, Option<NaiveDate>)> {
    let (rule, until) = match rule.split_once(";UNTIL=") {
        Some((rule, day)) => (rule, Some(NaiveDate::parse_from_str(day, "%Y%m%d").ok()?)),
        None => (rule, None),
    };
    let mut values = CHOICES.iter().map(|(value, ..)| *value);
    Some((values.find(|value| rule_for(value, first).as_deref() == Some(rule))?, until))
}
