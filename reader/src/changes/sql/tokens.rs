//! Splits SQL into words, strings and symbols with their byte ranges.

use std::ops::Range;

use sqlparser::dialect::{MsSqlDialect, MySqlDialect, PostgreSqlDialect, SQLiteDialect};
use sqlparser::tokenizer::{Location, Token as ParsedToken, Tokenizer, Whitespace};

use super::super::harmless::is_listed;

/// The tokenizer needs about 100 bytes for each token, so it gets a chunk of whole lines at a time.
const CHUNK_BYTES: usize = 16 * 1024;
/// Limits the length of a line, a string or a comment.
const MAX_CHUNK_BYTES: usize = 1024 * 1024;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Dialect {
    PostgreSql,
    MySql,
    SqlServer,
    Sqlite,
}

impl Dialect {
    pub fn grammar(self) -> &'static dyn sqlparser::dialect::Dialect {
        match self {
            Self::PostgreSql => &PostgreSqlDialect {},
            Self::MySql => &MySqlDialect {},
            Self::SqlServer => &MsSqlDialect {},
            Self::Sqlite => &SQLiteDialect {},
        }
    }

    /// Whether this dialect could find other comments or strings in the text than PostgreSQL does.
    pub fn splits_differently(self, text: &str) -> bool {
        let has_tight_comment = || text.split("--").skip(1).any(|rest| rest.starts_with(|next: char| next > '-'));
        match self {
            Self::PostgreSql | Self::Sqlite => false,
            Self::MySql => text.contains(['`', '#', '\\', '$']) || text.contains("/*") || has_tight_comment(),
            Self::SqlServer => text.contains(['[', '\\']),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TokenKind {
    /// A keyword or an unquoted name.
    Word,
    QuotedName,
    String,
    /// A string in `$$`, which usually holds the statements of a function.
    Body,
    /// A comment, or the rows after `COPY`.
    Comment,
    Number,
    Symbol,
}

#[derive(Clone, Debug)]
pub(super) struct Token<'a> {
    pub kind: TokenKind,
    pub text: &'a str,
    pub start: usize,
    pub line: usize,
    pub parsed: ParsedToken,
}

impl<'a> Token<'a> {
    pub fn span(&self) -> Range<usize> {
        self.start..self.start + self.text.len()
    }

    /// Returns the text of a string or a name without its quotes, and the offset at which that starts.
    pub fn content(&self) -> (&'a str, usize) {
        let (start, end) = match self.kind {
            TokenKind::Body => [self.text.get(1..).and_then(|rest| rest.find('$')).map_or(0, |at| at + 2); 2].into(),
            TokenKind::String => (self.text.find(['\'', '"']).map_or(0, |at| at + 1), 1),
            TokenKind::QuotedName => (1, 1),
            _ => (0, 0),
        };
        (self.text.get(start..self.text.len().saturating_sub(end)).unwrap_or_default(), self.start + start)
    }

    /// Whether the token is one of these keywords or symbols, in any case.
    pub fn is(&self, words: &[&str]) -> bool {
        matches!(self.kind, TokenKind::Word | TokenKind::Symbol) && is_listed(words, self.text)
    }
}

/// Calls `visit` with each token. On an error, returns the line from which the text is unreadable.
pub(super) fn tokenize<'a>(text: &'a str, dialect: Dialect, mut visit: impl FnMut(Token<'a>)) -> Result<(), usize> {
    let (mut start, mut lines_above, mut size) = (0, 0, CHUNK_BYTES);
    let mut parsed = Vec::new();
    while start < text.len() {
        let from = text.ceil_char_boundary(start + size);
        let end = text[from..].find('\n').map_or(text.len(), |at| from + at + 1);
        let chunk = &text[start..end];
        if chunk.len() > 2 * MAX_CHUNK_BYTES {
            return Err(lines_above + 1);
        }
        parsed.clear();
        let result =
            Tokenizer::new(dialect.grammar(), chunk).with_unescape(false).tokenize_with_location_into_buf(&mut parsed);
        // Rows after `COPY` aren't tokens, so a chunk can't end between the statement and the end of its rows.
        let is_cut = result.is_err()
            || parsed.iter().any(|token| matches!(token.token, ParsedToken::CopyData { terminated: false, .. }));
        if is_cut && end < text.len() && size < MAX_CHUNK_BYTES {
            size *= 2;
            continue;
        }
        let mut cursor = Cursor { text: chunk, offset: 0, location: Location::new(1, 1) };
        let mut line = lines_above + 1;
        for token in parsed.drain(..) {
            let Some(kind) = kind_of(&token.token) else { continue };
            let range = cursor.advance(token.span.start)..cursor.advance(token.span.end);
            line = lines_above + token.span.start.line as usize;
            // The library reports the tokens of `/*! … */` too far left, and the semicolon of `COPY` after its rows.
            let text = match &token.token {
                ParsedToken::SemiColon => ";",
                ParsedToken::Word(word) if kind == TokenKind::Word && word.value != chunk[range.clone()] => {
                    return Err(line);
                }
                _ => &chunk[range.clone()],
            };
            visit(Token { kind, text, start: start + range.start, line, parsed: token.token });
        }
        if is_cut {
            return Err(line);
        }
        (start, lines_above, size) = (end, lines_above + chunk.matches('\n').count(), CHUNK_BYTES);
    }
    Ok(())
}

fn kind_of(token: &ParsedToken) -> Option<TokenKind> {
    Some(match token {
        ParsedToken::Whitespace(Whitespace::SingleLineComment { .. } | Whitespace::MultiLineComment(_))
        | ParsedToken::CopyData { .. } => TokenKind::Comment,
        ParsedToken::Whitespace(_) => return None,
        ParsedToken::Word(word) if word.quote_style.is_none() => TokenKind::Word,
        ParsedToken::Word(_) => TokenKind::QuotedName,
        ParsedToken::Number(..) => TokenKind::Number,
        ParsedToken::DollarQuotedString(_) => TokenKind::Body,
        ParsedToken::SingleQuotedString(_)
        | ParsedToken::DoubleQuotedString(_)
        | ParsedToken::NationalStringLiteral(_)
        | ParsedToken::EscapedStringLiteral(_)
        | ParsedToken::UnicodeStringLiteral(_)
        | ParsedToken::SingleQuotedByteStringLiteral(_)
        | ParsedToken::HexStringLiteral(_) => TokenKind::String,
        _ => TokenKind::Symbol,
    })
}

/// Converts lines and columns to byte offsets. It only moves forward, which keeps that linear.
struct Cursor<'a> {
    text: &'a str,
    offset: usize,
    location: Location,
}

impl Cursor<'_> {
    fn advance(&mut self, to: Location) -> usize {
        while self.location < to
            && let Some(character) = self.text[self.offset..].chars().next()
        {
            self.offset += character.len_utf8();
            let Location { line, column } = self.location;
            self.location =
                if character == '\n' { Location::new(line + 1, 1) } else { Location::new(line, column + 1) };
        }
        self.offset
    }
}
