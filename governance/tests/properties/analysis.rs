//! Property tests of policy analysis, which groups equivalent requests into cells. The cells that a policy covers are
//! compared with binding resolution. Version comparison and shadowing (one policy making another redundant) are
//! compared with a brute-force search over all requesters and approvers.

use crate::properties::archive_advice::archiving_loses_protection;
use crate::properties::config;
use crate::properties::oracle;
use crate::properties::world::{MEMBERS, World, any_instant, any_policy, any_world, pick};
use chrono::TimeDelta;
use governance::authoring::analysis::{Cell, Change, Example, PolicyFlaw, Space, compare, findings};
use governance::ids::MemberId;
use governance::organization::labels::{EffectiveLabels, Labels};
use governance::policy::{Conditions, ResolveInput};
use governance::{Action, Facts, Mode, Permission, Place, Policy, Scope, Target, Template, Timestamp};
use proptest::prelude::*;
use std::collections::{BTreeMap, BTreeSet};

fn config_with_max_cases(cases: u32) -> ProptestConfig {
    ProptestConfig { cases: config().cases.min(cases), ..config() }
}

fn now() -> Timestamp {
    "2026-02-03T10:20:30Z".parse().unwrap()
}

/// Whether the approvals of `strict` cover those of `lax` by their wording, without a look at the members.
fn names_cover(strict: &Template, lax: &Template) -> bool {
    let (quorum, other) = (&strict.quorum, &lax.quorum);
    let required_people = u32::try_from(quorum.required_user_ids.len()).unwrap();
    let counts =
        [quorum.min_approvals, quorum.min_distinct_teams, required_people, u32::from(!quorum.asks_for_nothing())];
    let own = u32::from(strict.requester_can_approve && !lax.requester_can_approve);
    let approvers_cover = lax.approvers.as_ref().is_none_or(|allowed| {
        strict.approvers.as_ref().is_some_and(|named| {
            (&named.users | &quorum.required_user_ids).is_subset(&(&allowed.users | &other.required_user_ids))
                && (&named.teams | &quorum.required_team_ids).is_subset(&(&allowed.teams | &other.required_team_ids))
                && (&named.org_roles | &quorum.required_org_roles)
                    .is_subset(&(&allowed.org_roles | &other.required_org_roles))
        })
    });
    approvers_cover
        && counts.into_iter().any(|count| count.saturating_sub(own) >= other.min_approvals)
        && quorum.min_distinct_teams >= other.min_distinct_teams
        && quorum.required_user_ids.is_superset(&other.required_user_ids)
        && quorum.required_team_ids.is_superset(&other.required_team_ids)
        && quorum.required_org_roles.is_superset(&other.required_org_roles)
}

/// Returns `template` with the fields that the bit mask `fields` selects copied from `other`.
fn with_fields_from(template: &Template, other: &Template, fields: u8) -> Template {
    let mut edited = template.clone();
    let is_selected = |bit: u8| fields & (1 << bit) != 0;
    if is_selected(0) {
        edited.actions.clone_from(&other.actions);
        edited.except_actions.clone_from(&other.except_actions);
    }
    if is_selected(1) {
        edited.approvers.clone_from(&other.approvers);
    }
    if is_selected(2) {
        edited.conditions.environments.clone_from(&other.conditions.environments);
        edited.conditions.labels.clone_from(&other.conditions.labels);
        edited.conditions.require_reason = other.conditions.require_reason;
    }
    if is_selected(3) {
        let Conditions { environments, labels, .. } = std::mem::take(&mut edited.conditions);
        edited.conditions = Conditions { environments, labels, ..other.conditions.clone() };
    }
    if is_selected(4) {
        edited.quorum.clone_from(&other.quorum);
    }
    if is_selected(5) {
        edited.quorum.min_approvals = other.quorum.min_approvals;
        edited.quorum.min_distinct_teams = other.quorum.min_distinct_teams;
    }
    if is_selected(6) {
        edited.requester_can_approve = other.requester_can_approve;
        edited.require_step_up = other.require_step_up;
    }
    edited
}

fn request_space(facts: &Facts) -> Space<'_> {
    let places = facts.policies.bindings.iter().map(|binding| binding.place).collect();
    let templates = facts.policies.policies.iter().map(|policy| &policy.template);
    Space::new(templates, &places, &facts.resources, facts.settings.timezone, now())
}

/// Returns every combination of action, target and time that the policies can distinguish.
fn all_cells(space: &Space, facts: &Facts) -> Vec<Cell> {
    let everything = Template {
        actions: Default::default(),
        except_actions: Default::default(),
        conditions: Default::default(),
        ..facts.policies.policies[0].template.clone()
    };
    space.cells(&space.coverage(&everything, &[Place::Organization])).collect()
}

fn applies_to_cell(template: &Template, places: &BTreeSet<Place>, cell: &Cell, facts: &Facts) -> bool {
    places.iter().any(|place| place.contains_target(&cell.target, &facts.resources))
        && template.protects(cell.action)
        && template.conditions.matches_target(&cell.target, &facts.resources)
        && template.conditions.matches_time(cell.at, facts.settings.timezone)
}

/// Returns what an action on a cluster or the deletion of a project also does: it acts on each environment. The
/// deletion also ends the enforced bindings there.
fn implied_cells(cell: &Cell, facts: &Facts) -> Vec<Cell> {
    let hosted = super::oracle::hosted_targets(facts, cell.action, &cell.target);
    if !hosted.is_empty() {
        return hosted.into_iter().map(|target| Cell { target, ..*cell }).collect();
    }
    if cell.action != Action::ProjectDelete || cell.target.environment.is_some() {
        return Vec::new();
    }
    let own = facts.resources.environments().filter(|environment| Some(environment.project) == cell.target.project);
    let mut implied = Vec::new();
    for target in own.map(Target::for_environment).chain([cell.target]) {
        implied.push(Cell { target, ..*cell });
        let ended = [target.project.map(Place::Project), target.environment.map(Place::Environment)];
        if facts.policies.bindings.iter().any(|one| one.mode == Mode::Enforce && ended.contains(&Some(one.place))) {
            implied.push(Cell { target, action: Action::EnvironmentPolicyUpdate, ..*cell });
        }
    }
    implied
}

/// Returns whether `conditions` hold for every environment name and label set for which `others` hold. Always true if
/// neither has label conditions.
fn conditions_cover(conditions: &Conditions, others: &Conditions) -> bool {
    let holds = |conditions: &Conditions, name: &str, labels: &Labels| {
        (conditions.environments.is_empty()
            || conditions.environments.iter().any(|listed| governance::support::names::same(listed, name)))
            && conditions.labels.matches(&EffectiveLabels::merged([labels]))
    };
    let mut covers = true;
    for name in ["production", "staging", "dev", "other"] {
        for tier in ["", "critical", "standard", "other"] {
            for team in ["", "payments", "other"] {
                let given = [("tier", tier), ("team", team)].into_iter().filter(|(_, value)| !value.is_empty());
                let labels: Labels = given.map(|(key, value)| (key.to_owned(), value.to_owned())).collect();
                covers &= !holds(others, name, &labels) || holds(conditions, name, &labels);
            }
        }
    }
    covers || (conditions.labels.is_empty() && others.labels.is_empty())
}

fn can_request(id: MemberId, needs: &[Permission], facts: &Facts) -> bool {
    let held = facts.roster.permissions(id);
    needs.iter().all(|needed| held.contains(needed))
}

/// Pairs each permitted requester, and `None` for a future member, with every set of approvers.
fn all_requesters_and_approvals(
    needs: &[Permission],
    facts: &Facts,
) -> impl Iterator<Item = (Option<MemberId>, Vec<MemberId>)> {
    let members = MEMBERS.into_iter().filter(move |id| can_request(*id, needs, facts));
    let requesters = std::iter::once(None).chain(members.map(Some));
    requesters.flat_map(|requester| (0u8..64).map(move |mask| (requester, pick(mask, &MEMBERS).into_iter().collect())))
}

/// Whether a request has a reason, and whether its approvers confirmed with a passkey or a code.
type ReasonAndStepUp = (bool, bool);

const REASON_AND_STEP_UP_CASES: [ReasonAndStepUp; 4] = [(true, true), (false, true), (true, false), (false, false)];

/// Returns whether a request satisfies the policy, assuming that the policy applies.
fn satisfies(
    policy: &Policy,
    request: &(Option<MemberId>, Vec<MemberId>),
    extras: ReasonAndStepUp,
    facts: &Facts,
) -> bool {
    let (reason, confirmed) = extras;
    let approvals: &[MemberId] = if confirmed || !policy.template.require_step_up { &request.1 } else { &[] };
    (reason || !policy.template.conditions.require_reason)
        && oracle::satisfied(policy, approvals, request.0, &facts.roster)
}

/// For each kind of request: whether the lenient policy applies, whether the strict one applies, and the permissions
/// needed to open the request.
type Applicability = BTreeSet<(bool, bool, &'static [Permission])>;

/// Returns whether the strict policy stops some request that the lenient one allows or doesn't apply to.
fn is_weaker(lenient: &Policy, strict: &Policy, applies: &Applicability, facts: &Facts) -> bool {
    applies.iter().filter(|(_, strict, _)| *strict).any(|(lenient_applies, _, needs)| {
        all_requesters_and_approvals(needs, facts).any(|request| {
            REASON_AND_STEP_UP_CASES.into_iter().any(|extras| {
                (!lenient_applies || satisfies(lenient, &request, extras, facts))
                    && !satisfies(strict, &request, extras, facts)
            })
        })
    })
}

fn is_valid_example(
    example: &Example,
    lenient: &Policy,
    strict: &Policy,
    places: &BTreeSet<Place>,
    facts: &Facts,
) -> bool {
    let cell = Cell { at: example.at, target: example.target, action: example.action };
    let request = (example.requester, example.approvals.iter().copied().collect::<Vec<_>>());
    let stops = |policy: &Policy, extras| {
        applies_to_cell(&policy.template, places, &cell, facts) && !satisfies(policy, &request, extras, facts)
    };
    example.requester.is_none_or(|id| can_request(id, example.action.required_permissions(), facts))
        && REASON_AND_STEP_UP_CASES.into_iter().any(|extras| stops(strict, extras) && !stops(lenient, extras))
}

proptest! {
    #![proptest_config(config_with_max_cases(48))]

    #[test]
    fn coverage_agrees_with_resolution(world in any_world(), picks in prop::collection::vec(any::<prop::sample::Index>(), 60)) {
        let facts = &world.facts;
        let mut places: BTreeSet<Place> = facts.policies.bindings.iter().map(|binding| binding.place).collect();
        places.insert(Place::Organization);
        let templates = facts.policies.policies.iter().map(|policy| &policy.template);
        let space = Space::new(templates, &places, &facts.resources, facts.settings.timezone, now());
        let all = all_cells(&space, facts);
        for policy in &facts.policies.policies {
            let bound: Vec<Place> = facts.policies.bindings_of(policy.id).map(|binding| binding.place).collect();
            let coverage = space.coverage(&policy.template, &bound);
            let covered: BTreeSet<String> = space.cells(&coverage).map(|cell| format!("{cell:?}")).collect();
            prop_assert_eq!(covered.is_empty(), space.first(&coverage).is_none());
            for cell in picks.iter().map(|pick| pick.get(&all)) {
                let found = facts.policies.resolve(&ResolveInput::new(&[cell.action], &[cell.target], cell.at), &facts.resources, facts.settings.timezone);
                let matched = found.matched.iter().any(|matched| matched.policy.id == policy.id);
                let is_covered = covered.contains(&format!("{cell:?}"));
                let applies = |cell: &Cell| applies_to_cell(&policy.template, &bound.iter().copied().collect(), cell, facts);
                prop_assert_eq!(is_covered, applies(cell), "{:?}", cell);
                prop_assert_eq!(is_covered || implied_cells(cell, facts).iter().any(applies), matched, "{:?}", cell);
            }
        }
    }

    #[test]
    fn every_request_within_a_year_has_an_equivalent_cell(world in any_world(), minutes in 60i64..366 * 24 * 60) {
        let World { facts, action, target, .. } = &world;
        let mut facts = facts.clone();
        // `all_cells` lists the cells of an organization-wide binding, so the space must include one.
        let everywhere = facts.policies.policies[0].clone();
        facts.policies.bindings.push(governance::samples::binding(99, &everywhere, Place::Organization));
        let at = now() + TimeDelta::minutes(minutes);
        let matched = |cell: &Cell| -> BTreeMap<_, _> {
            oracle::matched(&facts, cell.action, &cell.target, cell.at)
        };
        let expected = matched(&Cell { at, target: *target, action: *action });
        let space = request_space(&facts);
        let found = all_cells(&space, &facts).iter().filter(|cell| cell.action == *action).any(|cell| matched(cell) == expected);
        prop_assert!(found, "{:?} {:?} {}", action, target, at);
    }

    #[test]
    fn version_comparison_agrees_with_brute_force(
        world in any_world(), other in any_policy(1), fields in 1u8..128, places in 1u8..=255, any_old in any::<bool>(),
    ) {
        let mut facts = world.facts;
        let old = facts.policies.policies[0].clone();
        let new = if any_old { other } else { Policy { template: with_fields_from(&old.template, &other.template, fields), ..old.clone() } };
        let places = pick(places, &crate::properties::world::PLACES);
        facts.policies.policies = vec![old.clone(), new.clone()];
        let bound: Vec<Place> = places.iter().copied().collect();
        let found = compare(&old.template, &new.template, &bound, &facts, now());

        let mut all = places.clone();
        all.insert(Place::Organization);
        let templates = [&old.template, &new.template].into_iter();
        let space = Space::new(templates, &all, &facts.resources, facts.settings.timezone, now());
        let applies = |one: &Policy, other: &Policy| -> Applicability {
            let matches = |policy: &Policy, cell| applies_to_cell(&policy.template, &places, cell, &facts);
            let cells = all_cells(&space, &facts);
            cells.iter().map(|cell| (matches(one, cell), matches(other, cell), cell.action.required_permissions())).collect()
        };
        prop_assert!(found.proven);
        let gaps = [is_weaker(&new, &old, &applies(&new, &old), &facts), is_weaker(&old, &new, &applies(&old, &new), &facts)];
        let relabelled = old.template.conditions.labels != new.template.conditions.labels;
        if relabelled && gaps == [false, false] && places.iter().any(|place| place.scope() != Scope::Environment) {
            // Label changes that affect no existing resource can still affect future ones.
            prop_assert_eq!(found, compare(&old.template, &new.template, &[], &facts, now()));
            return Ok(());
        }
        prop_assert_eq!([found.weaker.is_some(), found.stronger.is_some()], gaps, "weaker, stronger: {:?}", found);
        if let Some(example) = &found.weaker {
            prop_assert!(is_valid_example(example, &new, &old, &places, &facts), "{:?}", example);
        }
        if let Some(example) = &found.stronger {
            prop_assert!(is_valid_example(example, &old, &new, &places, &facts), "{:?}", example);
        }
    }

    #[test]
    fn any_request_that_only_one_version_allows_shows_in_the_comparison(
        world in any_world(), other in any_policy(1), fields in 1u8..128, mask in 0u8..64, at in any_instant(), extras in prop::sample::select(&REASON_AND_STEP_UP_CASES[..]),
    ) {
        let mut facts = world.facts;
        let old = facts.policies.policies[0].clone();
        let new = Policy { template: with_fields_from(&old.template, &other.template, fields), ..old.clone() };
        let mut places: BTreeSet<Place> = facts.policies.bindings_of(old.id).map(|binding| binding.place).collect();
        if places.is_empty() {
            places.insert(Place::Organization);
        }
        facts.policies.policies = vec![old.clone()];
        let bound: Vec<Place> = places.iter().copied().collect();
        let found = compare(&old.template, &new.template, &bound, &facts, at);
        let cell = Cell { at: at + TimeDelta::days(i64::from(mask)), target: world.target, action: world.action };
        let request = (Some(world.requester), pick(mask, &MEMBERS).into_iter().collect::<Vec<_>>());
        let is_allowed = |policy: &Policy| !applies_to_cell(&policy.template, &places, &cell, &facts) || satisfies(policy, &request, extras, &facts);
        let change = found.change();
        let has_permission = can_request(world.requester, world.action.required_permissions(), &facts);
        if has_permission && is_allowed(&new) && !is_allowed(&old) {
            prop_assert!(matches!(change, Change::Weaker | Change::Both), "{change:?}");
        }
        if has_permission && is_allowed(&old) && !is_allowed(&new) {
            prop_assert!(matches!(change, Change::Stronger | Change::Both), "{change:?}");
        }
    }

    #[test]
    fn shadowing_agrees_with_brute_force(
        world in any_world(), fields in (0u8..128, 0u8..128), bind_org_wide in any::<bool>(),
    ) {
        let mut facts = world.facts;
        let [first, second, third] = [0, 1, 2].map(|index| facts.policies.policies[index].template.clone());
        let rename = |template: Template, from: &Template| Template { name: from.name.clone(), ..template };
        facts.policies.policies[1].template = rename(with_fields_from(&first, &second, fields.0 & fields.1), &second);
        facts.policies.policies[2].template = rename(with_fields_from(&first, &third, fields.0), &third);
        if bind_org_wide {
            let policies = facts.policies.policies.clone();
            facts.policies.bindings.extend(policies.iter().zip(90..).map(|(policy, number)| {
                governance::samples::binding(number, policy, Place::Organization)
            }));
        }
        let found = findings(&facts, now());

        let enforced = |policy: &Policy| -> BTreeSet<Place> {
            let bindings = facts.policies.bindings_of(policy.id).filter(|binding| binding.mode == Mode::Enforce);
            bindings.map(|binding| binding.place).collect()
        };
        let mut everywhere = facts.clone();
        everywhere.policies.bindings.push(governance::samples::binding(99, &facts.policies.policies[0], Place::Organization));
        let cells = all_cells(&request_space(&everywhere), &facts);
        let gates = |policy: &Policy| -> Vec<bool> {
            let places = enforced(policy);
            cells.iter().map(|cell| applies_to_cell(&policy.template, &places, cell, &facts)).collect()
        };
        let policies = &facts.policies.policies;
        let gated: Vec<Vec<bool>> = policies.iter().map(gates).collect();
        let applicability = |one: usize| -> Applicability {
            let cells = cells.iter().zip(&gated[one]).filter(|(_, gated)| **gated);
            cells.map(|(cell, _)| (true, true, cell.action.required_permissions())).collect()
        };
        let replaces = |shadow: usize, one: usize| {
            let mut pair = facts.clone();
            pair.policies.bindings.retain(|binding| [policies[shadow].id, policies[one].id].contains(&binding.policy));
            !archiving_loses_protection(policies[one].id, &pair, now())
        };
        let shadows = |shadow: usize, one: usize| {
            shadow != one
                && gated[one].contains(&true)
                && conditions_cover(&policies[shadow].template.conditions, &policies[one].template.conditions)
                && gated[one].iter().zip(&gated[shadow]).all(|(one, shadow)| *shadow || !*one)
                && names_cover(&policies[shadow].template, &policies[one].template)
                && oracle::can_be_satisfied(&policies[shadow], None, &facts.roster)
                && !is_weaker(&policies[shadow], &policies[one], &applicability(one), &facts)
                && replaces(shadow, one)
        };
        for one in 0..policies.len() {
            let finding_with = |code| found.iter().find(move |finding| finding.code == code && finding.policy.id == policies[one].id.0);
            if finding_with(PolicyFlaw::Twin).is_some() {
                continue;
            }
            let twins = |other: usize| Template { name: String::new(), ..policies[one].template.clone() }
                == Template { name: String::new(), ..policies[other].template.clone() };
            let expected = (0..policies.len())
                .find(|other| !twins(*other) && shadows(*other, one) && (*other < one || !shadows(one, *other)));
            let actual = finding_with(PolicyFlaw::Shadowed).and_then(|finding| Some(finding.other.as_ref()?.id));
            prop_assert_eq!(actual, expected.map(|other| policies[other].id.0), "{}", policies[one].template.name);
        }
    }
}
