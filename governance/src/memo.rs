//! What was worked out about policies, so that it is worked out once for each roster.
//!
//! A roster keeps it, and what is decided about policies needs the roster. So a policy is a value of any type here: it is
//! told from others by its id and version, and compared.

use crate::ids::{MemberId, OrgRoleId, TeamId, TemplateId};
use crate::requesters::Requesters;
use std::any::Any;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::fmt;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

/// How much is remembered at once.
const MOST: usize = 2_000;

/// What is asked about a policy in a version.
pub(crate) type Question = (TemplateId, u32, Asked);

/// What is asked.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Asked {
    /// Why nobody could finish a request, be it by this member or in general.
    Reasons(Requesters),
    /// Whose requests would wait in vain.
    InVain,
}

/// Answers in words.
#[derive(Default)]
pub(crate) struct Memo(Mutex<Answers>);

/// Each with the policy that it was worked out on.
type Answers = BTreeMap<Question, (Box<dyn Any + Send>, Arc<[String]>)>;

impl Memo {
    /// The answer from before, or else the one that is worked out now.
    pub(crate) fn recall<P: Any + Clone + PartialEq + Send>(
        &self,
        question: Question,
        policy: &P,
        work: impl FnOnce() -> Vec<String>,
    ) -> Arc<[String]> {
        let known = |all: &Answers| {
            // A draft bears the same number as what it will replace.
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

/// A member as far as policies tell them from others.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Peer {
    /// Their teams: those that one of the policies names, or all where approvals have to come from different teams.
    pub teams: BTreeSet<TeamId>,
    /// Their roles that one of the policies names.
    pub roles: BTreeSet<OrgRoleId>,
    /// Whether they may review requests.
    pub reviews: bool,
    /// Who it is, where one of the policies names them.
    pub named: Option<MemberId>,
    pub is_requester: bool,
}

/// All that decides whether a request needs someone's approval.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Situation {
    /// The policies in their versions, in order.
    pub policies: Vec<(TemplateId, u32)>,
    /// Those who approved, in order.
    pub approved: Vec<Peer>,
    /// Whose approval is in question.
    pub member: Peer,
    /// Who would give it, where that is their delegate.
    pub delegate: Option<Peer>,
}

/// How many situations are remembered at once.
const SITUATIONS: usize = 20_000;

/// Whether requests in the same situation need someone's approval.
#[derive(Default)]
pub(crate) struct Situations(Mutex<BTreeMap<Situation, bool>>);

impl Situations {
    /// The answer from before, or else the one that is worked out now.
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

/// How many answers of [`Recent`] are remembered. Each can name every member.
const RECENT: usize = 128;

/// The answers that were worked out last, of any type, each with its question.
#[derive(Default)]
pub(crate) struct Recent(Mutex<VecDeque<Box<dyn Any + Send>>>);

impl Recent {
    /// The answer from before, or else the one that is worked out now.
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

/// All that a roster remembers. It says nothing of its own: rosters are equal whatever is remembered, and a copy that is changed
/// begins anew.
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
