//! The reader's email address, where the server sends email.

use leptos::either::Either;
use leptos::prelude::*;
use words::view;

use crate::form::{self, Typed};
use crate::kit::{Badge, Button, Card, ErrorSummary, Field, Form, FormRow, Glyph, TextInput, Tone};
use crate::server_functions::accounts::{ChangeEmail, RequestVerification};

/// Whether an email address is verified.
#[component]
pub fn VerifiedBadge(verified: bool) -> impl IntoView {
    if verified {
        view! { <Badge plain=true tone=Tone::Ok icon=Glyph::CircleCheck>{t!(account.verified)}</Badge> }
    } else {
        view! { <Badge plain=true icon=Glyph::CircleDashed>{t!(account.not_verified)}</Badge> }
    }
}

/// Verifying the address, and another one.
#[component]
pub fn EmailCard(
    /// The address.
    email: String,
    verified: bool,
    /// Whether the reader confirms a change with their password.
    has_password: bool,
    /// Whether the reader confirmed lately that it's them, which counts for who has no password.
    is_confirmed: bool,
) -> impl IntoView {
    let form = Typed::new(form::of::<ChangeEmail>());
    let labels = [("newEmail", t!(account.new_email)), ("emailPassword", t!(account.current_password))];
    let verify = (!verified).then(|| {
        view! {
            <Form action={form::action::<RequestVerification>()}>
                <ErrorSummary title=t!(account.link_not_sent) errors={form::of::<RequestVerification>().problems(&[])} />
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
