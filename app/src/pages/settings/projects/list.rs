//! `/settings/projects`: the list of projects with their environments.

use governance::Permission;
use governance::wire::directory::ProjectView;
use leptos::prelude::*;
use service::directory::projects;
use words::view;

use super::linked_environments;
use crate::components::settings::{EnvironmentChips, SameNames, Section, SettingsFrame};
use crate::kit::{Card, Cell, Code, Column, EmptyState, Glyph, LinkButton, Row, Table, Variant};
use crate::session::{Viewer, system, viewer};
use crate::{Refused, page};

#[component]
pub fn ProjectsPage() -> impl IntoView {
    page::inside(
        async {
            let viewer = viewer().await?;
            let projects = projects::list(&system()?, &viewer.caller).await?;
            Ok::<_, Refused>((viewer, projects))
        },
        |(viewer, projects)| body(viewer, projects),
    )
}

fn body(viewer: Viewer, projects: Vec<ProjectView>) -> impl IntoView {
    let may = viewer.may(Permission::ResourcesManage);
    let new = || {
        view! { <LinkButton href="/settings/projects/new" variant=Variant::Primary icon=Glyph::Plus>{t!(projects.new)}</LinkButton> }
    };
    let actions = (may && !projects.is_empty()).then(new);
    let same = projects
        .iter()
        .map(|project| view! { <SameNames kind=t!(environments.plural) things=linked_environments(project) /> });
    let same = same.collect_view();
    let list = if projects.is_empty() {
        view! {
            <EmptyState
                icon=Glyph::Box
                title=t!(projects.empty_title)
                text=t!(projects.empty_text)
            >
                {may.then(new)}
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
            section=Section::Projects
            description=Section::Projects.says()
            actions=actions.map(IntoAny::into_any)
        >
            {same}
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
