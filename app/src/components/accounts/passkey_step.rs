//! Adds a passkey prompt to a form.

use leptos::prelude::*;
use words::view;

use crate::form;
use crate::kit::{Script, non_empty};
use crate::server_functions::factors::{PasskeyToCreate, PasskeyToUse};

/// Prompts for a passkey before the enclosing form is submitted. If the form has a `code` field, it prompts only when
/// that field is empty.
#[component]
pub fn PasskeyStep(
    /// Whether to register a new passkey instead of using an existing one.
    #[prop(optional)]
    create: bool,
    /// If set, prompts only when the form is submitted by the button with this value.
    #[prop(into, optional)]
    only: String,
    /// The error from the previous attempt.
    #[prop(optional_no_strip)]
    error: Option<String>,
) -> impl IntoView {
    let action = if create { form::action::<PasskeyToCreate>() } else { form::action::<PasskeyToUse>() };
    view! {
        <passkey-step
            action=action
            create=create
            only=non_empty(only)
            data-says-unavailable=t!(second_factor.passkey_unavailable)
            data-says-none=t!(second_factor.passkey_none)
            data-says-exists=t!(second_factor.passkey_exists)
            data-says-wrong-host=t!(second_factor.passkey_wrong_host)
            data-says-cancelled=t!(second_factor.passkey_cancelled)
            data-says-needs-pin=t!(second_factor.passkey_needs_pin)
            data-says-failed=t!(second_factor.passkey_failed)
        >
            <input type="hidden" name="passkey" />
            <p class="field-error" role="alert">{error}</p>
            <noscript><p class="field-hint">{t!(second_factor.needs_javascript)}</p></noscript>
        </passkey-step>
        <Script name="passkey-step.js" text=include_str!("../../../../public/passkey-step.js") />
    }
}
