//! Parses the TOML files that hold the texts.

use std::collections::{BTreeMap, BTreeSet};
use toml::de::{DeTable, DeValue};

/// The placeholder that selects the plural form.
pub const COUNT_PLACEHOLDER: &str = "count";

/// The value of a key: one text, or singular and plural forms.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TextEntry {
    Plain(TextTemplate),
    Plural { one: TextTemplate, other: TextTemplate },
}

/// A text with placeholders in `format!` syntax.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TextTemplate {
    pub source: String,
    pub parts: Vec<TextPart>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TextPart {
    Literal(String),
    Placeholder(String),
}

/// Parses a file's contents into entries by key.
pub fn parse_entries(file: &str) -> Result<BTreeMap<String, TextEntry>, String> {
    let table = DeTable::parse(file).map_err(|error| error.to_string())?;
    let entries = table.get_ref().iter().map(|(key, value)| {
        let entry = TextEntry::parse(value.get_ref()).map_err(|reason| format!("{key}: {reason}"))?;
        Ok((key.to_string(), entry))
    });
    entries.collect()
}

impl TextEntry {
    fn parse(value: &DeValue<'_>) -> Result<Self, String> {
        const SYNTAX_HINT: &str = r#"write a text in quotes, or { one = "…", other = "…" }"#;
        match value {
            DeValue::String(source) => TextTemplate::parse(source).map(Self::Plain),
            DeValue::Table(forms) if forms.len() == 2 => {
                let form = |name: &str| {
                    TextTemplate::parse(forms.get(name).and_then(|form| form.get_ref().as_str()).ok_or(SYNTAX_HINT)?)
                };
                Ok(Self::Plural { one: form("one")?, other: form("other")? })
            }
            _ => Err(SYNTAX_HINT.to_owned()),
        }
    }

    /// Returns the names of the placeholders that a call must supply.
    pub fn placeholders(&self) -> BTreeSet<&str> {
        match self {
            Self::Plain(text) => text.placeholders().collect(),
            Self::Plural { one, other } => {
                one.placeholders().chain(other.placeholders()).chain([COUNT_PLACEHOLDER]).collect()
            }
        }
    }
}

impl TextTemplate {
    fn parse(source: &str) -> Result<Self, String> {
        let (mut parts, mut literal, mut rest) = (Vec::new(), String::new(), source);
        while let Some(at) = rest.find(['{', '}']) {
            literal.push_str(&rest[..at]);
            rest = &rest[at..];
            if rest.starts_with("{{") || rest.starts_with("}}") {
                literal.push_str(&rest[..1]);
                rest = &rest[2..];
                continue;
            }
            let (name, after) =
                split_placeholder(rest).ok_or("write a placeholder as {name}, and a brace as {{ or }}")?;
            if !literal.is_empty() {
                parts.push(TextPart::Literal(std::mem::take(&mut literal)));
            }
            parts.push(TextPart::Placeholder(name.to_owned()));
            rest = after;
        }
        literal.push_str(rest);
        if !literal.is_empty() {
            parts.push(TextPart::Literal(literal));
        }
        Ok(Self { source: source.to_owned(), parts })
    }

    pub fn placeholders(&self) -> impl Iterator<Item = &str> {
        self.parts.iter().filter_map(|part| match part {
            TextPart::Placeholder(name) => Some(name.as_str()),
            TextPart::Literal(_) => None,
        })
    }

    /// Returns the text with braces unescaped, if it has no placeholders.
    pub fn as_literal(&self) -> Option<&str> {
        match self.parts.as_slice() {
            [] => Some(""),
            [TextPart::Literal(words)] => Some(words),
            _ => None,
        }
    }
}

/// Splits a leading `{name}` or `{name:format}` into the name and the remaining text.
fn split_placeholder(text: &str) -> Option<(&str, &str)> {
    let (inside, after) = text.strip_prefix('{')?.split_once('}')?;
    let name = inside.split_once(':').map_or(inside, |(name, _)| name);
    let is_name = name.starts_with(|first: char| first.is_ascii_alphabetic())
        && name.chars().all(|letter| letter.is_ascii_alphanumeric() || letter == '_');
    is_name.then_some((name, after))
}
