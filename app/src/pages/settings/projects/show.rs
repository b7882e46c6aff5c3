//! `/settings/projects/{id}`: the tab with a project's settings.

use governance::ids::ProjectId;
use governance::wire::directory::{ClusterView, ProjectBody, ProjectView};
use governance::{Permission, Place};
use leptos::prelude::*;
use service::directory::{clusters, projects};
use service::policies::ChangeSubject;
use service::resource_access;
use service::resource_access::Staffing;
use service::revisions::Record;
use words::view;

use super::{LABELS, environment_links};
use crate::components::resources::{ProjectFrame, ResourceTab};
use crate::components::settings::executors::{ExecutionSection, ExecutionSectionData};
use crate::components::settings::{
    AccessCard, AccessChoices, DestructiveActionCard, DuplicateNamesNotice, EnvironmentsCard, LinkChips, ProjectFields,
};
use crate::form::{FormHandle, RevisionInput};
use crate::kit::{Button, Card, Code, ErrorSummary, Fact, Facts, Field, Form, Notice, TextArea, Tone};
use crate::pages::pending_change::WaitingChanges;
use crate::pages::settings::executor::load_executor;
use crate::server_functions::projects::{DeleteProject, UpdateProject};
use crate::session::{Viewer, system, viewer};
use crate::{AppError, form, page};

struct ProjectPageData {
    viewer: Viewer,
    project: ProjectView,
    staffing: Option<Staffing>,
    clusters: Vec<ClusterView>,
    access: AccessChoices,
    waiting: WaitingChanges,
    /// The executor and its recent executions. `None` unless the viewer can manage resources.
    executor: Option<ExecutionSectionData>,
}

/// Shows a project's environments and executor, with forms to edit and delete the project.
#[component]
pub fn ProjectPage() -> impl IntoView {
    page::load_in_frame(load(), render)
}

async fn load() -> Result<ProjectPageData, AppError> {
    let id: ProjectId = page::param("id")?;
    let (system, viewer) = (system()?, viewer().await?);
    let executing = load_executor(&system, &viewer, Place::Project(id)).await?;
    Ok(ProjectPageData {
        executor: executing,
        staffing: resource_access::staffing(&system, &viewer.caller, id).await?,
        project: projects::show(&system, &viewer.caller, id).await?,
        clusters: clusters::list(&system, &viewer.caller).await?,
        access: AccessChoices::load(&system, &viewer.caller, id.into()).await?,
        waiting: WaitingChanges::load(&system, &viewer.caller, ChangeSubject::Place(Place::Project(id))).await?,
        viewer,
    })
}

fn render(data: ProjectPageData) -> impl IntoView {
    let ProjectPageData { viewer, project, staffing, clusters, access, waiting, executor: executing } = data;
    let moment = viewer.moment;
    let can_manage = viewer.can(Permission::ResourcesManage);
    let details = if can_manage {
        view! { <EditProject project=project.clone() /> }.into_any()
    } else {
        let slug = project.slug.clone();
        view! { <Card><Facts><Fact term=t!(settings.slug)><Code>{slug}</Code></Fact></Facts></Card> }.into_any()
    };
    let delete_card = can_manage.then(|| view! { <DeleteCard project=project.clone() /> });
    let environments = environment_links(&project);
    let ProjectView { id, slug, name, .. } = project.clone();
    view! {
        <ProjectFrame id slug name current=ResourceTab::Settings>
            {waiting.notices()}
            <ErrorSummary title=t!(projects.not_deleted) errors={form::state_for::<DeleteProject>().problems(&[("reason", t!(projects.reason))])} />
            <DuplicateNamesNotice kind=t!(environments.plural) items=environments />
            {staffing.map(staffing_warnings)}
            <EnvironmentsCard project clusters can_add=can_manage />
            <AccessCard choices=access can_manage />
            {details}
            {executing.map(|executing| view! { <ExecutionSection data=executing moment /> })}
            {delete_card}
        </ProjectFrame>
    }
}

fn staffing_warnings(Staffing { teams, approvers, has_pipeline, .. }: Staffing) -> impl IntoView {
    let few = (approvers < 2).then(|| {
        view! {
            <Notice tone=Tone::Warn title=t!(projects.few_approvers, count = approvers)>
                <p>{t!(projects.few_approvers_text)}</p>
                <LinkChips items=teams base_path="/settings/teams" />
            </Notice>
        }
    });
    let pipeline = (!has_pipeline).then(
        || view! { <Notice tone=Tone::Warn title=t!(projects.no_pipeline)>{t!(projects.no_pipeline_text)}</Notice> },
    );
    view! { {few} {pipeline} }
}

#[component]
fn EditProject(project: ProjectView) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<UpdateProject>());
    let record = Record::Project(project.id.into());
    let stored = ProjectBody { slug: project.slug, name: project.name, aliases: Some(project.aliases) };
    view! {
        <Card title=t!(projects.edit_title)>
            <Form action={form::action::<UpdateProject>()}>
                <ErrorSummary errors=form.problems(&LABELS) />
                <RevisionInput record form />
                <input type="hidden" name="id" value=project.id.to_string() />
                <ProjectFields form stored />
                <div class="actions"><Button>{t!(projects.save)}</Button></div>
            </Form>
        </Card>
    }
}

#[component]
fn DeleteCard(project: ProjectView) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<DeleteProject>());
    let reason = form.value("reason", "");
    view! {
        <DestructiveActionCard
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
        </DestructiveActionCard>
    }
}
