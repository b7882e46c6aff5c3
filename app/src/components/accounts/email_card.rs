//! The account page's card for the email address, shown if the server can send email.

use leptos::either::Either;
use leptos::prelude::*;
use words::view;

use crate::form::{self, FormHandle};
use crate::kit::{Badge, Button, Card, ErrorSummary, Field, Form, FormRow, Glyph, TextInput, Tone};
use crate::server_functions::accounts::{ChangeEmail, RequestVerification};

/// A badge that shows whether an email address is verified.
#[component]
pub fn VerifiedBadge(verified: bool) -> impl IntoView {
    if verified {
        view! { <Badge plain=true tone=Tone::Ok icon=Glyph::CircleCheck>{t!(account.verified)}</Badge> }
    } else {
        view! { <Badge plain=true icon=Glyph::CircleDashed>{t!(account.not_verified)}</Badge> }
    }
}

/// Forms to verify or change the current user's email address.
#[component]
pub fn EmailCard(
    email: String,
    verified: bool,
    /// Whether the user has a password, which is then required to change the address.
    has_password: bool,
    /// Whether the user recently confirmed their identity. Users without a password must do that first.
    is_confirmed: bool,
) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<ChangeEmail>());
    let labels = [("newEmail", t!(account.new_email)), ("emailPassword", t!(account.current_password))];
    let verify = (!verified).then(|| {
        view! {
            <Form action={form::action::<RequestVerification>()}>
                <ErrorSummary title=t!(account.link_not_sent) errors={form::state_for::<RequestVerification>().problems(&[])} />
                <div class="flex flex-wrap items-center justify-between gap-3">
                    <p class="flex-1 basis-64">{rich!(account.email_not_verified, email)}</p>
                    <Button icon=Glyph::Mail>{t!(account.send_link)}</Button>
                </div>
            </Form>
        }
    });
    let password = has_password.then(|| {
        view! {
            <Field name="emailPassword" label=t!(account.current_password) required=true error=form.error("emailPassword")>
                <TextInput kind="password" autocomplete="current-password" />
            </Field>
        }
    });
    let change = if has_password || is_confirmed {
        Either::Left(view! {
            <Form action={form::action::<ChangeEmail>()}>
                <ErrorSummary errors=form.problems(&labels) />
                <FormRow>
                    <Field name="newEmail" label=t!(account.new_email) required=true error=form.error("newEmail")>
                        <TextInput kind="email" value=form.value("newEmail", "") autocomplete="email" />
                    </Field>
                    {password}
                </FormRow>
                <div class="actions"><Button>{t!(account.change_email)}</Button></div>
            </Form>
        })
    } else {
        Either::Right(view! {
            <p>{rich!(account.confirm_first, link = <a class="link" href="#second-factor">{t!(account.confirm_first_link)}</a>)}</p>
        })
    };
    view! {
        <Card
            id="email-address"
            title=t!(account.email)
            description=t!(account.email_description)
        >
            <div class="grid gap-6">
                {verify}
                {change}
            </div>
        </Card>
    }
}
