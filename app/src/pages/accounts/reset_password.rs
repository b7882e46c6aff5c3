//! `/login/reset-password/{secret}`: sets a new password with a one-time link.

use leptos::either::Either;
use leptos::prelude::*;
use leptos_meta::Title;
use service::Error;
use service::accounts::recovery;
use words::view;

use super::dead_link::DeadLink;
use crate::components::shell::BareFrame;
use crate::form::{FormHandle, SubmitOnceScript};
use crate::kit::{Button, Card, ErrorSummary, Field, Form, Size, TextInput, Variant};
use crate::server_functions::accounts::ResetPassword;
use crate::session::system;
use crate::{AppError, form, page};

#[component]
pub fn ResetPasswordPage() -> impl IntoView {
    page::load(
        async {
            let secret: String = page::param("secret")?;
            match recovery::show(&system()?, &secret).await {
                Ok(email) => Ok::<_, AppError>(Some((secret, email))),
                Err(Error::NotFound(_)) => Ok(None),
                Err(error) => Err(error.into()),
            }
        },
        |found| match found {
            Some((secret, email)) => Either::Left(view! { <PasswordForm secret email /> }),
            None => Either::Right(view! {
                <DeadLink text=t!(login.reset_dead)>
                    {rich!(login.reset_dead_next, link = <a class="link" href="/login/forgot-password">{t!(login.reset_dead_link)}</a>)}
                </DeadLink>
            }),
        },
    )
}

#[component]
fn PasswordForm(secret: String, email: String) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<ResetPassword>());
    view! {
        <Title text=t!(login.reset_title) />
        <BareFrame>
            <Card>
                <div class="mb-5 grid gap-1">
                    <h1>{t!(login.reset_title)}</h1>
                    <p class="text-muted">{t!(login.reset_description)}</p>
                </div>
                <Form action={form::action::<ResetPassword>()}>
                    <ErrorSummary errors=form.problems(&[("password", t!(login.new_password))]) />
                    <input type="hidden" name="secret" value=secret />
                    <Field name="email" label=t!(login.email)>
                        <TextInput kind="email" value=email autocomplete="username" attr:readonly="readonly" />
                    </Field>
                    <Field
                        name="password"
                        label=t!(login.new_password)
                        hint=t!(login.password_hint)
                        required=true
                        error=form.error("password")
                    >
                        <TextInput kind="password" autocomplete="new-password" autofocus=true />
                    </Field>
                    <Button variant=Variant::Primary size=Size::Large wide=true>{t!(login.reset_submit)}</Button>
                </Form>
            </Card>
            <SubmitOnceScript />
        </BareFrame>
    }
}
