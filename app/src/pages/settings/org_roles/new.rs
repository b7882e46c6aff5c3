//! `/settings/org-roles/new`: the form for a new org role.

use governance::Permission;
use leptos::prelude::*;
use words::view;

use super::LABELS;
use crate::components::settings::{OrgRoleFields, Section, SettingsFrame};
use crate::form::{Once, Typed};
use crate::kit::{Button, Card, ErrorSummary, Form, LinkButton, Variant};
use crate::pages::settings::reader_with;
use crate::server_functions::org_roles::CreateOrgRole;
use crate::{form, page};

#[component]
pub fn NewOrgRolePage() -> impl IntoView {
    page::inside(reader_with(Permission::OrganizationManage), |viewer| {
        let form = Typed::new(form::of::<CreateOrgRole>());
        view! {
            <SettingsFrame viewer section=Section::OrgRoles title=t!(org_roles.new)>
                <Card>
                    <Form action={form::action::<CreateOrgRole>()}>
                        <ErrorSummary errors=form.problems(&LABELS) />
                        <Once />
                        <OrgRoleFields form />
                        <div class="actions">
                            <Button variant=Variant::Primary>{t!(org_roles.create)}</Button>
                            <LinkButton href=Section::OrgRoles.path() variant=Variant::Ghost>{t!(settings.cancel)}</LinkButton>
                        </div>
                    </Form>
                </Card>
            </SettingsFrame>
        }
    })
}
