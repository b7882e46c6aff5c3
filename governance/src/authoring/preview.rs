//! Previews what an unsaved policy would do. The server and the browser compute the same result.

use crate::evaluation::{FeasibilityOutlook, blocked_requesters, suggest_approvers};
use crate::gate::BindingPools;
use crate::ids::TemplateId;
use crate::organization::action::Actions;
use crate::organization::people::{Member, Permission, Roster};
use crate::policy::approvers::EligibilityReason;
use crate::policy::clocks::{Clocks, ZoneDatabase};
use crate::policy::next_days::{LocalTime, clock_changes, next_days};
use crate::policy::week::{Week, WeekLine};
use crate::policy::{Policy, PolicyBody, Template, TimeMatch};
use crate::support::fields::FieldErrors;
use crate::support::list::{abridge, join_with_conjunction};
use crate::support::names::sort_key;
use crate::timing::zone::Tz;
use crate::{Scope, Timestamp};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

/// The number of days that the preview looks ahead.
const PREVIEW_DAYS: u32 = 7;

/// The preview of a policy form, with the validation errors that prevent saving it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DraftPreview {
    /// `None` while a field that the preview depends on is invalid.
    pub preview: Option<Preview>,
    pub problems: FieldErrors,
}

impl DraftPreview {
    /// Validates a policy form and previews it. A missing name or scope is reported but doesn't prevent the preview,
    /// because neither affects when the policy applies or who can approve. The preview omits invalid reminders.
    pub fn new(body: &PolicyBody, roster: &Roster, actions: &Actions, organization_zone: Tz, now: Timestamp) -> Self {
        Self::with_clocks(&ZoneDatabase, body, roster, actions, organization_zone, now)
    }

    /// Like [`Self::new`], but takes local times from `clocks` instead of the built-in zone database.
    pub fn with_clocks(
        clocks: &impl Clocks,
        body: &PolicyBody,
        roster: &Roster,
        actions: &Actions,
        organization_zone: Tz,
        now: Timestamp,
    ) -> Self {
        let (template, problems) = check_for_preview(body, roster, actions);
        let preview = template.map(|template| Preview::new(&template, roster, actions, organization_zone, clocks, now));
        Self { preview, problems }
    }
}

/// Returns the template to preview, if the fields that a preview needs are valid, and the errors of all fields.
pub(crate) fn check_for_preview(
    body: &PolicyBody,
    roster: &Roster,
    actions: &Actions,
) -> (Option<Template>, FieldErrors) {
    let problems = match body.check_for_save(roster, actions) {
        Ok(template) => return (Some(template), FieldErrors::default()),
        Err(problems) => problems,
    };

    // Drop invalid reminders, so that they don't prevent the preview.
    let has_invalid_reminders = problems.0.iter().any(|problem| problem.field.starts_with("reminders."));
    let previewable = PolicyBody {
        reminders: body.reminders.clone().filter(|_| !has_invalid_reminders),
        name: "draft".to_owned(),
        description: String::new(),
        scope: Scope::Organization.into_str().to_owned(),
        ..body.clone()
    };
    (previewable.check_for_save(roster, actions).ok(), problems)
}

/// A summary of when a policy would apply and who could approve.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Preview {
    /// The whole policy in one sentence.
    pub sentence: String,
    pub when: SchedulePreview,
    /// The members who can approve now, grouped by the reason they're eligible.
    pub approvers: Vec<ApproverGroup>,
    /// The reasons why the current members can't satisfy the policy. Empty if they can.
    pub infeasible: Vec<String>,
    /// Sentences that name the members whose requests no one could approve.
    pub in_vain: Vec<String>,
    /// Whether `in_vain` covers everyone who can open requests, such as a sole owner.
    pub in_vain_for_all: bool,
    /// A description of a smallest set of members who would satisfy the policy. `None` if there is no such set.
    pub smallest: Option<String>,
    /// A sentence that counts the approvers, such as "11 people can approve, 3 of them in SRE."
    #[serde(default)]
    pub supply: String,
}

/// The days and hours at which a policy's time conditions apply.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SchedulePreview {
    pub zone: Tz,
    pub week: Week,
    pub lines: Vec<WeekLine>,
    /// The rule that combines the day and hour conditions.
    pub time_match: TimeMatch,
    /// The week under the other `time_match` rule, if it differs.
    pub other: Option<Week>,
    /// A sentence that says whether the policy applies now.
    pub now: String,
    /// The periods in the coming days in which the policy applies, as pairs of description and duration.
    pub spans: Vec<(String, String)>,
    /// Descriptions of the daylight saving changes in the coming days.
    pub changes: Vec<String>,
}

/// Members who are eligible to approve for the same reason.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApproverGroup {
    /// The reason, such as "member of SRE".
    pub ground: String,
    /// The members' names, in alphabetical order.
    pub names: Vec<String>,
}

impl Preview {
    /// Previews `template` at `now` where no access is restricted.
    pub fn new(
        template: &Template,
        roster: &Roster,
        actions: &Actions,
        organization_zone: Tz,
        clocks: &impl Clocks,
        now: Timestamp,
    ) -> Self {
        let pools = BindingPools::for_organization(roster);
        Self::for_pools(template, None, &pools, roster, actions, organization_zone, clocks, now)
            .with_smallest(template, &pools)
    }

    /// Leaves out `smallest`, which costs most in a large organization.
    pub(crate) fn for_pools(
        template: &Template,
        place: Option<String>,
        pools: &BindingPools,
        roster: &Roster,
        actions: &Actions,
        organization_zone: Tz,
        clocks: &impl Clocks,
        now: Timestamp,
    ) -> Self {
        let policy = unsaved_policy(template);
        let FeasibilityOutlook { infeasible, in_vain } = pools.outlook(&policy);
        let count_requesters =
            || roster.members().filter(|member| roster.has_permission(member.id, Permission::RequestsOpen)).count();
        let in_vain_for_all = !in_vain.is_empty() && blocked_requesters(&policy, roster).len() == count_requesters();
        let (approvers, supply) = match pools.only() {
            Some(pool) => {
                let eligible = Vec::from_iter(pool.eligible(&policy));
                (group_approvers(&eligible, pool.roster()), describe_supply(&policy, &eligible, pool.roster()))
            }
            None => (group_approvers_by_place(&policy, pools), describe_smallest_supply(&policy, pools)),
        };
        Self {
            sentence: template.sentence_in_place(
                place,
                pools.describe_teams(template),
                roster,
                actions,
                organization_zone,
            ),
            when: SchedulePreview::new(template, organization_zone, clocks, now),
            approvers,
            infeasible,
            in_vain,
            in_vain_for_all,
            supply,
            smallest: None,
        }
    }

    pub(crate) fn with_smallest(self, template: &Template, pools: &BindingPools) -> Self {
        let policy = unsaved_policy(template);
        let found = pools.only().and_then(|pool| suggest_approvers(&[&policy], &BTreeSet::new(), None, pool.roster()));
        Self { smallest: found.map(|finish| finish.describe()).filter(|text| !text.is_empty()), ..self }
    }

    /// Returns the number of members who can approve.
    pub fn count(&self) -> usize {
        self.approvers.iter().map(|group| group.names.len()).sum()
    }
}

impl SchedulePreview {
    fn new(template: &Template, organization_zone: Tz, clocks: &impl Clocks, now: Timestamp) -> Self {
        let conditions = &template.conditions;
        let zone = conditions.zone(organization_zone);
        let week = Week::from_conditions(conditions);
        let local = LocalTime::new(now, zone, clocks);
        let (day, hour) = local.day_and_hour();
        let applies = conditions.covers(day, hour);
        let (day, time, offset) = (local.day(), local.clock(), local.utc());
        let right_now = if applies {
            t!(policy.applies_now, day, time, offset)
        } else {
            t!(policy.does_not_apply_now, day, time, offset)
        };
        let spans = next_days(conditions, now, PREVIEW_DAYS, organization_zone, clocks);
        Self {
            zone,
            week,
            lines: week.lines(),
            time_match: conditions.time_match,
            other: Week::for_opposite_time_match(conditions),
            now: right_now,
            spans: spans.iter().map(|span| (span.describe(), span.format_duration())).collect(),
            changes: clock_changes(zone, now, PREVIEW_DAYS, clocks).iter().map(|change| change.describe()).collect(),
        }
    }
}

/// An unsaved policy has no id, and a preview doesn't depend on one.
fn unsaved_policy(template: &Template) -> Policy {
    Policy { id: TemplateId(Uuid::nil()), version: 1, template: template.clone() }
}

fn describe_supply(policy: &Policy, eligible: &[(&Member, EligibilityReason)], roster: &Roster) -> String {
    let teams = policy.template.quorum.required_team_ids.iter().map(|team| {
        let count = eligible.iter().filter(|(member, _)| member.teams.contains(team)).count();
        t!(policy.supply_in_team, count, team = roster.team_name(*team))
    });
    t!(policy.supply, count = eligible.len(), teams = teams.collect::<String>())
}

/// Groups all eligible approvers by the reason they're eligible, smallest group first.
fn group_approvers(eligible: &[(&Member, EligibilityReason)], roster: &Roster) -> Vec<ApproverGroup> {
    let mut groups: Vec<(EligibilityReason, ApproverGroup)> = Vec::new();
    for (member, ground) in eligible {
        match groups.iter_mut().find(|(known, _)| known == ground) {
            Some((_, group)) => group.names.push(member.name.clone()),
            None => groups
                .push((*ground, ApproverGroup { ground: ground.describe(roster), names: vec![member.name.clone()] })),
        }
    }
    let mut groups: Vec<ApproverGroup> = groups.into_iter().map(|(_, group)| group).collect();
    for group in &mut groups {
        group.names.sort_by_cached_key(|name| sort_key(name));
    }
    groups.sort_by_key(|group| group.names.len());
    groups
}

fn describe_smallest_supply(policy: &Policy, pools: &BindingPools) -> String {
    let mut places_by_count = BTreeMap::<usize, BTreeSet<&String>>::new();
    for group in &pools.groups {
        places_by_count.entry(group.pool.eligible(policy).count()).or_default().extend(&group.places);
    }
    let (count, places) = places_by_count.pop_first().unwrap_or_default();
    if places_by_count.is_empty() {
        return t!(grants.same_supply, count);
    }
    t!(grants.supply, count, places = abridge(places.into_iter().cloned()))
}

/// Groups the people who approve in the same places, so that each is listed once.
fn group_approvers_by_place(policy: &Policy, pools: &BindingPools) -> Vec<ApproverGroup> {
    let mut pools_by_member = BTreeMap::<_, Vec<usize>>::new();
    for (index, pool) in pools.pools().enumerate() {
        for (member, _) in pool.eligible(policy) {
            pools_by_member.entry((sort_key(&member.name), member.id, &member.name)).or_default().push(index);
        }
    }
    let mut names_by_pools = BTreeMap::<Vec<usize>, Vec<String>>::new();
    for ((.., name), indexes) in pools_by_member {
        names_by_pools.entry(indexes).or_default().push(name.clone());
    }
    let mut names_by_places = BTreeMap::<BTreeSet<&String>, Vec<String>>::new();
    for (indexes, names) in names_by_pools {
        let places = indexes.iter().flat_map(|index| &pools.groups[*index].places).collect();
        names_by_places.entry(places).or_default().extend(names);
    }
    let places = describe_apart(&Vec::from_iter(names_by_places.keys()));
    let group = |(places, mut names): (String, Vec<String>)| {
        names.sort_by_cached_key(|name| sort_key(name));
        ApproverGroup { ground: t!(grants.approves_in, places), names }
    };
    places.into_iter().zip(names_by_places.into_values()).map(group).collect()
}

/// Abridges each set of places, so that no two read alike. The places that set it apart come first.
fn describe_apart(sets: &[&BTreeSet<&String>]) -> Vec<String> {
    let mut frequency = BTreeMap::<&String, usize>::new();
    for place in sets.iter().copied().flatten() {
        *frequency.entry(place).or_default() += 1;
    }
    let mut texts = Vec::new();
    for set in sets {
        let mut places = Vec::from_iter(set.iter().copied());
        places.sort_by_cached_key(|place| frequency[place]);
        let names = places.into_iter().cloned();
        let short = abridge(names.clone());
        let is_taken = texts.contains(&short);
        texts.push(if is_taken { join_with_conjunction(&Vec::from_iter(names), t!(policy.and)) } else { short });
    }
    texts
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn groups_of_places_lead_with_their_difference() {
        let places = ["api", "checkout", "eu-1", "ledger", "search"].map(str::to_owned);
        let with = |own: usize| BTreeSet::from_iter(places[..3].iter().chain([&places[own]]));
        assert_eq!(describe_apart(&[&with(3), &with(4)]), ["ledger, api and 2 more", "search, api and 2 more"]);
    }
}
