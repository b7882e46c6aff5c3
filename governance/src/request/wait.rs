//! An approved request that has to wait (docs/rules.md, section 15). It stays approved, and the time of its approval
//! stands still.

use super::{Outcome, Request, State, StateName};
use crate::Timestamp;
use crate::action::Action;
use crate::event::{Actor, Happening};
use crate::facts::Facts;
use crate::refusal::Violation;
use crate::resources::Target;
use crate::start::{Coverage, EarliestStart, MAX_WAIT};
use chrono::TimeDelta;
use serde::{Deserialize, Serialize};

/// Limits the search for a time that is open and outside the hours of all added policies.
const MAX_HOURS_WAITED_FOR: usize = 10;

/// The wait of an approved request, as last recorded. Claims ask [`Request::earliest_start`] for its end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Wait {
    /// `None` if the end isn't known.
    pub until: Option<Timestamp>,
    /// The time that the approval had left when the wait began.
    pub seconds_left: i64,
    /// The number of the newer request whose run the requester has been told of.
    pub outdated_by: Option<u64>,
}

impl Request {
    pub(super) fn coverage<'a>(&self, facts: &'a Facts, targets: &'a [Target]) -> Coverage<'a> {
        Coverage::new(facts, &self.actions(), targets).with_stored_definition(self.definition.blocked_by_freeze)
    }

    /// Returns the earliest time at which the request can run, and the reasons why it can't before. A pending request
    /// counts as approved at `now`. Nothing delays a request that break-glass bypassed.
    pub fn earliest_start(&self, facts: &Facts, now: Timestamp) -> EarliestStart {
        if self.session.is_some() {
            return EarliestStart { at: Some(now), reasons: Vec::new() };
        }
        let planned =
            self.options.future_start(now).map(|start| Violation::before_start(start, facts.settings.timezone));
        let delays = planned.into_iter().chain(self.cool_off(now)).chain(self.promotion_violations(facts, now));
        let targets = self.targets();
        let coverage = self.coverage(facts, &targets);
        let mut start = coverage.earliest_start(delays.collect(), now);
        let from = start.at.filter(|_| start.must_wait() || self.wait.is_some());
        if let Some(delay) = from.and_then(|from| self.wait_for_hours(&coverage, facts, from)) {
            start.at = delay.until;
            start.reasons.push(delay);
        }
        start
    }

    /// A wait can end in the hours of a policy that didn't apply at the opening, such as one for nights. That policy
    /// would stop the request, so it waits for the first open time after those hours.
    fn wait_for_hours(&self, coverage: &Coverage<'_>, facts: &Facts, from: Timestamp) -> Option<Violation> {
        let (mut at, mut first) = (from, None);
        for _ in 0..MAX_HOURS_WAITED_FOR {
            let Some(added) = self.added_policies(facts, at).into_iter().next() else {
                return first.map(|policy| Violation::in_policy_hours(&policy, at, facts.settings.timezone));
            };
            let conditions = &added.policy.template.conditions;
            at = coverage.next_opening(conditions.next_pause(at, &facts.directory, facts.settings.timezone)?)?;
            first.get_or_insert(added.policy);
        }
        None
    }

    /// Returns the longest cool-off of the request's policies, unless it has ended. Break-glass and a freeze answer
    /// an emergency, so they have none.
    pub(super) fn cool_off(&self, now: Timestamp) -> Option<Violation> {
        if matches!(self.action, Action::BreakGlassInitiate | Action::EnvironmentFreeze) {
            return None;
        }
        let approved_at = if let State::Approved { at, .. } = self.state { at } else { now };
        let lengths =
            self.enforced().filter_map(|matched| Some((matched.policy.template.cool_off()?, &matched.policy)));
        let (length, policy) = lengths.max_by_key(|(length, _)| *length)?;
        (now < approved_at + length).then(|| Violation::cool_off(policy, length, approved_at + length))
    }

    /// Records that an approved request begins or stops to wait, or that its wait ends at another time, and moves its
    /// deadline. Returns `None` if nothing has changed.
    pub fn update_wait(self, facts: &Facts, now: Timestamp) -> Option<Outcome> {
        self.update_wait_as_of(facts, now, now)
    }

    /// Like [`Self::update_wait`], for an earlier time at which no server ran. The event is dated `now`.
    pub fn update_wait_as_of(mut self, facts: &Facts, time: Timestamp, now: Timestamp) -> Option<Outcome> {
        let happening = self.change_wait(facts, time)?;
        Some(Outcome::new(self, Actor::System, now, happening))
    }

    fn change_wait(&mut self, facts: &Facts, now: Timestamp) -> Option<Happening> {
        let State::Approved { at, lapses_at, .. } = self.state else { return None };
        if now >= lapses_at {
            return None;
        }
        let (start, limit) = (self.earliest_start(facts, now), at + MAX_WAIT);
        let happening = match self.wait {
            None if !start.must_wait() => return None,
            Some(wait) if !start.must_wait() => {
                let ended_at = wait.until.map_or(now, |until| until.min(now));
                self.set_wait(None, ended_at.min(limit) + TimeDelta::seconds(wait.seconds_left));
                Happening::RequestReady
            }
            Some(wait) if wait.until == start.at => {
                // Tell the requester now, and not when the request is due.
                let newer = self.out_of_date_by().filter(|newer| wait.outdated_by != Some(*newer))?;
                self.wait = Some(Wait { outdated_by: Some(newer), ..wait });
                Happening::ClaimRefused { violations: vec![Violation::newer_released(newer)], executor: None }
            }
            recorded => {
                // Rounded up, so that a wait never shortens an approval.
                let left = (lapses_at - now.min(limit) + TimeDelta::nanoseconds(999_999_999)).num_seconds();
                let wait = recorded.unwrap_or(Wait { until: None, seconds_left: left, outdated_by: None });
                let resumes_at = start.at.map_or(limit, |at| at.min(limit));
                self.set_wait(
                    Some(Wait { until: start.at, ..wait }),
                    resumes_at + TimeDelta::seconds(wait.seconds_left),
                );
                Happening::RequestWaiting { until: start.at, violations: start.reasons }
            }
        };
        Some(happening)
    }

    fn set_wait(&mut self, wait: Option<Wait>, deadline: Timestamp) {
        self.wait = wait;
        if let State::Approved { lapses_at, .. } = &mut self.state {
            *lapses_at = self.options.limit(deadline);
        }
    }

    /// Returns when time alone can next give [`Self::update_wait`] something to record. A wait without a known end is
    /// checked at the deadline.
    pub fn next_wait_check(&self, facts: &Facts, now: Timestamp) -> Option<Timestamp> {
        let is_waitable = self.state_at(now) == StateName::Approved && self.session.is_none();
        let deadline = self.state.deadline().filter(|_| is_waitable)?;
        match self.wait {
            Some(wait) => Some(wait.until.unwrap_or(deadline)),
            None => self.coverage(facts, &self.targets()).next_closing(&(now..deadline)),
        }
    }
}
