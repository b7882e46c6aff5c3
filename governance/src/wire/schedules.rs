//! API types for schedules and calendars.

use super::Ref;
use crate::Timestamp;
use crate::authoring::policy_file::BindingEntry;
use crate::facts::Facts;
use crate::ids::{RequestId, ScheduleId};
use crate::organization::resources::{BoundSchedule, Environment, Place, Resources, Target};
use crate::policy::describe::FieldChange;
use crate::policy::schedule_versions::differences;
use crate::policy::{Mode, Scope};
use crate::request::{Request, StateName};
use crate::support::fields::FieldErrors;
use crate::support::list::join_with_conjunction;
use crate::timing::schedule::{HORIZON, Period, Schedule, ScheduleBody, Window, WindowBody};
use crate::wire::policies::ChangeOutcome;
use serde::{Deserialize, Serialize};

/// The number of coming periods that a schedule shows.
const LISTED_PERIODS: usize = 5;

/// `POST /schedules` and `PUT /schedules/{id}`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SaveScheduleBody {
    /// The same keys as a schedule in a policy file, except for `environments`.
    pub schedule: ScheduleBody,
    /// All of the schedule's bindings, as in a policy file but without `policy` and `schedule`. Can be empty.
    pub bindings: Vec<BindingEntry>,
    /// Limits the binding to the organization to the environments and clusters that have or count as one of these names,
    /// including later ones. Leave out to keep the limit, and send `[]` for none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub environments: Option<Vec<String>>,
    /// The version that you edited. If someone has saved another since, the response is 409. Defaults to the current
    /// one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub base_version: Option<u32>,
    /// The reason for the change. Policies can require one.
    #[serde(default, deserialize_with = "crate::support::machine_text::reason")]
    pub reason: String,
}

impl SaveScheduleBody {
    /// Validates the body as the next version of a schedule, or as the first of a new one. Errors in `schedule` are
    /// reported without that prefix.
    pub fn check(&self, id: ScheduleId, facts: &Facts) -> Result<BoundSchedule, FieldErrors> {
        let (resources, mut bindings) = (&facts.resources, Vec::new());
        let schedule = self.schedule.check(resources.actions(), facts.settings.timezone);
        let mut errors = schedule.as_ref().err().cloned().unwrap_or_default();
        for (number, entry) in self.bindings.iter().enumerate() {
            let path = format!("bindings[{number}]");
            if !entry.policy.is_empty() || entry.schedule.is_some() {
                errors.add(&path, t!(schedules.binding_has_name));
            }
            entry.add_to(&mut bindings, &path, resources, t!(policy_files.holder_organization), &mut errors);
        }
        errors.or(())?;
        let base = resources.schedule(id).map_or(0, |current| self.base_version.unwrap_or(current.version));
        let version = base.saturating_add(1);
        let mut next = BoundSchedule { id, version, schedule: schedule?, bindings, environments: Vec::new() };
        next.set_limit(self.environments.as_deref(), resources)?;
        Ok(next)
    }
}

/// The result of creating or saving a schedule.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SavedSchedule {
    /// A new schedule exists under this ID once the change has taken effect.
    pub id: ScheduleId,
    pub change: ChangeOutcome,
}

/// A schedule in its current version.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct ScheduleView {
    pub id: ScheduleId,
    pub version: u32,
    pub schedule: ScheduleBody,
    pub bindings: Vec<BindingEntry>,
    /// The same bindings, with the names that pages show.
    pub places: Vec<SchedulePlace>,
    /// A description of each window.
    #[serde(rename = "windowsSay")]
    pub window_descriptions: Vec<String>,
    /// A description of the actions that wait.
    #[serde(rename = "actionsSay")]
    pub actions_description: String,
    /// Whether the schedule is closed now.
    pub closed: bool,
    /// The next five periods in which the schedule is closed, including the current one.
    pub upcoming: Vec<ClosedPeriod>,
    /// A warning if the schedule never opens or never closes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub warning: Option<String>,
    /// The policies that apply while the schedule is closed.
    pub policies: Vec<Ref>,
    /// The environment names that the binding to the organization is limited to.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub environments: Vec<String>,
}

/// A place that a schedule is bound to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SchedulePlace {
    pub level: Scope,
    pub name: String,
    pub mode: Mode,
}

/// A period in which a schedule is closed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ClosedPeriod {
    /// `null` if the period has already begun.
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub from: Option<Timestamp>,
    /// `null` if it lasts beyond the time that was searched.
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub until: Option<Timestamp>,
}

impl ClosedPeriod {
    fn all(schedule: &Schedule, range: &Period) -> impl Iterator<Item = Self> {
        schedule.closed_periods(range.clone()).into_iter().map(|period| Self {
            from: (period.start > range.start).then_some(period.start),
            until: (period.end < range.end).then_some(period.end),
        })
    }
}

impl ScheduleView {
    pub fn new(bound: &BoundSchedule, facts: &Facts, now: Timestamp) -> Self {
        let (schedule, resources) = (&bound.schedule, &facts.resources);
        let places = bound.live_bindings(resources).into_iter().map(|binding| SchedulePlace {
            level: binding.place.scope(),
            name: match (binding.place, bound.environments.as_slice()) {
                (Place::Organization, names @ [_, ..]) => {
                    t!(schedules.all_named, names = join_with_conjunction(names, t!(policy.and)))
                }
                (place, _) => place.name(resources),
            },
            mode: binding.mode,
        });
        let policies = facts.policies.applying_during(&schedule.name);
        Self {
            id: bound.id,
            version: bound.version,
            environments: bound.environments.clone(),
            schedule: schedule.into(),
            bindings: BindingEntry::for_schedule(bound, resources),
            places: places.collect(),
            window_descriptions: schedule.windows.iter().map(Window::describe).collect(),
            actions_description: schedule.describe_actions(resources.actions()),
            closed: schedule.is_closed(now),
            upcoming: ClosedPeriod::all(schedule, &(now..now + HORIZON)).take(LISTED_PERIODS).collect(),
            warning: schedule.finding(now).map(|(_, says)| says.to_owned()),
            policies: policies.map(|policy| Ref::new(policy.id.0, &policy.template.name)).collect(),
        }
    }
}

/// A saved version of a schedule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct ScheduleVersionView {
    pub version: u32,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub saved_at: Timestamp,
    pub saved_by: Ref,
    pub schedule: ScheduleBody,
    pub bindings: Vec<BindingEntry>,
    /// The changes from the previous version.
    pub changes: Vec<FieldChange>,
}

impl ScheduleVersionView {
    pub fn new(
        bound: &BoundSchedule,
        previous: Option<&BoundSchedule>,
        saved_by: Ref,
        saved_at: Timestamp,
        resources: &Resources,
    ) -> Self {
        Self {
            version: bound.version,
            saved_at,
            saved_by,
            schedule: (&bound.schedule).into(),
            bindings: BindingEntry::for_schedule(bound, resources),
            changes: differences(previous, bound, resources),
        }
    }
}

/// The effect that a schedule would have had on past requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ScheduleReplay {
    pub days: u32,
    /// The number of requests for the schedule's actions and places.
    pub covered: u64,
    /// The number of those that were opened in closed time, without break-glass.
    pub refused: u64,
}

/// `POST /schedules/import`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct CalendarFileBody {
    /// The text of an `.ics` file.
    pub calendar: String,
    /// The time zone of the schedule that the windows are for. Defaults to the organization's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub timezone: Option<String>,
}

/// The events of a calendar file, as windows that deny.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ImportedWindows {
    pub timezone: String,
    pub windows: Vec<WindowBody>,
    /// The number of events that were left out because they're over, cancelled or take no time.
    pub skipped: usize,
    /// The number of events that were joined with another, because they have the same times.
    pub joined: usize,
}

/// The freezes and planned requests of an environment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct CalendarView {
    /// The environment, with a name such as `api / production`.
    pub environment: Ref,
    /// The organization's time zone.
    pub timezone: String,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub from: Timestamp,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub until: Timestamp,
    /// The start of the freeze by hand, if the environment is frozen.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub frozen_since: Option<Timestamp>,
    /// The schedules that are bound there.
    pub schedules: Vec<CalendarSchedule>,
    /// The open requests whose start is known, the earliest first.
    pub requests: Vec<PlannedRequest>,
}

/// A schedule in a calendar.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct CalendarSchedule {
    pub id: ScheduleId,
    pub name: String,
    pub mode: Mode,
    pub closed: Vec<ClosedPeriod>,
}

/// A request in a calendar.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct PlannedRequest {
    pub id: RequestId,
    pub number: u64,
    pub action_name: String,
    pub state: StateName,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub starts_at: Timestamp,
}

impl CalendarView {
    /// Builds the calendar of a period from the environment's open requests.
    pub fn new(environment: &Environment, range: Period, open: &[Request], facts: &Facts) -> Self {
        let resources = &facts.resources;
        let target = Target::for_environment(environment);
        let schedule = |bound: &BoundSchedule| {
            let mode = bound.mode_at(&[target], resources)?;
            let closed = ClosedPeriod::all(&bound.schedule, &range).collect();
            Some(CalendarSchedule { id: bound.id, name: bound.schedule.name.clone(), mode, closed })
        };
        let planned = |request: &Request| {
            let start = request.wait.and_then(|wait| wait.until).or(request.options_in_effect().not_before);
            Some(PlannedRequest {
                id: request.id,
                number: request.number,
                action_name: request.definition.name.to_string(),
                state: request.state.name(),
                starts_at: start.filter(|start| range.contains(start))?,
            })
        };
        let mut requests: Vec<PlannedRequest> = open.iter().filter_map(planned).collect();
        requests.sort_by_key(|request| (request.starts_at, request.number));
        Self {
            environment: Ref::new(environment.id.0, resources.name(&target)),
            timezone: facts.settings.timezone.name().to_owned(),
            from: range.start,
            until: range.end,
            frozen_since: environment.freeze.as_ref().map(|freeze| freeze.at),
            schedules: resources.schedules().iter().filter_map(schedule).collect(),
            requests,
        }
    }
}
