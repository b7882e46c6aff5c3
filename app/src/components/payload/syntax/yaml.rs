//! Tokenizes lines of YAML for highlighting.

use super::{SyntaxToken, SyntaxTokenKind, classify_unquoted, quoted_string_end};

pub(super) fn tokenize(line: &str) -> Vec<SyntaxToken> {
    let mut tokens = Vec::new();
    let mut at = line.len() - line.trim_start().len();
    if matches!(line.trim_end(), "---" | "...") || line.starts_with('%') {
        return vec![SyntaxToken { range: 0..line.len(), kind: SyntaxTokenKind::Comment }];
    }
    while line[at..].starts_with("- ") || line[at..].starts_with("? ") {
        at += 2 + (line[at + 2..].len() - line[at + 2..].trim_start().len());
    }
    if let Some((key, colon)) = scan_key(&line[at..]) {
        tokens.push(SyntaxToken { range: at..at + key, kind: SyntaxTokenKind::Key });
        at += colon + 1;
    }
    scan_value(line, at, &mut tokens);
    tokens
}

/// Returns the length of the key at the start of `text`, and the offset of its colon.
fn scan_key(text: &str) -> Option<(usize, usize)> {
    let end = match text.chars().next()? {
        '"' => quoted_string_end(text, 0),
        '\'' => single_quoted_end(text, 0),
        '#' | '{' | '[' | '|' | '>' => return None,
        _ => {
            let colon = text.match_indices(':').map(|(at, _)| at).find(|at| is_key_separator(&text[at + 1..]))?;
            return (colon > 0 && !text[..colon].contains(" #")).then(|| (text[..colon].trim_end().len(), colon));
        }
    };
    let gap = text[end..].len() - text[end..].trim_start().len();
    let colon = end + gap;
    (text[colon..].starts_with(':') && is_key_separator(&text[colon + 1..])).then_some((end, colon))
}

/// Returns whether a colon that is followed by `rest` ends a key.
fn is_key_separator(rest: &str) -> bool {
    rest.is_empty() || rest.starts_with([' ', '\t', '\r'])
}

/// Adds the tokens of a scalar or of a flow collection in braces or brackets.
fn scan_value(line: &str, start: usize, tokens: &mut Vec<SyntaxToken>) {
    let text = &line[start..];
    let at = start + (text.len() - text.trim_start().len());
    let flow = line[at..].starts_with(['{', '[']);
    let mut at = at;
    while let Some(c) = line[at..].chars().next() {
        let spaced = at == 0 || line[..at].ends_with([' ', '\t']);
        let (end, kind) = match c {
            '#' if spaced => (line.len(), Some(SyntaxTokenKind::Comment)),
            '"' => (quoted_string_end(line, at), Some(SyntaxTokenKind::Text)),
            '\'' => (single_quoted_end(line, at), Some(SyntaxTokenKind::Text)),
            '{' | '}' | '[' | ']' | ',' if flow => (at + 1, None),
            c if c.is_whitespace() => (at + c.len_utf8(), None),
            ':' if flow => (at + 1, None),
            '&' | '*' | '!' => (at + word_len(&line[at..], flow), Some(SyntaxTokenKind::Keyword)),
            '|' | '>' if is_block_scalar_header(line[at..].split(" #").next().unwrap_or_default().trim_end()) => {
                (at + word_len(&line[at..], flow), None)
            }
            _ => scan_plain_scalar(line, at, flow),
        };
        if let Some(mut kind) = kind {
            if flow && kind == SyntaxTokenKind::Text && line[end..].trim_start().starts_with(':') {
                kind = SyntaxTokenKind::Key;
            }
            tokens.push(SyntaxToken { range: at..end, kind });
        }
        at = end;
    }
}

/// Returns the end and kind of a plain scalar, which ends at a comment or the end of the line. Inside braces or
/// brackets (`flow`), it also ends at a delimiter.
fn scan_plain_scalar(line: &str, at: usize, flow: bool) -> (usize, Option<SyntaxTokenKind>) {
    let rest = &line[at..];
    let mut end = rest.find(" #").unwrap_or(rest.len());
    if flow {
        end = rest[..end].find([',', '}', ']', ':', '{', '[']).unwrap_or(end);
    }
    let length = rest[..end].trim_end().len().max(rest.chars().next().map_or(0, char::len_utf8));
    (at + length, Some(classify_unquoted(&rest[..length]).unwrap_or(SyntaxTokenKind::Text)))
}

/// Returns the byte length of the word at the start of `text`, at least one character.
fn word_len(text: &str, flow: bool) -> usize {
    let ends = |c: char| c.is_whitespace() || (flow && ",{}[]".contains(c));
    text.find(ends).unwrap_or(text.len()).max(text.chars().next().map_or(0, char::len_utf8))
}

/// Returns the offset after a single-quoted string, in which `''` is an escaped quote.
fn single_quoted_end(line: &str, start: usize) -> usize {
    let mut at = start + 1;
    while let Some(found) = line.get(at..).and_then(|rest| rest.find('\'')) {
        at += found + 1;
        if !line[at..].starts_with('\'') {
            return at;
        }
        at += 1;
    }
    line.len()
}

/// Returns whether `text` starts a block scalar, like `|`, `>-` or `|2`.
fn is_block_scalar_header(text: &str) -> bool {
    text.len() <= 3 && text.starts_with(['|', '>']) && text[1..].chars().all(|c| "+-123456789".contains(c))
}

/// Tracks which lines are inside block scalars. Must be given every line in order, starting with the first.
#[derive(Clone, Copy, Debug, Default)]
pub struct BlockScalarTracker {
    /// The indentation of the line that opened the current block scalar.
    parent_indent: Option<usize>,
}

impl BlockScalarTracker {
    /// Consumes the next line, and returns whether it's inside a block scalar.
    pub fn advance(&mut self, line: &str) -> bool {
        let indented = line.len() - line.trim_start_matches(' ').len();
        if let Some(parent) = self.parent_indent {
            if indented > parent || line.trim().is_empty() {
                return true;
            }
            self.parent_indent = None;
        }
        // Most lines don't end with a block scalar header, so check the end of the line first.
        let text = line.split(" #").next().unwrap_or_default().trim_end();
        let Some(at) = text.rfind([' ', '\t']).filter(|at| is_block_scalar_header(&text[at + 1..])) else {
            return false;
        };
        let before = text[..at].trim_end();
        if before.ends_with([':', '-']) || before.rsplit(' ').next().is_some_and(|word| word.starts_with(['!', '&'])) {
            let body = line.trim_start_matches(' ');
            let marks = body.len() - body.trim_start_matches(['-', ' ']).len();
            self.parent_indent = Some(if before.ends_with('-') { indented } else { indented + marks });
        }
        false
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn token_texts(line: &str) -> Vec<(&str, SyntaxTokenKind)> {
        tokenize(line).into_iter().map(|token| (&line[token.range], token.kind)).collect()
    }

    #[test]
    fn keys_values_comments_and_anchors_are_recognized() {
        assert_eq!(
            token_texts("  - name: api # ours"),
            [("name", SyntaxTokenKind::Key), ("api", SyntaxTokenKind::Text), ("# ours", SyntaxTokenKind::Comment)]
        );
        assert_eq!(token_texts("replicas: 4"), [("replicas", SyntaxTokenKind::Key), ("4", SyntaxTokenKind::Number)]);
        assert_eq!(
            token_texts("\"a: b\": 'it''s'"),
            [("\"a: b\"", SyntaxTokenKind::Key), ("'it''s'", SyntaxTokenKind::Text)]
        );
        assert_eq!(
            token_texts("image: registry:5000/api:1.4.2"),
            [("image", SyntaxTokenKind::Key), ("registry:5000/api:1.4.2", SyntaxTokenKind::Text)]
        );
        assert_eq!(
            token_texts("base: &base !map"),
            [("base", SyntaxTokenKind::Key), ("&base", SyntaxTokenKind::Keyword), ("!map", SyntaxTokenKind::Keyword)]
        );
        assert_eq!(
            token_texts("limits: {cpu: 2, 'mem': null}"),
            [
                ("limits", SyntaxTokenKind::Key),
                ("cpu", SyntaxTokenKind::Key),
                ("2", SyntaxTokenKind::Number),
                ("'mem'", SyntaxTokenKind::Key),
                ("null", SyntaxTokenKind::Keyword)
            ]
        );
        assert_eq!(token_texts("# all of it"), [("# all of it", SyntaxTokenKind::Comment)]);
        assert_eq!(token_texts("---"), [("---", SyntaxTokenKind::Comment)]);
        assert_eq!(token_texts("just text"), [("just text", SyntaxTokenKind::Text)]);
    }

    #[test]
    fn block_scalar_continues_while_lines_are_indented_deeper() {
        let text = "run: |\n  key: no\n\n  # no\nshell: bash\nsteps:\n  - run: >-\n      one\n    name: two\n  - |\n    three\n  - four";
        let mut blocks = BlockScalarTracker::default();
        let inside: Vec<&str> = text.lines().filter(|line| blocks.advance(line)).map(str::trim).collect();
        assert_eq!(inside, ["key: no", "", "# no", "one", "three"]);
    }
}
