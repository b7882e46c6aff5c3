//! The cache of each organization's facts. [`crate::store::organization::facts`] explains how versions keep it current.

use super::{OrgCache, lock};
use crate::store::entities::organizations::Model;
use crate::store::organization::facts::CachedFacts;
use governance::ids::OrganizationId;
use std::sync::Arc;
use uuid::Uuid;

/// The limit on cached members across all organizations, which takes about 100 MB.
const MAX_CACHED_MEMBERS: usize = 100_000;

/// The facts of each organization, with the `facts_version` at which they were read.
#[derive(Clone, Debug, Default)]
pub(in crate::store) struct FactsCache(OrgCache<Option<(Uuid, Arc<CachedFacts>)>>);

impl FactsCache {
    /// Returns the cached facts if they were read at the `facts_version` of this organization row.
    pub(in crate::store) fn get(&self, row: &Model) -> Option<Arc<CachedFacts>> {
        let (version, facts) = lock(&self.0.entry(OrganizationId(row.id))).clone()?;
        (version == row.facts_version).then_some(facts)
    }

    pub(in crate::store) fn get_any_version(&self, organization: OrganizationId) -> Option<Arc<CachedFacts>> {
        lock(&self.0.entry(organization)).clone().map(|(_, facts)| facts)
    }

    pub(in crate::store) fn put(&self, row: &Model, facts: Arc<CachedFacts>) {
        let (organization, size) = (OrganizationId(row.id), facts.roster.members().count() + 1);
        *lock(&self.0.entry(organization)) = Some((row.facts_version, facts));
        self.0.set_size_and_evict(organization, size, MAX_CACHED_MEMBERS);
    }
}
