//! Patterns that select the events that a webhook receives.

use governance::event::EventKind;
use governance::support::fields::FieldErrors;
use serde::{Deserialize, Serialize};

/// A pattern that matches event kinds. Patterns sort in the order of [`EventKind::ALL`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum EventPattern {
    /// `*`: every event.
    All,
    /// `request.approved`, or `request.*`. For a wildcard, `first` is the first kind in that category.
    Kinds { first: EventKind, is_wildcard: bool },
}

/// The events that a webhook subscribes to. Has at least one pattern, sorted, with no duplicates or redundant patterns.
/// Wildcards also match kinds that are added later.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "Vec<String>", into = "Vec<String>")]
pub struct EventFilter(Vec<EventPattern>);

impl EventFilter {
    /// Parses patterns such as `*`, `request.*` and `request.approved`. Fails if the list is empty or a pattern is
    /// unknown, and reports errors under `field`.
    pub fn parse<T: AsRef<str>>(field: &str, patterns: &[T]) -> Result<Self, FieldErrors> {
        let mut errors = FieldErrors::default();
        let mut parsed = Vec::new();
        for text in patterns.iter().map(|text| text.as_ref().trim()) {
            match EventPattern::parse(text) {
                Some(pattern) => parsed.push(pattern),
                None => errors.add(field, t!(webhooks.unknown_event, event = text)),
            }
        }
        if patterns.is_empty() {
            errors.add(field, t!(webhooks.no_events));
        }
        let unfiltered: Vec<EventPattern> = parsed.clone();
        parsed.retain(|candidate| !unfiltered.iter().any(|other| other != candidate && other.covers(*candidate)));
        parsed.sort_unstable();
        parsed.dedup();
        errors.or(Self(parsed))
    }

    pub fn all() -> Self {
        Self(vec![EventPattern::All])
    }

    pub fn matches(&self, kind: EventKind) -> bool {
        self.0.iter().any(|pattern| pattern.matches(kind))
    }

    pub fn patterns(&self) -> Vec<String> {
        self.0.iter().map(|pattern| pattern.to_text()).collect()
    }
}

impl TryFrom<Vec<String>> for EventFilter {
    type Error = String;
    fn try_from(patterns: Vec<String>) -> Result<Self, String> {
        Self::parse("events", &patterns)
            .map_err(|errors| errors.0.into_iter().map(|error| error.message).collect::<Vec<_>>().join("; "))
    }
}

impl From<EventFilter> for Vec<String> {
    fn from(filter: EventFilter) -> Self {
        filter.patterns()
    }
}

impl EventPattern {
    fn parse(text: &str) -> Option<Self> {
        if text == "*" {
            return Some(Self::All);
        }
        if let Some(prefix) = text.strip_suffix(".*") {
            let first = EventKind::ALL.iter().copied().find(|kind| category_of(*kind) == prefix)?;
            return Some(Self::Kinds { first, is_wildcard: true });
        }
        text.parse().ok().map(|first| Self::Kinds { first, is_wildcard: false })
    }

    fn matches(self, kind: EventKind) -> bool {
        match self {
            Self::All => true,
            Self::Kinds { first, is_wildcard: true } => category_of(first) == category_of(kind),
            Self::Kinds { first, is_wildcard: false } => first == kind,
        }
    }

    /// Returns whether this pattern matches every kind that `other` matches.
    fn covers(self, other: Self) -> bool {
        match other {
            Self::All => self == Self::All,
            Self::Kinds { first, is_wildcard: false } => self.matches(first),
            Self::Kinds { first, is_wildcard: true } => {
                !matches!(self, Self::Kinds { is_wildcard: false, .. }) && self.matches(first)
            }
        }
    }

    fn to_text(self) -> String {
        match self {
            Self::All => "*".to_owned(),
            Self::Kinds { first, is_wildcard: true } => format!("{}.*", category_of(first)),
            Self::Kinds { first, is_wildcard: false } => first.key().to_owned(),
        }
    }
}

/// Returns the part of a kind's key before the dot, such as `request`.
fn category_of(kind: EventKind) -> &'static str {
    kind.key().split_once('.').map_or(kind.key(), |(category, _)| category)
}

/// Returns the categories of all kinds (`request`, `break_glass`), in the order of [`EventKind::ALL`].
pub fn event_categories() -> Vec<&'static str> {
    let mut categories: Vec<_> = EventKind::ALL.iter().map(|kind| category_of(*kind)).collect();
    categories.dedup();
    categories
}

#[cfg(test)]
mod tests {
    use super::*;
    use EventKind as K;

    fn filter(patterns: &[&str]) -> EventFilter {
        EventFilter::parse("events", patterns).unwrap()
    }

    #[test]
    fn filter_matches_exactly_its_patterns() {
        let assert_matched = |patterns: &[&str], kinds: &[EventKind]| {
            let filter = filter(patterns);
            let found: Vec<_> = K::ALL.iter().copied().filter(|kind| filter.matches(*kind)).collect();
            assert_eq!(found, kinds, "{patterns:?}");
        };
        assert_matched(&["*"], K::ALL);
        assert_matched(&["request.approved"], &[K::RequestApproved]);
        assert_matched(&["token.*"], &[K::TokenIssued, K::TokenRotated, K::TokenConfirmed, K::TokenRevoked]);
        assert_matched(
            &["org_role.deleted", "token.*"],
            &[K::OrgRoleDeleted, K::TokenIssued, K::TokenRotated, K::TokenConfirmed, K::TokenRevoked],
        );
        assert_eq!(EventFilter::all(), filter(&["*"]));
    }

    #[test]
    fn wildcard_matches_every_kind_in_its_category() {
        for kind in K::ALL {
            let (category, _) = kind.key().split_once('.').unwrap();
            let filter = filter(&[&format!("{category}.*")]);
            assert!(filter.matches(*kind), "{}", kind.key());
            let others = K::ALL.iter().filter(|other| !other.key().starts_with(&format!("{category}.")));
            assert_eq!(others.filter(|other| filter.matches(**other)).count(), 0, "{category}");
        }
    }

    #[test]
    fn patterns_are_sorted_and_redundant_ones_removed() {
        let normalize = |patterns: &[&str]| filter(patterns).patterns();
        assert_eq!(
            normalize(&["team.*", " request.approved ", "request.opened"]),
            ["request.opened", "request.approved", "team.*"]
        );
        assert_eq!(normalize(&["request.approved", "request.approved"]), ["request.approved"]);
        assert_eq!(
            normalize(&["request.opened", "request.*", "request.*", "team.created"]),
            ["request.*", "team.created"]
        );
        assert_eq!(normalize(&["team.*", "*", "request.opened"]), ["*"]);
    }

    #[test]
    fn each_unknown_pattern_is_reported() {
        let errors = EventFilter::parse("events", &["request.aproved", "request.opened", "nope.*", "re*"]).unwrap_err();
        let messages: Vec<_> = errors.0.iter().map(|error| (error.field.as_str(), error.message.as_str())).collect();
        assert_eq!(
            messages,
            [
                ("events", "unknown event `request.aproved`. Use `*` for all events"),
                ("events", "unknown event `nope.*`. Use `*` for all events"),
                ("events", "unknown event `re*`. Use `*` for all events"),
            ]
        );
        for text in ["", ".*", "request", "request.", "*.*", "request.opened.*", "Request.*"] {
            assert!(EventFilter::parse("events", &[text]).is_err(), "{text}");
        }
        let none: [&str; 0] = [];
        let errors = EventFilter::parse("events", &none).unwrap_err();
        assert_eq!(errors.message_for("events"), Some("needs at least one event. Use `*` for all events"));
    }

    #[test]
    fn a_filter_is_stored_as_its_patterns() {
        let stored = serde_json::to_string(&filter(&["team.*", "request.opened"])).unwrap();
        assert_eq!(stored, r#"["request.opened","team.*"]"#);
        assert_eq!(serde_json::from_str::<EventFilter>(&stored).unwrap().patterns(), ["request.opened", "team.*"]);
        assert!(serde_json::from_str::<EventFilter>(r#"["nope"]"#).is_err());
        assert!(serde_json::from_str::<EventFilter>("[]").is_err());
    }

    #[test]
    fn each_category_is_listed_once() {
        let nouns = event_categories();
        assert_eq!(nouns[..3], ["request", "break_glass", "policy"]);
        assert!(nouns.contains(&"webhook"));
        let distinct: std::collections::BTreeSet<_> = nouns.iter().collect();
        assert_eq!(distinct.len(), nouns.len());
    }
}
