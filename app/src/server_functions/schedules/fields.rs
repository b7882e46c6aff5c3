//! The schedule form's fields, and their conversion to and from a schedule.

use chrono::NaiveDate;
use governance::ids::ScheduleId;
use governance::policy::Mode;
use governance::policy_file::BindingEntry;
use governance::schedule::{ScheduleBody, WindowBody, WindowKind, parse_local};
use governance::wire::schedules::{SaveScheduleBody, ScheduleView};
use serde::{Deserialize, Serialize};

use super::repeat::{CUSTOM, choice_for, rule_for};
use crate::AppError;
use crate::form::FormState;

/// The fields that the form posts, as text. Each `window_*` list has one entry per window.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct ScheduleForm {
    /// Empty for a new schedule.
    pub id: String,
    pub base_version: String,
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
    /// `only` or `except` for the meaning of `actions`. Any other value covers what a freeze blocks.
    pub covers: String,
    pub actions: Vec<String>,
    /// The bound places, as values of [`place_value`].
    pub places: Vec<String>,
    /// The places that are only observed.
    pub observed: Vec<String>,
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
    /// One of the [`CHOICES`](super::repeat::CHOICES), [`CUSTOM`], or empty for a single window.
    pub repeat: String,
    pub rule: String,
    /// The last day on which a chosen repeat starts.
    pub until: String,
    /// Days, separated by commas.
    pub except: String,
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
    }

    /// Converts the form without validating the schedule. Fails only for mistakes that the body can't express.
    pub fn try_into_body(self) -> Result<SaveScheduleBody, AppError> {
        let (mut refused, rows) = (AppError::invalid(), self.windows());
        let mut windows = Vec::new();
        for (index, row) in rows.into_iter().enumerate() {
            match row.try_into_body() {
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
        if !refused.errors.is_empty() {
            return Err(refused);
        }
        let mode = |place| if self.observed.contains(place) { Mode::Observe } else { Mode::Enforce };
        let (name, description, timezone) = (self.name, self.description, Some(self.timezone.trim().to_owned()));
        Ok(SaveScheduleBody {
            schedule: ScheduleBody { name, description, timezone, actions, except_actions, windows },
            bindings: self.places.iter().map(|place| parse_place(place, mode(place))).collect(),
            base_version: self.base_version.parse().ok(),
            reason: self.reason,
        })
    }
}

impl From<&FormState> for ScheduleForm {
    fn from(form: &FormState) -> Self {
        let (one, many) = (|name| form.value(name, ""), |name| form.values(name, &[]));
        Self {
            id: one("id"),
            base_version: one("baseVersion"),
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
            covers: one("covers"),
            actions: many("actions"),
            places: many("places"),
            observed: many("observed"),
            calendar: one("calendar"),
            reason: one("reason"),
        }
    }
}

impl From<ScheduleView> for ScheduleForm {
    fn from(ScheduleView { id, version, schedule, bindings, .. }: ScheduleView) -> Self {
        let (covers, actions) = match (schedule.actions, schedule.except_actions) {
            (only, _) if !only.is_empty() => ("only", only),
            (_, except) => (if except.is_empty() { "" } else { "except" }, except),
        };
        let mut form = Self {
            id: id.to_string(),
            base_version: version.to_string(),
            name: schedule.name,
            description: schedule.description,
            timezone: schedule.timezone.unwrap_or_default(),
            covers: covers.to_owned(),
            actions,
            places: bindings.iter().map(place_value).collect(),
            observed: bindings.iter().filter(|binding| binding.mode == Mode::Observe).map(place_value).collect(),
            ..Self::default()
        };
        form.set_rows(&schedule.windows.into_iter().map(WindowFields::from).collect::<Vec<_>>());
        form
    }
}

impl WindowFields {
    pub fn is_blank(&self) -> bool {
        [&self.name, &self.start, &self.end, &self.rule, &self.until, &self.except].iter().all(|text| text.is_empty())
    }

    /// An error holds the field and a message.
    fn try_into_body(self) -> Result<WindowBody, (&'static str, &'static str)> {
        let repeat = match self.repeat.as_str() {
            "" => None,
            CUSTOM if self.rule.is_empty() => return Err(("repeat", t!(schedules.rule_missing))),
            CUSTOM => Some(self.rule),
            choice => {
                // Validation reports a start that can't be read.
                let first = parse_local(&self.start).unwrap_or_default().date();
                let rule = rule_for(choice, first).ok_or(("repeat", t!(schedules.rule_missing)))?;
                let until = (!self.until.is_empty()).then(|| self.until.parse::<NaiveDate>()).transpose();
                let until = until.map_err(|_| ("until", t!(schedules.until_invalid)))?;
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
        }
    }
}

/// Returns the value of a place's checkbox, such as `environment:api/production`.
fn place_value(binding: &BindingEntry) -> String {
    let named = [("project", &binding.project), ("environment", &binding.environment), ("cluster", &binding.cluster)];
    let value = named.into_iter().find_map(|(level, name)| Some(format!("{level}:{}", name.as_ref()?)));
    value.unwrap_or_else(|| "organization".to_owned())
}

/// An unknown value gives a binding without a place, which validation refuses.
fn parse_place(value: &str, mode: Mode) -> BindingEntry {
    let name = |prefix| value.strip_prefix(prefix).map(str::to_owned);
    BindingEntry {
        organization: (value == "organization").then_some(true),
        project: name("project:"),
        environment: name("environment:"),
        cluster: name("cluster:"),
        mode,
        ..BindingEntry::default()
    }
}

#[cfg(test)]
mod tests {
    use governance::zone::Tz;

    use super::super::repeat::CHOICES;
    use super::*;

    /// 30 April 2027 is the last day of its month, and its fifth and last Friday.
    fn row(repeat: &str) -> WindowFields {
        let (start, end) = ("2027-04-30T16:00".to_owned(), "2027-05-03T08:00".to_owned());
        WindowFields { kind: "deny".into(), start, end, repeat: repeat.into(), ..WindowFields::default() }
    }

    fn saved_and_loaded(row: WindowFields) -> WindowFields {
        WindowBody::from(row.try_into_body().unwrap().check(Tz::UTC).unwrap()).into()
    }

    #[test]
    fn every_repeat_choice_is_shown_again_after_saving() {
        for (choice, ..) in CHOICES {
            let typed = WindowFields { until: "2028-12-31".into(), except: "2027-04-30".into(), ..row(choice) };
            assert_eq!(saved_and_loaded(typed.clone()), typed);
        }
        assert_eq!(row("weekly").try_into_body().unwrap().repeat.unwrap(), "FREQ=WEEKLY;BYDAY=FR");
        assert_eq!(row("nth-weekday").try_into_body().unwrap().repeat.unwrap(), "FREQ=MONTHLY;BYDAY=5FR");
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
        let errors = form.try_into_body().unwrap_err().errors;
        assert_eq!(errors.keys().collect::<Vec<_>>(), ["actions", "windows[0].repeat", "windows[1].until"]);
    }
}
