//! `/settings/org-roles/{id}`: one org role and its permissions.

use governance::Permission;
use governance::ids::OrgRoleId;
use governance::organization::people::OWNER;
use governance::wire::directory::{OrgRoleBody, OrgRoleView};
use leptos::prelude::*;
use service::directory::org_roles;
use service::revisions::Record;
use words::view;

use super::LABELS;
use crate::components::settings::{
    ConfirmImpact, DestructiveActionCard, OrgRoleFields, PermissionFacts, SettingsFrame, SettingsSection,
};
use crate::form::{FormHandle, RevisionInput};
use crate::kit::{Badge, Button, Card, ErrorSummary, Form, Variant};
use crate::server_functions::org_roles::{DeleteOrgRole, UpdateOrgRole};
use crate::session::{system, viewer};
use crate::status::to_sentence;
use crate::{AppError, form, page};

#[component]
pub fn OrgRolePage() -> impl IntoView {
    page::load_in_frame(
        async {
            let id: OrgRoleId = page::param("id")?;
            let viewer = viewer().await?;
            let role = org_roles::show(&system()?, &viewer.caller, id).await?;
            let mut uses = None;
            if viewer.can(Permission::OrganizationManage) && !role.built_in {
                uses = org_roles::find_uses(&system()?, &viewer.caller, id).await?;
            }
            Ok::<_, AppError>((viewer, role, uses))
        },
        |(viewer, role, uses)| {
            let title = role.name.clone();
            let description = describe_holder_count(role.holders);
            let badges = role.built_in.then(|| view! { <Badge>{t!(settings.built_in)}</Badge> });
            let fixed = role.built_in && role.name == OWNER;
            let content = if viewer.can(Permission::OrganizationManage) && !fixed {
                view! { <EditOrgRole role uses /> }.into_any()
            } else {
                view! { <PermissionFacts permissions=role.permissions fixed /> }.into_any()
            };
            view! {
                <SettingsFrame viewer section=SettingsSection::OrgRoles title description badges=badges.map(IntoAny::into_any)>
                    {content}
                </SettingsFrame>
            }
        },
    )
}

fn describe_holder_count(holders: usize) -> String {
    match holders {
        0 => t!(org_roles.held_by_no_one).to_owned(),
        count => t!(org_roles.held_by, count),
    }
}

#[component]
fn EditOrgRole(role: OrgRoleView, uses: Option<String>) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<UpdateOrgRole>());
    let record = Record::OrgRole(role.id.into());
    let stored = OrgRoleBody {
        name: role.name.clone(),
        permissions: role.permissions.iter().map(|permission| permission.key().to_owned()).collect(),
    };
    let built_in = role.built_in;
    let delete = (!built_in).then(|| {
        let text = uses.map_or_else(|| t!(org_roles.delete_text).to_owned(), |uses| to_sentence(&uses));
        view! {
            <DestructiveActionCard
                id="delete"
                title=t!(org_roles.delete_title)
                text
                question=t!(org_roles.delete_question, name = role.name)
                action={form::action::<DeleteOrgRole>()}
                target=role.id.to_string()
            />
        }
    });
    view! {
        <ErrorSummary title=t!(org_roles.not_deleted) errors={form::state_for::<DeleteOrgRole>().problems(&[])} />
        <Card>
            <Form action={form::action::<UpdateOrgRole>()}>
                <ErrorSummary errors=form.problems(&LABELS) />
                <RevisionInput record form />
                <input type="hidden" name="id" value=role.id.to_string() />
                <OrgRoleFields form stored built_in />
                <ConfirmImpact impact=form.impact() />
                <div class="actions"><Button variant=Variant::Primary>{t!(org_roles.save)}</Button></div>
            </Form>
        </Card>
        {delete}
    }
}
