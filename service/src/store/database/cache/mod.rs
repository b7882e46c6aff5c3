//! The in-memory caches of one process.
//!
//! Each cache of data that can change checks its entries against the organization's row on every use. So none needs
//! invalidation, and none is stale after another process writes.
//!
//! # Size limits
//!
//! The table also lists the caches of other modules. Sizes in MB are estimates.
//!
//! | cache | limit |
//! |---|---|
//! | people, resources and policies | 100,000 members, 100 MB |
//! | unfinished requests | 200,000 requests, 100 MB |
//! | targets and reasons, for searches | each organization's newest 100,000 requests, 250,000 in all. 25 to 100 MB |
//! | former targets and sessions, for the audit log's filters | 100,000 in all, 40 MB |
//! | trigrams of events, for the audit log's search | 25,000 events for each organization, 50,000 in all. 15 MB |
//! | verified logs, for the report's page | 64 MiB, for up to an hour |
//! | which requests need which member | 8 MB for each organization |
//! | who can approve and satisfy a policy | about 22,000 results for each organization |
//! | progress of quorum checks | one entry for each organization |
//! | warnings about policies | 32 organizations |
//! | coverage | 4 actions for each organization, for up to an hour. 20,000 targets and members in all |
//! | readings and pages of large payloads | 64 entries and 32 MiB |
//! | running requests' manifests and Helm releases, for cluster gates | 64 entries and 32 MiB of each |
//! | keys and settings of login providers, GitHub and GitLab | 2 MiB for each issuer, for an hour |
//! | counters of rate limits | idle ones are dropped above 10,000 for each limit |
//! | pages of the SQLite database | 24 MiB |
//!
//! When one of the first four is full, it evicts the least recently used organization. It never evicts the one in use,
//! so one organization can exceed the first two limits.

mod facts;
mod lru;
pub mod open_requests;
mod parsed;
pub mod quorums;
pub mod search_index;

pub(in crate::store) use facts::FactsCache;
pub(crate) use lru::{OrgCache, lock};

/// All caches of a [`Store`](crate::store::Store). Clones share them.
#[derive(Clone, Debug, Default)]
pub(crate) struct Caches {
    pub(in crate::store) facts: FactsCache,
    pub(in crate::store) open_requests: open_requests::OpenRequestsCache,
    pub(in crate::store) search_index: search_index::SearchIndexCache,
    pub(in crate::store) targets: OrgCache<crate::store::audit::log::CachedTargets>,
    pub(in crate::store) trigrams: crate::store::audit::log::TrigramCache,
    pub(crate) quorums: quorums::QuorumCheckCache,
    pub(crate) manifests: parsed::ParsedCache<admission::Manifest>,
    pub(crate) releases: parsed::ParsedCache<admission::Release>,
}
