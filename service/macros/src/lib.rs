//! Attributes for the async functions of `service`. They leave the signature as it is.
//!
//! They keep compile times down. The compiler proves that each handler's future is `Send`, and walks through every
//! nested future and field to do so. `#[operation]` and `#[boxed]` end that search early, as does the store's
//! `OpaqueArc`.

use proc_macro::TokenStream;
use quote::{ToTokens, quote};
use syn::{ItemFn, ReturnType, parse_macro_input};

/// Boxes the future of a large function that has many callers.
///
/// Otherwise the compiler walks through all its nested futures for each caller, to prove that they're `Send`.
#[proc_macro_attribute]
pub fn boxed(_: TokenStream, function: TokenStream) -> TokenStream {
    box_body(parse_macro_input!(function), quote!(body))
}

/// Marks an operation. It's [`macro@boxed`], and runs in a tracing span of its name.
#[proc_macro_attribute]
pub fn operation(_: TokenStream, function: TokenStream) -> TokenStream {
    let function: ItemFn = parse_macro_input!(function);
    let name = function.sig.ident.to_string();
    box_body(function, quote!(::tracing::Instrument::instrument(body, ::tracing::info_span!(#name))))
}

/// `future` is the expression to await, in terms of the boxed `body`.
fn box_body(ItemFn { attrs, vis, sig, block, .. }: ItemFn, future: impl ToTokens) -> TokenStream {
    let output = match &sig.output {
        ReturnType::Default => quote!(()),
        ReturnType::Type(_, output) => quote!(#output),
    };
    quote! {
        #(#attrs)* #vis #sig {
            let body: ::std::pin::Pin<Box<dyn Future<Output = #output> + Send + '_>> = Box::pin(async move #block);
            #future.await
        }
    }
    .into()
}
