//! The tokens of a statement. They give it a name, and show its dangers where it can't be parsed.

use std::ops::Range;

use super::super::model::ChangeAction;
use super::effect::Effect;
use super::tokens::{Dialect, Token, TokenKind, tokenize};
use governance::payloads::danger::{Danger, Dangers};

const MAX_NAME_WORDS: usize = 12;
const MAX_WORDS_BEFORE_CLAUSE: usize = 3;
const MAX_NAMED_CLAUSES: usize = 4;
/// The keyword of a definition is among its first tokens, after `CREATE OR REPLACE` or a `DEFINER`.
const MAX_TOKENS_BEFORE_KIND: usize = 9;

/// The words that start a statement, or end a block, in a script without semicolons.
const STARTS: &[&str] = &[
    "alter",
    "begin",
    "break",
    "close",
    "commit",
    "continue",
    "create",
    "deallocate",
    "declare",
    "delete",
    "deny",
    "drop",
    "else",
    "end",
    "exec",
    "execute",
    "fetch",
    "grant",
    "if",
    "insert",
    "merge",
    "open",
    "print",
    "raiserror",
    "backup",
    "bulk",
    "dbcc",
    "disable",
    "enable",
    "kill",
    "reconfigure",
    "restore",
    "shutdown",
    "waitfor",
    "return",
    "revoke",
    "rollback",
    "select",
    "set",
    "throw",
    "truncate",
    "update",
    "use",
    "while",
    "with",
];
/// The things that can be dropped without losing data.
const WITHOUT_DATA: &[&str] = &[
    "aggregate",
    "cast",
    "check",
    "constraint",
    "default",
    "domain",
    "event",
    "expression",
    "extension",
    "foreign",
    "fulltext",
    "function",
    "group",
    "identity",
    "index",
    "key",
    "login",
    "materialized",
    "member",
    "not",
    "operator",
    "policy",
    "primary",
    "proc",
    "procedure",
    "publication",
    "role",
    "routine",
    "rule",
    "statistics",
    "synonym",
    "temporary",
    "trigger",
    "type",
    "user",
    "view",
];

/// The tokens of a statement, without comments.
#[derive(Clone, Copy)]
pub(super) struct Statement<'t, 'a>(pub &'t [Token<'a>]);

impl Statement<'_, '_> {
    pub fn is_at(self, index: Option<usize>, words: &[&str]) -> bool {
        index.and_then(|index| self.0.get(index)).is_some_and(|token| token.is(words))
    }

    pub fn starts_statement(self) -> bool {
        self.is_at(Some(0), STARTS)
    }

    /// Whether one of these tokens could start a statement of its own.
    pub fn has_start_in(self, range: Range<usize>) -> bool {
        self.0.iter().take(range.end).skip(range.start).any(|token| token.is(STARTS) && !token.is(&["with", "if"]))
    }

    /// Whether this is a single statement that the parser's grammar lacks, and whose keywords show all that it does.
    pub fn is_plain(self) -> bool {
        let is = |first: &[&str], second: &[&str]| self.is_at(Some(0), first) && self.is_at(Some(1), second);
        let is_listed = self.is_at(Some(0), &["reindex"])
            || is(&["alter"], &["sequence"])
            || is(&["create"], &["statistics"])
            || is(&["create", "alter"], &["user", "role", "login"]);
        is_listed && !self.has_start_in(1..self.0.len())
    }

    /// Returns the tokens up to the next that most likely starts another statement. It's at least one.
    pub fn first(self) -> Self {
        let mut depth = 0_usize;
        let starts_next = |index: &usize| {
            let index = *index;
            let (token, previous) = (&self.0[index], &self.0[index - 1]);
            depth = (depth + usize::from(previous.is(&["("]))).saturating_sub(usize::from(previous.is(&[")"])));
            let is_clause = token.is(&["alter", "drop"])
                && self.is_at(Some(0), &["alter"])
                && !self.is_at(Some(index + 1), &["table"])
                || token.is(&["set", "with", "select", "else", "end", "if"])
                || previous.is(&[",", "on", "or", "grant", "revoke", "deny", "after", "before", "for", "of"]);
            depth == 0 && (previous.is(&["loop"]) || previous.line < token.line && token.is(STARTS) && !is_clause)
        };
        Self(&self.0[..(1..self.0.len()).find(starts_next).unwrap_or(self.0.len())])
    }

    /// If this defines a function, a procedure or a trigger with a body, returns its name and the length of its header.
    /// A body in quotes is part of the header.
    pub fn definition(self) -> Option<(String, usize)> {
        let is_kind = |token: &Token<'_>| token.is(&["function", "procedure", "proc", "trigger"]);
        let kind = self.0.iter().take(MAX_TOKENS_BEFORE_KIND).position(is_kind)?;
        let has_prefix = kind == 1
            || self.is_at(Some(1), &["or", "definer", "temp", "temporary"])
                && (kind <= 3 || !self.is_at(Some(1), &["or"]));
        if !self.is_at(Some(0), &["create", "alter"]) || !has_prefix {
            return None;
        }
        let name = (kind + 1..self.0.len())
            .find(|index| !self.is_at(Some(*index), &["."]) && !self.is_at(Some(index + 1), &["."]))?;
        let mut depth = 0_usize;
        for (index, token) in self.0.iter().enumerate().skip(name) {
            depth = (depth + usize::from(token.is(&["("]))).saturating_sub(usize::from(token.is(&[")"])));
            let is_quoted =
                self.0.get(index + 1).is_some_and(|next| matches!(next.kind, TokenKind::Body | TokenKind::String));
            let is_as = token.is(&["as"]) && !self.is_at(Some(index - 1), &["execute", "exec", "table", "old", "new"]);
            let header = match depth {
                0 if is_as && is_quoted => self.0.len(),
                0 if is_as => index + 1,
                0 if token.is(&["begin", "return"]) => index,
                0 if token.is(&["row"])
                    && self.is_at(Some(index + 1), &["set", "insert", "update", "delete", "call"]) =>
                {
                    index + 1
                }
                _ => continue,
            };
            return Some((self.0[name].content().0.to_lowercase(), header));
        }
        None
    }

    /// Returns what the keywords alone show.
    pub fn visible_effect(self) -> Effect {
        let dangers = (0..self.0.len()).fold(Dangers::NONE, |all, index| all | self.dangers_at(index));
        let action = match self.0.first() {
            Some(first) if first.is(&["create"]) => Some(ChangeAction::Create),
            Some(first) if first.is(&["alter", "drop", "insert", "update", "merge"]) => Some(ChangeAction::Update),
            _ => None,
        };
        Effect { action, dangers, ..Effect::default() }
    }

    /// Returns the visible dangers of the strings, which a statement such as `EXECUTE` runs.
    pub fn dangers_in_strings(self) -> Dangers {
        let mut tokens = Vec::new();
        for string in self.0.iter().filter(|token| matches!(token.kind, TokenKind::String | TokenKind::Body)) {
            let code = string.content().0;
            let _ = tokenize(&code[..code.floor_char_boundary(8 * 1024)], Dialect::SqlServer, |token| {
                tokens.extend(Some(token).filter(|token| token.kind != TokenKind::Comment));
            });
        }
        Statement(&tokens).visible_effect().dangers
    }

    /// Whether a later keyword looks like the start of a statement that loses data.
    pub fn has_inner_loss(self) -> bool {
        let is_clause = |index: usize| {
            self.is_at(Some(0), &["alter"])
                && self.is_at(Some(index), &["drop"])
                && !self.is_at(Some(index + 1), &["table", "schema", "database"])
        };
        (1..self.0.len()).any(|index| self.dangers_at(index).contains(Danger::Destroy) && !is_clause(index))
    }

    /// Returns the dangers of the clause that starts at `index`.
    fn dangers_at(self, index: usize) -> Dangers {
        let token = &self.0[index];
        if token.kind != TokenKind::Word {
            return Dangers::NONE;
        }
        let follows = |words: &[&str]| self.is_at(index.checked_sub(1), words);
        let precedes = |words: &[&str]| self.is_at(Some(index + 1), words);
        // These name an event, a privilege or a column, as in `ON DELETE CASCADE`.
        let is_mention = self.is_at(Some(0), &["grant", "revoke", "deny"])
            || follows(&["on", "before", "after", "or", "of", "for", "commit", ".", "as"])
                && !precedes(&["table", "from", "database", "schema"])
            || precedes(&[",", ")", "=", ".", "on", "or", "as"]);
        let names_temporary = self.0.iter().skip(index + 1).take(4).any(|next| next.text.starts_with('#'));
        let lacks_where = || !self.0.iter().any(|token| token.is(&["where"]));
        let loses_data = token.is(&["drop"]) && index + 1 < self.0.len() && !precedes(WITHOUT_DATA)
            || token.is(&["truncate", "delete"]) && !precedes(&["("])
            || token.is(&["update"]) && index == 0 && !precedes(&["statistics"]) && lacks_where()
            || token.is(&["replace"]) && precedes(&["table", "database", "schema"]);
        let is_account = |offset: usize| {
            self.is_at(Some(index + offset), &["role", "user", "login", "policy", "group", "authorization"])
        };
        let is_clause = index > 0 && self.is_at(Some(0), &["alter"]) && self.is_at(Some(1), &["table"]);
        let changes_access = token.is(&["grant", "revoke", "deny", "reassign"])
            && (index == 0 || !follows(&["(", ",", "."]) && !precedes(&[",", ")", "="]))
            || token.is(&["create", "alter", "drop"])
                && (is_account(1) || precedes(&["server"]) && is_account(2))
                && !is_clause
                && !self.only_sets_password()
            || token.is(&["sp_addrolemember", "sp_addsrvrolemember", "sp_changedbowner"])
            || token.is(&["owner"]) && precedes(&["to"]) && !follows(&["column", "rename"])
            || token.is(&["security"]) && precedes(&["definer"])
            || token.is(&["disable", "force"]) && precedes(&["row"]);
        Dangers::when(loses_data && !is_mention && !names_temporary, Danger::Destroy)
            | Dangers::when(changes_access, Danger::Privilege)
    }

    /// Whether the statement is `ALTER ROLE name [WITH] PASSWORD '…'`.
    fn only_sets_password(self) -> bool {
        let is_password = |token: &Token<'_>| {
            token.kind == TokenKind::String
                || token.is(&["with", "encrypted", "password", "identified", "by", "=", "@"])
        };
        self.is_at(Some(0), &["alter"]) && self.0.len() < 12 && self.0.iter().skip(3).all(is_password)
    }

    /// Returns the start of the statement and of its dangerous clauses, without any value:
    /// "ALTER TABLE users ADD … DROP COLUMN email".
    pub fn name(self, dangers: Dangers) -> String {
        let clauses =
            (1..self.0.len()).filter(|index| !dangers.is_empty() && !(self.dangers_at(*index) & dangers).is_empty());
        let (mut name, mut end) = (String::new(), 0);
        let starts: Vec<usize> = std::iter::once(0).chain(clauses.take(MAX_NAMED_CLAUSES)).collect();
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
    fn append_words(self, start: usize, max_words: usize, name: &mut String) -> usize {
        let mut words = 0;
        for (index, token) in self.0.iter().enumerate().skip(start) {
            let is_name = matches!(token.kind, TokenKind::Word | TokenKind::QuotedName) || token.is(&[".", ",", "*"]);
            let follows = |words: &[&str]| index > start && self.is_at(Some(index - 1), words);
            let is_value = follows(&["set", "values", "where", "as", "password", "identified", "is"])
                || follows(&["select"]) && !self.is_at(Some(0), &["grant", "revoke", "deny"])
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
