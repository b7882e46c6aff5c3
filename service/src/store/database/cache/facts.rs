//! The cache of each organization's facts. [`crate::store::organization::facts`] explains how versions keep it current.

use super::{OrgCache, lock};
use crate::store::entities::organizations::Model;
use crate::store::organization::facts::{CachedFacts, Snapshot};
use governance::ids::OrganizationId;
use std::sync::Arc;

/// The limit on cached members across all organizations, which takes about 100 MB.
const MAX_CACHED_MEMBERS: usize = 100_000;

/// The facts of each organization, with its row at the time when they were read.
#[derive(Clone, Debug, Default)]
pub(in crate::store) struct FactsCache(OrgCache<Option<Snapshot>>);

impl FactsCache {
    /// Returns the cached facts if they were read at the `facts_version` of this organization row.
    pub(in crate::store) fn get(&self, row: &Model) -> Option<Arc<CachedFacts>> {
        let cached = self.get_any_version(OrganizationId(row.id))?;
        (cached.row.facts_version == row.facts_version).then_some(cached.facts)
    }

    pub(in crate::store) fn get_any_version(&self, organization: OrganizationId) -> Option<Snapshot> {
        lock(&self.0.entry(organization)).clone()
    }

    pub(in crate::store) fn put(&self, snapshot: &Snapshot) {
        let (organization, size) = (OrganizationId(snapshot.row.id), snapshot.facts.roster.members().count() + 1);
        *lock(&self.0.entry(organization)) = Some(snapshot.clone());
        self.0.set_size_and_evict(organization, size, MAX_CACHED_MEMBERS);
    }
}
