//! The simulation result of a single policy.

use governance::policy::{Mode, Scope};
use governance::wire::requests::BindingRef;
use governance::wire::simulations::{EligibleMember, SimulatedPolicy, SimulatedStanding};
use leptos::prelude::*;
use words::view;

use super::tree::{FindingReasons, FindingTree};
use crate::components::policies::scope::capital;
use crate::kit::{Badge, Disclosure, Glyph, Notice, Tone};

/// The number of approvers that are named in the collapsed summary.
const MAX_SUMMARY_NAMES: usize = 8;
const MAX_LISTED_APPROVERS: usize = 50;

/// Shows a policy that applies: its status, why it applies and who can approve.
#[component]
pub(super) fn MatchedPolicy(policy: SimulatedPolicy, standing: SimulatedStanding) -> impl IntoView {
    let needs_no_one = standing.satisfied && standing.eligible.is_empty();
    let badge = match (standing.mode, standing.satisfied) {
        (Mode::Observe, _) => view! { <Badge icon=Glyph::Eye>{t!(simulator.test_mode)}</Badge> }.into_any(),
        (Mode::Enforce, _) if needs_no_one => view! { <Badge>{t!(simulator.needs_no_approvals)}</Badge> }.into_any(),
        (Mode::Enforce, true) => {
            view! { <Badge tone=Tone::Ok icon=Glyph::Check>{t!(simulator.satisfied)}</Badge> }.into_any()
        }
        (Mode::Enforce, false) => {
            view! { <Badge tone=Tone::Accent icon=Glyph::Clock>{t!(simulator.waits)}</Badge> }.into_any()
        }
    };
    let missing = standing.missing.first().map(|missing| match standing.mode {
        Mode::Enforce => t!(simulator.needs, approvals = missing),
        Mode::Observe => t!(simulator.would_need, approvals = missing),
    });
    let infeasible = standing.infeasible.into_iter().map(|reason| {
        view! {
            <Notice tone=Tone::Warn title=t!(simulator.infeasible_title)><p>{capital(&reason)} "."</p></Notice>
        }
    });
    view! {
        <div class="policy">
            <div class="policy-head">
                <div>
                    <a class="policy-name" href=format!("/approval-policies/{}", policy.id)>{policy.name}</a>
                    <span class="policy-why">{t!(simulator.policy_version, version = policy.version)}</span>
                </div>
                {badge}
            </div>
            <p class="policy-why">{describe_bindings(&standing.bindings)}</p>
            {missing.map(|missing| view! { <p class="text-sm">{missing}</p> })}
            {infeasible.collect_view()}
            <Disclosure summary=t!(simulator.each_requirement) class="disclosure-small"><FindingReasons because=standing.verdict.because /></Disclosure>
            <FindingTree finding=policy.why />
            {(!needs_no_one).then(|| view! { <EligibleApprovers people=standing.eligible /> })}
        </div>
    }
}

/// Describes the bindings in a sentence, such as "Bound to environment api / production."
fn describe_bindings(bindings: &[BindingRef]) -> String {
    let place = |binding: &BindingRef| match binding.level {
        Scope::Organization => t!(simulator.the_organization).to_owned(),
        level => format!("{level} {}", binding.name),
    };
    t!(simulator.bound_to, places = bindings.iter().map(place).collect::<Vec<_>>().join(t!(simulator.bound_and)))
}

/// Lists the members who can approve, and why each of them is eligible.
#[component]
fn EligibleApprovers(people: Vec<EligibleMember>) -> impl IntoView {
    if people.is_empty() {
        return view! { <p class="text-sm">{t!(simulator.no_one_can_approve)}</p> }.into_any();
    }
    let names: Vec<&str> = people.iter().take(MAX_SUMMARY_NAMES).map(|member| member.name.as_str()).collect();
    let summary = match people.len() - names.len() {
        0 => t!(simulator.can_approve, names = names.join(", ")),
        rest => t!(simulator.can_approve_and_others, names = names.join(", "), count = rest),
    };
    let unlisted = people.len().checked_sub(MAX_LISTED_APPROVERS).filter(|count| *count > 0);
    let unlisted = unlisted.map(|count| view! { <li class="text-muted">{t!(simulator.more_approvers, count)}</li> });
    let lines = people.into_iter().take(MAX_LISTED_APPROVERS).map(|member| {
        view! { <li>{member.name} <span class="text-muted">" · " {member.ground}</span></li> }
    });
    view! { <Disclosure summary class="disclosure-small"><ul class="grid gap-1 text-sm">{lines.collect_view()}{unlisted}</ul></Disclosure> }.into_any()
}

/// Shows a policy that doesn't apply, with the first unmet condition above a collapsed list of all conditions.
#[component]
pub(super) fn UnmatchedPolicy(policy: SimulatedPolicy) -> impl IntoView {
    let reason = first_unmet_condition(&policy);
    view! {
        <div class="policy">
            <div class="policy-head">
                <div>
                    <a class="policy-name" href=format!("/approval-policies/{}", policy.id)>{policy.name}</a>
                    <span class="policy-why">{t!(simulator.policy_version, version = policy.version)}</span>
                </div>
            </div>
            {reason.map(|reason| view! { <p class="policy-why">{reason} "."</p> })}
            <Disclosure summary=t!(simulator.each_condition) class="disclosure-small"><FindingReasons because=policy.why.because /></Disclosure>
        </div>
    }
}

/// Like [`UnmatchedPolicy`], in one line.
pub(super) fn unmatched_policy_line(policy: SimulatedPolicy) -> impl IntoView {
    let reason = first_unmet_condition(&policy).map(|reason| format!(" · {reason}"));
    view! { <li><a class="link" href=format!("/approval-policies/{}", policy.id)>{policy.name}</a><span class="text-muted">{reason}</span></li> }
}

fn first_unmet_condition(policy: &SimulatedPolicy) -> Option<String> {
    policy.why.because.iter().find(|reason| !reason.holds).map(|reason| capital(&reason.description))
}
