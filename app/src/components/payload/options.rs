//! The payload viewer's options, which are all stored in the URL.

use std::str::FromStr;

use super::parts::{MAX_ROWS_PER_PART, MAX_ROWS_PER_SECOND_PAYLOAD};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum PayloadLayout {
    /// A unified diff, or just the payload if there is nothing to compare it with.
    #[default]
    Changes,
    /// A side-by-side diff, with the old text on the left.
    Split,
    /// The payload without a diff.
    Whole,
    /// The payload without a diff, exactly as it was submitted.
    AsSubmitted,
}

/// A line reference in a URL, such as `B12`, `A12` or `L12`. A bare `12` means `L12`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LineRef {
    /// `B` (before), `A` (after) or `L` (single text).
    pub side: char,
    /// One-based.
    pub line: usize,
}

impl FromStr for LineRef {
    type Err = ();
    fn from_str(text: &str) -> Result<Self, ()> {
        let text = text.trim();
        let of = text.chars().next().map(|c| c.to_ascii_uppercase()).filter(|c| "BAL".contains(*c));
        let digits = if of.is_some() { &text[1..] } else { text };
        let line = digits.parse().ok().filter(|line| *line > 0).ok_or(())?;
        Ok(Self { side: of.unwrap_or('L'), line })
    }
}

/// Selects the part of a payload to show, and its layout.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ViewerOptions {
    /// The page's path, without a query.
    page: String,
    /// The prefix of query keys and element ids, for pages that show more than one payload.
    prefix: &'static str,
    pub view: PayloadLayout,
    /// Whether all folds are collapsed.
    pub folded: bool,
    /// Whether a diff includes all unchanged lines.
    pub show_all_lines: bool,
    /// Whether secrets are shown instead of masked.
    pub reveal_secrets: bool,
    /// Whether the viewer isn't allowed to reveal them.
    pub locks_secrets: bool,
    /// The one-based part (page of the payload) to show. Zero selects the part that contains `line`, or else the first.
    pub part: usize,
    /// The line to jump to.
    pub line: Option<LineRef>,
    /// The number of the request whose payload stands in for a missing current version.
    pub base: Option<u64>,
    /// Query parameters that links must preserve for the rest of the page, such as another payload or a list.
    extra_params: Vec<(String, String)>,
}

impl ViewerOptions {
    /// Parses `diff=split`, `as=whole`, `as=sent`, `fold=all`, `context=all`, `secrets=show`, `part=2` and `line=A42`.
    /// Each key starts with `prefix`. Invalid values are ignored.
    pub fn from_query(page: &str, prefix: &'static str, query: impl Fn(&str) -> Option<String>) -> Self {
        let value = |key: &str| query(&format!("{prefix}{key}"));
        let has_value = |key: &str, word: &str| value(key).as_deref() == Some(word);
        let view = match (value("as").as_deref(), value("diff").as_deref()) {
            (Some("whole"), _) => PayloadLayout::Whole,
            (Some("sent"), _) => PayloadLayout::AsSubmitted,
            (_, Some("split")) => PayloadLayout::Split,
            _ => PayloadLayout::Changes,
        };
        Self {
            page: page.to_owned(),
            prefix,
            view,
            folded: has_value("fold", "all"),
            show_all_lines: has_value("context", "all"),
            reveal_secrets: has_value("secrets", "show"),
            locks_secrets: false,
            part: value("part").and_then(|part| part.parse().ok()).unwrap_or(0),
            line: value("line").and_then(|line| line.parse().ok()),
            base: None,
            extra_params: Vec::new(),
        }
    }

    /// Keeps the secrets hidden whatever the URL says, unless the viewer `can_reveal` them.
    #[must_use]
    pub fn allowing_secrets(self, can_reveal: bool) -> Self {
        Self {
            reveal_secrets: self.reveal_secrets && can_reveal,
            locks_secrets: self.locks_secrets || !can_reveal,
            ..self
        }
    }

    #[must_use]
    pub fn with_base(self, base: Option<u64>) -> Self {
        Self { base, ..self }
    }

    /// Preserves the options of another payload on the same page in links.
    #[must_use]
    pub fn preserving_options_of(self, other: &Self) -> Self {
        Self { extra_params: other.query_params(), ..self }
    }

    /// Preserves other query parameters of the page in links.
    #[must_use]
    pub fn with_extra_params(self, params: Vec<(String, String)>) -> Self {
        Self { extra_params: params, ..self }
    }

    pub(super) const fn max_rows(&self) -> usize {
        if self.prefix.is_empty() { MAX_ROWS_PER_PART } else { MAX_ROWS_PER_SECOND_PAYLOAD }
    }

    pub fn page(&self) -> &str {
        &self.page
    }

    pub fn line_id(&self, side: char, line: usize) -> String {
        format!("{}{side}{line}", self.prefix)
    }

    /// Returns `key` with this payload's prefix.
    pub fn query_key(&self, key: &str) -> String {
        format!("{}{key}", self.prefix)
    }

    /// Returns the element id of the payload's card.
    pub fn card_id(&self) -> String {
        format!("{}payload", self.prefix)
    }

    /// Switches to another layout and goes back to the first part.
    #[must_use]
    pub fn with_layout(&self, view: PayloadLayout) -> Self {
        Self { view, part: 0, line: None, ..self.clone() }
    }

    /// Switches to another part and clears `line`.
    #[must_use]
    pub fn with_part(&self, part: usize) -> Self {
        Self { part, line: None, ..self.clone() }
    }

    /// Whether the URL asks for nothing about this payload.
    pub fn is_default(&self) -> bool {
        let has_switch = self.folded || self.show_all_lines || self.reveal_secrets;
        self.view == PayloadLayout::Changes && !has_switch && self.part == 0 && self.line.is_none()
    }

    /// Returns the query parameters for these options, except `part` and `line`.
    pub fn query_params(&self) -> Vec<(String, String)> {
        let view = match self.view {
            PayloadLayout::Changes => None,
            PayloadLayout::Split => Some(("diff", "split")),
            PayloadLayout::Whole => Some(("as", "whole")),
            PayloadLayout::AsSubmitted => Some(("as", "sent")),
        };
        let rest = [
            self.folded.then_some(("fold", "all")),
            self.show_all_lines.then_some(("context", "all")),
            self.reveal_secrets.then_some(("secrets", "show")),
        ];
        let own = [view].into_iter().chain(rest).flatten().map(|(key, value)| (self.query_key(key), value.to_owned()));
        own.chain(self.extra_params.iter().cloned()).collect()
    }

    /// Returns the URL that shows the payload with these options.
    pub fn href(&self) -> String {
        let mut query: Vec<String> =
            self.query_params().iter().map(|(key, value)| encode_query_pair(key, value)).collect();
        if self.part > 1 {
            query.push(format!("{}={}", self.query_key("part"), self.part));
        }
        if let Some(LineRef { side: of, line }) = self.line {
            query.push(format!("{}={of}{line}", self.query_key("line")));
        }
        let anchor = self.line.map_or_else(|| self.card_id(), |place| self.line_id(place.side, place.line));
        let query = if query.is_empty() { String::new() } else { format!("?{}", query.join("&")) };
        format!("{}{query}#{anchor}", self.page)
    }
}

fn encode_query_pair(key: &str, value: &str) -> String {
    form_urlencoded::Serializer::new(String::new()).append_pair(key, value).finish()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse_options(query: &str) -> ViewerOptions {
        let pairs: Vec<(&str, &str)> = query.split('&').filter_map(|pair| pair.split_once('=')).collect();
        let value = |key: &str| pairs.iter().find(|(k, _)| *k == key).map(|(_, value)| (*value).to_owned());
        ViewerOptions::from_query("/approvals/1", "", value)
    }

    #[test]
    fn options_round_trip_through_the_url() {
        for query in
            ["", "diff=split", "as=sent&fold=all", "diff=split&context=all&part=3", "context=all&secrets=show&line=A12"]
        {
            let reading = parse_options(query);
            let href = reading.href();
            let again = href.split_once('?').map_or("", |(_, query)| query.split('#').next().unwrap_or_default());
            assert_eq!(again, query);
            assert_eq!(parse_options(again), reading);
        }
    }

    #[test]
    fn links_preserve_the_other_payloads_options() {
        let since = ViewerOptions { view: PayloadLayout::Split, prefix: "since-", ..parse_options("") };
        let href = parse_options("as=whole").preserving_options_of(&since).href();
        assert_eq!(href, "/approvals/1?as=whole&since-diff=split#payload");
        let list = vec![("q".to_owned(), "a b".to_owned())];
        let (first, other) = (parse_options("as=whole").with_extra_params(list.clone()), since.with_extra_params(list));
        assert_eq!(first.preserving_options_of(&other).href(), "/approvals/1?as=whole&since-diff=split&q=a+b#payload");
    }

    #[test]
    fn line_ref_has_an_optional_side_and_rejects_invalid_input() {
        assert_eq!("B7".parse(), Ok(LineRef { side: 'B', line: 7 }));
        assert_eq!("a7".parse(), Ok(LineRef { side: 'A', line: 7 }));
        assert_eq!(" 42 ".parse(), Ok(LineRef { side: 'L', line: 42 }));
        for nonsense in ["", "0", "-1", "L", "é7", "7x", "99999999999999999999999"] {
            assert_eq!(nonsense.parse::<LineRef>(), Err(()), "{nonsense}");
        }
    }
}
