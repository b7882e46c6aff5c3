//! What requests are found by while someone types: their actions, targets and reasons, in memory.
//!
//! None of these ever changes in a request, and an organization counts its requests. So a reader reads only the requests
//! behind those that are known, along an index, and all others are looked through in memory: in the same few milliseconds on
//! both databases. All of them are read at the first search after a start, after a failover that lost requests, and after a
//! person was erased, whose reasons can be gone.

use super::entities::requests::{self, Column as C};
use super::facts::snapshot;
use super::requests::numbered;
use super::{Tx, kept};
use crate::Error;
use governance::action::Actions;
use governance::ids::{OrganizationId, RequestId};
use governance::names;
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect, Select};
use std::collections::VecDeque;
use std::sync::{Mutex, MutexGuard, PoisonError};
use uuid::Uuid;

/// How many of an organization's requests are found by their words: the newest ones.
const NEWEST: i64 = 100_000;

/// How many requests one statement reads, so that others get their turn in between.
const PART: u64 = 5_000;

/// How much of a reason counts, in characters.
const REASON_MOST: usize = 300;

/// How many requests of all organizations together are kept: some 50 MB.
const REQUESTS: usize = 200_000;

/// The words that someone looks for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Words(Vec<String>);

impl Words {
    /// The words of a text.
    pub fn of(text: &str) -> Self {
        Self(names::key(text).split(' ').filter(|word| !word.is_empty()).map(str::to_owned).collect())
    }

    /// Whether there are none.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Whether a text has all of them, in any order.
    pub fn are_in(&self, text: &str) -> bool {
        self.are_in_key(&names::key(text))
    }

    /// Whether each of them is in one of these texts. Plain texts aren't copied, so this suits thousands of them.
    pub fn are_in_any(&self, texts: &[&str]) -> bool {
        if !texts.iter().all(|text| text.is_ascii()) {
            return self.are_in(&texts.join(" "));
        }
        let has = |text: &str, word: &str| {
            text.as_bytes().windows(word.len()).any(|part| part.eq_ignore_ascii_case(word.as_bytes()))
        };
        self.0.iter().all(|word| texts.iter().any(|text| has(text, word)))
    }

    fn are_in_key(&self, key: &str) -> bool {
        self.0.iter().all(|word| key.contains(word.as_str()))
    }
}

/// The texts of an organization's requests, the oldest first.
#[derive(Debug, Default)]
pub(crate) struct Texts {
    /// How many people were erased when they were read.
    erased: i64,
    /// The number of the newest request that was read.
    newest: i64,
    all: VecDeque<Text>,
}

#[derive(Debug)]
struct Text {
    number: i64,
    id: Uuid,
    /// As names are compared.
    key: Box<str>,
}

/// What this process keeps.
pub(super) type Kept = kept::Kept<Texts>;

/// The columns of [`select`].
type Row = (Uuid, i64, String, String, String);

/// The newest requests that have all of these words, the newest first.
///
/// # Errors
/// Only internal ones.
pub async fn find(tx: &Tx, organization: OrganizationId, words: &Words, limit: usize) -> Result<Vec<RequestId>, Error> {
    if words.is_empty() {
        return Ok(Vec::new());
    }
    let snapshot = snapshot(tx, organization).await?;
    let newest = snapshot.row.request_sequence;
    let kept = tx.texts()?.of(organization);
    let erased = snapshot.row.erased_people;
    if lock(&kept).erased < erased {
        *lock(&kept) = Texts { erased, ..Texts::default() };
    }
    let last = lock(&kept).all.iter().rev().find(|text| text.number <= newest).map(|text| (text.number, text.id));
    if let Some((number, id)) = last
        && numbered(tx, organization, number).await? != Some(RequestId(id))
    {
        // The database lost it, and gave its number again.
        *lock(&kept) = Texts { erased, ..Texts::default() };
    }
    loop {
        let known = lock(&kept).newest.max(newest - NEWEST);
        if known >= newest {
            break;
        }
        let rows: Vec<Row> = select(organization, known).into_tuple().all(&**tx).await?;
        if rows.is_empty() {
            break;
        }
        let size = {
            let mut texts = lock(&kept);
            texts.add(rows, snapshot.facts.directory.actions());
            texts.all.len() + 1
        };
        tx.texts()?.weigh(organization, size, REQUESTS);
    }
    let texts = lock(&kept);
    // Others may have read requests that this transaction does not see yet.
    let seen = texts.all.iter().rev().filter(|text| text.number <= newest);
    let found = seen.filter(|text| words.are_in_key(&text.key)).take(limit);
    Ok(found.map(|text| RequestId(text.id)).collect())
}

impl Texts {
    /// Adds newer requests, which come in their order. Another reader may have added some of them.
    fn add(&mut self, rows: Vec<Row>, actions: &Actions) {
        for (id, number, action, target, reason) in rows {
            if number <= self.newest {
                continue;
            }
            let action = action.parse().map_or_else(|_| action.into(), |action| actions.name(action));
            let reason: String = reason.chars().take(REASON_MOST).collect();
            let key = names::key(&format!("{action} {target} {reason}")).into_boxed_str();
            self.all.push_back(Text { number, id, key });
            self.newest = number;
        }
        while self.all.front().is_some_and(|oldest| oldest.number <= self.newest - NEWEST) {
            self.all.pop_front();
        }
    }
}

fn lock(texts: &Mutex<Texts>) -> MutexGuard<'_, Texts> {
    texts.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The statement that reads the next requests behind a number.
pub fn select(organization: OrganizationId, after: i64) -> Select<requests::Entity> {
    requests::Entity::find()
        .select_only()
        .columns([C::Id, C::Number, C::Action, C::TargetName, C::Reason])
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
        (id, number, "release.deploy".to_owned(), "api / production".to_owned(), reason.to_owned())
    }

    #[test]
    fn words_are_found_in_any_order_and_spelling() {
        let text = "api / production: Größere Änderung, retry failed webhooks";
        for words in ["webhook retry", "PROD api", "grössere", "a\u{308}nderung", " api / production "] {
            assert!(Words::of(words).are_in(text), "{words}");
        }
        assert!(!Words::of("retry staging").are_in(text));
        assert!(Words::of(" \u{a0} ").is_empty());
    }

    #[test]
    fn each_word_can_be_in_another_text() {
        for name in ["Ana Okafor", "Ána Okafor"] {
            let is_found = |words: &str| Words::of(words).are_in_any(&[name, "ana@example.com"]);
            assert!(is_found("OKAFOR example") && is_found("ana@"), "{name}");
            assert!(!is_found("okafor bo") && !is_found("okaforana") && !is_found("ö"), "{name}");
        }
    }

    #[test]
    fn what_two_readers_read_is_kept_once_and_the_oldest_is_given_up() {
        let mut texts = Texts::default();
        texts.add(vec![row(1, "one"), row(2, "two")], &Actions::default());
        texts.add(vec![row(2, "two"), row(3, "three")], &Actions::default());
        assert_eq!(texts.all.iter().map(|text| text.number).collect::<Vec<_>>(), [1, 2, 3]);
        texts.add(vec![row(NEWEST + 2, "much later")], &Actions::default());
        assert_eq!(texts.all.iter().map(|text| text.number).collect::<Vec<_>>(), [3, NEWEST + 2]);
    }
}
