//! Texts in the markup of `view!`.

use crate::call::{Call, is};
use crate::text::{Entry, Part};
use proc_macro2::{Delimiter, TokenStream, TokenTree};
use quote::quote;

/// The markup with a literal for each fixed text, and with the parts of each rich text. All else stays for the compiler.
pub fn with_texts(markup: TokenStream) -> Result<TokenStream, String> {
    let tokens: Vec<TokenTree> = markup.into_iter().collect();
    let (mut written, mut rest) = (TokenStream::new(), tokens.as_slice());
    let mut open_tags = 0_usize;
    while let [first, after @ ..] = rest {
        // The value of an attribute needs no braces.
        if let Some(call) = rest.get(..3).map(|call| called("t", call)).transpose()?.flatten() {
            written.extend(text(call));
            rest = &rest[3..];
            continue;
        }
        open_tags = (open_tags + usize::from(is(first, '<'))).saturating_sub(usize::from(is(first, '>')));
        // Within a tag, braces can be those of an `if`.
        let child = if open_tags == 0 { in_braces(first)? } else { None };
        written.extend(child.unwrap_or_else(|| quote!(#first)));
        rest = after;
    }
    Ok(written)
}

/// What stands for the child `{t!(…)}` or `{rich!(…)}`.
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

/// The call, if the tokens are one call of that macro.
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
