//! Expands `t!` and `rich!` calls inside `view!` markup.

use crate::call::{Call, is};
use crate::text::{Entry, Part};
use proc_macro2::{Delimiter, TokenStream, TokenTree};
use quote::quote;

/// Replaces each `t!` call with its expansion, and each `rich!` call with its parts. Leaves all other tokens unchanged.
pub fn with_texts(markup: TokenStream) -> Result<TokenStream, String> {
    let tokens: Vec<TokenTree> = markup.into_iter().collect();
    let (mut written, mut rest) = (TokenStream::new(), tokens.as_slice());
    let mut open_tags = 0_usize;
    while let [first, after @ ..] = rest {
        // An attribute's value can be a call without braces.
        if let Some(call) = rest.get(..3).map(|call| called("t", call)).transpose()?.flatten() {
            written.extend(text(call));
            rest = &rest[3..];
            continue;
        }
        open_tags = (open_tags + usize::from(is(first, '<'))).saturating_sub(usize::from(is(first, '>')));
        // Inside a tag, braces can belong to an `if`, so only children are expanded.
        let child = if open_tags == 0 { in_braces(first)? } else { None };
        written.extend(child.unwrap_or_else(|| quote!(#first)));
        rest = after;
    }
    Ok(written)
}

/// Expands the token if it's a `{t!(…)}` or `{rich!(…)}` child.
fn in_braces(token: &TokenTree) -> Result<Option<TokenStream>, String> {
    let TokenTree::Group(group) = token else { return Ok(None) };
    if group.delimiter() != Delimiter::Brace {
        return Ok(None);
    }
    let inside: Vec<TokenTree> = group.stream().into_iter().collect();
    if let Some(call) = called("rich", &inside)? {
        return rich(&call).map(Some);
    }
    Ok(called("t", &inside)?.map(text))
}

/// Parses the tokens if they are exactly one call of the macro `name`.
fn called(name: &str, tokens: &[TokenTree]) -> Result<Option<Call>, String> {
    match tokens {
        [TokenTree::Ident(own), bang, TokenTree::Group(input)] if own == name && is(bang, '!') => {
            Call::read(input.stream()).map(Some)
        }
        _ => Ok(None),
    }
}

fn text(call: Call) -> TokenStream {
    let is_fixed = call.fixed().is_some();
    let string = call.string();
    if is_fixed { string } else { quote!({ #string }) }
}

fn rich(call: &Call) -> Result<TokenStream, String> {
    let Entry::Plain(text) = &call.entry else { return Err("rich! can't count. Give it a t! that does".to_owned()) };
    if text.placeholders().count() > call.entry.placeholders().len() {
        return Err(format!("a placeholder that is a view can appear only once: {}", text.written));
    }
    if text.placeholders().any(|name| text.written.contains(&format!("{{{name}:"))) {
        return Err(format!("a placeholder that is a view can't have a format: {}", text.written));
    }
    let parts = text.parts.iter().map(|part| match part {
        Part::Words(words) => Ok(quote!(#words)),
        Part::Placeholder(name) => {
            let value = call.value(name);
            let is_markup = value.clone().into_iter().next().is_some_and(|first| is(&first, '<'));
            with_texts(if is_markup { value } else { quote!({ #value }) })
        }
    });
    parts.collect()
}
