//! Reads SQL, statement by statement.

mod statement;
mod tokens;

use std::collections::BTreeSet;

use sqlparser::dialect::{Dialect, MySqlDialect, PostgreSqlDialect};

use super::model::{ChangeAction, ObjectChange, PayloadChanges, PayloadLine};
use super::secrets::find_inline;
use crate::change_summary::PayloadFormat;
use crate::danger::{Danger, Dangers};
use statement::{Statement, StatementDangers};
use tokens::{Token, TokenKind, tokenize};

/// A longer statement isn't read in full. This limits its memory to about 40 MB.
const MAX_STATEMENT_TOKENS: usize = 1_000_000;

/// Whether a text without a media type starts like SQL. Words that also start shell commands must be in capitals.
pub(super) fn looks_like_sql(text: &str) -> bool {
    let mut first = None;
    let head = &text[..text.floor_char_boundary(8 * 1024)];
    let _ = tokenize(head, &PostgreSqlDialect {}, |token| {
        if token.kind != TokenKind::Comment {
            first.get_or_insert(token);
        }
    });
    first.is_some_and(|first| {
        let is_capitals = first.text.bytes().all(|byte| byte.is_ascii_uppercase());
        statement::action_of(&first).is_some()
            && (is_capitals || text.contains(';') && !first.is(statement::SHELL_WORDS))
    })
}

/// Reads every statement of the payload, because each of them runs, even if `before` has it too.
pub(super) fn read(text: &str, before: Option<&str>, changes: &mut PayloadChanges) {
    let mut read = read_statements(text);
    read.has_before = before.is_some();
    let side = read.line(0).side;
    read.objects.iter_mut().for_each(|object| object.line.side = side);
    // A schema that is applied as a whole drops what it no longer creates.
    let created: BTreeSet<String> = read.objects.iter().map(|object| object.name.to_ascii_lowercase()).collect();
    for old in before.map(read_statements).into_iter().flat_map(|old| old.objects) {
        if old.action == ChangeAction::Create && !created.contains(&old.name.to_ascii_lowercase()) {
            let (name, line) =
                (t!(reader.statement_removed, statement = old.name), PayloadLine { side: 'B', ..old.line });
            read.add_object(ObjectChange {
                dangers: Danger::Destroy.into(),
                is_statement: true,
                ..ObjectChange::new(&name, ChangeAction::Destroy, line)
            });
        }
    }
    *changes = read;
}

/// Reads the text as PostgreSQL. If MySQL would find other comments or strings in it, returns the reading with more
/// dangers, and among equals the one that understood more.
pub(super) fn read_statements(text: &str) -> PayloadChanges {
    let standard = read_in_dialect(text, &PostgreSqlDialect {});
    if !text.contains(['`', '#', '\\']) && !text.contains("/*") {
        return standard;
    }
    // MySQL stops at a `COPY`, so the rows after it aren't statements there either.
    let copy = standard
        .objects
        .iter()
        .find(|object| object.name.get(..5).is_some_and(|start| start.eq_ignore_ascii_case("copy ")));
    let end = text.split_inclusive('\n').take(copy.map_or(usize::MAX, |copy| copy.line.number)).map(str::len).sum();
    let mysql = read_in_dialect(&text[..end], &MySqlDialect {});
    if end < text.len() {
        return PayloadChanges { dangers: standard.dangers | mysql.dangers, ..standard };
    }
    let rank = |read: &PayloadChanges| (read.dangers.iter().count(), read.notes.is_empty(), read.counts.destroy);
    let (mut best, other) = if rank(&mysql) > rank(&standard) || rank(&mysql) == rank(&standard) && text.contains('`') {
        (mysql, standard)
    } else {
        (standard, mysql)
    };
    best.dangers |= other.dangers;
    best
}

fn read_in_dialect(text: &str, dialect: &dyn Dialect) -> PayloadChanges {
    let mut reader =
        StatementReader { changes: PayloadChanges::new(false), dangerous_functions: BTreeSet::new(), dialect };
    reader.changes.format = PayloadFormat::Sql;
    let mut tokens: Vec<Token<'_>> = Vec::new();
    let result = tokenize(text, dialect, |token| match token.kind {
        // MySQL runs the statements in these comments.
        TokenKind::Comment if token.text.starts_with("/*!") || token.text.starts_with("/*M!") => {
            reader.add_note(token.line, t!(reader.runs_code))
        }
        TokenKind::Comment => find_inline(token.text, token.start, &mut reader.changes.secrets),
        _ if token.is(&[";"]) => reader.add(&std::mem::take(&mut tokens)),
        _ if tokens.len() >= MAX_STATEMENT_TOKENS => reader.add_note(token.line, t!(reader.too_many_values)),
        _ => tokens.push(token),
    });
    reader.add(&tokens);
    if let Err(line) = result {
        reader.add_note(line, t!(reader.invalid_syntax));
        let start: usize = text.split_inclusive('\n').take(line - 1).map(str::len).sum();
        find_inline(&text[start..], start, &mut reader.changes.secrets);
    }
    reader.changes
}

struct StatementReader<'d> {
    changes: PayloadChanges,
    /// The lowercase names of functions that the text creates with a dangerous or an unread body.
    dangerous_functions: BTreeSet<String>,
    dialect: &'d dyn Dialect,
}

impl StatementReader<'_> {
    fn add_note(&mut self, line: usize, reason: &str) {
        self.changes.add_note(t!(reader.unreadable, line, reason));
    }

    fn add(&mut self, tokens: &[Token<'_>]) {
        let tokens = skip_psql_settings(tokens);
        let Some(first) = tokens.first() else { return };
        let statement = Statement(tokens);
        let has_secret = statement.find_secrets(&mut self.changes.secrets);
        let Some(action) = statement::action_of(first) else {
            return self.add_note(first.line, t!(reader.unknown_statement));
        };
        let StatementDangers { mut dangers, lacks_where, clauses } = statement.dangers();
        let mut name = statement.name(&clauses);
        dangers |= Dangers::when(has_secret, Danger::Secret);
        let bodies = self.read_bodies(tokens);
        let names = || {
            tokens
                .iter()
                .filter(|token| matches!(token.kind, TokenKind::Word | TokenKind::QuotedName))
                .map(function_name)
        };
        let calls_danger =
            !self.dangerous_functions.is_empty() && names().any(|name| self.dangerous_functions.contains(&name));
        if statement.runs_code() || calls_danger && action != Some(ChangeAction::Destroy) {
            self.add_note(first.line, t!(reader.runs_code));
            dangers |= bodies.dangers;
            name.extend(bodies.first_dangerous.map(|inner| format!(" {inner}")));
        } else if !bodies.dangers.is_empty() || bodies.runs_code || statement.has_quoted_body() {
            self.dangerous_functions
                .extend(tokens.windows(2).find(|pair| pair[1].is(&["("])).map(|pair| function_name(&pair[0])));
        }
        let action = match action {
            _ if dangers.contains(Danger::Destroy) => ChangeAction::Destroy,
            Some(action) => action,
            None if dangers.is_empty() => return,
            None => ChangeAction::Update,
        };
        let name = if lacks_where { t!(reader.without_where, statement = name) } else { name };
        self.changes.add_object(ObjectChange {
            dangers,
            is_statement: true,
            ..ObjectChange::new(&name, action, self.changes.line(first.line))
        });
    }

    /// Reads the statements in `$$` strings, and adds their secrets.
    fn read_bodies(&mut self, tokens: &[Token<'_>]) -> Bodies {
        let mut bodies = Bodies::default();
        for body in tokens.iter().filter(|token| token.kind == TokenKind::Body) {
            let tag = body.text.get(1..).and_then(|rest| rest.find('$')).map_or(0, |at| at + 2);
            let code = body.text.get(tag..body.text.len().saturating_sub(tag)).unwrap_or_default();
            let mut inner = Vec::new();
            let _ = tokenize(code, self.dialect, |token| {
                inner.extend(
                    (token.kind != TokenKind::Comment)
                        .then(|| Token { start: body.start + tag + token.start, ..token }),
                );
            });
            for statement in inner.split(|token| token.is(&[";"])).map(Statement) {
                let has_secret = statement.find_secrets(&mut self.changes.secrets);
                let StatementDangers { dangers, clauses, .. } = statement.dangers();
                bodies.dangers |= dangers | Dangers::when(has_secret, Danger::Secret);
                bodies.runs_code |= statement.runs_code();
                if let (None, Some(start)) = (&bodies.first_dangerous, clauses.first()) {
                    bodies.first_dangerous = Some(Statement(&statement.0[*start..]).name(&[]));
                }
            }
        }
        bodies
    }
}

#[derive(Default)]
struct Bodies {
    dangers: Dangers,
    runs_code: bool,
    /// The name of the first dangerous statement.
    first_dangerous: Option<String>,
}

fn function_name(token: &Token<'_>) -> String {
    token.text.trim_matches(['"', '`']).to_ascii_lowercase()
}

/// Skips lines such as `\set ON_ERROR_STOP on` before a statement. They end without a semicolon.
fn skip_psql_settings<'t, 'a>(mut tokens: &'t [Token<'a>]) -> &'t [Token<'a>] {
    while let [backslash, command, rest @ ..] = tokens
        && backslash.is(&["\\"])
        && command.is(&["set", "echo", "timing", "pset", "restrict", "unrestrict"])
    {
        let (arguments, after) = rest.split_at(rest.partition_point(|token| token.line == backslash.line));
        // These start a shell command, or further commands on the same line.
        if arguments.iter().any(|token| token.text.contains(['`', '\\'])) {
            break;
        }
        tokens = after;
    }
    tokens
}
