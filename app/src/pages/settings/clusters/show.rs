//! `/settings/clusters/{id}`: one cluster.

use governance::ids::ClusterId;
use governance::organization::labels::Labels;
use governance::wire::Ref;
use governance::wire::cluster_gates::ClusterGateView;
use governance::wire::directory::{ClusterBody, ClusterView};
use governance::{Permission, Place};
use leptos::prelude::*;
use service::cluster_gates::{self, GateState};
use service::directory::{clusters, environments, production};
use service::policies::ChangeSubject;
use service::revisions::Record;
use words::view;

use super::LABELS;
use crate::components::policies::RequiredReasonField;
use crate::components::settings::ConfirmCoverageLoss;
use crate::components::settings::cluster_gate::GateSummaryCard;
use crate::components::settings::executors::{ExecutionSection, ExecutionSectionData};
use crate::components::settings::{
    AccessCard, AccessChoices, ClusterFields, DestructiveActionCard, LinkChips, SettingsFrame, SettingsSection,
    format_labels,
};
use crate::form::{FormHandle, RevisionInput};
use crate::kit::{Button, Card, Code, ErrorSummary, Fact, Facts, Form, Glyph, LinkButton, Variant};
use crate::pages::pending_change::WaitingChanges;
use crate::pages::settings::executor::load_executor;
use crate::server_functions::clusters::{DeleteCluster, UpdateCluster};
use crate::session::{Viewer, system, viewer};
use crate::{AppError, form, page};

/// Shows a cluster's environments, gate and executor, with forms to edit and delete the cluster.
#[component]
pub fn ClusterPage() -> impl IntoView {
    page::load_in_frame(load(), render)
}

struct ClusterPageData {
    viewer: Viewer,
    cluster: ClusterView,
    hosted: Vec<Ref>,
    is_production: bool,
    gate: ClusterGateView,
    state: GateState,
    access: AccessChoices,
    executor_section: Option<ExecutionSectionData>,
    waiting: WaitingChanges,
}

async fn load() -> Result<ClusterPageData, AppError> {
    let id: ClusterId = page::param("id")?;
    let (system, viewer) = (system()?, viewer().await?);
    let cluster = clusters::show(&system, &viewer.caller, id).await?;
    let hosted = environments::list(&system, &viewer.caller)
        .await?
        .into_iter()
        .filter(|environment| environment.cluster.as_ref().is_some_and(|host| host.id == id.0))
        .map(|environment| Ref::new(environment.id, format!("{} / {}", environment.project.name, environment.name)))
        .collect();
    let is_production = production::has_cluster(&system, &viewer.caller, id).await?;
    let executor_section = load_executor(&system, &viewer, Place::Cluster(id)).await?;
    let gate = cluster_gates::show(&system, &viewer.caller, id).await?;
    let state = cluster_gates::states(&system, &viewer.caller).await?.remove(&id).unwrap_or_default();
    let access = AccessChoices::load(&system, &viewer.caller, id.into()).await?;
    let subjects = [ChangeSubject::Place(Place::Cluster(id)), ChangeSubject::Gate(id)];
    let waiting = WaitingChanges::load_where(&system, &viewer.caller, |one| subjects.contains(&one.subject)).await?;
    Ok(ClusterPageData { viewer, cluster, hosted, is_production, gate, state, access, executor_section, waiting })
}

fn render(
    ClusterPageData { viewer, cluster, hosted, is_production, gate, state, access, executor_section, waiting }: ClusterPageData,
) -> impl IntoView {
    let (id, can_manage_gate) = (ClusterId(cluster.id), viewer.can(Permission::PoliciesManage));
    let moment = viewer.moment;
    let title = cluster.name.clone();
    let policies_url = format!("/resources/cluster/{}", cluster.id);
    let actions =
        view! { <LinkButton href=policies_url icon=Glyph::ShieldCheck>{t!(settings.view_policies)}</LinkButton> };
    let empty = hosted.is_empty();
    let can_manage = viewer.can(Permission::ResourcesManage);
    let environment = cluster.environment.clone().unwrap_or_else(|| t!(settings.none).to_owned());
    let labels = format_labels(&cluster.labels, &Labels::new());
    let slug = cluster.slug.clone();
    let facts = (!can_manage).then(|| {
        view! {
            <Fact term=t!(settings.slug)><Code>{slug}</Code></Fact>
            <Fact term=t!(clusters.counts_as)>{environment}</Fact>
            <Fact term=t!(settings.labels)>{labels}</Fact>
        }
    });
    let delete = cluster.clone();
    let edit = can_manage.then(|| view! { <EditCluster cluster is_production /> });
    let delete = can_manage.then(|| view! { <DeleteCard cluster=delete empty /> });
    view! {
        <SettingsFrame viewer section=SettingsSection::Clusters title actions=Some(actions.into_any())>
            {waiting.notices()}
            <Card>
                <Facts>
                    {facts}
                    <Fact term=t!(clusters.environments)><LinkChips items=hosted base_path="/settings/environments" /></Fact>
                </Facts>
            </Card>
            <GateSummaryCard cluster=id state last_seen_at=gate.last_seen_at can_manage=can_manage_gate moment />
            <AccessCard choices=access can_manage />
            {edit}
            {executor_section.map(|executor_section| view! { <ExecutionSection data=executor_section moment /> })}
            {delete}
        </SettingsFrame>
    }
}

#[component]
fn EditCluster(cluster: ClusterView, is_production: bool) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<UpdateCluster>());
    let record = Record::Cluster(cluster.id.into());
    let id = cluster.id.to_string();
    let stored = ClusterBody {
        slug: cluster.slug,
        name: cluster.name,
        environment: cluster.environment,
        aliases: Some(cluster.aliases),
        labels: Some(cluster.labels),
    };
    view! {
        <ErrorSummary title=t!(clusters.not_deleted) errors={form::state_for::<DeleteCluster>().problems(&[])} />
        <Card title=t!(clusters.edit_title)>
            <Form action={form::action::<UpdateCluster>()}>
                <ErrorSummary errors=form.problems(&LABELS) />
                <RevisionInput record form />
                <input type="hidden" name="id" value=id />
                <ClusterFields form stored is_production />
                <RequiredReasonField form id="cluster-reason" />
                <ConfirmCoverageLoss impact=form.impact() />
                <div class="actions"><Button variant=Variant::Primary>{t!(clusters.save)}</Button></div>
            </Form>
        </Card>
    }
}

#[component]
fn DeleteCard(
    cluster: ClusterView,
    /// Whether the cluster hosts no environments.
    empty: bool,
) -> impl IntoView {
    let text = if empty { t!(clusters.delete_text) } else { t!(clusters.delete_text_in_use) };
    view! {
        <DestructiveActionCard
            id="delete"
            title=t!(clusters.delete_title)
            text
            question=t!(clusters.delete_question, name = cluster.name)
            action={form::action::<DeleteCluster>()}
            target=cluster.id.to_string()
        />
    }
}
