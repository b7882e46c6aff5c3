//! The order of the requests that waited together for one target (docs/reference/timing.md, "The queue"). They run one
//! at a time, the oldest first. Of those that replace one another, only the newest runs.

use super::{Outcome, Request, State, StateName};
use crate::Timestamp;
use crate::event::{Actor, EventDetail};
use crate::facts::Facts;
use crate::organization::action::Executor;
use crate::refusal::{Refusal, Violation};
use crate::timing::queue::{Predecessor, QueuePosition, QueueRun};
use chrono::TimeDelta;

/// After this time without progress, the requesters in a queue are notified, because a job may have stopped.
const MAX_STANDSTILL: TimeDelta = TimeDelta::hours(1);

impl Request {
    /// Whether the request takes turns with others. Countersign and the gates of clusters run theirs within one call.
    pub fn takes_turns(&self) -> bool {
        self.action.executor() == Executor::Caller && self.admission.is_none()
    }

    /// Whether the approved request's own waits are over, so that only its turn is left.
    pub fn is_due(&self, facts: &Facts, now: Timestamp) -> bool {
        self.state_at(now) == StateName::Approved
            && self.session.is_none()
            && self.delays(facts, now).reasons.is_empty()
    }

    /// Finds the request's position among those that waited with it. `runs` has the ones that were claimed, the latest
    /// last, and `approved` has the others. `moved_at` is the last time that one started or became ready,
    /// or else the time of this one's approval. After it has skipped its turn, only a later failure holds it.
    pub fn find_queue_position(
        &self,
        runs: &[QueueRun],
        approved: &[Self],
        moved_at: Timestamp,
        skipped_turn_at: Option<Timestamp>,
        facts: &Facts,
        now: Timestamp,
    ) -> QueuePosition {
        let blocks: Vec<Vec<Violation>> = approved.iter().map(|other| other.claim_violations(facts, now)).collect();
        let others = || approved.iter().zip(&blocks).filter(|(other, _)| other.state_at(now) == StateName::Approved);
        let replacement = |older: &Self| {
            let newer = others().filter(|(other, blocks)| blocks.is_empty() && other.replaces(older, now));
            newer.map(|(other, _)| other.number).max()
        };

        // Approvers often approve the newest first, so an older request's cool-off can end a little later.
        let goes_first = |(other, blocks): &(&Self, &Vec<Violation>)| {
            let cool_off = if other.action == self.action { other.cool_off(now) } else { None };
            other.number < self.number
                && !self.replaces(other, now)
                && !other.replaces(self, now)
                && blocks.iter().all(|block| Some(block) == cool_off.as_ref())
                && replacement(other).is_none()
        };

        let running = runs.iter().rfind(|run| run.state.name() == StateName::Executing);
        let waiting = others().filter(goes_first).map(|(other, _)| other.number).min();
        let failed = self.holding_failure(runs, skipped_turn_at).map(Predecessor::Failed);
        let behind = match skipped_turn_at {
            Some(_) => failed,
            None => {
                running.map(|run| Predecessor::Running(run.number)).or(failed).or(waiting.map(Predecessor::Waiting))
            }
        };

        let has_known_end = |other: &Self| {
            behind == Some(Predecessor::Waiting(other.number)) && other.wait.is_some_and(|wait| wait.until.is_some())
        };
        let is_stalled = now - moved_at >= MAX_STANDSTILL && !approved.iter().any(has_known_end);
        QueuePosition { replaced_by: replacement(self), behind, is_stalled }
    }

    /// A failure holds the request until a person has since let one of either's kind go on, and that has succeeded.
    /// A rollback in between says nothing about the migrations after a failed one.
    fn holding_failure(&self, runs: &[QueueRun], skipped_turn_at: Option<Timestamp>) -> Option<u64> {
        let own_kind = self.supersede_key().unwrap_or_else(|| self.action.key().to_owned());
        let holds = |failed: &&QueueRun| {
            let State::Failed { at, .. } = failed.state else { return false };
            let went_on = |run: &&QueueRun| run.skipped_turn_at >= Some(at) && run.state.name() == StateName::Succeeded;
            skipped_turn_at < Some(at)
                && !runs.iter().filter(went_on).any(|run| run.kind == failed.kind || run.kind == own_kind)
        };
        runs.iter().rfind(holds).map(|failed| failed.number)
    }

    pub fn waits_only_for_executor(&self) -> bool {
        self.queue_position.is_at_executor()
    }

    pub(super) fn predecessor(&self) -> Option<Predecessor> {
        self.queue_position.behind
    }

    /// Lets the request run without waiting for its turn. Returns `None` if it doesn't wait for one. Only the requester
    /// and members with `requests.manage` can.
    pub fn skip_turn(self, facts: &Facts, by: Actor, now: Timestamp) -> Result<Option<Outcome>, Refusal> {
        if let Some(member) = by.member_id() {
            self.check_can_manage(member, facts)?;
        }
        if self.predecessor().is_none() {
            return Ok(None);
        }
        Ok(Some(Outcome::new(self, by, now, EventDetail::RequestResumed)))
    }
}
