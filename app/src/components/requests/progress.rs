//! A one-line summary of a request's approval progress.

use governance::wire::requests::{PolicyProgress, RequestWithContext, Seats};
use leptos::prelude::*;
use std::collections::BTreeSet;
use words::view;

use super::hidden_chars::reveal_hidden;
use crate::kit::{Glyph, Icon, Progress, VisuallyHidden, non_empty};

/// A request's progress across all of its policies. Every page words it alike: with seats, or else with a phrase such as
/// "SRE ✓ · security: waiting".
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ApprovalProgress {
    /// The approvals that brought the request closer to being approved.
    pub done: u32,
    /// `done`, plus the fewest people who could complete the request.
    pub total: u32,
    /// The named teams, roles and people that have approved.
    pub met: Vec<String>,
    /// The teams, roles and people that must still approve.
    pub waiting: Vec<String>,
    pub seats: Seats,
}

impl ApprovalProgress {
    /// Returns `None` unless the request is pending, with an enforced policy.
    pub fn from_request(request: &RequestWithContext) -> Option<Self> {
        let progress = request.context.progress.as_ref()?;
        let is_overtaken = request.context.overtaken_by.is_some();
        let waiting = if is_overtaken { Vec::new() } else { progress.awaited_names(&request.policies) };
        let count = |count: usize| u32::try_from(count).unwrap_or(u32::MAX);
        Some(Self {
            done: count(progress.received),
            total: count(progress.required),
            met: progress.met_names(),
            waiting,
            seats: if is_overtaken { Seats::default() } else { progress.seats.clone() },
        })
    }

    /// Returns "1 of 2 approvals".
    pub fn describe_count(&self) -> String {
        t!(request.approvals_progress, done = self.done, count = self.total)
    }

    /// Renders "Bo ✓ · Search ✓ · Payments: waiting". `approvers` has the approvers' names.
    pub fn slot_list(&self, approvers: Vec<String>) -> AnyView {
        let teams = Vec::from_iter(self.met.iter().filter(|name| !approvers.contains(name)).cloned());
        let met = approvers.into_iter().chain(teams).map(|name| approved_by(reveal_hidden(&name).0));
        let waiting = self.waiting.iter().map(|name| t!(request.slot_waiting, name = reveal_hidden(name).0).into_any());
        let slot = |(index, text): (usize, AnyView)| view! { {(index > 0).then_some(" · ")} {text} };
        view! { <span>{met.chain(waiting).enumerate().map(slot).collect_view()}</span> }.into_any()
    }
}

fn approved_by(name: String) -> AnyView {
    view! { <span class="approved-by"><bdi>{name}</bdi> <Icon glyph=Glyph::Check /><VisuallyHidden>{t!(request.approved_label)}</VisuallyHidden></span> }.into_any()
}

/// Says that one person can count for several teams and roles, if more of them must approve than `people`.
pub fn describe_overlap(policies: &[PolicyProgress], people: u32) -> Option<&'static str> {
    let open = || policies.iter().filter(|policy| !policy.satisfied).map(|policy| &policy.needed);
    let groups: BTreeSet<&String> =
        open().flat_map(|needed| needed.required_teams.iter().chain(&needed.required_roles)).collect();
    let names_people = open().any(|needed| !needed.required_people.is_empty());
    let has_overlap = !names_people && groups.len() > people.max(1) as usize;
    has_overlap.then_some(t!(request.one_for_several))
}

/// Returns a policy's current and required number of approvals. An unsatisfied policy always needs at least one more,
/// even if it has enough approvals from the wrong people.
pub fn approval_counts(policy: &PolicyProgress) -> (u32, u32) {
    let given = u32::try_from(policy.approvals).unwrap_or(u32::MAX);
    if policy.satisfied {
        return (policy.required, policy.required);
    }
    (given, policy.required.max(given.saturating_add(1)))
}

/// A progress bar with "1 of 2", and who is asked: "You, for SRE", or else "Waiting for SRE, security".
#[component]
pub fn ProgressLine(progress: ApprovalProgress) -> impl IntoView {
    let done = progress.done;
    let total = progress.total;
    let list = |names: BTreeSet<&String>| {
        let names = Vec::from_iter(names.into_iter().map(|name| reveal_hidden(name).0));
        non_empty(names.join(", "))
    };
    let asked = match (&progress.seats.yours, &progress.seats.open) {
        (Some(yours), _) => {
            let names = list(yours.names.iter().collect());
            Some(names.map_or_else(|| t!(checks.you).to_owned(), |names| t!(checks.you_for, names)))
        }
        (None, Some(open)) => {
            list(open.iter().flat_map(|seat| &seat.names).collect()).map(|names| t!(checks.waiting_for, names))
        }
        (None, None) => list(progress.waiting.iter().collect()).map(|names| t!(checks.waiting_for, names)),
    };
    view! {
        <span class="row-progress">
            <Progress done total label=progress.describe_count() />
            <span aria-hidden="true">{t!(request.progress, done, total)}</span>
        </span>
        {asked.map(|text| view! { <bdi class="row-asked">{text}</bdi> })}
    }
}
