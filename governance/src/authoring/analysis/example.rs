//! Builds an example request on which two versions of a policy differ, and describes it in one sentence.

use super::space::Cell;
use crate::Timestamp;
use crate::facts::Facts;
use crate::ids::MemberId;
use crate::organization::action::Action;
use crate::organization::people::Member;
use crate::organization::resources::{Resources, Target};
use crate::payloads::danger::Dangers;
use crate::policy::{Conditions, Template};
use crate::timing::zone::Tz;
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
    /// The dangers in the payload, if the versions differ only for such a change. `None` stands for no payload.
    pub dangers: Option<Dangers>,
    /// The example in one sentence.
    pub description: String,
}

#[derive(Clone, Copy)]
pub(super) struct ExampleBuilder<'a> {
    pub(super) facts: &'a Facts,
    /// The resources, including hypothetical ones.
    pub(super) resources: &'a Resources,
    /// The time zone for displaying times. `None` if neither version has a time condition.
    pub(super) zone: Option<Tz>,
    /// The conditions of both versions.
    pub(super) conditions: [&'a Conditions; 2],
}

impl<'a> ExampleBuilder<'a> {
    /// Creates a builder that displays times in the zone of the first version with a time condition.
    pub(super) fn new(facts: &'a Facts, resources: &'a Resources, old: &'a Template, new: &'a Template) -> Self {
        let timed = |conditions: &&Conditions| conditions.limits_time();
        let conditions = [&old.conditions, &new.conditions];
        let timed_conditions = conditions.into_iter().find(timed);
        let zone = timed_conditions.map(|conditions| conditions.zone(facts.settings.timezone));
        Self { facts, resources, zone, conditions }
    }

    /// Returns `required` if it's set. Otherwise returns the first member by name who can request the action and hasn't
    /// approved.
    pub(super) fn choose_requester(
        &self,
        cell: &Cell,
        approvals: &BTreeSet<MemberId>,
        required: Option<MemberId>,
    ) -> Option<MemberId> {
        let roster = &self.facts.roster;
        let first_by_name = |(action, approvals): &(Action, BTreeSet<MemberId>)| {
            let can_request =
                |member: &&Member| roster.can_request(member.id, *action) && !approvals.contains(&member.id);
            roster.members().filter(can_request).min_by_key(|member| (&member.name, member.id)).map(|m| m.id)
        };
        required.or_else(|| roster.caches().recent.get_or_compute((cell.action, approvals.clone()), first_by_name))
    }

    /// Builds the example. `old` and `new` describe the outcome under each version.
    pub(super) fn build(&self, mut cell: Cell, scenario: ExampleScenario, old: &str, new: &str) -> Example {
        // An example is a request, and a deletion names the whole project.
        if cell.action == Action::ProjectDelete {
            cell.target.environment = None;
        }
        let roster = &self.facts.roster;
        let requester =
            self.choose_requester(&cell, &scenario.approvals, scenario.requester).filter(|_| scenario.job.is_none());
        let requester_name = match (scenario.job, requester) {
            (Some(job), _) => job,
            (None, Some(id)) => roster.member_name(id),
            (None, None) => t!(analysis.new_member),
        };
        let target_name = self.resources.name(&cell.target);
        let when = self.zone.map(|zone| {
            let local = cell.at.with_timezone(&zone);
            t!(analysis.when, day = local.format("%A"), time = local.format("%H:%M"), zone)
        });
        let approvals = self.describe_approvals(&scenario);
        let change = scenario.dangers.map(|dangers| t!(dangers.example, dangers = dangers.phrase_for_all()));
        let description = t!(
            analysis.example,
            requester = requester_name,
            action = self.resources.actions().short_name(cell.action),
            target = target_name,
            labels = self.describe_labels(&cell.target) + &change.unwrap_or_default() + &scenario.detail,
            when = when.unwrap_or_default(),
            reason = if scenario.without_reason { t!(analysis.without_reason) } else { "" },
            approvals,
            old,
            new
        );
        let Cell { at, target, action } = cell;
        Example {
            action,
            target,
            target_name,
            at,
            requester,
            approvals: scenario.approvals,
            dangers: scenario.dangers,
            description,
        }
    }

    /// Describes the target's values for the labels that either version requires: " (tier: standard, no team)".
    fn describe_labels(&self, target: &Target) -> String {
        let keys = self.conditions.into_iter().flat_map(|conditions| conditions.labels.iter()).map(|(key, _)| key);
        let keys: BTreeSet<&str> = keys.collect();
        let target_labels = self.resources.labels_at(target);
        let label = |key: &str| {
            target_labels.value(key).map_or_else(|| t!(analysis.no_label, key), |value| format!("{key}: {value}"))
        };
        let labels = keys.into_iter().map(label).collect::<Vec<_>>().join(", ");
        if labels.is_empty() { labels } else { format!(" ({labels})") }
    }

    fn describe_approvals(&self, scenario: &ExampleScenario) -> String {
        let names: Vec<&str> = scenario.approvals.iter().map(|id| self.facts.roster.member_name(*id)).collect();
        let approve = match names.as_slice() {
            [] => return String::new(),
            [one] => t!(analysis.one_approves, name = one),
            [first, second] => t!(analysis.two_approve, first, second),
            [first, second, third] => t!(analysis.three_approve, first, second, third),
            [first, second, rest @ ..] => t!(analysis.many_approve, first, second, count = rest.len()),
        };
        let how = match names.len() {
            _ if scenario.unconfirmed => t!(analysis.unconfirmed),
            _ if scenario.in_chat => t!(analysis.in_chat),
            _ if !scenario.by_delegates => "",
            1 => t!(analysis.through_delegate),
            _ => t!(analysis.through_delegates),
        };
        t!(analysis.approvals, people_approve = approve, how)
    }
}

/// The requester, approvers and other circumstances of an example request.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct ExampleScenario {
    pub(super) approvals: BTreeSet<MemberId>,
    /// The member who must be the requester for the versions to differ. `None` means anyone except the approvers.
    pub(super) requester: Option<MemberId>,
    pub(super) without_reason: bool,
    /// A further circumstance, such as " without a ticket".
    pub(super) detail: String,
    /// See [`Example::dangers`].
    pub(super) dangers: Option<Dangers>,
    /// Whether the approvers confirmed with neither a passkey nor a code.
    pub(super) unconfirmed: bool,
    /// Whether the approvals came from Slack.
    pub(super) in_chat: bool,
    /// Whether all approvals came from delegates.
    pub(super) by_delegates: bool,
    /// A description of the requesting CI job, if the example depends on not knowing or verifying who started it.
    pub(super) job: Option<&'static str>,
}
