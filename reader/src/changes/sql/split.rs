//! Splits a script into the pieces that are parsed one at a time, which bounds the parser's memory.

use std::borrow::Cow;

use super::tokens::{Token, TokenKind};

/// A longer piece is cut where that is safe: between the rows of an `INSERT`, or before a line that starts a statement.
const LONG_PIECE_TOKENS: usize = 1_000;
/// A piece that can't be cut by then isn't parsed. This limits its memory to about 40 MB.
const MAX_PIECE_TOKENS: usize = 50_000;

/// The reason why a piece ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum End {
    Statement,
    /// At `GO`, which also ends the body of a procedure.
    Batch,
    /// The next piece repeats the start of this `INSERT`, with further rows.
    Rows,
    TooLong,
}

#[derive(Default)]
pub(super) struct Splitter<'a> {
    tokens: Vec<Token<'a>>,
    depth: usize,
    /// The number of tokens up to the `VALUES` of an `INSERT`.
    header: Option<usize>,
}

impl<'a> Splitter<'a> {
    /// Takes the next token of `text` that isn't a comment, and calls `read` with each complete piece.
    pub fn push(&mut self, token: Token<'a>, text: &str, read: &mut impl FnMut(&[Token<'a>], End)) {
        if token.is(&[";"]) {
            return self.finish(End::Statement, read);
        } else if token.is(&["go"]) && is_alone_on_line(&token, text) {
            return self.finish(End::Batch, read);
        }
        let is_long = self.depth == 0 && self.tokens.len() > LONG_PIECE_TOKENS;
        let starts_line = self.tokens.last().is_some_and(|last| last.line < token.line);
        let starts_with = |words: &[&str]| self.tokens.first().is_some_and(|first| first.is(words));
        match self.header {
            Some(header) if is_long && token.is(&[","]) => {
                read(&self.tokens, End::Rows);
                return self.tokens.truncate(header);
            }
            Some(_) if self.depth == 0 && !token.is(&[",", "("]) => self.header = None,
            None if self.depth == 0 && token.is(&["values"]) && starts_with(&["insert", "replace"]) => {
                self.header = Some(self.tokens.len() + 1).filter(|header| *header < LONG_PIECE_TOKENS / 2);
            }
            _ => {}
        }
        let starts_statement = token.is(&["insert", "update", "create", "alter", "exec", "print", "if", "declare"]);
        let continues = starts_with(&["with", "merge"]) || starts_with(&["alter"]) && token.is(&["alter"]);
        if is_long && starts_line && starts_statement && !continues {
            self.finish(End::Statement, read);
        } else if self.tokens.len() >= MAX_PIECE_TOKENS {
            self.finish(End::TooLong, read);
        }
        self.depth = (self.depth + usize::from(token.is(&["("]))).saturating_sub(usize::from(token.is(&[")"])));
        self.tokens.push(token);
    }

    pub fn finish(&mut self, end: End, read: &mut impl FnMut(&[Token<'a>], End)) {
        read(skip_psql_settings(&self.tokens), end);
        self.tokens.clear();
        (self.depth, self.header) = (0, None);
    }
}

fn is_alone_on_line(token: &Token<'_>, text: &str) -> bool {
    let before = text[..token.start].trim_end_matches([' ', '\t', '\u{feff}']);
    let after = text[token.span().end..].trim_start_matches([' ', '\t', ';']);
    (before.is_empty() || before.ends_with(['\n', '\r']))
        && (after.is_empty() || after.starts_with(['\n', '\r']) || after.starts_with("--"))
}

/// Skips lines such as `\set ON_ERROR_STOP on` before a statement. They end without a semicolon.
fn skip_psql_settings<'t, 'a>(mut tokens: &'t [Token<'a>]) -> &'t [Token<'a>] {
    while let [backslash, command, rest @ ..] = tokens
        && backslash.is(&["\\"])
        && command.is(&["set", "echo", "timing", "pset", "restrict", "unrestrict"])
    {
        let (arguments, after) = rest.split_at(rest.partition_point(|token| token.line == backslash.line));
        // These start a shell command, or further commands on the same line.
        if arguments.iter().any(|token| token.kind != TokenKind::Word && token.text.contains(['`', '\\'])) {
            break;
        }
        tokens = after;
    }
    tokens
}

/// Removes the `DELIMITER` lines of MySQL's client, and writes a semicolon for each such delimiter. Keeps all offsets.
pub(super) fn with_semicolons(text: &str) -> Cow<'_, str> {
    fn new_delimiter(line: &str) -> Option<&str> {
        let (command, delimiter) = line.trim().split_once(' ')?;
        let is_plain = delimiter.trim().bytes().all(|byte| b"$/;|".contains(&byte));
        (command.eq_ignore_ascii_case("delimiter") && is_plain).then(|| delimiter.trim())
    }
    if !text.lines().any(|line| new_delimiter(line).is_some()) {
        return text.into();
    }
    let (mut delimiter, mut plain) = (";", String::with_capacity(text.len()));
    for line in text.split_inclusive('\n') {
        let (content, end) = line.split_at(line.trim_end().len());
        let kept = match new_delimiter(line) {
            Some(new) => {
                delimiter = new;
                ""
            }
            None => content.strip_suffix(delimiter).unwrap_or(content),
        };
        plain.extend([kept, &";".repeat(content.len() - kept.len()), end]);
    }
    plain.into()
}
