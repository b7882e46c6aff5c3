//! `/settings/service-accounts/new`: the form for a new service account.

use governance::Permission;
use governance::wire::directory::TokenScope;
use governance::wire::service_accounts::ServiceAccountBody;
use leptos::prelude::*;
use service::directory::teams;
use words::view;

use super::{LABELS, require_account_manager};
use crate::components::settings::{
    AccountAccess, AccountAccessFields, ServiceAccountFields, SettingsFrame, SettingsSection,
};
use crate::form::{FormHandle, IdempotencyKeyInput};
use crate::kit::{Button, Card, ErrorSummary, Form, LinkButton, Variant};
use crate::server_functions::service_accounts::CreateServiceAccount;
use crate::session::system;
use crate::{AppError, form, page};

#[component]
pub fn NewServiceAccountPage() -> impl IntoView {
    page::load_in_frame(
        async {
            let viewer = require_account_manager().await?;
            let teams = teams::choices(&system()?, &viewer.caller).await?;
            let mut restricted = AccountAccess::default();
            if viewer.can(Permission::ResourcesManage) {
                restricted = AccountAccess::load(&system()?, &viewer.caller, None).await?;
            }
            Ok::<_, AppError>((viewer, teams, restricted))
        },
        |(viewer, teams, restricted)| {
            let form = FormHandle::new(form::state_for::<CreateServiceAccount>());
            let scopes = TokenScope::PIPELINE_DEFAULTS.iter().map(|scope| scope.key().to_owned()).collect();
            let stored = ServiceAccountBody { scopes, ..ServiceAccountBody::default() };
            let team_hint = (!teams.is_empty()).then(|| t!(grants.team_projects_hint).to_owned());
            let access =
                (!restricted.is_empty()).then(|| view! { <AccountAccessFields form access=restricted team_hint /> });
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
