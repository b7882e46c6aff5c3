//! The real state of a gate, and the choice of its mode.

use governance::Timestamp;
use governance::ids::ClusterId;
use governance::organization::resources::{ClusterGateMode, GATE_TOLERANCES, RELEASE_TOLERANCES, SYNC_TOLERANCES};
use leptos::prelude::*;
use service::cluster_gates::GateState;
use words::view;

use super::gate_path;
use crate::form::FormHandle;
use crate::kit::{Badge, Card, Checkbox, Choice, LinkButton, Notice, RadioGroup, Tone};
use crate::moment::Moment;

/// Returns the name of a mode, and what it does.
const fn describe(mode: ClusterGateMode) -> (&'static str, &'static str) {
    match mode {
        ClusterGateMode::Off => (t!(cluster_gate.off), t!(cluster_gate.off_text)),
        ClusterGateMode::Observe => (t!(cluster_gate.observe), t!(cluster_gate.observe_text)),
        ClusterGateMode::Enforce => (t!(cluster_gate.enforce), t!(cluster_gate.enforce_text)),
    }
}

#[component]
pub fn GateBadge(state: GateState) -> impl IntoView {
    let (tone, text) = match state.mode {
        ClusterGateMode::Off => (Tone::Neutral, t!(cluster_gate.off)),
        _ if !state.has_called => (Tone::Warn, t!(cluster_gate.not_connected)),
        ClusterGateMode::Observe => (Tone::Info, t!(cluster_gate.observe)),
        ClusterGateMode::Enforce if state.has_old_settings || state.has_old_split => {
            (Tone::Warn, t!(cluster_gate.enforcing_outdated))
        }
        ClusterGateMode::Enforce => (Tone::Ok, t!(cluster_gate.enforcing)),
    };
    view! { <Badge tone>{text}</Badge> }
}

/// Says what the gate does now, and whether its cluster must be connected again.
#[component]
pub fn GateStatus(state: GateState, last_seen_at: Option<Timestamp>, moment: Moment) -> impl IntoView {
    let is_on = state.mode != ClusterGateMode::Off;
    let heard = last_seen_at.map(|at| view! { " " {rich!(cluster_gate.last_heard, when = moment.ago(at))} });
    let effect = (!is_on || state.has_called).then(|| view! { <p>{describe(state.mode).1} {heard}</p> });
    let warning = match state {
        _ if !state.has_called => Some((t!(cluster_gate.never_heard_title), t!(cluster_gate.never_heard_text))),
        _ if state.has_old_settings => Some((t!(cluster_gate.outdated_title), t!(cluster_gate.outdated_text))),
        _ if state.has_old_split => Some((t!(cluster_gate.old_split_title), t!(cluster_gate.old_split_text))),
        _ => None,
    };
    view! {
        {effect}
        {warning.filter(|_| is_on).map(|(title, text)| view! { <Notice tone=Tone::Warn title><p>{text}</p></Notice> })}
    }
}

/// The gate's state on its cluster's page.
#[component]
pub fn GateSummaryCard(
    cluster: ClusterId,
    state: GateState,
    last_seen_at: Option<Timestamp>,
    can_manage: bool,
    moment: Moment,
) -> impl IntoView {
    let label =
        if state.mode == ClusterGateMode::Off && can_manage { t!(cluster_gate.set_up) } else { t!(cluster_gate.open) };
    let badge = view! { <GateBadge state /> }.into_any();
    view! {
        <Card title=t!(cluster_gate.title) description=t!(cluster_gate.description) actions=badge>
            <div class="grid gap-3">
                <GateStatus state last_seen_at moment />
                <div class="actions"><LinkButton href=gate_path(cluster)>{label}</LinkButton></div>
            </div>
        </Card>
    }
}

/// The mode, and for a gate that an earlier release turned on, its tolerances.
#[component]
pub(super) fn ModeFields(form: FormHandle, state: GateState) -> impl IntoView {
    let choice = |mode: ClusterGateMode| Choice::new(mode.into_str(), describe(mode).0).hint(describe(mode).1);
    let (choices, selected) = (ClusterGateMode::ALL.map(choice).to_vec(), form.value("mode", state.mode.into_str()));
    let tolerances = (state.mode != ClusterGateMode::Off && !state.has_sync_tolerances).then(|| {
        let sets = [(state.has_tolerances, GATE_TOLERANCES), (state.has_release_tolerances, RELEASE_TOLERANCES), (false, SYNC_TOLERANCES)];
        let missing = sets.into_iter().filter(|(is_on, _)| !is_on).flat_map(|(_, texts)| texts);
        let checked = form.is_selected("tolerances", "true", false);
        view! {
            <div class="grid gap-2">
                <Checkbox name="tolerances" label=t!(cluster_gate.tolerances) hint=t!(cluster_gate.tolerances_hint) checked />
                <ul class="list-disc pl-10 text-sm text-muted">
                    {missing.map(|text| view! { <li>{*text}</li> }).collect_view()}
                </ul>
            </div>
        }
    });
    view! {
        <input type="hidden" name="shownMode" value=form.value("shownMode", state.mode.into_str()) />
        <RadioGroup name="mode" legend=t!(cluster_gate.mode) choices selected />
        {tolerances}
    }
}
