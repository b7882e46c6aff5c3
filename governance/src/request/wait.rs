//! An approved request that has to wait (docs/reference/timing.md, "When a request can run"). It stays approved, and
//! the time of its approval stands still.
//!
//! INVARIANT: only `Request::earliest_start` says when a request can run. It builds on [`crate::timing::start`]. The claim, the
//! pages, chat messages and the simulator all ask it.
//!
//! A wait is also recorded with the request. That record moves the request's deadline, wakes executors, and says which
//! requests waited together. A claim never relies on the recorded end, and computes the start again.

use super::{Outcome, Request, State, StateName};
use crate::Timestamp;
use crate::event::{Actor, EventDetail};
use crate::facts::Facts;
use crate::organization::resources::Target;
use crate::policy::{Conditions, Policy};
use crate::refusal::Violation;
use crate::timing::options::RequestOptions;
use crate::timing::queue::Predecessor;
use crate::timing::start::{Coverage, EarliestStart, MAX_WAIT, longest_cool_off};
use crate::timing::time::instant_in_words;
use chrono::TimeDelta;
use serde::{Deserialize, Serialize};

/// Limits the search for a time that is open and outside the hours of all added policies.
const MAX_HOURS_WAITED_FOR: usize = 10;

/// The end of a run wakes the next request at once. This is for all other ways in which its turn can come.
const QUEUE_CHECK_INTERVAL: TimeDelta = TimeDelta::minutes(1);

/// Marks a number in [`Wait::outdated_by`] as that of a stalled request, so that its later failure is still reported.
const STALLED: u64 = 1 << 52;

/// The wait of an approved request, as last recorded. Claims ask [`Request::earliest_start`] for its end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Wait {
    /// `None` if the end isn't known.
    pub until: Option<Timestamp>,
    /// The time that the approval had left when the wait began.
    pub seconds_left: i64,
    /// The number of the request whose run or failure the requester was last notified of.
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
        let start = self.delays(facts, now);
        match self.predecessor() {
            Some(behind) if !start.must_wait() => EarliestStart { at: None, reasons: vec![Violation::queued(behind)] },
            _ => start.limited_to(self.latest_deadline(facts, now), facts.settings.timezone),
        }
    }

    /// Like [`Self::earliest_start`], without the other requests for the target.
    pub(super) fn delays(&self, facts: &Facts, now: Timestamp) -> EarliestStart {
        if self.awaits_break_glass() {
            return EarliestStart { at: None, reasons: vec![Violation::awaits_break_glass()] };
        }
        let planned =
            self.options.future_start(now).map(|start| Violation::before_start(start, facts.settings.timezone));
        let delays = planned.into_iter().chain(self.cool_off(now)).chain(self.promotion_violations(facts, now));
        let targets = self.targets();
        let coverage = self.coverage(facts, &targets);
        let mut start = coverage.earliest_start(delays.collect(), now);
        if let Some(from) = start.at
            && self.other_timed_policies(facts).next().is_some()
            && let Some(delay) = self.wait_for_hours(&coverage, facts, from)
        {
            start.at = delay.until;
            start.reasons.push(delay);
        }
        start
    }

    /// Returns the deadline that the request gets if it waits for as long as it can.
    fn latest_deadline(&self, facts: &Facts, now: Timestamp) -> Timestamp {
        let State::Approved { at, lapses_at, .. } = self.state else {
            return self.options.limit(now + MAX_WAIT + facts.settings.approval_ttl);
        };
        let limit = at + MAX_WAIT;
        let left = self.wait.map_or(lapses_at - now.min(limit), |wait| TimeDelta::seconds(wait.seconds_left));
        self.options.limit(limit + left)
    }

    /// Returns the conditions of the policies that aren't the request's, and can begin to apply to its actions with time.
    fn other_timed_policies<'a>(&'a self, facts: &'a Facts) -> impl Iterator<Item = &'a Conditions> {
        let can_begin = |policy: &&Policy| {
            let template = &policy.template;
            (template.conditions.limits_time() || template.conditions.during.is_some())
                && self.actions().into_iter().any(|action| template.protects(action))
                && self.enforced().all(|own| own.policy.id != policy.id)
        };
        facts.policies.policies.iter().filter(can_begin).map(|policy| &policy.template.conditions)
    }

    /// Returns the options without a planned start that break-glass has skipped.
    pub fn options_in_effect(&self) -> RequestOptions {
        let mut options = self.options.clone();
        if self.session.is_some() {
            options.not_before = None;
        }
        options
    }

    /// Returns a warning for approvers if the request is pending although its planned start has passed.
    pub fn late_start_warning(&self, facts: &Facts, now: Timestamp) -> Option<String> {
        let start = self.options.not_before.filter(|start| (self.opened_at..now).contains(start))?;
        let is_late = self.state_at(now) == StateName::Pending && !self.delays(facts, now).must_wait();
        is_late.then(|| t!(timing.late_start, start = instant_in_words(start, facts.settings.timezone)))
    }

    /// A request can become ready in the hours of a policy that didn't apply at the opening, such as one for nights.
    /// That policy would stop it, so it waits for the first open time after those hours.
    fn wait_for_hours(&self, coverage: &Coverage<'_>, facts: &Facts, from: Timestamp) -> Option<Violation> {
        let mut at = from;
        let mut first = None;
        for _ in 0..MAX_HOURS_WAITED_FOR {
            let Some(added) = self.added_policies(facts, at).into_iter().next() else {
                return first.map(|policy| Violation::in_policy_hours(&policy, at, facts.settings.timezone));
            };
            let conditions = &added.policy.template.conditions;
            at = coverage.next_opening(conditions.next_pause(at, &facts.resources, facts.settings.timezone)?)?;
            first.get_or_insert(added.policy);
        }
        None
    }

    /// Returns the longest cool-off of the request's policies, unless it has ended.
    pub(crate) fn cool_off(&self, now: Timestamp) -> Option<Violation> {
        let approved_at = if let State::Approved { at, .. } = self.state { at } else { now };
        longest_cool_off(self.action, self.enforced(), approved_at).filter(|cool_off| cool_off.until > Some(now))
    }

    /// Records that an approved request begins or stops to wait, or that its wait ends at another time, and moves its
    /// deadline. Returns `None` if nothing has changed.
    pub fn update_wait(self, facts: &Facts, now: Timestamp) -> Option<Outcome> {
        self.update_wait_as_of(facts, now, now)
    }

    /// Like [`Self::update_wait`], for an earlier time at which no server ran. The event is dated `now`.
    pub fn update_wait_as_of(mut self, facts: &Facts, time: Timestamp, now: Timestamp) -> Option<Outcome> {
        let change = self.change_wait(facts, time);
        let mut warnings = match &change {
            Some(EventDetail::RequestWaiting { violations, .. }) => violations.clone(),
            _ => Vec::new(),
        };
        warnings.retain(Violation::is_expiring_first);
        warnings.extend(self.note_new_obstacle(time));
        // This event notifies the requester now, and not when the request is due.
        let warning =
            (!warnings.is_empty()).then_some(EventDetail::ClaimRefused { violations: warnings, executor: None });
        let mut details = change.into_iter().chain(warning);
        let outcome = Outcome::new(self, Actor::System, now, details.next()?);
        Some(details.fold(outcome, |outcome, detail| outcome.and(Actor::System, now, detail)))
    }

    /// Returns, once for each, the run of another request that keeps this one from going on by itself.
    fn note_new_obstacle(&mut self, now: Timestamp) -> Option<Violation> {
        if self.state_at(now) != StateName::Approved {
            return None;
        }
        let wait = self.wait?;
        let is_stalled = self.queue_position.is_stalled;
        let (number, obstacle) = match (self.ran_since.and(self.out_of_date_by()), self.predecessor()) {
            (Some(newer), _) => (newer, self.outdated_violation()?),
            (None, Some(failed @ Predecessor::Failed(number))) => (number, Violation::queued(failed)),
            (None, Some(behind @ (Predecessor::Running(number) | Predecessor::Waiting(number)))) if is_stalled => {
                (number | STALLED, Violation::stalled_behind(number, matches!(behind, Predecessor::Running(_))))
            }
            (None, _) => return None,
        };
        self.wait = Some(Wait { outdated_by: Some(number), ..wait });
        (wait.outdated_by != Some(number)).then_some(obstacle)
    }

    fn change_wait(&mut self, facts: &Facts, now: Timestamp) -> Option<EventDetail> {
        let State::Approved { at, lapses_at, .. } = self.state else { return None };
        if now >= lapses_at {
            return None;
        }
        let start = self.earliest_start(facts, now);
        let limit = at + MAX_WAIT;
        let detail = match self.wait {
            None if !start.must_wait() => return None,
            Some(wait) if !start.must_wait() => {
                let ended_at = wait.until.map_or(now, |until| until.min(now));
                self.set_wait(None, ended_at.min(limit) + TimeDelta::seconds(wait.seconds_left));
                match self.claim_violations(facts, now) {
                    violations if violations.is_empty() => EventDetail::RequestReady,
                    violations => EventDetail::ClaimRefused { violations, executor: None },
                }
            }
            Some(wait) if wait.until == start.at => return None,
            recorded => {
                // Rounded up, so that a wait never shortens an approval.
                let left = (lapses_at - now.min(limit) + TimeDelta::nanoseconds(999_999_999)).num_seconds();
                let wait = recorded.unwrap_or(Wait { until: None, seconds_left: left, outdated_by: None });
                let resumes_at = start.at.map_or(limit, |at| at.min(limit));
                self.set_wait(
                    Some(Wait { until: start.at, ..wait }),
                    resumes_at + TimeDelta::seconds(wait.seconds_left),
                );
                EventDetail::RequestWaiting { until: start.at, violations: start.reasons }
            }
        };
        Some(detail)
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
        if self.state_at(now) != StateName::Approved || self.session.is_some() {
            return None;
        }
        let deadline = self.state.deadline()?;
        match self.wait {
            Some(_) if self.predecessor().is_some() => Some(deadline.min(now + QUEUE_CHECK_INTERVAL)),
            Some(wait) => Some(wait.until.unwrap_or(deadline)),
            None => {
                let period = now..deadline;
                let zone = facts.settings.timezone;
                let policies = self.other_timed_policies(facts);
                let hours = policies.filter_map(|conditions| conditions.next_start(&period, &facts.resources, zone));
                hours.chain(self.coverage(facts, &self.targets()).next_closing(&period)).min()
            }
        }
    }
}
