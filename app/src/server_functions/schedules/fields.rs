//! The schedule form's fields, and their conversion to and from a schedule.

use governance::timing::written::{parse_day, parse_local};
use std::collections::BTreeSet;

use chrono::{Datelike, Days, NaiveDate, NaiveTime, TimeDelta, Weekday};
use governance::authoring::policy_file::BindingEntry;
use governance::ids::ScheduleId;
use governance::policy::Mode;
use governance::timing::schedule::{ScheduleBody, WindowBody, WindowKind, format_local};
use governance::wire::schedules::SaveScheduleBody;
use governance::wire::schedules::ScheduleView;
use serde::{Deserialize, Serialize};

use super::repeat::{CUSTOM, EVERY_WEEK, choice_for, rule_for};
use crate::AppError;
use crate::form::FormState;
use crate::server_functions::policies::form::append_names;

/// The place that stands for all of [`FormFacts::production`].
pub const PRODUCTION: &str = "all production";

const ORGANIZATION: &str = "organization";

/// The prefix of a place that stands for all environments with a name, such as `named:staging`.
pub const NAMED: &str = "named:";

/// The facts that converting the form needs.
#[derive(Clone, Debug, Default)]
pub struct FormFacts {
    pub today: NaiveDate,
    /// The names that cover all production, each after [`NAMED`].
    pub production: Vec<String>,
}

/// The fields that the form posts, as text. Each `window_*` list has one entry per window.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct ScheduleForm {
    /// Empty for a new schedule.
    pub id: String,
    /// What a button other than "Save" asks for.
    pub intent: String,
    pub name: String,
    pub description: String,
    pub timezone: String,
    window_name: Vec<String>,
    window_kind: Vec<String>,
    window_start: Vec<String>,
    window_end: Vec<String>,
    window_repeat: Vec<String>,
    window_rule: Vec<String>,
    window_until: Vec<String>,
    window_except: Vec<String>,
    window_from_day: Vec<String>,
    window_from_time: Vec<String>,
    window_until_day: Vec<String>,
    window_until_time: Vec<String>,
    /// `only` or `except` for the meaning of `actions`. Any other value covers what a freeze blocks.
    pub covers: String,
    pub actions: Vec<String>,
    /// The bound places, as values of [`place_value`].
    pub places: Vec<String>,
    #[serde(rename = "places.more")]
    more_places: String,
    /// The places that are bound in test mode.
    pub observed: Vec<String>,
    #[serde(rename = "observed.more")]
    more_observed: String,
    /// The text of a calendar file to import.
    pub calendar: String,
    pub reason: String,
}

/// The fields of one window.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WindowFields {
    pub name: String,
    pub kind: String,
    pub start: String,
    pub end: String,
    /// One of the [`CHOICES`](super::repeat::CHOICES), [`EVERY_WEEK`], [`CUSTOM`], or empty for a single window.
    pub repeat: String,
    pub rule: String,
    /// The last day on which a chosen repeat starts.
    pub until: String,
    /// Days, separated by commas.
    pub except: String,
    /// With [`EVERY_WEEK`], these weekdays and times replace `start` and `end`.
    pub from_day: String,
    pub from_time: String,
    pub until_day: String,
    pub until_time: String,
}

impl ScheduleForm {
    pub fn id(&self) -> Result<Option<ScheduleId>, AppError> {
        (!self.id.is_empty()).then(|| self.id.parse().map_err(|_| AppError::not_found())).transpose()
    }

    /// Returns the windows in which something is typed. Errors name windows by their index in this list.
    pub fn windows(&self) -> Vec<WindowFields> {
        self.rows().filter(|row| !row.is_blank()).collect()
    }

    /// Returns all submitted windows, including blank ones.
    pub fn rows(&self) -> impl Iterator<Item = WindowFields> {
        (0..self.window_start.len()).map(|index| {
            let value = |list: &[String]| list.get(index).map_or("", |text| text.trim()).to_owned();
            WindowFields {
                name: value(&self.window_name),
                kind: value(&self.window_kind),
                start: value(&self.window_start),
                end: value(&self.window_end),
                repeat: value(&self.window_repeat),
                rule: value(&self.window_rule),
                until: value(&self.window_until),
                except: value(&self.window_except),
                from_day: value(&self.window_from_day),
                from_time: value(&self.window_from_time),
                until_day: value(&self.window_until_day),
                until_time: value(&self.window_until_time),
            }
        })
    }

    pub fn set_rows(&mut self, rows: &[WindowFields]) {
        let column = |field: fn(&WindowFields) -> &String| rows.iter().map(field).cloned().collect();
        self.window_name = column(|row| &row.name);
        self.window_kind = column(|row| &row.kind);
        self.window_start = column(|row| &row.start);
        self.window_end = column(|row| &row.end);
        self.window_repeat = column(|row| &row.repeat);
        self.window_rule = column(|row| &row.rule);
        self.window_until = column(|row| &row.until);
        self.window_except = column(|row| &row.except);
        self.window_from_day = column(|row| &row.from_day);
        self.window_from_time = column(|row| &row.from_time);
        self.window_until_day = column(|row| &row.until_day);
        self.window_until_time = column(|row| &row.until_time);
    }

    /// Converts the form without validating the schedule. Fails only for mistakes that the body can't express.
    pub fn try_into_body(self, facts: &FormFacts) -> Result<SaveScheduleBody, AppError> {
        let (mut refused, rows) = (AppError::invalid(), self.windows());
        let mut windows = Vec::new();
        for (index, row) in rows.into_iter().enumerate() {
            match row.try_into_body(facts.today) {
                Ok(window) => windows.push(window),
                Err((field, message)) => refused = refused.field(format!("windows[{index}].{field}"), message),
            }
        }
        let (actions, except_actions) = match self.covers.as_str() {
            "only" => (self.actions, Vec::new()),
            "except" => (Vec::new(), self.actions),
            _ => Default::default(),
        };
        if self.covers == "only" && actions.is_empty() {
            refused = refused.field("actions", t!(schedules.actions_missing));
        }
        let [mut enforced, mut observed] =
            [(self.places, self.more_places), (self.observed, self.more_observed)].map(|(picked, typed)| {
                let expand = |place: String| if place == PRODUCTION { facts.production.clone() } else { vec![place] };
                append_names(picked, &typed).into_iter().flat_map(expand).collect::<BTreeSet<_>>()
            });
        let limit = [take_limit(&mut enforced), take_limit(&mut observed)].concat();
        if enforced.contains(ORGANIZATION) && observed.contains(ORGANIZATION) {
            refused = refused.field("observed", t!(schedules.one_mode_for_all));
        } else if let Some(place) = enforced.intersection(&observed).next() {
            refused = refused.field("observed", t!(schedules.bound_twice, place));
        }
        if !refused.errors.is_empty() {
            return Err(refused);
        }
        let enforced = enforced.iter().map(|place| parse_place(place, Mode::Enforce));
        let (name, description, timezone) = (self.name, self.description, Some(self.timezone.trim().to_owned()));
        Ok(SaveScheduleBody {
            schedule: ScheduleBody { name, description, timezone, actions, except_actions, windows },
            bindings: enforced.chain(observed.iter().map(|place| parse_place(place, Mode::Observe))).collect(),
            environments: Some(limit),
            base_version: None,
            reason: self.reason,
        })
    }
}

impl From<&FormState> for ScheduleForm {
    fn from(form: &FormState) -> Self {
        let (one, many) = (|name| form.value(name, ""), |name| form.values(name, &[]));
        Self {
            id: one("id"),
            intent: one("intent"),
            name: one("name"),
            description: one("description"),
            timezone: one("timezone"),
            window_name: many("windowName"),
            window_kind: many("windowKind"),
            window_start: many("windowStart"),
            window_end: many("windowEnd"),
            window_repeat: many("windowRepeat"),
            window_rule: many("windowRule"),
            window_until: many("windowUntil"),
            window_except: many("windowExcept"),
            window_from_day: many("windowFromDay"),
            window_from_time: many("windowFromTime"),
            window_until_day: many("windowUntilDay"),
            window_until_time: many("windowUntilTime"),
            covers: one("covers"),
            actions: many("actions"),
            places: many("places"),
            more_places: one("places.more"),
            observed: many("observed"),
            more_observed: one("observed.more"),
            calendar: one("calendar"),
            reason: one("reason"),
        }
    }
}

impl ScheduleForm {
    pub fn from_view(view: ScheduleView, facts: &FormFacts) -> Self {
        let ScheduleView { id, schedule, bindings, environments, .. } = view;
        let places = |mode: Mode| {
            let mut places: Vec<_> = bindings.iter().filter(|binding| binding.mode == mode).map(place_value).collect();
            if !environments.is_empty()
                && let Some(index) = places.iter().position(|place| place == ORGANIZATION)
            {
                places.splice(index..=index, environments.iter().map(|name| format!("{NAMED}{name}")));
            }
            if facts.production.iter().all(|place| places.contains(place)) {
                places.retain(|place| !facts.production.contains(place));
                places.insert(0, PRODUCTION.to_owned());
            }
            places
        };
        let (covers, actions) = match (schedule.actions, schedule.except_actions) {
            (only, _) if !only.is_empty() => ("only", only),
            (_, except) => (if except.is_empty() { "" } else { "except" }, except),
        };
        let mut form = Self {
            id: id.to_string(),
            name: schedule.name,
            description: schedule.description,
            timezone: schedule.timezone.unwrap_or_default(),
            covers: covers.to_owned(),
            actions,
            places: places(Mode::Enforce),
            observed: places(Mode::Observe),
            ..Self::default()
        };
        form.set_rows(
            &schedule
                .windows
                .into_iter()
                .map(|window| WindowFields::from(window).by_weekdays(facts.today))
                .collect::<Vec<_>>(),
        );
        form
    }
}

impl WindowFields {
    /// Returns the fields of a window that was just added.
    pub fn weekly() -> Self {
        Self {
            repeat: EVERY_WEEK.to_owned(),
            from_day: "Fri".to_owned(),
            until_day: "Mon".to_owned(),
            ..Self::default()
        }
    }

    pub fn is_blank(&self) -> bool {
        let typed = [
            &self.name,
            &self.start,
            &self.end,
            &self.rule,
            &self.until,
            &self.except,
            &self.from_time,
            &self.until_time,
        ];
        let new = Self::weekly();
        let has_days =
            self.repeat == EVERY_WEEK && (&self.from_day, &self.until_day) != (&new.from_day, &new.until_day);
        !has_days && typed.iter().all(|text| text.is_empty())
    }

    /// Shows a weekly window by its weekdays, if it has begun and lasts at most a week.
    fn by_weekdays(self, today: NaiveDate) -> Self {
        match parse_local(&self.start).zip(parse_local(&self.end)) {
            Some((start, end))
                if self.repeat == "weekly" && start.date() <= today && end - start <= TimeDelta::weeks(1) =>
            {
                Self {
                    repeat: EVERY_WEEK.to_owned(),
                    from_day: start.weekday().to_string(),
                    from_time: start.format("%H:%M").to_string(),
                    until_day: end.weekday().to_string(),
                    until_time: end.format("%H:%M").to_string(),
                    ..self
                }
            }
            _ => self,
        }
    }

    /// Gives a window by weekdays the dates of its first time. A new one has begun already, and a stored one keeps its week.
    fn with_dates(self, today: NaiveDate) -> Result<Self, (&'static str, &'static str)> {
        let read = |field, day: &str, time: &str| {
            let time = NaiveTime::parse_from_str(time, "%H:%M").ok();
            day.parse::<Weekday>().ok().zip(time).ok_or((field, t!(schedules.time_missing)))
        };
        let (from, until) =
            (read("fromTime", &self.from_day, &self.from_time)?, read("untilTime", &self.until_day, &self.until_time)?);
        let stored = parse_local(&self.start).map(|start| start.date()).filter(|day| *day <= today);
        let latest = stored.unwrap_or(today - Days::new(1));
        let first = latest - Days::new(latest.weekday().days_since(from.0).into());
        let (start, end) =
            (first.and_time(from.1), (first + Days::new(until.0.days_since(from.0).into())).and_time(until.1));
        let end = if end > start { end } else { end + Days::new(7) };
        Ok(Self { repeat: "weekly".to_owned(), start: format_local(start), end: format_local(end), ..self })
    }

    /// An error holds the field and a message.
    fn try_into_body(self, today: NaiveDate) -> Result<WindowBody, (&'static str, &'static str)> {
        if self.repeat == EVERY_WEEK {
            return self.with_dates(today)?.try_into_body(today);
        }
        let repeat = match self.repeat.as_str() {
            "" => None,
            CUSTOM if self.rule.is_empty() => return Err(("repeat", t!(schedules.rule_missing))),
            CUSTOM => Some(self.rule),
            choice => {
                // Validation reports a start that can't be read.
                let first = parse_local(&self.start).unwrap_or_default().date();
                let rule = rule_for(choice, first).ok_or(("repeat", t!(schedules.rule_missing)))?;
                let until = (!self.until.is_empty()).then(|| parse_day(&self.until));
                let until = until.map(|day| day.ok_or(("until", t!(schedules.until_invalid)))).transpose()?;
                Some(until.map_or_else(|| rule.clone(), |day| format!("{rule};UNTIL={}", day.format("%Y%m%d"))))
            }
        };
        // The form hides the exceptions of a window that doesn't repeat.
        let except = self.except.split([',', ' ']).filter(|day| repeat.is_some() && !day.is_empty());
        let except = except.map(str::to_owned).collect();
        let kind = if self.kind == "allow" { WindowKind::Allow } else { WindowKind::Deny };
        Ok(WindowBody { name: self.name, kind, start: self.start, end: self.end, repeat, except })
    }
}

impl From<WindowBody> for WindowFields {
    fn from(WindowBody { name, kind, start, end, repeat, except }: WindowBody) -> Self {
        let first = parse_local(&start).unwrap_or_default().date();
        let (repeat, rule, until) = match repeat.map(|rule| (choice_for(&rule, first), rule)) {
            None => ("", String::new(), None),
            Some((Some((choice, until)), _)) => (choice, String::new(), until),
            Some((None, rule)) => (CUSTOM, rule, None),
        };
        Self {
            name,
            kind: if kind == WindowKind::Allow { "allow" } else { "deny" }.to_owned(),
            start,
            end,
            repeat: repeat.to_owned(),
            rule,
            until: until.map(|day| day.to_string()).unwrap_or_default(),
            except: except.join(", "),
            ..Self::weekly()
        }
    }
}

/// Replaces the [`NAMED`] places with the organization, and returns the names that it's limited to.
fn take_limit(places: &mut BTreeSet<String>) -> Vec<String> {
    let names = Vec::from_iter(places.iter().filter_map(|place| place.strip_prefix(NAMED)).map(str::to_owned));
    places.retain(|place| !place.starts_with(NAMED));
    if names.is_empty() || places.contains(ORGANIZATION) {
        return Vec::new();
    }
    places.insert(ORGANIZATION.to_owned());
    names
}

/// Returns the name that the form has for a place: `organization`, `project:api`, `api/production` or `cluster:eu-1`.
fn place_value(binding: &BindingEntry) -> String {
    let named = [("project:", &binding.project), ("", &binding.environment), ("cluster:", &binding.cluster)];
    let value = named.into_iter().find_map(|(prefix, name)| Some(format!("{prefix}{}", name.as_ref()?)));
    value.unwrap_or_else(|| ORGANIZATION.to_owned())
}

/// Any other name is a project's. Validation reports it if there is none.
fn parse_place(value: &str, mode: Mode) -> BindingEntry {
    let (entry, name) = (BindingEntry { mode, ..BindingEntry::default() }, |name: &str| Some(name.to_owned()));
    match value.split_once(':') {
        _ if value == ORGANIZATION => BindingEntry { organization: Some(true), ..entry },
        Some(("cluster", cluster)) => BindingEntry { cluster: name(cluster), ..entry },
        Some(("project", project)) => BindingEntry { project: name(project), ..entry },
        _ if value.contains('/') => BindingEntry { environment: name(value), ..entry },
        _ => BindingEntry { project: name(value), ..entry },
    }
}

#[cfg(test)]
mod tests {
    use governance::timing::zone::Tz;

    use super::super::repeat::CHOICES;
    use super::*;

    /// A Tuesday.
    const TODAY: NaiveDate = NaiveDate::from_ymd_opt(2026, 12, 29).unwrap();

    /// 30 April 2027 is the last day of its month, and its fifth and last Friday.
    fn row(repeat: &str) -> WindowFields {
        let (start, end) = ("2027-04-30T16:00".to_owned(), "2027-05-03T08:00".to_owned());
        WindowFields { kind: "deny".into(), start, end, repeat: repeat.into(), ..WindowFields::weekly() }
    }

    fn saved_and_loaded(row: WindowFields) -> WindowFields {
        WindowBody::from(row.try_into_body(TODAY).unwrap().check(Tz::UTC).unwrap()).into()
    }

    #[test]
    fn every_repeat_choice_is_shown_again_after_saving() {
        for (choice, ..) in CHOICES {
            let typed = WindowFields { until: "2028-12-31".into(), except: "2027-04-30".into(), ..row(choice) };
            assert_eq!(saved_and_loaded(typed.clone()), typed);
        }
        assert_eq!(row("weekly").try_into_body(TODAY).unwrap().repeat.unwrap(), "FREQ=WEEKLY;BYDAY=FR");
        assert_eq!(row("nth-weekday").try_into_body(TODAY).unwrap().repeat.unwrap(), "FREQ=MONTHLY;BYDAY=5FR");
    }

    #[test]
    fn rule_without_a_choice_stays_as_it_is() {
        for rule in ["FREQ=WEEKLY;BYDAY=FR;COUNT=3", "FREQ=DAILY;UNTIL=20280101T120000"] {
            let typed = WindowFields { rule: rule.into(), ..row(CUSTOM) };
            assert_eq!(saved_and_loaded(typed.clone()), typed);
        }
    }

    #[test]
    fn blank_windows_are_dropped_and_errors_name_the_others_by_position() {
        let mut form = ScheduleForm { covers: "only".into(), ..ScheduleForm::default() };
        form.set_rows(&[WindowFields::default(), row(CUSTOM), WindowFields { until: "soon".into(), ..row("daily") }]);
        let errors = form.try_into_body(&FormFacts::default()).unwrap_err().errors;
        assert_eq!(errors.keys().collect::<Vec<_>>(), ["actions", "windows[0].repeat", "windows[1].until"]);
    }

    #[test]
    fn weekly_window_needs_no_dates_and_keeps_its_first_week() {
        for (until_day, until_time, end) in [
            ("Mon", "08:00", "2026-12-28T08:00"),
            ("Fri", "18:00", "2026-12-25T18:00"),
            ("Fri", "16:00", "2027-01-01T16:00"),
        ] {
            let (from_time, until_day, until_time) = ("16:00".to_owned(), until_day.to_owned(), until_time.to_owned());
            let body = WindowFields { from_time, until_day, until_time, ..WindowFields::weekly() }
                .try_into_body(TODAY)
                .unwrap();
            assert_eq!(
                (&*body.start, &*body.end, body.repeat.as_deref()),
                ("2026-12-25T16:00", end, Some("FREQ=WEEKLY;BYDAY=FR"))
            );
            let later = TODAY + Days::new(100);
            let shown = WindowFields::from(body.clone()).by_weekdays(later);
            assert_eq!((&*shown.repeat, shown.clone().try_into_body(later)), (EVERY_WEEK, Ok(body)));
        }
        assert!(
            WindowFields::weekly().is_blank()
                && !WindowFields { from_day: "Wed".into(), ..WindowFields::weekly() }.is_blank()
        );
        assert_eq!(row("weekly").by_weekdays(TODAY).repeat, "weekly", "a window that hasn't begun shows its dates");
    }

    #[test]
    fn production_limits_the_organization_and_a_place_has_one_mode() {
        let facts = FormFacts { today: TODAY, production: vec!["named:prod".into(), "named:production".into()] };
        let convert = |places: &str, observed: &str| {
            ScheduleForm { more_places: places.into(), more_observed: observed.into(), ..ScheduleForm::default() }
                .try_into_body(&facts)
        };
        let input = convert(PRODUCTION, "web, web/staging").unwrap();
        let bound =
            input.bindings.iter().map(|binding| format!("{} {}", place_value(binding), binding.mode.into_str()));
        assert_eq!(Vec::from_iter(bound), ["organization enforce", "project:web observe", "web/staging observe"]);
        assert_eq!(input.environments.unwrap(), ["prod", "production"]);
        assert_eq!(convert("all production, organization", "").unwrap().environments, Some(Vec::new()));
        assert!(convert(PRODUCTION, ORGANIZATION).unwrap_err().errors.contains_key("observed"));
        assert!(convert("web/staging", "web/staging").unwrap_err().errors.contains_key("observed"));
    }
}
