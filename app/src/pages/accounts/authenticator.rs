//! `/account/authenticator`: adds an authenticator app as a second factor.

use leptos::either::Either;
use leptos::prelude::*;
use leptos_meta::Title;
use service::accounts::factors::{self, AuthenticatorSetup};
use words::view;

use super::second_factors::SecondFactors;
use crate::components::ForgetSecretScript;
use crate::components::accounts::{ConfirmIdentity, QrCode};
use crate::components::shell::BareFrame;
use crate::form::{FormHandle, SubmitOnceScript};
use crate::kit::{Button, Card, CopyButton, ErrorSummary, Field, Form, LinkButton, Size, TextInput, Variant};
use crate::server_functions::factors::AddApp;
use crate::session::{AvailableFactors, visit};
use crate::{AppError, form, page};

const PATH: &str = "/account/authenticator";

/// Shows the QR code for the app, and a field for its first code. Also works for users who are locked out of all their
/// organizations until they add a second factor.
#[component]
pub fn AuthenticatorPage() -> impl IntoView {
    page::load(load(), |step| {
        let content = match step {
            Step::Scan(app) => Either::Left(view! { <AuthenticatorForm app /> }),
            Step::ConfirmIdentity(factors) => {
                let available = AvailableFactors::from(&factors.own);
                Either::Right(
                    view! { <ConfirmIdentity available has_password=factors.has_password next=PATH.to_owned() /> },
                )
            }
        };
        view! {
            <Title text=t!(second_factor.add_app) />
            <BareFrame>
                <Card>
                    <div class="form">
                        <h1>{t!(second_factor.add_app)}</h1>
                        {content}
                        <LinkButton href="/account#second-factor" variant=Variant::Ghost wide=true>{t!(second_factor.cancel)}</LinkButton>
                    </div>
                </Card>
                <SubmitOnceScript />
            </BareFrame>
        }
    })
}

enum Step {
    /// Installing the app can take longer than a login stays recent. The key waits in the session meanwhile.
    ConfirmIdentity(SecondFactors),
    Scan(AuthenticatorSetup),
}

async fn load() -> Result<Step, AppError> {
    let visit = visit()?;
    let factors = SecondFactors::load().await?;
    if !factors.can_change {
        return Ok(Step::ConfirmIdentity(factors));
    }

    let pending_secret = visit.pending_app_secret().await?;
    let app = factors::new_app(visit.system(), visit.login().await?, pending_secret).await?;
    visit.store_pending_app_secret(&app.secret).await?;
    Ok(Step::Scan(app))
}

#[component]
fn AuthenticatorForm(app: AuthenticatorSetup) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<AddApp>());
    let groups: Vec<&str> = app.secret.as_bytes().chunks(4).filter_map(|group| str::from_utf8(group).ok()).collect();
    let secret = groups.join(" ");
    view! {
        <p class="text-muted">{t!(second_factor.add_app_description)}</p>
        <QrCode text=app.address label=t!(second_factor.qr_code) />
        <code class="secret">{secret}</code>
        <div class="actions"><CopyButton text=app.secret label=t!(second_factor.copy_key).to_owned() /></div>
        <Form action={form::action::<AddApp>()}>
            <ErrorSummary errors=form.problems(&[("code", t!(second_factor.code)), ("name", t!(second_factor.name))]) />
            <Field name="code" label=t!(second_factor.code) hint=t!(second_factor.add_app_code_hint) required=true error=form.error("code")>
                <TextInput autocomplete="one-time-code" attr:inputmode="numeric" autofocus=true />
            </Field>
            <Field name="name" label=t!(second_factor.name) hint=t!(second_factor.name_hint) error=form.error("name")>
                <TextInput value=form.value("name", "") autocomplete="off" />
            </Field>
            <Button variant=Variant::Primary size=Size::Large wide=true>{t!(second_factor.add_app_submit)}</Button>
        </Form>
        <ForgetSecretScript />
    }
}
