//! The payload viewer's options, which are all stored in the URL.

use std::str::FromStr;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum View {
    /// A unified diff, or just the payload if there is nothing to compare it with.
    #[default]
    Changes,
    /// A side-by-side diff, with the old text on the left.
    Split,
    /// The payload without a diff.
    Whole,
    /// The payload without a diff, exactly as it was submitted.
    Sent,
}

/// A reference to a line in the text before (`B12`), the text after (`A12`), or a single text (`L12` or `12`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Place {
    /// `B`, `A` or `L`.
    pub of: char,
    /// One-based.
    pub line: usize,
}

impl FromStr for Place {
    type Err = ();
    fn from_str(text: &str) -> Result<Self, ()> {
        let text = text.trim();
        let of = text.chars().next().map(|c| c.to_ascii_uppercase()).filter(|c| "BAL".contains(*c));
        let digits = if of.is_some() { &text[1..] } else { text };
        let line = digits.parse().ok().filter(|line| *line > 0).ok_or(())?;
        Ok(Self { of: of.unwrap_or('L'), line })
    }
}

/// Selects the part of a payload to show, and its layout.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Reading {
    /// The page's path, without a query.
    page: String,
    /// The prefix of query keys and element ids, for pages that show more than one payload.
    prefix: &'static str,
    pub view: View,
    /// Whether all folds are collapsed.
    pub folded: bool,
    /// Whether a diff includes all unchanged lines.
    pub all: bool,
    /// Whether secrets are shown instead of masked.
    pub secrets: bool,
    /// The one-based part to show. Zero selects the part that contains `line`, or else the first part.
    pub part: usize,
    /// The line to jump to.
    pub line: Option<Place>,
    /// Query parameters that links must preserve for the rest of the page, such as another payload or a list.
    beside: Vec<(String, String)>,
}

impl Reading {
    /// Parses `diff=split`, `as=whole`, `as=sent`, `fold=all`, `context=all`, `secrets=show`, `part=2` and `line=A42`.
    /// Each key starts with `prefix`. Invalid values are ignored.
    pub fn of(page: &str, prefix: &'static str, query: impl Fn(&str) -> Option<String>) -> Self {
        let value = |key: &str| query(&format!("{prefix}{key}"));
        let says = |key: &str, word: &str| value(key).as_deref() == Some(word);
        let view = match (value("as").as_deref(), value("diff").as_deref()) {
            (Some("whole"), _) => View::Whole,
            (Some("sent"), _) => View::Sent,
            (_, Some("split")) => View::Split,
            _ => View::Changes,
        };
        Self {
            page: page.to_owned(),
            prefix,
            view,
            folded: says("fold", "all"),
            all: says("context", "all"),
            secrets: says("secrets", "show"),
            part: value("part").and_then(|part| part.parse().ok()).unwrap_or(0),
            line: value("line").and_then(|line| line.parse().ok()),
            beside: Vec::new(),
        }
    }

    /// Preserves the options of another payload on the same page in links.
    #[must_use]
    pub fn beside(self, other: &Self) -> Self {
        Self { beside: other.settings(), ..self }
    }

    /// Preserves other query parameters of the page in links.
    #[must_use]
    pub fn keeping(self, beside: Vec<(String, String)>) -> Self {
        Self { beside, ..self }
    }

    /// Returns the page's path, without a query.
    pub fn page(&self) -> &str {
        &self.page
    }

    pub fn id(&self, of: char, line: usize) -> String {
        format!("{}{of}{line}", self.prefix)
    }

    /// Returns `key` with this payload's prefix.
    pub fn key(&self, key: &str) -> String {
        format!("{}{key}", self.prefix)
    }

    /// Returns the element id of the payload's card.
    pub fn card(&self) -> String {
        format!("{}payload", self.prefix)
    }

    /// Switches to another layout and goes back to the first part.
    #[must_use]
    pub fn viewed(&self, view: View) -> Self {
        Self { view, part: 0, line: None, ..self.clone() }
    }

    /// Switches to another part and clears the target line.
    #[must_use]
    pub fn part(&self, part: usize) -> Self {
        Self { part, line: None, ..self.clone() }
    }

    /// Returns the query parameters for these options, except `part` and `line`.
    pub fn settings(&self) -> Vec<(String, String)> {
        let view = match self.view {
            View::Changes => None,
            View::Split => Some(("diff", "split")),
            View::Whole => Some(("as", "whole")),
            View::Sent => Some(("as", "sent")),
        };
        let rest = [
            self.folded.then_some(("fold", "all")),
            self.all.then_some(("context", "all")),
            self.secrets.then_some(("secrets", "show")),
        ];
        let own = [view].into_iter().chain(rest).flatten().map(|(key, value)| (self.key(key), value.to_owned()));
        own.chain(self.beside.iter().cloned()).collect()
    }

    /// Returns the URL that shows the payload with these options.
    pub fn href(&self) -> String {
        let mut query: Vec<String> = self.settings().iter().map(|(key, value)| pair(key, value)).collect();
        if self.part > 1 {
            query.push(format!("{}={}", self.key("part"), self.part));
        }
        if let Some(Place { of, line }) = self.line {
            query.push(format!("{}={of}{line}", self.key("line")));
        }
        let anchor = self.line.map_or_else(|| self.card(), |place| self.id(place.of, place.line));
        let query = if query.is_empty() { String::new() } else { format!("?{}", query.join("&")) };
        format!("{}{query}#{anchor}", self.page)
    }
}

fn pair(key: &str, value: &str) -> String {
    form_urlencoded::Serializer::new(String::new()).append_pair(key, value).finish()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(query: &str) -> Reading {
        let pairs: Vec<(&str, &str)> = query.split('&').filter_map(|pair| pair.split_once('=')).collect();
        let value = |key: &str| pairs.iter().find(|(k, _)| *k == key).map(|(_, value)| (*value).to_owned());
        Reading::of("/approvals/1", "", value)
    }

    #[test]
    fn the_address_of_what_is_read_asks_for_the_same_again() {
        for query in
            ["", "diff=split", "as=sent&fold=all", "diff=split&context=all&part=3", "context=all&secrets=show&line=A12"]
        {
            let reading = read(query);
            let href = reading.href();
            let again = href.split_once('?').map_or("", |(_, query)| query.split('#').next().unwrap_or_default());
            assert_eq!(again, query);
            assert_eq!(read(again), reading);
        }
    }

    #[test]
    fn of_two_payloads_on_a_page_each_keeps_the_others_layout() {
        let since = Reading { view: View::Split, prefix: "since-", ..read("") };
        let href = read("as=whole").beside(&since).href();
        assert_eq!(href, "/approvals/1?as=whole&since-diff=split#payload");
        let list = vec![("q".to_owned(), "a b".to_owned())];
        let (first, other) = (read("as=whole").keeping(list.clone()), since.keeping(list));
        assert_eq!(first.beside(&other).href(), "/approvals/1?as=whole&since-diff=split&q=a+b#payload");
    }

    #[test]
    fn a_line_is_meant_with_or_without_its_side_and_nonsense_is_no_line() {
        assert_eq!("B7".parse(), Ok(Place { of: 'B', line: 7 }));
        assert_eq!("a7".parse(), Ok(Place { of: 'A', line: 7 }));
        assert_eq!(" 42 ".parse(), Ok(Place { of: 'L', line: 42 }));
        for nonsense in ["", "0", "-1", "L", "é7", "7x", "99999999999999999999999"] {
            assert_eq!(nonsense.parse::<Place>(), Err(()), "{nonsense}");
        }
    }
}
