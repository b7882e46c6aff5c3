//! Reads a script in one dialect. The parser's grammar lacks most blocks, conditions and loops, so this module steps over
//! their keywords. A statement counts whether or not its condition holds.

use std::collections::BTreeSet;
use std::ops::Range;

use sqlparser::ast::Expr;
use sqlparser::keywords::Keyword;

use super::super::model::{ChangeAction, ObjectChange, PayloadChanges, PayloadLine};
use super::super::secrets::find_inline;
use super::columns::Columns;
use super::effect::Effect;
use super::functions::Functions;
use super::parse::PieceParser;
use super::secrets::find_secrets;
use super::split::{End, Splitter, with_semicolons};
use super::statement::Statement;
use super::tokens::{Dialect, Token, TokenKind, tokenize};
use governance::payloads::change_summary::PayloadFormat;
use governance::payloads::danger::{Danger, Dangers};

/// After this many failures, the rest of a piece isn't parsed. Each failure can have read all of it.
const MAX_FAILURES_PER_PIECE: usize = 8;
/// Limits the nesting of `$$` strings.
const MAX_BODY_DEPTH: usize = 3;
/// A shorter comment or string can't hide a statement.
const MIN_STATEMENT_BYTES: usize = 8;
const MAX_NOTABLE: usize = 1_000;

/// The comments of migration tools that start and end a rollback section, in lower case and without spaces or signs.
const ROLLBACK_MARKS: &[&str] = &["migratedown", "goosedown", "down", "downs", "undo", "downmigration"];
const FORWARD_MARKS: &[&str] = &["migrateup", "gooseup", "up", "ups", "upmigration"];

pub(super) struct Reading {
    pub changes: PayloadChanges,
    pub schema: Schema,
    /// The number of tokens that couldn't be parsed.
    pub unread: usize,
    /// The first statements that follow a delimiter, and have a danger or run code.
    pub notable: Vec<ReadStatement>,
    /// The offset of the first rows of a `COPY`.
    pub copy_rows_at: Option<usize>,
    /// The comments and strings, in their order.
    quoted: Vec<Range<usize>>,
}

impl Reading {
    pub fn is_quoted(&self, offset: usize) -> bool {
        let next = self.quoted.partition_point(|range| range.end <= offset);
        self.quoted.get(next).is_some_and(|range| range.start < offset)
    }
}

/// The objects that a script has made so far. Names are in lower case.
#[derive(Default)]
pub(super) struct Schema {
    pub temporary_tables: BTreeSet<String>,
    pub new_tables: BTreeSet<String>,
    /// The tables whose rows were all copied to one of `new_tables`.
    pub copied_tables: BTreeSet<String>,
    pub columns: Columns,
    pub functions: Functions,
    /// The lines of the statements that create something that holds data.
    pub data_lines: BTreeSet<usize>,
    /// Whether the script has had a condition or a loop, so that a statement might not run.
    pub has_branched: bool,
}

#[derive(Clone)]
pub(super) struct ReadStatement {
    pub start: usize,
    line: usize,
    name: String,
    effect: Effect,
}

impl ReadStatement {
    pub fn add_to(self, changes: &mut PayloadChanges) {
        let Self { line, name, effect, .. } = self;
        if let Some(reason) = effect.doubt {
            changes.add_doubt(t!(reader.unknown_effect, line, reason), super::possible_dangers());
        }
        if let Some(reason) = effect.possible_loss {
            changes.add_doubt(t!(reader.can_lose_data, line, reason), Danger::Destroy.into());
        }
        changes.rebuilds += usize::from(effect.is_rebuild);
        let action = match effect.action {
            _ if effect.dangers.contains(Danger::Destroy) => ChangeAction::Destroy,
            Some(action) => action,
            None if effect.dangers.is_empty() => return,
            None => ChangeAction::Update,
        };
        let object = ObjectChange::new(&name, action, PayloadLine { side: 'L', number: line });
        changes.add_object(ObjectChange { dangers: effect.dangers, is_statement: true, ..object });
    }
}

pub(super) fn read(text: &str, dialect: Dialect) -> Reading {
    let changes = PayloadChanges { format: PayloadFormat::Sql, ..PayloadChanges::default() };
    let (schema, notable, quoted) = Default::default();
    let mut reader = ScriptReader {
        reading: Reading { changes, schema, unread: 0, notable, copy_rows_at: None, quoted },
        dialect,
        rollback_starts: Vec::new(),
        body_depth: 0,
        definition: None,
        blocks: 0,
        is_declaring: false,
        continues_rows: false,
    };
    let text = if dialect == Dialect::MySql { with_semicolons(text) } else { text.into() };
    let code = text.trim_start_matches('\u{feff}');
    reader.read_code(&text, text.len() - code.len()..text.len(), 0);
    reader.end_definition();
    reader.reading
}

struct ScriptReader {
    reading: Reading,
    dialect: Dialect,
    /// The offsets at which rollback sections start and end, in turn.
    rollback_starts: Vec<usize>,
    body_depth: usize,
    /// The function, procedure or trigger whose body is being read.
    definition: Option<Definition>,
    /// The number of open `BEGIN` blocks.
    blocks: usize,
    /// Whether the statements are the variables of a `DECLARE` section.
    is_declaring: bool,
    continues_rows: bool,
}

struct Definition {
    name: String,
    line: usize,
    /// Whether the body is plain statements, whose end can only be estimated.
    is_inline: bool,
    is_harmless: bool,
}

impl ScriptReader {
    /// Reads a range of `text`, which is the whole script or a body in it.
    fn read_code(&mut self, text: &str, range: Range<usize>, lines_above: usize) {
        let mut splitter = Splitter::default();
        let result = tokenize(&text[range.clone()], self.dialect, |token| {
            let token = Token { start: range.start + token.start, line: lines_above + token.line, ..token };
            if self.body_depth == 0 && !matches!(token.kind, TokenKind::Word | TokenKind::Number | TokenKind::Symbol) {
                self.reading.quoted.extend((token.text.len() > MIN_STATEMENT_BYTES).then(|| token.span()));
            }
            match token.kind {
                TokenKind::Comment => self.read_comment(&token),
                _ => splitter.push(token, text, &mut |piece, end| self.read_piece(piece, end, text)),
            }
        });
        splitter.finish(End::Statement, &mut |piece, end| self.read_piece(piece, end, text));
        if let Err(line) = result {
            let code = &text[range.clone()];
            let start: usize = code.split_inclusive('\n').take(line - 1).map(str::len).sum();
            self.add_doubt(lines_above + line, t!(reader.invalid_syntax));
            self.reading.unread += 1 + (code.len() - start) / 4;
            find_inline(&code[start..], range.start + start, &mut self.reading.changes.secrets);
        }
    }

    fn read_comment(&mut self, comment: &Token<'_>) {
        if matches!(comment.parsed, sqlparser::tokenizer::Token::CopyData { .. }) {
            self.reading.copy_rows_at.get_or_insert(comment.start);
        } else if comment.text.starts_with("/*!") || comment.text.starts_with("/*M!") {
            // MySQL runs the statements in these comments.
            self.add_doubt(comment.line, t!(reader.runs_code));
        } else if comment.text.len() < 64 {
            let mark = comment.text.replace("transaction:false", "").to_ascii_lowercase();
            let mark: String = mark.chars().filter(char::is_ascii_alphanumeric).collect();
            let marks = if self.rollback_starts.len().is_multiple_of(2) { ROLLBACK_MARKS } else { FORWARD_MARKS };
            self.rollback_starts.extend(marks.contains(&mark.as_str()).then_some(comment.start));
        }
        find_inline(comment.text, comment.start, &mut self.reading.changes.secrets);
    }

    fn add_doubt(&mut self, line: usize, reason: &'static str) {
        match &mut self.definition {
            Some(definition) => definition.is_harmless = false,
            None => self.reading.changes.add_doubt(t!(reader.unknown_effect, line, reason), super::possible_dangers()),
        }
    }

    fn read_piece(&mut self, tokens: &[Token<'_>], end: End, text: &str) {
        let mut parser = PieceParser::new(tokens, self.dialect).filter(|_| end != End::TooLong);
        let (mut start, mut failures) = (0, 0);
        while start < tokens.len() {
            let step = parser.as_mut().filter(|_| failures < MAX_FAILURES_PER_PIECE).and_then(|parser| {
                parser.seek(start);
                let effect = self.step(parser, &tokens[start..], text)?;
                Some((parser.position(), effect)).filter(|(end, _)| *end > start)
            });
            let (stop, effect) = step.unwrap_or_else(|| {
                let reason = match parser {
                    Some(_) => t!(reader.unknown_statement),
                    None if end == End::TooLong => t!(reader.too_many_values),
                    None => t!(reader.too_deep),
                };
                let statement = Statement(&tokens[start..]).first();
                failures += 1;
                // A body in quotes says nothing about the dialect.
                let is_in_quotes = self.definition.as_ref().is_some_and(|body| !body.is_inline);
                self.reading.unread += if is_in_quotes { 0 } else { statement.0.len() };
                (start + statement.0.len(), Effect { doubt: Some(reason), ..statement.visible_effect() })
            });
            self.add(Statement(&tokens[start..stop]), effect, start == 0 || failures == 0);
            start = stop;
        }
        self.continues_rows = end == End::Rows;
        let is_block_closed = self.blocks == 0 && self.dialect != Dialect::SqlServer;
        if self.definition.as_ref().is_some_and(|body| body.is_inline && (end == End::Batch || is_block_closed)) {
            self.end_definition();
        }
    }

    /// Reads one statement, or the keywords of a block. Returns `None` if it can't be parsed.
    fn step(&mut self, parser: &mut PieceParser<'_, '_>, tokens: &[Token<'_>], text: &str) -> Option<Effect> {
        let (start, statement) = (parser.position(), Statement(tokens));
        let is = |index: usize, words: &[&str]| statement.is_at(Some(index), words);
        let is_procedural = self.body_depth > 0 || self.definition.is_some();
        let mut skip = |count: usize| parser.seek(start + count);
        let is_transaction =
            is(1, &["tran", "transaction", "work", "isolation", "read", "deferred", "immediate", "exclusive"]);
        if is(0, &["begin"]) && tokens.len() > 1 && !is_transaction {
            (self.blocks, self.is_declaring) = (self.blocks + 1, false);
            skip(1 + usize::from(is(1, &["try", "catch", "atomic"])));
        } else if is(0, &["end"]) && !is_transaction {
            let ends_other = is(1, &["if", "loop", "while", "case"]) && tokens.len() == 2;
            self.blocks = self.blocks.saturating_sub(usize::from(!ends_other));
            skip(1 + usize::from(ends_other || is(1, &["try", "catch"])));
        } else if is(0, &["else", "then", "loop", "break", "continue"])
            || is_procedural && is(0, &["exception", "null"])
        {
            skip(1);
        } else if is(0, &["if", "elsif", "elseif", "while"]) || is_procedural && is(0, &["when"]) {
            self.reading.schema.has_branched = true;
            skip(1);
            return Some(Effect::of_expression(&parser.parser.parse_expr().ok()?, &self.reading.schema));
        } else if is(0, &["throw"]) && statement.has_start_in(1..2) {
            skip(1);
        } else if is(0, &["return"]) && is(1, &["select", "with", "query"]) {
            skip(1 + usize::from(is(1, &["query"])));
        } else if is_procedural && is(0, &["for"]) && is(2, &["in"]) && is(3, &["select", "with", "("]) {
            let end = tokens.iter().position(|token| token.is(&["loop"]))?;
            skip(end);
            self.reading.schema.has_branched = true;
            self.read_piece(tokens.get(3..end)?, End::Statement, text);
        } else if statement.is_plain() {
            skip(tokens.len());
            return Some(Effect { action: Some(ChangeAction::Update), ..statement.visible_effect() });
        } else if is(0, &["do"]) && self.dialect == Dialect::PostgreSql {
            let body = tokens.iter().take(4).find(|token| token.kind == TokenKind::Body)?;
            let has_other_words = tokens.iter().filter(|token| !token.is(&["do", "language", "plpgsql"])).count() > 1;
            skip(tokens.len());
            self.read_body(body, text)?;
            return Some(Effect { doubt: has_other_words.then_some(t!(reader.runs_code)), ..Effect::default() });
        } else if let Some((name, header)) = statement.definition() {
            skip(header);
            return self.define(name, Statement(&tokens[..header]), header < tokens.len(), text);
        } else if self.dialect == Dialect::PostgreSql
            && is_procedural
            && let Some(values) = self.step_plpgsql(parser, statement)
        {
            let effects = values.iter().map(|value| Effect::of_expression(value, &self.reading.schema));
            return Some(effects.fold(Effect::default(), Effect::and));
        } else {
            parser.seek(start);
            let parsed = parser.parser.parse_statement().ok()?;
            let read = Statement(&tokens[..(parser.position() - start).min(tokens.len())]);
            // Without a delimiter, the rest could be a clause that the grammar lacks.
            let rest = Statement(&tokens[read.0.len()..]);
            if !rest.0.is_empty() && (self.dialect != Dialect::SqlServer || !rest.starts_statement()) {
                return None;
            }
            let effect = Effect::of_statement(&parsed, read, &mut self.reading.schema);
            // The grammar takes some keywords for an alias, so `SELECT 1` could swallow a `DELETE FROM orders`.
            return (effect.dangers.contains(Danger::Destroy) || !read.has_inner_loss()).then_some(effect);
        }
        Some(Effect::default())
    }

    /// Reads a statement that only PL/pgSQL has, and returns the expressions that it computes.
    fn step_plpgsql(&mut self, parser: &mut PieceParser<'_, '_>, statement: Statement<'_, '_>) -> Option<Vec<Expr>> {
        let (start, tokens) = (parser.position(), statement.0);
        let is = |index: usize, words: &[&str]| statement.is_at(Some(index), words);
        let assigns_at = [1, 3].into_iter().find(|at| is(*at, &[":=", "="]) && (*at == 1 || is(1, &["."])));
        let skipped = if is(0, &["declare"]) {
            self.is_declaring = true;
            parser.seek(start + 1);
            return Some(Vec::new());
        } else if self.is_declaring {
            let value = tokens.iter().position(|token| token.is(&[":=", "=", "default", "for"]));
            let length = value.map_or(tokens.len(), |at| at + 1);
            (!statement.has_start_in(0..length)).then_some(length)?
        } else if is(0, &["raise"]) {
            1 + usize::from(is(1, &["notice", "exception", "warning", "info", "log", "debug"]))
        } else if is(0, &["return", "perform", "exit"]) {
            1
        } else {
            assigns_at? + 1
        };
        parser.seek(start + skipped);
        let mut values = match skipped < tokens.len() {
            true => parser.parser.parse_comma_separated(|parser| parser.parse_expr()).ok()?,
            false => Vec::new(),
        };
        if is(0, &["raise"]) && parser.parser.parse_keyword(Keyword::USING) {
            values.extend(parser.parser.parse_comma_separated(|parser| parser.parse_expr()).ok()?);
        }
        (parser.position() == start + tokens.len()).then_some(values)
    }

    fn read_body(&mut self, body: &Token<'_>, text: &str) -> Option<()> {
        let ((code, start), blocks, has_branched) = (body.content(), self.blocks, self.reading.schema.has_branched);
        (self.body_depth < MAX_BODY_DEPTH).then_some(())?;
        // The statements in it have been read, so those that another dialect finds there aren't hidden.
        self.reading.quoted.pop_if(|last| *last == body.span());
        self.body_depth += 1;
        self.read_code(text, start..start + code.len(), body.line - 1);
        (self.body_depth, self.blocks, self.is_declaring) = (self.body_depth - 1, blocks, false);
        self.reading.schema.has_branched = has_branched;
        Some(())
    }

    /// Starts the definition of a function, procedure or trigger. Its body doesn't run now.
    fn define(&mut self, name: String, header: Statement<'_, '_>, is_inline: bool, text: &str) -> Option<Effect> {
        let effect = Effect { action: Some(ChangeAction::Create), ..header.visible_effect() };
        let (line, body) = (header.0.first()?.line, header.0.iter().find(|token| token.kind == TokenKind::Body));
        if let Some(outer) = &mut self.definition {
            outer.is_harmless = false;
            return Some(effect);
        }
        self.add(header, effect, true);
        let has_branched = std::mem::replace(&mut self.reading.schema.has_branched, true);
        let is_sql = header.0.windows(2).any(|pair| {
            pair[0].is(&["language"]) && ["sql", "plpgsql"].contains(&&*pair[1].content().0.to_lowercase())
        });
        self.definition =
            Some(Definition { name, line, is_inline, is_harmless: is_inline || is_sql && body.is_some() });
        self.blocks = 0;
        if !is_inline {
            let result = body.map_or(Some(()), |body| self.read_body(body, text));
            self.reading.schema.has_branched = has_branched;
            self.end_definition();
            result?;
        }
        Some(Effect::default())
    }

    fn end_definition(&mut self) {
        let Some(Definition { name, line, is_harmless, .. }) = self.definition.take() else { return };
        // The database's own triggers and jobs can call it, and later statements could have been taken for its body.
        if !is_harmless {
            self.add_doubt(line, t!(reader.defines_code));
        }
        self.reading.schema.functions.define(name, is_harmless);
    }

    fn add(&mut self, statement: Statement<'_, '_>, mut effect: Effect, follows_delimiter: bool) {
        let has_secret = find_secrets(statement, &mut self.reading.changes.secrets);
        if let Some(definition) = &mut self.definition {
            definition.is_harmless &= effect.dangers.is_empty() && effect.doubt.or(effect.possible_loss).is_none();
            self.reading.changes.dangers |= Dangers::when(has_secret, Danger::Secret);
            return;
        }
        effect.dangers |= Dangers::when(has_secret, Danger::Secret);
        if self.continues_rows {
            let (changes, dangers) = (&mut self.reading.changes, std::mem::take(&mut effect.dangers));
            let is_same =
                |object: &&mut ObjectChange| statement.0.first().is_some_and(|first| first.line == object.line.number);
            changes.objects.last_mut().filter(is_same).into_iter().for_each(|object| object.dangers |= dangers);
            (changes.dangers, effect.action) = (changes.dangers | dangers, None);
        }
        let Some(first) = statement.0.first().filter(|_| effect != Effect::default()) else { return };
        let mut name = statement.name(effect.dangers);
        if effect.affects_all_rows {
            name = t!(reader.without_where, statement = name);
        }
        if effect.is_rebuild {
            name = t!(reader.in_rebuild, statement = name);
        }
        if self.rollback_starts.partition_point(|start| *start < first.start) % 2 == 1 {
            name = t!(reader.in_rollback, statement = name);
        }
        let is_notable = !effect.dangers.is_empty() || effect.doubt == Some(t!(reader.runs_code));
        let read = ReadStatement { start: first.start, line: first.line, name, effect };
        if is_notable && follows_delimiter && self.reading.notable.len() < MAX_NOTABLE {
            self.reading.notable.push(read.clone());
        }
        read.add_to(&mut self.reading.changes);
    }
}
