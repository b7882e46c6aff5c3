//! `/settings/projects`: the list of projects with their environments.

use governance::Permission;
use governance::wire::directory::ProjectView;
use leptos::prelude::*;
use service::directory::projects;
use words::view;

use super::environment_links;
use crate::components::settings::{DuplicateNamesNotice, EnvironmentChips, SettingsFrame, SettingsSection};
use crate::kit::{Card, Cell, Code, Column, EmptyState, Glyph, LinkButton, Row, Table, Variant};
use crate::session::{Viewer, system, viewer};
use crate::{AppError, page};

#[component]
pub fn ProjectsPage() -> impl IntoView {
    page::load_in_frame(
        async {
            let viewer = viewer().await?;
            let projects = projects::list(&system()?, &viewer.caller).await?;
            Ok::<_, AppError>((viewer, projects))
        },
        |(viewer, projects)| render(viewer, projects),
    )
}

fn render(viewer: Viewer, projects: Vec<ProjectView>) -> impl IntoView {
    let can_manage = viewer.can(Permission::ResourcesManage);
    let new = || {
        view! {
            <LinkButton href="/settings/projects/import">{t!(projects.import_link)}</LinkButton>
            <LinkButton href="/settings/projects/new" variant=Variant::Primary icon=Glyph::Plus>{t!(projects.new)}</LinkButton>
        }
    };
    let actions = (can_manage && !projects.is_empty()).then(new);
    let name_conflicts = projects.iter().map(
        |project| view! { <DuplicateNamesNotice kind=t!(environments.plural) items=environment_links(project) /> },
    );
    let name_conflicts = name_conflicts.collect_view();
    let list = if projects.is_empty() {
        view! {
            <EmptyState
                icon=Glyph::Box
                title=t!(projects.empty_title)
                text=t!(projects.empty_text)
            >
                {can_manage.then(new)}
            </EmptyState>
        }
        .into_any()
    } else {
        let columns = [t!(settings.name), t!(settings.slug), t!(projects.environments)].map(Column::text).to_vec();
        let rows: Vec<_> = projects.into_iter().map(row).collect();
        view! { <Table caption=t!(projects.caption) columns>{rows}</Table> }.into_any()
    };
    view! {
        <SettingsFrame
            viewer
            section=SettingsSection::Projects
            description=SettingsSection::Projects.description()
            actions=actions.map(IntoAny::into_any)
        >
            {name_conflicts}
            <Card flush=true>{list}</Card>
        </SettingsFrame>
    }
}

fn row(project: ProjectView) -> impl IntoView {
    view! {
        <Row>
            <Cell><a class="cell-title" href=format!("/settings/projects/{}", project.id)>{project.name}</a></Cell>
            <Cell label=t!(settings.slug)><Code>{project.slug}</Code></Cell>
            <Cell label=t!(projects.environments)><EnvironmentChips environments=project.environments /></Cell>
        </Row>
    }
}
