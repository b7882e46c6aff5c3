//! The in-memory caches of one process.
//!
//! Each cache of data that can change checks its entries against the organization's row on every use. So none needs
//! invalidation, and none is stale after another process writes. `docs/operation/scaling.md` lists their size limits.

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
    pub(crate) quorums: quorums::QuorumCheckCache,
    pub(crate) manifests: parsed::ParsedCache<admission::Manifest>,
    pub(crate) releases: parsed::ParsedCache<admission::Release>,
}
