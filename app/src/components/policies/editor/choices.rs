//! The options of the policy editor's selects and pickers.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use governance::organization::action::{Actions, Definition, Risk};
use governance::payloads::danger::Danger;
use governance::policy::presets::recovery_action_keys;
use governance::policy::protects::every_action_but;
use governance::policy::{PolicyBody, Weekday};
use governance::support::names;
use governance::support::names::sort_key;
use governance::{Action, Member, OrgRole, Roster, Scope, Team};
use uuid::Uuid;

use super::super::scope::capital;
use crate::actions;
use crate::components::picker::{MAX_LISTED_MEMBERS, PickerSuggestion};
use crate::kit::Choice;
use crate::server_functions::policies::protected::CUSTOM_SELECTION;
use crate::status::to_sentence;

/// The organization's members, teams, roles, resources and actions, as options for the editor.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PolicyEditorOptions {
    /// Members, with their ids as values. Shared, because each part of the editor clones the options.
    pub members: Arc<[Choice]>,
    /// Active members, suggested by email address.
    pub member_suggestions: Arc<[PickerSuggestion]>,
    /// Takes the place of the two lists above, if there are too many members. The preview's island then fills the
    /// suggestions.
    pub unlisted_members: Option<Roster>,
    /// Teams, with their ids as values.
    pub teams: Arc<[Choice]>,
    /// Whether some project or cluster is restricted, so that its teams approve there.
    pub has_restrictions: bool,
    /// Org roles, with their names as values.
    pub roles: Vec<Choice>,
    /// The distinct names of the organization's environments.
    pub environments: BTreeSet<String>,
    /// The environment names that count as production.
    pub production: Vec<String>,
    /// The labels in use on environments and clusters, such as "tier: critical".
    pub labels: BTreeSet<String>,
    /// The resources that the policy can be bound to. A scope that has none is missing.
    pub places: BTreeMap<Scope, Vec<Choice>>,
    /// Whether a change to a policy can need approval.
    pub protects_policy_changes: bool,
    /// Schedules, with their names as values.
    pub schedules: Vec<Choice>,
    /// The organization's time zone.
    pub zone: String,
    /// The actions that a policy can protect.
    pub actions: Actions,
}

impl PolicyEditorOptions {
    /// Builds the options from the roster. The other options start empty.
    pub fn new(roster: &Roster, environments: BTreeSet<String>, zone: String, actions: Actions) -> Self {
        let is_suggested = |member: &Member| member.active && roster.duplicate_of(member.id).is_none();
        let team = |team: &Team| {
            let choice = Choice::new(team.id.to_string(), team.name.clone());
            let empty = roster.all_in_team(team.id).is_empty();
            if empty { choice.hint(t!(editor.team_empty)) } else { choice }
        };
        let role = |role: &OrgRole| {
            let choice = Choice::new(role.name.clone(), role.name.clone());
            let unheld = roster.count_holders(role.id) == 0;
            if unheld { choice.hint(t!(editor.role_unheld)) } else { choice }
        };
        let suggestion = |member: &&Member| PickerSuggestion {
            text: member.email.clone(),
            label: member.name.clone(),
            value: member.id.to_string(),
        };
        let is_listed = roster.members().nth(MAX_LISTED_MEMBERS).is_none();
        let mut members = if is_listed { Vec::from_iter(roster.members()) } else { Vec::new() };
        members.sort_by_cached_key(|member| sort_key(&member.name));
        Self {
            member_suggestions: members.iter().filter(|member| is_suggested(member)).map(suggestion).collect(),
            members: members.into_iter().map(|member| member_choice(member, roster)).collect(),
            unlisted_members: (!is_listed).then(|| roster.clone()),
            teams: sort_by_label(roster.teams().map(team)).into(),
            roles: sort_by_label(roster.roles().map(role)),
            has_restrictions: roster.has_restrictions(),
            environments,
            zone,
            actions,
            ..Self::default()
        }
    }
}

pub(super) fn member_choice(member: &Member, roster: &Roster) -> Choice {
    let choice = Choice::new(member.id.to_string(), member.name.clone());
    match (member.active, roster.duplicate_of(member.id)) {
        (true, None) => choice,
        (true, Some(_)) => choice.hint(t!(editor.member_duplicate)),
        (false, _) => choice.hint(t!(editor.member_deactivated)),
    }
}

fn sort_by_label(choices: impl Iterator<Item = Choice>) -> Vec<Choice> {
    let mut choices: Vec<_> = choices.collect();
    choices.sort_by_cached_key(|choice| sort_key(&choice.label));
    choices
}

/// Adds options for selected values that don't exist, so that saving never drops them silently. `kind` is the noun for
/// their hint, such as "team".
pub(super) fn with_missing_choices(available: &[Choice], selected: &[String], kind: &str) -> Vec<Choice> {
    let missing = selected.iter().filter(|value| !available.iter().any(|choice| choice.value == **value)).map(
        |value| match value.parse::<Uuid>() {
            // A new one with the same name would have another ID.
            Ok(_) => Choice::new(value.clone(), t!(editor.pick_deleted, kind)).hint(t!(editor.pick_another, kind)),
            Err(_) => Choice::new(value.clone(), value.clone()).hint(t!(editor.pick_missing, kind)),
        },
    );
    available.iter().cloned().chain(missing).collect()
}

/// Maps names, as presets and users write them, to option values. Unknown or ambiguous names stay unchanged.
pub(super) fn resolve_to_values(available: &[Choice], typed_names: &[String]) -> Vec<String> {
    let value = |text: &String| {
        let found = available.iter().find(|choice| choice.value == *text);
        let found =
            found.or_else(|| names::only(&names::find(available.iter(), text, |choice| [choice.label.as_str()])));
        found.map_or_else(|| text.clone(), |choice| choice.value.clone())
    };
    typed_names.iter().map(value).collect()
}

/// Returns an option for each action, grouped by category, with its risk in the hint.
pub(super) fn action_choices(known: &Actions) -> Vec<Choice> {
    let choice = |definition: &Definition| {
        let risk = match definition.risk {
            Risk::Medium => "",
            Risk::High => t!(editor.high_risk),
            Risk::Critical => t!(editor.critical_risk),
        };
        let description = match &*definition.description {
            "" => String::new(),
            description => to_sentence(description),
        };
        let hint = format!("{description} {risk}").trim().to_owned();
        Choice::new(definition.action.key(), definition.name.clone())
            .hint(hint)
            .group(actions::group_heading(definition))
    };
    known.all().map(choice).collect()
}

/// Joins the valid action keys with commas, sorted and without duplicates.
fn join_sorted_keys(keys: &[String]) -> String {
    let mut named: Vec<Action> = keys.iter().filter_map(|key| key.trim().to_lowercase().parse().ok()).collect();
    named.sort_unstable();
    named.dedup();
    named.iter().map(ToString::to_string).collect::<Vec<_>>().join(",")
}

/// Sets of actions that are often protected together, as a
/// [`ProtectedActions`](crate::server_functions::policies::protected::ProtectedActions) value and a label.
const COMMON_ACTION_SETS: [(&str, &str); 2] = [
    ("only:release.deploy,promotion.execute,rollback.execute", t!(editor.deployments)),
    ("only:release.deploy", t!(editor.deploy_only)),
];

/// Encodes the actions that a policy protects as the value of the `protects` select.
pub(super) fn protected_value(stored: &PolicyBody) -> String {
    if stored.actions.is_empty() {
        return format!("except:{}", join_sorted_keys(&stored.exceptions()));
    }
    let only = format!("only:{}", join_sorted_keys(&stored.actions));
    let is_listed = single_custom_action(&only).is_some() || COMMON_ACTION_SETS.iter().any(|(value, _)| *value == only);
    if is_listed { only } else { CUSTOM_SELECTION.to_owned() }
}

/// Returns the action if `value` selects exactly one custom action.
fn single_custom_action(value: &str) -> Option<Action> {
    let action: Action = value.strip_prefix("only:")?.parse().ok()?;
    matches!(action, Action::Custom(_)).then_some(action)
}

/// Returns the options of the `protects` select, which always include `selected`.
pub(super) fn protected_choices(selected: &str, known: &Actions) -> Vec<Choice> {
    let mut choices =
        vec![Choice::new(format!("except:{}", join_sorted_keys(&recovery_action_keys())), t!(editor.every_action))];
    choices.extend(COMMON_ACTION_SETS.map(|(value, label)| Choice::new(value, label)));
    choices.extend(single_custom_action(selected).map(|action| Choice::new(selected, known.name(action))));
    choices.push(Choice::new(CUSTOM_SELECTION, t!(editor.chosen_actions)));
    choices.push(Choice::new("except:", t!(editor.every_action_without_exception)));
    if let Some(except) = selected.strip_prefix("except:").filter(|_| choices.iter().all(|one| one.value != selected)) {
        let except: Vec<String> = except.split(',').map(str::to_owned).collect();
        choices.push(Choice::new(selected, capital(&every_action_but(&except, known))));
    }
    choices
}

pub(super) fn danger_choices() -> Vec<Choice> {
    Danger::ALL.map(|danger| Choice::new(danger.into_str(), danger.title()).hint(danger.description())).into()
}

/// Returns an option for each weekday, with abbreviated labels.
pub(super) fn weekday_choices() -> Vec<Choice> {
    Weekday::ALL.into_iter().map(|day| Choice::new(day.into_str(), day.short_title())).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn team_name_resolves_to_its_id_and_a_missing_team_stays_listed() {
        let known = [Choice::new("17", "SRE")];
        let chosen = resolve_to_values(&known, &["sre".to_owned(), "security".to_owned()]);
        assert_eq!(chosen, ["17", "security"]);
        let offered = with_missing_choices(&known, &chosen, "team");
        assert_eq!(offered.len(), 2);
        assert_eq!(offered[1].hint, "This team doesn't exist. Create it or remove it.");
    }

    #[test]
    fn member_hint_tells_a_duplicate_from_a_deactivated_member() {
        use governance::samples::{ANA, BO, CY, DI, roster};
        let sample = roster();
        let members = sample.members().map(|one| Member { active: ![CY, DI].contains(&one.id), ..one.clone() });
        let roster = Roster::new(members, [], []).with_duplicates([(BO, ANA), (DI, ANA)]);
        let options = PolicyEditorOptions::new(&roster, BTreeSet::new(), "UTC".to_owned(), Actions::default());
        let hints = Vec::from_iter(options.members.iter().map(|choice| choice.hint.as_str()));
        let deactivated = "Deactivated. Can't approve.";
        assert_eq!(hints, ["", "A duplicate of another member. Can't approve.", deactivated, deactivated, ""]);
        assert_eq!(Vec::from_iter(options.member_suggestions.iter().map(|one| one.label.as_str())), ["Ana", "El"]);
    }

    #[test]
    fn stored_actions_match_exactly_one_option() {
        let choice = |stored: PolicyBody| {
            let value = protected_value(&stored);
            let chosen =
                protected_choices(&value, &Actions::default()).into_iter().filter(|choice| choice.value == value);
            chosen.map(|choice| choice.label).collect::<Vec<_>>()
        };
        let except = |keys: &[&str]| PolicyBody {
            actions: Vec::new(),
            except_actions: Some(keys.iter().map(|key| (*key).to_owned()).collect()),
            ..governance::samples::production_gate_body()
        };
        let only =
            |key: &str| PolicyBody { actions: vec![key.to_owned()], ..governance::samples::production_gate_body() };
        assert_eq!(choice(except(&["break_glass.initiate", "environment.policy_update"])), ["Every action"]);
        assert_eq!(choice(except(&[])), ["Every action, including break-glass and policy changes"]);
        assert_eq!(choice(except(&["cluster.scale"])), ["Every action except cluster scale changes"]);
        assert_eq!(choice(only("release.deploy")), ["Deployments, but no promotions or rollbacks"]);
        let actions = governance::request::RELEASE_ACTIONS.iter().map(ToString::to_string).collect();
        assert_eq!(choice(PolicyBody { actions, ..PolicyBody::default() }), ["Deployments"]);
        assert_eq!(choice(only("cluster.scale")), ["Chosen actions"]);
        assert_eq!(choice(only("terraform.apply")), ["terraform.apply"], "by its key where it's gone");
    }

    #[test]
    fn team_name_matches_ignoring_case_unless_it_is_ambiguous() {
        let known = [Choice::new("17", "Équipe"), Choice::new("18", "Data"), Choice::new("19", "data")];
        let written = ["E\u{301}QUIPE", "data", "DATA"].map(str::to_owned);
        assert_eq!(resolve_to_values(&known, &written), ["17", "19", "DATA"]);
    }
}
