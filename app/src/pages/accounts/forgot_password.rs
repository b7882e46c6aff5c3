//! `/login/forgot-password`: requests a password reset link.

use leptos::either::Either;
use leptos::prelude::*;
use leptos_meta::Title;
use words::view;

use crate::components::shell::BareFrame;
use crate::form::{FormHandle, SubmitOnceScript};
use crate::kit::{Button, Card, Code, ErrorSummary, Field, Form, LinkButton, Size, TextInput, Variant};
use crate::server_functions::accounts::RequestPasswordReset;
use crate::session::system;
use crate::{AppError, form, page};

/// Offers to email a reset link. If the server can't send email, it tells the user to ask an admin.
#[component]
pub fn ForgotPasswordPage() -> impl IntoView {
    let mail = async {
        let system = system()?;
        if !system.has_passwords() {
            page::redirect("/login");
        }
        Ok::<_, AppError>(system.mail_from().is_some())
    };
    page::load(mail, |mail| {
        let content = if mail {
            Either::Left(view! { <ResetRequestForm /> })
        } else {
            Either::Right(view! { <AskAdminInstructions /> })
        };
        view! {
            <Title text=t!(login.forgot_title) />
            <BareFrame>
                <Card>
                    <h1 class="mb-4">{t!(login.forgot_title)}</h1>
                    {content}
                </Card>
            </BareFrame>
        }
    })
}

#[component]
fn ResetRequestForm() -> impl IntoView {
    let form = FormHandle::new(form::state_for::<RequestPasswordReset>());
    view! {
        <Form action={form::action::<RequestPasswordReset>()}>
            <ErrorSummary errors=form.problems(&[("email", t!(login.email))]) />
            <Field
                name="email"
                label=t!(login.email)
                hint=t!(login.forgot_email_hint)
                required=true
                error=form.error("email")
            >
                <TextInput kind="email" value=form.value("email", "") autocomplete="username" autofocus=true />
            </Field>
            <Button variant=Variant::Primary size=Size::Large wide=true>{t!(login.forgot_submit)}</Button>
        </Form>
        <SubmitOnceScript />
    }
}

#[component]
fn AskAdminInstructions() -> impl IntoView {
    view! {
        <div class="grid gap-4">
            <p>{t!(login.forgot_ask_admin)}</p>
            <p class="text-muted">
                {rich!(login.forgot_command, command = <Code>"countersign-server admin password-link EMAIL"</Code>)}
            </p>
            <LinkButton href="/login">{t!(login.log_in)}</LinkButton>
        </div>
    }
}
