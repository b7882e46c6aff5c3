//! The result of a policy simulation.

use governance::gate::Gate;
use governance::request::{StateName, Verdict};
use governance::wire::simulations::{ReceivedReview, SimulatedPolicy, SimulationView};
use leptos::prelude::*;
use words::view;

use super::policy::{Applying, NotApplying};
use crate::components::policies::scope::capital;
use crate::components::requests::finish::FinishLine;
use crate::kit::{Card, Glyph, Icon, Notice, Tone, VisuallyHidden, absolute};
use crate::moment::Moment;

/// Shows the simulated verdict, whether each review would be accepted, and the result of each policy.
#[component]
pub fn SimulationResult(simulation: SimulationView, moment: Moment) -> impl IntoView {
    let tone = match (simulation.gate, simulation.state) {
        (Gate::Blocked, _) | (_, None | Some(StateName::Rejected)) => Tone::Danger,
        (Gate::Bypassed, _) => Tone::Hazard,
        (_, Some(StateName::Approved)) => Tone::Ok,
        _ => Tone::Info,
    };
    let lacks = simulation.lacks.map(|permission| {
        let title = t!(simulator.not_permitted_title, name = simulation.actor.name);
        view! {
            <Notice tone=Tone::Warn title>
                <p>{t!(simulator.not_permitted_text, permission = permission.key())}</p>
            </Notice>
        }
    });
    let asked = t!(
        simulator.request,
        requester = simulation.actor.name,
        action = simulation.action_name,
        target = simulation.target.name,
        time = absolute(&moment.local(simulation.at))
    );
    let (applying, others): (Vec<_>, Vec<_>) = simulation.policies.into_iter().partition(|policy| policy.matched);
    let finish = simulation.finish.map(|finish| view! { <FinishLine finish /> });
    view! {
        <section class="stack" aria-label=t!(simulator.result_label)>
            <Notice tone title={format!("{}.", capital(&simulation.says))}>
                <p>{asked}</p>
                {finish}
            </Notice>
            {lacks}
            {(!simulation.reviews.is_empty()).then(|| reviews(simulation.reviews))}
            {(!applying.is_empty()).then(|| matched(applying))}
            {(!others.is_empty()).then(|| unmatched(others))}
        </section>
    }
}

fn matched(policies: Vec<SimulatedPolicy>) -> impl IntoView {
    let each = policies.into_iter().filter_map(|mut policy| {
        let standing = policy.standing.take()?;
        Some(view! { <Applying policy standing /> })
    });
    view! { <Card title=t!(simulator.applying_title) flush=true>{each.collect_view()}</Card> }
}

fn unmatched(policies: Vec<SimulatedPolicy>) -> impl IntoView {
    let each = policies.into_iter().map(|policy| view! { <NotApplying policy /> });
    view! { <Card title=t!(simulator.not_applying_title) flush=true>{each.collect_view()}</Card> }
}

fn reviews(reviews: Vec<ReceivedReview>) -> impl IntoView {
    let lines = reviews.into_iter().map(|review| {
        let (class, word) = if review.says.is_some() {
            ("icon-sm text-danger", t!(simulator.icon_refused))
        } else {
            ("icon-sm text-ok", t!(simulator.icon_recorded))
        };
        let name = review.by.name;
        let (mark, says) = match (review.verdict, review.says) {
            (Verdict::Approve, None) => (Glyph::Check, t!(simulator.approves, name)),
            (Verdict::Reject, None) => (Glyph::X, t!(simulator.rejects, name)),
            (Verdict::Approve, Some(reason)) => (Glyph::Ban, t!(simulator.cannot_approve, name, reason)),
            (Verdict::Reject, Some(reason)) => (Glyph::Ban, t!(simulator.cannot_reject, name, reason)),
        };
        view! {
            <li class="requirement">
                <Icon glyph=mark class />
                <span><VisuallyHidden>{word}</VisuallyHidden>{says}</span>
            </li>
        }
    });
    view! { <Card title=t!(simulator.received_title)><ul class="requirements">{lines.collect_view()}</ul></Card> }
}
