//! Finds requests by text. Lists and the global search use the same rule: each word must occur in the reason, the
//! tickets, the target, the action or the requester's name, in any order and spelling.
//!
//! Databases compare letters differently, so the SQL condition only narrows down the rows, and [`TextQuery::matches`]
//! decides.

use super::conditions::containing;
use crate::store::entities::requests::{self, Column as C};
use governance::Action;
use governance::ids::{MemberId, ProjectId};
use governance::support::names;
use sea_orm::sea_query::{Expr, ExprTrait, Func};
use sea_orm::{ColumnTrait, Condition};

/// The number of words that the SQL condition checks. It uses the longest ones.
const MAX_WORDS_IN_SQL: usize = 4;

/// A word that occurs in more members' names than this is left out of the SQL, because it hardly narrows the search.
const MAX_REQUESTERS_IN_SQL: usize = 500;

/// A search text, with the actions and requesters that it could refer to.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TextQuery {
    pub input: String,
    /// The request number that the whole text stands for, if any.
    pub number: Option<i64>,
    /// The actions that contain any of the words, each with the [search key](names::search_key) of its key, name and
    /// verb.
    pub actions: Vec<(Action, String)>,
    /// The members whose names contain any of the words, each with the search key of the name.
    pub requesters: Vec<(MemberId, String)>,
    /// The same for projects with several names. A request has only the name that its project had then.
    pub projects: Vec<(ProjectId, String)>,
}

impl TextQuery {
    /// Returns the words as search keys, the longest first. A slash separates words, so `api/production` finds that target.
    pub fn words(&self) -> Vec<String> {
        let key = names::search_key(&self.input);
        let mut words: Vec<String> = key.split([' ', '/']).filter(|word| !word.is_empty()).map(str::to_owned).collect();
        words.sort_by_key(|word| std::cmp::Reverse(word.len()));
        if words.is_empty() { vec![key] } else { words }
    }

    /// Returns the words that match no action, requester or project, and so must occur in the reason or the target.
    pub(super) fn reason_or_target_words(&self) -> Vec<String> {
        let mut words = self.words();
        words.retain(|word| self.actions_with(word).next().is_none() && self.requesters_with(word).next().is_none());
        words.retain(|word| self.projects_with(word).next().is_none());
        words
    }

    pub(super) fn matches(&self, row: &requests::Model) -> bool {
        let texts = names::search_key(&format!(
            "{} {} {}",
            row.target_name,
            row.reason,
            row.tickets.as_deref().unwrap_or_default()
        ));
        let has = |word: &String| {
            texts.contains(word)
                || self.actions_with(word).any(|action| action.key() == row.action)
                || self.requesters_with(word).any(|requester| requester.0 == row.requester_id)
                || self.projects_with(word).any(|project| Some(project.0) == row.project_id)
        };
        self.number == Some(row.number) || self.words().iter().all(has)
    }

    /// Builds a condition that holds for every row that [`Self::matches`] accepts, and for few others.
    pub(super) fn condition(&self) -> Condition {
        let words = self.words();
        let all = words.iter().take(MAX_WORDS_IN_SQL).filter_map(|word| self.condition_for(word));
        let all = all.fold(Condition::all(), Condition::add);
        Condition::any().add_option(self.number.map(|number| C::Number.eq(number))).add(all)
    }

    fn condition_for(&self, word: &str) -> Option<Condition> {
        let requesters: Vec<_> = self.requesters_with(word).map(|id| id.0).collect();
        let actions: Vec<_> = self.actions_with(word).map(Action::key).collect();
        if requesters.len() > MAX_REQUESTERS_IN_SQL {
            return None;
        }
        let projects: Vec<_> = self.projects_with(word).map(|id| id.0).collect();
        let mut any = Condition::any()
            .add_option((!projects.is_empty()).then(|| C::ProjectId.is_in(projects)))
            .add_option((!actions.is_empty()).then(|| C::Action.is_in(actions)))
            .add_option((!requesters.is_empty()).then(|| C::RequesterId.is_in(requesters)));
        for column in [C::Reason, C::TargetName, C::Tickets] {
            let column = || Expr::col((requests::Entity, column));
            // Let all non-ASCII values through, because only the search key can tell that `İstanbul` contains
            // `istanbul`, and `Maß` contains `mass`.
            let is_beyond_ascii = Expr::expr(Func::cust("octet_length").arg(column())).ne(Func::char_length(column()));
            any = any
                .add(is_beyond_ascii)
                .add_option(word.is_ascii().then(|| containing(Func::lower(column()).into(), word)));
        }
        Some(any)
    }

    fn actions_with(&self, word: &str) -> impl Iterator<Item = &Action> {
        self.actions.iter().filter(move |(_, key)| key.contains(word)).map(|(action, _)| action)
    }

    fn projects_with(&self, word: &str) -> impl Iterator<Item = ProjectId> {
        self.projects.iter().filter(move |(_, key)| key.contains(word)).map(|(id, _)| *id)
    }

    fn requesters_with(&self, word: &str) -> impl Iterator<Item = MemberId> {
        self.requesters.iter().filter(move |(_, key)| key.contains(word)).map(|(id, _)| *id)
    }
}
