//! Tests of the conditions under which a policy applies (docs/reference/rules.md, section 4).

use crate::rules::fixtures::{policy_needing, resources_with_cluster_environment, timestamp};
use governance::policy::{Conditions, Hours, ResolveInput, TimeMatch, Weekday};
use governance::samples::{API, EU_1, STAGING, TO_PRODUCTION, binding};
use governance::timing::zone::Tz;
use governance::{Action, Place, PolicySet, Resources, Target};
use std::collections::BTreeSet;

fn days(names: &[&str]) -> BTreeSet<Weekday> {
    names.iter().map(|name| name.parse().unwrap()).collect()
}

fn hours(start: i64, end: i64) -> Option<Hours> {
    Some(Hours::new(start, end).unwrap())
}

fn applies(conditions: &Conditions, when: &str) -> bool {
    conditions.check(timestamp(when), None, Tz::UTC).iter().all(|finding| finding.holds)
}

#[test]
fn empty_conditions_always_hold() {
    assert!(applies(&Conditions::default(), "2026-01-07T12:00:00Z"));
    assert!(Conditions::default().always());
}

#[test]
fn weekdays_without_hours_are_whole_local_days() {
    let saturday =
        Conditions { weekdays: days(&["sat"]), timezone: Some(Tz::America__New_York), ..Conditions::default() };
    // 2026-01-10 is a Saturday. New York is at UTC-5.
    assert!(!applies(&saturday, "2026-01-10T04:59:59Z"));
    assert!(applies(&saturday, "2026-01-10T05:00:00Z"));
    assert!(applies(&saturday, "2026-01-11T04:59:59Z"));
    assert!(!applies(&saturday, "2026-01-11T05:00:00Z"));
}

#[test]
fn hours_without_weekdays_apply_every_day() {
    let morning = Conditions { hours: hours(9, 10), ..Conditions::default() };
    for day in 5..12 {
        assert!(applies(&morning, &format!("2026-01-{day:02}T09:59:59Z")), "{day}");
        assert!(!applies(&morning, &format!("2026-01-{day:02}T10:00:00Z")), "{day}");
    }
}

#[test]
fn start_hour_is_inclusive_and_end_hour_is_exclusive() {
    let office = Conditions { hours: hours(9, 17), ..Conditions::default() };
    let table = [("08:59:59", false), ("09:00:00", true), ("16:59:59", true), ("17:00:00", false)];
    for (time, expected) in table {
        assert_eq!(applies(&office, &format!("2026-01-07T{time}Z")), expected, "{time}");
    }
}

#[test]
fn hours_wrap_past_midnight_if_the_start_is_after_the_end() {
    let night = Conditions { hours: hours(22, 6), ..Conditions::default() };
    let table = [("21:59:59", false), ("22:00:00", true), ("00:00:00", true), ("05:59:59", true), ("06:00:00", false)];
    for (time, expected) in table {
        assert_eq!(applies(&night, &format!("2026-01-07T{time}Z")), expected, "{time}");
    }
}

#[test]
fn time_match_all_needs_weekday_and_hours_and_any_needs_either() {
    let table = [
        // 2026-01-09 is a Friday.
        ("2026-01-09T12:00:00Z", true, true),
        ("2026-01-09T20:00:00Z", false, true),
        ("2026-01-08T12:00:00Z", false, true),
        ("2026-01-08T20:00:00Z", false, false),
    ];
    for (when, all, any) in table {
        let friday = |time_match| Conditions {
            weekdays: days(&["friday"]),
            hours: hours(9, 17),
            time_match,
            ..Conditions::default()
        };
        assert_eq!(applies(&friday(TimeMatch::All), when), all, "all {when}");
        assert_eq!(applies(&friday(TimeMatch::Any), when), any, "any {when}");
    }
    assert_eq!(TimeMatch::default(), TimeMatch::All);
}

#[test]
fn time_match_any_still_requires_the_environment_to_match() {
    let weekend = Conditions {
        environments: BTreeSet::from(["production".to_owned()]),
        weekdays: days(&["sat"]),
        hours: hours(0, 6),
        time_match: TimeMatch::Any,
        ..Conditions::default()
    };
    let holds =
        |name| weekend.check(timestamp("2026-01-10T12:00:00Z"), name, Tz::UTC).iter().all(|finding| finding.holds);
    assert!(holds(Some("production")));
    assert!(!holds(Some("staging")));
}

#[test]
fn hour_skipped_by_daylight_saving_never_matches() {
    // New York, 2026-03-08: 01:59:59 is followed by 03:00:00.
    let skipped = Conditions { hours: hours(2, 3), timezone: Some(Tz::America__New_York), ..Conditions::default() };
    for minute in 0..24 * 60 {
        let when = timestamp("2026-03-08T05:00:00Z") + chrono::TimeDelta::minutes(minute);
        assert!(!applies(&skipped, &when.to_rfc3339()), "{when}");
    }
    let after = Conditions { hours: hours(3, 4), ..skipped };
    assert!(!applies(&after, "2026-03-08T06:59:59Z"));
    assert!(applies(&after, "2026-03-08T07:00:00Z"));
}

#[test]
fn hour_repeated_by_daylight_saving_matches_twice() {
    // New York, 2026-11-01: 01:00 to 02:00 starts at 05:00Z in summer time, and again at 06:00Z.
    let repeated = Conditions { hours: hours(1, 2), timezone: Some(Tz::America__New_York), ..Conditions::default() };
    let table = [("04:59:59", false), ("05:00:00", true), ("05:59:59", true), ("06:00:00", true), ("07:00:00", false)];
    for (time, expected) in table {
        assert_eq!(applies(&repeated, &format!("2026-11-01T{time}Z")), expected, "{time}");
    }
}

#[test]
fn day_skipped_by_a_time_zone_never_matches() {
    // Samoa went from Thursday 29 to Saturday 31 December 2011 at 10:00Z.
    let on =
        |day: &str| Conditions { weekdays: days(&[day]), timezone: Some(Tz::Pacific__Apia), ..Conditions::default() };
    assert!(applies(&on("thu"), "2011-12-30T09:59:59Z"));
    assert!(applies(&on("sat"), "2011-12-30T10:00:00Z"));
    for hour in 0..24 {
        assert!(!applies(&on("fri"), &format!("2011-12-30T{hour:02}:30:00Z")), "{hour}");
    }
}

#[test]
fn hours_follow_local_time_in_zones_with_fractional_offsets() {
    let nine = Conditions { hours: hours(9, 10), timezone: Some(Tz::Asia__Kathmandu), ..Conditions::default() };
    // Kathmandu is at UTC+5:45.
    assert!(!applies(&nine, "2026-01-07T03:14:59Z"));
    assert!(applies(&nine, "2026-01-07T03:15:00Z"));
    assert!(!applies(&nine, "2026-01-07T04:15:00Z"));
}

#[test]
fn weekdays_are_full_names_or_three_letters_in_any_case() {
    for (text, day) in [("monday", Weekday::Monday), ("TUE", Weekday::Tuesday), (" Sunday ", Weekday::Sunday)] {
        assert_eq!(text.parse(), Ok(day));
    }
    for text in ["", "tues", "mo", "someday", "0"] {
        assert_eq!(text.parse::<Weekday>(), Err(()), "{text}");
    }
}

/// Returns 1 if a policy limited to the environment `production` matches `target`, and 0 otherwise.
fn count_production_matches(resources: &Resources, target: Target) -> usize {
    let mut policy = policy_needing(1);
    policy.template.conditions.environments = BTreeSet::from(["Production".to_owned()]);
    let bindings = vec![binding(1, &policy, Place::Organization)];
    let set = PolicySet::new(vec![policy], bindings);
    let when = timestamp("2026-01-07T12:00:00Z");
    set.resolve(&ResolveInput::new(&[Action::ManifestApply], &[target], when), resources, Tz::UTC).matched.len()
}

#[test]
fn target_without_an_environment_matches_by_its_clusters_environment_name() {
    let cluster = Target { cluster: Some(EU_1), ..Target::ORGANIZATION };
    for (name, matches) in [(Some("production"), 1), (Some("PRODUCTION"), 1), (Some("staging"), 0), (None, 0)] {
        let resources = resources_with_cluster_environment(name);
        assert_eq!(count_production_matches(&resources, cluster), 1, "it hosts production");
        let empty = Resources::new([], [], resources.clusters().cloned());
        assert_eq!(count_production_matches(&empty, cluster), matches, "{name:?}");
    }
}

#[test]
fn target_environment_takes_precedence_over_its_clusters_environment_name() {
    let staging = Target { project: Some(API), environment: Some(STAGING), cluster: Some(EU_1) };
    let all = resources_with_cluster_environment(Some("production"));
    let hosted = governance::Environment { cluster: Some(EU_1), ..all.environment(STAGING).unwrap().clone() };
    assert_eq!(count_production_matches(&all.with_environment(hosted), staging), 0);
    assert_eq!(count_production_matches(&resources_with_cluster_environment(Some("staging")), TO_PRODUCTION), 1);
}

#[test]
fn a_target_without_environment_and_cluster_matches_no_environment() {
    let project = Target { project: Some(API), ..Target::ORGANIZATION };
    assert_eq!(count_production_matches(&resources_with_cluster_environment(Some("production")), project), 0);
    assert_eq!(
        count_production_matches(&resources_with_cluster_environment(Some("production")), Target::ORGANIZATION),
        0
    );
}

#[test]
fn requiring_a_reason_does_not_affect_whether_the_policy_applies() {
    let strict = Conditions { require_reason: true, ..Conditions::default() };
    assert!(strict.always());
    assert!(applies(&strict, "2026-01-07T12:00:00Z"));
}

#[test]
fn hours_are_validated_when_deserialized() {
    let stored = serde_json::to_value(hours(18, 9)).unwrap();
    assert_eq!(stored, serde_json::json!({"start": 18, "end": 9}));
    assert_eq!(serde_json::from_value::<Option<Hours>>(stored).unwrap(), hours(18, 9));
    for bad in [serde_json::json!({"start": 9, "end": 9}), serde_json::json!({"start": 30, "end": 9})] {
        assert!(serde_json::from_value::<Hours>(bad).is_err());
    }
}

#[test]
fn ticket_is_found_between_the_letters_of_scripts_without_spaces() {
    let rule = governance::policy::TicketRule { prefixes: vec!["OPS-".into()], link: None };
    for reason in ["OPS-12を修正", "修复OPS-12的问题", "OPS-12를 수정"] {
        assert_eq!(rule.find_in(reason).as_deref(), Some("OPS-12"), "{reason}");
    }
    for reason in ["DEVOPS-12", "OPS-12é", "OPS-12３"] {
        assert_eq!(rule.find_in(reason), None, "{reason}");
    }
}
