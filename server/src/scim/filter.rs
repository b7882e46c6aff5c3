//! Parses and evaluates SCIM filters (`userName eq "ana"`) and attribute paths (`emails[type eq "work"].value`).

use std::cmp::Ordering;

use chrono::DateTime;
use governance::names;
use serde_json::Value;

use super::schema::{Attribute, Kind, Schema, items};

/// The maximum number of terms in a filter, which also limits the nesting depth.
const MOST_TERMS: usize = 100;

/// The maximum length of a filter. Its values are compared with every resource, so long values multiply the work.
const MAX_BYTES: usize = 16 * 1024;

#[derive(Clone, Debug)]
pub enum Filter {
    Any(Vec<Filter>),
    All(Vec<Filter>),
    Not(Box<Filter>),
    Present(Path),
    Compare(Path, Operator, Value),
    /// A term on an attribute that Countersign doesn't store. The term never matches.
    Never,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Operator {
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
pub struct Path {
    pub attribute: &'static Attribute,
    pub filter: Option<Box<Filter>>,
    /// The sub-attribute, such as `value` in `emails.value`.
    pub part: Option<&'static Attribute>,
}

impl Path {
    /// Parses a path. Returns `None` if Countersign doesn't store the attribute.
    pub fn parse(text: &str, schema: &Schema) -> Result<Option<Self>, String> {
        let mut parser = Parser::new(text)?;
        let path = parser.path(Scope::Resource(schema))?;
        parser.end(path)
    }

    /// Returns whether a list item matches the path's filter. Without a filter, every item matches.
    pub fn selects(&self, item: &Value) -> bool {
        self.filter.as_ref().is_none_or(|filter| filter.matches(item))
    }

    fn values<'a>(&self, resource: &'a Value) -> impl Iterator<Item = &'a Value> {
        let selected = items(&resource[self.attribute.name]).iter().filter(|item| self.selects(item));
        selected.filter_map(|item| self.part.map_or(Some(item), |part| item.get(part.name)))
    }
}

impl Filter {
    /// Parses a filter. The error message names the expected token and its position.
    pub fn parse(text: &str, schema: &Schema) -> Result<Self, String> {
        let mut parser = Parser::new(text)?;
        let filter = parser.any(Scope::Resource(schema))?;
        parser.end(filter)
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
            Self::Present(path) => path.values(resource).next().is_some(),
            Self::Compare(path, operator, wanted) => {
                let kind = path.part.unwrap_or(path.attribute).kind;
                path.values(resource).any(|value| operator.holds(kind, value, wanted))
            }
            Self::Never => false,
        }
    }

    /// Returns the `attribute eq value` conditions that every matching resource must satisfy.
    pub fn equalities(&self) -> Vec<(&'static str, &Value)> {
        match self {
            Self::All(filters) => filters.iter().flat_map(Self::equalities).collect(),
            Self::Any(filters) if filters.len() == 1 => filters[0].equalities(),
            Self::Compare(Path { attribute, filter: None, part: None }, Operator::Is(Ordering::Equal), value) => {
                vec![(attribute.name, value)]
            }
            _ => Vec::new(),
        }
    }
}

impl Operator {
    fn holds(self, kind: Kind, value: &Value, wanted: &Value) -> bool {
        let comparable = |value: &Value| match (kind, value.as_str()) {
            (Kind::Text, Some(text)) => Some(names::key(text)),
            (Kind::Time, Some(text)) => {
                Some(DateTime::parse_from_rfc3339(text).ok()?.to_utc().format("%FT%T%.9f").to_string())
            }
            (_, text) => Some(text.map_or_else(|| value.to_string(), str::to_owned)),
        };
        comparable(value).zip(comparable(wanted)).is_some_and(|(value, wanted)| match self {
            Self::Is(order) => value.cmp(&wanted) == order,
            Self::IsNot(order) => value.cmp(&wanted) != order,
            Self::Contains => value.contains(&wanted),
            Self::StartsWith => value.starts_with(&wanted),
            Self::EndsWith => value.ends_with(&wanted),
        })
    }
}

/// The context in which attribute names are resolved: a whole resource, or a list item inside `[…]`.
#[derive(Clone, Copy)]
enum Scope<'a> {
    Resource(&'a Schema),
    Item(Option<&'static Attribute>),
}

struct Parser<'a> {
    rest: &'a str,
    terms: usize,
}

impl<'a> Parser<'a> {
    fn new(text: &'a str) -> Result<Self, String> {
        if text.len() > MAX_BYTES {
            return Err(t!(scim.filter_too_long, max = MAX_BYTES / 1024));
        }
        Ok(Self { rest: text, terms: 0 })
    }

    /// Parses terms joined by `and` and `or`. `and` binds tighter.
    fn any(&mut self, scope: Scope<'_>) -> Result<Filter, String> {
        let mut any = Vec::new();
        while any.is_empty() || self.keyword("or") {
            let mut all = Vec::new();
            while all.is_empty() || self.keyword("and") {
                all.push(self.term(scope)?);
            }
            any.push(Filter::All(all));
        }
        Ok(Filter::Any(any))
    }

    fn term(&mut self, scope: Scope<'_>) -> Result<Filter, String> {
        self.terms += 1;
        if self.terms > MOST_TERMS {
            return Err(t!(scim.too_many_terms, most = MOST_TERMS));
        }
        if self.keyword("not") {
            return Ok(Filter::Not(Box::new(self.term(scope)?)));
        }
        if self.mark('(') {
            return self.until(')', scope);
        }
        let from = self.rest;
        let path = self.path(scope)?;
        let is_whole = from[..from.len() - self.rest.len()].trim_end().ends_with(']');
        if self.keyword("pr") || is_whole {
            return Ok(path.map_or(Filter::Never, Filter::Present));
        }
        let operator = self.operator()?;
        let value = self.value()?;
        let Some(mut path) = path else { return Ok(Filter::Never) };
        // Comparing a list compares the `value` sub-attribute of its items.
        path.part = path.part.or_else(|| path.attribute.part("value"));
        let not = |filter| Filter::Not(Box::new(filter));
        let read = path.part.unwrap_or(path.attribute).read(&value);
        Ok(match (operator, read.map_err(|_| t!(scim.cannot_compare, attribute = path.attribute.name, value))?) {
            (Operator::Is(Ordering::Equal), None) if value.is_null() => not(Filter::Present(path)),
            (Operator::IsNot(Ordering::Equal), None) => Filter::Present(path),
            (Operator::IsNot(Ordering::Equal), Some(value)) => {
                Filter::Any(vec![not(Filter::Present(path.clone())), Filter::Compare(path, operator, value)])
            }
            (_, read) => Filter::Compare(path, operator, read.unwrap_or(value)),
        })
    }

    fn operator(&mut self) -> Result<Operator, String> {
        let all = [
            ("eq", Operator::Is(Ordering::Equal)),
            ("gt", Operator::Is(Ordering::Greater)),
            ("lt", Operator::Is(Ordering::Less)),
            ("ne", Operator::IsNot(Ordering::Equal)),
            ("le", Operator::IsNot(Ordering::Greater)),
            ("ge", Operator::IsNot(Ordering::Less)),
            ("co", Operator::Contains),
            ("sw", Operator::StartsWith),
            ("ew", Operator::EndsWith),
        ];
        let found = all.into_iter().find(|(word, _)| self.keyword(word));
        found.map(|(_, operator)| operator).ok_or_else(|| self.needs(t!(scim.an_operator)))
    }

    fn value(&mut self) -> Result<Value, String> {
        if self.rest.trim_start().starts_with('"') {
            let mut texts = serde_json::Deserializer::from_str(self.rest).into_iter::<String>();
            let text = texts.next().and_then(Result::ok).ok_or_else(|| self.needs(t!(scim.a_complete_text)))?;
            self.rest = &self.rest[texts.byte_offset()..];
            return Ok(text.into());
        }
        let needs = self.needs(t!(scim.a_value));
        match self.word() {
            "null" => Ok(Value::Null),
            word if word.is_empty() || word.starts_with('\'') => Err(needs),
            word => Ok(word.into()),
        }
    }

    fn path(&mut self, scope: Scope<'_>) -> Result<Option<Path>, String> {
        let word = match (self.word(), scope) {
            ("", _) => return Err(self.needs(t!(scim.an_attribute))),
            (word, Scope::Resource(schema)) => schema.relative(word),
            (word, Scope::Item(_)) => word,
        };
        let (name, mut part) = word.split_once('.').map_or((word, None), |(name, part)| (name, Some(part)));
        let attribute = match scope {
            Scope::Resource(schema) => schema.attribute(name),
            Scope::Item(list) => list.and_then(|list| list.part(name)),
        };
        let mut filter = None;
        if self.mark('[') {
            filter = Some(Box::new(self.until(']', Scope::Item(attribute))?));
            part = self.mark('.').then(|| self.word()).or(part);
        }
        Ok(attribute.and_then(|attribute| match part {
            Some(part) => Some(Path { attribute, filter, part: Some(attribute.part(part)?) }),
            None => Some(Path { attribute, filter, part: None }),
        }))
    }

    /// Parses an expression, followed by the closing bracket `end`.
    fn until(&mut self, end: char, scope: Scope<'_>) -> Result<Filter, String> {
        let filter = self.any(scope)?;
        if self.mark(end) { Ok(filter) } else { Err(self.needs(&end.to_string())) }
    }

    fn word(&mut self) -> &'a str {
        let rest = self.rest.trim_start();
        let end = rest.find(|letter: char| letter.is_whitespace() || "()[]\"".contains(letter)).unwrap_or(rest.len());
        self.rest = &rest[end..];
        &rest[..end]
    }

    /// Consumes the next word if it equals `keyword`, ignoring case.
    fn keyword(&mut self, wanted: &str) -> bool {
        let before = self.rest;
        let found = self.word().eq_ignore_ascii_case(wanted);
        if !found {
            self.rest = before;
        }
        found
    }

    /// Consumes the next non-whitespace character if it equals `expected`.
    fn mark(&mut self, wanted: char) -> bool {
        let after = self.rest.trim_start().strip_prefix(wanted);
        self.rest = after.unwrap_or(self.rest);
        after.is_some()
    }

    /// Returns `parsed` if no input is left.
    fn end<T>(&self, read: T) -> Result<T, String> {
        if self.rest.trim().is_empty() { Ok(read) } else { Err(self.needs(t!(scim.to_end))) }
    }

    /// Builds the error message for a missing token. `what` describes the expected token.
    fn needs(&self, what: &str) -> String {
        match self.rest.trim() {
            "" => t!(scim.needs_at_end, what),
            rest => t!(scim.needs_at, what, rest),
        }
    }
}
