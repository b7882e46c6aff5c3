//! Form fields to authenticate with a second factor or a recovery code.

use leptos::prelude::*;

use super::PasskeyStep;
use crate::form::FormHandle;
use crate::kit::{Field, TextInput};
use crate::session::AvailableFactors;

/// Returns the label of the `code` field, which takes only a recovery code if the user has no authenticator app.
pub fn code_label(available: AvailableFactors) -> &'static str {
    if available.code { t!(second_factor.code) } else { t!(second_factor.recovery_code) }
}

/// Asks for a one-time code, a recovery code or a passkey.
#[component]
pub fn SecondFactorFields(
    /// The kinds of second factor that the user has.
    available: AvailableFactors,
    form: FormHandle,
    #[prop(optional)] autofocus: bool,
) -> impl IntoView {
    let hint = match available {
        AvailableFactors { code: true, passkey: false } => t!(second_factor.hint_app),
        AvailableFactors { code: true, passkey: true } => {
            t!(second_factor.hint_app_and_passkey)
        }
        _ => t!(second_factor.hint_passkey),
    };
    let passkey = available.passkey.then(|| view! { <PasskeyStep error=form.error("passkey") /> });
    view! {
        <Field name="code" label=code_label(available) hint error=form.error("code")>
            <TextInput autocomplete="one-time-code" autofocus />
        </Field>
        {passkey}
    }
}
