//! Parses and expands the arguments of `t!` and `rich!`: `area.key, name, other = value`.

use crate::area;
use crate::text::{COUNT_PLACEHOLDER, TextEntry, TextTemplate};
use proc_macro2::{Ident, Spacing, TokenStream, TokenTree};
use quote::{format_ident, quote};

/// A macro call: a text, and a value for each of its placeholders.
pub struct TextCall {
    pub entry: TextEntry,
    /// The placeholder values in call order, which is also their evaluation order.
    values: Vec<(Ident, TokenStream)>,
}

impl TextCall {
    pub fn parse(input: TokenStream) -> Result<Self, String> {
        let tokens: Vec<TokenTree> = input.into_iter().collect();
        let (area, key, rest) = match tokens.as_slice() {
            [TokenTree::Ident(area), dot, TokenTree::Ident(key), rest @ ..] if is_punct(dot, '.') => (area, key, rest),
            _ => return Err("name a text as area.key".to_owned()),
        };
        let entry = area::load_entry(&area.to_string(), &key.to_string())?;
        let values = parse_values(rest).ok_or("give each value as `, name` or `, name = value`")?;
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
        self.values.iter().filter(|(placeholder, _)| placeholder == name).map(|(_, value)| value.clone()).collect()
    }

    /// Returns the text if it has no placeholders.
    pub fn as_literal(&self) -> Option<&str> {
        match &self.entry {
            TextEntry::Plain(text) => text.as_literal(),
            TextEntry::Plural { .. } => None,
        }
    }

    /// Expands to a string literal, or to an expression that builds a `String`.
    pub fn expand(mut self) -> TokenStream {
        if let Some(literal) = self.as_literal() {
            return quote!(#literal);
        }
        match self.entry.clone() {
            TextEntry::Plain(text) => self.expand_format(&text),
            TextEntry::Plural { one, other } => {
                let (count, count_var) = (self.value(COUNT_PLACEHOLDER), format_ident!("__count"));
                for (_, value) in self.values.iter_mut().filter(|(name, _)| name == COUNT_PLACEHOLDER) {
                    *value = quote!(#count_var);
                }
                let (one, other) = (self.expand_format(&one), self.expand_format(&other));
                quote!({ let #count_var = #count; if #count_var == 1 { #one } else { #other } })
            }
        }
    }

    fn expand_format(&self, text: &TextTemplate) -> TokenStream {
        if let Some(literal) = text.as_literal() {
            return quote!(::std::string::String::from(#literal));
        }
        let used = self.values.iter().filter(|(name, _)| text.placeholders().any(|used| name == used));
        let (template, values) = (&text.source, used.map(|(name, value)| quote!(#name = #value)));
        quote!(::std::format!(#template #(, #values)*))
    }
}

/// Parses `, name` and `, name = value`. A value can be markup, so it isn't parsed as Rust: it ends at the next name.
fn parse_values(tokens: &[TokenTree]) -> Option<Vec<(Ident, TokenStream)>> {
    let mut rest = tokens.split_last().filter(|(last, _)| is_punct(last, ',')).map_or(tokens, |(_, rest)| rest);
    let mut values = Vec::new();
    while !rest.is_empty() {
        let name = leading_name(rest)?;
        let end = (2..rest.len()).find(|&at| leading_name(&rest[at..]).is_some()).unwrap_or(rest.len());
        let value = if end == 2 { quote!(#name) } else { rest[3..end].iter().cloned().collect() };
        values.push((name.clone(), value));
        rest = &rest[end..];
    }
    Some(values)
}

fn leading_name(tokens: &[TokenTree]) -> Option<&Ident> {
    let [comma, TokenTree::Ident(name), after @ ..] = tokens else { return None };
    let is_name = match after {
        [] => true,
        [TokenTree::Punct(next), ..] => {
            next.as_char() == ',' || (next.as_char() == '=' && next.spacing() == Spacing::Alone)
        }
        _ => false,
    };
    (is_punct(comma, ',') && is_name).then_some(name)
}

pub fn is_punct(token: &TokenTree, expected: char) -> bool {
    matches!(token, TokenTree::Punct(punct) if punct.as_char() == expected)
}
