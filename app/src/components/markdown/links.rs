//! Finds URLs in text.

use std::ops::Range;

/// Returns the byte ranges of HTTP and HTTPS URLs, in order. Trailing punctuation and brackets are excluded.
pub(in crate::components) fn find_urls(text: &str) -> Vec<Range<usize>> {
    let mut found = Vec::new();
    let mut from = 0;
    while let Some(at) = ["https://", "http://"].iter().filter_map(|scheme| text[from..].find(scheme)).min() {
        let start = from + at;
        let rest = &text[start..];
        let length = rest.find(|c: char| c.is_whitespace() || "<>\"'`⟨⟩".contains(c)).unwrap_or(rest.len());
        let address = rest[..length].trim_end_matches(['.', ',', ';', ':', '!', '?', ')', ']']);
        from = start + address.len();
        if !address.ends_with("://") {
            found.push(start..from);
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn url_excludes_trailing_punctuation() {
        let text = "See https://ci.example/1, (http://x.example/a?b=c). https:// is none\nhttps://y.example⟨U+202E⟩";
        let found: Vec<&str> = find_urls(text).into_iter().map(|range| &text[range]).collect();
        assert_eq!(found, ["https://ci.example/1", "http://x.example/a?b=c", "https://y.example"]);
    }
}
