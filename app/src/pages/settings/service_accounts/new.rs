//! `/settings/service-accounts/new`: the form for a new service account.

use governance::Permission;
use governance::wire::directory::TokenScope;
use governance::wire::service_accounts::ServiceAccountBody;
use leptos::prelude::*;
use service::directory::teams;
use service::resource_access;
use words::view;

use super::{LABELS, require_account_manager};
use crate::components::picker::{PickerKind, ResourceField};
use crate::components::settings::{ServiceAccountFields, SettingsFrame, SettingsSection};
use crate::form::{FormHandle, IdempotencyKeyInput};
use crate::kit::{Button, Card, Choice, ErrorSummary, Form, LinkButton, Variant};
use crate::server_functions::service_accounts::CreateServiceAccount;
use crate::session::system;
use crate::{AppError, form, page};

#[component]
pub fn NewServiceAccountPage() -> impl IntoView {
    page::load_in_frame(
        async {
            let viewer = require_account_manager().await?;
            let teams = teams::choices(&system()?, &viewer.caller).await?;
            let mut restricted = Vec::new();
            if viewer.can(Permission::ResourcesManage) {
                restricted = resource_access::restricted(&system()?, &viewer.caller).await?;
            }
            Ok::<_, AppError>((viewer, teams, restricted))
        },
        |(viewer, teams, restricted)| {
            let form = FormHandle::new(form::state_for::<CreateServiceAccount>());
            let scopes = TokenScope::PIPELINE_DEFAULTS.iter().map(|scope| scope.key().to_owned()).collect();
            let stored = ServiceAccountBody { scopes, ..ServiceAccountBody::default() };
            let choices = Vec::from_iter(restricted.into_iter().map(|(name, _)| Choice::new(name.clone(), name)));
            let access = (!choices.is_empty()).then(|| {
                view! { <ResourceField form name="access" legend=t!(grants.offered) kind=PickerKind::Resources choices selected=form.values("access", &[]) hint=t!(grants.offered_hint) /> }
            });
            view! {
                <SettingsFrame
                    viewer
                    section=SettingsSection::ServiceAccounts
                    title=t!(service_accounts.new)
                    description=t!(service_accounts.new_description)
                >
                    <Card>
                        <Form action={form::action::<CreateServiceAccount>()}>
                            <ErrorSummary errors=form.problems(&LABELS) />
                            <IdempotencyKeyInput />
                            <ServiceAccountFields form stored teams />
                            {access}
                            <div class="actions">
                                <Button variant=Variant::Primary>{t!(service_accounts.create)}</Button>
                                <LinkButton href=SettingsSection::ServiceAccounts.path() variant=Variant::Ghost>{t!(settings.cancel)}</LinkButton>
                            </div>
                        </Form>
                    </Card>
                </SettingsFrame>
            }
        },
    )
}
