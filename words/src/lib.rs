//! Macros that insert user-facing text at compile time. Each crate keeps its texts in `words/AREA.toml`. A text costs
//! the same as a string literal, and a wrong key or placeholder is a compile error. `words/README.md` describes the
//! file format.

mod area;
mod call;
mod markup;
mod text;

use call::TextCall;
use proc_macro::TokenStream;
use quote::quote;

/// Expands to a text. `t!(area.key)` is a `&'static str`. With placeholders it's a `String`: `t!(area.key, name, by =
/// author.name)`. `count` chooses between the plural forms `one` and `other`.
#[proc_macro]
pub fn t(input: TokenStream) -> TokenStream {
    or_compile_error(TextCall::parse(input.into()).map(|call| call.expand()))
}

/// Wraps Leptos's `view!` and expands texts first, so elements without placeholders stay static HTML.
///
/// A child can also be `{rich!(area.key, name, link = <a href="/">…</a>)}`: a text whose placeholders are views.
#[proc_macro]
pub fn view(input: TokenStream) -> TokenStream {
    or_compile_error(markup::expand_texts(input.into()).map(|markup| quote!(::leptos::view! { #markup })))
}

/// Makes cargo recompile the crate when one of its text files changes. Each crate with texts calls this macro once.
#[proc_macro]
pub fn track(_: TokenStream) -> TokenStream {
    or_compile_error(area::files().map(|files| quote!(#(const _: &[u8] = include_bytes!(#files);)*)))
}

fn or_compile_error(result: Result<proc_macro2::TokenStream, String>) -> TokenStream {
    result.unwrap_or_else(|message| quote!(::core::compile_error! { #message })).into()
}
