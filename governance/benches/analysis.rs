//! Benchmarks policy comparison and findings in an organization with 2,000 members, 100 environments and 50 policies.
//! Times are reported as ratios to one evaluation in which everyone approves: `cargo bench -p governance --bench
//! analysis`.
//!
//! The hard policies require many teams and roles at once, so comparing them needs a search. The last benchmarks repeat
//! the first ones with 200 custom actions, half of which each policy names.

#![allow(clippy::disallowed_methods, reason = "calls the functions behind `ApproverPool`")]

mod organization;

use governance::authoring::analysis::{Change, compare, findings};
use governance::authoring::preview::DraftPreview;
use governance::evaluation::evaluate;
use governance::ids::{BindingId, ClusterId, EnvironmentId, ProjectId};
use governance::organization::action::{ActionBody, Actions};
use governance::organization::resources::{Cluster, Environment, Project};
use governance::policy::{Approvers, Hours, PolicyBody, Quorum, Weekday};
use governance::samples::noon;
use governance::{Binding, Facts, Mode, Place, Policy, PolicySet, Resources};
use organization::{ROLES, TEAMS, fastest_run, id, policy, pseudo_random, role, roster, team};
use std::collections::BTreeSet;

const PROJECTS: u64 = 50;
const CLUSTERS: u64 = 10;
const POLICIES: u64 = 50;
const ACTIONS: u64 = 200;

/// Builds resources with a staging and a production environment per project. Clusters host half of them.
fn resources() -> Resources {
    let project = |number| Project {
        id: ProjectId(id(5, number)),
        slug: format!("project-{number}"),
        name: format!("Project {number}"),
        aliases: Vec::new(),
    };
    let environment = |number: u64| Environment {
        id: EnvironmentId(id(6, number)),
        project: ProjectId(id(5, number / 2)),
        name: ["staging", "production"][(number % 2) as usize].to_owned(),
        cluster: (number % 4 < 2).then(|| ClusterId(id(7, number % CLUSTERS))),
        freeze: None,
        aliases: Vec::new(),
        labels: Default::default(),
        counts_as: None,
    };
    let cluster = |number| Cluster {
        id: ClusterId(id(7, number)),
        slug: format!("cluster-{number}"),
        name: format!("Cluster {number}"),
        environment: Some("production".to_owned()),
        aliases: Vec::new(),
        labels: Default::default(),
        gate: None,
    };
    Resources::new((0..PROJECTS).map(project), (0..2 * PROJECTS).map(environment), (0..CLUSTERS).map(cluster))
}

fn quorum(approvals: u32, distinct: u32, teams: &[u64], roles: &[u64]) -> Quorum {
    Quorum {
        min_approvals: approvals,
        min_distinct_teams: distinct,
        required_user_ids: BTreeSet::new(),
        required_team_ids: teams.iter().copied().map(team).collect(),
        required_org_roles: roles.iter().copied().map(role).collect(),
    }
}

/// Builds a typical policy. Some apply only at night or on weekends, and some limit approvers to a few teams.
fn typical_policy(number: u64) -> Policy {
    let seed = pseudo_random(number);
    let quorum = quorum((seed % 4) as u32, (seed % 3) as u32, &[seed % 5], &[1 + seed % 3]);
    let teams = (0..10).map(|each| team((seed + each) % TEAMS)).collect();
    let mut policy =
        policy(number, quorum, seed.is_multiple_of(2).then(|| Approvers { teams, ..Approvers::default() }));
    let conditions = &mut policy.template.conditions;
    if seed.is_multiple_of(3) {
        conditions.hours = Hours::new(18, 9).ok();
    }
    if seed.is_multiple_of(5) {
        conditions.weekdays = [Weekday::ALL[5], Weekday::ALL[6]].into();
        conditions.timezone = Some(governance::timing::zone::Tz::Europe__Istanbul);
    }
    policy.template.requester_can_approve = seed.is_multiple_of(7);
    policy
}

/// Builds a policy that can only be compared with another by searching.
fn hard_policy(number: u64) -> Policy {
    let teams: Vec<u64> = (0..40).map(|each| pseudo_random(number * 100 + each) % TEAMS).collect();
    let roles: Vec<u64> = (1..ROLES).collect();
    policy(number, quorum(12, 8, &teams, &roles), None)
}

fn build_facts(policy: fn(u64) -> Policy) -> Facts {
    let policies: Vec<Policy> = (0..POLICIES).map(policy).collect();
    let bindings = policies.iter().enumerate().map(|(number, policy)| Binding {
        id: BindingId(id(8, number as u64)),
        policy: policy.id,
        place: Place::Organization,
        mode: Mode::Enforce,
    });
    let policies = PolicySet { bindings: bindings.collect(), policies, ..PolicySet::default() }.into();
    Facts { roster: roster(), resources: resources(), policies, ..Facts::default() }
}

/// Builds custom actions with a mix of target kinds.
fn custom_actions() -> Actions {
    let targets: [&[&str]; 4] = [&["environment"], &["cluster"], &["environment", "cluster"], &["organization"]];
    let action = |number: u64| {
        let targets = targets[(number % 4) as usize].iter().map(|target| (*target).to_owned()).collect();
        let body = ActionBody { key: format!("own.action_{number}"), targets, ..ActionBody::default() };
        body.check().unwrap_or_else(|errors| panic!("{errors:?}"))
    };
    Actions::new((0..ACTIONS).map(action))
}

/// Adds custom actions to the organization. Each policy either lists or excludes half of them.
fn with_custom_actions(facts: &Facts) -> Facts {
    let actions = custom_actions();
    let mut facts = facts.clone();
    for (number, policy) in (0..).zip(&mut facts.policies.policies) {
        let half = actions.custom().map(|own| own.definition.action);
        let half =
            half.enumerate().filter(|(action, _)| pseudo_random(number * ACTIONS + *action as u64).is_multiple_of(2));
        let half: BTreeSet<_> = half.map(|(_, action)| action).collect();
        let template = &mut policy.template;
        if number.is_multiple_of(2) { template.actions = half } else { template.except_actions = half }
    }
    Facts { resources: facts.resources.clone().with_actions(actions), ..facts }
}

fn main() {
    let facts = build_facts(typical_policy);
    let baseline = {
        let everyone: Vec<_> = facts.roster.members().map(|member| member.id).collect();
        let usual = policy(99, quorum(2, 2, &[1], &[1]), None);
        fastest_run(20, || evaluate(&usual, everyone.iter().copied(), None, &facts.roster))
    };
    println!("1 evaluation with everyone approving: {baseline:?}");
    let report = |label: &str, runs: u32, run: &dyn Fn() -> String| {
        let summary = run();
        let time = fastest_run(runs, run);
        println!("{:>9.1} × evaluate  {label}: {summary} ({time:.1?})", time.as_secs_f64() / baseline.as_secs_f64());
    };
    let compared = |old: &Policy, new: &Policy, places: &[Place]| {
        let change: Change = compare(&old.template, &new.template, places, &facts, noon()).change();
        change.into_str().to_owned()
    };
    let (two, three) = (policy(1, quorum(2, 2, &[1], &[1]), None), policy(2, quorum(3, 2, &[1], &[1]), None));
    report("an edit of a number, bound once", 10, &|| compared(&two, &three, &[Place::Organization]));
    report("the same, bound nowhere", 10, &|| compared(&two, &three, &[]));
    report("teams in the place of approvals", 5, &|| {
        compared(&policy(1, quorum(3, 3, &[], &[]), None), &policy(2, quorum(0, 3, &[], &[]), None), &[])
    });
    report("findings over 50 policies", 3, &|| findings(&facts, noon()).len().to_string());
    report("40 other required teams", 1, &|| compared(&hard_policy(1), &hard_policy(2), &[]));
    let hard = build_facts(hard_policy);
    report("findings over 50 hard policies", 1, &|| findings(&hard, noon()).len().to_string());

    let custom_facts = with_custom_actions(&facts);
    report("findings over 50 policies with 200 own actions", 3, &|| findings(&custom_facts, noon()).len().to_string());
    let (some, others) = (&custom_facts.policies.policies[0].template, &custom_facts.policies.policies[2].template);
    report("an edit that changes which of them it protects", 5, &|| {
        compare(some, others, &[Place::Organization], &custom_facts, noon()).change().into_str().to_owned()
    });
    let body = PolicyBody::from_template(some, &custom_facts.roster);
    report("a look at a draft that names half of them", 10, &|| {
        let draft = DraftPreview::new(
            &body,
            &custom_facts.roster,
            custom_facts.resources.actions(),
            custom_facts.settings.timezone,
            noon(),
        );
        format!("{} problems", draft.problems.0.len())
    });
}
