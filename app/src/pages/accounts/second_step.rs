//! The second login step, after the password or the identity provider.

use governance::wire::accounts::Membership;
use leptos::prelude::*;
use leptos_meta::Title;
use service::Error;
use service::accounts::factors;
use words::view;

use super::second_factors::SecondFactors;
use crate::components::accounts::{AddFactor, ConfirmFirst, ProveFields, code_label};
use crate::components::shell::{BareFrame, Flash};
use crate::form::{self, OnceScript, Typed};
use crate::kit::{Button, Card, ErrorSummary, Form, Size, Variant};
use crate::server_functions::accounts::LogIn;
use crate::server_functions::factors::FinishLogin;
use crate::session::{Ways, visit};
use crate::{Refused, page};

/// The remaining step before a login is complete.
#[derive(Clone, Debug)]
pub(super) enum SecondStep {
    /// The user must authenticate with one of their second factors.
    Prove(Ways),
    /// The organization requires a second factor. The user must add one, or switch to an organization that doesn't.
    Add(SecondFactors, Vec<Membership>),
}

impl SecondStep {
    /// Returns the current user's pending step, if any.
    pub(super) async fn load() -> Result<Option<Self>, Refused> {
        let visit = visit()?;
        if matches!(visit.caller().await, Err(Error::SecondFactorMissing)) {
            let others = factors::open_without(visit.system(), visit.login().await?).await?;
            return Ok(Some(Self::Add(SecondFactors::load().await?, others)));
        }
        let Some(signed_in) = visit.second_step().await? else { return Ok(None) };
        let own = factors::own(visit.system(), signed_in.login).await?;
        Ok(Some(Self::Prove(Ways::from(&own))))
    }

    /// Renders the step's page, which redirects to `next` on success.
    pub(super) fn view(self, next: String) -> AnyView {
        match self {
            Self::Prove(ways) => view! { <ProveForm ways next /> }.into_any(),
            Self::Add(second_factors, others) => view! { <AddFirst second_factors others next /> }.into_any(),
        }
    }
}

#[component]
fn ProveForm(ways: Ways, next: String) -> impl IntoView {
    let form = Typed::new(form::of::<FinishLogin>());
    view! {
        <Title text=t!(second_factor.login_title) />
        <BareFrame>
            <Card>
                <h1 class="mb-4">{t!(second_factor.login_title)}</h1>
                <Form action={form::action::<FinishLogin>()}>
                    <ErrorSummary title=t!(login.failed) errors=form.problems(&[("code", code_label(ways))]) />
                    <input type="hidden" name="next" value=next />
                    <ProveFields ways form autofocus=true />
                    <Button variant=Variant::Primary size=Size::Large wide=true>{t!(second_factor.login_submit)}</Button>
                </Form>
                <StartAgain />
            </Card>
            <OnceScript />
        </BareFrame>
    }
}

#[component]
fn AddFirst(second_factors: SecondFactors, others: Vec<Membership>, next: String) -> impl IntoView {
    let SecondFactors { own, can_change, has_passkeys, has_password } = second_factors;
    let change = if can_change {
        view! { <AddFactor has_passkeys /> }.into_any()
    } else {
        view! { <ConfirmFirst ways=Ways::from(&own) has_password next=page::login_address(&next) /> }.into_any()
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
                    <ErrorSummary title=t!(account.provider_refused) errors={form::of::<LogIn>().problems(&[])} />
                    {change}
                </div>
                <OtherOrganizations others />
                <StartAgain />
            </Card>
            <OnceScript />
        </BareFrame>
    }
}

/// Offers a button for each of the user's organizations that doesn't require a second factor.
#[component]
fn OtherOrganizations(others: Vec<Membership>) -> impl IntoView {
    let open = |held: Membership| {
        let (id, name) = (held.organization.id.to_string(), held.organization.name);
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
fn StartAgain() -> impl IntoView {
    view! {
        <Form action="/logout" bare=true class="mt-4">
            <Button variant=Variant::Ghost wide=true>{t!(second_factor.cancel)}</Button>
        </Form>
    }
}
