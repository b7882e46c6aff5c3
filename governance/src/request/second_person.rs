//! Keeps one person from being two on a request, through an account or a secret that they made
//! (docs/reference/rules.md, section 5).
//!
//! The rule refuses reviews, and leaves the quorum alone. That's enough, because a confirmation is never taken back.

use super::Request;
use crate::ids::MemberId;
use crate::organization::people::{Roster, Unconfirmed};
use crate::policy::{Approval, PolicyMatch};
use crate::refusal::Refusal;
use std::collections::BTreeSet;

impl Request {
    /// Refuses a review by someone who counts as a requester, or as an earlier reviewer.
    pub(crate) fn check_second_person(&self, reviewer: Approval, roster: &Roster) -> Result<(), Refusal> {
        self.find_link(reviewer, roster)
            .map_or(Ok(()), |link| Err(Refusal::SamePerson(roster.describe_one_person(link))))
    }

    fn find_link(&self, reviewer: Approval, roster: &Roster) -> Option<Unconfirmed> {
        if !roster.has_unconfirmed() {
            return None;
        }
        // A member and their delegate count once, anyway.
        let earlier = self.approvals().filter(|earlier| earlier.of != reviewer.of);
        let earlier = earlier.flat_map(|earlier| [earlier.by, earlier.of]);
        self.find_link_to_requester(reviewer, roster).or_else(|| find_link_to_any(reviewer, earlier, roster))
    }

    pub(super) fn find_link_to_requester(&self, reviewer: Approval, roster: &Roster) -> Option<Unconfirmed> {
        // A policy can allow self-approval, but only under the requester's own account, where the log calls it that.
        let requesters = self.barred_requesters(roster);
        if requesters.iter().any(|requester| requester == reviewer.by) {
            return None;
        }
        let is_maker =
            |secret: &Unconfirmed| [reviewer.by, reviewer.of].iter().any(|id| roster.can_be_maker(*id, *secret));
        let secret = roster.unconfirmed_secret(self.secret).filter(is_maker);
        secret.or_else(|| find_link_to_any(reviewer, requesters.iter(), roster))
    }

    /// Returns what someone must confirm before the viewer can approve the pending request, or before anyone can complete
    /// its quorums.
    pub fn find_blocking_unconfirmed(&self, viewer: MemberId, roster: &Roster) -> Option<Unconfirmed> {
        if !roster.has_unconfirmed() || !self.awaits_decision() {
            return None;
        }
        let has_reviewed = self.reviews.iter().any(|review| review.by == viewer);
        let option = self.review_options(viewer, roster).first().copied().filter(|_| !has_reviewed);
        option.and_then(|option| self.find_link(option, roster)).or_else(|| self.find_missing_person(roster))
    }

    /// Lets one account of each person approve. If that isn't enough, returns a link that kept another account out.
    fn find_missing_person(&self, roster: &Roster) -> Option<Unconfirmed> {
        let pool = self.approver_pool(roster);
        let eligible = self.reviewing_policies().flat_map(|policy| pool.eligible(policy));
        let mut candidates = BTreeSet::from_iter(eligible.map(|(member, _)| member.id));
        candidates.retain(|id| self.reviews.iter().all(|review| review.by != *id));

        let mut possible = Vec::from_iter(self.approvals());
        let mut people = BTreeSet::new();
        let mut missing = None;
        for id in candidates {
            let behind = roster.accounts_behind(id);
            let link = self.find_link(id.into(), roster);
            let awaits_provider = roster.unconfirmed(id.0).is_some_and(|own| own.awaits_provider);
            if awaits_provider {
                possible.push(id.into());
            } else if link.is_none() && behind.is_disjoint(&people) {
                possible.push(id.into());
                people.extend(behind);
            } else if missing.is_none() {
                missing = link.or_else(|| find_link_to_any(id.into(), possible.iter().map(|other| other.by), roster));
            }
        }

        let is_possible = |matched: &PolicyMatch| pool.evaluate(&matched.policy, possible.iter().copied()).satisfied;
        missing.filter(|_| !self.enforced().all(is_possible))
    }
}

fn find_link_to_any(
    reviewer: Approval,
    mut others: impl Iterator<Item = MemberId>,
    roster: &Roster,
) -> Option<Unconfirmed> {
    others.find_map(|other| roster.find_link(reviewer.by, other).or_else(|| roster.find_link(reviewer.of, other)))
}
