//! Determines which pending requests a member can read.

use super::answers::AnswersBySlot;
use super::{CachedRequest, OpenRequests};
use governance::request::ReadLimit;
use governance::{Policy, StateName};
use std::collections::HashMap;
use std::sync::Arc;
use uuid::Uuid;

/// The pending requests that one member can read. The cache lacks the policies of other requests, so it can't tell.
pub(crate) struct Readable(Option<AnswersBySlot>);

impl Readable {
    pub(crate) fn includes(&self, request: &CachedRequest) -> bool {
        self.0.as_ref().is_none_or(|answers| answers[request.slot] == Some(true))
    }
}

impl OpenRequests {
    pub(crate) fn readable_under(&self, limit: Option<&ReadLimit>) -> Readable {
        let Some(limit) = limit else { return Readable(None) };
        let mut answers = self.readable.get(limit.member(), limit.roster());
        let mut had_cache_miss = false;
        for request in self.iter() {
            if answers.get(request.slot).is_none_or(Option::is_none) {
                let was_escalated = |policy: &Policy| {
                    request
                        .escalated
                        .iter()
                        .any(|(id, version)| *id == policy.id && version.unsigned_abs() == policy.version)
                };
                let policies = self.pending_policies_for(request).map(|policy| (policy, was_escalated(policy)));
                let reviews = request.reviews.iter().copied();
                let copy = Arc::make_mut(&mut answers);
                copy.resize(self.slot_count, None);
                copy[request.slot] = Some(limit.allows_parts(&request.scope, request.requesters(), reviews, policies));
                had_cache_miss = true;
            }
        }
        if had_cache_miss {
            self.readable.put(limit.member(), limit.roster(), answers.clone());
        }
        Readable(Some(answers))
    }

    /// Fills in whether a member can read each request, if it's pending.
    pub(in crate::store) fn answer_pending(&self, limit: &ReadLimit, answers: &mut HashMap<Uuid, Option<bool>>) {
        let readable = self.readable_under(Some(limit));
        for (id, answer) in answers {
            let request = self.numbers.get(id).and_then(|number| self.by_number(*number));
            *answer = request.filter(|one| one.state == StateName::Pending).map(|one| readable.includes(one));
        }
    }

    fn by_number(&self, number: i64) -> Option<&CachedRequest> {
        self.requests.get(self.requests.binary_search_by_key(&number, |request| request.number).ok()?)
    }
}
