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
    available: AvailableFactors,
    /// If set, prompts for a passkey only when the form is submitted by the button with this value.
    #[prop(into, optional)]
    only: String,
    form: FormState,
) -> impl IntoView {
    if available == AvailableFactors::default() {
        return view! {
            <Notice tone=Tone::Warn>
                <p>
                    {rich!(second_factor.step_up_missing, link = <a class="link" href="/account#second-factor">{t!(second_factor.step_up_missing_link)}</a>)}
                </p>
            </Notice>
        }
        .into_any();
    }
    let hint = if available.passkey {
        t!(second_factor.step_up_hint_app_and_passkey)
    } else {
        t!(second_factor.step_up_hint_app)
    };
    let code = available.code.then(|| {
        view! {
            <Field name="code" label=t!(second_factor.code) hint error=form.error("code")>
                <TextInput autocomplete="one-time-code" attr:inputmode="numeric" />
            </Field>
        }
    });
    let passkey = available.passkey.then(|| {
        let passkey_hint =
            (!available.code).then(|| view! { <p class="field-hint">{t!(second_factor.step_up_hint_passkey)}</p> });
        view! {
            {passkey_hint}
            <PasskeyStep only error=form.error("passkey") />
        }
    });
    view! { <div class="step-up">{code} {passkey}</div> }.into_any()
}
