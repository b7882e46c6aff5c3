//! The one answer to "when can this run?" (docs/reference/timing.md, "When a request can run"). The gate, the claim,
//! the pages, the simulator and the gates of clusters all ask `Coverage::earliest_start`.

use crate::Timestamp;
use crate::facts::Facts;
use crate::organization::action::Action;
use crate::organization::resources::Target;
use crate::policy::{Mode, PolicyMatch};
use crate::refusal::Violation;
use crate::timing::schedule::{Period, Schedule, next_opening};
use crate::timing::zone::Tz;
use chrono::TimeDelta;
use serde::{Deserialize, Serialize};

/// The longest wait for which an approval stays valid, and so the furthest that a start can be planned.
pub const MAX_WAIT: TimeDelta = TimeDelta::days(30);

/// The earliest time at which a request can run, and the reasons why it can't before.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct EarliestStart {
    /// `null` if the time isn't known, such as during a freeze by hand.
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub at: Option<Timestamp>,
    /// Empty if nothing delays the request.
    pub reasons: Vec<Violation>,
}

impl EarliestStart {
    pub const fn must_wait(&self) -> bool {
        !self.reasons.is_empty()
    }

    /// Adds `expires-first` if a wait lasts until the deadline or longer.
    pub(crate) fn limited_to(mut self, deadline: Timestamp, zone: Tz) -> Self {
        let end = self.reasons.iter().filter_map(|reason| reason.until).max().filter(|end| *end >= deadline);
        self.reasons.extend(end.map(|end| Violation::expires_first(deadline, end, zone)));
        self
    }
}

/// Returns the longest cool-off of these policies. Break-glass and a freeze answer an emergency, so they have none.
pub(crate) fn longest_cool_off<'a>(
    action: Action,
    enforced: impl Iterator<Item = &'a PolicyMatch>,
    approved_at: Timestamp,
) -> Option<Violation> {
    let lengths = enforced.filter_map(|matched| Some((matched.policy.template.cool_off()?, &matched.policy)));
    let (length, policy) = lengths.max_by_key(|(length, _)| *length)?;
    let is_emergency = matches!(action, Action::BreakGlassInitiate | Action::EnvironmentFreeze);
    (!is_emergency).then(|| Violation::cool_off(policy, length, approved_at + length))
}

/// The freezes and schedules that cover some actions on some targets.
pub(crate) struct Coverage<'a> {
    facts: &'a Facts,
    targets: &'a [Target],
    /// Each action, and whether a freeze blocks it.
    actions: Vec<(Action, bool)>,
}

impl<'a> Coverage<'a> {
    /// Uses the current definitions of the actions.
    pub fn new(facts: &'a Facts, actions: &[Action], targets: &'a [Target]) -> Self {
        let is_blocked = |action| facts.resources.actions().definition(action).is_none_or(|own| own.blocked_by_freeze);
        // Access to an own action's role has the policies of `token.issue`, but only that action says when it can run.
        let is_role = matches!(actions.first(), Some(Action::Custom(_)));
        let actions = actions.iter().filter(|action| !is_role || **action != Action::TokenIssue);
        Self { facts, targets, actions: actions.map(|action| (*action, is_blocked(*action))).collect() }
    }

    /// Uses the `blockedByFreeze` that the first action had when its request was opened.
    pub fn with_stored_definition(mut self, blocked_by_freeze: bool) -> Self {
        self.actions.iter_mut().take(1).for_each(|(_, is_blocked)| *is_blocked = blocked_by_freeze);
        self
    }

    /// Returns the earliest start from `from` on. `delays` are the request's own reasons to wait. If one of them has no
    /// known end, the schedules are still reported for the known ones.
    pub fn earliest_start(&self, delays: Vec<Violation>, from: Timestamp) -> EarliestStart {
        let after_delays = delays.iter().filter_map(|delay| delay.until).fold(from, Timestamp::max);
        let mut reasons = self.freezes_since(Timestamp::MIN_UTC);
        reasons.extend(delays);
        reasons.extend(self.closures(Mode::Enforce, after_delays));
        let at = reasons.iter().try_fold(from, |at, reason| Some(at.max(reason.until?)));
        EarliestStart { at, reasons }
    }

    /// Returns the freezes by hand that began at or after `since`.
    pub fn freezes_since(&self, since: Timestamp) -> Vec<Violation> {
        let is_blocked = self.actions.iter().any(|(_, is_blocked)| *is_blocked);
        let frozen =
            self.targets.iter().filter(|_| is_blocked).filter_map(|target| self.facts.resources.freeze(target));
        let recent = frozen.filter(|(_, freeze)| freeze.at >= since);
        recent.map(|(environment, freeze)| Violation::environment_frozen(environment, freeze)).collect()
    }

    /// Returns a violation for each schedule of this mode that is closed between `from` and the first time at which all
    /// are open. The latest `until` is that time.
    pub fn closures(&self, mode: Mode, from: Timestamp) -> Vec<Violation> {
        let schedules = self.schedules(mode);
        if schedules.is_empty() {
            return Vec::new();
        }
        let (opening, zone) = (next_opening(&schedules, from), self.facts.settings.timezone);
        let closure = |schedule: &Schedule| {
            let until = match opening {
                Some(opening) => Some(schedule.closed_periods(from..opening).last()?.end),
                None if schedule.is_closed(from) => None,
                None => return None,
            };
            Some(Violation::for_closed_schedule(schedule, until, zone))
        };
        schedules.into_iter().filter_map(closure).collect()
    }

    /// Returns the first time from `from` on at which all enforced schedules are open.
    pub fn next_opening(&self, from: Timestamp) -> Option<Timestamp> {
        next_opening(&self.schedules(Mode::Enforce), from)
    }

    /// Returns the first time within a period at which an enforced schedule is closed.
    pub fn next_closing(&self, within: &Period) -> Option<Timestamp> {
        let closes = |schedule: &Schedule| Some(schedule.closed_periods(within.clone()).first()?.start);
        self.schedules(Mode::Enforce).into_iter().filter_map(closes).min()
    }

    fn schedules(&self, mode: Mode) -> Vec<&'a Schedule> {
        let resources = &self.facts.resources;
        let bound = resources.schedules().iter().filter(|bound| bound.mode_at(self.targets, resources) == Some(mode));
        let covers =
            |schedule: &&Schedule| self.actions.iter().any(|(action, blocked)| schedule.covers(*action, *blocked));
        bound.map(|bound| &bound.schedule).filter(covers).collect()
    }
}
