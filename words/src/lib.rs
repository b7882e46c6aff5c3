//! Everything that people read stands in `words/AREA.toml`, in the crate that says it. These macros put it into the code at
//! compile time. So a text costs what a string literal costs, and a wrong key or placeholder doesn't compile.
//! `words/README.md` describes the files.

mod area;
mod call;
mod markup;
mod text;

use call::Call;
use proc_macro::TokenStream;
use quote::quote;

/// A text. `t!(area.key)` is a `&'static str`. With placeholders it's a `String`: `t!(area.key, name, by = who.name)`.
/// `count` chooses between the forms `one` and `other`.
#[proc_macro]
pub fn t(input: TokenStream) -> TokenStream {
    expanded(Call::read(input.into()).map(|call| call.string()))
}

/// Leptos's `view!`, with the texts put in first. Elements without placeholders then stay static HTML.
///
/// A child can also be `{rich!(area.key, name, link = <a href="/">…</a>)}`: a text whose placeholders are views.
#[proc_macro]
pub fn view(input: TokenStream) -> TokenStream {
    expanded(markup::with_texts(input.into()).map(|markup| quote!(::leptos::view! { #markup })))
}

/// Makes cargo compile the crate again when one of its texts changes. Each crate with texts calls it once.
#[proc_macro]
pub fn track(_: TokenStream) -> TokenStream {
    expanded(area::files().map(|files| quote!(#(const _: &[u8] = include_bytes!(#files);)*)))
}

fn expanded(result: Result<proc_macro2::TokenStream, String>) -> TokenStream {
    result.unwrap_or_else(|message| quote!(::core::compile_error! { #message })).into()
}
