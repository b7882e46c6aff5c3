//! Tests of policy analysis: the findings about a set of policies, and the comparison of two policy versions.

use crate::rules::fixtures::change_member;
use governance::authoring::analysis::{Change, PolicyFlaw, compare, compare_within, findings, findings_about};
use governance::evaluation::SearchBudget;
use governance::ids::{BindingId, ClusterId};
use governance::organization::resources::Cluster;
use governance::policy::{Approvers, Conditions, Hours, Quorum, TimeMatch, UnknownTrigger, Weekday};
use governance::samples::{
    ANA, API, BO, CY, DI, EU_1, PRODUCTION, SECURITY, SRE, STAGING, TECH_LEAD, binding, facts_with, noon, policy,
};
use governance::{Action, Facts, Mode, Place, Policy, Resources, Scope, Template};
use std::collections::BTreeSet;
use uuid::Uuid;

fn quorum_of(approvals: u32) -> Quorum {
    Quorum { min_approvals: approvals, ..Quorum::default() }
}

fn edit_policy(mut policy: Policy, change: impl FnOnce(&mut Template)) -> Policy {
    change(&mut policy.template);
    policy
}

fn in_environments(names: &[&str]) -> Conditions {
    Conditions { environments: names.iter().map(|name| (*name).to_owned()).collect(), ..Conditions::default() }
}

/// Returns each finding as its flaw, its policy's name and the related policy's name.
fn finding_summaries(facts: &Facts) -> Vec<(PolicyFlaw, String, Option<String>)> {
    let all = findings(facts, noon()).into_iter();
    all.map(|finding| (finding.code, finding.policy.name, finding.other.map(|other| other.name))).collect()
}

fn single_finding(flaw: PolicyFlaw, name: &str) -> Vec<(PolicyFlaw, String, Option<String>)> {
    vec![(flaw, name.to_owned(), None)]
}

fn pair_finding(flaw: PolicyFlaw, name: &str, other: &str) -> Vec<(PolicyFlaw, String, Option<String>)> {
    vec![(flaw, name.to_owned(), Some(other.to_owned()))]
}

#[test]
fn sample_policy_has_no_findings() {
    assert_eq!(finding_summaries(&governance::samples::facts()), []);
}

#[test]
fn policy_whose_actions_never_target_its_scope_protects_nothing() {
    let findings_for = |scope, place, action| {
        let one = edit_policy(policy(1, "Gate", scope, quorum_of(1)), |t| t.actions = BTreeSet::from([action]));
        finding_summaries(&facts_with([(one, place)]))
    };
    let nothing = single_finding(PolicyFlaw::ProtectsNothing, "Gate");
    assert_eq!(findings_for(Scope::Cluster, Place::Cluster(EU_1), Action::BreakGlassInitiate), nothing);
    assert_eq!(findings_for(Scope::Environment, Place::Environment(PRODUCTION), Action::BreakGlassInitiate), nothing);
    assert_eq!(findings_for(Scope::Environment, Place::Environment(PRODUCTION), Action::ProjectDelete), []);
    assert_eq!(findings_for(Scope::Project, Place::Project(API), Action::BreakGlassInitiate), nothing);
    assert_eq!(findings_for(Scope::Project, Place::Project(API), Action::ProjectDelete), []);
    assert_eq!(
        findings_for(Scope::Cluster, Place::Cluster(EU_1), Action::ReleaseDeploy),
        [],
        "production is hosted there"
    );
    assert_eq!(findings_for(Scope::Organization, Place::Organization, Action::BreakGlassInitiate), []);
}

#[test]
fn policy_that_cannot_match_at_its_binding_is_never_active() {
    let elsewhere = edit_policy(policy(1, "Gate", Scope::Environment, quorum_of(1)), |t| {
        t.conditions = in_environments(&["production"])
    });
    let facts = facts_with([(elsewhere, Place::Environment(STAGING))]);
    assert_eq!(finding_summaries(&facts), single_finding(PolicyFlaw::NeverActive, "Gate"));
    let message = &findings(&facts, noon())[0].description;
    assert_eq!(
        message,
        "No request at api / staging is for an environment named production, so it never applies there."
    );

    let scaling = edit_policy(policy(1, "Gate", Scope::Environment, quorum_of(1)), |t| {
        t.actions = BTreeSet::from([Action::ClusterScale]);
    });
    // A request for an environment without a cluster can name any cluster, so this policy can match.
    assert_eq!(finding_summaries(&facts_with([(scaling.clone(), Place::Environment(STAGING))])), []);
    let mut facts = facts_with([(scaling, Place::Environment(STAGING))]);
    facts.resources = Resources::new(facts.resources.projects().cloned(), facts.resources.environments().cloned(), []);
    assert_eq!(finding_summaries(&facts), single_finding(PolicyFlaw::NeverActive, "Gate"), "nothing to scale");
}

#[test]
fn organization_policy_can_exist_before_the_resources_it_protects() {
    let gate = |name: &str| {
        edit_policy(policy(1, "Gate", Scope::Organization, quorum_of(1)), |t| t.conditions = in_environments(&[name]))
    };
    let mut facts = facts_with([(gate("production"), Place::Organization)]);
    facts.resources = Resources::default();
    assert_eq!(finding_summaries(&facts), []);
    facts.policies.policies = vec![gate("prodution")];
    assert_eq!(
        finding_summaries(&facts),
        single_finding(PolicyFlaw::UnknownEnvironment, "Gate"),
        "a typing error is still told"
    );
}

#[test]
fn unknown_environment_name_is_reported() {
    let policy_for = |names: &[&str]| {
        edit_policy(policy(1, "Gate", Scope::Organization, quorum_of(1)), |t| t.conditions = in_environments(names))
    };
    let facts = facts_with([(policy_for(&["PRODUCTION", "prod"]), Place::Organization)]);
    assert_eq!(finding_summaries(&facts), single_finding(PolicyFlaw::UnknownEnvironment, "Gate"));
    assert!(findings(&facts, noon())[0].description.contains("named prod,"));
    let mut aliased = facts_with([(policy_for(&["staging", "prod/eu"]), Place::Organization)]);
    assert!(!findings(&aliased, noon())[0].advice.contains("production"));
    let production = aliased.resources.environment(PRODUCTION).unwrap().clone();
    aliased.resources = aliased
        .resources
        .with_environment(governance::Environment { aliases: vec!["Prod/EU".to_owned()], ..production });
    assert_eq!(findings(&aliased, noon())[0].advice, "Did you mean production?", "conditions know no other names");

    let label = |facts: &mut Facts| {
        let extra = Cluster {
            id: ClusterId(Uuid::from_u128(900)),
            slug: "us-1".into(),
            name: "US".into(),
            environment: Some("Prod".into()),
            aliases: Vec::new(),
            labels: Default::default(),
            gate: None,
        };
        let resources = &facts.resources;
        facts.resources = Resources::new(
            resources.projects().cloned().collect::<Vec<_>>(),
            resources.environments().cloned().collect::<Vec<_>>(),
            resources.clusters().cloned().chain([extra]).collect::<Vec<_>>(),
        );
    };
    let mut labelled = facts.clone();
    label(&mut labelled);
    assert_eq!(finding_summaries(&labelled), [], "a cluster can count as one");
}

#[test]
fn unbound_policy_is_reported_but_an_observed_policy_is_not() {
    let mut facts = facts_with([(policy(1, "Gate", Scope::Project, quorum_of(1)), Place::Project(API))]);
    facts.policies.bindings[0].mode = Mode::Observe;
    assert_eq!(finding_summaries(&facts), []);
    facts.policies.bindings.clear();
    assert_eq!(finding_summaries(&facts), single_finding(PolicyFlaw::Unbound, "Gate"));
    assert_eq!(findings(&facts, noon())[0].advice, "Choose where it applies, or archive it.");
}

#[test]
fn identical_policies_are_reported_once_regardless_of_their_names() {
    let facts = facts_with([
        (policy(1, "B", Scope::Project, quorum_of(1)), Place::Project(API)),
        (
            edit_policy(policy(2, "A", Scope::Project, quorum_of(1)), |t| t.description = "First".into()),
            Place::Project(API),
        ),
    ]);
    assert_eq!(finding_summaries(&facts), pair_finding(PolicyFlaw::Twin, "B", "A"));
}

#[test]
fn laxer_policy_is_shadowed_if_a_stricter_one_covers_all_its_requests() {
    let lax = || policy(1, "Lax", Scope::Environment, quorum_of(1));
    let strict = || policy(2, "Strict", Scope::Organization, quorum_of(2));
    let shadowed = pair_finding(PolicyFlaw::Shadowed, "Lax", "Strict");
    let both = |lax, strict| facts_with([(lax, Place::Environment(PRODUCTION)), (strict, Place::Organization)]);
    assert_eq!(finding_summaries(&both(lax(), strict())), shadowed);

    let mut observed = both(lax(), strict());
    observed.policies.bindings[1].mode = Mode::Observe;
    assert_eq!(finding_summaries(&observed), [], "what is only observed shadows nothing");

    let wants_reason = edit_policy(lax(), |t| t.conditions.require_reason = true);
    assert_eq!(finding_summaries(&both(wants_reason, strict())), [], "the stricter one does not ask for a reason");

    let confirmed = edit_policy(lax(), |t| t.require_step_up = true);
    assert_eq!(finding_summaries(&both(confirmed, strict())), [], "nor for a passkey or a code");

    let by_delegates = edit_policy(strict(), |t| t.allow_delegates = true);
    assert_eq!(finding_summaries(&both(lax(), by_delegates)), [], "the stricter one accepts delegates");

    let by_night = edit_policy(strict(), |t| t.conditions.hours = Some(Hours::new(18, 9).unwrap()));
    assert_eq!(finding_summaries(&both(lax(), by_night)), [], "by day only the laxer one gates");

    let by_others =
        edit_policy(lax(), |t| t.approvers = Some(Approvers { users: [BO].into(), ..Approvers::default() }));
    assert_eq!(finding_summaries(&both(by_others, strict())), [], "two others may approve");

    let own = edit_policy(strict(), |t| t.requester_can_approve = true);
    assert_eq!(finding_summaries(&both(lax(), own)), shadowed, "of two approvers one is not the requester");
    let own = edit_policy(policy(2, "Strict", Scope::Organization, quorum_of(1)), |t| t.requester_can_approve = true);
    assert_eq!(
        finding_summaries(&both(lax(), own)),
        pair_finding(PolicyFlaw::Shadowed, "Strict", "Lax").split_off(1),
        "nor the reverse"
    );
}

#[test]
fn only_one_of_two_mutually_shadowing_policies_is_reported() {
    // Both need Bo's approval and nothing else.
    let by_bo = |approvals| Quorum { required_user_ids: [BO].into(), ..quorum_of(approvals) };
    let facts = facts_with([
        (policy(1, "A", Scope::Project, by_bo(1)), Place::Project(API)),
        (policy(2, "B", Scope::Project, by_bo(0)), Place::Project(API)),
    ]);
    assert_eq!(finding_summaries(&facts), pair_finding(PolicyFlaw::Shadowed, "B", "A"));
}

#[test]
fn policy_is_not_shadowed_because_two_teams_have_the_same_members() {
    let by_team = |team| Quorum { required_team_ids: [team].into(), ..quorum_of(1) };
    let mut facts = facts_with([
        (policy(1, "SRE", Scope::Project, by_team(SRE)), Place::Project(API)),
        (policy(2, "Security", Scope::Project, by_team(SECURITY)), Place::Project(API)),
    ]);
    for member in [ANA, BO, DI] {
        change_member(&mut facts, member, |member| member.teams = [SRE, SECURITY].into());
    }
    assert_eq!(finding_summaries(&facts), []);
}

#[test]
fn policy_with_a_binding_that_the_stricter_one_lacks_is_not_shadowed() {
    let lax = policy(1, "Lax", Scope::Environment, quorum_of(1));
    let strict = policy(2, "Strict", Scope::Environment, quorum_of(2));
    let mut facts =
        facts_with([(lax.clone(), Place::Environment(PRODUCTION)), (strict, Place::Environment(PRODUCTION))]);
    assert_eq!(finding_summaries(&facts), pair_finding(PolicyFlaw::Shadowed, "Lax", "Strict"));
    let also =
        governance::Binding { id: BindingId(Uuid::from_u128(777)), ..binding(9, &lax, Place::Environment(STAGING)) };
    facts.policies.bindings.push(also);
    assert_eq!(finding_summaries(&facts), []);
}

/// Returns the direction of the change, and the example sentences for "weaker" and "stronger".
fn compare_versions(old: &Policy, new: &Policy, place: Place) -> (Change, Option<String>, Option<String>) {
    let facts = facts_with([(old.clone(), place)]);
    let found = compare(&old.template, &new.template, &[place], &facts, noon());
    (found.change(), found.weaker.map(|example| example.description), found.stronger.map(|example| example.description))
}

fn some_text(text: &str) -> Option<String> {
    Some(text.to_owned())
}

#[test]
fn edit_that_narrows_the_conditions_is_weaker() {
    let old = policy(1, "Gate", Scope::Environment, quorum_of(2));
    let weekdays = |t: &mut Template| {
        t.conditions.weekdays = Weekday::ALL[..5].iter().copied().collect();
        t.conditions.timezone = Some(governance::timing::zone::Tz::Europe__Istanbul);
    };
    assert_eq!(
        compare_versions(&old, &edit_policy(old.clone(), weekdays), Place::Environment(PRODUCTION)),
        (
            Change::Weaker,
            some_text(
                "Ana requests Deploy on api / production on Saturday at 00:00 (Europe/Istanbul): the old version needs 2 approvals, the new one doesn't apply."
            ),
            None
        )
    );
}

#[test]
fn edit_that_raises_the_quorum_is_stronger() {
    let old = policy(1, "Gate", Scope::Environment, quorum_of(1));
    let new = edit_policy(old.clone(), |t| t.quorum.required_team_ids = BTreeSet::from([SRE]));
    assert_eq!(
        compare_versions(&old, &new, Place::Environment(PRODUCTION)),
        (
            Change::Stronger,
            None,
            some_text(
                "Ana requests Deploy on api / production, and Cy approves: the old version allows it, the new one still needs 1 approval from SRE."
            )
        )
    );
}

#[test]
fn equivalent_policies_with_different_fields_compare_as_same() {
    let edited = |change: &dyn Fn(&mut Template)| {
        edit_policy(policy(1, "Gate", Scope::Environment, quorum_of(2)), |t| change(t))
    };
    let at = Place::Environment(PRODUCTION);
    let plain = edited(&|_| {});
    let same = (Change::Same, None, None);
    assert_eq!(compare_versions(&plain, &edited(&|t| t.name = "Other".into()), at), same);
    assert_eq!(compare_versions(&plain, &edited(&|t| t.conditions.hours = Hours::new(0, 24).ok()), at), same);
    let either = |t: &mut Template| {
        t.conditions.weekdays = Weekday::ALL[..1].iter().copied().collect();
        t.conditions.hours = Hours::new(0, 24).ok();
        t.conditions.time_match = TimeMatch::Any;
    };
    assert_eq!(compare_versions(&plain, &edited(&either), at), same);
    assert_eq!(
        compare_versions(&plain, &edited(&|t| t.conditions = in_environments(&["production"])), at),
        same,
        "at this place"
    );
    // Ana is the only tech lead.
    let lead = edited(&|t| t.quorum.required_org_roles = BTreeSet::from([TECH_LEAD]));
    let ana = edited(&|t| t.quorum.required_user_ids = BTreeSet::from([ANA]));
    assert_eq!(compare_versions(&lead, &ana, at), same);
    // Two distinct teams imply two approvals.
    let teams = edited(&|t| t.quorum.min_distinct_teams = 2);
    let only_teams = edited(&|t| t.quorum = Quorum { min_approvals: 0, min_distinct_teams: 2, ..Quorum::default() });
    assert_eq!(compare_versions(&teams, &only_teams, at), same);
}

#[test]
fn dropping_the_required_reason_or_allowing_self_approval_is_weaker() {
    let old = edit_policy(policy(1, "Gate", Scope::Environment, quorum_of(1)), |t| t.conditions.require_reason = true);
    let new = edit_policy(old.clone(), |t| t.conditions.require_reason = false);
    let (change, weaker, _) = compare_versions(&old, &new, Place::Environment(PRODUCTION));
    assert_eq!(change, Change::Weaker);
    assert_eq!(
        weaker,
        some_text(
            "Bo requests Deploy on api / production without a reason, and Ana approves: the old version blocks it, the new one allows it."
        )
    );
    let new = edit_policy(old.clone(), |t| t.requester_can_approve = true);
    let (change, weaker, _) = compare_versions(&old, &new, Place::Environment(PRODUCTION));
    assert_eq!(change, Change::Weaker);
    assert_eq!(
        weaker,
        some_text(
            "Ana requests Deploy on api / production, and Ana approves: the old version still needs 1 approval, the new one allows it."
        )
    );
}

#[test]
fn requiring_step_up_makes_a_policy_stronger() {
    let old = policy(1, "Gate", Scope::Environment, quorum_of(1));
    let new = edit_policy(old.clone(), |t| t.require_step_up = true);
    let (change, weaker, stronger) = compare_versions(&old, &new, Place::Environment(PRODUCTION));
    assert_eq!((change, weaker), (Change::Stronger, None));
    assert_eq!(
        stronger,
        some_text(
            "Bo requests Deploy on api / production, and Ana approves without a passkey or a code: the old version allows it, the new one blocks it."
        )
    );
    assert_eq!(compare_versions(&new, &old, Place::Environment(PRODUCTION)).0, Change::Weaker);
}

#[test]
fn a_policy_is_stronger_if_jobs_must_prove_who_started_them() {
    let blocking = |how| {
        edit_policy(policy(1, "Gate", Scope::Environment, quorum_of(1)), |t| t.conditions.unknown_trigger = Some(how))
    };
    let (old, new) = (blocking(UnknownTrigger::Block), blocking(UnknownTrigger::BlockUnproved));
    let (change, weaker, stronger) = compare_versions(&old, &new, Place::Environment(PRODUCTION));
    assert_eq!((change, weaker), (Change::Stronger, None));
    assert_eq!(
        stronger,
        some_text(
            "A job without an ID token requests Deploy on api / production, and Ana approves: the old version allows it, the new one blocks it."
        )
    );
}

#[test]
fn a_policy_that_accepts_delegates_is_weaker() {
    let old = policy(1, "Gate", Scope::Environment, quorum_of(1));
    let new = edit_policy(old.clone(), |t| t.allow_delegates = true);
    let place = Place::Environment(PRODUCTION);
    let (change, weaker, _) = compare_versions(&old, &new, place);
    assert_eq!(change, Change::Weaker);
    assert_eq!(
        weaker,
        some_text(
            "Bo requests Deploy on api / production, and Ana approves through a delegate: the old version still needs 1 approval, the new one allows it."
        )
    );
    assert_eq!(compare_versions(&new, &old, place).0, Change::Stronger);
}

#[test]
fn allowing_slack_makes_a_policy_weaker_unless_it_requires_step_up() {
    let (old, place) = (policy(1, "Gate", Scope::Environment, quorum_of(1)), Place::Environment(PRODUCTION));
    let new = edit_policy(old.clone(), |t| t.allow_chat_approval = true);
    let (change, weaker, _) = compare_versions(&old, &new, place);
    let example = "Bo requests Deploy on api / production, and Ana approves in Slack: the old version accepts no approvals from Slack, the new one allows it.";
    assert_eq!((change, weaker), (Change::Weaker, some_text(example)));
    assert_eq!(compare_versions(&new, &old, place).0, Change::Stronger);
    let [old, new] = [old, new].map(|policy| edit_policy(policy, |t| t.require_step_up = true));
    assert_eq!(compare_versions(&old, &new, place).0, Change::Same);
}

#[test]
fn reminders_and_escalation_do_not_change_policy_strength() {
    let old = policy(1, "Gate", Scope::Environment, quorum_of(1));
    let escalation = Some(governance::policy::Escalation { after: 24, to: governance::samples::SRE });
    let new = edit_policy(old.clone(), |t| {
        t.reminders = Some(governance::policy::Reminders { remind_after: Some(4), escalation });
    });
    assert_eq!(compare_versions(&old, &new, Place::Environment(PRODUCTION)).0, Change::Same);
}

#[test]
fn comparison_considers_only_requesters_with_permission_for_the_action() {
    let place = Place::Environment(PRODUCTION);
    let example_requester = |approver, actions: &[Action], facts: &Facts| {
        let old = edit_policy(policy(1, "Gate", Scope::Environment, quorum_of(1)), |t| {
            t.actions = actions.iter().copied().collect();
            t.approvers = Some(Approvers { users: [approver].into(), ..Approvers::default() });
        });
        let new = edit_policy(old.clone(), |t| t.requester_can_approve = true);
        let found = compare(&old.template, &new.template, &[place], facts, noon());
        (found.change(), found.weaker.and_then(|example| example.requester))
    };
    let mut facts = facts_with([]);
    assert_eq!(example_requester(BO, &[], &facts), (Change::Weaker, Some(BO)));
    assert_eq!(
        example_requester(BO, &[Action::EnvironmentFreeze], &facts),
        (Change::Same, None),
        "freezing needs more"
    );
    assert_eq!(example_requester(DI, &[Action::EnvironmentFreeze], &facts), (Change::Weaker, Some(DI)));
    assert_eq!(
        example_requester(BO, &[Action::EnvironmentFreeze, Action::ReleaseDeploy], &facts),
        (Change::Weaker, Some(BO))
    );
    change_member(&mut facts, BO, |member| member.roles = [TECH_LEAD].into());
    assert_eq!(example_requester(BO, &[], &facts), (Change::Same, None), "Bo may approve and may not ask");
}

#[test]
fn comparison_finds_the_only_approver_with_permission_to_request() {
    let old = edit_policy(policy(1, "Gate", Scope::Environment, quorum_of(2)), |t| {
        t.approvers = Some(Approvers { users: [ANA, BO, CY].into(), ..Approvers::default() });
    });
    let new = edit_policy(old.clone(), |t| t.requester_can_approve = true);
    for permitted in [ANA, BO, CY] {
        let mut facts = facts_with([]);
        for other in [ANA, BO, CY].into_iter().filter(|id| *id != permitted) {
            change_member(&mut facts, other, |member| member.roles.clear());
        }
        let found = compare(&old.template, &new.template, &[Place::Environment(PRODUCTION)], &facts, noon());
        let example = found.weaker.unwrap();
        assert_eq!(example.requester, Some(permitted));
        assert!(example.approvals.contains(&permitted) && example.approvals.len() == 2);
    }
}

#[test]
fn search_that_runs_out_of_steps_reports_no_equivalence_or_redundancy() {
    // Two distinct teams imply two approvals, but only a search can show that.
    let policy_for = |quorum| policy(1, "Gate", Scope::Environment, quorum);
    let teams = policy_for(Quorum { min_approvals: 2, min_distinct_teams: 2, ..Quorum::default() });
    let only_teams = policy_for(Quorum { min_approvals: 0, min_distinct_teams: 2, ..Quorum::default() });
    let facts = facts_with([]);
    let change = |budget: &SearchBudget| {
        let place = Place::Environment(PRODUCTION);
        compare_within(&teams.template, &only_teams.template, &[place], &facts, noon(), budget).change()
    };
    assert_eq!(change(&SearchBudget::default()), Change::Same);
    assert_eq!(change(&SearchBudget::new(0)), Change::Undecided);

    let place = || Place::Environment(PRODUCTION);
    let facts = facts_with([
        (policy(1, "Lax", Scope::Environment, quorum_of(1)), place()),
        (policy(2, "Strict", Scope::Environment, quorum_of(2)), place()),
    ]);
    assert_eq!(findings_about(|_| true, &facts, noon(), &SearchBudget::default()).len(), 1);
    assert_eq!(findings_about(|_| true, &facts, noon(), &SearchBudget::new(0)), []);
}

#[test]
fn replacing_the_approvers_is_both_weaker_and_stronger() {
    let by = |id| move |t: &mut Template| t.approvers = Some(Approvers { users: [id].into(), ..Approvers::default() });
    let old = edit_policy(policy(1, "Gate", Scope::Environment, quorum_of(1)), by(ANA));
    let new = edit_policy(old.clone(), by(BO));
    assert_eq!(compare_versions(&old, &new, Place::Environment(PRODUCTION)).0, Change::Both);
}

#[test]
fn unbound_template_is_compared_as_if_bound_everywhere() {
    let old = policy(1, "Gate", Scope::Project, quorum_of(2));
    let new = policy(1, "Gate", Scope::Project, quorum_of(1));
    let mut facts = facts_with([]);
    let compared = |facts: &Facts| compare(&old.template, &new.template, &[], facts, noon()).weaker.unwrap();
    assert_eq!(compared(&facts).target_name, "api / staging");
    facts.resources = Resources::default();
    assert_eq!(compared(&facts).target_name, "any project / any environment", "where there is nothing yet");
}
