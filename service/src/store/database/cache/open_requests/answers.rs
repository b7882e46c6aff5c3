//! Remembers what was computed about open requests for each member.

use governance::Roster;
use governance::ids::MemberId;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

/// The size limit of one organization's [`AnswerCache`]. Each member and request takes one byte.
const MAX_CACHED_ANSWERS: usize = 8_000_000;

/// Caches a yes or no about each request, by member and request slot (the request's index in the cache).
/// Valid for one roster only.
#[derive(Clone, Debug, Default)]
pub(super) struct AnswerCache(Arc<Mutex<(Roster, BTreeMap<MemberId, AnswersBySlot>)>>);

/// One member's answers, indexed by request slot. `None` means not computed yet. Copied on write.
pub(super) type AnswersBySlot = Arc<Vec<Option<bool>>>;

impl AnswerCache {
    pub(super) fn get(&self, member: MemberId, roster: &Roster) -> AnswersBySlot {
        let (cached_roster, members) = &*self.0.lock().unwrap_or_else(PoisonError::into_inner);
        members.get(&member).filter(|_| cached_roster.is_copy_of(roster)).cloned().unwrap_or_default()
    }

    pub(super) fn put(&self, member: MemberId, roster: &Roster, answers: AnswersBySlot) {
        let (cached_roster, members) = &mut *self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if !cached_roster.is_copy_of(roster) {
            (*cached_roster, *members) = (roster.clone(), BTreeMap::new());
        }
        while members.len() * answers.len() > MAX_CACHED_ANSWERS {
            members.pop_first();
        }
        members.insert(member, answers);
    }
}
