//! Converts a template for export to a policy file, with sorted names instead of IDs.

use crate::ids::{MemberId, TeamId};
use crate::organization::people::Roster;
use crate::policy::{PolicyBody, Template};
use std::collections::BTreeSet;

/// Converts a template to a body that lists members by email address, and teams and org roles by name.
pub(super) fn to_policy_body(template: &Template, roster: &Roster) -> PolicyBody {
    let mut body = PolicyBody::from_template(template, roster);
    if let (Some(exported), Some(approvers)) = (&mut body.approvers, &template.approvers) {
        exported.users = member_emails(&approvers.users, roster);
        exported.teams = team_names(&approvers.teams, roster);
        exported.org_roles.sort();
    }
    body.quorum.required_user_ids = member_emails(&template.quorum.required_user_ids, roster);
    body.quorum.required_team_ids = team_names(&template.quorum.required_team_ids, roster);
    body.quorum.required_org_roles.sort();
    let escalation = template.reminders.as_ref().and_then(|reminders| reminders.escalation);
    if let (Some(exported), Some(escalation)) = (&mut body.reminders, escalation) {
        exported.escalate_to = Some(team_name_or_id(escalation.to, roster));
    }
    body
}

fn member_emails(ids: &BTreeSet<MemberId>, roster: &Roster) -> Vec<String> {
    sorted(ids.iter().map(|id| roster.member(*id).map_or_else(|| id.to_string(), |member| member.email.clone())))
}

fn team_names(ids: &BTreeSet<TeamId>, roster: &Roster) -> Vec<String> {
    sorted(ids.iter().map(|id| team_name_or_id(*id, roster)))
}

fn team_name_or_id(id: TeamId, roster: &Roster) -> String {
    roster.team(id).map_or_else(|| id.to_string(), |team| team.name.clone())
}

fn sorted(names: impl Iterator<Item = String>) -> Vec<String> {
    let mut names: Vec<String> = names.collect();
    names.sort();
    names
}
