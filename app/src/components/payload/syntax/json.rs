//! Tokenizes lines of JSON or JSON-like text for highlighting.

use super::{SyntaxToken, SyntaxTokenKind, classify_unquoted, quoted_string_end};

pub(super) fn tokenize(line: &str) -> Vec<SyntaxToken> {
    let mut tokens = Vec::new();
    let mut at = 0;
    while let Some(c) = line[at..].chars().next() {
        let end = match c {
            '"' => scan_string(line, at, &mut tokens),
            c if c.is_ascii_alphanumeric() || c == '-' => scan_word(line, at, &mut tokens),
            c => at + c.len_utf8(),
        };
        at = end;
    }
    tokens
}

/// Adds a token for the string at `start`, and returns the offset after it.
fn scan_string(line: &str, start: usize, tokens: &mut Vec<SyntaxToken>) -> usize {
    let end = quoted_string_end(line, start);
    let key = line[end..].trim_start().starts_with(':');
    tokens
        .push(SyntaxToken { range: start..end, kind: if key { SyntaxTokenKind::Key } else { SyntaxTokenKind::Text } });
    end
}

/// Adds a token if the word at `start` is a number or keyword, and returns the offset after it.
fn scan_word(line: &str, start: usize, tokens: &mut Vec<SyntaxToken>) -> usize {
    let length = line[start..].find(|c: char| !(c.is_ascii_alphanumeric() || "+-._".contains(c)));
    let end = length.map_or(line.len(), |length| start + length);
    if let Some(kind) = classify_unquoted(&line[start..end]) {
        tokens.push(SyntaxToken { range: start..end, kind });
    }
    end
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_strings_numbers_and_keywords_are_recognized() {
        let line = r#"  "a\"b": ["x:", -1.5e3, true, nil],"#;
        let actual: Vec<(&str, SyntaxTokenKind)> =
            tokenize(line).into_iter().map(|token| (&line[token.range], token.kind)).collect();
        let expected = [
            (r#""a\"b""#, SyntaxTokenKind::Key),
            (r#""x:""#, SyntaxTokenKind::Text),
            ("-1.5e3", SyntaxTokenKind::Number),
            ("true", SyntaxTokenKind::Keyword),
        ];
        assert_eq!(actual, expected);
    }

    #[test]
    fn unterminated_string_ends_at_the_end_of_the_line() {
        assert_eq!(tokenize("\"open\\"), [SyntaxToken { range: 0..6, kind: SyntaxTokenKind::Text }]);
    }
}
