//! `/login/link/{secret}`: lets an owner log in when no identity provider works.

use leptos::either::Either;
use leptos::prelude::*;
use leptos_meta::Title;
use service::Error;
use service::accounts::providers::login_link;
use words::view;

use super::dead_link::DeadLink;
use crate::components::shell::BareFrame;
use crate::form::SubmitOnceScript;
use crate::kit::{Button, Card, Code, ErrorSummary, Form, Size, Variant};
use crate::server_functions::accounts::UseLoginLink;
use crate::session::system;
use crate::{AppError, form, page};

/// Logs in with a one-time link. Opening the page doesn't consume the link, because some programs open links
/// automatically.
#[component]
pub fn LoginLinkPage() -> impl IntoView {
    page::load(
        async {
            let secret: String = page::param("secret")?;
            match login_link::check(&system()?, &secret).await {
                Ok(()) => Ok::<_, AppError>(Some(secret)),
                Err(Error::NotFound(_)) => Ok(None),
                Err(error) => Err(error.into()),
            }
        },
        |secret| match secret {
            Some(secret) => Either::Left(view! { <LoginLinkForm secret /> }),
            None => Either::Right(view! {
                <DeadLink text=t!(login.link_dead)>
                    {rich!(login.link_dead_next, command = <Code>"countersign-server admin login-link"</Code>)}
                </DeadLink>
            }),
        },
    )
}

#[component]
fn LoginLinkForm(secret: String) -> impl IntoView {
    view! {
        <Title text=t!(login.log_in) />
        <BareFrame>
            <Card>
                <div class="mb-5 grid gap-1">
                    <h1>{t!(login.log_in)}</h1>
                    <p class="text-muted">{t!(login.link_description)}</p>
                </div>
                <Form action={form::action::<UseLoginLink>()}>
                    <ErrorSummary title=t!(login.failed) errors={form::state_for::<UseLoginLink>().problems(&[])} />
                    <input type="hidden" name="secret" value=secret />
                    <Button variant=Variant::Primary size=Size::Large wide=true>{t!(login.log_in)}</Button>
                </Form>
            </Card>
            <SubmitOnceScript />
        </BareFrame>
    }
}
