//! Passwordless login with a passkey.

use leptos::prelude::*;
use service::accounts::factors::has_passkeys;
use words::view;

use crate::components::accounts::PasskeyStep;
use crate::form;
use crate::kit::{Button, Form, Glyph, Size};
use crate::server_functions::factors::LogInWithPasskey;
use crate::session::system;

/// Renders the login page's passkey button, if browsers support passkeys at the server's public URL.
#[component]
pub(super) fn PasskeyLogin(
    /// The path to redirect to after logging in.
    next: String,
) -> impl IntoView {
    let form = form::state_for::<LogInWithPasskey>();
    let error = form.error("passkey").or_else(|| form.message());
    system().is_ok_and(|system| has_passkeys(&system)).then(|| {
        view! {
            <Form action={form::action::<LogInWithPasskey>()} class="mt-4">
                <input type="hidden" name="next" value=next />
                <PasskeyStep error />
                <Button icon=Glyph::KeyRound size=Size::Large wide=true disabled=true attr:data-passkey="">
                    {t!(login.with_passkey)}
                </Button>
            </Form>
        }
    })
}
