//! Replaces common clauses that the parser's grammar lacks by ones that are just as dangerous or harmless.

use super::statement::Statement;
use super::tokens::{Dialect, Token, TokenKind};

/// The value of a `DEFAULT … FOR` has at most this many tokens.
const MAX_DEFAULT_TOKENS: usize = 24;

/// The words that `IF EXISTS` or `IF NOT EXISTS` can follow.
#[rustfmt::skip]
const OBJECT_KINDS: &[&str] = &[
    "add", "change", "column", "concurrently", "constraint", "database", "domain", "extension", "function", "index", "key", "modify",
    "partition", "policy", "procedure", "role", "schema", "sequence", "table", "trigger", "type", "user", "value", "view",
];

/// The number of tokens to leave out, and the words to put in their place. With no tokens, the words are inserted.
type Respelling = (usize, &'static [&'static str]);

pub(super) struct Speller {
    dialect: Dialect,
    depth: usize,
    /// Whether the tokens follow the `ADD` of an `ALTER TABLE`.
    is_adding: bool,
}

impl Speller {
    pub const fn new(dialect: Dialect) -> Self {
        Self { dialect, depth: 0, is_adding: false }
    }

    /// Must be called for each token in turn, but for those that are left out.
    pub fn respell(&mut self, tokens: &[Token<'_>], index: usize) -> Option<Respelling> {
        let (rest, previous) = (Statement(&tokens[index..]), index.checked_sub(1));
        let is = |offset: usize, words: &[&str]| rest.is_at(Some(offset), words);
        let follows = |words: &[&str]| Statement(tokens).is_at(previous, words);
        // The grammar has `IF EXISTS` only for some statements. With a parenthesis, it starts a condition.
        if is(0, &["if"]) && follows(OBJECT_KINDS) {
            let length = if is(1, &["not"]) { 3 } else { 2 };
            if is(length - 1, &["exists"]) && !is(length, &["("]) {
                return Some((length, &[]));
            }
        }
        match self.dialect {
            Dialect::PostgreSql if is(0, &["concurrently"]) && follows(&["index"]) => return Some((1, &[])),
            Dialect::PostgreSql if is(0, &["strict"]) && follows(&["into"]) => return Some((1, &[])),
            Dialect::PostgreSql if is(0, &["with"]) && is(1, &["no"]) && is(2, &["data"]) => return Some((3, &[])),
            Dialect::PostgreSql
                if is(0, &["expression", "identity"])
                    && follows(&["drop"])
                    && Statement(tokens).is_at(index.checked_sub(3), &["alter", "column"]) =>
            {
                return Some((if is(1, &["if"]) { 3 } else { 1 }, &["DEFAULT"]));
            }
            Dialect::SqlServer => {}
            _ => return None,
        }
        let adds_another = self.is_adding && self.depth == 0 && follows(&[","]);
        self.depth = (self.depth + usize::from(is(0, &["("]))).saturating_sub(usize::from(is(0, &[")"])));
        self.is_adding = is(0, &["add"]) || self.is_adding && (self.depth > 0 || !rest.starts_statement());
        Some(match () {
            () if adds_another => (0, &["ADD"]),
            () if rest.0[0].kind != TokenKind::Word => return None,
            () if is(0, &["clustered", "nonclustered"]) => (1, &[]),
            () if is(0, &["with"]) && is(1, &["check", "nocheck"]) && is(2, &["add", "check"]) => (2, &[]),
            () if is(0, &["with"]) && is(1, &["("]) && is(3, &["="]) => {
                let end = rest.0.iter().skip(2).position(|token| token.is(&["(", ")"]))? + 2;
                (is(end, &[")"]).then_some(end + 1)?, &[])
            }
            () if is(0, &["on", "textimage_on"]) && rest.0.get(1)?.text == "[PRIMARY]" => (2, &[]),
            () if is(0, &["foreign"]) && is(1, &["key"]) && is(2, &["references"]) => (2, &[]),
            () if is(0, &["check", "nocheck"]) && is(1, &["constraint"]) => (1, &["VALIDATE"]),
            () if is(0, &["alter"]) && is(1, &["column"]) && !is(3, &["set", "drop", "add", "type"]) => {
                (1, &["MODIFY"])
            }
            () if is(0, &["add"]) && (is(1, &["default"]) || is(1, &["constraint"]) && is(3, &["default"])) => {
                let ends = |at: &usize| is(*at, &["for"]) || Statement(&rest.0[*at..]).starts_statement();
                let end = (1..rest.0.len().min(MAX_DEFAULT_TOKENS)).find(ends)?;
                let is_balanced = rest.0[..end].iter().filter(|token| token.is(&["(", ")"])).count() % 2 == 0;
                ((is(end, &["for"]) && is_balanced).then_some(end + 1)?, &["VALIDATE", "CONSTRAINT"])
            }
            () if is(0, &["type"]) && follows(&["create"]) && [2, 4].into_iter().any(|at| is(at + 1, &["table"])) => {
                (1, &["TABLE"])
            }
            () if is(0, &["as"]) && is(1, &["table"]) && is(2, &["("]) => (2, &[]),
            () => return None,
        })
    }
}
