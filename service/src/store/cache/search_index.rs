//! An in-memory index of requests' targets and reasons. It narrows a search to candidates, so that a rare word doesn't
//! make the database scan every request.
//!
//! These texts don't change, and requests are numbered in order. So a reader only loads the requests after the last
//! indexed number, and scans the rest in memory, equally fast on both databases. The index is rebuilt by the first
//! search after a start, after a failover that lost requests, and after an erasure, which can remove reasons.

use super::{OrgCache, lock};
use crate::Error;
use crate::store::Tx;
use crate::store::entities::requests::{self, Column as C};
use crate::store::facts::snapshot;
use crate::store::requests::numbered;
use governance::ids::{OrganizationId, RequestId};
use governance::names;
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect, Select};
use std::collections::VecDeque;
use uuid::Uuid;

/// Only this many of an organization's newest requests are indexed.
const NEWEST: i64 = 100_000;

/// The number of requests per query. Limited so that other queries can run in between.
const PART: u64 = 5_000;

const BLOCK: usize = 128;

const REASON_MOST: usize = 300;

/// The limit for all organizations together: about 25 MB, or 100 MB with long reasons.
const REQUESTS: usize = 250_000;

/// The searchable texts of one organization's requests, oldest first.
#[derive(Debug, Default)]
pub(crate) struct Texts {
    /// The organization's count of erased people when the index was built.
    erased: i64,
    /// The number of the newest indexed request.
    newest: i64,
    blocks: VecDeque<Block>,
}

/// The texts of consecutive requests, joined into one string. This saves memory, and one scan can rule out the whole
/// block.
#[derive(Debug, Default)]
struct Block {
    /// One [`names::search_key`] per line, for each request.
    keys: String,
    texts: Vec<Text>,
    /// Whether the key of any request in the block is truncated.
    has_inexact: bool,
}

#[derive(Debug)]
struct Text {
    number: i64,
    id: Uuid,
    /// Whether the key lacks the end of a long reason.
    is_inexact: bool,
}

/// The requests whose target or reason can match a search.
#[derive(Debug, PartialEq, Eq)]
pub(in crate::store) struct Candidates {
    pub ids: Vec<Uuid>,
    /// Requests up to this number are too old to be indexed, so any of them can match too.
    pub unknown_through: i64,
}

pub(in crate::store) type SearchIndexCache = OrgCache<Texts>;

/// The columns of [`select`].
type Row = (Uuid, i64, String, String);

/// Returns the requests that can contain all `words`, given as search keys. Returns `None` if there are more than
/// `limit`.
pub(in crate::store) async fn candidates(
    tx: &Tx,
    organization: OrganizationId,
    words: &[String],
    most: usize,
) -> Result<Option<Candidates>, Error> {
    look(tx, organization, |texts, newest| texts.candidates(newest, words, most)).await
}

/// Indexes new requests, then calls `work` with the index and the newest request number that the transaction sees.
async fn look<T>(tx: &Tx, organization: OrganizationId, work: impl FnOnce(&Texts, i64) -> T) -> Result<T, Error> {
    let snapshot = snapshot(tx, organization).await?;
    let newest = snapshot.row.request_sequence;
    let kept = tx.read_caches()?.search_index.entry(organization);
    let erased = snapshot.row.erased_people;
    if lock(&kept).erased != erased {
        *lock(&kept) = Texts { erased, ..Texts::default() };
    }
    let last = lock(&kept).search(newest, |_, _| true).next().map(|text| (text.number, text.id));
    if let Some((number, id)) = last
        && numbered(tx, organization, number).await? != Some(RequestId(id))
    {
        // A failover lost this request, and its number was reused.
        *lock(&kept) = Texts { erased, ..Texts::default() };
    }
    loop {
        let known = {
            let texts = lock(&kept);
            if texts.erased != erased {
                // Another reader sees a different erasure count and has reset the index. Use an empty index instead of
                // resetting it again.
                return Ok(work(&Texts::default(), newest));
            }
            if texts.newest >= newest {
                return Ok(work(&texts, newest));
            }
            texts.newest.max(newest - NEWEST)
        };
        let rows: Vec<Row> = select(organization, known).into_tuple().all(&**tx).await?;
        let mut texts = lock(&kept);
        if texts.erased != erased {
            continue;
        }
        if rows.is_empty() {
            return Ok(work(&texts, newest));
        }
        // If another reader has reset the index in the meantime, these rows would leave a gap.
        if texts.newest.max(newest - NEWEST) >= known {
            texts.add(rows);
        }
        tx.read_caches()?.search_index.set_size_and_evict(organization, texts.blocks.len() * BLOCK + 1, REQUESTS);
    }
}

impl Texts {
    /// Adds requests, which must be sorted by number. Skips any that another reader has already added.
    fn add(&mut self, rows: Vec<Row>) {
        for (id, number, target, reason) in rows {
            if number <= self.newest {
                continue;
            }
            let start: String = reason.chars().take(REASON_MOST).collect();
            let mut block = self.blocks.pop_back_if(|block| block.texts.len() < BLOCK).unwrap_or_default();
            let words = format!("{target} {start}");
            let is_inexact = start.len() < reason.len();
            block.push(Text { number, id, is_inexact }, &names::search_key(&words));
            self.blocks.push_back(block);
            self.newest = number;
        }
        let is_old = |block: &mut Block| block.texts.iter().all(|text| text.number <= self.newest - NEWEST);
        while self.blocks.pop_front_if(is_old).is_some() {}
    }

    /// Returns the matching requests, newest first. Ignores numbers above `newest`, which the transaction can't see
    /// yet. `is_match` receives a key and whether it's truncated, first for a whole block and then for each of its
    /// requests.
    fn search(&self, newest: i64, fits: impl Fn(&str, bool) -> bool + Copy) -> impl Iterator<Item = &Text> {
        let blocks = self.blocks.iter().rev().filter(move |block| fits(&block.keys, block.has_inexact));
        let texts = blocks.flat_map(|block| block.texts.iter().rev().zip(block.keys.split_terminator('\n').rev()));
        texts.filter(move |(text, key)| text.number <= newest && fits(key, text.is_inexact)).map(|(text, _)| text)
    }

    fn candidates(&self, newest: i64, words: &[String], most: usize) -> Option<Candidates> {
        let found = self.search(newest, |key, is_inexact| is_inexact || words.iter().all(|word| key.contains(word)));
        let ids: Vec<Uuid> = found.take(most + 1).map(|text| text.id).collect();
        let oldest = self.blocks.front().and_then(|block| block.texts.first());
        let unknown_through = oldest.map_or(newest, |oldest| oldest.number - 1).max(self.newest - NEWEST);
        (ids.len() <= most).then_some(Candidates { ids, unknown_through })
    }
}

impl Block {
    /// Appends a request. `key` must not contain a line break.
    fn push(&mut self, text: Text, key: &str) {
        self.keys.extend([key, "\n"]);
        self.has_inexact |= text.is_inexact;
        self.texts.push(text);
        if self.texts.len() == BLOCK {
            // Copy the string to free its spare capacity, because the allocator doesn't release part of an allocation.
            self.keys = self.keys.as_str().to_owned();
        }
    }
}

/// Builds the query for the next batch of requests with a number above `after`.
pub fn select(organization: OrganizationId, after: i64) -> Select<requests::Entity> {
    requests::Entity::find()
        .select_only()
        .columns([C::Id, C::Number, C::TargetName, C::Reason])
        .filter(C::OrganizationId.eq(organization.0))
        .filter(C::Number.gt(after))
        .order_by_asc(C::Number)
        .limit(PART)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn row(number: i64, reason: &str) -> Row {
        let id = Uuid::from_u128(u128::try_from(number).unwrap());
        (id, number, "api / production".to_owned(), reason.to_owned())
    }

    fn texts(rows: impl IntoIterator<Item = Row>) -> Texts {
        let mut texts = Texts::default();
        texts.add(rows.into_iter().collect());
        texts
    }

    fn keys(text: &str) -> Vec<String> {
        names::search_key(text).split(' ').map(str::to_owned).collect()
    }

    fn numbers(texts: &Texts, newest: i64, words: &str) -> Vec<i64> {
        let words = keys(words);
        texts.search(newest, |key, _| words.iter().all(|word| key.contains(word))).map(|text| text.number).collect()
    }

    #[test]
    fn what_two_readers_read_is_kept_once() {
        let mut texts = texts([row(1, "one"), row(2, "two\nlines")]);
        texts.add(vec![row(2, "two\nlines"), row(3, "three")]);
        assert_eq!(numbers(&texts, 3, "api"), [3, 2, 1]);
        assert_eq!(numbers(&texts, 2, "api"), [2, 1], "a transaction that began earlier sees less");
        assert_eq!(numbers(&texts, 3, "lines two"), [2]);
        assert!(numbers(&texts, 3, "one three").is_empty(), "words of two requests in one block");
    }

    #[test]
    fn the_oldest_block_is_given_up_and_its_requests_become_unknown() {
        let block = i64::try_from(BLOCK).unwrap();
        let mut texts = texts((1..=block + 1).map(|number| row(number, &format!("step {number}."))));
        assert_eq!(numbers(&texts, block + 1, &format!("{block}.")), [block]);
        assert_eq!(texts.candidates(block + 1, &["step 7.".into()], 1).unwrap().unknown_through, 0);
        texts.add(vec![row(NEWEST + block, "much later")]);
        assert_eq!(numbers(&texts, NEWEST + block, "api"), [NEWEST + block, block + 1]);
        let none = Candidates { ids: Vec::new(), unknown_through: block };
        assert_eq!(texts.candidates(NEWEST + block, &keys("step 7."), 1), Some(none));
    }

    #[test]
    fn requests_that_were_skipped_between_two_searches_are_unknown() {
        let texts = texts([row(1, "before"), row(NEWEST + 500, "after")]);
        assert_eq!(texts.candidates(NEWEST + 500, &keys("between"), 1).unwrap().unknown_through, 500);
    }

    #[test]
    fn a_long_reason_can_have_any_text() {
        let texts = texts([row(1, &"é".repeat(REASON_MOST + 1)), row(2, &"é".repeat(REASON_MOST)), row(3, "Needle")]);
        assert_eq!(texts.candidates(3, &keys("needle"), 2).unwrap().ids, [3, 1].map(Uuid::from_u128));
        assert_eq!(texts.candidates(3, &keys("needle"), 1), None);
    }
}
