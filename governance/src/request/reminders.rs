//! Reminders and escalations for requests that stay pending for a long time.
//!
//! The timer starts when the request becomes pending, or when the policy's approvers are first asked.
//! Each stage (the reminder or the escalation) fires once per
//! request and policy version, however late it's checked, and only while the policy is unsatisfied.

use super::{Outcome, Request, StateName};
use crate::Timestamp;
use crate::event::{Actor, EventDetail, PolicyRef, TeamRef};
use crate::ids::{MemberId, TeamId, TemplateId};
use crate::organization::people::Roster;
use crate::policy::PolicyMatch;
use crate::policy::reminders::{Reminders, Stage};
use chrono::TimeDelta;
use std::collections::{BTreeMap, BTreeSet};

/// The maximum delay until the next check, after a check that found nothing due.
const MAX_RECHECK_DELAY: TimeDelta = TimeDelta::hours(1);

/// The reminder or escalation stage of one policy version.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ReminderStage {
    pub policy: TemplateId,
    pub version: u32,
    pub stage: Stage,
}

/// A reminder or escalation that is due now.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DueReminder {
    /// Reminds the awaited approvers once, however many policies are due.
    Remind { policies: Vec<PolicyRef> },
    /// Notifies a team once, however many policies name it.
    Escalate { team: TeamId, policies: Vec<PolicyRef> },
}

/// The next reminder or escalation of a pending request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UpcomingReminder {
    pub at: Timestamp,
    /// The team to escalate to. `None` for a reminder.
    pub team: Option<TeamId>,
}

impl Request {
    /// Returns when the request last became pending, by being opened or reopened.
    pub fn pending_since(&self) -> Timestamp {
        self.reopened_at.unwrap_or(self.opened_at)
    }

    /// Returns the stages that haven't fired yet, each with its policy and due time. An overtaken request has none.
    fn unsent_stages(&self) -> impl Iterator<Item = (&PolicyMatch, ReminderStage, Timestamp)> {
        let since = self.pending_since();
        let policies = self.overtaken_by().is_none().then(|| self.enforced()).into_iter().flatten();
        let stages = policies.flat_map(move |matched| {
            let stages = matched.policy.template.reminders.iter().flat_map(Reminders::stages);
            stages.map(move |(stage, after)| {
                let reminded = ReminderStage { policy: matched.policy.id, version: matched.policy.version, stage };
                (matched, reminded, since + after)
            })
        });
        stages.filter(|(_, reminded, _)| !self.reminded.contains_key(reminded))
    }

    /// Like [`Self::unsent_stages`], but counts from when each policy's approvers were asked, and leaves out policies
    /// that wait for their turn.
    fn unsent_stages_when_asked(
        &self,
        roster: &Roster,
    ) -> impl Iterator<Item = (&PolicyMatch, ReminderStage, Timestamp)> {
        self.unsent_stages().filter_map(|(matched, reminded, at)| {
            Some((matched, reminded, at + (self.asked_since(&matched.policy, roster)? - self.pending_since())))
        })
    }

    fn is_policy_satisfied(&self, matched: &PolicyMatch, roster: &Roster) -> bool {
        let pool = self.approver_pool(roster);
        pool.evaluate(&matched.policy, self.approvals()).satisfied
    }

    /// Returns the earliest time at which [`Request::due_reminders`] can return something, or `None` if no stage is
    /// left. The roster is ignored, so the policy can turn out to be satisfied by then.
    pub fn next_reminder_check(&self) -> Option<Timestamp> {
        if self.state.name() != StateName::Pending {
            return None;
        }
        self.unsent_stages().map(|(_, _, at)| at).min()
    }

    /// Returns when to check again after a check found nothing due: at the next stage, but within an hour, because a
    /// membership change can make a past stage due.
    pub fn reminder_recheck_at(&self, now: Timestamp) -> Timestamp {
        let next = self.unsent_stages().map(|(_, _, at)| at).filter(|at| *at > now).min();
        next.map_or(now + MAX_RECHECK_DELAY, |next| next.min(now + MAX_RECHECK_DELAY))
    }

    /// Returns the next reminder or escalation under the current roster, if one comes before the request expires.
    pub fn upcoming_reminder(&self, roster: &Roster, now: Timestamp) -> Option<UpcomingReminder> {
        if self.state_at(now) != StateName::Pending {
            return None;
        }
        let deadline = self.state.deadline()?;
        let open = self
            .unsent_stages_when_asked(roster)
            .filter(|(matched, _, at)| *at < deadline && !self.is_policy_satisfied(matched, roster));
        let (matched, reminded, at) = open.min_by_key(|(_, reminded, at)| (*at, reminded.stage))?;
        let reminders = matched.policy.template.reminders.as_ref();
        let escalation = reminders.and_then(|reminders| reminders.escalation);
        let team = if reminded.stage == Stage::Escalation { escalation.map(|escalation| escalation.to) } else { None };
        Some(UpcomingReminder { at, team })
    }

    /// Returns the reminders and escalations of a pending request that are due at `now`. Skips stages that were already
    /// sent and policies that are satisfied. No reminder is due if the request has no awaited approvers.
    ///
    /// Costs as much as [`Request::remaining_approvers`].
    pub fn due_reminders(&self, roster: &Roster, now: Timestamp) -> Vec<DueReminder> {
        if self.state_at(now) != StateName::Pending {
            return Vec::new();
        }
        let mut remind = Vec::new();
        let mut escalate = BTreeMap::<TeamId, Vec<PolicyRef>>::new();
        for (matched, reminded, _) in self.unsent_stages_when_asked(roster).filter(|(_, _, at)| *at <= now) {
            if self.is_policy_satisfied(matched, roster) {
                continue;
            }
            let reminders = matched.policy.template.reminders.as_ref();
            match (reminded.stage, reminders.and_then(|reminders| reminders.escalation)) {
                (Stage::Reminder, _) => remind.push(PolicyRef::from(&matched.policy)),
                (Stage::Escalation, Some(to)) => escalate.entry(to.to).or_default().push((&matched.policy).into()),
                (Stage::Escalation, None) => {}
            }
        }
        let has_recipients = !remind.is_empty() && !self.awaited_approvers(roster).is_empty();
        let remind = has_recipients.then_some(DueReminder::Remind { policies: remind });
        let escalate = escalate.into_iter().map(|(team, policies)| DueReminder::Escalate { team, policies });
        remind.into_iter().chain(escalate).collect()
    }

    /// Records the due reminders and escalations as system events. Returns `None` if nothing is due.
    pub fn remind(mut self, roster: &Roster, now: Timestamp) -> Option<Outcome> {
        let steps = self.due_reminders(roster, now);
        let mut details = Vec::new();
        for step in steps {
            let (policies, stage) = match &step {
                DueReminder::Remind { policies } => (policies, Stage::Reminder),
                DueReminder::Escalate { policies, .. } => (policies, Stage::Escalation),
            };
            let reminded =
                policies.iter().map(|policy| ReminderStage { policy: policy.id, version: policy.version, stage });
            self.reminded.extend(reminded.map(|reminded| (reminded, now)));
            details.push(reminder_event(step, &self, roster));
        }
        let mut details = details.into_iter();
        let first = Outcome::new(self, Actor::System, now, details.next()?);
        Some(details.fold(first, |outcome, next| outcome.and(Actor::System, now, next)))
    }

    /// Returns the team's active members, except the requester and the API token's owner.
    pub fn escalation_recipients(&self, team: TeamId, roster: &Roster) -> BTreeSet<MemberId> {
        roster.in_team(team).iter().copied().filter(|id| !self.is_requested_by(*id)).collect()
    }
}

fn reminder_event(step: DueReminder, request: &Request, roster: &Roster) -> EventDetail {
    let counted = |members: BTreeSet<MemberId>| u64::try_from(members.len()).unwrap_or(u64::MAX);
    match step {
        DueReminder::Remind { policies } => {
            EventDetail::RequestReminded { policies, count: counted(request.awaited_approvers(roster)) }
        }
        DueReminder::Escalate { team, policies } => EventDetail::RequestEscalated {
            policies,
            team: TeamRef { id: team, name: roster.team_name(team).to_owned() },
            count: counted(request.escalation_recipients(team, roster)),
        },
    }
}
