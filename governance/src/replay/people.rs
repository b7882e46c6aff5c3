//! Compares the approvers of two policy versions for the same requester.

use super::Listed;
use crate::ids::{MemberId, RequestId};
use crate::people::Roster;
use crate::policy::Policy;
use crate::policy::approvers::{eligibility, eligible};
use std::collections::{BTreeMap, BTreeSet};

/// Compares the replayed version's approvers with those of earlier versions.
///
/// The requester's identity affects only the requester's own eligibility. So each version is evaluated once for all
/// members, and then only the requester is checked for each request.
#[derive(Debug)]
pub(super) struct People<'a> {
    roster: &'a Roster,
    policy: &'a Policy,
    eligible: BTreeSet<MemberId>,
    /// The cached comparison with each earlier version, by version number.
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

    /// Returns whether the replayed version has different approvers or a different quorum than `earlier`.
    pub(super) fn differ(&mut self, then: &Policy, requester: MemberId) -> bool {
        let own = self.own_vote(then, requester) != self.own_vote(self.policy, requester);
        let versus = self.versus(then);
        versus.quorum || own || versus.gained.iter().chain(&versus.lost).any(|member| *member != requester)
    }

    /// Lists the approvers that the request gains and loses compared with `earlier`.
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
