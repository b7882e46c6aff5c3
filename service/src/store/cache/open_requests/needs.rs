//! Determines which open requests a member can approve, and which need that member's approval.

use super::{All, Frozen, Unfinished, look};
use crate::Error;
use crate::store::Tx;
use governance::evaluation::Needed;
use governance::ids::{MemberId, OrganizationId};
use governance::policy::approvers::Reach;
use governance::policy::{Approval, Policy};
use governance::{Roster, StateName, Timestamp};
use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};
use uuid::Uuid;

/// The limit for one organization. Each answer takes one byte.
const ANSWERS: usize = 8_000_000;

/// Caches, per member and request slot, whether the request needs that member's approval. Valid for one roster only.
#[derive(Clone, Debug, Default)]
pub(super) struct Answers(Arc<Mutex<(Roster, BTreeMap<MemberId, BySlot>)>>);

/// One member's answers, indexed by request slot. `None` means not computed yet. Copied on write.
type BySlot = Arc<Vec<Option<bool>>>;

impl Answers {
    fn of(&self, member: MemberId, roster: &Roster) -> BySlot {
        let (known, members) = &*self.0.lock().unwrap_or_else(PoisonError::into_inner);
        members.get(&member).filter(|_| known.is_copy_of(roster)).cloned().unwrap_or_default()
    }

    fn keep(&self, member: MemberId, roster: &Roster, answers: BySlot) {
        let (known, members) = &mut *self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if !known.is_copy_of(roster) {
            (*known, *members) = (roster.clone(), BTreeMap::new());
        }
        while members.len() * answers.len() > ANSWERS {
            members.pop_first();
        }
        members.insert(member, answers);
    }
}

impl All {
    /// Returns the ids of the requests that need a member's approval. The badge, the inbox and the page title count
    /// exactly these.
    pub(crate) fn needing(&self, member: MemberId, roster: &Roster, now: Timestamp) -> Vec<Uuid> {
        let approvable = LazyCell::new(|| self.approvable(member, roster));
        let names: Vec<Approval> = Approval::each_by(member, roster).collect();
        let needs = |request: &Unfinished| {
            let policies: Vec<&Policy> = self.awaited(request).collect();
            let approved = request.reviews.iter().copied().collect();
            let mut free = names.iter().filter(|name| name.is_free(request.reviews.iter().copied()));
            free.any(|name| Needed::new(*name, roster).by(&policies, &approved, request.requesters()))
        };
        // Many requests have the same policies and the same approvals so far, so compute each combination once.
        let mut known = BTreeMap::new();
        let mut needing = Vec::new();
        let mut answers = self.answers.of(member, roster);
        let mut missed = false;
        for request in self.iter().filter(|request| request.is(StateName::Pending, now)) {
            if answers.get(request.slot).is_none_or(Option::is_none) {
                // The requester only matters if they are involved in one of the approvals.
                let involved =
                    |id: MemberId| names.iter().chain(&request.reviews).any(|one| [one.of, one.by].contains(&id));
                let requesters = roster.counted_requesters(request.requesters());
                let alike = (&*request.awaits, &*request.reviews, requesters.filter(involved));
                let answer = approvable.has(request, now) && *known.entry(alike).or_insert_with(|| needs(request));
                let copy = Arc::make_mut(&mut answers);
                copy.resize(self.slots, None);
                copy[request.slot] = Some(answer);
                missed = true;
            }
            if answers[request.slot] == Some(true) {
                needing.push(request.id);
            }
        }
        if missed {
            self.answers.keep(member, roster, answers);
        }
        needing
    }

    /// Returns the policies under which a member can approve. Uses only the roster entries of the member and their
    /// delegators.
    pub(crate) fn approvable(&self, member: MemberId, roster: &Roster) -> Approvable {
        let reach = |name: Approval| {
            let (mut others, mut own) = (BTreeSet::new(), BTreeSet::new());
            for (frozen, policy) in &self.policies {
                let reach = Reach::of(policy, name, roster);
                others.extend(reach.others.then_some(*frozen));
                own.extend(reach.own.then_some(*frozen));
            }
            (others, own)
        };
        let delegated = roster.acts_for(member).map(|of| {
            let (others, own) = reach(Approval { of, by: member });
            Delegated { of, others, own }
        });
        let (others, own) = reach(member.into());
        Approvable { member, others, own, delegated: delegated.collect(), duplicates: roster.duplicates().collect() }
    }
}

/// The policy versions under which one member can approve pending requests, as evaluated by `governance`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Approvable {
    pub member: MemberId,
    /// The policies under which the member can approve other people's requests.
    pub others: BTreeSet<Frozen>,
    /// The policies under which the member can approve their own requests.
    pub own: BTreeSet<Frozen>,
    /// The policies under which the member can approve as a delegate, per delegator.
    pub delegated: Vec<Delegated>,
    /// Maps each duplicate member to the member who is the same person. A duplicate's requests count as that member's
    /// own.
    pub duplicates: BTreeMap<MemberId, MemberId>,
}

/// The policy versions under which a delegate can approve pending requests on behalf of one member.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Delegated {
    pub of: MemberId,
    /// The policies for requests that neither the delegate nor the delegator opened.
    pub others: BTreeSet<Frozen>,
    /// The policies for requests that the delegate or the delegator opened.
    pub own: BTreeSet<Frozen>,
}

impl Approvable {
    /// Evaluates the pending policies of all of the organization's requests for one member.
    pub async fn by(tx: &Tx, organization: OrganizationId, member: MemberId, roster: &Roster) -> Result<Self, Error> {
        look(tx, organization, |all| all.approvable(member, roster)).await
    }

    /// Whether the member can approve a request now: it's pending, one of its policies allows the member, and the
    /// member hasn't reviewed it. To approve as a delegate, there must also be no review in the delegator's name.
    pub(crate) fn has(&self, request: &Unfinished, now: Timestamp) -> bool {
        let waits = |reach: &BTreeSet<Frozen>| request.awaits.iter().any(|frozen| reach.contains(frozen));
        let counted_as = |id: MemberId| self.duplicates.get(&id).copied().unwrap_or(id);
        let reaches = |name: Approval, own: &BTreeSet<Frozen>, others: &BTreeSet<Frozen>| {
            let is_own = request.requesters().iter().any(|id| [name.of, name.by].contains(&counted_as(id)));
            waits(if is_own { own } else { others }) && name.is_free(request.reviews.iter().copied())
        };
        let delegated = |it: &Delegated| reaches(Approval { of: it.of, by: self.member }, &it.own, &it.others);
        request.is(StateName::Pending, now)
            && request.reviews.iter().all(|review| review.by != self.member)
            && (reaches(self.member.into(), &self.own, &self.others) || self.delegated.iter().any(delegated))
    }
}
