//! `/setup/{secret}`: creates the first organization and its owner.

use leptos::either::Either;
use leptos::prelude::*;
use leptos_meta::Title;
use service::Error;
use service::accounts::setup;
use words::view;

use super::dead_link::DeadLink;
use crate::components::shell::BareFrame;
use crate::components::zones::ZoneList;
use crate::form::{FormHandle, SubmitOnceScript};
use crate::kit::{Button, Card, Code, ErrorSummary, Field, Form, Script, Size, TextInput, Variant};
use crate::server_functions::accounts::SetUp;
use crate::session::{has_passwords, system};
use crate::{AppError, form, page};

const ZONE_LIST_ID: &str = "zones";

/// Sets up a new installation with a one-time link.
#[component]
pub fn SetupPage() -> impl IntoView {
    page::load(
        async {
            let secret: String = page::param("secret")?;
            match setup::check(&system()?, &secret).await {
                Ok(()) => Ok::<_, AppError>(Some(secret)),
                Err(Error::NotFound(_)) => Ok(None),
                Err(error) => Err(error.into()),
            }
        },
        |secret| match secret {
            Some(secret) => Either::Left(view! { <SetupForm secret /> }),
            None => Either::Right(view! {
                <DeadLink text=t!(login.setup_dead)>
                    {rich!(login.setup_dead_next, command = <Code>"countersign-server admin setup-link"</Code>, checkout_command = <Code>"script/server admin setup-link"</Code>)}
                </DeadLink>
            }),
        },
    )
}

#[component]
fn SetupForm(secret: String) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<SetUp>());
    let labels = [
        ("organization", t!(login.organization)),
        ("timezone", t!(login.time_zone)),
        ("name", t!(login.your_name)),
        ("email", t!(login.email)),
        ("password", t!(login.password)),
    ];
    view! {
        <Title text=t!(login.setup_title) />
        <BareFrame wide=true>
            <Card>
                <div class="mb-5 grid gap-1">
                    <h1>{t!(login.setup_title)}</h1>
                    <p class="text-muted">{t!(login.setup_description)}</p>
                </div>
                <Form action={form::action::<SetUp>()}>
                    <ErrorSummary errors=form.problems(&labels) />
                    <input type="hidden" name="secret" value=secret />
                    <Field name="organization" label=t!(login.organization) required=true error=form.error("organization")>
                        <TextInput value=form.value("organization", "") autocomplete="organization" autofocus=true />
                    </Field>
                    <Field
                        name="timezone"
                        label=t!(login.time_zone)
                        hint=t!(login.time_zone_hint)
                        error=form.error("timezone")
                    >
                        <TimeZoneInput form />
                    </Field>
                    <ZoneList id=ZONE_LIST_ID />
                    <Field name="name" label=t!(login.your_name) required=true error=form.error("name")>
                        <TextInput value=form.value("name", "") autocomplete="name" />
                    </Field>
                    <Field
                        name="email"
                        label=t!(login.email)
                        hint=t!(login.setup_email_hint)
                        required=true
                        error=form.error("email")
                    >
                        <TextInput kind="email" value=form.value("email", "") autocomplete="username" />
                    </Field>
                    {has_passwords().then(|| view! {
                        <Field
                            name="password"
                            label=t!(login.password)
                            hint=t!(login.password_hint)
                            required=true
                            error=form.error("password")
                        >
                            <TextInput kind="password" autocomplete="new-password" />
                        </Field>
                    })}
                    <Button variant=Variant::Primary size=Size::Large wide=true>{t!(login.setup_submit)}</Button>
                </Form>
            </Card>
            <SubmitOnceScript />
        </BareFrame>
    }
}

/// The time zone input. It defaults to the browser's zone, and keeps the submitted value after a refusal.
#[component]
fn TimeZoneInput(form: FormHandle) -> impl IntoView {
    let field = view! { <TextInput value=form.value("timezone", "UTC") autocomplete="off" attr:list=ZONE_LIST_ID /> };
    if form.is_refused() {
        return field.into_any();
    }
    view! {
        <own-zone class="contents">{field}</own-zone>
        <Script name="own-zone.js" text=include_str!("../../../../public/own-zone.js") />
    }
    .into_any()
}
