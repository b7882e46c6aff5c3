//! Benchmarks quorum feasibility and the search for the smallest set of approvers, in an organization with 2,000
//! members and 200 teams. Times are reported as ratios to one evaluation in which everyone approves: `cargo bench -p
//! governance --bench feasibility`.
//!
//! Ratios within one run are comparable across machines, but absolute times aren't. Each time is the fastest of several
//! runs.

#![allow(clippy::disallowed_methods, reason = "calls the functions behind `ApproverPool`")]

mod organization;

use governance::authoring::impact::impact;
use governance::evaluation::{blocked_requesters, evaluate, feasibility, possible_contributors, suggest_approvers};
use governance::ids::{BindingId, MemberId};
use governance::organization::people::Member;
use governance::policy::{Approval, Approvers, Quorum};
use governance::{Binding, Mode, Place, Policy, PolicySet, Roster};
use organization::{TEAMS, fastest_run, policy, role, roster, team};
use std::collections::BTreeSet;
use std::time::Duration;

fn quorum(approvals: u32, distinct: u32, teams: u64, roles: u64) -> Quorum {
    Quorum {
        min_approvals: approvals,
        min_distinct_teams: distinct,
        required_user_ids: BTreeSet::new(),
        required_team_ids: (0..teams).map(team).collect(),
        required_org_roles: (1..=roles).map(role).collect(),
    }
}

fn main() {
    let roster = roster();
    let everyone: Vec<MemberId> = roster.members().map(|member| member.id).collect();
    let requester = everyone.first().copied();
    let no_approvals = BTreeSet::new();
    let typical = policy(1, quorum(2, 2, 1, 1), None);
    let wide = policy(2, quorum(200, 200, 0, 0), None);
    let third = |third: u64| {
        let teams = (0..TEAMS).filter(|number| number % 3 != third).map(team).collect();
        policy(3 + third, quorum(10, 10, 2, 2), Some(Approvers { teams, ..Approvers::default() }))
    };
    let overlapping = [third(0), third(1), third(2)];
    let many = policy(9, quorum(10, 5, 12, 6), None);
    let every_team = policy(10, quorum(1, 0, TEAMS, 0), None);

    let baseline = fastest_run(20, || evaluate(&typical, everyone.iter().copied(), requester, &roster));
    println!("1 evaluation with everyone approving: {baseline:?}");
    let report = |label: &str, time: Duration, proven: bool| {
        let ratio = time.as_secs_f64() / baseline.as_secs_f64();
        println!("{ratio:>9.2} × evaluate  {label}{}", if proven { "" } else { " (cut short, not proven smallest)" });
    };
    report("feasibility for one requester", fastest_run(20, || feasibility(&typical, requester, &roster)), true);
    report("feasibility for every requester", fastest_run(10, || blocked_requesters(&typical, &roster)), true);
    report("the same for 200 different teams", fastest_run(3, || blocked_requesters(&wide, &roster)), true);

    let one: BTreeSet<Approval> = everyone.iter().skip(1).take(1).copied().map(Approval::from).collect();
    report(
        "everyone who can still take part",
        fastest_run(3, || possible_contributors(&[&typical], &one, requester, &roster)),
        true,
    );

    let finishes = |label: &str, runs: u32, policies: &[&Policy]| {
        let found = suggest_approvers(policies, &no_approvals, requester, &roster);
        let size = found.as_ref().map_or(0, |found| found.members.len());
        let time = fastest_run(runs, || suggest_approvers(policies, &no_approvals, requester, &roster));
        report(&format!("smallest set: {label}: {size} members"), time, found.is_some_and(|found| found.proven));
    };
    finishes("the usual quorum", 10, &[&typical]);
    finishes("200 approvals from 200 different teams", 3, &[&wide]);
    finishes("12 required teams and 6 required roles", 3, &[&many]);
    finishes("three overlapping policies", 3, &[&overlapping[0], &overlapping[1], &overlapping[2]]);
    finishes("all 200 teams required", 1, &[&every_team]);

    let after: Vec<Member> = roster.members().skip(1).cloned().collect();
    let after = Roster::new(after, roster.teams().cloned(), roster.roles().cloned());
    let policies: Vec<Policy> = (0..20).map(|number| policy(20 + number, quorum(2, 2, 1, 1), None)).collect();
    let bindings = policies.iter().map(|policy| Binding {
        id: BindingId(policy.id.0),
        policy: policy.id,
        place: Place::Organization,
        mode: Mode::Enforce,
    });
    let set = PolicySet { bindings: bindings.collect(), policies, ..PolicySet::default() };
    report("what a member's leaving does to 20 policies", fastest_run(3, || impact(&roster, &after, &set, &[])), true);
}
