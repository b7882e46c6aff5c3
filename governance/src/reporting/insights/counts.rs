//! Request statistics for one day, which can be merged across days.

use super::history::{FinishedWait, WaitOutcome};
use super::{Histogram, QUICK_SECONDS};
use crate::ids::{MemberId, ProjectId, TeamId, TemplateId};
use crate::support::state::Verdict;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The maximum number of requester-approver pairs stored per day. Pairs with the most approvals are kept.
const MAX_PAIRS_PER_DAY: usize = 300;

/// The minimum number of approvals for a pattern to be reported.
const MIN_PATTERN_APPROVALS: u64 = 3;

/// Histograms of how long requests waited.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Waits {
    /// The time until the first review.
    pub review: Histogram,
    /// The time until approval or rejection.
    pub decision: Histogram,
}

impl Waits {
    fn add(&mut self, ended: &FinishedWait) {
        if let Some(seconds) = ended.first_review {
            self.review.add(seconds);
        }
        self.decision.add(ended.seconds);
    }

    pub fn merge(&mut self, other: &Self) {
        self.review.merge(&other.review);
        self.decision.merge(&other.decision);
    }
}

/// One member's request and approval counts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct MemberCounts {
    /// The number of the member's own requests that were approved.
    pub requests: u64,
    /// The number of approvals that the member gave to other people's requests that ended up approved.
    pub approvals: u64,
    /// The number of those approvals given within [`QUICK_SECONDS`] of the request.
    pub quick: u64,
}

/// Aggregated request statistics for one or more days.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Counts {
    /// The number of requests for each way of ending.
    pub ends: BTreeMap<WaitOutcome, u64>,
    /// The waiting times of all decided requests.
    pub all: Waits,
    pub projects: BTreeMap<ProjectId, Waits>,
    pub policies: BTreeMap<TemplateId, Waits>,
    /// The waits for each team. `review` has those that it answered, and `decision` has all.
    pub teams: BTreeMap<TeamId, Waits>,
    pub people: BTreeMap<MemberId, MemberCounts>,
    /// For each requester, how many of their requests each approver approved.
    pub pairs: BTreeMap<MemberId, BTreeMap<MemberId, u64>>,
}

/// A member who gave `quick` of their `approvals` within [`QUICK_SECONDS`] of the request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct QuickApprover {
    pub member: MemberId,
    pub quick: u64,
    pub approvals: u64,
}

/// Two members who approved most of each other's requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MutualApprovers {
    /// For each member: their ID, their number of approved requests, and how many of those the other member approved.
    pub sides: [(MemberId, u64, u64); 2],
}

impl Counts {
    /// Adds a finished request to the statistics.
    pub fn add(&mut self, ended: &FinishedWait) {
        *self.ends.entry(ended.end).or_default() += 1;
        for (team, wait) in &ended.teams {
            let waits = self.teams.entry(*team).or_default();
            waits.decision.add(wait.seconds);
            if wait.has_answered {
                waits.review.add(wait.seconds);
            }
        }
        if !ended.end.is_decision() {
            return;
        }
        self.all.add(ended);
        if let Some(project) = ended.project {
            self.projects.entry(project).or_default().add(ended);
        }
        for policy in &ended.policies {
            self.policies.entry(*policy).or_default().add(ended);
        }
        if ended.end == WaitOutcome::Approved {
            self.add_people(ended);
        }
    }

    fn add_people(&mut self, ended: &FinishedWait) {
        if let Some(requester) = ended.requester {
            self.people.entry(requester).or_default().requests += 1;
        }
        for (member, seconds) in approvals(ended) {
            let person = self.people.entry(member).or_default();
            person.approvals += 1;
            person.quick += u64::from(seconds <= QUICK_SECONDS);
            if let Some(requester) = ended.requester {
                *self.pairs.entry(requester).or_default().entry(member).or_default() += 1;
            }
        }
    }

    pub fn merge(&mut self, other: &Self) {
        for (end, count) in &other.ends {
            *self.ends.entry(*end).or_default() += count;
        }
        self.all.merge(&other.all);
        merge_waits(&mut self.projects, &other.projects);
        merge_waits(&mut self.policies, &other.policies);
        merge_waits(&mut self.teams, &other.teams);
        for (member, other_counts) in &other.people {
            let person = self.people.entry(*member).or_default();
            person.requests += other_counts.requests;
            person.approvals += other_counts.approvals;
            person.quick += other_counts.quick;
        }
        for (requester, approvers) in &other.pairs {
            let own_counts = self.pairs.entry(*requester).or_default();
            for (approver, count) in approvers {
                *own_counts.entry(*approver).or_default() += count;
            }
        }
    }

    /// Drops the rarest pairs above [`MAX_PAIRS_PER_DAY`], to limit the stored size of a day.
    pub fn truncate_pairs(&mut self) {
        let mut counts: Vec<u64> = self.pairs.values().flat_map(|approvers| approvers.values().copied()).collect();
        if counts.len() <= MAX_PAIRS_PER_DAY {
            return;
        }
        counts.sort_unstable_by(|a, b| b.cmp(a));
        let cutoff = counts[MAX_PAIRS_PER_DAY];
        // Pairs exactly at the cutoff fill the remaining room.
        let mut room = MAX_PAIRS_PER_DAY - counts.partition_point(|count| *count > cutoff);
        for approvers in self.pairs.values_mut() {
            approvers.retain(|_, count| {
                let fits = *count == cutoff && room > 0;
                room -= usize::from(fits);
                fits || *count > cutoff
            });
        }
        self.pairs.retain(|_, approvers| !approvers.is_empty());
    }

    /// Returns the number of requests that ended in this way.
    pub fn ended(&self, end: WaitOutcome) -> u64 {
        self.ends.get(&end).copied().unwrap_or_default()
    }

    /// Returns the members who approved several requests within [`QUICK_SECONDS`], highest count first.
    pub fn quick_approvers(&self) -> Vec<QuickApprover> {
        let people = self.people.iter().filter(|(_, person)| person.quick >= MIN_PATTERN_APPROVALS);
        let quick = |(member, person): (&MemberId, &MemberCounts)| QuickApprover {
            member: *member,
            quick: person.quick,
            approvals: person.approvals,
        };
        let mut found: Vec<QuickApprover> = people.map(quick).collect();
        found.sort_by_key(|found| std::cmp::Reverse(found.quick));
        found
    }

    /// Returns the pairs of members who approved several, and at least 80%, of each other's requests, most first.
    pub fn mutual_approvers(&self) -> Vec<MutualApprovers> {
        let side = |requester: MemberId, approver: MemberId| {
            let approved = *self.pairs.get(&requester)?.get(&approver)?;
            let requests = self.people.get(&requester)?.requests;
            (approved >= MIN_PATTERN_APPROVALS && approved * 5 >= requests * 4)
                .then_some((requester, requests, approved))
        };
        let both =
            |one: MemberId, other: MemberId| Some(MutualApprovers { sides: [side(one, other)?, side(other, one)?] });
        let known = self.pairs.iter().flat_map(|(one, others)| others.keys().map(|other| (*one, *other)));
        // List each pair once, and don't pair members with themselves.
        let mut found: Vec<MutualApprovers> =
            known.filter(|(one, other)| one < other).filter_map(|(one, other)| both(one, other)).collect();
        found.sort_by_key(|pair| std::cmp::Reverse(pair.sides.iter().map(|(.., approved)| approved).sum::<u64>()));
        found
    }
}

/// Returns the approvers other than the requester, each with the seconds from opening to their approval.
pub fn approvals(ended: &FinishedWait) -> impl Iterator<Item = (MemberId, u64)> {
    let requester = ended.requester;
    let others = ended.reviews.iter().filter(move |(member, _)| Some(**member) != requester);
    others.filter(|(_, (verdict, _))| *verdict == Verdict::Approve).map(|(member, (_, seconds))| (*member, *seconds))
}

fn merge_waits<K: Copy + Ord>(into: &mut BTreeMap<K, Waits>, from: &BTreeMap<K, Waits>) {
    for (key, waits) in from {
        into.entry(*key).or_default().merge(waits);
    }
}
