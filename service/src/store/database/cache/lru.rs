//! A least-recently-used cache with one entry for each organization.

use governance::ids::OrganizationId;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// One `T` for each recently used organization. Clones share the entries.
#[derive(Debug)]
pub(crate) struct OrgCache<T>(Arc<Mutex<Entries<T>>>);

#[derive(Debug)]
struct Entries<T> {
    by_organization: BTreeMap<OrganizationId, Entry<T>>,
    /// A counter that increases with each access, to order the entries by last use.
    clock: u64,
}

#[derive(Debug, Default)]
struct Entry<T> {
    value: Arc<Mutex<T>>,
    size: usize,
    last_used: u64,
}

impl<T> Clone for OrgCache<T> {
    fn clone(&self) -> Self {
        Self(self.0.clone())
    }
}

impl<T> Default for OrgCache<T> {
    fn default() -> Self {
        Self(Arc::new(Mutex::new(Entries { by_organization: BTreeMap::new(), clock: 0 })))
    }
}

impl<T: Default> OrgCache<T> {
    /// Returns the organization's entry and marks it as used. A new entry holds the default value and has size zero.
    pub(crate) fn entry(&self, organization: OrganizationId) -> Arc<Mutex<T>> {
        let mut entries = lock(&self.0);
        entries.clock += 1;
        let now = entries.clock;
        let entry = entries.by_organization.entry(organization).or_default();
        entry.last_used = now;
        entry.value.clone()
    }

    /// Sets the size of the organization's entry, then evicts other entries until the total is at most `max_total`.
    pub(crate) fn set_size_and_evict(&self, organization: OrganizationId, size: usize, max_total: usize) {
        let entries = &mut lock(&self.0).by_organization;
        if let Some(entry) = entries.get_mut(&organization) {
            entry.size = size;
        }
        let mut total: usize = entries.values().map(|entry| entry.size).sum();
        while total > max_total {
            let others = entries.iter().filter(|(id, _)| **id != organization);
            let Some(oldest) = others.min_by_key(|(_, entry)| entry.last_used).map(|(id, _)| *id) else { return };
            total -= entries.remove(&oldest).map_or(0, |entry| entry.size);
        }
    }
}

/// Locks a cache entry, even if a thread panicked while holding it.
pub(crate) fn lock<T>(entry: &Mutex<T>) -> MutexGuard<'_, T> {
    entry.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use super::*;
    use uuid::Uuid;

    #[test]
    fn least_recently_used_organization_is_evicted() {
        let cache = OrgCache::<bool>::default();
        let organization = |number| OrganizationId(Uuid::from_u128(number));
        for number in 1..=3 {
            *lock(&cache.entry(organization(number))) = true;
            cache.set_size_and_evict(organization(number), 10, 30);
        }
        let is_cached = |number| *lock(&cache.entry(organization(number)));
        assert!(is_cached(1));
        cache.set_size_and_evict(organization(3), 11, 30);
        assert!(is_cached(1) && is_cached(3) && !is_cached(2));
    }
}
