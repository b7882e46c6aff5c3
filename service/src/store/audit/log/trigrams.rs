//! Remembers which trigrams (runs of three bytes) the recently searched events have. A search then skips most events without loading
//! their texts or putting them into words. No text is kept.

use crate::store::database::cache::{OrgCache, lock};
use governance::ids::OrganizationId;
use governance::organization::action::Actions;
use std::collections::HashMap;
use uuid::Uuid;

/// The limits for one organization and for all. An event takes about 300 bytes.
const MAX_EVENTS: usize = 25_000;
const MAX_TOTAL_EVENTS: usize = 50_000;

/// A bit for each trigram in some texts. Several trigrams share a bit.
#[derive(Clone, Debug, Default)]
pub(super) struct Trigrams([u64; 32]);

impl Trigrams {
    pub fn new<'a>(texts: impl IntoIterator<Item = &'a str>) -> Self {
        let mut trigrams = Self::default();
        for &[first, second, third] in texts.into_iter().flat_map(|text| text.as_bytes().array_windows()) {
            // Multiplying by an odd constant mixes all bytes into the top 11 bits.
            let bit = u32::from_le_bytes([first, second, third, 0]).wrapping_mul(0x9e37_79b1) >> 21;
            trigrams.0[bit as usize / 64] |= 1 << (bit % 64);
        }
        trigrams
    }

    fn can_contain(&self, other: &Self) -> bool {
        self.0.iter().zip(other.0).all(|(own, wanted)| own & wanted == wanted)
    }
}

/// Identifies an event, with a hash of all that its words are made from, apart from the actions.
pub(super) type EventKey = (Uuid, u64);

#[derive(Debug, Default)]
struct EventTrigrams {
    actions: Actions,
    by_key: HashMap<EventKey, Box<Trigrams>>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct TrigramCache(OrgCache<EventTrigrams>);

impl TrigramCache {
    /// Drops the events that are known to lack one of the `wanted` trigrams.
    pub(super) fn retain_candidates<T>(
        &self,
        organization: OrganizationId,
        actions: &Actions,
        wanted: &Trigrams,
        events: &mut Vec<(EventKey, T)>,
    ) {
        let entry = self.0.entry(organization);
        let known = lock(&entry);
        if known.actions == *actions {
            events.retain(|(key, _)| known.by_key.get(key).is_none_or(|trigrams| trigrams.can_contain(wanted)));
        }
    }

    pub(super) fn insert(&self, organization: OrganizationId, actions: &Actions, events: Vec<(EventKey, Trigrams)>) {
        let entry = self.0.entry(organization);
        let mut known = lock(&entry);
        if known.actions != *actions || known.by_key.len() + events.len() > MAX_EVENTS {
            *known = EventTrigrams { actions: actions.clone(), by_key: HashMap::new() };
        }
        known.by_key.extend(events.into_iter().map(|(key, trigrams)| (key, Box::new(trigrams))));
        self.0.set_size_and_evict(organization, known.by_key.len(), MAX_TOTAL_EVENTS);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_part_of_a_text_passes_and_other_words_do_not() {
        let text = "priya approved #52 deploy api / production: größere änderung";
        let trigrams = Trigrams::new([text]);
        for (start, _) in text.char_indices() {
            assert!(trigrams.can_contain(&Trigrams::new([&text[start..], &text[..start]])));
        }
        assert!(!trigrams.can_contain(&Trigrams::new(["staging"])));
        assert!(!trigrams.can_contain(&Trigrams::new(["priya", "rejected"])));
    }
}
