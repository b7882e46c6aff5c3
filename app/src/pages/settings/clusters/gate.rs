//! `/settings/clusters/{id}/gate`: the gate that the cluster asks about changes.

use governance::Permission;
use governance::ids::ClusterId;
use governance::organization::resources::ClusterGateMode;
use governance::wire::cluster_gates::ClusterGateView;
use governance::wire::directory::ClusterView;
use leptos::either::Either;
use leptos::prelude::*;
use service::cluster_gates::{self, GateState};
use service::directory::clusters;
use service::policies::ChangeSubject;
use words::view;

use crate::components::settings::cluster_gate::{
    ConnectCard, ConnectOptions, GateBadge, GateForm, GateStatus, SettingsFacts,
};
use crate::components::settings::{DestructiveActionCard, SettingsFrame, SettingsSection};
use crate::kit::{Card, Crumb, ErrorSummary, Glyph, LinkButton};
use crate::pages::pending_change::WaitingChanges;
use crate::server_functions::cluster_gates::RotateGateKey;
use crate::session::{Viewer, system, viewer};
use crate::{AppError, form, page};

struct GatePageData {
    viewer: Viewer,
    cluster: ClusterView,
    gate: ClusterGateView,
    state: GateState,
    options: ConnectOptions,
    public_url: String,
    pending_change: WaitingChanges,
}

#[component]
pub fn ClusterGatePage() -> impl IntoView {
    page::load_in_frame(load(), render)
}

async fn load() -> Result<GatePageData, AppError> {
    let id: ClusterId = page::param("id")?;
    let [gate_url, ca_certificate] = ["gateUrl", "caCertificate"].map(|name| page::query(name).unwrap_or_default());
    let (system, viewer) = (system()?, viewer().await?);
    let cluster = clusters::show(&system, &viewer.caller, id).await?;
    let gate = cluster_gates::show(&system, &viewer.caller, id).await?;
    let state = cluster_gates::states(&system, &viewer.caller).await?.remove(&id).unwrap_or_default();
    let mut connection = None;
    if viewer.can(Permission::PoliciesManage) && gate.settings.mode != Some(ClusterGateMode::Off) {
        connection = match cluster_gates::configuration(&system, &viewer.caller, id, &gate_url, &ca_certificate).await {
            Err(invalid @ service::Error::Invalid(_)) => Some(Err(invalid.into())),
            other => Some(Ok(other?)),
        };
    }
    let pending_change = WaitingChanges::load(&system, &viewer.caller, ChangeSubject::Gate(id)).await?;
    let options = ConnectOptions { gate_url, ca_certificate, connection };
    Ok(GatePageData { viewer, cluster, gate, state, options, public_url: system.base_url().to_owned(), pending_change })
}

fn render(data: GatePageData) -> impl IntoView {
    let GatePageData {
        viewer,
        cluster: ClusterView { id, slug, name, .. },
        gate,
        state,
        options,
        public_url,
        pending_change,
    } = data;
    let (cluster, moment, can_manage) = (ClusterId(id), viewer.moment, viewer.can(Permission::PoliciesManage));
    let (is_on, last_seen_at) = (state.mode != ClusterGateMode::Off, gate.last_seen_at);
    let status = view! { <GateStatus state last_seen_at moment /> };
    let cards = if can_manage {
        Either::Left(view! {
            <ConnectCard cluster slug public_url options>{status}</ConnectCard>
            <GateForm cluster gate state moment />
            {is_on.then(|| view! {
                <ErrorSummary errors={form::state_for::<RotateGateKey>().problems(&[])} />
                <DestructiveActionCard
                    id="rotate-key"
                    title=t!(cluster_gate.rotate_title)
                    text=t!(cluster_gate.rotate_text)
                    question=t!(cluster_gate.rotate_question)
                    action={form::action::<RotateGateKey>()}
                    target=id.to_string()
                    icon=Glyph::RotateCcw
                />
            })}
        })
    } else {
        Either::Right(
            view! { <Card title=t!(cluster_gate.status_title)><div class="grid gap-3">{status}</div></Card> <SettingsFacts gate /> },
        )
    };
    let policies = format!("/resources/cluster/{id}");
    let actions = view! { <LinkButton href=policies icon=Glyph::ShieldCheck>{t!(settings.view_policies)}</LinkButton> };
    view! {
        <SettingsFrame
            viewer
            section=SettingsSection::Clusters
            title=t!(cluster_gate.title)
            description=t!(cluster_gate.description)
            parent_crumbs=vec![Crumb::new(name, format!("/settings/clusters/{id}"))]
            badges=Some(view! { <GateBadge state /> }.into_any())
            actions=Some(actions.into_any())
        >
            {pending_change.notices()}
            {cards}
        </SettingsFrame>
    }
}
