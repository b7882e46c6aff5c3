//! The in-memory caches of one process.
//!
//! Each cache checks its entries against the organization's row on every use. So none needs invalidation, and none is
//! stale after another process writes. `docs/scaling.md` lists their size limits.

mod facts;
mod lru;
pub mod open_requests;
pub mod quorums;
pub mod search_index;

pub(super) use facts::FactsCache;
pub(crate) use lru::{OrgCache, lock};

/// All caches of a [`Store`](super::Store). Clones share them.
#[derive(Clone, Debug, Default)]
pub(crate) struct Caches {
    pub(super) facts: FactsCache,
    pub(super) open_requests: open_requests::OpenRequestsCache,
    pub(super) search_index: search_index::SearchIndexCache,
    pub(crate) quorums: quorums::QuorumCheckCache,
}
