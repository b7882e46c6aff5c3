//! An in-memory index of requests' targets, keywords, versions and reasons. It narrows a search to candidates, so that a rare word doesn't
//! make the database scan every request.
//!
//! These texts don't change, and requests are numbered in order. So a reader only loads the requests after the last
//! indexed number, and scans the rest in memory, equally fast on both databases. The index is rebuilt by the first
//! search after a start, after a failover that lost requests, and after an erasure, which can remove reasons.

use super::{OrgCache, lock};
use crate::Error;
use crate::store::Tx;
use crate::store::entities::requests::{self, Column as C};
use crate::store::organization::facts::snapshot;
use crate::store::requests::find_by_number;
use governance::ids::{OrganizationId, RequestId};
use governance::support::names;
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect, Select};
use std::collections::VecDeque;
use uuid::Uuid;

/// Only this many of an organization's newest requests are indexed.
const MAX_INDEXED_REQUESTS: i64 = 100_000;

/// The number of requests per query. Limited so that other queries can run in between.
const LOAD_BATCH_SIZE: u64 = 5_000;

const REQUESTS_PER_BLOCK: usize = 128;

const MAX_INDEXED_REASON_CHARS: usize = 300;

/// The limit on indexed requests across all organizations, which takes about 25 MB, or 100 MB with long reasons.
const MAX_CACHED_REQUESTS: usize = 250_000;

/// The searchable texts of one organization's requests, oldest first.
#[derive(Debug, Default)]
pub(crate) struct RequestSearchIndex {
    /// The organization's count of erased people when the index was built.
    erased_people: i64,
    /// The number of the newest indexed request.
    newest_number: i64,
    blocks: VecDeque<IndexBlock>,
}

/// The texts of consecutive requests, joined into one string. This saves memory, and one scan can rule out the whole
/// block.
#[derive(Debug, Default)]
struct IndexBlock {
    /// One [`names::search_key`] per line, for each request.
    keys: String,
    requests: Vec<IndexedRequest>,
    /// Whether the key of any request in the block is truncated.
    has_truncated: bool,
}

#[derive(Debug)]
struct IndexedRequest {
    number: i64,
    id: Uuid,
    /// Whether the key lacks the end of a long reason.
    is_truncated: bool,
}

/// The requests whose target or reason can match a search.
#[derive(Debug, PartialEq, Eq)]
pub(in crate::store) struct SearchCandidates {
    pub ids: Vec<Uuid>,
    /// Requests up to this number are too old to be indexed, so any of them can match too.
    pub unindexed_through: i64,
}

pub(in crate::store) type SearchIndexCache = OrgCache<RequestSearchIndex>;

/// The columns of [`select`].
type IndexSourceRow = (Uuid, i64, String, String);

/// Returns the requests that can contain all `words`, given as search keys. Returns `None` if there are more than
/// `limit`.
pub(in crate::store) async fn candidates(
    tx: &Tx,
    organization: OrganizationId,
    words: &[String],
    limit: usize,
) -> Result<Option<SearchCandidates>, Error> {
    with_index(tx, organization, |index, newest| index.candidates(newest, words, limit)).await
}

/// Indexes new requests, then calls `work` with the index and the newest request number that the transaction sees.
async fn with_index<T>(
    tx: &Tx,
    organization: OrganizationId,
    work: impl FnOnce(&RequestSearchIndex, i64) -> T,
) -> Result<T, Error> {
    let snapshot = snapshot(tx, organization).await?;
    let newest = snapshot.row.request_sequence;
    let entry = tx.read_caches()?.search_index.entry(organization);
    let erased = snapshot.row.erased_people;
    if lock(&entry).erased_people != erased {
        *lock(&entry) = RequestSearchIndex { erased_people: erased, ..RequestSearchIndex::default() };
    }
    let last = lock(&entry).search(newest, |_, _| true).next().map(|text| (text.number, text.id));
    if let Some((number, id)) = last
        && find_by_number(tx, organization, number).await? != Some(RequestId(id))
    {
        // A failover lost the newest indexed request and its number was reused, so rebuild the index.
        *lock(&entry) = RequestSearchIndex { erased_people: erased, ..RequestSearchIndex::default() };
    }
    loop {
        let indexed_through = {
            let index = lock(&entry);
            if index.erased_people != erased {
                // Another reader sees a different erasure count and has reset the index. Use an empty index instead of
                // resetting it again.
                return Ok(work(&RequestSearchIndex::default(), newest));
            }
            if index.newest_number >= newest {
                return Ok(work(&index, newest));
            }
            index.newest_number.max(newest - MAX_INDEXED_REQUESTS)
        };
        let rows: Vec<IndexSourceRow> = select(organization, indexed_through).into_tuple().all(&**tx).await?;
        let mut index = lock(&entry);
        if index.erased_people != erased {
            continue;
        }
        if rows.is_empty() {
            return Ok(work(&index, newest));
        }
        // If another reader has reset the index in the meantime, these rows would leave a gap.
        if index.newest_number.max(newest - MAX_INDEXED_REQUESTS) >= indexed_through {
            index.add(rows);
        }
        tx.read_caches()?.search_index.set_size_and_evict(
            organization,
            index.blocks.len() * REQUESTS_PER_BLOCK + 1,
            MAX_CACHED_REQUESTS,
        );
    }
}

impl RequestSearchIndex {
    /// Adds requests, which must be sorted by number. Skips any that another reader has already added.
    fn add(&mut self, rows: Vec<IndexSourceRow>) {
        for (id, number, target, reason) in rows {
            if number <= self.newest_number {
                continue;
            }
            let start: String = reason.chars().take(MAX_INDEXED_REASON_CHARS).collect();
            let mut block =
                self.blocks.pop_back_if(|block| block.requests.len() < REQUESTS_PER_BLOCK).unwrap_or_default();
            let words = format!("{target} {start}");
            let is_truncated = start.len() < reason.len();
            block.push(IndexedRequest { number, id, is_truncated }, &names::search_key(&words));
            self.blocks.push_back(block);
            self.newest_number = number;
        }
        let is_old = |block: &mut IndexBlock| {
            block.requests.iter().all(|text| text.number <= self.newest_number - MAX_INDEXED_REQUESTS)
        };
        while self.blocks.pop_front_if(is_old).is_some() {}
    }

    /// Returns the matching requests, newest first. Ignores numbers above `newest`, which the transaction can't see
    /// yet. `is_match` receives a key and whether it's truncated, first for a whole block and then for each of its
    /// requests.
    fn search(
        &self,
        newest: i64,
        is_match: impl Fn(&str, bool) -> bool + Copy,
    ) -> impl Iterator<Item = &IndexedRequest> {
        let blocks = self.blocks.iter().rev().filter(move |block| is_match(&block.keys, block.has_truncated));
        let texts = blocks.flat_map(|block| block.requests.iter().rev().zip(block.keys.split_terminator('\n').rev()));
        texts.filter(move |(text, key)| text.number <= newest && is_match(key, text.is_truncated)).map(|(text, _)| text)
    }

    fn candidates(&self, newest: i64, words: &[String], limit: usize) -> Option<SearchCandidates> {
        let found =
            self.search(newest, |key, is_truncated| is_truncated || words.iter().all(|word| key.contains(word)));
        let ids: Vec<Uuid> = found.take(limit + 1).map(|text| text.id).collect();
        let oldest = self.blocks.front().and_then(|block| block.requests.first());
        let unindexed_through =
            oldest.map_or(newest, |oldest| oldest.number - 1).max(self.newest_number - MAX_INDEXED_REQUESTS);
        (ids.len() <= limit).then_some(SearchCandidates { ids, unindexed_through })
    }
}

impl IndexBlock {
    /// Appends a request. `key` must not contain a line break.
    fn push(&mut self, request: IndexedRequest, key: &str) {
        self.keys.extend([key, "\n"]);
        self.has_truncated |= request.is_truncated;
        self.requests.push(request);
        if self.requests.len() == REQUESTS_PER_BLOCK {
            // Copy the string to free its spare capacity, because the allocator doesn't release part of an allocation.
            self.keys = self.keys.as_str().to_owned();
        }
    }
}

/// Builds the query for the next batch of requests with a number above `after`.
pub fn select(organization: OrganizationId, after: i64) -> Select<requests::Entity> {
    requests::Entity::find()
        .select_only()
        .columns([C::Id, C::Number])
        .expr(Expr::cust("target_name || COALESCE(' ' || tickets, '') || COALESCE(' ' || versions, '')"))
        .column(C::Reason)
        .filter(C::OrganizationId.eq(organization.0))
        .filter(C::Number.gt(after))
        .order_by_asc(C::Number)
        .limit(LOAD_BATCH_SIZE)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn row(number: i64, reason: &str) -> IndexSourceRow {
        let id = Uuid::from_u128(u128::try_from(number).unwrap());
        (id, number, "api / production".to_owned(), reason.to_owned())
    }

    fn build_index(rows: impl IntoIterator<Item = IndexSourceRow>) -> RequestSearchIndex {
        let mut texts = RequestSearchIndex::default();
        texts.add(rows.into_iter().collect());
        texts
    }

    fn search_keys(text: &str) -> Vec<String> {
        names::search_key(text).split(' ').map(str::to_owned).collect()
    }

    fn matching_numbers(texts: &RequestSearchIndex, newest: i64, words: &str) -> Vec<i64> {
        let words = search_keys(words);
        texts.search(newest, |key, _| words.iter().all(|word| key.contains(word))).map(|text| text.number).collect()
    }

    #[test]
    fn request_added_by_two_readers_is_indexed_once() {
        let mut texts = build_index([row(1, "one"), row(2, "two\nlines")]);
        texts.add(vec![row(2, "two\nlines"), row(3, "three")]);
        assert_eq!(matching_numbers(&texts, 3, "api"), [3, 2, 1]);
        assert_eq!(matching_numbers(&texts, 2, "api"), [2, 1], "a transaction that began earlier sees less");
        assert_eq!(matching_numbers(&texts, 3, "lines two"), [2]);
        assert!(matching_numbers(&texts, 3, "one three").is_empty(), "words of two requests in one block");
    }

    #[test]
    fn oldest_block_is_evicted_and_its_requests_become_unindexed() {
        let block = i64::try_from(REQUESTS_PER_BLOCK).unwrap();
        let mut texts = build_index((1..=block + 1).map(|number| row(number, &format!("step {number}."))));
        assert_eq!(matching_numbers(&texts, block + 1, &format!("{block}.")), [block]);
        assert_eq!(texts.candidates(block + 1, &["step 7.".into()], 1).unwrap().unindexed_through, 0);
        texts.add(vec![row(MAX_INDEXED_REQUESTS + block, "much later")]);
        assert_eq!(
            matching_numbers(&texts, MAX_INDEXED_REQUESTS + block, "api"),
            [MAX_INDEXED_REQUESTS + block, block + 1]
        );
        let none = SearchCandidates { ids: Vec::new(), unindexed_through: block };
        assert_eq!(texts.candidates(MAX_INDEXED_REQUESTS + block, &search_keys("step 7."), 1), Some(none));
    }

    #[test]
    fn requests_skipped_between_two_searches_are_unindexed() {
        let texts = build_index([row(1, "before"), row(MAX_INDEXED_REQUESTS + 500, "after")]);
        assert_eq!(
            texts.candidates(MAX_INDEXED_REQUESTS + 500, &search_keys("between"), 1).unwrap().unindexed_through,
            500
        );
    }

    #[test]
    fn truncated_reason_is_a_candidate_for_any_search() {
        let texts = build_index([
            row(1, &"é".repeat(MAX_INDEXED_REASON_CHARS + 1)),
            row(2, &"é".repeat(MAX_INDEXED_REASON_CHARS)),
            row(3, "Needle"),
        ]);
        assert_eq!(texts.candidates(3, &search_keys("needle"), 2).unwrap().ids, [3, 1].map(Uuid::from_u128));
        assert_eq!(texts.candidates(3, &search_keys("needle"), 1), None);
    }
}
