//! Keeps what was worked out from large payloads, such as the reading that opened a request, for its page.
//!
//! Payloads never change, so no entry is ever stale. An entry goes within seconds after one of its payloads is removed,
//! in every process.

use crate::store::database::cache::lock;
use crate::store::requests;
use crate::{Error, System};
use governance::ids::RequestId;
use reader::Reading;
use std::any::Any;
use std::collections::{BTreeSet, VecDeque};
use std::sync::{Arc, Mutex, OnceLock};

const MAX_ENTRIES: usize = 64;
/// The limit on the memory of all entries. The newest entry stays even if it's larger.
const MAX_BYTES: usize = 32 << 20;

/// Cheap to clone.
#[derive(Clone, Debug, Default)]
pub struct PayloadCache(Arc<Mutex<VecDeque<Entry>>>);

#[derive(Debug)]
struct Entry {
    /// The requests whose payloads the value is made from.
    sources: Vec<RequestId>,
    /// A `Slot`.
    slot: Arc<dyn Any + Send + Sync>,
    bytes: usize,
}

struct Slot<K, V> {
    key: K,
    value: OnceLock<V>,
}

impl PayloadCache {
    /// Returns the value for these payloads and this key, or else makes it. `make` also returns its memory. Concurrent
    /// callers wait for one of them to make it, so call this on a blocking thread.
    pub fn get_or_make<K, V>(&self, sources: &[RequestId], key: K, make: impl FnOnce() -> (V, usize)) -> V
    where
        K: PartialEq + Send + Sync + 'static,
        V: Clone + Send + Sync + 'static,
    {
        let slot = self.find_or_add::<K, V>(sources, key);
        let make_and_count = || {
            let (value, bytes) = make();
            let mut entries = lock(&self.0);
            let own =
                entries.iter_mut().filter(|entry| std::ptr::addr_eq(Arc::as_ptr(&entry.slot), Arc::as_ptr(&slot)));
            own.for_each(|entry| entry.bytes = bytes);
            let total = |entries: &VecDeque<Entry>| entries.iter().map(|entry| entry.bytes).sum::<usize>();
            while entries.len() > MAX_ENTRIES || (entries.len() > 1 && total(&entries) > MAX_BYTES) {
                entries.pop_back();
            }
            value
        };
        slot.value.get_or_init(make_and_count).clone()
    }

    fn find_or_add<K, V>(&self, sources: &[RequestId], key: K) -> Arc<Slot<K, V>>
    where
        K: PartialEq + Send + Sync + 'static,
        V: Send + Sync + 'static,
    {
        let mut entries = lock(&self.0);
        let found = entries.iter().enumerate().find_map(|(position, entry)| {
            let slot = entry.slot.clone().downcast::<Slot<K, V>>().ok()?;
            (entry.sources == sources && slot.key == key).then_some((position, slot))
        });
        let (position, slot) = found.unzip();
        let slot = slot.unwrap_or_else(|| Arc::new(Slot { key, value: OnceLock::new() }));
        let entry = position.and_then(|position| entries.remove(position));
        entries.push_front(entry.unwrap_or_else(|| Entry { sources: sources.to_vec(), slot: slot.clone(), bytes: 0 }));
        slot
    }

    /// Returns the reading of a request's payload, beside that of its `base` if it has one. Calls `read` unless it's kept.
    pub fn reading(
        &self,
        request: RequestId,
        base: Option<RequestId>,
        read: impl FnOnce() -> Arc<Reading>,
    ) -> Arc<Reading> {
        self.get_or_make(&Vec::from_iter([request].into_iter().chain(base)), (), || {
            let reading = read();
            let bytes = reading.approximate_bytes();
            (reading, bytes)
        })
    }

    /// Returns the requests of whose payloads something is kept.
    pub fn sources(&self) -> BTreeSet<RequestId> {
        lock(&self.0).iter().flat_map(|entry| entry.sources.clone()).collect()
    }
}

/// Drops what is kept of payloads that are gone. Needs no query while nothing is kept.
pub(crate) async fn drop_removed(system: &System) -> Result<(), Error> {
    let mut removed = system.payload_cache.sources();
    if removed.is_empty() {
        return Ok(());
    }
    let stored = requests::media_types(&system.store.read_autocommit().await?, removed.clone()).await?;
    removed.retain(|id| !stored.contains_key(id));
    lock(&system.payload_cache.0).retain(|entry| !entry.sources.iter().any(|id| removed.contains(id)));
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::atomic::{AtomicUsize, Ordering};
    use std::time::Duration;
    use uuid::Uuid;

    fn request(number: u128) -> [RequestId; 1] {
        [RequestId(Uuid::from_u128(number))]
    }

    #[test]
    fn concurrent_callers_share_one_value_for_each_request_and_key() {
        let (cache, made) = (PayloadCache::default(), AtomicUsize::new(0));
        let make = || {
            std::thread::sleep(Duration::from_millis(20));
            (made.fetch_add(1, Ordering::Relaxed), 1)
        };
        std::thread::scope(|scope| {
            for _ in 0..8 {
                scope.spawn(|| assert_eq!(cache.get_or_make(&request(1), "first part", make), 0));
            }
        });
        assert_eq!(cache.get_or_make(&request(2), "first part", make), 1);
        assert_eq!(cache.get_or_make(&request(1), "second part", make), 2);
    }

    #[test]
    fn least_recently_used_entries_go_above_the_limit() {
        let cache = PayloadCache::default();
        for number in [1, 2, 1, 3] {
            cache.get_or_make(&request(number), (), || ((), MAX_BYTES / 2));
        }
        assert_eq!(cache.sources(), [request(1)[0], request(3)[0]].into());
    }
}
