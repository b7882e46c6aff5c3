//! The second login step, after the password or the identity provider.

use governance::wire::accounts::Membership;
use leptos::prelude::*;
use leptos_meta::Title;
use service::Error;
use service::accounts::factors;
use words::view;

use super::second_factors::SecondFactors;
use crate::components::accounts::{AddFactor, ConfirmIdentity, SecondFactorFields, code_label};
use crate::components::shell::{BareFrame, Flash};
use crate::form::{self, FormHandle, SubmitOnceScript};
use crate::kit::{Button, Card, ErrorSummary, Form, Size, Variant};
use crate::server_functions::accounts::LogIn;
use crate::server_functions::factors::FinishLogin;
use crate::session::{AvailableFactors, visit};
use crate::{AppError, page};

/// The remaining step before a login is complete.
#[derive(Clone, Debug)]
pub(super) enum SecondStep {
    /// The user must authenticate with one of their second factors.
    VerifyFactor(AvailableFactors),
    /// The organization requires a second factor. The user must add one, or switch to an organization that doesn't.
    EnrollFactor(SecondFactors, Vec<Membership>),
}

impl SecondStep {
    /// Returns the current user's pending step, if any.
    pub(super) async fn load() -> Result<Option<Self>, AppError> {
        let visit = visit()?;
        if matches!(visit.caller().await, Err(Error::SecondFactorMissing)) {
            let others = factors::memberships_not_requiring_factor(visit.system(), visit.login().await?).await?;
            return Ok(Some(Self::EnrollFactor(SecondFactors::load().await?, others)));
        }
        let Some(signed_in) = visit.pending_login().await? else { return Ok(None) };
        let own = factors::list(visit.system(), signed_in.login).await?;
        Ok(Some(Self::VerifyFactor(AvailableFactors::from(&own))))
    }

    /// Renders the step's page, which redirects to `next` on success.
    pub(super) fn view(self, next: String) -> AnyView {
        match self {
            Self::VerifyFactor(available) => view! { <VerifyFactorForm available next /> }.into_any(),
            Self::EnrollFactor(second_factors, others) => {
                view! { <EnrollFactorForm second_factors others next /> }.into_any()
            }
        }
    }
}

#[component]
fn VerifyFactorForm(available: AvailableFactors, next: String) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<FinishLogin>());
    view! {
        <Title text=t!(second_factor.login_title) />
        <BareFrame>
            <Card>
                <h1 class="mb-4">{t!(second_factor.login_title)}</h1>
                <Form action={form::action::<FinishLogin>()}>
                    <ErrorSummary title=t!(login.failed) errors=form.problems(&[("code", code_label(available))]) />
                    <input type="hidden" name="next" value=next />
                    <SecondFactorFields available form autofocus=true />
                    <Button variant=Variant::Primary size=Size::Large wide=true>{t!(second_factor.login_submit)}</Button>
                </Form>
                <CancelLoginButton />
            </Card>
            <SubmitOnceScript />
        </BareFrame>
    }
}

#[component]
fn EnrollFactorForm(second_factors: SecondFactors, others: Vec<Membership>, next: String) -> impl IntoView {
    let SecondFactors { own, can_change, has_passkeys, has_password } = second_factors;
    let change = if can_change {
        view! { <AddFactor has_passkeys /> }.into_any()
    } else {
        view! { <ConfirmIdentity available=AvailableFactors::from(&own) has_password next=page::login_url(&next) /> }
            .into_any()
    };
    view! {
        <Title text=t!(second_factor.required_title) />
        <BareFrame flash=form::notice().map(Flash::ok)>
            <Card>
                <div class="mb-5 grid gap-1">
                    <h1>{t!(second_factor.required_title)}</h1>
                    <p class="text-muted">
                        {t!(second_factor.required_description)}
                    </p>
                </div>
                <div class="form">
                    <ErrorSummary title=t!(account.provider_refused) errors={form::state_for::<LogIn>().problems(&[])} />
                    {change}
                </div>
                <OtherOrganizations others />
                <CancelLoginButton />
            </Card>
            <SubmitOnceScript />
        </BareFrame>
    }
}

/// Offers a button for each of the user's organizations that doesn't require a second factor.
#[component]
fn OtherOrganizations(others: Vec<Membership>) -> impl IntoView {
    let open = |membership: Membership| {
        let (id, name) = (membership.organization.id.to_string(), membership.organization.name);
        view! {
            <Button name="organization" value=id wide=true>
                {t!(second_factor.open_other_organization, organization = name)}
            </Button>
        }
    };
    let buttons: Vec<_> = others.into_iter().map(open).collect();
    (!buttons.is_empty()).then(|| {
        view! {
            <Form action="/organization" bare=true class="mt-4 grid gap-2">
                {buttons}
            </Form>
        }
    })
}

/// A button that ends the session, so that the user can log in as someone else.
#[component]
fn CancelLoginButton() -> impl IntoView {
    view! {
        <Form action="/logout" bare=true class="mt-4">
            <Button variant=Variant::Ghost wide=true>{t!(second_factor.cancel)}</Button>
        </Form>
    }
}
