//! `/login`: the login page.

use leptos::prelude::*;
use leptos_meta::Title;
use service::accounts::setup;
use words::view;

use super::passkey_login::PasskeyLogin;
use super::providers::ProviderLogin;
use super::second_step::SecondStep;
use crate::components::accounts::{DemoLoginCard, ProviderLinks};
use crate::components::shell::{BareFrame, BrowserZone, Flash};
use crate::form::{FormHandle, SubmitOnceScript};
use crate::kit::{Button, Card, ErrorSummary, Field, Form, Notice, Size, TextInput, Tone, Variant};
use crate::server_functions::accounts::LogIn;
use crate::session::{DemoLogins, caller, has_passwords, system};
use crate::{AppError, form, page};

/// Shows the login form or its second step, then redirects to `?next=…`. A logged-in user is redirected immediately. If
/// the server has no organization yet, it redirects to `/`, which explains the setup.
#[component]
pub fn LoginPage() -> impl IntoView {
    page::load(
        async {
            let next = page::safe_redirect_path(&page::query("next").unwrap_or_default()).to_owned();
            if caller().await.is_ok() {
                leptos_axum::redirect(&next);
            } else if setup::needed(&system()?).await? {
                leptos_axum::redirect("/");
            }
            Ok::<_, AppError>((SecondStep::load().await?, next))
        },
        |(second_step, next)| match second_step {
            Some(step) => step.view(next),
            None if has_passwords() => view! { <LoginForm next /> }.into_any(),
            None => view! { <ProviderLogin next /> }.into_any(),
        },
    )
}

#[component]
fn LoginForm(next: String) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<LogIn>());
    let demo = use_context::<DemoLogins>().unwrap_or_default().0;
    let wide = !demo.is_empty();
    let is_first_attempt = !form.is_refused();
    let needs_https = system().ok().filter(|_| page::query("error").as_deref() == Some("http")).map(|system| {
        let text = t!(login.needs_https, url = system.base_url());
        view! { <Notice tone=Tone::Danger title=t!(login.failed)>{text}</Notice> }
    });
    let (next_for_demo, next_for_passkey, next_for_providers) = (next.clone(), next.clone(), next.clone());
    view! {
        <Title text=t!(login.log_in) />
        <BareFrame wide flash=form::notice().map(Flash::ok)>
            <Card>
                <h1 class="mb-4">{t!(login.log_in)}</h1>
                <Form action={form::action::<LogIn>()}>
                    {needs_https}
                    <ErrorSummary title=t!(login.failed) errors=form.problems(&[]) />
                    <input type="hidden" name="next" value=next />
                    <Field name="email" label=t!(login.email) required=true>
                        <TextInput kind="email" value=form.value("email", "") autocomplete="username" autofocus=is_first_attempt />
                    </Field>
                    <Field name="password" label=t!(login.password) required=true>
                        <TextInput kind="password" autocomplete="current-password" autofocus=!is_first_attempt />
                    </Field>
                    <Button variant=Variant::Primary size=Size::Large wide=true>{t!(login.log_in)}</Button>
                    <a class="link" href="/login/forgot-password">{t!(login.forgot_password)}</a>
                </Form>
                <PasskeyLogin next=next_for_passkey />
                <ProviderLinks next=next_for_providers />
            </Card>
            <SubmitOnceScript />
            <BrowserZone />
            {wide.then(|| view! { <DemoLoginCard logins=demo next=next_for_demo /> })}
        </BareFrame>
    }
}
