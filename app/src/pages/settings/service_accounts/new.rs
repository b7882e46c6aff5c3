//! `/settings/service-accounts/new`: the form for a new service account.

use governance::wire::directory::TokenScope;
use governance::wire::service_accounts::ServiceAccountBody;
use leptos::prelude::*;
use service::directory::teams;
use words::view;

use super::{LABELS, reader};
use crate::components::settings::{Section, ServiceAccountFields, SettingsFrame};
use crate::form::{Once, Typed};
use crate::kit::{Button, Card, ErrorSummary, Form, LinkButton, Variant};
use crate::server_functions::service_accounts::CreateServiceAccount;
use crate::session::system;
use crate::{Refused, form, page};

#[component]
pub fn NewServiceAccountPage() -> impl IntoView {
    page::inside(
        async {
            let viewer = reader().await?;
            let teams = teams::choices(&system()?, &viewer.caller).await?;
            Ok::<_, Refused>((viewer, teams))
        },
        |(viewer, teams)| {
            let form = Typed::new(form::of::<CreateServiceAccount>());
            let scopes = TokenScope::USUAL.iter().map(|scope| scope.key().to_owned()).collect();
            let stored = ServiceAccountBody { scopes, ..ServiceAccountBody::default() };
            view! {
                <SettingsFrame
                    viewer
                    section=Section::ServiceAccounts
                    title=t!(service_accounts.new)
                    description=t!(service_accounts.new_description)
                >
                    <Card>
                        <Form action={form::action::<CreateServiceAccount>()}>
                            <ErrorSummary errors=form.problems(&LABELS) />
                            <Once />
                            <ServiceAccountFields form stored teams />
                            <div class="actions">
                                <Button variant=Variant::Primary>{t!(service_accounts.create)}</Button>
                                <LinkButton href=Section::ServiceAccounts.path() variant=Variant::Ghost>{t!(settings.cancel)}</LinkButton>
                            </div>
                        </Form>
                    </Card>
                </SettingsFrame>
            }
        },
    )
}
