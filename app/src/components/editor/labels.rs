//! The labels of the policy editor's fields, for use in error messages.

use governance::Roster;
use governance::ids::TeamId;

use crate::app_error::{backticks_to_quotes, to_sentence};

/// The name and label of each field that can have an error, in form order. Labels must match those in the form.
pub const EDITOR_FIELD_LABELS: [(&str, &str); 37] = [
    ("name", t!(editor.name_label)),
    ("description", t!(editor.description_label)),
    ("scope", t!(editor.scope_label)),
    ("approvers", t!(editor.approvers_label)),
    ("approvers.teams", t!(editor.approving_teams_label)),
    ("approvers.orgRoles", t!(editor.approving_roles_label)),
    ("approvers.users", t!(editor.approving_members_label)),
    ("reminders.remindAfterHours", t!(editor.remind_after_label)),
    ("reminders.escalateAfterHours", t!(editor.escalate_after_label)),
    ("reminders.escalateTo", t!(editor.escalate_to_label)),
    ("quorum.minApprovals", t!(editor.approvals_label)),
    ("quorum.requiredTeamIds", t!(editor.required_teams_label)),
    ("newTeams", t!(editor.new_team_label)),
    ("quorum.minDistinctTeams", t!(editor.different_teams_label)),
    ("quorum.requiredOrgRoles", t!(editor.required_roles_label)),
    ("quorum.requiredUserIds", t!(editor.required_people_label)),
    ("actions", t!(editor.chosen_actions)),
    ("conditions.environments", t!(editor.chosen_environments)),
    ("conditions.weekdays", t!(editor.weekdays_label)),
    ("conditions.startHour", t!(editor.start_hour_label)),
    ("conditions.endHour", t!(editor.end_hour_label)),
    ("conditions.timeMatch", t!(editor.time_match_label)),
    ("conditions.timezone", t!(editor.zone_label)),
    ("conditions.during", t!(timing.during_label)),
    ("conditions.labels", t!(editor.labels_label)),
    ("conditions.changes", t!(editor.changes_label)),
    ("conditions.requireTicket.prefixes", t!(timing.ticket_prefixes_label)),
    ("conditions.requireTicket.link", t!(timing.ticket_link_label)),
    ("conditions.unknownTrigger", t!(editor.unknown_starter_label)),
    ("stage", t!(timing.stage_label)),
    ("waitMinutes", t!(timing.cool_off_label)),
    ("requireSuccessIn.environments", t!(timing.promotion_label)),
    ("requireSuccessIn.soakMinutes", t!(timing.soak_label)),
    ("bindTo.project", t!(editor.place_label)),
    ("bindTo.cluster", t!(editor.place_label)),
    ("bindTo.environment", t!(editor.place_label)),
    ("reason", t!(editor.reason_label)),
];

/// Returns a field's label, or its name if it has no label.
pub fn editor_field_label(field: &str) -> &str {
    EDITOR_FIELD_LABELS.iter().find(|(name, _)| *name == field).map_or(field, |(_, label)| *label)
}

/// Formats a validation message as a sentence, and replaces API field names such as `startHour` with their labels.
/// Quoted user input is left unchanged.
pub fn message_with_labels(message: &str) -> String {
    if let Some(kind) = deleted_kind(message) {
        return t!(editor.deleted_is_chosen, kind);
    }
    let part = |text: &str| if text.ends_with('”') { text.to_owned() } else { replace_field_names(text) };
    to_sentence(&backticks_to_quotes(message).split_inclusive(['“', '”']).map(part).collect::<String>())
}

/// Recognizes the error for the ID of a deleted team or role. That ID means nothing to the editor's user.
fn deleted_kind(message: &str) -> Option<&'static str> {
    let id = message.split(['`', '“', '”']).nth(1).filter(|id| id.parse::<TeamId>().is_ok())?;
    let empty = Roster::default();
    let errors =
        [(empty.team_lookup_error(id), t!(editor.kind_team)), (empty.role_lookup_error(id), t!(editor.kind_role))];
    let shown = |text: &str| to_sentence(&backticks_to_quotes(text));
    errors.into_iter().find(|(error, _)| shown(error) == shown(message)).map(|(_, kind)| kind)
}

fn replace_field_names(text: &str) -> String {
    EDITOR_FIELD_LABELS.iter().fold(text.to_owned(), |text, (field, label)| {
        let name = field.rsplit('.').next().unwrap_or(field);
        // Only replace camelCase names. A single word such as "scope" could be ordinary text.
        if name.contains(char::is_uppercase) { text.replace(name, &format!("“{label}”")) } else { text }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn field_names_become_labels_except_in_quoted_input() {
        assert_eq!(message_with_labels("is required with startHour"), "Is required with “From hour”.");
        assert_eq!(message_with_labels("team `startHour` not found"), "Team “startHour” not found.");
        assert_eq!(
            message_with_labels("must be one of organization, project"),
            "Must be one of organization, project."
        );
    }
}
