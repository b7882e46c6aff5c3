//! Finds the passwords in a statement by its tokens, so that they're hidden also where it can't be parsed.

use std::ops::Range;

use super::super::secrets::{is_secret_name, within};
use super::statement::Statement;
use super::tokens::TokenKind;

/// Appends the ranges of passwords, and returns whether there is one. Keywords are never hidden.
pub(super) fn find_secrets(statement: Statement<'_, '_>, found: &mut Vec<Range<usize>>) -> bool {
    let known = found.len();
    let condition = statement.0.iter().position(|token| token.is(&["where"])).unwrap_or(statement.0.len());
    let mut inserted = InsertedValues::default();
    for (index, token) in statement.0.iter().enumerate() {
        let before = |distance: usize| index.checked_sub(distance);
        let name = before(2).map(|index| statement.0[index].text.trim_matches(['"', '`']));
        // In a condition, a key usually selects the row, and the approver must see which.
        let name = name.filter(|name| index < condition || !name.to_ascii_lowercase().ends_with("key"));
        let is_password = inserted.is_secret_at(statement, index)
            || statement.is_at(before(1), &["password", "secret"])
            || statement.is_at(before(1), &["by", "as"])
                && (2..=4).any(|distance| statement.is_at(before(distance), &["identified"]))
            || statement.is_at(before(1), &["("]) && statement.is_at(before(2), &["password", "crypt"])
            || statement.is_at(before(1), &["="])
                && (name.is_some_and(is_secret_name) || statement.is_at(Some(1), &["password"]));
        // Only statements about accounts have passwords that aren't in single quotes.
        let is_quoted_password = statement.is_at(Some(1), &["role", "user", "login"])
            && (matches!(token.kind, TokenKind::QuotedName | TokenKind::Body)
                || token.kind == TokenKind::Word
                    && statement.is_at(before(1), &["by"])
                    && !token.is(&["random", "password", "values"]));
        if is_password
            && (token.kind == TokenKind::String || is_quoted_password)
            && token.text.len() > 2
            && !token.text.contains('\n')
        {
            found.push(token.span());
        } else if token.kind == TokenKind::String {
            let (content, start) = token.content();
            found.extend(within(content, "").into_iter().map(|range| start + range.start..start + range.end));
        }
    }
    found.len() > known
}

/// Pairs the values of an `INSERT` with its columns.
#[derive(Default)]
struct InsertedValues {
    /// For each column, whether its name is that of a secret.
    columns: Vec<bool>,
    is_in_values: bool,
    depth: usize,
    position: usize,
}

impl InsertedValues {
    /// Must be called for each token in turn.
    fn is_secret_at(&mut self, statement: Statement<'_, '_>, index: usize) -> bool {
        let token = &statement.0[index];
        if !statement.is_at(Some(0), &["insert", "replace"]) {
            return false;
        } else if token.is(&["("]) {
            self.position = if self.depth == 0 { 0 } else { self.position };
            self.depth += 1;
        } else if token.is(&[")"]) {
            self.depth = self.depth.saturating_sub(1);
        } else if self.depth == 0 {
            self.is_in_values |= token.is(&["values", "value"]);
        } else if token.is(&[","]) {
            self.position += usize::from(self.depth == 1);
        } else if !self.is_in_values && self.depth == 1 {
            // A column such as `plan_key` usually identifies the row, and the approver must see which.
            let name = token.content().0.to_ascii_lowercase();
            let is_plain_key =
                name.ends_with("key") && !["api", "secret", "private", "access"].iter().any(|part| name.contains(part));
            self.columns.push(is_secret_name(token.content().0) && !is_plain_key);
        }
        self.is_in_values && self.depth > 0 && self.columns.get(self.position) == Some(&true)
    }
}
