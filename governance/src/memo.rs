//! Caches of policy analyses, so each is computed once per roster.
//!
//! The roster owns these caches, and the policy code depends on the roster. To avoid a cycle, a policy is stored here
//! as a type-erased value, which is looked up by ID and version and then compared for equality.

use crate::ids::{MemberId, OrgRoleId, TeamId, TemplateId};
use crate::requesters::Requesters;
use std::any::Any;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::fmt;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

/// The capacity of [`OutlookCache`], which is cleared when full.
const MOST: usize = 2_000;

/// A policy's ID and version, and the query about that version.
pub(crate) type Question = (TemplateId, u32, Asked);

/// A query about whether a policy can be satisfied.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Asked {
    /// The reasons why no one could approve a request, either by these requesters or in general.
    Reasons(Requesters),
    /// The descriptions of the requesters whose requests could never be approved.
    InVain,
}

/// A cache of messages that explain why a policy can't be satisfied.
#[derive(Default)]
pub(crate) struct Memo(Mutex<Answers>);

/// The cached messages, each with the policy that they were computed for.
type Answers = BTreeMap<Question, (Box<dyn Any + Send>, Arc<[String]>)>;

impl Memo {
    /// Returns the cached messages, or computes and caches them.
    pub(crate) fn recall<P: Any + Clone + PartialEq + Send>(
        &self,
        question: Question,
        policy: &P,
        work: impl FnOnce() -> Vec<String>,
    ) -> Arc<[String]> {
        let known = |all: &Answers| {
            // Compare the contents too, because a draft has the same version number as the policy that it will replace.
            all.get(&question)
                .filter(|(known, _)| known.downcast_ref::<P>() == Some(policy))
                .map(|(_, answer)| answer.clone())
        };
        if let Some(answer) = known(&self.0.lock().unwrap_or_else(PoisonError::into_inner)) {
            return answer;
        }
        let answer: Arc<[String]> = work().into();
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if all.len() >= MOST {
            all.clear();
        }
        all.insert(question, (Box::new(policy.clone()), answer.clone()));
        answer
    }
}

/// The attributes of a member that matter to a set of policies.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Peer {
    /// The member's teams that a policy names, or all their teams if approvals must come from distinct teams.
    pub teams: BTreeSet<TeamId>,
    /// The member's roles that a policy names.
    pub roles: BTreeSet<OrgRoleId>,
    pub reviews: bool,
    /// The member's ID, if a policy names them.
    pub named: Option<MemberId>,
    pub is_requester: bool,
}

/// All inputs that determine whether a request needs a given member's approval.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Situation {
    /// The policies' IDs and versions, sorted.
    pub policies: Vec<(TemplateId, u32)>,
    /// The members who have approved, sorted.
    pub approved: Vec<Peer>,
    /// The member whose approval is being checked.
    pub member: Peer,
    /// The delegate who would approve for the member, if any.
    pub delegate: Option<Peer>,
}

/// The capacity of [`ApprovalNeedCache`], which is cleared when full.
const SITUATIONS: usize = 20_000;

/// Caches whether a request needs a member's approval, across requests with the same inputs.
#[derive(Default)]
pub(crate) struct Situations(Mutex<BTreeMap<Situation, bool>>);

impl Situations {
    /// Returns the cached result, or computes and caches it.
    pub(crate) fn recall(&self, situation: Situation, work: impl FnOnce() -> bool) -> bool {
        if let Some(answer) = self.0.lock().unwrap_or_else(PoisonError::into_inner).get(&situation) {
            return *answer;
        }
        let answer = work();
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if all.len() >= SITUATIONS {
            all.clear();
        }
        all.insert(situation, answer);
        answer
    }
}

/// The capacity of [`RecentResults`]. Small, because each result can list every member.
const RECENT: usize = 128;

/// A cache of the most recently computed results of any type, each with its key.
#[derive(Default)]
pub(crate) struct Recent(Mutex<VecDeque<Box<dyn Any + Send>>>);

impl Recent {
    /// Returns the cached result, or computes and caches it.
    pub(crate) fn recall<Q, A>(&self, question: Q, work: impl FnOnce(&Q) -> A) -> A
    where
        Q: Any + PartialEq + Send,
        A: Any + Clone + Send,
    {
        let lock = || self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let known = lock().iter().find_map(|entry| {
            entry.downcast_ref::<(Q, A)>().filter(|(asked, _)| *asked == question).map(|(_, answer)| answer.clone())
        });
        known.unwrap_or_else(|| {
            let answer = work(&question);
            let mut all = lock();
            all.push_front(Box::new((question, answer.clone())));
            all.truncate(RECENT);
            answer
        })
    }
}

/// All caches of a roster. They don't affect equality, and a clone starts empty, so it can be changed safely.
#[derive(Default)]
pub(crate) struct Memos {
    pub outlooks: Memo,
    pub situations: Situations,
    pub recent: Recent,
    /// The members of each team, sorted by name.
    pub sorted_teams: OnceLock<BTreeMap<TeamId, Vec<MemberId>>>,
}

impl fmt::Debug for Memos {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Memos")
    }
}

impl Clone for Memos {
    fn clone(&self) -> Self {
        Self::default()
    }
}

impl PartialEq for Memos {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for Memos {}
