//! Asking one chosen approver, without waiting for the request to become stale (docs/reference/rules.md, section 7).

use super::{NUDGE_PAUSE, Outcome, Request};
use crate::Timestamp;
use crate::event::{Actor, EventDetail, MemberRef};
use crate::facts::Facts;
use crate::ids::MemberId;
use crate::refusal::Refusal;

/// The number of approvers that can be asked about one request within [`NUDGE_PAUSE`].
const MAX_ASKED: usize = 3;

impl Request {
    /// Notifies one approver again. Only the requester and members with `requests.manage` can ask. `nudges` has the
    /// request's earlier nudges, oldest first.
    pub fn ask(
        self,
        facts: &Facts,
        by: MemberId,
        approver: MemberId,
        nudges: &[(Timestamp, EventDetail)],
        now: Timestamp,
    ) -> Result<Outcome, Refusal> {
        self.check_can_nudge(facts, by, now)?;
        if !self.nudge_recipients(by, &facts.roster)?.contains(&approver) {
            return Err(Refusal::NobodyToNudge(t!(refusals.cannot_help).to_owned()));
        }
        let recent: Vec<_> = nudges.iter().filter(|(at, _)| *at + NUDGE_PAUSE > now).collect();
        let names_approver = |detail: &EventDetail| matches!(detail, EventDetail::RequestNudged { members, .. } if members.iter().any(|one| one.id == approver));
        let same_approver = recent.iter().rfind(|(_, detail)| names_approver(detail));
        let too_many = recent.iter().nth_back(MAX_ASKED - 1);
        if let Some(at) = same_approver.into_iter().chain(too_many).map(|(at, _)| *at).max() {
            return Err(Refusal::TooSoon(at + NUDGE_PAUSE - now));
        }
        let members = vec![MemberRef { id: approver, name: facts.roster.member_name(approver).to_owned() }];
        let mut outcome = Outcome::new(self, Actor::member(by), now, EventDetail::RequestNudged { members, count: 1 });
        outcome.asked = Some(approver);
        Ok(outcome)
    }
}
