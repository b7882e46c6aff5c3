//! `/invitations/{secret}`: accepts an invitation to an organization.

use governance::wire::accounts::InvitationShown;
use leptos::either::Either;
use leptos::prelude::*;
use leptos_meta::Title;
use service::Error;
use service::accounts::invitations;
use words::view;

use super::dead_link::DeadLink;
use super::providers::ProviderJoin;
use crate::components::accounts::ProviderLinks;
use crate::components::shell::BareFrame;
use crate::form::{FormHandle, SubmitOnceScript};
use crate::kit::{Button, Card, ErrorSummary, Field, Form, Size, TextInput, Variant};
use crate::server_functions::invitations::AcceptInvitation;
use crate::session::system;
use crate::{AppError, form, page};

/// Lets the invitee create an account, or authenticate with the existing account of the invited email address.
#[component]
pub fn InvitationPage() -> impl IntoView {
    page::load(
        async {
            let secret: String = page::param("secret")?;
            match invitations::show(&system()?, &secret).await {
                Ok(details) => Ok::<_, AppError>(Some((secret, details))),
                Err(Error::NotFound(_)) => Ok(None),
                Err(error) => Err(error.into()),
            }
        },
        |found| match found {
            Some((secret, details)) if details.needs_provider => {
                Either::Left(Either::Left(view! { <ProviderJoin secret details /> }))
            }
            Some((secret, details)) => Either::Left(Either::Right(view! { <JoinForm secret details /> })),
            None => Either::Right(view! {
                <DeadLink text=t!(login.join_dead)>
                    {t!(login.join_dead_next)}
                </DeadLink>
            }),
        },
    )
}

#[component]
fn JoinForm(secret: String, details: InvitationShown) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<AcceptInvitation>());
    let title = t!(login.join_title, organization = details.organization);
    let (description, password_label, password_hint, autocomplete) = if details.has_login {
        (t!(login.join_description_with_account), t!(login.your_password), "", "current-password")
    } else {
        (t!(login.join_description), t!(login.password), t!(login.password_hint), "new-password")
    };
    let name_hint = if details.has_login { t!(login.join_name_hint) } else { "" };
    let required = !details.has_login;
    let invitation = secret.clone();
    let has_field_error = form.error("name").or_else(|| form.error("password")).is_some();
    let problem = if has_field_error { "" } else { t!(login.join_failed) };
    view! {
        <Title text=title.clone() />
        <BareFrame>
            <Card>
                <div class="mb-5 grid gap-1">
                    <h1>{title}</h1>
                    <p class="text-muted">{description}</p>
                </div>
                <Form action={form::action::<AcceptInvitation>()}>
                    <ErrorSummary title=problem errors=form.problems(&[("name", t!(login.your_name)), ("password", password_label)]) />
                    <input type="hidden" name="secret" value=secret />
                    <Field name="email" label=t!(login.email)>
                        <TextInput kind="email" value=details.email autocomplete="username" attr:readonly="readonly" />
                    </Field>
                    <Field name="name" label=t!(login.your_name) hint=name_hint required error=form.error("name")>
                        <TextInput value=form.value("name", "") autocomplete="name" autofocus=required />
                    </Field>
                    <Field name="password" label=password_label hint=password_hint required=true error=form.error("password")>
                        <TextInput kind="password" autocomplete=autocomplete />
                    </Field>
                    <Button variant=Variant::Primary size=Size::Large wide=true>{t!(login.join_submit)}</Button>
                </Form>
                <ProviderLinks invitation />
            </Card>
            <SubmitOnceScript />
        </BareFrame>
    }
}
