//! Parses and expands the arguments of `t!` and `rich!`: `area.key, name, other = value`.

use crate::area;
use crate::text::{COUNT, Entry, Text};
use proc_macro2::{Ident, Spacing, TokenStream, TokenTree};
use quote::{format_ident, quote};

/// A macro call: a text, and a value for each of its placeholders.
pub struct Call {
    pub entry: Entry,
    /// The placeholder values in call order, which is also their evaluation order.
    values: Vec<(Ident, TokenStream)>,
}

impl Call {
    pub fn read(input: TokenStream) -> Result<Self, String> {
        let tokens: Vec<TokenTree> = input.into_iter().collect();
        let (area, key, rest) = match tokens.as_slice() {
            [TokenTree::Ident(area), dot, TokenTree::Ident(key), rest @ ..] if is(dot, '.') => (area, key, rest),
            _ => return Err("name a text as area.key".to_owned()),
        };
        let entry = area::entry(&area.to_string(), &key.to_string())?;
        let values = values(rest).ok_or("give each value as `, name` or `, name = value`")?;
        let mut given: Vec<String> = values.iter().map(|(name, _)| name.to_string()).collect();
        given.sort();
        let needed = Vec::from_iter(entry.placeholders());
        if given != needed {
            return Err(format!(
                "{key} in words/{area}.toml has the placeholders {needed:?}, but the code gives {given:?}"
            ));
        }
        Ok(Self { entry, values })
    }

    /// Returns the expression for a placeholder.
    pub fn value(&self, name: &str) -> TokenStream {
        self.values.iter().filter(|(own, _)| own == name).map(|(_, value)| value.clone()).collect()
    }

    /// Returns the text if it has no placeholders.
    pub fn fixed(&self) -> Option<&str> {
        match &self.entry {
            Entry::Plain(text) => text.fixed(),
            Entry::Counted { .. } => None,
        }
    }

    /// Expands to a string literal, or to an expression that builds a `String`.
    pub fn string(mut self) -> TokenStream {
        if let Some(fixed) = self.fixed() {
            return quote!(#fixed);
        }
        match self.entry.clone() {
            Entry::Plain(text) => self.formatted(&text),
            Entry::Counted { one, other } => {
                let (count, counted) = (self.value(COUNT), format_ident!("__count"));
                for (_, value) in self.values.iter_mut().filter(|(name, _)| name == COUNT) {
                    *value = quote!(#counted);
                }
                let (one, other) = (self.formatted(&one), self.formatted(&other));
                quote!({ let #counted = #count; if #counted == 1 { #one } else { #other } })
            }
        }
    }

    fn formatted(&self, text: &Text) -> TokenStream {
        if let Some(fixed) = text.fixed() {
            return quote!(::std::string::String::from(#fixed));
        }
        let used = self.values.iter().filter(|(name, _)| text.placeholders().any(|used| name == used));
        let (written, values) = (&text.written, used.map(|(name, value)| quote!(#name = #value)));
        quote!(::std::format!(#written #(, #values)*))
    }
}

/// Parses `, name` and `, name = value`. A value can be markup, so it isn't parsed: it ends at the next name.
fn values(tokens: &[TokenTree]) -> Option<Vec<(Ident, TokenStream)>> {
    let mut rest = tokens.split_last().filter(|(last, _)| is(last, ',')).map_or(tokens, |(_, rest)| rest);
    let mut values = Vec::new();
    while !rest.is_empty() {
        let name = name_at(rest)?;
        let end = (2..rest.len()).find(|&at| name_at(&rest[at..]).is_some()).unwrap_or(rest.len());
        let value = if end == 2 { quote!(#name) } else { rest[3..end].iter().cloned().collect() };
        values.push((name.clone(), value));
        rest = &rest[end..];
    }
    Some(values)
}

fn name_at(tokens: &[TokenTree]) -> Option<&Ident> {
    let [comma, TokenTree::Ident(name), after @ ..] = tokens else { return None };
    let is_name = match after {
        [] => true,
        [TokenTree::Punct(next), ..] => {
            next.as_char() == ',' || (next.as_char() == '=' && next.spacing() == Spacing::Alone)
        }
        _ => false,
    };
    (is(comma, ',') && is_name).then_some(name)
}

pub fn is(token: &TokenTree, sign: char) -> bool {
    matches!(token, TokenTree::Punct(punct) if punct.as_char() == sign)
}
