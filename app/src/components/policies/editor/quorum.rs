//! The editor's third step: how many approvals are needed, and from whom.

use leptos::prelude::*;
use words::view;

use super::NewPolicyDefaults;
use super::roster_field::RosterField;
use super::step::{EditorState, step};
use crate::components::picker::PickerKind;
use crate::form::FormHandle;
use crate::kit::{Field, NumberInput, TextInput};

pub(super) fn quorum_step(state: &EditorState, defaults: &NewPolicyDefaults) -> AnyView {
    let form = state.form;
    let approvals = form.value("quorum.minApprovals", &state.stored.quorum.min_approvals.to_string());
    let available = state.options.teams.clone();
    let stored = state.stored.quorum.required_team_ids.clone();

    // "New team" leaves the fold if it's filled in, or if there is no team to choose.
    let typed_team = form.value("newTeams", &defaults.new_teams);
    let is_folded = typed_team.is_empty() && !available.is_empty();
    let new_team = defaults.can_create_teams.then(|| new_team_field(form, typed_team));
    let (folded_team, visible_team) = if is_folded { (new_team, None) } else { (None, new_team) };
    let has_checkboxes = visible_team.is_none() || !available.is_empty() || !stored.is_empty();
    let teams = has_checkboxes.then(|| {
        view! { <RosterField form name="quorum.requiredTeamIds" legend=t!(editor.required_teams_label) kind=PickerKind::Teams available stored /> }
    });

    let quorum = &state.current.quorum;
    let has_values =
        quorum.min_distinct_teams != 0 || !quorum.required_org_roles.is_empty() || !quorum.required_user_ids.is_empty();
    let prefixes = ["quorum.minDistinctTeams", "quorum.requiredOrgRoles", "quorum.requiredUserIds"];
    let further = (further_fields(state), folded_team).into_any();

    let fields = view! {
        <div class="policy-quorum">
            <Field name="quorum.minApprovals" label=t!(editor.approvals_label) error=form.error("quorum.minApprovals")>
                <NumberInput value=approvals />
            </Field>
            <div class="form">{teams} {visible_team}</div>
        </div>
        {state.fold(t!(editor.quorum_fold), has_values, &prefixes, further)}
    };
    step(t!(editor.quorum_title), fields)
}

fn new_team_field(form: FormHandle, value: String) -> AnyView {
    view! {
        <Field name="newTeams" label=t!(editor.new_team_label) hint=t!(editor.new_team_hint) error=form.error("newTeams")>
            <TextInput value autocomplete="off" />
        </Field>
    }
    .into_any()
}

fn further_fields(EditorState { form, stored, options, .. }: &EditorState) -> AnyView {
    let form = *form;
    let quorum = stored.quorum.clone();
    let options = options.clone();
    let teams = form.value("quorum.minDistinctTeams", &quorum.min_distinct_teams.to_string());
    view! {
        <Field name="quorum.minDistinctTeams" label=t!(editor.different_teams_label) hint=t!(editor.different_teams_hint) error=form.error("quorum.minDistinctTeams")>
            <NumberInput value=teams />
        </Field>
        <RosterField form name="quorum.requiredOrgRoles" legend=t!(editor.required_roles_label) kind=PickerKind::OrgRoles available=options.roles stored=quorum.required_org_roles />
        <RosterField form name="quorum.requiredUserIds" legend=t!(editor.required_people_label) kind=PickerKind::Members available=options.members unlisted=options.unlisted_members stored=quorum.required_user_ids />
    }
    .into_any()
}
