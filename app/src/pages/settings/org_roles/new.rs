//! `/settings/org-roles/new`: the form for a new org role.

use governance::Permission;
use leptos::prelude::*;
use words::view;

use super::LABELS;
use crate::components::settings::{OrgRoleFields, SettingsFrame, SettingsSection};
use crate::form::{FormHandle, IdempotencyKeyInput};
use crate::kit::{Button, Card, ErrorSummary, Form, LinkButton, Variant};
use crate::pages::settings::require_permission;
use crate::server_functions::org_roles::CreateOrgRole;
use crate::{form, page};

#[component]
pub fn NewOrgRolePage() -> impl IntoView {
    page::load_in_frame(require_permission(Permission::OrganizationManage), |viewer| {
        let form = FormHandle::new(form::state_for::<CreateOrgRole>());
        view! {
            <SettingsFrame viewer section=SettingsSection::OrgRoles title=t!(org_roles.new)>
                <Card>
                    <Form action={form::action::<CreateOrgRole>()}>
                        <ErrorSummary errors=form.problems(&LABELS) />
                        <IdempotencyKeyInput />
                        <OrgRoleFields form />
                        <div class="actions">
                            <Button variant=Variant::Primary>{t!(org_roles.create)}</Button>
                            <LinkButton href=SettingsSection::OrgRoles.path() variant=Variant::Ghost>{t!(settings.cancel)}</LinkButton>
                        </div>
                    </Form>
                </Card>
            </SettingsFrame>
        }
    })
}
