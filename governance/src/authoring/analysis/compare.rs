//! Checks whether an edit makes a policy weaker or stronger, and finds an example request.
//!
//! The edit is weaker if the new version allows a request that the old one doesn't, given the same approvals. It's
//! stronger in the reverse case. The search covers every possible request, requester and set of approvals, with the
//! current members and access. See [`super::implies`].
//!
//! # Changes besides the quorum
//!
//! - Adding `changes`, or removing a kind from its list, is weaker. The reverse is stronger.
//! - Adding `during` is weaker, because the policy then applies only at some times. Removing it is stronger. Naming
//!   another schedule counts as both weaker and stronger, whatever its windows are.
//! - Adding or lengthening a cool-off or a soak is stronger. So is adding an environment to `requireSuccessIn`.
//! - Requiring a ticket, or accepting fewer prefixes, is stronger.
//! - Turning on `allowChatApproval` is weaker, unless the policy has `requireStepUp` or requires no approvals. Turning
//!   it off is stronger.
//! - In a policy that requires no approvals, removing `requireStepUp` is weaker. So is removing someone who can stop
//!   its cool-off.
//! - Changing `stage` or `reminders` is neither.

use super::coverage::Coverage;
use super::example::{Example, ExampleBuilder, ExampleScenario};
use super::implies::{Counterexample, Implication, PreparedPolicy, implies};
use super::restricted::{admits_outsiders, insiders_at, narrow};
use super::space::{Cell, Space};
use super::targets::{targets_in, with_hypothetical_resources};
use crate::Timestamp;
use crate::evaluation::SearchBudget;
use crate::facts::Facts;
use crate::ids::TemplateId;
use crate::organization::resources::Resources;
use crate::policy::approvers::{eligibility, eligible};
use crate::policy::{Conditions, Place, Policy, Scope, Template, UnknownTrigger};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use uuid::Uuid;

/// Whether an edit makes a policy weaker or stronger.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, strum::IntoStaticStr)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "lowercase", const_into_str)]
pub enum Change {
    /// Both versions are proven to allow the same requests.
    Same,
    Weaker,
    Stronger,
    /// Weaker for some requests, stronger for others.
    Both,
    /// No weaker case was found, but there are too many people and teams to rule it out.
    Undecided,
}

impl Change {
    /// Whether protection is weaker for some request, or that can't be ruled out.
    pub const fn can_weaken(self) -> bool {
        matches!(self, Self::Weaker | Self::Both | Self::Undecided)
    }

    /// Returns a short label, such as "Weaker".
    pub const fn label(self) -> &'static str {
        match self {
            Self::Same => t!(analysis.same_title),
            Self::Weaker => t!(analysis.weaker_title),
            Self::Stronger => t!(analysis.stronger_title),
            Self::Both => t!(analysis.both_title),
            Self::Undecided => t!(analysis.undecided_title),
        }
    }

    /// Returns a one-sentence explanation.
    pub const fn sentence(self) -> &'static str {
        match self {
            Self::Same => t!(analysis.same_text),
            Self::Weaker => t!(analysis.weaker_text),
            Self::Stronger => t!(analysis.stronger_text),
            Self::Both => t!(analysis.both_text),
            Self::Undecided => t!(analysis.undecided_text),
        }
    }
}

/// The result of comparing two versions of a policy.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Comparison {
    /// A request that only the new version allows.
    pub weaker: Option<Example>,
    /// A request that only the old version allows.
    pub stronger: Option<Example>,
    /// Whether the search finished. If so, a `None` in `weaker` or `stronger` proves that no such request exists.
    pub proven: bool,
}

impl Comparison {
    pub const fn change(&self) -> Change {
        match (&self.weaker, &self.stronger) {
            (Some(_), Some(_)) => Change::Both,
            (Some(_), None) => Change::Weaker,
            (None, _) if !self.proven => Change::Undecided,
            (None, Some(_)) => Change::Stronger,
            (None, None) => Change::Same,
        }
    }
}

/// Checks whether a policy that is bound to the resources `places` becomes weaker or stronger. Covers every target,
/// action and hour of the year after `now`, with the current members.
///
/// If `places` is empty, each version is treated as bound everywhere its scope allows, including to hypothetical
/// resources. The same applies if the versions behave the same on existing resources, but require different labels, or
/// the old one covered a resource that was deleted.
///
/// If the search needs more steps than the default [`SearchBudget`], the result can be [`Change::Undecided`].
pub fn compare(old: &Template, new: &Template, places: &[Place], facts: &Facts, now: Timestamp) -> Comparison {
    compare_within(old, new, places, facts, now, &SearchBudget::default())
}

/// Like [`compare`], but takes its search steps from `budget`, so that several comparisons can share one limit.
pub fn compare_within(
    old: &Template,
    new: &Template,
    places: &[Place],
    facts: &Facts,
    now: Timestamp,
    budget: &SearchBudget,
) -> Comparison {
    let mut comparison = compare_at_places(old, new, places, facts, now, budget);
    add_restricted_cases(&mut comparison, old, new, places, facts, now, budget);

    // A binding to a single environment never covers future resources, so hypothetical ones don't matter for it.
    if comparison.change() != Change::Same || places.iter().all(|place| place.scope() == Scope::Environment) {
        return comparison;
    }

    let is_relabelled = old.conditions.labels != new.conditions.labels;
    if is_relabelled || covered_deleted_target(old, places, &facts.resources) {
        return compare_at_places(old, new, &[], facts, now, budget);
    }
    comparison
}

/// Compares the versions once more for each group of people to which a covered target is restricted.
fn add_restricted_cases(
    found: &mut Comparison,
    old: &Template,
    new: &Template,
    places: &[Place],
    facts: &Facts,
    now: Timestamp,
    budget: &SearchBudget,
) {
    let can_weaken = admits_outsiders(new, old, facts);
    let can_strengthen = admits_outsiders(old, new, facts);
    let is_settled =
        |found: &Comparison| (found.weaker.is_some() || !can_weaken) && (found.stronger.is_some() || !can_strengthen);
    if is_settled(found) {
        return;
    }

    let narrowed = if old.approvers.is_none() { old } else { new };
    let places = if places.is_empty() { &[Place::Organization] } else { places };
    let targets = places.iter().flat_map(|place| targets_in(*place, &facts.resources));
    let mut seen = BTreeSet::new();
    for target in targets.filter(|target| narrowed.conditions.matches_target(target, &facts.resources)) {
        for insiders in insiders_at(narrowed, target, facts) {
            if !seen.insert(insiders.clone()) {
                continue;
            }
            let there = compare_at_places(old, new, &[target.narrowest_place()], &narrow(facts, insiders), now, budget);
            found.weaker = found.weaker.take().or(there.weaker);
            found.stronger = found.stronger.take().or(there.stronger);
            found.proven &= there.proven;
            if is_settled(found) {
                return;
            }
        }
    }
}

/// Such a target can be added again, and then has the new version.
fn covered_deleted_target(template: &Template, places: &[Place], resources: &Resources) -> bool {
    resources.deleted_targets().any(|target| {
        places.iter().any(|place| place.contains_target(&target, resources))
            && template.conditions.matches_target(&target, resources)
    })
}

fn compare_at_places(
    old: &Template,
    new: &Template,
    places: &[Place],
    facts: &Facts,
    now: Timestamp,
    budget: &SearchBudget,
) -> Comparison {
    if has_same_rules(old, new) {
        return Comparison { weaker: None, stronger: None, proven: true };
    }
    let hypothetical =
        places.is_empty().then(|| with_hypothetical_resources(&facts.resources, &old.conditions, &new.conditions));
    let resources = hypothetical.as_ref().unwrap_or(&facts.resources);
    let bound = |template: &Template| match hypothetical {
        Some(_) => Place::all(template.scope, resources),
        None => places.iter().copied().collect(),
    };
    let (old_places, new_places) = (bound(old), bound(new));
    let all: BTreeSet<Place> = old_places.union(&new_places).copied().collect();
    let space = Space::new([old, new].into_iter(), &all, resources, facts.settings.timezone, now);
    let (old_policy, new_policy) = (as_policy(old), as_policy(new));
    let version = |policy, places: &BTreeSet<Place>| ComparedVersion::new(policy, places, &space, facts, budget);
    let (old, new) = (version(&old_policy, &old_places), version(&new_policy, &new_places));

    let builder = ExampleBuilder::new(facts, resources, &old_policy.template, &new_policy.template);
    let weaker = find_gap(&new, &old, &space, facts, budget);
    let stronger = find_gap(&old, &new, &space, facts, budget);
    Comparison {
        proven: weaker != GapSearchResult::Undecided && stronger != GapSearchResult::Undecided,
        weaker: weaker
            .into_gap()
            .map(|gap| builder.build(gap.cell, gap.scenario, &gap.strict_outcome, &gap.lenient_outcome)),
        stronger: stronger
            .into_gap()
            .map(|gap| builder.build(gap.cell, gap.scenario, &gap.lenient_outcome, &gap.strict_outcome)),
    }
}

/// Whether two templates are equal, ignoring their names, descriptions, reminders and stages.
pub(crate) fn has_same_rules(template: &Template, other: &Template) -> bool {
    let Template {
        name: _,
        description: _,
        scope,
        actions,
        except_actions,
        approvers,
        quorum,
        conditions,
        requester_can_approve,
        require_step_up,
        allow_delegates,
        allow_chat_approval,
        reminders: _,
        stage: _,
        wait_minutes,
        require_success_in,
    } = template;
    *scope == other.scope
        && *actions == other.actions
        && *except_actions == other.except_actions
        && *approvers == other.approvers
        && *quorum == other.quorum
        && *conditions == other.conditions
        && *requester_can_approve == other.requester_can_approve
        && *require_step_up == other.require_step_up
        && *allow_delegates == other.allow_delegates
        && *allow_chat_approval == other.allow_chat_approval
        && *wait_minutes == other.wait_minutes
        && *require_success_in == other.require_success_in
}

fn as_policy(template: &Template) -> Policy {
    Policy { id: TemplateId(Uuid::nil()), version: 1, template: template.clone() }
}

/// The old or the new version in a comparison.
struct ComparedVersion<'a> {
    policy: &'a Policy,
    template: &'a Template,
    prepared: PreparedPolicy<'a>,
    coverage: Coverage,
}

impl<'a> ComparedVersion<'a> {
    fn new(policy: &'a Policy, places: &BTreeSet<Place>, space: &Space, facts: &Facts, budget: &SearchBudget) -> Self {
        let template = &policy.template;
        Self {
            policy,
            template,
            prepared: PreparedPolicy::new(policy, &facts.roster, budget),
            coverage: space.coverage(template, places),
        }
    }
}

/// A request that one version allows and the other doesn't, with a description of each outcome.
#[derive(Debug, PartialEq, Eq)]
struct PolicyGap {
    cell: Cell,
    scenario: ExampleScenario,
    lenient_outcome: String,
    strict_outcome: String,
}

#[derive(Debug, PartialEq, Eq)]
enum GapSearchResult {
    Gap(Box<PolicyGap>),
    None,
    Undecided,
}

impl GapSearchResult {
    fn into_gap(self) -> Option<PolicyGap> {
        match self {
            Self::Gap(gap) => Some(*gap),
            Self::None | Self::Undecided => None,
        }
    }
}

/// Searches for a request that `lenient` allows and `strict` doesn't.
fn find_gap(
    lenient: &ComparedVersion,
    strict: &ComparedVersion,
    space: &Space,
    facts: &Facts,
    budget: &SearchBudget,
) -> GapSearchResult {
    let roster = &facts.roster;
    let gap = |cell, scenario, lenient_outcome: &str, strict_outcome: String| {
        GapSearchResult::Gap(Box::new(PolicyGap {
            cell,
            scenario,
            lenient_outcome: lenient_outcome.to_owned(),
            strict_outcome,
        }))
    };
    let quorum = &strict.template.quorum;
    let (strict_conditions, lenient_conditions) = (&strict.template.conditions, &lenient.template.conditions);
    let outside =
        space.first_outside(&strict.coverage, &lenient.coverage).map(|cell| (cell, ExampleScenario::default()));
    let outside = outside.or_else(|| {
        let scenario = match strict_conditions.changes.change_outside(lenient_conditions.changes) {
            Some(dangers) => ExampleScenario { dangers: Some(dangers), ..ExampleScenario::default() },
            None => {
                let schedule = lenient_conditions.schedule_beyond(strict_conditions)?;
                ExampleScenario { detail: t!(timing.example_schedule_open, schedule), ..ExampleScenario::default() }
            }
        };
        Some((space.first(&strict.coverage)?, scenario))
    });
    if let Some((cell, mut scenario)) = outside {
        if !quorum.asks_for_nothing() {
            return gap(
                cell,
                scenario,
                t!(analysis.does_not_apply),
                t!(analysis.needs, approvals = quorum.sentence(roster)),
            );
        }
        let held_back = strict.template.holds_back_more_than(None);
        if strict_conditions.require_reason || held_back.is_some() {
            scenario.without_reason = strict_conditions.require_reason;
            scenario.detail.extend(held_back);
            return gap(cell, scenario, t!(analysis.does_not_apply), t!(analysis.blocks).to_owned());
        }
    }
    let both = lenient.coverage.intersection(&strict.coverage);
    let mut undecided = false;
    for cell in space.first_per_permission_set(&both) {
        match implies(&lenient.prepared, &strict.prepared, cell.action, roster, budget) {
            Implication::Refuted(Counterexample { approvals, requester }) => {
                // Shrink the example. A subset of the approvals can't satisfy the strict version either.
                let approvals = lenient.prepared.minimize_approvals(approvals, roster, budget);
                let missing = strict.prepared.describe_missing(&approvals, requester, roster);
                let scenario = ExampleScenario { approvals, requester, ..ExampleScenario::default() };
                return gap(cell, scenario, t!(analysis.allows), t!(analysis.still_needs, approvals = missing));
            }
            Implication::Undecided => undecided = true,
            Implication::Proven => {}
        }
    }
    let Some(cell) = space.first(&both) else { return GapSearchResult::None };
    // The conditions bound to `_` decide which requests a version covers, which was compared above, or are part
    // of `held_back`.
    let Conditions {
        environments: _,
        labels: _,
        weekdays: _,
        hours: _,
        timezone: _,
        time_match: _,
        changes: _,
        require_reason,
        unknown_trigger,
        during: _,
        require_ticket: _,
    } = strict.template.conditions;
    let held_back = strict.template.holds_back_more_than(Some(lenient.template));
    let delegates = |version: &ComparedVersion| version.template.allow_delegates;
    let asks = !quorum.asks_for_nothing();
    // A policy that requires no approvals still says who can stop its cool-off.
    let lost_watcher = || {
        if asks || strict.template.cool_off().is_none() {
            return None;
        }
        let watchers = eligible(strict.policy, None, roster);
        let mut lost =
            watchers.filter(|(member, _)| !eligibility(lenient.policy, member.id, None, roster).is_eligible());
        lost.next().map(|(member, _)| t!(timing.example_not_stopped, name = member.name))
    };
    let held_back = held_back.or_else(lost_watcher);
    match &lenient.prepared.smallest_approvers {
        Some(approvals) if require_reason && !lenient.template.conditions.require_reason => {
            let scenario =
                ExampleScenario { approvals: approvals.clone(), without_reason: true, ..ExampleScenario::default() };
            gap(cell, scenario, t!(analysis.allows), t!(analysis.blocks).to_owned())
        }
        Some(approvals) if held_back.is_some() => {
            let scenario = ExampleScenario {
                approvals: approvals.clone(),
                detail: held_back.unwrap_or_default(),
                ..ExampleScenario::default()
            };
            gap(cell, scenario, t!(analysis.allows), t!(analysis.blocks).to_owned())
        }
        // Also with an empty quorum, because one policy with step-up requires it for the whole request.
        Some(approvals) if strict.template.require_step_up && !lenient.template.require_step_up => {
            let detail = if approvals.is_empty() { t!(timing.example_beside_other) } else { "" }.to_owned();
            let scenario = ExampleScenario {
                approvals: approvals.clone(),
                unconfirmed: true,
                detail,
                ..ExampleScenario::default()
            };
            gap(cell, scenario, t!(analysis.allows), t!(analysis.blocks).to_owned())
        }
        Some(approvals) if !UnknownTrigger::covers(lenient.template.conditions.unknown_trigger, unknown_trigger) => {
            let job = match unknown_trigger {
                Some(UnknownTrigger::BlockUnproved) => t!(analysis.job_without_token),
                _ => t!(analysis.job_of_unknown_starter),
            };
            let scenario =
                ExampleScenario { approvals: approvals.clone(), job: Some(job), ..ExampleScenario::default() };
            gap(cell, scenario, t!(analysis.allows), t!(analysis.blocks).to_owned())
        }
        Some(approvals) if delegates(lenient) && !delegates(strict) && asks => {
            let scenario =
                ExampleScenario { approvals: approvals.clone(), by_delegates: true, ..ExampleScenario::default() };
            gap(cell, scenario, t!(analysis.allows), t!(analysis.still_needs, approvals = quorum.sentence(roster)))
        }
        Some(approvals)
            if asks && lenient.template.accepts_chat_approvals() && !strict.template.accepts_chat_approvals() =>
        {
            let scenario =
                ExampleScenario { approvals: approvals.clone(), in_chat: true, ..ExampleScenario::default() };
            gap(cell, scenario, t!(analysis.allows), t!(analysis.needs_login).to_owned())
        }
        _ if undecided => GapSearchResult::Undecided,
        _ => GapSearchResult::None,
    }
}
