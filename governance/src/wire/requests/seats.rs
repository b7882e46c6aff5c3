//! Names the approvals that a request's progress counts: who gave them, and whom the missing ones take.

use super::progress::fewest_people;
use crate::evaluation::{ApproverPool, MissingRequirement, PolicyVerdict};
use crate::organization::people::Roster;
use crate::policy::{Approval, Policy};
use crate::request::Request;

/// More seats are harder to read than a phrase.
const MAX_SEATS: usize = 5;

/// One seat for each approval that [`RequestProgress`](super::RequestProgress) requires.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Seats {
    /// The names of those whose approvals were received.
    pub taken: Vec<String>,
    /// Present exactly if the viewer's approval moves the request forward.
    pub yours: Option<Seat>,
    /// The other seats. `None` if there are too many, or if one can't be named exactly.
    pub open: Option<Vec<Seat>>,
}

/// An approval that is still missing.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Seat {
    /// The teams, roles or people that it stands for, all at once. Empty if any approver will do.
    pub names: Vec<String>,
}

/// One approval that a policy needs from a team, a role, a person, or its list of approvers.
#[derive(Clone, PartialEq, Eq)]
struct Need {
    name: String,
    /// Whether the name lists alternatives, as "SRE or Ana" does. It then can't share a seat with another.
    is_choice: bool,
}

impl Seats {
    /// `open` has the unsatisfied policies. `missing` is the fewest people who can complete the request, if any can.
    pub(super) fn new(
        request: &Request,
        open: &[(&Policy, &PolicyVerdict)],
        received: &[Approval],
        missing: Option<usize>,
        yours: Option<Approval>,
        pool: &ApproverPool,
    ) -> Self {
        let roster = pool.roster();
        let taken = received.iter().map(|approval| approval.describe(roster)).collect();
        let needs = merge_needs(open.iter().copied(), roster);
        let missing = missing.filter(|count| received.len() + count <= MAX_SEATS);
        let Some(approval) = yours else {
            let count = if names_all_needs(open.iter().map(|(_, verdict)| *verdict)) { missing } else { None };
            let open = count.and_then(|count| one_seat(&needs, count).or_else(|| own_seats(&needs, count)));
            return Self { taken, yours: None, open };
        };

        // Priya is in SRE, and the request needs SRE and security. Her seat is what her approval removes from that.
        let evaluate = |policy| pool.evaluate(policy, request.approvals().chain([approval]));
        let after = Vec::from_iter(open.iter().map(|(policy, _)| (*policy, evaluate(policy))));
        let remaining = merge_needs(after.iter().map(|(policy, verdict)| (*policy, verdict)), roster);
        let mut met = without(needs, &remaining);
        met.retain(|need| !need.is_choice && need.name != roster.member_name(approval.by));
        met.dedup();

        let verdicts = || after.iter().map(|(_, verdict)| verdict);
        let others = missing.and_then(|count| count.checked_sub(1));
        let is_enough = |count: &usize| verdicts().all(|verdict| fewest_people(verdict) <= *count);
        let others = others.filter(|count| is_enough(count) && names_all_needs(verdicts()));
        Self { taken, yours: Some(Seat::for_all(&met)), open: others.and_then(|count| own_seats(&remaining, count)) }
    }
}

impl Seat {
    fn for_all(needs: &[Need]) -> Self {
        Self { names: needs.iter().map(|need| need.name.clone()).collect() }
    }
}

/// No name says which teams are still different from those that have approved.
fn names_all_needs<'a>(verdicts: impl Iterator<Item = &'a PolicyVerdict>) -> bool {
    let mut missing = verdicts.flat_map(|verdict| &verdict.missing);
    !missing.any(|one| matches!(one, MissingRequirement::DistinctTeams(..)))
}

/// If one person can complete the request, their seat has all needs.
fn one_seat(needs: &[Need], count: usize) -> Option<Vec<Seat>> {
    (count == 1 && needs.iter().all(|need| !need.is_choice)).then(|| vec![Seat::for_all(needs)])
}

/// Gives each need a seat of its own, and leaves the rest of `count` seats to any approver.
fn own_seats(needs: &[Need], count: usize) -> Option<Vec<Seat>> {
    let unnamed = count.checked_sub(needs.len())?;
    Some(needs.chunks(1).map(Seat::for_all).chain(vec![Seat::default(); unnamed]).collect())
}

/// One approval counts for all policies, so each need stands as often as the policy that needs it most has it.
fn merge_needs<'a>(policies: impl Iterator<Item = (&'a Policy, &'a PolicyVerdict)>, roster: &Roster) -> Vec<Need> {
    let mut merged = Vec::new();
    for (policy, verdict) in policies {
        let further = without(policy_needs(policy, verdict, roster), &merged);
        merged.extend(further);
    }
    merged
}

fn policy_needs(policy: &Policy, verdict: &PolicyVerdict, roster: &Roster) -> Vec<Need> {
    let mut needs = Vec::new();
    let mut count = 0;
    for missing in &verdict.missing {
        let name = match *missing {
            MissingRequirement::Team(id) => roster.team_name(id),
            MissingRequirement::Role(id) => roster.role_name(id),
            MissingRequirement::User(id) => roster.member_name(id),
            MissingRequirement::Approvals(approvals) => {
                count = approvals;
                continue;
            }
            MissingRequirement::DistinctTeams(..) => continue,
        };
        needs.push(Need { name: name.to_owned(), is_choice: false });
    }
    if count > needs.len()
        && let Some(name) = policy.template.describe_approvers(roster)
    {
        needs.resize(count, Need { name, is_choice: policy.template.approver_names(roster).len() > 1 });
    }
    needs
}

/// Removes each of `others` once.
fn without(mut needs: Vec<Need>, others: &[Need]) -> Vec<Need> {
    for other in others {
        if let Some(index) = needs.iter().position(|need| need == other) {
            needs.remove(index);
        }
    }
    needs
}
