//! Finds the action, dangers and secrets of one SQL statement. Keywords count anywhere in it, so that a `DELETE` in a
//! `WITH` clause or after a missing semicolon is found too.

use std::ops::Range;

use super::super::model::ChangeAction;
use super::super::secrets::{find_inline, is_secret_name};
use super::tokens::{Token, TokenKind};
use crate::danger::{Danger, Dangers};

/// The first words of statements that are also shell commands.
pub(super) const SHELL_WORDS: &[&str] = &["set", "do", "exec", "call", "copy", "reset", "start", "truncate"];
const MAX_NAME_WORDS: usize = 12;
const MAX_WORDS_BEFORE_CLAUSE: usize = 3;
const MAX_NAMED_CLAUSES: usize = 4;

/// Returns `None` for an unknown statement, and `Some(None)` for one that only controls the session.
pub(super) fn action_of(first: &Token<'_>) -> Option<Option<ChangeAction>> {
    let changes = [
        "alter", "insert", "update", "delete", "merge", "replace", "upsert", "copy", "grant", "revoke", "deny",
        "reassign", "rename", "comment", "refresh", "reindex", "vacuum", "cluster", "with", "do", "call", "exec",
        "execute",
    ];
    let session = [
        "begin",
        "start",
        "commit",
        "end",
        "rollback",
        "savepoint",
        "release",
        "set",
        "reset",
        "use",
        "lock",
        "unlock",
        "pragma",
    ];
    match first {
        _ if first.is(&["drop", "truncate"]) => Some(Some(ChangeAction::Destroy)),
        _ if first.is(&["create"]) => Some(Some(ChangeAction::Create)),
        _ if first.is(&changes) => Some(Some(ChangeAction::Update)),
        _ if first.is(&["select", "show", "explain", "analyze"]) => Some(Some(ChangeAction::Other)),
        _ => first.is(&session).then_some(None),
    }
}

#[derive(Default)]
pub(super) struct StatementDangers {
    pub dangers: Dangers,
    /// Whether a `DELETE` or an `UPDATE` affects all rows.
    pub lacks_where: bool,
    /// The sorted positions of the keywords that start a dangerous clause.
    pub clauses: Vec<usize>,
}

/// The tokens of a statement, without comments.
pub(super) struct Statement<'t, 'a>(pub &'t [Token<'a>]);

impl Statement<'_, '_> {
    fn is_at(&self, index: Option<usize>, words: &[&str]) -> bool {
        index.and_then(|index| self.0.get(index)).is_some_and(|token| token.is(words))
    }

    /// Whether the statement runs code that can build further statements.
    pub fn runs_code(&self) -> bool {
        let runs = |(index, token): (usize, &Token<'_>)| {
            // Triggers and grants only name a function.
            let is_named = self.is_at(Some(index + 1), &["function", "procedure", "on", ",", ")"]);
            token.is(&["exec", "execute", "call"])
                && !is_named
                && !self.is_at(Some(0), &["create", "alter", "update", "select"])
                || token.is(&["\\"])
                || token.is(&["program"]) && self.is_at(Some(0), &["copy"])
        };
        self.is_at(Some(0), &["do"]) || self.0.iter().enumerate().any(runs)
    }

    /// Whether the statement has a function body in single quotes, which isn't read.
    pub fn has_quoted_body(&self) -> bool {
        self.0.windows(2).any(|pair| pair[0].is(&["as"]) && pair[1].kind == TokenKind::String)
    }

    pub fn dangers(&self) -> StatementDangers {
        let is_grant = self.is_at(Some(0), &["grant", "revoke", "deny"]);
        let (mut found, mut unlimited) = (StatementDangers::default(), Vec::new());
        // For each open parenthesis, the position of a `DELETE` or an `UPDATE` that still waits for its `WHERE`.
        let mut waiting: Vec<Option<usize>> = vec![None];
        for (index, token) in self.0.iter().enumerate() {
            let follows = |words: &[&str]| self.is_at(index.checked_sub(1), words);
            let precedes = |words: &[&str]| self.is_at(Some(index + 1), words);
            // These name an event or a privilege, as in `ON DELETE CASCADE`.
            let is_mention = is_grant
                || follows(&[
                    "on", "before", "after", "or", "of", "for", "key", "commit", "grant", "revoke", ".", "as",
                ])
                || follows(&["do"]) && precedes(&["set"])
                || precedes(&[",", ")", "(", "=", "."]);
            if token.is(&["("]) {
                waiting.push(None);
            } else if token.is(&[")"]) && waiting.len() > 1 {
                unlimited.extend(waiting.pop().flatten());
            } else if let Some(is_waiting) = waiting.last_mut() {
                if token.is(&["where"]) && !self.is_always_true(index + 1) {
                    *is_waiting = None;
                } else if token.is(&["delete", "update", "select", "create", "alter", "insert"]) && !is_mention {
                    unlimited.extend(*is_waiting);
                    // The condition of a `MERGE` is in its `ON` clause, except for the rows that its source lacks.
                    let is_matched = self.is_at(Some(0), &["merge"]) && !self.is_at(index.checked_sub(2), &["source"]);
                    *is_waiting = (token.is(&["delete", "update"]) && !is_matched).then_some(index);
                }
            }
            let drops_property = precedes(&["not", "default"])
                || precedes(&["identity", "expression"]) && self.is_at(index.checked_sub(2), &["alter", "column"]);
            let loses_data = token.is(&["drop"]) && !drops_property
                || token.is(&["truncate"])
                || token.is(&["table", "database", "schema"]) && follows(&["replace"]);
            let is_mention = is_mention && !(token.is(&["drop"]) && precedes(&["("]));
            let changes_access = token.is(&["grant", "revoke", "deny", "reassign"]) && !precedes(&[",", ")", "="])
                || token.is(&["role", "user", "login", "policy", "group"])
                    && follows(&["create", "alter", "drop"])
                    && !self.only_sets_password(index)
                    && !self.is_at(Some(1), &["table"])
                || token.is(&["to"]) && follows(&["owner"])
                || token.is(&["definer"]) && follows(&["security"])
                || token.is(&["row"]) && follows(&["disable", "force"]);
            let dangers = Dangers::when(loses_data && !is_mention, Danger::Destroy)
                | Dangers::when(changes_access, Danger::Privilege);
            found.dangers |= dangers;
            found
                .clauses
                .extend((!dangers.is_empty()).then(|| index - usize::from(token.is(&["to", "definer", "row"]))));
        }
        unlimited.extend(waiting.into_iter().flatten());
        found.lacks_where = !unlimited.is_empty();
        found.dangers |= Dangers::when(found.lacks_where, Danger::Destroy);
        found.clauses.append(&mut unlimited);
        found.clauses.sort_unstable();
        found
    }

    /// Whether the condition at `start` is just `true`, `1` or `1 = 1`.
    fn is_always_true(&self, start: usize) -> bool {
        let rest = &self.0[start + usize::from(self.is_at(Some(start), &["("]))..];
        let length = match rest {
            [left, equals, right, ..] if equals.is(&["="]) && left.text == right.text => 3,
            [only, ..] if only.is(&["true"]) || only.text == "1" => 1,
            _ => return false,
        };
        rest.get(length).is_none_or(|next| next.is(&[")", "returning", "or", "limit", "order"]))
    }

    /// Whether the statement is `ALTER ROLE name [WITH] PASSWORD '…'`, with `ROLE` at `index`.
    fn only_sets_password(&self, index: usize) -> bool {
        let is_password = |token: &Token<'_>| {
            token.kind == TokenKind::String
                || token.is(&["with", "encrypted", "password", "identified", "by", "=", "@"])
        };
        index == 1 && self.is_at(Some(0), &["alter"]) && self.0.iter().skip(3).all(is_password)
    }

    /// Appends the ranges of passwords, and returns whether there is one. Keywords are never hidden.
    pub fn find_secrets(&self, found: &mut Vec<Range<usize>>) -> bool {
        let known = found.len();
        let condition = self.0.iter().position(|token| token.is(&["where"])).unwrap_or(self.0.len());
        for (index, token) in self.0.iter().enumerate() {
            let before = |distance: usize| index.checked_sub(distance);
            let name = before(2).map(|index| self.0[index].text.trim_matches(['"', '`']));
            // In a condition, a key usually selects the row, and the approver must see which.
            let name = name.filter(|name| index < condition || !name.to_ascii_lowercase().ends_with("key"));
            let is_password = self.is_at(before(1), &["password", "secret"])
                || self.is_at(before(1), &["by", "as"])
                    && (2..=4).any(|distance| self.is_at(before(distance), &["identified"]))
                || self.is_at(before(1), &["("]) && self.is_at(before(2), &["password", "crypt"])
                || self.is_at(before(1), &["="])
                    && (name.is_some_and(is_secret_name) || self.is_at(Some(1), &["password"]));
            // Only statements about accounts have passwords that aren't in single quotes.
            let is_quoted_password = self.is_at(Some(1), &["role", "user", "login"])
                && (matches!(token.kind, TokenKind::QuotedName | TokenKind::Body)
                    || token.kind == TokenKind::Word
                        && self.is_at(before(1), &["by"])
                        && !token.is(&["random", "password", "values"]));
            if is_password
                && (token.kind == TokenKind::String || is_quoted_password)
                && token.text.len() > 2
                && !token.text.contains('\n')
            {
                found.push(token.span());
            } else if token.kind == TokenKind::String {
                find_inline(token.text, token.start, found);
            }
        }
        found.len() > known
    }

    /// Returns the start of the statement and of its dangerous clauses, without any value:
    /// "ALTER TABLE users ADD … DROP COLUMN email".
    pub fn name(&self, clauses: &[usize]) -> String {
        let (mut name, mut end) = (String::new(), 0);
        let starts: Vec<usize> = std::iter::once(0).chain(clauses.iter().copied().take(MAX_NAMED_CLAUSES)).collect();
        for start in starts.iter().copied() {
            if start < end {
                continue;
            }
            name.push_str(if start > end { " …" } else { "" });
            // Keep the words before a dangerous clause short, so that the clause isn't cut off.
            let has_later_clause = starts.iter().any(|later| *later > start + MAX_WORDS_BEFORE_CLAUSE);
            end = self.append_words(
                start,
                if has_later_clause { MAX_WORDS_BEFORE_CLAUSE } else { MAX_NAME_WORDS },
                &mut name,
            );
        }
        if end < self.0.len() { format!("{name} …") } else { name }
    }

    /// Appends the keywords and names from `start` up to the first value. Returns the position after them.
    fn append_words(&self, start: usize, max_words: usize, name: &mut String) -> usize {
        let mut words = 0;
        for (index, token) in self.0.iter().enumerate().skip(start) {
            let is_name = matches!(token.kind, TokenKind::Word | TokenKind::QuotedName) || token.is(&[".", ",", "*"]);
            let follows = |words: &[&str]| index > start && self.is_at(Some(index - 1), words);
            let is_value = follows(&["set", "values", "where", "as", "select", "password", "identified", "is"])
                || follows(&["default"]) && !token.is(&["privileges"]);
            let is_attached = name.is_empty() || name.ends_with('.') || token.is(&[".", ","]);
            words += usize::from(!is_attached || name.is_empty());
            if !is_name || is_value || words > max_words || index - start > 4 * max_words {
                return index;
            }
            name.extend([if is_attached { "" } else { " " }, token.text]);
        }
        self.0.len()
    }
}
