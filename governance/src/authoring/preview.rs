//! Previews what an unsaved policy would do. The server and the browser compute the same result.

use crate::evaluation::{FeasibilityOutlook, blocked_requesters};
use crate::gate::BindingPools;
use crate::ids::{MemberId, TemplateId};
use crate::organization::action::Actions;
use crate::organization::people::{Member, Permission, Roster};
use crate::policy::approvers::EligibilityReason;
use crate::policy::clocks::{Clocks, ZoneDatabase};
use crate::policy::next_days::{LocalTime, clock_changes, next_days};
use crate::policy::week::{Week, WeekLine};
use crate::policy::{Policy, PolicyBody, Template, TimeMatch};
use crate::support::fields::FieldErrors;
use crate::support::list::abridge;
use crate::support::names::sort_key;
use crate::timing::zone::Tz;
use crate::{Scope, Timestamp};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

/// The number of days that the preview looks ahead.
const PREVIEW_DAYS: u32 = 7;

/// The editor's page carries the preview, so it can't name everyone in a large organization.
const MAX_NAMED_APPROVERS: usize = 200;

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
    /// The names of the first members who can approve now, in alphabetical order.
    pub approvers: Vec<String>,
    /// The number of all who can.
    pub approver_count: usize,
    /// The reasons why the current members can't satisfy the policy. Empty if they can.
    pub infeasible: Vec<String>,
    /// Sentences that name the members whose requests no one could approve.
    pub in_vain: Vec<String>,
    /// Whether `in_vain` covers everyone who can open requests, such as a sole owner.
    pub in_vain_for_all: bool,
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
    }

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
        let supply = match pools.only() {
            Some(pool) => describe_supply(&policy, &Vec::from_iter(pool.eligible(&policy)), pool.roster()),
            None => describe_smallest_supply(&policy, pools),
        };
        let approvers = approver_names(&policy, pools);
        Self {
            sentence: template.sentence_in_place(
                place,
                pools.describe_teams(template),
                roster,
                actions,
                organization_zone,
            ),
            when: SchedulePreview::new(template, organization_zone, clocks, now),
            approver_count: approvers.len(),
            approvers: approvers.into_iter().take(MAX_NAMED_APPROVERS).map(str::to_owned).collect(),
            infeasible,
            in_vain,
            in_vain_for_all,
            supply,
        }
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

/// Returns the name of everyone who can approve in some place, in alphabetical order.
fn approver_names<'a>(policy: &'a Policy, pools: &'a BindingPools) -> Vec<&'a str> {
    let eligible = pools.pools().flat_map(|pool| pool.eligible(policy));
    let by_id: BTreeMap<MemberId, &str> = eligible.map(|(member, _)| (member.id, member.name.as_str())).collect();
    let mut names = Vec::from_iter(by_id.into_values());
    names.sort_by_cached_key(|name| sort_key(name));
    names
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
