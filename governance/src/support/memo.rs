//! Caches of policy analyses, so each is computed once per roster.
//!
//! The roster owns these caches, and the policy code depends on the roster. To avoid a cycle, a policy is stored here
//! as a type-erased value, which is looked up by ID and version and then compared for equality.

use crate::ids::{MemberId, OrgRoleId, TeamId, TemplateId};
use crate::organization::grants::Insiders;
use crate::organization::requesters::Requesters;
use std::any::Any;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::fmt;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

/// The capacity of [`OutlookCache`], which is cleared when full.
const MAX_CACHED_OUTLOOKS: usize = 2_000;

/// A policy's ID and version, and the query about that version's outlook: whether it can be satisfied.
pub(crate) type OutlookKey = (TemplateId, u32, OutlookQuery);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum OutlookQuery {
    /// The reasons why no one could approve a request, either by these requesters or in general.
    Reasons(Requesters),
    /// The descriptions of the requesters whose requests could never be approved.
    BlockedRequesters,
}

/// A cache of messages that explain why a policy can't be satisfied.
#[derive(Default)]
pub(crate) struct OutlookCache(Mutex<OutlookEntries>);

/// The cached messages, each with the policy that they were computed for.
type OutlookEntries = BTreeMap<OutlookKey, (Box<dyn Any + Send>, Arc<[String]>)>;

impl OutlookCache {
    /// Returns the cached messages, or computes and caches them.
    pub(crate) fn get_or_compute<P: Any + Clone + PartialEq + Send>(
        &self,
        key: OutlookKey,
        policy: &P,
        compute: impl FnOnce() -> Vec<String>,
    ) -> Arc<[String]> {
        let known = |all: &OutlookEntries| {
            // Compare the contents too, because a draft has the same version number as the policy that it will replace.
            all.get(&key)
                .filter(|(known, _)| known.downcast_ref::<P>() == Some(policy))
                .map(|(_, answer)| answer.clone())
        };
        if let Some(answer) = known(&self.0.lock().unwrap_or_else(PoisonError::into_inner)) {
            return answer;
        }
        let answer: Arc<[String]> = compute().into();
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if all.len() >= MAX_CACHED_OUTLOOKS {
            all.clear();
        }
        all.insert(key, (Box::new(policy.clone()), answer.clone()));
        answer
    }
}

/// The attributes of a member that matter to a set of policies.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct MemberProfile {
    /// The member's teams that a policy names, or all their teams if approvals must come from distinct teams.
    pub teams: BTreeSet<TeamId>,
    /// The member's roles that a policy names.
    pub roles: BTreeSet<OrgRoleId>,
    pub can_review: bool,
    /// The member's ID, if a policy names them.
    pub named_id: Option<MemberId>,
    pub is_requester: bool,
}

/// All inputs that determine whether a request needs a given member's approval.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ApprovalNeedKey {
    /// The policies' IDs and versions, sorted.
    pub policies: Vec<(TemplateId, u32)>,
    /// The members who have approved, sorted.
    pub approved: Vec<MemberProfile>,
    /// The member whose approval is being checked.
    pub member: MemberProfile,
    /// The delegate who would approve for the member, if any.
    pub delegate: Option<MemberProfile>,
}

/// The capacity of [`ApprovalNeedCache`], which is cleared when full.
const MAX_CACHED_APPROVAL_NEEDS: usize = 20_000;

/// Caches whether a request needs a member's approval, across requests with the same inputs.
#[derive(Default)]
pub(crate) struct ApprovalNeedCache(Mutex<BTreeMap<ApprovalNeedKey, bool>>);

impl ApprovalNeedCache {
    /// Returns the cached result, or computes and caches it.
    pub(crate) fn get_or_compute(&self, key: ApprovalNeedKey, compute: impl FnOnce() -> bool) -> bool {
        if let Some(answer) = self.0.lock().unwrap_or_else(PoisonError::into_inner).get(&key) {
            return *answer;
        }
        let answer = compute();
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if all.len() >= MAX_CACHED_APPROVAL_NEEDS {
            all.clear();
        }
        all.insert(key, answer);
        answer
    }
}

/// The capacity of [`RecentResults`]. Small, because each result can list every member.
const MAX_RECENT_RESULTS: usize = 128;

/// A cache of the most recently computed results of any type, each with its key.
#[derive(Default)]
pub(crate) struct RecentResults(Mutex<VecDeque<Box<dyn Any + Send>>>);

impl RecentResults {
    /// Returns the cached result, or computes and caches it.
    pub(crate) fn get_or_compute<Q, A>(&self, key: Q, compute: impl FnOnce(&Q) -> A) -> A
    where
        Q: Any + PartialEq + Send,
        A: Any + Clone + Send,
    {
        let lock = || self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let known = lock().iter().find_map(|entry| {
            entry.downcast_ref::<(Q, A)>().filter(|(entry_key, _)| *entry_key == key).map(|(_, answer)| answer.clone())
        });
        known.unwrap_or_else(|| {
            let answer = compute(&key);
            let mut all = lock();
            all.push_front(Box::new((key, answer.clone())));
            all.truncate(MAX_RECENT_RESULTS);
            answer
        })
    }
}

/// All caches of a roster. They don't affect equality, and a clone starts empty, so it can be changed safely.
#[derive(Default)]
pub(crate) struct RosterCaches {
    pub outlooks: OutlookCache,
    pub approval_needs: ApprovalNeedCache,
    pub recent: RecentResults,
    /// The members of each team, sorted by name.
    pub sorted_teams: OnceLock<BTreeMap<TeamId, Vec<MemberId>>>,
    narrowings: Mutex<BTreeMap<Insiders, Arc<Narrowing>>>,
}

/// The capacity of [`RosterCaches::narrowing`], which is cleared when full.
const MAX_CACHED_NARROWINGS: usize = 1_000;

/// The people who approve in a restricted target. They have caches of their own, since every answer depends on them.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Narrowing {
    pub insiders: Insiders,
    pub caches: RosterCaches,
}

impl RosterCaches {
    pub(crate) fn narrowing(&self, insiders: Insiders) -> Arc<Narrowing> {
        let mut all = self.narrowings.lock().unwrap_or_else(PoisonError::into_inner);
        if all.len() >= MAX_CACHED_NARROWINGS {
            all.clear();
        }
        let create = |insiders: &Insiders| Arc::new(Narrowing { insiders: insiders.clone(), caches: Self::default() });
        all.entry(insiders).or_insert_with_key(create).clone()
    }
}

impl fmt::Debug for RosterCaches {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Memos")
    }
}

impl Clone for RosterCaches {
    fn clone(&self) -> Self {
        Self::default()
    }
}

impl PartialEq for RosterCaches {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for RosterCaches {}
