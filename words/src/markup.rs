//! Expands `t!` and `rich!` calls inside `view!` markup.

use crate::call::{TextCall, is_punct};
use crate::text::{TextEntry, TextPart};
use proc_macro2::{Delimiter, TokenStream, TokenTree};
use quote::quote;

/// Replaces each `t!` call with its expansion, and each `rich!` call with its parts. Leaves all other tokens unchanged.
pub fn expand_texts(markup: TokenStream) -> Result<TokenStream, String> {
    let tokens: Vec<TokenTree> = markup.into_iter().collect();
    let (mut output, mut rest) = (TokenStream::new(), tokens.as_slice());
    let mut open_tags = 0_usize;
    while let [first, after @ ..] = rest {
        // An attribute's value can be a call without braces.
        if let Some(call) = rest.get(..3).map(|call| parse_call("t", call)).transpose()?.flatten() {
            output.extend(expand_plain(call));
            rest = &rest[3..];
            continue;
        }
        open_tags = (open_tags + usize::from(is_punct(first, '<'))).saturating_sub(usize::from(is_punct(first, '>')));
        // Only expand braces between tags. Inside a tag, they can belong to an `if` in an attribute's value.
        let child = if open_tags == 0 { expand_child(first)? } else { None };
        output.extend(child.unwrap_or_else(|| quote!(#first)));
        rest = after;
    }
    Ok(output)
}

/// Expands the token if it's a `{t!(…)}` or `{rich!(…)}` child.
fn expand_child(token: &TokenTree) -> Result<Option<TokenStream>, String> {
    let TokenTree::Group(group) = token else { return Ok(None) };
    if group.delimiter() != Delimiter::Brace {
        return Ok(None);
    }
    let inside: Vec<TokenTree> = group.stream().into_iter().collect();
    if let Some(call) = parse_call("rich", &inside)? {
        return expand_rich(&call).map(Some);
    }
    Ok(parse_call("t", &inside)?.map(expand_plain))
}

/// Parses the tokens if they are exactly one call of the macro `name`.
fn parse_call(name: &str, tokens: &[TokenTree]) -> Result<Option<TextCall>, String> {
    match tokens {
        [TokenTree::Ident(ident), bang, TokenTree::Group(input)] if ident == name && is_punct(bang, '!') => {
            TextCall::parse(input.stream()).map(Some)
        }
        _ => Ok(None),
    }
}

fn expand_plain(call: TextCall) -> TokenStream {
    let is_literal = call.as_literal().is_some();
    let string = call.expand();
    if is_literal { string } else { quote!({ #string }) }
}

fn expand_rich(call: &TextCall) -> Result<TokenStream, String> {
    let TextEntry::Plain(text) = &call.entry else {
        return Err("rich! can't count. Give it a t! that does".to_owned());
    };
    if text.placeholders().count() > call.entry.placeholders().len() {
        return Err(format!("a placeholder that is a view can appear only once: {}", text.source));
    }
    if text.placeholders().any(|name| text.source.contains(&format!("{{{name}:"))) {
        return Err(format!("a placeholder that is a view can't have a format: {}", text.source));
    }
    let parts = text.parts.iter().map(|part| match part {
        TextPart::Literal(words) => Ok(quote!(#words)),
        TextPart::Placeholder(name) => {
            let value = call.value(name);
            let is_markup = value.clone().into_iter().next().is_some_and(|first| is_punct(&first, '<'));
            expand_texts(if is_markup { value } else { quote!({ #value }) })
        }
    });
    parts.collect()
}
