//! The result of a policy simulation.

use std::cmp::Reverse;

use governance::gate::Gate;
use governance::request::{StateName, Verdict};
use governance::wire::simulations::{ReceivedReview, SimulatedPolicy, SimulationView};
use leptos::prelude::*;
use words::view;

use super::policy::{MatchedPolicy, UnmatchedPolicy, unmatched_policy_line};
use crate::actions;
use crate::components::policies::scope::capital;
use crate::components::requests::suggested_approvers::SuggestedApproversLine;
use crate::components::requests::timing::violation_list;
use crate::kit::{Card, Disclosure, Glyph, Icon, Notice, Tone, VisuallyHidden, format_absolute};
use crate::moment::Moment;

const MAX_EXPLAINED_POLICIES: usize = 12;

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
    let request_summary = t!(
        simulator.request,
        requester = simulation.actor.name,
        action = actions::shorten(&simulation.action_name),
        target = simulation.target.name,
        time = format_absolute(&moment.local(simulation.at))
    );
    let (applying, others): (Vec<_>, Vec<_>) = simulation.policies.into_iter().partition(|policy| policy.matched);
    let finish = simulation.finish.map(|finish| view! { <SuggestedApproversLine finish /> });
    let wait = simulation.start.map(|start| {
        let until = start.at.map(|at| t!(timing.would_wait_until, time = format_absolute(&moment.local(at))));
        let title = until.unwrap_or_else(|| t!(timing.would_wait_title).to_owned());
        view! { <Notice icon=Glyph::Hourglass title>{violation_list(&start.reasons)}</Notice> }
    });
    let closures = simulation.observed_closures;
    let observed = (!closures.is_empty()).then(|| {
        view! { <Notice icon=Glyph::Eye title=t!(timing.observed_closures_title)>{violation_list(&closures)}</Notice> }
    });
    view! {
        <section class="stack" aria-label=t!(simulator.result_label)>
            <Notice tone title={format!("{}.", capital(&simulation.description))}>
                <p>{request_summary}</p>
                {finish}
            </Notice>
            {lacks}
            {wait}
            {observed}
            {(!simulation.reviews.is_empty()).then(|| reviews_card(simulation.reviews))}
            {(!applying.is_empty()).then(|| matched_policies_card(applying))}
            {(!others.is_empty()).then(|| unmatched_policies_card(others))}
        </section>
    }
}

fn matched_policies_card(policies: Vec<SimulatedPolicy>) -> impl IntoView {
    let items = policies.into_iter().filter_map(|mut policy| {
        let standing = policy.standing.take()?;
        Some(view! { <MatchedPolicy policy standing /> })
    });
    view! { <Card title=t!(simulator.applying_title) flush=true>{items.collect_view()}</Card> }
}

/// Of many policies, explains those in full that come closest to applying, and gives one reason for each of the others.
fn unmatched_policies_card(mut policies: Vec<SimulatedPolicy>) -> impl IntoView {
    let mut rest = Vec::new();
    if policies.len() > MAX_EXPLAINED_POLICIES {
        // The action and the target come before the conditions.
        policies.sort_by_key(|policy| Reverse(policy.why.because.iter().take_while(|reason| reason.holds).count()));
        rest = policies.split_off(MAX_EXPLAINED_POLICIES);
    }
    let items = policies.into_iter().map(|policy| view! { <UnmatchedPolicy policy /> }).collect_view();
    let rest = (!rest.is_empty()).then(|| {
        let summary = t!(simulator.more_not_applying, count = rest.len());
        let lines = rest.into_iter().map(unmatched_policy_line).collect_view();
        view! { <div class="policy"><Disclosure summary><ul class="grid gap-1 text-sm">{lines}</ul></Disclosure></div> }
    });
    view! { <Card title=t!(simulator.not_applying_title) flush=true>{items} {rest}</Card> }
}

fn reviews_card(reviews: Vec<ReceivedReview>) -> impl IntoView {
    let lines = reviews.into_iter().map(|review| {
        let (class, word) = if review.description.is_some() {
            ("icon-sm text-danger", t!(simulator.icon_refused))
        } else {
            ("icon-sm text-ok", t!(simulator.icon_recorded))
        };
        let name = review.by.name;
        let (mark, says) = match (review.verdict, review.description) {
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
