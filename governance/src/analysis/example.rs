//! Builds an example request on which two versions of a policy differ, and describes it in one sentence.

use super::space::Cell;
use crate::Timestamp;
use crate::action::Action;
use crate::facts::Facts;
use crate::ids::MemberId;
use crate::people::Member;
use crate::policy::{Conditions, Template};
use crate::resources::{Directory, Target};
use crate::zone::Tz;
use std::collections::BTreeSet;

/// A request that one version allows and the other doesn't.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Example {
    pub action: Action,
    pub target: Target,
    pub target_name: String,
    pub at: Timestamp,
    /// The requester. `None` stands for a CI job, or for a new member if no current member fits.
    pub requester: Option<MemberId>,
    /// The members who approved.
    pub approvals: BTreeSet<MemberId>,
    /// The example in one sentence.
    pub says: String,
}

/// The context needed to build an [`Example`].
#[derive(Clone, Copy)]
pub(super) struct Teller<'a> {
    pub(super) facts: &'a Facts,
    /// The resources, including hypothetical ones.
    pub(super) directory: &'a Directory,
    /// The time zone for displaying times. `None` if neither version has a time condition.
    pub(super) zone: Option<Tz>,
    /// The conditions of both versions.
    pub(super) conditions: [&'a Conditions; 2],
}

impl<'a> Teller<'a> {
    /// Uses the time zone of the first version that has a time condition.
    pub(super) fn new(facts: &'a Facts, directory: &'a Directory, old: &'a Template, new: &'a Template) -> Self {
        let timed = |conditions: &&Conditions| conditions.limits_time();
        let conditions = [&old.conditions, &new.conditions];
        let looks = conditions.into_iter().find(timed);
        let zone = looks.map(|conditions| conditions.zone(facts.settings.timezone));
        Self { facts, directory, zone, conditions }
    }

    /// Returns `required` if it's set. Otherwise returns the first member by name who can request the action and hasn't
    /// approved.
    pub(super) fn asker(
        &self,
        cell: &Cell,
        approvals: &BTreeSet<MemberId>,
        must: Option<MemberId>,
    ) -> Option<MemberId> {
        let roster = &self.facts.roster;
        let may = |member: &&Member| roster.may_ask_for(member.id, cell.action) && !approvals.contains(&member.id);
        must.or_else(|| roster.members().filter(may).min_by_key(|member| (&member.name, member.id)).map(|m| m.id))
    }

    /// Builds the example. `old` and `new` describe the outcome under each version.
    pub(super) fn tell(&self, cell: Cell, case: Case, old: &str, new: &str) -> Example {
        let roster = &self.facts.roster;
        let requester = self.asker(&cell, &case.approvals, case.requester).filter(|_| case.job.is_none());
        let who = match (case.job, requester) {
            (Some(job), _) => job,
            (None, Some(id)) => roster.member_name(id),
            (None, None) => t!(analysis.new_member),
        };
        let target_name = self.directory.name(&cell.target);
        let when = self.zone.map(|zone| {
            let local = cell.at.with_timezone(&zone);
            t!(analysis.when, day = local.format("%A"), time = local.format("%H:%M"), zone)
        });
        let approvals = self.approvals(&case);
        let says = t!(
            analysis.example,
            requester = who,
            action = self.directory.actions().name(cell.action),
            target = target_name,
            labels = self.labels(&cell.target),
            when = when.unwrap_or_default(),
            reason = if case.without_reason { t!(analysis.without_reason) } else { "" },
            approvals,
            old,
            new
        );
        let Cell { at, target, action } = cell;
        Example { action, target, target_name, at, requester, approvals: case.approvals, says }
    }

    /// Describes the target's values for the labels that either version requires: " (tier: standard, no team)".
    fn labels(&self, target: &Target) -> String {
        let keys = self.conditions.into_iter().flat_map(|conditions| conditions.labels.iter()).map(|(key, _)| key);
        let keys: BTreeSet<&str> = keys.collect();
        let here = self.directory.labels_at(target);
        let label =
            |key: &str| here.value(key).map_or_else(|| t!(analysis.no_label, key), |value| format!("{key}: {value}"));
        let labels = keys.into_iter().map(label).collect::<Vec<_>>().join(", ");
        if labels.is_empty() { labels } else { format!(" ({labels})") }
    }

    fn approvals(&self, case: &Case) -> String {
        let names: Vec<&str> = case.approvals.iter().map(|id| self.facts.roster.member_name(*id)).collect();
        let approve = match names.as_slice() {
            [] => return String::new(),
            [one] => t!(analysis.one_approves, name = one),
            [first, second] => t!(analysis.two_approve, first, second),
            [first, second, third] => t!(analysis.three_approve, first, second, third),
            [first, second, rest @ ..] => t!(analysis.many_approve, first, second, count = rest.len()),
        };
        let how = match names.len() {
            _ if case.unconfirmed => t!(analysis.unconfirmed),
            _ if !case.by_delegates => "",
            1 => t!(analysis.through_delegate),
            _ => t!(analysis.through_delegates),
        };
        t!(analysis.approvals, people_approve = approve, how)
    }
}

/// The requester, approvers and other circumstances of an example request.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Case {
    pub(super) approvals: BTreeSet<MemberId>,
    /// The required requester. `None` means anyone except the approvers.
    pub(super) requester: Option<MemberId>,
    pub(super) without_reason: bool,
    /// Whether the approvers confirmed with neither a passkey nor a code.
    pub(super) unconfirmed: bool,
    /// Whether all approvals came from delegates.
    pub(super) by_delegates: bool,
    /// A description of the requesting CI job, if the example depends on an unknown or unverified trigger.
    pub(super) job: Option<&'static str>,
}
