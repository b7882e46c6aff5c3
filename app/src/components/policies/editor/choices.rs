//! What the editor offers to choose from.

use std::collections::BTreeSet;

use governance::action::{Actions, Definition, Risk};
use governance::names::sort_key;
use governance::policy::presets::ways_out;
use governance::policy::production::production_names;
use governance::policy::protects::every_action_but;
use governance::policy::{PolicyBody, Weekday};
use governance::{Action, Member, OrgRole, Roster, Team, names};

use super::super::scope::capital;
use super::picker::Suggestion;
use crate::actions;
use crate::kit::Choice;
use crate::server_functions::policies::protected::CHOSEN;
use crate::status::sentence;

/// The people and places of the organization, as choices.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Options {
    /// By id.
    pub members: Vec<Choice>,
    /// Active members, by their email addresses.
    pub addresses: Vec<Suggestion>,
    /// By id.
    pub teams: Vec<Choice>,
    /// By name.
    pub roles: Vec<Choice>,
    /// The names that environments have here.
    pub environments: BTreeSet<String>,
    /// Those that mean production.
    pub production: Vec<String>,
    /// The labels that environments and clusters have here: "tier: critical".
    pub labels: BTreeSet<String>,
    /// Where a new policy can apply: values of [`AppliesTo`](crate::server_functions::policies::applies_to::AppliesTo).
    pub places: Vec<Choice>,
    /// The organization's zone.
    pub zone: String,
    /// What a policy can protect.
    pub actions: Actions,
}

impl Options {
    /// The options of an organization with these people, environments and zone.
    pub fn of(roster: &Roster, environments: BTreeSet<String>, zone: String, actions: Actions) -> Self {
        let member = |member: &Member| {
            let choice = Choice::new(member.id.to_string(), member.name.clone());
            if member.active { choice } else { choice.hint(t!(editor.member_deactivated)) }
        };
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
        let mut addresses: Vec<_> = roster
            .members()
            .filter(|member| member.active)
            .map(|member| Suggestion {
                text: member.email.clone(),
                label: member.name.clone(),
                value: member.id.to_string(),
            })
            .collect();
        addresses.sort_by_cached_key(|member| sort_key(&member.label));
        Self {
            members: by_name(roster.members().map(member)),
            addresses,
            teams: by_name(roster.teams().map(team)),
            roles: by_name(roster.roles().map(role)),
            production: production_names(environments.iter().map(String::as_str)),
            places: Vec::new(),
            labels: BTreeSet::new(),
            environments,
            zone,
            actions,
        }
    }
}

fn by_name(choices: impl Iterator<Item = Choice>) -> Vec<Choice> {
    let mut choices: Vec<_> = choices.collect();
    choices.sort_by_cached_key(|choice| sort_key(&choice.label));
    choices
}

/// The choices with those that are chosen and no longer (or not yet) there, so that saving never drops them unseen.
pub(super) fn with_missing(known: &[Choice], chosen: &[String], kind: &str) -> Vec<Choice> {
    let missing = chosen
        .iter()
        .filter(|value| !known.iter().any(|choice| choice.value == **value))
        .map(|value| Choice::new(value.clone(), value.clone()).hint(t!(editor.pick_missing, kind)));
    known.iter().cloned().chain(missing).collect()
}

/// Presets and people write names where the editor offers ids: the ids of those that exist.
pub(super) fn as_values(known: &[Choice], written: &[String]) -> Vec<String> {
    let value = |text: &String| {
        let found = known.iter().find(|choice| choice.value == *text);
        let found = found.or_else(|| names::only(&names::find(known.iter(), text, |choice| [choice.label.as_str()])));
        found.map_or_else(|| text.clone(), |choice| choice.value.clone())
    };
    written.iter().map(value).collect()
}

/// The actions in their categories, with their risk.
pub(super) fn actions(known: &Actions) -> Vec<Choice> {
    let choice = |definition: &Definition| {
        let risk = match definition.risk {
            Risk::Medium => "",
            Risk::High => t!(editor.high_risk),
            Risk::Critical => t!(editor.critical_risk),
        };
        let description = match &*definition.description {
            "" => String::new(),
            description => sentence(description),
        };
        let hint = format!("{description} {risk}").trim().to_owned();
        Choice::new(definition.action.key(), definition.name.clone()).hint(hint).group(actions::group(definition))
    };
    known.all().map(choice).collect()
}

/// The keys of these actions in their usual order, separated by commas.
fn in_order(keys: &[String]) -> String {
    let mut named: Vec<Action> = keys.iter().filter_map(|key| key.trim().to_lowercase().parse().ok()).collect();
    named.sort_unstable();
    named.dedup();
    named.iter().map(ToString::to_string).collect::<Vec<_>>().join(",")
}

/// Some actions that are often protected together, as [`Protected`](crate::server_functions::policies::protected::Protected)
/// reads them.
const USUAL: [(&str, &str); 2] = [
    ("only:release.deploy", t!(editor.deployments)),
    ("only:release.deploy,promotion.execute,rollback.execute", t!(editor.deployments_and_more)),
];

/// What a policy protects, as one value of the form.
pub(super) fn protected_value(stored: &PolicyBody) -> String {
    if stored.actions.is_empty() {
        return format!("except:{}", in_order(&stored.except_actions));
    }
    let only = format!("only:{}", in_order(&stored.actions));
    let is_listed = own_alone(&only).is_some() || USUAL.iter().any(|(value, _)| *value == only);
    if is_listed { only } else { CHOSEN.to_owned() }
}

/// The action of a value that means one of the organization's own alone.
fn own_alone(value: &str) -> Option<Action> {
    let action: Action = value.strip_prefix("only:")?.parse().ok()?;
    matches!(action, Action::Custom(_)).then_some(action)
}

/// What a policy can protect. What is stored is always among it.
pub(super) fn protected(selected: &str, known: &Actions) -> Vec<Choice> {
    let mut choices = vec![Choice::new(format!("except:{}", in_order(&ways_out())), t!(editor.every_action))];
    choices.extend(USUAL.map(|(value, label)| Choice::new(value, label)));
    choices.extend(own_alone(selected).map(|action| Choice::new(selected, known.name(action))));
    choices.push(Choice::new(CHOSEN, t!(editor.chosen_actions)));
    choices.push(Choice::new("except:", t!(editor.every_action_without_exception)));
    if let Some(except) = selected.strip_prefix("except:").filter(|_| choices.iter().all(|one| one.value != selected)) {
        let except: Vec<String> = except.split(',').map(str::to_owned).collect();
        choices.push(Choice::new(selected, capital(&every_action_but(&except, known))));
    }
    choices
}

/// The days of the week, short.
pub(super) fn weekdays() -> Vec<Choice> {
    Weekday::ALL.into_iter().map(|day| Choice::new(day.word(), day.short_title())).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_team_that_a_preset_names_is_chosen_by_its_id_and_one_that_is_missing_stays_in_sight() {
        let known = [Choice::new("17", "SRE")];
        let chosen = as_values(&known, &["sre".to_owned(), "security".to_owned()]);
        assert_eq!(chosen, ["17", "security"]);
        let offered = with_missing(&known, &chosen, "team");
        assert_eq!(offered.len(), 2);
        assert_eq!(offered[1].hint, "This team doesn't exist. Create it or remove it.");
    }

    #[test]
    fn what_a_policy_protects_is_among_the_choices_once() {
        let choice = |stored: PolicyBody| {
            let value = protected_value(&stored);
            let chosen = protected(&value, &Actions::default()).into_iter().filter(|choice| choice.value == value);
            chosen.map(|choice| choice.label).collect::<Vec<_>>()
        };
        let except = |keys: &[&str]| PolicyBody {
            actions: Vec::new(),
            except_actions: keys.iter().map(|key| (*key).to_owned()).collect(),
            ..governance::samples::production_gate_body()
        };
        let only =
            |key: &str| PolicyBody { actions: vec![key.to_owned()], ..governance::samples::production_gate_body() };
        assert_eq!(choice(except(&["break_glass.initiate", "environment.policy_update"])), ["Every action"]);
        assert_eq!(choice(except(&[])), ["Every action, including break-glass and policy changes"]);
        assert_eq!(choice(except(&["cluster.scale"])), ["Every action except cluster scale changes"]);
        assert_eq!(choice(only("release.deploy")), ["Deployments"]);
        assert_eq!(choice(only("cluster.scale")), ["Chosen actions"]);
        assert_eq!(choice(only("terraform.apply")), ["terraform.apply"], "by its key where it's gone");
    }

    #[test]
    fn a_team_is_chosen_however_its_name_is_spelled_and_of_two_only_the_one_that_is_meant() {
        let known = [Choice::new("17", "Équipe"), Choice::new("18", "Data"), Choice::new("19", "data")];
        let written = ["E\u{301}QUIPE", "data", "DATA"].map(str::to_owned);
        assert_eq!(as_values(&known, &written), ["17", "19", "DATA"]);
    }
}
