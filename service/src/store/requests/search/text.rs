//! Finds requests by text. Lists and the global search use the same rule: each word must occur in the reason, the
//! tickets, the artifact, the commit, a version, the target, the action or the requester's name.
//!
//! Databases compare letters differently, so the SQL condition only narrows down the rows, and [`TextQuery::matches`]
//! decides.

use super::conditions::containing;
use crate::store::entities::requests::{self, Column as C};
use governance::Action;
use governance::delivery::pipelines::Origin;
use governance::ids::{MemberId, ProjectId};
use governance::payloads::change_summary::{ChangeSummary, ReleaseImages};
use governance::request::Outcome;
use governance::support::names;
use governance::support::search_terms::{SearchTerms, contains_word};
use sea_orm::sea_query::{Expr, ExprTrait, Func};
use sea_orm::{ColumnTrait, Condition};
use std::collections::BTreeSet;

/// The number of words that the SQL condition checks. It uses the longest ones.
const MAX_WORDS_IN_SQL: usize = 4;

/// A word that occurs in more members' names than this is left out of the SQL, because it hardly narrows the search.
const MAX_REQUESTERS_IN_SQL: usize = 500;

/// A search text, with the actions and requesters that it could refer to.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TextQuery {
    pub terms: SearchTerms,
    /// The request number that the whole text or a word such as `#3` stands for, if any.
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
    /// Returns the words that match no action, requester or project, and so must occur in the reason or the target.
    pub(super) fn reason_or_target_words(&self) -> Vec<String> {
        let mut words = self.terms.words().to_vec();
        words.retain(|word| self.actions_with(word).next().is_none() && self.requesters_with(word).next().is_none());
        words.retain(|word| self.projects_with(word).next().is_none());
        words
    }

    pub(super) fn matches(&self, row: &requests::Model) -> bool {
        let [keywords, versions] = [&row.keywords, &row.versions].map(|text| text.as_deref().unwrap_or_default());
        let texts = names::search_key(&format!("{} {} {keywords} {versions}", row.target_name, row.reason));
        let has = |word: &String| {
            contains_word(&texts, word)
                || (self.number == Some(row.number) && word.trim_start_matches('#').parse() == Ok(row.number))
                || self.actions_with(word).any(|action| action.key() == row.action)
                || self.requesters_with(word).any(|requester| requester.0 == row.requester_id)
                || self.projects_with(word).any(|project| Some(project.0) == row.project_id)
        };
        self.terms.words().iter().all(has)
    }

    /// Builds a condition that holds for every row that [`Self::matches`] accepts, and for few others.
    pub(super) fn condition(&self) -> Condition {
        let all = self.terms.words().iter().take(MAX_WORDS_IN_SQL).filter_map(|word| self.condition_for(word));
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
        for column in [C::Reason, C::TargetName, C::Keywords, C::Versions] {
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

/// Returns the tickets, the artifact and the commit of a new request, for its `keywords` column.
pub(in crate::store) fn keywords(outcome: &Outcome) -> Option<String> {
    let options = &outcome.request.options;
    let commit = outcome.origin().and_then(Origin::deployed_commit);
    join_words(options.tickets.iter().chain(&options.artifact).map(String::as_str).chain(commit))
}

/// Returns the versions that a payload deploys, for the `versions` column.
pub(in crate::store) fn versions(summary: Option<&ChangeSummary>, images: &ReleaseImages) -> Option<String> {
    let changed = summary.and_then(ChangeSummary::version).map(|(_, new)| new);
    let of_images = BTreeSet::from_iter(images.0.iter().filter_map(|image| image.version.as_deref()));
    join_words(changed.into_iter().chain(of_images))
}

fn join_words<'a>(words: impl Iterator<Item = &'a str>) -> Option<String> {
    let text = Vec::from_iter(words).join(" ").replace('\0', "");
    (!text.is_empty()).then_some(text)
}
