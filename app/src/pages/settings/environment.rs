//! `/settings/environments/{id}`: one environment.

use governance::Permission;
use governance::Place;
use governance::ids::EnvironmentId;
use governance::wire::directory::{ClusterView, EnvironmentView};
use leptos::prelude::*;
use service::directory::{clusters, environments, members};
use service::policies::ChangeSubject;
use service::revisions::Record;
use words::view;

use crate::components::policies::RequiredReasonField;
use crate::components::resources::{EnvironmentFrame, ResourceTab};
use crate::components::settings::ConfirmCoverageLoss;
use crate::components::settings::{
    DestructiveActionCard, ENVIRONMENT_LABELS, EnvironmentFields, FreezeCard, format_labels,
};
use crate::form::{FormHandle, RevisionInput};
use crate::kit::{Button, Card, ErrorSummary, Fact, Facts, Form};
use crate::moment::Moment;
use crate::pages::pending_change::WaitingChanges;
use crate::server_functions::environments::{
    DeleteEnvironment, FreezeEnvironment, UnfreezeEnvironment, UpdateEnvironment,
};
use crate::session::{Viewer, system, viewer};
use crate::{AppError, form, page};

struct EnvironmentPageData {
    viewer: Viewer,
    environment: EnvironmentView,
    frozen_by: String,
    can_change_freeze: bool,
    clusters: Vec<ClusterView>,
    waiting: WaitingChanges,
    moment: Moment,
}

/// Shows an environment, with forms to freeze, edit and delete it.
#[component]
pub fn EnvironmentPage() -> impl IntoView {
    page::load_in_frame(load(), render)
}

async fn load() -> Result<EnvironmentPageData, AppError> {
    let id: EnvironmentId = page::param("id")?;
    let (system, viewer) = (system()?, viewer().await?);
    let environment = environments::show(&system, &viewer.caller, id).await?;
    let frozen_by = match &environment.freeze {
        Some(freeze) => members::show(&system, &viewer.caller, freeze.by).await?.name,
        None => String::new(),
    };
    Ok(EnvironmentPageData {
        frozen_by,
        can_change_freeze: viewer.can_change_freeze(&system, id).await?,
        clusters: clusters::list(&system, &viewer.caller).await?,
        waiting: WaitingChanges::load(&system, &viewer.caller, ChangeSubject::Place(Place::Environment(id))).await?,
        moment: Moment::load().await?,
        environment,
        viewer,
    })
}

fn render(data: EnvironmentPageData) -> impl IntoView {
    let EnvironmentPageData { viewer, environment, frozen_by, can_change_freeze, clusters, waiting, moment } = data;
    let can_manage = viewer.can(Permission::ResourcesManage);
    let project = &environment.project;
    let title = format!("{} / {}", project.name, environment.name);
    let frozen = environment.freeze.is_some();
    let id = environment.id;
    let freeze = if frozen { form::state_for::<UnfreezeEnvironment>() } else { form::state_for::<FreezeEnvironment>() };
    let freeze = FormHandle::new(freeze);
    let details = if can_manage {
        let may_regardless = viewer.can(Permission::PoliciesManage);
        view! { <EditEnvironment environment=environment.clone() clusters can_manage_policies=may_regardless /> }
            .into_any()
    } else {
        let cluster = environment.cluster.as_ref().map_or(t!(settings.none), |cluster| &cluster.name).to_owned();
        let labels = format_labels(&environment.labels, &environment.inherited_labels);
        let counts_as = environment.counts_as.clone();
        view! {
            <Card>
                <Facts>
                    {counts_as.map(|name| view! { <Fact term=t!(environments.counts_as)>{name}</Fact> })}
                    <Fact term=t!(environments.cluster)>{cluster}</Fact>
                    <Fact term=t!(settings.labels)>{labels}</Fact>
                </Facts>
            </Card>
        }
        .into_any()
    };
    let delete_card = can_manage.then(|| {
        let text = if frozen { t!(environments.delete_text_frozen) } else { t!(environments.delete_text) };
        view! {
            <DestructiveActionCard
                id="delete"
                title=t!(environments.delete_title)
                text
                question=t!(environments.delete_question, project = environment.project.name, name = environment.name)
                action={form::action::<DeleteEnvironment>()}
                target=environment.id.to_string()
            >
                <RequiredReasonField form={FormHandle::new(form::state_for::<DeleteEnvironment>())} id="delete-reason" />
            </DestructiveActionCard>
        }
    });
    view! {
        <EnvironmentFrame id name=title current=ResourceTab::Settings>
            {waiting.notices()}
            <ErrorSummary title=t!(environments.not_deleted) errors={form::state_for::<DeleteEnvironment>().problems(&[])} />
            <FreezeCard environment frozen_by form=freeze can_change=can_change_freeze moment />
            {details}
            {delete_card}
        </EnvironmentFrame>
    }
}

#[component]
fn EditEnvironment(
    environment: EnvironmentView,
    clusters: Vec<ClusterView>,
    /// Whether the viewer can change the environment even if policies apply to it.
    can_manage_policies: bool,
) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<UpdateEnvironment>());
    let record = Record::Environment(environment.id.into());
    let cluster = environment.cluster.map(|cluster| cluster.id.to_string()).unwrap_or_default();
    let description = if can_manage_policies { "" } else { t!(environments.needs_permission) };
    view! {
        <Card title=t!(environments.edit_title) description>
            <Form action={form::action::<UpdateEnvironment>()}>
                <ErrorSummary errors=form.problems(&ENVIRONMENT_LABELS) />
                <RevisionInput record form />
                <input type="hidden" name="id" value=environment.id.to_string() />
                <EnvironmentFields
                    form
                    name=environment.name
                    counts_as=environment.counts_as.unwrap_or_default()
                    aliases=environment.aliases
                    labels=environment.labels
                    inherited=environment.inherited_labels
                    cluster
                    clusters
                />
                <RequiredReasonField form id="environment-reason" />
                <ConfirmCoverageLoss impact=form.impact() />
                <div class="actions"><Button>{t!(environments.save)}</Button></div>
            </Form>
        </Card>
    }
}
