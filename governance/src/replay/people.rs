//! Whom two versions ask, on a request by the same requester.

use super::Listed;
use crate::ids::{MemberId, RequestId};
use crate::people::Roster;
use crate::policy::Policy;
use crate::policy::approvers::{eligibility, eligible};
use std::collections::{BTreeMap, BTreeSet};

/// Whom the version asks, beside earlier ones.
///
/// Who the requester is decides about nobody but the requester. So each version is asked once about
/// everybody, and then for each requester about that one.
#[derive(Debug)]
pub(super) struct People<'a> {
    roster: &'a Roster,
    policy: &'a Policy,
    eligible: BTreeSet<MemberId>,
    /// By version: who is eligible for exactly one of the two, and whether their quorums differ.
    known: BTreeMap<u32, Versus>,
}

#[derive(Debug)]
struct Versus {
    gained: BTreeSet<MemberId>,
    lost: BTreeSet<MemberId>,
    quorum: bool,
}

impl<'a> People<'a> {
    pub(super) fn new(policy: &'a Policy, roster: &'a Roster) -> Self {
        Self { roster, policy, eligible: everybody(policy, roster), known: BTreeMap::new() }
    }

    /// Whether the version asks other people than an earlier one did, or for another quorum.
    pub(super) fn differ(&mut self, then: &Policy, requester: MemberId) -> bool {
        let own = self.own_vote(then, requester) != self.own_vote(self.policy, requester);
        let versus = self.versus(then);
        versus.quorum || own || versus.gained.iter().chain(&versus.lost).any(|member| *member != requester)
    }

    /// What differs.
    pub(super) fn change(&mut self, id: RequestId, then: &Policy, requester: MemberId) -> Listed {
        let (before, after) = (self.own_vote(then, requester), self.own_vote(self.policy, requester));
        let versus = self.versus(then);
        let with_requester = |members: &BTreeSet<MemberId>, included: bool| -> Vec<MemberId> {
            let mut members = members.clone();
            if included {
                members.insert(requester);
            } else {
                members.remove(&requester);
            }
            members.into_iter().collect()
        };
        Listed {
            id,
            gained: with_requester(&versus.gained, after && !before),
            lost: with_requester(&versus.lost, before && !after),
            quorum: versus.quorum,
        }
    }

    fn own_vote(&self, policy: &Policy, requester: MemberId) -> bool {
        eligibility(policy, requester, Some(requester), self.roster).holds()
    }

    fn versus(&mut self, then: &Policy) -> &Versus {
        self.known.entry(then.version).or_insert_with(|| {
            let before = everybody(then, self.roster);
            Versus {
                gained: self.eligible.difference(&before).copied().collect(),
                lost: before.difference(&self.eligible).copied().collect(),
                quorum: then.template.quorum != self.policy.template.quorum,
            }
        })
    }
}

fn everybody(policy: &Policy, roster: &Roster) -> BTreeSet<MemberId> {
    eligible(policy, None, roster).map(|(member, _)| member.id).collect()
}
