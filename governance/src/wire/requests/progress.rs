//! Counts the approvals of a pending request across all its policies, by the people that it really takes.

use super::conversions::{count_outstanding_approvers, outstanding_approvers};
use super::{PolicyProgress, Seats};
use crate::evaluation::{ApprovalNeedCheck, ApproverPool, MissingRequirement, PolicyVerdict};
use crate::ids::MemberId;
use crate::organization::people::Roster;
use crate::policy::approvals::NeededApprovals;
use crate::policy::{Approval, Policy};
use crate::request::Request;
use crate::support::list::join_with_conjunction;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Further approvers are only counted.
const MAX_NAMED_APPROVERS: usize = 3;

/// The approvals of a pending request, across all its policies.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct RequestProgress {
    /// The approvals that brought the request closer to being approved.
    pub received: usize,
    /// `received`, plus the fewest people who could complete the request.
    pub required: usize,
    /// The teams, roles and people that the policies name.
    pub slots: Vec<ProgressSlot>,
    /// The people of whom one must still approve, if no policy names them: "Ben or Cy".
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub waiting_for: Option<String>,
    /// Whether you can approve, but that wouldn't bring the request closer to being approved.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub you_cannot_help: bool,
    /// Only for web pages.
    #[serde(skip)]
    pub seats: Seats,
}

/// A team, a role or a person whose approval a policy requires.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ProgressSlot {
    pub name: String,
    pub met: bool,
}

impl RequestProgress {
    /// Returns `None` if no policy is enforced. `reviewer` is the viewer, if they can approve.
    pub fn new(request: &Request, reviewer: Option<MemberId>, roster: &Roster) -> Option<Self> {
        let pool = request.approver_pool(roster);
        let roster = pool.roster();
        let policies: Vec<&Policy> = request.enforced().map(|matched| &matched.policy).collect();
        policies.first()?;
        let verdicts = request.verdicts(roster);
        let all = || policies.iter().copied().zip(&verdicts);
        let open: Vec<(&Policy, &PolicyVerdict)> = all().filter(|(_, verdict)| !verdict.satisfied).collect();
        let slots = merge_slots(all().flat_map(|(policy, verdict)| slots(policy, verdict, roster)));
        let yours = reviewer.and_then(|member| request.needed_approval(member, roster));

        let is_feasible = open.iter().all(|(policy, _)| request.obstacles_to(policy, roster).is_empty());
        let Some(rest) = is_feasible.then(|| Rest::find(request, &open, &pool)).flatten() else {
            // No approval helps a request that can't be completed, so count all that some policy accepts.
            let received = verdicts.iter().flat_map(|verdict| &verdict.counted).collect::<BTreeSet<_>>().len();
            let missing = open.iter().map(|(_, verdict)| fewest_people(verdict)).max().unwrap_or_default();
            let seats = Seats::new(request, &open, &[], None, yours, &pool);
            return Some(Self { received, required: received + missing, slots, seats, ..Self::default() });
        };
        let helpful = helpful_approvals(request, &policies, &pool);
        let received = helpful.len();
        let is_anyone_enough = rest.people == 1 && slots.iter().all(|slot| slot.met);
        let is_unneeded = reviewer.is_some() && yours.is_none() && request.overtaken_by().is_none();
        Some(Self {
            received,
            required: received + rest.people,
            slots,
            you_cannot_help: rest.people > 0 && is_unneeded,
            seats: Seats::new(request, &open, &helpful, Some(rest.people), yours, &pool),
            waiting_for: is_anyone_enough.then(|| rest.describe_candidates()),
        })
    }

    /// Returns the names of the teams, roles and people that have approved.
    pub fn met_names(&self) -> Vec<String> {
        self.slot_names(true)
    }

    /// Returns the names of the teams, roles and people that must still approve. Empty if only a number is missing.
    pub fn awaited_names(&self, policies: &[PolicyProgress]) -> Vec<String> {
        let open = Vec::from_iter(policies.iter().filter(|policy| !policy.satisfied).map(|policy| &policy.needed));
        if open.is_empty() {
            return Vec::new();
        }
        let named = self.slot_names(false);
        if !named.is_empty() {
            return named;
        }
        let left = self.required - self.received;
        if let Some(names) = NeededApprovals::awaited(&open, left).or_else(|| self.waiting_for.clone()) {
            return vec![names];
        }
        if open.iter().all(|needed| needed.is_only_a_count()) {
            return Vec::new();
        }
        vec![NeededApprovals::summarize_after(open, left, self.received)]
    }

    fn slot_names(&self, is_met: bool) -> Vec<String> {
        self.slots.iter().filter(|slot| slot.met == is_met).map(|slot| slot.name.clone()).collect()
    }
}

/// The approvals that are still missing.
struct Rest {
    people: usize,
    /// The first of those who could give the next one, and their number.
    candidates: Vec<String>,
    candidate_count: usize,
}

impl Rest {
    fn find(request: &Request, open: &[(&Policy, &PolicyVerdict)], pool: &ApproverPool) -> Option<Self> {
        let roster = pool.roster();
        // The search looks at every member. The usual request needs none, which keeps lists fast.
        if let [(policy, verdict)] = open
            && is_simple(verdict)
        {
            let candidates = outstanding_approvers(policy, request, pool).take(MAX_NAMED_APPROVERS);
            return Some(Self {
                people: fewest_people(verdict),
                candidates: candidates.map(|member| member.name).collect(),
                candidate_count: count_outstanding_approvers(policy, request, pool),
            });
        }
        let found = request.smallest_approver_set(roster)?;
        let candidates = found.slots.first().map(|slot| &slot.from[..]).unwrap_or_default();
        let names = candidates.iter().take(MAX_NAMED_APPROVERS).map(|id| roster.member_name(*id).to_owned());
        Some(Self { people: found.members.len(), candidates: names.collect(), candidate_count: candidates.len() })
    }

    fn describe_candidates(mut self) -> String {
        if self.candidate_count > MAX_NAMED_APPROVERS {
            return t!(requests.any_approver, count = self.candidate_count);
        }
        self.candidates.sort_by_cached_key(|name| crate::support::names::sort_key(name));
        join_with_conjunction(&self.candidates, t!(requests.or))
    }
}

/// Whether only a number of approvals is missing, and at most one team, role or person among them.
fn is_simple(verdict: &PolicyVerdict) -> bool {
    let mut others = verdict.missing.iter().filter(|missing| !matches!(missing, MissingRequirement::Approvals(_)));
    !matches!(others.next(), Some(MissingRequirement::DistinctTeams(..))) && others.next().is_none()
}

/// Returns a lower bound on the people that one policy still needs.
pub(super) fn fewest_people(verdict: &PolicyVerdict) -> usize {
    let people = verdict.missing.iter().filter(|missing| matches!(missing, MissingRequirement::User(_))).count();
    let count = |missing: &MissingRequirement| match *missing {
        MissingRequirement::Approvals(count) | MissingRequirement::DistinctTeams(count, _) => count,
        MissingRequirement::User(_) | MissingRequirement::Team(_) | MissingRequirement::Role(_) => 1,
    };
    verdict.missing.iter().map(count).fold(people, usize::max)
}

/// Returns the approvals that were needed when they were given. Say that one policy asks for anyone, and another for
/// Search. An approval from outside Search satisfies the first, but saves no one the work, so it isn't counted.
fn helpful_approvals(request: &Request, policies: &[&Policy], pool: &ApproverPool) -> Vec<Approval> {
    let mut earlier = BTreeSet::new();
    let mut helpful = Vec::new();
    for approval in request.approvals() {
        if ApprovalNeedCheck::new(approval, pool.roster()).is_needed_by(policies, &earlier, pool.requesters()) {
            helpful.push(approval);
        }
        earlier.insert(approval);
    }
    helpful
}

fn slots(policy: &Policy, verdict: &PolicyVerdict, roster: &Roster) -> Vec<ProgressSlot> {
    let quorum = &policy.template.quorum;
    let teams = quorum.required_team_ids.iter().map(|id| (roster.team_name(*id), MissingRequirement::Team(*id)));
    let roles = quorum.required_org_roles.iter().map(|id| (roster.role_name(*id), MissingRequirement::Role(*id)));
    let people = quorum.required_user_ids.iter().map(|id| (roster.member_name(*id), MissingRequirement::User(*id)));
    let slot = |(name, requirement): (&str, _)| ProgressSlot {
        name: name.to_owned(),
        met: !verdict.missing.contains(&requirement),
    };
    let mut slots: Vec<ProgressSlot> = teams.chain(roles).chain(people).map(slot).collect();
    if slots.is_empty() && !quorum.asks_for_nothing() {
        let approvers = policy.template.describe_approvers(roster);
        slots.extend(approvers.map(|name| ProgressSlot { name, met: verdict.satisfied }));
    }
    slots
}

/// A name that several policies have is met once all of them are.
fn merge_slots(all: impl Iterator<Item = ProgressSlot>) -> Vec<ProgressSlot> {
    let mut merged: Vec<ProgressSlot> = Vec::new();
    for slot in all {
        match merged.iter_mut().find(|known| known.name == slot.name) {
            Some(known) => known.met &= slot.met,
            None => merged.push(slot),
        }
    }
    merged
}
