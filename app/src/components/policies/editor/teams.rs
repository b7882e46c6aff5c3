//! The end of the editor's sentence: "including 1 from [SRE]".

use leptos::prelude::*;
use words::view;

use super::choices::{resolve_to_values, with_missing_choices};
use super::form_state::FormHandle;
use crate::components::picker::PickerKind;
use crate::kit::{Choice, Disclosure, Field, Select, TextInput};
use crate::server_functions::policies::form::{ANY_TEAM, NEW_TEAM};

/// Has one select for each required team. Without any, it folds into "Require a team". Further teams are added under
/// "Who must approve".
#[component]
pub(super) fn RequiredTeams(
    form: FormHandle,
    /// The label for requiring no certain team.
    any_team: &'static str,
    available: Vec<Choice>,
    stored: Vec<String>,
    /// The names of the teams to create, or `None` if the user can't create any.
    new_teams: Option<String>,
) -> impl IntoView {
    let mut initial = resolve_to_values(&available, &stored);
    initial.extend(new_teams.as_ref().filter(|names| !names.is_empty()).map(|_| NEW_TEAM.to_owned()));
    let mut selected = form.values("teams", &initial);
    let ids: Vec<String> =
        selected.iter().filter(|team| ![ANY_TEAM, NEW_TEAM].contains(&team.as_str())).cloned().collect();
    let typed_names = new_teams.as_ref().map(|names| form.value("newTeams", names));
    let is_used = !ids.is_empty()
        || selected.iter().any(|team| team == NEW_TEAM)
        || (available.is_empty() && typed_names.as_ref().is_some_and(|names| !names.is_empty()))
        || form.error("newTeams").is_some();
    let teams = with_missing_choices(&available, &ids, PickerKind::Teams.noun());
    if teams.is_empty() {
        // Without teams, the sentence has only the text field.
        selected.clear();
    } else if selected.is_empty() {
        selected.push(ANY_TEAM.to_owned());
    }
    let mut choices = vec![Choice::new(ANY_TEAM, any_team)];
    choices.extend(teams);
    choices.extend(new_teams.is_some().then(|| Choice::new(NEW_TEAM, t!(editor.a_new_team))));
    let has_select = !selected.is_empty();
    let selects = selected.into_iter().enumerate().map(|(index, selected)| {
        let (words, label) = match index {
            0 => (t!(editor.rule_including), t!(editor.team_label).to_owned()),
            _ => (t!(editor.rule_and_from), t!(editor.further_team_label, number = index + 1)),
        };
        view! {
            <div class="policy-part">
                <span>{words}</span>
                <Select name="teams[]" id=format!("team-{index}") label choices=choices.clone() selected />
            </div>
        }
    });
    let new_team = typed_names.map(|typed| {
        let (words, placeholder) =
            if has_select { (t!(editor.rule_named), "") } else { (t!(editor.rule_including), any_team) };
        view! {
            <div class="policy-part policy-new-team">
                <span>{words}</span>
                <Field name="newTeams" label=t!(editor.new_team_label) error=form.error("newTeams")>
                    <TextInput value=typed placeholder autocomplete="off" />
                </Field>
            </div>
        }
    });
    if !has_select && new_team.is_none() {
        return ().into_any();
    }
    let fields = view! { {selects.collect_view()} {new_team} };
    if is_used {
        return fields.into_any();
    }
    view! { <Disclosure summary=t!(editor.require_team) class="policy-team">{fields}</Disclosure> }.into_any()
}
