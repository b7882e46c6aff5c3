//! Parses the TOML files that hold the texts.

use std::collections::{BTreeMap, BTreeSet};
use toml::de::{DeTable, DeValue};

/// The placeholder that selects the plural form.
pub const COUNT: &str = "count";

/// The value of a key: one text, or singular and plural forms.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Entry {
    Plain(Text),
    Counted { one: Text, other: Text },
}

/// A text with placeholders in `format!` syntax.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Text {
    pub written: String,
    pub parts: Vec<Part>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Part {
    Words(String),
    Placeholder(String),
}

/// Parses a file's contents into entries by key.
pub fn entries(file: &str) -> Result<BTreeMap<String, Entry>, String> {
    let table = DeTable::parse(file).map_err(|error| error.to_string())?;
    let entries = table.get_ref().iter().map(|(key, value)| {
        let entry = Entry::read(value.get_ref()).map_err(|why| format!("{key}: {why}"))?;
        Ok((key.to_string(), entry))
    });
    entries.collect()
}

impl Entry {
    fn read(value: &DeValue<'_>) -> Result<Self, String> {
        const SHAPE: &str = r#"write a text in quotes, or { one = "…", other = "…" }"#;
        match value {
            DeValue::String(written) => Text::read(written).map(Self::Plain),
            DeValue::Table(forms) if forms.len() == 2 => {
                let form =
                    |name: &str| Text::read(forms.get(name).and_then(|form| form.get_ref().as_str()).ok_or(SHAPE)?);
                Ok(Self::Counted { one: form("one")?, other: form("other")? })
            }
            _ => Err(SHAPE.to_owned()),
        }
    }

    /// Returns the names of the placeholders that a call must supply.
    pub fn placeholders(&self) -> BTreeSet<&str> {
        match self {
            Self::Plain(text) => text.placeholders().collect(),
            Self::Counted { one, other } => one.placeholders().chain(other.placeholders()).chain([COUNT]).collect(),
        }
    }
}

impl Text {
    fn read(written: &str) -> Result<Self, String> {
        let (mut parts, mut words, mut rest) = (Vec::new(), String::new(), written);
        while let Some(at) = rest.find(['{', '}']) {
            words.push_str(&rest[..at]);
            rest = &rest[at..];
            if rest.starts_with("{{") || rest.starts_with("}}") {
                words.push_str(&rest[..1]);
                rest = &rest[2..];
                continue;
            }
            let (name, after) = placeholder(rest).ok_or("write a placeholder as {name}, and a brace as {{ or }}")?;
            if !words.is_empty() {
                parts.push(Part::Words(std::mem::take(&mut words)));
            }
            parts.push(Part::Placeholder(name.to_owned()));
            rest = after;
        }
        words.push_str(rest);
        if !words.is_empty() {
            parts.push(Part::Words(words));
        }
        Ok(Self { written: written.to_owned(), parts })
    }

    pub fn placeholders(&self) -> impl Iterator<Item = &str> {
        self.parts.iter().filter_map(|part| match part {
            Part::Placeholder(name) => Some(name.as_str()),
            Part::Words(_) => None,
        })
    }

    /// Returns the text with braces unescaped, if it has no placeholders.
    pub fn fixed(&self) -> Option<&str> {
        match self.parts.as_slice() {
            [] => Some(""),
            [Part::Words(words)] => Some(words),
            _ => None,
        }
    }
}

/// Splits a leading `{name}` or `{name:format}` into the name and the remaining text.
fn placeholder(text: &str) -> Option<(&str, &str)> {
    let (inside, after) = text.strip_prefix('{')?.split_once('}')?;
    let name = inside.split_once(':').map_or(inside, |(name, _)| name);
    let is_name = name.starts_with(|first: char| first.is_ascii_alphabetic())
        && name.chars().all(|letter| letter.is_ascii_alphanumeric() || letter == '_');
    is_name.then_some((name, after))
}
