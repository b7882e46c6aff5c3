//! `/settings/clusters`: the list of clusters.

use std::collections::BTreeMap;

use governance::Permission;
use governance::ids::ClusterId;
use governance::wire::directory::{ClusterView, EnvironmentView};
use leptos::prelude::*;
use service::cluster_gates::{self, GateState};
use service::directory::{clusters, environments};
use words::view;

use crate::components::resources::cluster_label;
use crate::components::settings::cluster_gate::GateBadge;
use crate::components::settings::{SettingsFrame, SettingsSection};
use crate::kit::{Card, Cell, Column, EmptyState, Glyph, LinkButton, Row, Table, Variant};
use crate::session::{Viewer, system, viewer};
use crate::{AppError, page};

/// Lists each cluster with the environment name whose policies apply to it, and the number of environments it hosts.
#[component]
pub fn ClustersPage() -> impl IntoView {
    page::load_in_frame(
        async {
            let (system, viewer) = (system()?, viewer().await?);
            let clusters = clusters::list(&system, &viewer.caller).await?;
            let environments = environments::list(&system, &viewer.caller).await?;
            let gates = cluster_gates::states(&system, &viewer.caller).await?;
            Ok::<_, AppError>((viewer, clusters, environments, gates))
        },
        |(viewer, clusters, environments, gates)| render(viewer, clusters, &environments, &gates),
    )
}

fn render(
    viewer: Viewer,
    clusters: Vec<ClusterView>,
    environments: &[EnvironmentView],
    gates: &BTreeMap<ClusterId, GateState>,
) -> impl IntoView + use<> {
    let can_manage = viewer.can(Permission::ResourcesManage);
    let new = || {
        view! { <LinkButton href="/settings/clusters/new" variant=Variant::Primary icon=Glyph::Plus>{t!(clusters.new)}</LinkButton> }
    };
    let actions = (can_manage && !clusters.is_empty()).then(new);
    let list = if clusters.is_empty() {
        view! {
            <EmptyState
                icon=Glyph::Server
                title=t!(clusters.empty_title)
                text=t!(clusters.empty_text)
            >
                {can_manage.then(new)}
            </EmptyState>
        }
        .into_any()
    } else {
        let mut columns =
            [t!(settings.name), t!(clusters.counts_as), t!(cluster_gate.title)].map(Column::text).to_vec();
        columns.push(Column::number(t!(clusters.environments)));
        let rows: Vec<_> = clusters
            .into_iter()
            .map(|cluster| {
                let hosted =
                    environments.iter().filter(|one| one.cluster.as_ref().is_some_and(|host| host.id == cluster.id));
                row(cluster.clone(), hosted.count(), gates.get(&ClusterId(cluster.id)).copied().unwrap_or_default())
            })
            .collect();
        view! { <Table caption=t!(clusters.caption) columns>{rows}</Table> }.into_any()
    };
    view! {
        <SettingsFrame
            viewer
            section=SettingsSection::Clusters
            description=SettingsSection::Clusters.description()
            actions=actions.map(IntoAny::into_any)
        >
            <Card flush=true>{list}</Card>
        </SettingsFrame>
    }
}

fn row(cluster: ClusterView, environment_count: usize, state: GateState) -> impl IntoView {
    let name = cluster_label(&cluster);
    let environment = match cluster.environment {
        Some(environment) => environment.into_any(),
        None => view! { <span class="text-muted">{t!(settings.none)}</span> }.into_any(),
    };
    view! {
        <Row>
            <Cell><a class="cell-title" href=format!("/settings/clusters/{}", cluster.id)>{name}</a></Cell>
            <Cell label=t!(clusters.counts_as)>{environment}</Cell>
            <Cell label=t!(cluster_gate.title)><GateBadge state /></Cell>
            <Cell label=t!(clusters.environments) number=true>{environment_count}</Cell>
        </Row>
    }
}
