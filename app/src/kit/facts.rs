//! A description list of terms and values.

use leptos::prelude::*;

/// A `<dl>` with each term on the left and its value on the right.
#[component]
pub fn Facts(
    /// Puts each term above its value, for narrow columns.
    #[prop(optional)]
    stacked: bool,
    /// The [`Fact`] entries.
    children: Children,
) -> impl IntoView {
    view! { <dl class=if stacked { "facts facts-stacked" } else { "facts" }>{children()}</dl> }
}

/// A term and its value in a [`Facts`] list.
#[component]
pub fn Fact(#[prop(into)] term: String, children: Children) -> impl IntoView {
    view! {
        <div>
            <dt>{term}</dt>
            <dd>{children()}</dd>
        </div>
    }
}
