//! Says what a target needs at least, and when it needs nothing.

use super::timeline::to_instant;
use super::{ApprovalNeed, BoundPolicy, Gap, Opening, Profile, Protection, ProtectionAnalysis, Situation};
use crate::evaluation::{feasibility, smallest_within};
use crate::ids::Ref;
use crate::organization::people::Roster;
use crate::policy::approvals::NeededApprovals;
use crate::policy::approvers::eligible;
use crate::policy::{Mode, Policy, Week, Weekday};
use crate::support::list::join_with_conjunction;
use crate::support::names::sort_key;
use crate::timing::start::EarliestStart;
use std::collections::BTreeSet;

impl ProtectionAnalysis<'_> {
    pub(super) fn describe(&mut self, profile: &Profile, frozen: Option<EarliestStart>) -> Protection {
        let (situations, need, roster) = (self.situations(profile), self.need_of(profile), &self.roster(profile));
        let sets: BTreeSet<&Vec<usize>> = situations.iter().flat_map(|one| [&one.routine, &one.dangerous]).collect();
        let protected: Vec<&Vec<usize>> = sets.into_iter().filter(|set| self.opening(profile, set).is_none()).collect();
        let counts: Vec<usize> = protected.iter().map(|set| self.fewest_approvals(set, roster)).collect();
        let approvals = counts.iter().copied().min().unwrap_or(0);
        let needs = protected.iter().map(|set| combined_need(&self.asking(set), approvals, roster));
        let can_count_own = protected
            .iter()
            .zip(counts)
            .any(|(set, count)| count == approvals && self.can_count_own(set, count, roster));
        let requires = needs.reduce(shared_need).and_then(|needed| needed.phrase());

        let gaps: Vec<&Situation> =
            situations.iter().filter(|one| self.opening(profile, &one.routine).is_some()).collect();
        let first = gaps.iter().filter_map(|one| Some((one.spans.first()?.start, &one.routine))).min();
        let self_approver = first.and_then(|(_, set)| match self.opening(profile, set) {
            Some(Opening::SelfApproval(id)) => Some(Ref::new(id.0, roster.member_name(id))),
            _ => None,
        });
        let (label, description) = match need {
            ApprovalNeed::Always => (t!(policy.approvals, count = approvals), String::new()),
            ApprovalNeed::Sometimes => self.describe_partial(profile, &gaps),
            ApprovalNeed::Never => self.describe_absent(profile, self_approver.is_some()),
        };

        let bound = |(index, mode): (&usize, &Mode)| {
            let Policy { id, template, .. } = self.policy(*index);
            BoundPolicy { id: *id, name: template.name.clone(), mode: *mode }
        };
        let mut policies: Vec<BoundPolicy> = profile.policies.iter().map(bound).collect();
        policies.sort_by_cached_key(|policy| sort_key(&policy.name));
        let asking = self.asking(&Vec::from_iter(profile.enforced()));
        let mut seats = approver_names(&asking, approvals, roster);
        let approvers = (!seats.is_empty()).then(|| join_with_conjunction(&seats, t!(policy.and)));
        // "Payments or SRE" adds nothing to a seat for each of the two.
        let choices = Vec::from_iter(asking.iter().filter_map(|policy| choice_of_approvers(policy, roster)));
        if seats.iter().filter(|name| !choices.contains(name)).count() >= approvals {
            seats.retain(|name| !choices.contains(name));
        }
        Protection {
            needs_approval: need,
            label,
            approvals,
            approvers,
            seats,
            requires: requires
                .map(|approvals| if can_count_own { t!(coverage.own_can_count, approvals) } else { approvals }),
            gap: first.map(|(at, _)| Gap { description, example_at: to_instant(at), self_approver }),
            unsatisfiable: profile
                .enforced()
                .filter_map(|index| why_unsatisfiable(self.policy(index), roster))
                .collect(),
            policies,
            frozen,
        }
    }

    /// Falls back to a lower bound if the policies can't be satisfied, or the search runs out of steps.
    fn fewest_approvals(&self, set: &[usize], roster: &Roster) -> usize {
        let policies = self.asking(set);
        let at_least = |policy: &&Policy| {
            let quorum = &policy.template.quorum;
            (quorum.min_approvals.max(quorum.min_distinct_teams) as usize).max(quorum.required_user_ids.len())
        };
        let bound = policies.iter().map(at_least).fold(1, usize::max);
        if self.budget.is_exhausted() {
            return bound;
        }
        let members = policies.iter().flat_map(|policy| eligible(policy, None, roster)).map(|(member, _)| member.id);
        let found = smallest_within(&policies, &BTreeSet::new(), &members.collect(), None, roster, &self.budget);
        found.filter(|found| found.proven).map_or(bound, |found| found.members.len())
    }

    /// Whether the policies that exclude the requester need fewer than `count` approvals.
    fn can_count_own(&self, set: &[usize], count: usize, roster: &Roster) -> bool {
        let allows = |index: &usize| self.policy(*index).template.requester_can_approve;
        let strict: Vec<usize> = set.iter().copied().filter(|index| !allows(index)).collect();
        strict.len() < set.len() && (self.asking(&strict).is_empty() || self.fewest_approvals(&strict, roster) < count)
    }

    /// Returns the label and the sentence for a target that never needs someone else.
    fn describe_absent(&mut self, profile: &Profile, has_self_approver: bool) -> (String, String) {
        let all_enforced = profile.policies.keys().map(|index| (*index, Mode::Enforce)).collect();
        let (label, says) =
            if self.need_of(&Profile { policies: all_enforced, ..profile.clone() }) != ApprovalNeed::Never {
                (t!(coverage.test_mode), t!(coverage.test_mode_says))
            } else if has_self_approver {
                (t!(coverage.self_approval), t!(coverage.self_approval_says))
            } else if profile.policies.is_empty() {
                (t!(coverage.unprotected), t!(coverage.no_policy_says))
            } else {
                (t!(coverage.unprotected), t!(coverage.no_approval_says))
            };
        (label.to_owned(), says.to_owned())
    }

    /// Returns the label and the sentence for a target that needs someone else only outside `gaps`.
    fn describe_partial(&mut self, profile: &Profile, gaps: &[&Situation]) -> (String, String) {
        let enforced = self.asking(&Vec::from_iter(profile.enforced()));
        let conditions = || enforced.iter().map(|policy| &policy.template.conditions);
        let own_zone = self.facts.settings.timezone;
        let zones: Vec<_> = conditions().filter(|own| own.limits_time()).map(|own| own.zone(own_zone)).collect();
        let zone = zones.first().map(|first| if zones.iter().all(|zone| zone == first) { *first } else { own_zone });
        let hours = zone.map(|zone| (self.offsets(zone).week_of(gaps.iter().flat_map(|gap| &gap.spans)), zone));
        let hours = hours.filter(|(week, _)| !week.is_whole());
        let schedules: BTreeSet<String> = conditions().filter_map(|own| own.during.clone()).collect();
        let has_dangers = gaps.iter().any(|gap| self.opening(profile, &gap.dangerous).is_none());

        let label = match (hours, !schedules.is_empty(), has_dangers) {
            (Some((week, zone)), false, false) => match label_for_gap(week) {
                Some(label) if zone == own_zone => label,
                Some(label) => t!(coverage.gap_in_zone, label, zone),
                None => t!(coverage.some_hours).to_owned(),
            },
            (None, true, false) => t!(coverage.some_dates).to_owned(),
            (None, false, true) => t!(coverage.dangers_only).to_owned(),
            _ => t!(coverage.partly).to_owned(),
        };
        let subject = if has_dangers { t!(coverage.routine_change) } else { t!(coverage.any_request) };
        let (count, schedules) = (schedules.len(), join_with_conjunction(&Vec::from_iter(schedules), t!(policy.and)));
        let during = if count == 0 { String::new() } else { t!(coverage.while_open, count, schedules) };
        let says = match hours {
            Some((week, zone)) => {
                let lines = Vec::from_iter(week.lines().iter().map(|line| format!("{}, {}", line.days, line.hours)));
                t!(coverage.gap_in_hours, subject, during, hours = lines.join("; "), zone)
            }
            None => t!(coverage.gap, subject, during),
        };
        (label, says)
    }
}

/// Names a gap that is one range of hours on consecutive days: "No approval Mon–Fri 9–18".
fn label_for_gap(gap: Week) -> Option<String> {
    let has_gap = |day: &Weekday| (0..24).any(|hour| gap.covers(*day, hour));
    let (first, last) = (Weekday::ALL.into_iter().find(has_gap)?, Weekday::ALL.into_iter().rfind(has_gap)?);
    let is_open = |hour: &u8| gap.covers(first, *hour);
    let (start, end) = ((0..24_u8).find(is_open)?, (0..24_u8).rfind(is_open)? + 1);
    if gap != Week::from_fn(|day, hour| (first..=last).contains(&day) && (start..end).contains(&hour)) {
        return None;
    }
    let abbreviate = |day: Weekday| day.title().chars().take(3).collect::<String>();
    let days = match (first, last) {
        (Weekday::Monday, Weekday::Sunday) => t!(coverage.daily).to_owned(),
        _ if first == last => abbreviate(first),
        _ => t!(coverage.day_range, first = abbreviate(first), last = abbreviate(last)),
    };
    Some(if end - start == 24 {
        t!(coverage.gap_days, days)
    } else {
        t!(coverage.gap_days_and_hours, days, start, end)
    })
}

/// Returns what several policies need together, with `count` as the number of people.
fn combined_need(policies: &[&Policy], count: usize, roster: &Roster) -> NeededApprovals {
    let mut all = NeededApprovals { count, ..NeededApprovals::default() };
    for needed in policies.iter().map(|policy| policy.template.quorum.needed(roster)) {
        all.teams = all.teams.max(needed.teams);
        all.required_teams.extend(needed.required_teams);
        all.required_roles.extend(needed.required_roles);
        all.required_people.extend(needed.required_people);
    }
    for names in [&mut all.required_teams, &mut all.required_roles, &mut all.required_people] {
        names.sort_by_cached_key(|name| sort_key(name));
        names.dedup();
    }
    if let [only] = policies {
        all.approvers = only.template.describe_approvers(roster);
    }
    all
}

/// `count` is the number of people that the policies need together.
fn approver_names(policies: &[&Policy], count: usize, roster: &Roster) -> Vec<String> {
    let mut is_open = false;
    let mut names = BTreeSet::new();
    for Policy { template, .. } in policies {
        let needed = template.quorum.needed(roster);
        let required = [needed.required_teams, needed.required_roles, needed.required_people].concat();
        // "1 approval, including 1 from SRE" leaves no place for anyone else.
        if required.len() < needed.count.max(1) {
            let named = template.describe_approvers(roster);
            is_open |= named.is_none() && !required.is_empty();
            names.extend(named);
        }
        names.extend(required);
    }
    let mut names = Vec::from_iter(names);
    if is_open && names.len() < count {
        names.push(t!(coverage.any_reviewer).to_owned());
    }
    names
}

/// Describes a policy's approvers if there are several to choose from.
fn choice_of_approvers(Policy { template, .. }: &Policy, roster: &Roster) -> Option<String> {
    if template.approver_names(roster).len() > 1 { template.describe_approvers(roster) } else { None }
}

/// Keeps only what both need, because a request can meet either.
fn shared_need(mut one: NeededApprovals, other: NeededApprovals) -> NeededApprovals {
    one.teams = one.teams.min(other.teams);
    one.required_teams.retain(|name| other.required_teams.contains(name));
    one.required_roles.retain(|name| other.required_roles.contains(name));
    one.required_people.retain(|name| other.required_people.contains(name));
    one.approvers = one.approvers.filter(|approvers| other.approvers.as_ref() == Some(approvers));
    one
}

/// A policy also can't be satisfied if it needs the approval of every possible requester.
pub(crate) fn why_unsatisfiable(policy: &Policy, roster: &Roster) -> Option<String> {
    let mut reasons = feasibility(policy, None, roster).reasons;
    if reasons.is_empty() {
        for member in roster.members().filter(|member| member.active) {
            reasons = Some(feasibility(policy, Some(member.id), roster).reasons).filter(|own| !own.is_empty())?;
        }
    }
    (!reasons.is_empty())
        .then(|| t!(coverage.unsatisfiable, policy = policy.template.name, reasons = reasons.join("; ")))
}
