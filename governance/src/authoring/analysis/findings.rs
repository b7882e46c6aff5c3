//! Finds problems in a set of policies by examining every possible request. For example, a policy is "shadowed" if
//! another one applies wherever it does and is at least as strict.

use super::compare::has_same_rules;
use super::coverage::Coverage;
use super::finding::{PolicyFinding, PolicyFlaw};
use super::implies::{Implication, PreparedPolicy, implies};
use super::replacement::{Replacements, protected_targets};
use super::space::Space;
use crate::Timestamp;
use crate::evaluation::SearchBudget;
use crate::facts::Facts;
use crate::gate::BindingPools;
use crate::organization::action::Actions;
use crate::organization::people::summarize_names;
use crate::organization::resources::{Environment, Resources};
use crate::policy::approvers::{eligibility, eligible};
use crate::policy::production::PRODUCTION;
use crate::policy::{Approvers, Conditions, Mode, Place, Policy, Scope, Template, UnknownTrigger};
use crate::support::names::{key, same};
use crate::support::nearest::nearest;
use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};

/// Returns the problems in the organization's policies, ordered by policy name. Uses the current resources and members.
///
/// Two policies are checked for shadowing only if one enforces a subset of the other's requests. For p policies, t
/// targets and m distinct times, the cost is p × (t + m) evaluator steps, p² subset tests, and one proof for each such
/// pair that no simple counterexample settles. The proofs share one limit on search steps ([`SearchBudget`]). Once it's
/// reached, further shadowing isn't reported.
pub fn findings(facts: &Facts, now: Timestamp) -> Vec<PolicyFinding> {
    findings_about(|_| true, facts, now, &SearchBudget::default())
}

/// Like [`findings`], for only some of the policies, and with search steps from `budget`. Each is still compared with
/// all others.
pub fn findings_about(
    is_wanted: impl Fn(&Policy) -> bool,
    facts: &Facts,
    now: Timestamp,
    budget: &SearchBudget,
) -> Vec<PolicyFinding> {
    let set = &facts.policies;
    let policies = set.by_name();
    let bound: BTreeSet<Place> = set.bindings.iter().map(|binding| binding.place).collect();
    let templates = policies.iter().map(|policy| &policy.template);
    let space = Space::new(templates, &bound, &facts.resources, facts.settings.timezone, now);
    let analyzed: Vec<AnalyzedPolicy> =
        policies.into_iter().map(|policy| AnalyzedPolicy::new(policy, &space, facts)).collect();

    let known_environments = environment_names(&facts.resources);
    let labels = known_labels(&facts.resources);
    let mut replacements = Replacements::new(facts, now);
    let mut all = Vec::new();
    for (index, current) in analyzed.iter().enumerate().filter(|(_, one)| is_wanted(one.policy)) {
        all.extend(check_protects_nothing(current.policy, facts.resources.actions()));
        all.extend(check_never_active(current, &space, facts));
        all.extend(check_unknown_environments(current.policy, &known_environments, &facts.resources));
        all.extend(check_unknown_labels(current.policy, &labels));
        all.extend(check_unbound(current));
        all.extend(check_several_stages(current, &analyzed, &space, facts));
        all.extend(check_redundant(index, &analyzed, &space, facts, &mut replacements, budget));
    }
    all
}

/// A policy with the resources that it's bound to (`places`) and the requests that it matches (its coverage).
struct AnalyzedPolicy<'a> {
    policy: &'a Policy,
    places: BTreeSet<Place>,
    /// The coverage of all bindings, including those in observe mode.
    coverage: Coverage,
    enforced_coverage: Coverage,
    /// Computed lazily, when the policy is first compared with another.
    prepared: OnceCell<PreparedPolicy<'a>>,
}

impl<'a> AnalyzedPolicy<'a> {
    fn new(policy: &'a Policy, space: &Space, facts: &'a Facts) -> Self {
        let bindings = || facts.policies.bindings_of(policy.id);
        let enforced = bindings().filter(|binding| binding.mode == Mode::Enforce).map(|binding| &binding.place);
        Self {
            policy,
            places: bindings().map(|binding| binding.place).collect(),
            coverage: space.coverage(&policy.template, bindings().map(|binding| &binding.place)),
            enforced_coverage: space.coverage(&policy.template, enforced),
            prepared: OnceCell::new(),
        }
    }

    fn prepared(&self, facts: &Facts, budget: &SearchBudget) -> &PreparedPolicy<'a> {
        self.prepared.get_or_init(|| PreparedPolicy::new(self.policy, &facts.roster, budget))
    }

    fn name(&self) -> &str {
        &self.policy.template.name
    }
}

fn check_protects_nothing(policy: &Policy, actions: &Actions) -> Option<PolicyFinding> {
    let template = &policy.template;
    let unconditional = Template { conditions: Conditions::default(), ..template.clone() };
    if unconditional.can_never_apply(actions) {
        let (says, advice) =
            (t!(analysis.protects_nothing, scope = template.scope), t!(analysis.protects_nothing_advice));
        return Some(PolicyFinding::new(PolicyFlaw::ProtectsNothing, policy, says, advice.to_owned()));
    }
    // Report an action that the conditions rule out only if the policy lists it, or if they rule out all actions.
    // "Every action in production" isn't expected to cover an action on the organization.
    let is_useless = template.can_never_apply(actions);
    let excluded = actions.all().filter(|definition| {
        (is_useless || template.actions.contains(&definition.action))
            && unconditional.can_apply_to(definition)
            && !template.can_apply_to(definition)
    });
    let names: Vec<&str> = excluded.map(|definition| &*definition.name).collect();
    (!names.is_empty()).then(|| {
        let flaw = if is_useless { PolicyFlaw::ProtectsNothing } else { PolicyFlaw::NeverActive };
        let says = t!(analysis.conditions_exclude_actions, actions = names.join(", "));
        PolicyFinding::new(flaw, policy, says, t!(analysis.conditions_exclude_actions_advice).to_owned())
    })
}

fn check_never_active(analyzed: &AnalyzedPolicy, space: &Space, facts: &Facts) -> Option<PolicyFinding> {
    let template = &analyzed.policy.template;
    // An organization-wide binding also covers projects, environments and clusters that are added later.
    let is_organization_wide = analyzed.places.contains(&Place::Organization);
    let active = is_organization_wide || analyzed.places.is_empty() || space.first(&analyzed.coverage).is_some();
    if active || template.can_never_apply(facts.resources.actions()) {
        return None;
    }
    let mut place_names: Vec<String> = analyzed.places.iter().map(|place| place.name(&facts.resources)).collect();
    if place_names.len() > 3 {
        let more = place_names.len() - 2;
        place_names.truncate(2);
        place_names.push(t!(analysis.more_places, count = more));
    }
    let places = place_names.join(", ");
    let unconditional = Template { conditions: Conditions::default(), ..template.clone() };
    let (says, advice) = if space.first(&space.coverage(&unconditional, &analyzed.places)).is_some() {
        (
            t!(analysis.no_matching_target, places, target = describe_required_target(&template.conditions)),
            t!(analysis.no_matching_target_advice),
        )
    } else {
        (t!(analysis.no_matching_action, places), t!(analysis.no_matching_action_advice))
    };
    Some(PolicyFinding::new(PolicyFlaw::NeverActive, analyzed.policy, says, advice.to_owned()))
}

/// Describes the target that the conditions require: "an environment named production and labelled tier: critical".
fn describe_required_target(conditions: &Conditions) -> String {
    let names = conditions.environments.iter().map(String::as_str).collect::<Vec<_>>().join(", ");
    let labels = conditions.labels.texts().join(", ");
    match (names.is_empty(), labels.is_empty()) {
        (false, true) => t!(analysis.target_named, names),
        (true, _) => t!(analysis.target_labelled, labels),
        (false, false) => t!(analysis.target_named_and_labelled, names, labels),
    }
}

/// Maps each normalized label of an environment or cluster to its original spelling: "tier: critical".
fn known_labels(resources: &Resources) -> BTreeMap<(String, String), String> {
    let environments = resources.environments().map(|environment| Place::Environment(environment.id));
    let places = environments.chain(resources.clusters().map(|cluster| Place::Cluster(cluster.id)));
    let labels = places.flat_map(|place| resources.labels(place));
    labels.map(|(label, value)| ((key(label), key(value)), format!("{label}: {value}"))).collect()
}

/// Reports each required label for which no environment or cluster has any of the accepted values.
fn check_unknown_labels(policy: &Policy, known: &BTreeMap<(String, String), String>) -> Vec<PolicyFinding> {
    let finding = |(label, values): (&str, &BTreeSet<String>)| {
        let label_texts: Vec<String> = values.iter().map(|value| format!("{label}: {value}")).collect();
        if values.iter().any(|value| known.contains_key(&(key(label), key(value)))) {
            return None;
        }
        let suggestion = label_texts.iter().find_map(|text| nearest(text, known.values().map(String::as_str)));
        let suggestion = suggestion.map(|suggestion| t!(analysis.did_you_mean, name = suggestion));
        Some(PolicyFinding::new(
            PolicyFlaw::UnknownLabel,
            policy,
            t!(analysis.unknown_label, labels = label_texts.join(t!(analysis.unknown_label_or))),
            suggestion.unwrap_or_else(|| t!(analysis.unknown_label_advice).to_owned()),
        ))
    };
    policy.template.conditions.labels.iter().filter_map(finding).collect()
}

/// Maps each normalized environment name to its original spelling. Includes the names that resources count as.
fn environment_names(resources: &Resources) -> BTreeMap<String, &str> {
    resources.all_environment_names().map(|name| (key(name), name)).collect()
}

fn check_unknown_environments(
    policy: &Policy,
    known: &BTreeMap<String, &str>,
    resources: &Resources,
) -> Vec<PolicyFinding> {
    let upstream = policy.template.require_success_in.iter().flat_map(|rule| &rule.environments);
    let upstream = upstream
        .filter(|name| !resources.environments().any(|found| resources.is_named(Place::Environment(found.id), name)));
    let names =
        policy.template.conditions.environments.iter().filter(|name| !known.contains_key(&key(name))).chain(upstream);
    // An organization-wide policy can name production before any production environment exists.
    let is_future_production = |name: &&String| policy.template.scope == Scope::Organization && same(name, PRODUCTION);
    let finding = |name: &String| {
        // Pipelines can use an environment's aliases, but conditions can't.
        let is_named = |found: &&Environment| resources.is_named(Place::Environment(found.id), name);
        let aliased = resources.environments().find(is_named).map(|found| found.name.as_str());
        let suggestion = aliased.or_else(|| nearest(name, known.values().copied().filter(|other| !same(other, name))));
        let suggestion = suggestion.map(|suggestion| t!(analysis.did_you_mean, name = suggestion));
        let (says, advice) = if policy.template.conditions.environments.contains(name) {
            (t!(analysis.unknown_environment, name), t!(analysis.unknown_environment_advice))
        } else {
            (t!(timing.unknown_upstream, name), t!(timing.unknown_upstream_advice))
        };
        PolicyFinding::new(
            PolicyFlaw::UnknownEnvironment,
            policy,
            says,
            suggestion.unwrap_or_else(|| advice.to_owned()),
        )
    };
    names.filter(|name| !is_future_production(name)).map(finding).collect()
}

/// Names the members who can approve for this policy and for one in an earlier stage of the same requests.
fn check_several_stages(
    current: &AnalyzedPolicy,
    all: &[AnalyzedPolicy],
    space: &Space,
    facts: &Facts,
) -> Option<PolicyFinding> {
    let (stage, roster) = (current.policy.template.stage?, &facts.roster);
    // Asking a project's own team first, and then anyone, overlaps on purpose.
    let asks_own_team = |other: &AnalyzedPolicy| {
        let pools = || BindingPools::new(other.policy, facts);
        other.policy.template.approvers.is_none() && pools().pools().any(|pool| pool.roster().is_narrowed())
    };
    let mut earlier = all.iter().filter(|other| {
        other.policy.template.stage.is_some_and(|earlier| earlier < stage)
            && space.first(&current.enforced_coverage.intersection(&other.enforced_coverage)).is_some()
            && !asks_own_team(other)
    });
    earlier.find_map(|other| {
        let members = eligible(current.policy, None, roster).map(|(member, _)| member);
        let in_both = members.filter(|member| eligibility(other.policy, member.id, None, roster).is_eligible());
        let names: Vec<&str> = in_both.map(|member| member.name.as_str()).collect();
        (!names.is_empty()).then(|| {
            let people = summarize_names(names.iter().copied(), names.len() as u64);
            let says = t!(timing.several_stages, people, policy = other.name());
            let advice = t!(timing.several_stages_advice).to_owned();
            PolicyFinding::new(PolicyFlaw::SeveralStages, current.policy, says, advice).with_other(other.policy)
        })
    })
}

fn check_unbound(analyzed: &AnalyzedPolicy) -> Option<PolicyFinding> {
    analyzed.places.is_empty().then(|| {
        PolicyFinding::new(
            PolicyFlaw::Unbound,
            analyzed.policy,
            t!(analysis.unbound).to_owned(),
            t!(analysis.unbound_advice).to_owned(),
        )
    })
}

/// Checks whether another policy duplicates or shadows the one at `index`. Among equivalent policies, all but the first
/// by name are reported.
fn check_redundant(
    index: usize,
    all: &[AnalyzedPolicy],
    space: &Space,
    facts: &Facts,
    replacements: &mut Replacements,
    budget: &SearchBudget,
) -> Option<PolicyFinding> {
    let current = &all[index];
    if let Some(twin) =
        all[..index].iter().find(|other| has_same_rules(&current.policy.template, &other.policy.template))
    {
        let is_covered = space.first_outside(&current.enforced_coverage, &twin.enforced_coverage).is_none()
            && makes_archiving_harmless(twin.policy, current.policy, facts, replacements, budget);
        let advice = if current.places.is_empty() {
            t!(analysis.twin_unbound_advice, policy = twin.name())
        } else if is_covered {
            t!(analysis.twin_advice, policy = twin.name())
        } else {
            t!(analysis.twin_elsewhere_advice, policy = twin.name())
        };
        let finding =
            PolicyFinding::new(PolicyFlaw::Twin, current.policy, t!(analysis.twin, policy = twin.name()), advice);
        return Some(finding.with_other(twin.policy));
    }

    space.first(&current.enforced_coverage)?;
    let mut replaces = |kept: &AnalyzedPolicy, lost: &AnalyzedPolicy| {
        shadows(kept, lost, space, facts, budget)
            && makes_archiving_harmless(kept.policy, lost.policy, facts, replacements, budget)
    };
    let mut others = all.iter().enumerate().filter(|(other, _)| *other != index);
    let (_, shadow) = others.find(|(other, shadow)| {
        !has_same_rules(&current.policy.template, &shadow.policy.template)
            && replaces(shadow, current)
            && (*other < index || !replaces(current, shadow))
    })?;
    let finding = PolicyFinding::new(
        PolicyFlaw::Shadowed,
        current.policy,
        t!(analysis.shadowed, policy = shadow.name()),
        t!(analysis.shadowed_advice, policy = shadow.name()),
    );
    Some(finding.with_other(shadow.policy))
}

/// Whether no target loses protection if `lost` is archived and `kept` stays.
fn makes_archiving_harmless(
    kept: &Policy,
    lost: &Policy,
    facts: &Facts,
    replacements: &mut Replacements,
    budget: &SearchBudget,
) -> bool {
    let Facts { resources, policies, .. } = facts;
    let places = policies.enforced_bindings_of(lost.id).map(|binding| binding.place);
    let mut targets = places.flat_map(|place| protected_targets(&lost.template, place, resources));
    targets.all(|target| {
        policies.is_enforced_at(kept, &target, resources) && replacements.can_replace(kept, lost, target, budget)
    })
}

/// Whether `shadow` covers every request that `shadowed` enforces, and is at least as strict on them. An unsatisfiable
/// policy shadows nothing, because it's going to be fixed.
fn shadows(
    shadow: &AnalyzedPolicy,
    shadowed: &AnalyzedPolicy,
    space: &Space,
    facts: &Facts,
    budget: &SearchBudget,
) -> bool {
    // The conditions bound to `_` are already part of each policy's coverage, which is compared below.
    let Conditions {
        environments: _,
        labels: _,
        weekdays: _,
        hours: _,
        timezone: _,
        time_match: _,
        changes,
        require_reason,
        unknown_trigger,
        during: _,
        require_ticket: _,
    } = shadow.policy.template.conditions;
    let (shadow_template, shadowed_template) = (&shadow.policy.template, &shadowed.policy.template);
    let step_up = |analyzed: &AnalyzedPolicy| analyzed.policy.template.require_step_up;
    let delegates = |analyzed: &AnalyzedPolicy| analyzed.policy.template.allow_delegates;
    (require_reason || !shadowed.policy.template.conditions.require_reason)
        && (step_up(shadow) || !step_up(shadowed) || shadowed.policy.template.quorum.asks_for_nothing())
        && shadow_template.conditions.schedule_beyond(&shadowed_template.conditions).is_none()
        && shadowed_template.holds_back_more_than(Some(shadow_template)).is_none()
        && shadow_template.stage == shadowed_template.stage
        && approvals_subsume(shadow_template, shadowed_template)
        && (delegates(shadowed) || !delegates(shadow))
        && (shadowed_template.accepts_chat_approvals() || !shadow_template.accepts_chat_approvals())
        && UnknownTrigger::covers(unknown_trigger, shadowed.policy.template.conditions.unknown_trigger)
        && shadowed.policy.template.conditions.changes.change_outside(changes).is_none()
        && conditions_subsume(&shadow.policy.template.conditions, &shadowed.policy.template.conditions)
        && space.first_outside(&shadowed.enforced_coverage, &shadow.enforced_coverage).is_none()
        && !budget.is_exhausted()
        && shadow.prepared(facts, budget).smallest_approvers.is_some()
        && space.first_per_permission_set(&shadowed.enforced_coverage).iter().all(|cell| {
            let (shadow, shadowed) = (shadow.prepared(facts, budget), shadowed.prepared(facts, budget));
            implies(shadow, shadowed, cell.action, &facts.roster, budget) == Implication::Proven
        })
}

/// Whether `strict` names everything that `lax` requires, and no other approvers. Otherwise it could cover `lax` only
/// because of who is in which team or role today.
fn approvals_subsume(strict: &Template, lax: &Template) -> bool {
    let (quorum, other) = (&strict.quorum, &lax.quorum);
    let people = (quorum.min_approvals.max(quorum.min_distinct_teams) as usize).max(quorum.required_user_ids.len());
    let own = usize::from(strict.requester_can_approve && !lax.requester_can_approve);
    let has_no_other_approvers = match (named_approvers(strict), named_approvers(lax)) {
        (_, None) => true,
        (None, Some(_)) => false,
        (Some(named), Some(allowed)) => {
            named.users.is_subset(&allowed.users)
                && named.teams.is_subset(&allowed.teams)
                && named.org_roles.is_subset(&allowed.org_roles)
        }
    };
    has_no_other_approvers
        && other.min_approvals as usize <= people.max(usize::from(!quorum.asks_for_nothing())).saturating_sub(own)
        && other.min_distinct_teams <= quorum.min_distinct_teams
        && other.required_user_ids.is_subset(&quorum.required_user_ids)
        && other.required_team_ids.is_subset(&quorum.required_team_ids)
        && other.required_org_roles.is_subset(&quorum.required_org_roles)
}

/// Returns a policy's approvers, including the required ones. `None` if everyone who can review can approve.
fn named_approvers(template: &Template) -> Option<Approvers> {
    let (approvers, quorum) = (template.approvers.as_ref()?, &template.quorum);
    Some(Approvers {
        users: &approvers.users | &quorum.required_user_ids,
        teams: &approvers.teams | &quorum.required_team_ids,
        org_roles: &approvers.org_roles | &quorum.required_org_roles,
    })
}

/// Whether `conditions` hold for every target that `others` hold for, even if targets are relabelled later. Returns
/// true if neither requires labels, because then only existing targets count.
fn conditions_subsume(conditions: &Conditions, others: &Conditions) -> bool {
    let (names, other_names) = (conditions.environment_keys(), others.environment_keys());
    (conditions.labels.is_empty() && others.labels.is_empty())
        || (others.labels.implies(&conditions.labels)
            && (names.is_empty() || (!other_names.is_empty() && other_names.is_subset(&names))))
}
