//! Schedules: their validation, their words and their findings. `files/timing.yaml` has their effect on requests.

use crate::rules::fixtures::{change_environments, custom_policy, org_facts, timestamp};
use governance::FieldErrors;
use governance::organization::action::Actions;
use governance::policy::PromotionRule;
use governance::samples::PRODUCTION;
use governance::timing::schedule::{Schedule, ScheduleBody, next_opening};
use governance::timing::zone::Tz;
use serde_json::{Value, json};

fn check(windows: Value) -> Result<Schedule, FieldErrors> {
    let body = json!({ "name": "Freeze", "timezone": "Europe/Berlin", "windows": windows });
    serde_json::from_value::<ScheduleBody>(body).unwrap().check(&Actions::default(), Tz::UTC)
}

fn deny(start: &str, end: &str, repeat: &str) -> Value {
    json!({ "kind": "deny", "start": start, "end": end, "repeat": Some(repeat).filter(|rule| !rule.is_empty()) })
}

#[test]
fn windows_are_described_in_words() {
    for (start, end, rule, says) in [
        (
            "2027-01-01T16:00",
            "2027-01-04T08:00",
            "FREQ=WEEKLY;BYDAY=FR",
            "Frozen every Friday 16:00 to Monday 08:00, from 1 January 2027",
        ),
        (
            "2027-01-31T00:00",
            "2027-01-31T24:00",
            "FREQ=MONTHLY;BYMONTHDAY=-1",
            "Frozen on the last day of each month all day, from 31 January 2027",
        ),
        (
            "2027-01-16T22:00",
            "2027-01-17T02:00",
            "FREQ=MONTHLY;BYDAY=3SA;COUNT=2",
            "Frozen on the 3rd Saturday of each month 22:00 to 02:00 the next day, from 16 January 2027 through 20 February 2027",
        ),
        ("2027-12-24T00:00", "2027-12-27T00:00", "", "Frozen from 24 December 2027 through 26 December 2027"),
    ] {
        assert_eq!(check(json!([deny(start, end, rule)])).unwrap().windows[0].describe(), says);
    }
}

#[test]
fn invalid_windows_name_the_field_and_the_fix() {
    for (start, end, rule, field, part) in [
        ("2027-01-01T16:00Z", "2027-01-02T08:00", "", "start", "without an offset"),
        ("2027-01-01T16:00", "2027-01-01T16:00", "", "end", "after the start"),
        ("2027-01-01T16:00", "2027-01-02T08:00", "FREQ=HOURLY", "repeat", "FREQ=DAILY"),
        ("2027-01-01T16:00", "2027-01-02T08:00", "FREQ=MONTHLY;BYSETPOS=1", "repeat", "`BYSETPOS` isn't supported"),
        ("2027-01-01T16:00", "2027-01-02T08:00", "FREQ=WEEKLY;BYDAY=MO", "start", "4 January 2027"),
        ("2027-01-01T16:00", "2027-01-02T08:00", "FREQ=YEARLY;BYMONTH=2;BYMONTHDAY=30", "repeat", "selects no day"),
        ("2027-01-01T16:00", "2027-01-02T08:00", "FREQ=DAILY;UNTIL=20261231", "repeat", "end before"),
    ] {
        let errors = check(json!([deny(start, end, rule)])).unwrap_err();
        let message = errors.message_for(&format!("windows[0].{field}"));
        assert!(message.is_some_and(|message| message.contains(part)), "{errors:?}");
    }
}

#[test]
fn exception_must_be_a_day_on_which_the_window_starts() {
    let mut window = deny("2027-01-01T16:00", "2027-01-04T08:00", "FREQ=WEEKLY");
    window["except"] = json!(["2027-01-08", "2027-01-09"]);
    let errors = check(json!([window])).unwrap_err();
    assert!(errors.message_for("windows[0].except").unwrap().contains("9 January 2027"), "{errors:?}");
}

#[test]
fn windows_that_touch_or_overlap_their_repeats_join() {
    let windows = [
        deny("2027-01-01T16:00", "2027-01-03T00:00", "FREQ=DAILY;COUNT=3"),
        deny("2027-01-05T00:00", "2027-01-05T08:00", ""),
    ];
    let now = timestamp("2027-01-01T20:00:00Z");
    assert_eq!(next_opening(&[&check(json!(windows)).unwrap()], now), Some(timestamp("2027-01-05T07:00:00Z")));
}

#[test]
fn search_for_an_opening_ends_for_the_largest_schedule_that_never_opens() {
    let always = check(json!(vec![deny("2027-01-01T00:00", "2028-01-01T00:00", "FREQ=DAILY"); 50])).unwrap();
    let now = timestamp("2030-01-01T00:00:00Z");
    assert_eq!(next_opening(&[&always], now), None);
    assert_eq!(always.finding(now).unwrap().0, "never-opens");
    let over = check(json!([deny("2027-01-01T00:00", "2027-01-02T00:00", "")])).unwrap();
    assert_eq!(over.finding(now).unwrap().0, "never-closes");
}

#[test]
fn guarded_environment_can_not_take_the_name_that_must_come_before_it() {
    let rule = PromotionRule { environments: vec!["qa".into()], soak_minutes: None };
    let before = org_facts([custom_policy(1, |policy| policy.template.require_success_in = Some(rule))]);
    for (name, is_refused) in [("QA", true), ("live", false)] {
        let mut after = before.clone();
        change_environments(&mut after, |all| {
            all.iter_mut().find(|one| one.id == PRODUCTION).unwrap().name = name.into()
        });
        assert_eq!(
            !before.policies.coverage_losses(&before.resources, &after.resources).is_empty(),
            is_refused,
            "{name}"
        );
    }
}
