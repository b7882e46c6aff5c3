//! `/settings/clusters/{id}/gate`: the gate that the cluster asks about changes.

use governance::Permission;
use governance::ids::ClusterId;
use governance::resources::GateMode;
use governance::wire::cluster_gates::ClusterGateView;
use governance::wire::directory::ClusterView;
use governance::wire::requests::RequestView;
use leptos::either::Either;
use leptos::prelude::*;
use service::cluster_gates;
use service::directory::clusters;
use words::view;

use crate::components::policies::ChangeRequestNotice;
use crate::components::settings::cluster_gate::{
    ConnectCard, ConnectOptions, ModeBadge, SettingsCard, SettingsFacts, StatusCard, UsersCard,
};
use crate::components::settings::{DestructiveActionCard, SettingsFrame, SettingsSection};
use crate::kit::{Crumb, ErrorSummary, Glyph, LinkButton};
use crate::pages::pending_change::load_pending_change;
use crate::server_functions::cluster_gates::RotateGateKey;
use crate::session::{Viewer, system, viewer};
use crate::{AppError, form, page};

struct GatePageData {
    viewer: Viewer,
    cluster: ClusterView,
    gate: ClusterGateView,
    options: ConnectOptions,
    public_url: String,
    pending_change: Option<RequestView>,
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
    let mut connection = None;
    if viewer.can(Permission::PoliciesManage) && gate.settings.mode != Some(GateMode::Off) {
        connection = match cluster_gates::configuration(&system, &viewer.caller, id, &gate_url, &ca_certificate).await {
            Err(invalid @ service::Error::Invalid(_)) => Some(Err(invalid.into())),
            other => Some(Ok(other?)),
        };
    }
    let pending_change = load_pending_change(&system, &viewer.caller).await?;
    let options = ConnectOptions { gate_url, ca_certificate, connection };
    Ok(GatePageData { viewer, cluster, gate, options, public_url: system.base_url().to_owned(), pending_change })
}

fn render(data: GatePageData) -> impl IntoView {
    let GatePageData { viewer, cluster: ClusterView { id, slug, name, .. }, gate, options, public_url, pending_change } =
        data;
    let (cluster, moment, can_manage) = (ClusterId(id), viewer.moment, viewer.can(Permission::PoliciesManage));
    let (stored, users) = (gate.settings.clone(), gate.users.clone());
    let mode = stored.mode.unwrap_or_default();
    let is_on = mode != GateMode::Off;
    let cards = if can_manage {
        Either::Left(view! {
            <ConnectCard cluster slug public_url options />
            {is_on.then(|| view! { <UsersCard cluster users moment /> })}
            <SettingsCard cluster stored />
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
        Either::Right(view! { <SettingsFacts stored /> })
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
            badges=Some(view! { <ModeBadge mode /> }.into_any())
            actions=Some(actions.into_any())
        >
            {pending_change.map(|request| view! { <ChangeRequestNotice request /> })}
            <StatusCard cluster gate can_manage moment />
            {cards}
        </SettingsFrame>
    }
}
