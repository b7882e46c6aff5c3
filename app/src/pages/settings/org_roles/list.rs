//! `/settings/org-roles`: the list of org roles.

use governance::Permission;
use governance::wire::directory::OrgRoleView;
use leptos::prelude::*;
use service::directory::org_roles;
use words::view;

use crate::components::settings::{DuplicateNamesNotice, SettingsFrame, SettingsSection, summarize_permissions};
use crate::kit::{Badge, Card, Cell, Column, Glyph, LinkButton, Row, Table, Variant};
use crate::session::{Viewer, system, viewer};
use crate::{AppError, page};

/// Lists each org role with its permissions and member count. The list is never empty, because built-in roles always
/// exist.
#[component]
pub fn OrgRolesPage() -> impl IntoView {
    page::load_in_frame(
        async {
            let viewer = viewer().await?;
            let roles = org_roles::list(&system()?, &viewer.caller).await?;
            Ok::<_, AppError>((viewer, roles))
        },
        |(viewer, roles)| render(viewer, roles),
    )
}

fn render(viewer: Viewer, roles: Vec<OrgRoleView>) -> impl IntoView {
    let actions = viewer.can(Permission::OrganizationManage).then(|| {
        view! { <LinkButton href="/settings/org-roles/new" variant=Variant::Primary icon=Glyph::Plus>{t!(org_roles.new)}</LinkButton> }
    });
    let columns = vec![
        Column::text(t!(org_roles.name)),
        Column::text(t!(org_roles.permissions)),
        Column::number(t!(org_roles.members)),
    ];
    let things = roles.iter().map(|role| (role.name.clone(), format!("/settings/org-roles/{}", role.id))).collect();
    let rows: Vec<_> = roles.into_iter().map(row).collect();
    view! {
        <SettingsFrame
            viewer
            section=SettingsSection::OrgRoles
            description=t!(org_roles.description)
            actions=actions.map(IntoAny::into_any)
        >
            <DuplicateNamesNotice kind=t!(org_roles.plural) items=things />
            <Card flush=true>
                <Table caption=t!(org_roles.caption) columns>{rows}</Table>
            </Card>
        </SettingsFrame>
    }
}

fn row(role: OrgRoleView) -> impl IntoView {
    view! {
        <Row>
            <Cell>
                <div class="flex flex-wrap items-center gap-2">
                    <a class="cell-title" href=format!("/settings/org-roles/{}", role.id)>{role.name}</a>
                    {role.built_in.then(|| view! { <Badge>{t!(settings.built_in)}</Badge> })}
                </div>
            </Cell>
            <Cell label=t!(org_roles.permissions)><span class="text-sm text-muted">{summarize_permissions(&role.permissions)}</span></Cell>
            <Cell label=t!(org_roles.members) number=true>{role.holders}</Cell>
        </Row>
    }
}
