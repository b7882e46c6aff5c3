//! The conditions under which a policy applies (docs/reference/rules.md, section 4).

use super::clocks::ZoneDatabase;
use super::labels::RequiredLabels;
use super::next_days::LocalTime;
use super::ticket::TicketRule;
use crate::Timestamp;
use crate::authoring::finding::{Finding, Rule};
use crate::organization::labels::EffectiveLabels;
use crate::organization::resources::{EnvironmentNames, Resources, Target};
use crate::payloads::danger::Dangers;
use crate::support::letters::lower;
use crate::timing::zone::Tz;
use serde::{Deserialize, Serialize};
use std::borrow::Borrow;
use std::collections::BTreeSet;
use std::str::FromStr;

/// A day of the week, in local time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, strum::IntoStaticStr)]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "lowercase", const_into_str)]
pub enum Weekday {
    Monday,
    Tuesday,
    Wednesday,
    Thursday,
    Friday,
    Saturday,
    Sunday,
}

impl Weekday {
    /// All days, starting with Monday.
    pub const ALL: [Self; 7] =
        [Self::Monday, Self::Tuesday, Self::Wednesday, Self::Thursday, Self::Friday, Self::Saturday, Self::Sunday];

    /// Returns the full display name.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Monday => t!(policy.monday),
            Self::Tuesday => t!(policy.tuesday),
            Self::Wednesday => t!(policy.wednesday),
            Self::Thursday => t!(policy.thursday),
            Self::Friday => t!(policy.friday),
            Self::Saturday => t!(policy.saturday),
            Self::Sunday => t!(policy.sunday),
        }
    }

    /// Returns the short display name, such as "Mon".
    pub const fn short_title(self) -> &'static str {
        match self {
            Self::Monday => t!(policy.monday_short),
            Self::Tuesday => t!(policy.tuesday_short),
            Self::Wednesday => t!(policy.wednesday_short),
            Self::Thursday => t!(policy.thursday_short),
            Self::Friday => t!(policy.friday_short),
            Self::Saturday => t!(policy.saturday_short),
            Self::Sunday => t!(policy.sunday_short),
        }
    }
}

impl From<chrono::Weekday> for Weekday {
    fn from(day: chrono::Weekday) -> Self {
        Self::ALL[day.num_days_from_monday() as usize]
    }
}

impl FromStr for Weekday {
    type Err = ();
    /// Parses a full or three-letter name, ignoring case.
    fn from_str(text: &str) -> Result<Self, ()> {
        let text = lower(text.trim());
        Self::ALL.into_iter().find(|day| day.into_str() == text || day.into_str()[..3] == text).ok_or(())
    }
}

/// Whole local hours, from `start` inclusive to `end` exclusive.
///
/// INVARIANT: `start` is 0 to 23, `end` is 1 to 24 and differs from `start`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "StoredHours")]
pub struct Hours {
    start: u8,
    end: u8,
}

/// The stored form of [`Hours`], before validation.
#[derive(Deserialize)]
struct StoredHours {
    start: i64,
    end: i64,
}

impl TryFrom<StoredHours> for Hours {
    type Error = String;
    fn try_from(stored: StoredHours) -> Result<Self, String> {
        Self::new(stored.start, stored.end).map_err(|(field, message)| format!("{field} {message}"))
    }
}

impl Hours {
    /// Creates a range from `start` (0 to 23) to `end` (0 to 24, with both 0 and 24 meaning midnight). An error holds
    /// the invalid field, `startHour` or `endHour`, and a message.
    pub fn new(start: i64, end: i64) -> Result<Self, (&'static str, &'static str)> {
        let start = u8::try_from(start).ok().filter(|hour| *hour <= 23);
        let start = start.ok_or(("startHour", t!(policy_errors.start_hour_invalid)))?;
        let end = u8::try_from(end).ok().filter(|hour| *hour <= 24);
        let end = end.ok_or(("endHour", t!(policy_errors.end_hour_invalid)))?;
        if start == end {
            return Err(("endHour", t!(policy_errors.hours_equal)));
        }
        Ok(Self { start, end: if end == 0 { 24 } else { end } })
    }

    /// Returns the inclusive start hour.
    pub const fn start(self) -> u8 {
        self.start
    }

    /// Returns the exclusive end hour. Midnight is 24.
    pub const fn end(self) -> u8 {
        self.end
    }

    /// Whether a local hour is in the range. A range whose start is after its end crosses midnight.
    pub const fn contains(self, hour: u8) -> bool {
        if self.start < self.end {
            hour >= self.start && hour < self.end
        } else {
            hour >= self.start || hour < self.end
        }
    }
}

/// The way in which the weekday and hour conditions are combined.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum TimeMatch {
    /// Both the weekday and the hour must match.
    #[default]
    All,
    /// Either the weekday or the hour must match.
    Any,
}

/// The conditions of a policy. All must match, and an absent condition matches everything.
///
/// Code that compares, describes or converts conditions destructures them without `..`. A new field then causes compile
/// errors until it's handled, so it can't make a weaker policy look unchanged.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Conditions {
    /// Names of environments, compared by [`crate::support::names::same`].
    pub environments: BTreeSet<String>,
    /// The labels that the target's environment or cluster must have.
    #[serde(default, skip_serializing_if = "RequiredLabels::is_empty")]
    pub labels: RequiredLabels,
    pub weekdays: BTreeSet<Weekday>,
    pub hours: Option<Hours>,
    /// The time zone for weekdays and hours. Defaults to the organization's.
    pub timezone: Option<Tz>,
    pub time_match: TimeMatch,
    /// The dangers of which the payload must have one. See [`crate::payloads::danger::Assessment::meets`].
    #[serde(default, skip_serializing_if = "Dangers::is_empty")]
    pub changes: Dangers,
    /// Whether requests under the policy must give a reason. Doesn't affect whether the policy applies.
    pub require_reason: bool,
    /// The handling of requests from jobs that no known member started. If absent, only service accounts are blocked.
    /// Doesn't affect whether the policy applies.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unknown_trigger: Option<UnknownTrigger>,
    /// The name of a schedule. The policy applies only while that is closed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub during: Option<String>,
    /// The ticket that requests under the policy must name. Doesn't affect whether the policy applies.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub require_ticket: Option<TicketRule>,
}

/// A policy's handling of a request from a job that no known member started.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, strum::IntoStaticStr)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case", const_into_str)]
pub enum UnknownTrigger {
    /// The request is refused.
    Block,
    /// The request is refused. A job that names its starter without an ID token as proof is refused too.
    BlockUnproved,
    /// The owner of the API token counts as the requester.
    Allow,
}

impl UnknownTrigger {
    /// Whether `one` is at least as strict as `other`, for every kind of token.
    pub fn covers(one: Option<Self>, other: Option<Self>) -> bool {
        // The default blocks only service accounts.
        let strictness = |setting: Option<Self>| match setting {
            Some(Self::Allow) => 0,
            None => 1,
            Some(Self::Block) => 2,
            Some(Self::BlockUnproved) => 3,
        };
        strictness(one) >= strictness(other)
    }
}

impl Conditions {
    /// Whether no condition restricts when the policy applies.
    pub fn always(&self) -> bool {
        !self.limits_targets() && !self.limits_time() && self.changes.is_empty() && self.during.is_none()
    }

    /// Whether there's a weekday or hour condition.
    pub fn limits_time(&self) -> bool {
        let Self {
            environments: _,
            labels: _,
            weekdays,
            hours,
            timezone: _,
            time_match: _,
            changes: _,
            require_reason: _,
            unknown_trigger: _,
            during: _,
            require_ticket: _,
        } = self;
        !weekdays.is_empty() || hours.is_some()
    }

    /// Returns the time zone for weekdays and hours.
    pub fn zone(&self, organization_zone: Tz) -> Tz {
        self.timezone.unwrap_or(organization_zone)
    }

    /// Whether a local day and hour match the time conditions, combined according to `timeMatch`.
    pub fn covers(&self, day: Weekday, hour: u8) -> bool {
        let on_day = self.weekdays.contains(&day);
        match (self.weekdays.is_empty(), self.hours) {
            (true, None) => true,
            (false, None) => on_day,
            (true, Some(hours)) => hours.contains(hour),
            (false, Some(hours)) => match self.time_match {
                TimeMatch::All => on_day && hours.contains(hour),
                TimeMatch::Any => on_day || hours.contains(hour),
            },
        }
    }

    /// Whether the weekday and hour conditions match at `at`. An instant has exactly one local time, so daylight saving
    /// changes can't make the result ambiguous.
    pub fn matches_time(&self, at: Timestamp, organization_zone: Tz) -> bool {
        let (day, hour) = local_day_and_hour(at, self.zone(organization_zone));
        self.covers(day, hour)
    }

    /// Whether the `during` condition holds at `at`. It holds if its schedule is missing.
    pub fn matches_schedule(&self, at: Timestamp, resources: &Resources) -> bool {
        let named = self.during.as_deref().and_then(|name| resources.schedule_named(name));
        named.is_none_or(|bound| bound.schedule.is_closed(at))
    }

    /// Explains the result of [`Self::matches_schedule`], if there is such a condition.
    pub(crate) fn check_schedule(&self, holds: bool) -> Option<Finding> {
        let schedule = self.during.as_ref()?;
        let says = if holds { t!(timing.during_holds, schedule) } else { t!(timing.during_does_not_hold, schedule) };
        Some(Finding::new(Rule::During, holds, says))
    }

    /// Returns the schedule that limits these conditions and not `other`. Two schedules count as different whatever
    /// their windows are, because those can change.
    pub(crate) fn schedule_beyond(&self, other: &Self) -> Option<&str> {
        self.during
            .as_deref()
            .filter(|own| !other.during.as_deref().is_some_and(|other| crate::support::names::same(own, other)))
    }

    /// Describes the `during` condition, if there is one: "while Year end is closed".
    pub fn describe_schedule(&self) -> Option<String> {
        self.during.as_ref().map(|schedule| t!(timing.during, schedule))
    }

    /// Whether the environment and label conditions match a target. Ignores time.
    pub fn matches_target(&self, target: &Target, resources: &Resources) -> bool {
        self.matches_attributes(resources.environment_names(target), || resources.labels_at(target))
    }

    /// Like [`Self::matches_target`], given the target's attributes. Calls `target_labels` only for a label condition.
    pub(crate) fn matches_attributes<'d, L: Borrow<EffectiveLabels<'d>>>(
        &self,
        environment: EnvironmentNames<'_>,
        target_labels: impl FnOnce() -> L,
    ) -> bool {
        // No `..`, so that a new condition doesn't compile until it's evaluated.
        let Self {
            environments: _,
            labels,
            weekdays: _,
            hours: _,
            timezone: _,
            time_match: _,
            changes: _,
            require_reason: _,
            unknown_trigger: _,
            during: _,
            require_ticket: _,
        } = self;
        self.matches_names(environment) && (labels.is_empty() || labels.matches(target_labels().borrow()))
    }

    /// Whether there's an environment or label condition.
    pub fn limits_targets(&self) -> bool {
        let Self {
            environments,
            labels,
            weekdays: _,
            hours: _,
            timezone: _,
            time_match: _,
            changes: _,
            require_reason: _,
            unknown_trigger: _,
            during: _,
            require_ticket: _,
        } = self;
        !environments.is_empty() || !labels.is_empty()
    }

    pub(crate) fn matches_names(&self, names: EnvironmentNames<'_>) -> bool {
        self.environments.is_empty() || names.find_in(&self.environments).is_some()
    }

    /// Returns the environments' [`crate::support::names::key`]s, for checking many names without [`Self::matches_names`].
    pub fn environment_keys(&self) -> BTreeSet<String> {
        self.environments.iter().map(|name| crate::support::names::key(name)).collect()
    }

    /// Returns findings that explain the results of [`Self::matches_names`] and [`Self::matches_time`]. Labels
    /// and changes have their own checks: [`RequiredLabels::check`], [`crate::payloads::danger::Assessment::check`].
    pub fn check(&self, at: Timestamp, environment: Option<&str>, organization_zone: Tz) -> Vec<Finding> {
        self.check_with_names(at, EnvironmentNames { own: environment, counts_as: None }, organization_zone)
    }

    pub(crate) fn check_with_names(
        &self,
        at: Timestamp,
        environment: EnvironmentNames<'_>,
        organization_zone: Tz,
    ) -> Vec<Finding> {
        let Self {
            environments,
            labels: _,
            weekdays: _,
            hours: _,
            timezone: _,
            time_match: _,
            changes: _,
            require_reason: _,
            unknown_trigger: _,
            during: _,
            require_ticket: _,
        } = self;
        let mut findings = Vec::new();
        if !environments.is_empty() {
            findings.push(self.check_environment(environment));
        }
        findings.extend(self.check_time(at, organization_zone));
        findings
    }

    fn check_environment(&self, environment: EnvironmentNames<'_>) -> Finding {
        let names = self.environments.iter().map(String::as_str).collect::<Vec<_>>().join(", ");
        let listed = environment.find_in(&self.environments);
        let message = match (environment.own, listed) {
            (None, _) => t!(evaluation.environment_missing, names),
            (Some(name), Some(listed)) if name == listed => t!(evaluation.environment_matches, name, names),
            (Some(name), Some(listed)) => t!(evaluation.environment_counts_as, name, listed),
            (Some(name), None) => t!(evaluation.environment_differs, name, names),
        };
        Finding::new(Rule::Environments, listed.is_some(), message)
    }

    fn check_time(&self, at: Timestamp, organization_zone: Tz) -> Option<Finding> {
        let holds = self.matches_time(at, organization_zone);
        let zone = self.zone(organization_zone);
        let (today, hour) = local_day_and_hour(at, zone);

        let day = |holds: bool| {
            let days = self.weekdays.iter().map(|day| day.title()).collect::<Vec<_>>().join(", ");
            let day = today.title();
            let message =
                if holds { t!(evaluation.day_matches, day, days) } else { t!(evaluation.day_differs, day, days) };
            Finding::new(Rule::Weekdays, holds, message)
        };
        let inside = |hours: Hours, holds: bool| {
            let time = at.with_timezone(&zone).format("%H:%M");
            let range = t!(policy.hour_range, start = hours.start, end = hours.end);
            let message = if holds {
                t!(evaluation.hour_matches, time, zone, range)
            } else {
                t!(evaluation.hour_differs, time, zone, range)
            };
            Finding::new(Rule::Hours, holds, message)
        };
        match (self.weekdays.is_empty(), self.hours) {
            (true, None) => None,
            (false, None) => Some(day(holds)),
            (true, Some(hours)) => Some(inside(hours, holds)),
            (false, Some(hours)) => {
                let message = match self.time_match {
                    TimeMatch::All => t!(evaluation.match_both),
                    TimeMatch::Any => t!(evaluation.match_either),
                };
                let both = [day(self.weekdays.contains(&today)), inside(hours, hours.contains(hour))];
                Some(Finding::new(Rule::TimeMatch, holds, message).because(both))
            }
        }
    }

    /// Summarizes the conditions, or returns "always" if there are none.
    pub fn sentence(&self, organization_zone: Tz) -> String {
        let mut parts = Vec::new();
        if !self.environments.is_empty() {
            let names = self.environments.iter().map(String::as_str).collect::<Vec<_>>().join(", ");
            parts.push(t!(policy.conditions_in, environments = names));
        }
        parts.extend(self.labels.sentence());
        let days = self.weekdays.iter().map(|day| day.title()).collect::<Vec<_>>().join(", ");
        let hours = self.hours.map(|hours| t!(policy.hour_range, start = hours.start, end = hours.end));
        let time = match (days.is_empty(), hours) {
            (true, None) => None,
            (false, None) => Some(t!(policy.conditions_on, days)),
            (true, Some(hours)) => Some(t!(policy.conditions_from, hours)),
            (false, Some(hours)) => Some(match self.time_match {
                TimeMatch::All => t!(policy.conditions_both, days, hours),
                TimeMatch::Any => t!(policy.conditions_either, days, hours),
            }),
        };
        if let Some(time) = time {
            parts.push(format!("{time} ({})", self.zone(organization_zone)));
        }
        parts.extend(self.describe_schedule());
        parts.extend(self.describe_changes());
        if parts.is_empty() { t!(policy.always).to_owned() } else { parts.join(", ") }
    }

    /// Describes the `changes` condition, if there is one: "if the change destroys something".
    pub fn describe_changes(&self) -> Option<String> {
        (!self.changes.is_empty()).then(|| t!(dangers.condition, dangers = self.changes.phrase_for_any()))
    }
}

fn local_day_and_hour(at: Timestamp, zone: Tz) -> (Weekday, u8) {
    LocalTime::new(at, zone, &ZoneDatabase).day_and_hour()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(text: &str) -> Timestamp {
        text.parse().unwrap()
    }

    fn all_match(conditions: &Conditions, when: &str, environment: Option<&str>) -> bool {
        conditions.check(at(when), environment, Tz::UTC).iter().all(|finding| finding.holds)
    }

    fn days(names: &[&str]) -> BTreeSet<Weekday> {
        names.iter().map(|name| name.parse().unwrap()).collect()
    }

    #[test]
    fn overnight_hours_match_only_on_the_listed_calendar_day() {
        let night =
            Conditions { weekdays: days(&["FRI"]), hours: Some(Hours::new(22, 6).unwrap()), ..Conditions::default() };
        // 2026-01-09 is a Friday.
        assert!(all_match(&night, "2026-01-09T05:59:59Z", None));
        assert!(!all_match(&night, "2026-01-09T06:00:00Z", None));
        assert!(all_match(&night, "2026-01-09T22:00:00Z", None));
        assert!(!all_match(&night, "2026-01-10T01:00:00Z", None));
        assert!(!all_match(&night, "2026-01-08T23:00:00Z", None));
    }

    #[test]
    fn off_hours_cover_evenings_nights_and_weekends() {
        let off_hours = Conditions {
            weekdays: days(&["saturday", "Sun"]),
            hours: Some(Hours::new(18, 9).unwrap()),
            timezone: Some(Tz::Europe__Istanbul),
            time_match: TimeMatch::Any,
            ..Conditions::default()
        };
        assert!(all_match(&off_hours, "2026-01-10T10:00:00Z", None), "Saturday at one in the afternoon");
        assert!(all_match(&off_hours, "2026-01-08T15:00:00Z", None), "Thursday at six in the evening");
        assert!(!all_match(&off_hours, "2026-01-08T14:59:59Z", None), "Thursday just before six");
        assert!(all_match(&off_hours, "2026-01-08T05:59:59Z", None), "Thursday just before nine");
    }

    #[test]
    fn midnight_is_0_or_24_and_invalid_hours_are_rejected() {
        assert_eq!(Hours::new(18, 0), Hours::new(18, 24));
        let whole = Hours::new(0, 24).unwrap();
        assert!((0..24).all(|hour| whole.contains(hour)));
        assert_eq!(Hours::new(9, 9).unwrap_err().0, "endHour");
        assert_eq!(Hours::new(0, 0).unwrap_err().0, "endHour");
        assert_eq!(Hours::new(24, 3).unwrap_err().0, "startHour");
        assert_eq!(Hours::new(3, 25).unwrap_err().0, "endHour");
        assert_eq!(Hours::new(-1, 3).unwrap_err().0, "startHour");
    }

    #[test]
    fn environment_condition_ignores_case_and_needs_an_environment() {
        let only = Conditions { environments: BTreeSet::from(["Production".to_owned()]), ..Conditions::default() };
        assert!(all_match(&only, "2026-01-09T12:00:00Z", Some("PRODUCTION")));
        assert!(!all_match(&only, "2026-01-09T12:00:00Z", Some("staging")));
        assert!(!all_match(&only, "2026-01-09T12:00:00Z", None));
    }

    #[test]
    fn environment_condition_matches_every_equivalent_spelling() {
        // The name appears in both composed and decomposed Unicode form.
        let only = Conditions { environments: BTreeSet::from(["Pre\u{301}-prod".to_owned()]), ..Conditions::default() };
        for name in ["Pré-prod", "PRÉ-PROD", "pre\u{301}-prod", "Pre-prod"] {
            assert_eq!(
                only.matches_names(EnvironmentNames { own: Some(name), counts_as: None }),
                name != "Pre-prod",
                "{name}"
            );
        }
    }

    #[test]
    fn time_match_any_without_hours_checks_only_weekdays() {
        let weekend =
            Conditions { weekdays: days(&["sat", "sun"]), time_match: TimeMatch::Any, ..Conditions::default() };
        assert!(all_match(&weekend, "2026-01-10T12:00:00Z", None));
        assert!(!all_match(&weekend, "2026-01-09T12:00:00Z", None));
    }

    #[test]
    fn time_zone_defaults_to_the_organizations() {
        let morning = Conditions { hours: Some(Hours::new(9, 10).unwrap()), ..Conditions::default() };
        let findings = morning.check(at("2026-01-09T14:30:00Z"), None, Tz::America__New_York);
        assert!(findings[0].holds, "{findings:?}");
    }
}
