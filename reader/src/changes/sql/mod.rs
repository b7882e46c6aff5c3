//! Reads SQL with the parser of `sqlparser`.
//!
//! | step | module |
//! |---|---|
//! | split the text into tokens, and those at semicolons and `GO` | [`tokens`], [`split`] |
//! | step through blocks and conditions, and parse each statement | [`script`], [`parse`], [`spelling`] |
//! | judge a parsed statement | [`effect`], with [`columns`] and [`functions`] |
//! | name a statement, and find its secrets and visible dangers, whether or not it parses | [`statement`], [`secrets`] |
//!
//! # Special cases
//!
//! - A script can change a column's type without showing the old one. A change to a widest type such as `bigint` is
//!   then routine. Any other type could cut values short, so it's a doubt about `destroy`, but about no other kind.
//! - A script that copies all rows of `users` to a new table such as `new_users`, and then drops `users`, still counts
//!   as `destroy`. Its summary reads "Rebuilds 1 table".

mod columns;
mod effect;
mod functions;
mod parse;
mod script;
mod secrets;
mod spelling;
mod split;
mod statement;
mod tokens;

use std::collections::BTreeSet;

use super::model::{ChangeAction, ObjectChange, PayloadChanges, PayloadLine};
use governance::payloads::danger::{Danger, Dangers};
use script::Reading;
use tokens::{Dialect, TokenKind, tokenize};

const FIRST_WORDS: &[&str] = &[
    "alter",
    "analyze",
    "begin",
    "cluster",
    "comment",
    "commit",
    "create",
    "declare",
    "delete",
    "deny",
    "drop",
    "execute",
    "explain",
    "grant",
    "insert",
    "lock",
    "merge",
    "pragma",
    "reassign",
    "refresh",
    "reindex",
    "rename",
    "replace",
    "revoke",
    "rollback",
    "savepoint",
    "select",
    "show",
    "update",
    "use",
    "vacuum",
    "with",
];
/// The first words of statements that are also shell commands.
const SHELL_WORDS: &[&str] = &["call", "copy", "do", "exec", "if", "print", "reset", "set", "start", "truncate"];

/// Returns the dangers that a statement can have.
pub(super) fn possible_dangers() -> Dangers {
    Dangers::ALL.without(Danger::Exposure.into())
}

/// Whether a text without a media type starts like SQL. Words that also start shell commands must be in capitals.
pub(super) fn looks_like_sql(text: &str) -> bool {
    let mut first = None;
    let head = &text[..text.floor_char_boundary(8 * 1024)];
    let _ = tokenize(head, Dialect::PostgreSql, |token| {
        if token.kind != TokenKind::Comment {
            first.get_or_insert(token);
        }
    });
    first.is_some_and(|first| {
        let is_capitals = first.text.bytes().all(|byte| byte.is_ascii_uppercase());
        first.is(FIRST_WORDS) && (is_capitals || text.contains(';')) || first.is(SHELL_WORDS) && is_capitals
    })
}

/// Reads every statement of the payload, because each of them runs, even if `before` has it too.
pub(super) fn read(text: &str, before: Option<&str>) -> PayloadChanges {
    let Reading { mut changes, schema, unread, .. } = read_in_best_dialect(text);
    // A wrong media type must not rule out a danger.
    if unread > 0 && !changes.notes.is_empty() && !looks_like_sql(text) {
        changes.in_doubt = Dangers::ALL;
    }
    let Some(before) = before.map(read_in_best_dialect) else { return changes };
    changes.has_before = true;
    changes.objects.iter_mut().for_each(|object| object.line.side = 'A');
    // A schema that is applied as a whole drops what it no longer creates.
    let created: BTreeSet<String> = changes.objects.iter().map(|object| object.name.to_ascii_lowercase()).collect();
    let mut add = |name: String, dangers: Dangers, number: usize| {
        let action = if dangers.contains(Danger::Destroy) { ChangeAction::Destroy } else { ChangeAction::Update };
        let object = ObjectChange::new(&name, action, PayloadLine { side: 'B', number });
        changes.add_object(ObjectChange { dangers, is_statement: true, ..object });
    };
    for old in before.changes.objects {
        if old.action == ChangeAction::Create && !created.contains(&old.name.to_ascii_lowercase()) {
            let holds_data = before.schema.data_lines.contains(&old.line.number);
            let dangers = Dangers::when(holds_data, Danger::Destroy) | old.dangers & Danger::Privilege.into();
            add(t!(reader.statement_removed, statement = old.name), dangers, old.line.number);
        }
    }
    for (name, line) in before.schema.columns.lost_in(&schema.columns) {
        add(name, Danger::Destroy.into(), line);
    }
    changes
}

/// Returns the reading of the dialect that understands most. Dialects disagree on where comments and strings end, so the
/// statements that another one finds within them count, too.
fn read_in_best_dialect(text: &str) -> Reading {
    let mut best = script::read(text, Dialect::PostgreSql);
    // Other databases stop at a `COPY`, so the rows after it aren't statements there either.
    let end = best.copy_rows_at.unwrap_or(text.len());
    let mut others = Vec::new();
    for dialect in [Dialect::MySql, Dialect::SqlServer, Dialect::Sqlite] {
        let could_win = best.unread > 0 && end == text.len();
        if could_win || dialect.splits_differently(&text[..end]) {
            let mut other = script::read(&text[..end], dialect);
            if could_win && other.unread < best.unread {
                std::mem::swap(&mut best, &mut other);
            }
            others.push(other.notable);
        }
    }
    let mut known: BTreeSet<usize> = best.notable.iter().map(|statement| statement.start).collect();
    for statement in others.into_iter().flatten() {
        if best.is_quoted(statement.start) && known.insert(statement.start) {
            statement.add_to(&mut best.changes);
        }
    }
    best
}
