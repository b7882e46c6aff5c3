//! A page fragment that the server re-renders when a form changes.

use leptos::prelude::*;

use super::{Script, non_empty};

/// A page fragment that is re-rendered from a form's values whenever a field changes. A server function returns its
/// HTML, built with [`render_fragment`].
///
/// The response goes into the child with `aria-live`. A child with `data-scripted` is only visible with JavaScript, and
/// one with `data-unscripted` only without. If there is a `type="button"` button, the fragment only updates when that
/// button is pressed. A `<template>` holds the content to show if the request fails.
#[component]
pub fn FormAnswer(
    /// The form's element ID.
    form: &'static str,
    /// The server function's URL.
    action: &'static str,
    /// The names of the fields to send, separated by spaces. Leave it empty to send all fields.
    #[prop(into, optional)]
    fields: String,
    /// The debounce delay in milliseconds. If unset, the fragment only updates when a field loses focus.
    #[prop(optional)]
    pause: Option<u32>,
    children: Children,
) -> impl IntoView {
    view! {
        <form-answer
            form=form
            action=action
            fields=non_empty(fields)
            pause=pause.map(|pause| pause.to_string())
        >
            {children()}
        </form-answer>
        <Script name="form-answer.js" text=include_str!("../../../public/form-answer.js") />
    }
}

/// Renders a fragment to an HTML string.
pub fn render_fragment<V: IntoView>(part: impl FnOnce() -> V) -> String {
    Owner::new().with(|| part().to_html())
}
