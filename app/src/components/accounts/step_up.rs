//! Step-up authentication: confirming a form submission with a second factor.

use leptos::prelude::*;
use words::view;

use super::PasskeyStep;
use crate::form::FormState;
use crate::kit::{Field, Notice, TextInput, Tone};
use crate::session::AvailableFactors;

/// Form fields that ask for a one-time code or a passkey.
#[component]
pub fn StepUp(
    /// The kinds of second factor that the user can confirm with.
    ways: AvailableFactors,
    /// If set, prompts for a passkey only when the form is submitted by the button with this value.
    #[prop(into, optional)]
    only: String,
    form: FormState,
) -> impl IntoView {
    if ways == AvailableFactors::default() {
        return view! {
            <Notice tone=Tone::Warn>
                <p>
                    {rich!(second_factor.step_up_missing, link = <a class="link" href="/account#second-factor">{t!(second_factor.step_up_missing_link)}</a>)}
                </p>
            </Notice>
        }
        .into_any();
    }
    let hint =
        if ways.passkey { t!(second_factor.step_up_hint_app_and_passkey) } else { t!(second_factor.step_up_hint_app) };
    let code = ways.code.then(|| {
        view! {
            <Field name="code" label=t!(second_factor.code) hint error=form.error("code")>
                <TextInput autocomplete="one-time-code" attr:inputmode="numeric" />
            </Field>
        }
    });
    let passkey = ways.passkey.then(|| {
        let passkey_hint =
            (!ways.code).then(|| view! { <p class="field-hint">{t!(second_factor.step_up_hint_passkey)}</p> });
        view! {
            {passkey_hint}
            <PasskeyStep only error=form.error("passkey") />
        }
    });
    view! { <div class="step-up">{code} {passkey}</div> }.into_any()
}
