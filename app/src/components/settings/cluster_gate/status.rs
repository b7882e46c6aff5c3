//! A gate's mode, and when it last heard from its cluster.

use governance::ids::ClusterId;
use governance::resources::GateMode;
use governance::wire::cluster_gates::ClusterGateView;
use leptos::prelude::*;
use words::view;

use super::{ReasonField, gate_path};
use crate::form::{self, FormHandle};
use crate::kit::{
    Badge, Button, Card, Choice, Disclosure, ErrorSummary, Form, LinkButton, Notice, RadioGroup, Tone, Variant,
};
use crate::moment::Moment;
use crate::server_functions::cluster_gates::SetGateMode;

/// Returns the name of a choice, the name of the state, and what the mode does.
const fn describe(mode: GateMode) -> [&'static str; 3] {
    match mode {
        GateMode::Off => [t!(cluster_gate.off), t!(cluster_gate.off), t!(cluster_gate.off_text)],
        GateMode::Observe => [t!(cluster_gate.observe), t!(cluster_gate.observing), t!(cluster_gate.observe_text)],
        GateMode::Enforce => [t!(cluster_gate.enforce), t!(cluster_gate.enforcing), t!(cluster_gate.enforce_text)],
    }
}

#[component]
pub fn ModeBadge(mode: GateMode) -> impl IntoView {
    let tone = match mode {
        GateMode::Off => Tone::Neutral,
        GateMode::Observe => Tone::Info,
        GateMode::Enforce => Tone::Ok,
    };
    view! { <Badge tone>{describe(mode)[1]}</Badge> }
}

fn state(gate: &ClusterGateView, moment: Moment) -> impl IntoView + use<> {
    let mode = gate.settings.mode.unwrap_or_default();
    let is_on = mode != GateMode::Off;
    let heard = gate
        .last_seen_at
        .map(|at| view! { <p class="text-muted">{rich!(cluster_gate.last_heard, when = moment.ago(at))}</p> });
    let warning = match gate.last_seen_at {
        None => Some((t!(cluster_gate.never_heard_title), t!(cluster_gate.never_heard_text))),
        Some(_) => gate.outdated.then_some((t!(cluster_gate.outdated_title), t!(cluster_gate.outdated_text))),
    };
    view! {
        <p>{describe(mode)[2]}</p>
        {heard}
        {warning.filter(|_| is_on).map(|(title, text)| view! { <Notice tone=Tone::Warn title><p>{text}</p></Notice> })}
    }
}

/// The gate's state on its cluster's page.
#[component]
pub fn GateSummaryCard(cluster: ClusterId, gate: ClusterGateView, can_manage: bool, moment: Moment) -> impl IntoView {
    let mode = gate.settings.mode.unwrap_or_default();
    let label = if mode == GateMode::Off && can_manage { t!(cluster_gate.set_up) } else { t!(cluster_gate.open) };
    let badge = view! { <ModeBadge mode /> }.into_any();
    view! {
        <Card title=t!(cluster_gate.title) description=t!(cluster_gate.description) actions=badge>
            <div class="grid gap-3">
                {state(&gate, moment)}
                <div class="actions"><LinkButton href=gate_path(cluster)>{label}</LinkButton></div>
            </div>
        </Card>
    }
}

#[component]
pub fn StatusCard(cluster: ClusterId, gate: ClusterGateView, can_manage: bool, moment: Moment) -> impl IntoView {
    let mode = gate.settings.mode.unwrap_or_default();
    let form = FormHandle::new(form::state_for::<SetGateMode>());
    let choice = |mode: GateMode| Choice::new(mode.word(), describe(mode)[0]).hint(describe(mode)[2]);
    let choices = GateMode::ALL.map(choice).to_vec();
    let selected = form.value("mode", if mode == GateMode::Off { GateMode::Observe } else { mode }.word());
    let change = can_manage.then(|| {
        view! {
            <Disclosure summary=t!(cluster_gate.change_mode) open={form.is_refused() || mode == GateMode::Off}>
                <Form action={form::action::<SetGateMode>()}>
                    <ErrorSummary errors=form.problems(&[]) />
                    <input type="hidden" name="id" value=cluster.to_string() />
                    <RadioGroup name="mode" legend=t!(cluster_gate.mode) choices selected />
                    <ReasonField form id="mode-reason" />
                    <div class="actions"><Button variant=Variant::Primary>{t!(cluster_gate.save_mode)}</Button></div>
                </Form>
            </Disclosure>
        }
    });
    view! {
        <Card title=t!(cluster_gate.status_title)>
            <div class="grid gap-3">{state(&gate, moment)} {change}</div>
        </Card>
    }
}
