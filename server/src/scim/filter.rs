//! Parses and evaluates SCIM filters (`userName eq "ana"`) and attribute paths (`emails[type eq "work"].value`).

use std::cmp::Ordering;

use chrono::DateTime;
use governance::support::names;
use serde_json::Value;

use super::schema::{Attribute, AttributeKind, ResourceSchema, as_items};

/// The maximum number of terms in a filter, which also limits the nesting depth.
const MAX_FILTER_TERMS: usize = 100;

/// The maximum length of a filter. Its values are compared with every resource, so long values multiply the work.
const MAX_FILTER_BYTES: usize = 16 * 1024;

#[derive(Clone, Debug)]
pub enum ScimFilter {
    Any(Vec<ScimFilter>),
    All(Vec<ScimFilter>),
    Not(Box<ScimFilter>),
    Present(AttributePath),
    Compare(AttributePath, FilterOperator, Value),
    /// A term on an attribute that Countersign doesn't store. The term never matches.
    Never,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FilterOperator {
    /// Matches values with this ordering: `eq`, `gt` or `lt`.
    Is(Ordering),
    /// Matches values with any other ordering: `ne`, `le` or `ge`.
    IsNot(Ordering),
    Contains,
    StartsWith,
    EndsWith,
}

/// A path to an attribute, optionally narrowed to the items that match a filter, and to one sub-attribute.
#[derive(Clone, Debug)]
pub struct AttributePath {
    pub attribute: &'static Attribute,
    pub filter: Option<Box<ScimFilter>>,
    /// The sub-attribute, such as `value` in `emails.value`.
    pub part: Option<&'static Attribute>,
}

impl AttributePath {
    /// Parses a path. Returns `None` if Countersign doesn't store the attribute.
    pub fn parse(text: &str, schema: &ResourceSchema) -> Result<Option<Self>, String> {
        let mut parser = FilterParser::new(text)?;
        let path = parser.parse_path(AttributeScope::Resource(schema))?;
        parser.expect_end(path)
    }

    /// Returns whether a list item matches the path's filter. Without a filter, every item matches.
    pub fn matches_item(&self, item: &Value) -> bool {
        self.filter.as_ref().is_none_or(|filter| filter.matches(item))
    }

    fn select_values<'a>(&self, resource: &'a Value) -> impl Iterator<Item = &'a Value> {
        let selected = as_items(&resource[self.attribute.name]).iter().filter(|item| self.matches_item(item));
        selected.filter_map(|item| self.part.map_or(Some(item), |part| item.get(part.name)))
    }
}

impl ScimFilter {
    /// Parses a filter. The error message names the expected token and its position.
    pub fn parse(text: &str, schema: &ResourceSchema) -> Result<Self, String> {
        let mut parser = FilterParser::new(text)?;
        let filter = parser.parse_expression(AttributeScope::Resource(schema))?;
        parser.expect_end(filter)
    }

    /// Estimates the cost of one call to [`ScimFilter::matches`], in comparisons of short strings.
    pub fn cost(&self) -> usize {
        match self {
            Self::Any(filters) | Self::All(filters) => filters.iter().map(Self::cost).sum(),
            Self::Not(filter) => filter.cost(),
            Self::Compare(_, _, value) => 1 + value.as_str().map_or(0, str::len) / 64,
            Self::Present(_) | Self::Never => 1,
        }
    }

    pub fn matches(&self, resource: &Value) -> bool {
        match self {
            Self::Any(filters) => filters.iter().any(|filter| filter.matches(resource)),
            Self::All(filters) => filters.iter().all(|filter| filter.matches(resource)),
            Self::Not(filter) => !filter.matches(resource),
            Self::Present(path) => path.select_values(resource).next().is_some(),
            Self::Compare(path, operator, operand) => {
                let kind = path.part.unwrap_or(path.attribute).kind;
                path.select_values(resource).any(|value| operator.evaluate(kind, value, operand))
            }
            Self::Never => false,
        }
    }

    /// Returns the `attribute eq value` conditions that every matching resource must satisfy.
    pub fn required_equalities(&self) -> Vec<(&'static str, &Value)> {
        match self {
            Self::All(filters) => filters.iter().flat_map(Self::required_equalities).collect(),
            Self::Any(filters) if filters.len() == 1 => filters[0].required_equalities(),
            Self::Compare(
                AttributePath { attribute, filter: None, part: None },
                FilterOperator::Is(Ordering::Equal),
                value,
            ) => {
                vec![(attribute.name, value)]
            }
            _ => Vec::new(),
        }
    }
}

impl FilterOperator {
    fn evaluate(self, kind: AttributeKind, value: &Value, operand: &Value) -> bool {
        let normalize = |value: &Value| match (kind, value.as_str()) {
            (AttributeKind::Text, Some(text)) => Some(names::key(text)),
            (AttributeKind::Time, Some(text)) => {
                Some(DateTime::parse_from_rfc3339(text).ok()?.to_utc().format("%FT%T%.9f").to_string())
            }
            (_, text) => Some(text.map_or_else(|| value.to_string(), str::to_owned)),
        };
        normalize(value).zip(normalize(operand)).is_some_and(|(value, operand)| match self {
            Self::Is(order) => value.cmp(&operand) == order,
            Self::IsNot(order) => value.cmp(&operand) != order,
            Self::Contains => value.contains(&operand),
            Self::StartsWith => value.starts_with(&operand),
            Self::EndsWith => value.ends_with(&operand),
        })
    }
}

/// The context in which attribute names are resolved: a whole resource, or a list item inside `[…]`.
#[derive(Clone, Copy)]
enum AttributeScope<'a> {
    Resource(&'a ResourceSchema),
    Item(Option<&'static Attribute>),
}

struct FilterParser<'a> {
    rest: &'a str,
    term_count: usize,
}

impl<'a> FilterParser<'a> {
    fn new(text: &'a str) -> Result<Self, String> {
        if text.len() > MAX_FILTER_BYTES {
            return Err(t!(scim.filter_too_long, max = MAX_FILTER_BYTES / 1024));
        }
        Ok(Self { rest: text, term_count: 0 })
    }

    /// Parses terms joined by `and` and `or`. `and` binds tighter.
    fn parse_expression(&mut self, scope: AttributeScope<'_>) -> Result<ScimFilter, String> {
        let mut any = Vec::new();
        while any.is_empty() || self.consume_keyword("or") {
            let mut all = Vec::new();
            while all.is_empty() || self.consume_keyword("and") {
                all.push(self.parse_term(scope)?);
            }
            any.push(ScimFilter::All(all));
        }
        Ok(ScimFilter::Any(any))
    }

    fn parse_term(&mut self, scope: AttributeScope<'_>) -> Result<ScimFilter, String> {
        self.term_count += 1;
        if self.term_count > MAX_FILTER_TERMS {
            return Err(t!(scim.too_many_terms, most = MAX_FILTER_TERMS));
        }
        if self.consume_keyword("not") {
            return Ok(ScimFilter::Not(Box::new(self.parse_term(scope)?)));
        }
        if self.consume_char('(') {
            return self.parse_bracketed(')', scope);
        }
        let from = self.rest;
        let path = self.parse_path(scope)?;
        let ends_with_item_filter = from[..from.len() - self.rest.len()].trim_end().ends_with(']');
        if self.consume_keyword("pr") || ends_with_item_filter {
            return Ok(path.map_or(ScimFilter::Never, ScimFilter::Present));
        }
        let operator = self.parse_operator()?;
        let value = self.parse_value()?;
        let Some(mut path) = path else { return Ok(ScimFilter::Never) };
        // Comparing a list compares the `value` sub-attribute of its items.
        path.part = path.part.or_else(|| path.attribute.find_sub_attribute("value"));
        let not = |filter| ScimFilter::Not(Box::new(filter));
        let normalized = path.part.unwrap_or(path.attribute).normalize(&value);
        Ok(match (operator, normalized.map_err(|_| t!(scim.cannot_compare, attribute = path.attribute.name, value))?) {
            (FilterOperator::Is(Ordering::Equal), None) if value.is_null() => not(ScimFilter::Present(path)),
            (FilterOperator::IsNot(Ordering::Equal), None) => ScimFilter::Present(path),
            (FilterOperator::IsNot(Ordering::Equal), Some(value)) => ScimFilter::Any(vec![
                not(ScimFilter::Present(path.clone())),
                ScimFilter::Compare(path, operator, value),
            ]),
            (_, normalized) => ScimFilter::Compare(path, operator, normalized.unwrap_or(value)),
        })
    }

    fn parse_operator(&mut self) -> Result<FilterOperator, String> {
        let all = [
            ("eq", FilterOperator::Is(Ordering::Equal)),
            ("gt", FilterOperator::Is(Ordering::Greater)),
            ("lt", FilterOperator::Is(Ordering::Less)),
            ("ne", FilterOperator::IsNot(Ordering::Equal)),
            ("le", FilterOperator::IsNot(Ordering::Greater)),
            ("ge", FilterOperator::IsNot(Ordering::Less)),
            ("co", FilterOperator::Contains),
            ("sw", FilterOperator::StartsWith),
            ("ew", FilterOperator::EndsWith),
        ];
        let found = all.into_iter().find(|(word, _)| self.consume_keyword(word));
        found.map(|(_, operator)| operator).ok_or_else(|| self.expected_message(t!(scim.an_operator)))
    }

    fn parse_value(&mut self) -> Result<Value, String> {
        if self.rest.trim_start().starts_with('"') {
            let mut texts = serde_json::Deserializer::from_str(self.rest).into_iter::<String>();
            let text =
                texts.next().and_then(Result::ok).ok_or_else(|| self.expected_message(t!(scim.a_complete_text)))?;
            self.rest = &self.rest[texts.byte_offset()..];
            return Ok(text.into());
        }
        let error = self.expected_message(t!(scim.a_value));
        match self.next_word() {
            "null" => Ok(Value::Null),
            word if word.is_empty() || word.starts_with('\'') => Err(error),
            word => Ok(word.into()),
        }
    }

    fn parse_path(&mut self, scope: AttributeScope<'_>) -> Result<Option<AttributePath>, String> {
        let word = match (self.next_word(), scope) {
            ("", _) => return Err(self.expected_message(t!(scim.an_attribute))),
            (word, AttributeScope::Resource(schema)) => schema.strip_urn_prefix(word),
            (word, AttributeScope::Item(_)) => word,
        };
        let (name, mut part) = word.split_once('.').map_or((word, None), |(name, part)| (name, Some(part)));
        let attribute = match scope {
            AttributeScope::Resource(schema) => schema.find_attribute(name),
            AttributeScope::Item(list) => list.and_then(|list| list.find_sub_attribute(name)),
        };
        let mut filter = None;
        if self.consume_char('[') {
            filter = Some(Box::new(self.parse_bracketed(']', AttributeScope::Item(attribute))?));
            part = self.consume_char('.').then(|| self.next_word()).or(part);
        }
        Ok(attribute.and_then(|attribute| match part {
            Some(part) => Some(AttributePath { attribute, filter, part: Some(attribute.find_sub_attribute(part)?) }),
            None => Some(AttributePath { attribute, filter, part: None }),
        }))
    }

    /// Parses an expression, followed by the closing bracket `end`.
    fn parse_bracketed(&mut self, end: char, scope: AttributeScope<'_>) -> Result<ScimFilter, String> {
        let filter = self.parse_expression(scope)?;
        if self.consume_char(end) { Ok(filter) } else { Err(self.expected_message(&end.to_string())) }
    }

    fn next_word(&mut self) -> &'a str {
        let rest = self.rest.trim_start();
        let end = rest.find(|letter: char| letter.is_whitespace() || "()[]\"".contains(letter)).unwrap_or(rest.len());
        self.rest = &rest[end..];
        &rest[..end]
    }

    /// Consumes the next word if it equals `keyword`, ignoring case.
    fn consume_keyword(&mut self, keyword: &str) -> bool {
        let before = self.rest;
        let found = self.next_word().eq_ignore_ascii_case(keyword);
        if !found {
            self.rest = before;
        }
        found
    }

    /// Consumes the next non-whitespace character if it equals `expected`.
    fn consume_char(&mut self, expected: char) -> bool {
        let after = self.rest.trim_start().strip_prefix(expected);
        self.rest = after.unwrap_or(self.rest);
        after.is_some()
    }

    /// Returns `parsed` if no input is left.
    fn expect_end<T>(&self, parsed: T) -> Result<T, String> {
        if self.rest.trim().is_empty() { Ok(parsed) } else { Err(self.expected_message(t!(scim.to_end))) }
    }

    /// Builds the error message for a missing token. `what` describes the expected token.
    fn expected_message(&self, what: &str) -> String {
        match self.rest.trim() {
            "" => t!(scim.needs_at_end, what),
            rest => t!(scim.needs_at, what, rest),
        }
    }
}
