//! `/account/email/{secret}`: verifies an email address with a one-time link.

use leptos::either::Either;
use leptos::prelude::*;
use leptos_meta::Title;
use service::Error;
use service::accounts::email;
use words::view;

use super::dead_link::DeadLink;
use crate::components::shell::BareFrame;
use crate::form::SubmitOnceScript;
use crate::kit::{Button, Card, ErrorSummary, Form, Size, Variant};
use crate::server_functions::accounts::VerifyEmail;
use crate::session::{login, system};
use crate::{AppError, form, page};

/// Asks for confirmation before verifying, because some mail clients open every link automatically.
#[component]
pub fn VerifyEmailPage() -> impl IntoView {
    page::load(
        async {
            let secret: String = page::param("secret")?;
            match email::show(&system()?, login().await?, &secret).await {
                Ok(email) => Ok::<_, AppError>(Some((secret, email))),
                Err(Error::NotFound(_)) => Ok(None),
                Err(error) => Err(error.into()),
            }
        },
        |found| match found {
            Some((secret, email)) => Either::Left(view! { <VerifyForm secret email /> }),
            None => Either::Right(view! {
                <DeadLink text=t!(login.verify_dead)>
                    {rich!(login.verify_dead_next, link = <a class="link" href="/account">{t!(login.verify_dead_link)}</a>)}
                </DeadLink>
            }),
        },
    )
}

#[component]
fn VerifyForm(secret: String, email: String) -> impl IntoView {
    view! {
        <Title text=t!(login.verify_title) />
        <BareFrame>
            <Card>
                <div class="mb-5 grid gap-1">
                    <h1>{t!(login.verify_title)}</h1>
                    <p class="text-muted">{rich!(login.verify_description, email = <strong>{email}</strong>)}</p>
                </div>
                <Form action={form::action::<VerifyEmail>()}>
                    <ErrorSummary
                        title=t!(login.verify_failed)
                        errors={form::state_for::<VerifyEmail>().problems(&[])}
                    />
                    <input type="hidden" name="secret" value=secret />
                    <Button variant=Variant::Primary size=Size::Large wide=true>{t!(login.verify_submit)}</Button>
                </Form>
            </Card>
            <SubmitOnceScript />
        </BareFrame>
    }
}
