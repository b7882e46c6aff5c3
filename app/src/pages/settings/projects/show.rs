//! `/settings/projects/{id}`: one project.

use governance::ids::ProjectId;
use governance::wire::directory::{ClusterView, ProjectBody, ProjectView};
use governance::wire::requests::RequestView;
use governance::{Permission, Place};
use leptos::prelude::*;
use service::directory::{clusters, projects};
use words::view;

use super::{LABELS, linked_environments};
use crate::components::policies::WaitingChange;
use crate::components::settings::executors::{Executing, ExecutionSection};
use crate::components::settings::{Destructive, EnvironmentsCard, ProjectFields, SameNames, Section, SettingsFrame};
use crate::form::Typed;
use crate::kit::{Button, Card, Code, ErrorSummary, Fact, Facts, Field, Form, Glyph, LinkButton, TextArea};
use crate::pages::settings::executing::executing;
use crate::pages::waiting::waiting;
use crate::server_functions::projects::{DeleteProject, UpdateProject};
use crate::session::{Viewer, system, viewer};
use crate::{Refused, form, page};

struct Shown {
    viewer: Viewer,
    project: ProjectView,
    clusters: Vec<ClusterView>,
    /// The approval request for the change that the viewer just submitted.
    waiting: Option<RequestView>,
    /// The executor and its recent executions. `None` unless the viewer can manage resources.
    executing: Option<Executing>,
}

/// Shows a project's environments and executor, with forms to edit and delete the project.
#[component]
pub fn ProjectPage() -> impl IntoView {
    page::inside(load(), body)
}

async fn load() -> Result<Shown, Refused> {
    let id: ProjectId = page::param("id")?;
    let (system, viewer) = (system()?, viewer().await?);
    let executing = executing(&system, &viewer, Place::Project(id)).await?;
    Ok(Shown {
        executing,
        project: projects::show(&system, &viewer.caller, id).await?,
        clusters: clusters::list(&system, &viewer.caller).await?,
        waiting: waiting(&system, &viewer.caller).await?,
        viewer,
    })
}

fn body(shown: Shown) -> impl IntoView {
    let Shown { viewer, project, clusters, waiting, executing } = shown;
    let moment = viewer.moment;
    let may = viewer.may(Permission::ResourcesManage);
    let title = project.name.clone();
    let gates = format!("/resources/project/{}", project.id);
    let actions = view! { <LinkButton href=gates icon=Glyph::ShieldCheck>{t!(settings.view_policies)}</LinkButton> };
    let about = if may {
        view! { <EditProject project=project.clone() /> }.into_any()
    } else {
        let slug = project.slug.clone();
        view! { <Card><Facts><Fact term=t!(settings.slug)><Code>{slug}</Code></Fact></Facts></Card> }.into_any()
    };
    let end = may.then(|| view! { <DeleteCard project=project.clone() /> });
    let environments = linked_environments(&project);
    view! {
        <SettingsFrame viewer section=Section::Projects title actions=Some(actions.into_any())>
            {waiting.map(|request| view! { <WaitingChange request /> })}
            <ErrorSummary title=t!(projects.not_deleted) errors={form::of::<DeleteProject>().problems(&[("reason", t!(projects.reason))])} />
            <SameNames kind=t!(environments.plural) things=environments />
            <EnvironmentsCard project clusters may />
            {about}
            {executing.map(|executing| view! { <ExecutionSection executing moment /> })}
            {end}
        </SettingsFrame>
    }
}

#[component]
fn EditProject(project: ProjectView) -> impl IntoView {
    let form = Typed::new(form::of::<UpdateProject>());
    let stored = ProjectBody { slug: project.slug, name: project.name, aliases: Some(project.aliases) };
    view! {
        <Card title=t!(projects.edit_title)>
            <Form action={form::action::<UpdateProject>()}>
                <ErrorSummary errors=form.problems(&LABELS) />
                <input type="hidden" name="id" value=project.id.to_string() />
                <ProjectFields form stored />
                <div class="actions"><Button>{t!(projects.save)}</Button></div>
            </Form>
        </Card>
    }
}

#[component]
fn DeleteCard(project: ProjectView) -> impl IntoView {
    let form = Typed::new(form::of::<DeleteProject>());
    let reason = form.value("reason", "");
    view! {
        <Destructive
            id="delete"
            title=t!(projects.delete_title)
            text=t!(projects.delete_text)
            question=t!(projects.delete_question, name = project.name)
            action={form::action::<DeleteProject>()}
            target=project.id.to_string()
        >
            <Field
                name="reason"
                label=t!(projects.reason)
                id="delete-reason"
                hint=t!(projects.reason_hint)
                error=form.error("reason")
            >
                <TextArea rows=2 value=reason />
            </Field>
        </Destructive>
    }
}
