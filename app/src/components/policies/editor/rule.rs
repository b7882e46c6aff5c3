//! The editor's main card, which states a policy as one sentence: the actions, the target and the required approvals.

use governance::policy::PolicyBody;
use leptos::prelude::*;
use words::view;

use super::NewPolicyDefaults;
use super::choices::{PolicyEditorOptions, action_choices, protected_choices, protected_value};
use super::form_state::FormHandle;
use super::place::place_fields;
use super::teams::RequiredTeams;
use crate::components::studio::{APPROVALS_NOUN_ID, approvals_noun};
use crate::kit::{Card, CheckboxGroup, ChoiceLayout, ChoiceSearch, Field, NumberInput, Select};

/// The policy as a sentence made of form fields. A policy without bindings can choose a target to bind to.
#[component]
pub(super) fn RuleCard(
    form: FormHandle,
    stored: PolicyBody,
    options: PolicyEditorOptions,
    /// `Some` when creating a policy.
    #[prop(optional_no_strip)]
    defaults: Option<NewPolicyDefaults>,
    /// The names of the resources that an existing policy is bound to.
    bound: Vec<String>,
) -> impl IntoView {
    let protects = form.value("protects", &protected_value(&stored));
    let min_approvals = form.value("quorum.minApprovals", &stored.quorum.min_approvals.to_string());
    let is_new = defaults.is_some();
    let NewPolicyDefaults { applies_to, new_teams, can_create_teams: creates_teams } = defaults.unwrap_or_default();
    let place = place_fields(form, &stored, &options, &applies_to, &bound);
    let new_teams = (is_new && creates_teams).then_some(new_teams);
    let new_team_hint = new_teams
        .is_some()
        .then(|| view! { <p class="field-hint policy-new-team-hint">{t!(editor.new_team_hint)}</p> });
    let any_team = if options.has_restrictions && stored.approvers.is_none() {
        t!(editor.project_team)
    } else {
        t!(editor.any_team)
    };
    let noun = approvals_noun(&min_approvals);
    let choices = protected_choices(&protects, &options.actions);
    let action_options = action_choices(&options.actions);
    view! {
        <Card title=t!(editor.rule_title)>
            <div class="form">
                <div class="policy-sentence">
                    <Field name="protects" label=t!(editor.protects_label)>
                        <Select choices selected=protects />
                    </Field>
                    {place.in_sentence}
                    // CSS chooses the word that fits the actions.
                    <div class="policy-part">
                        <span class="policy-need">{t!(editor.rule_need)}</span>
                        <span class="policy-needs">{t!(editor.rule_needs)}</span>
                        <Field name="quorum.minApprovals" label=t!(editor.approvals_label) error=form.error("quorum.minApprovals")>
                            <NumberInput value=min_approvals />
                        </Field>
                        <span id=APPROVALS_NOUN_ID>{noun}</span>
                    </div>
                    <RequiredTeams form any_team available=options.teams.to_vec() stored=stored.quorum.required_team_ids new_teams />
                </div>
                {place.below}
                {new_team_hint}
                <div class="policy-chosen">
                    <ChoiceSearch label=t!(editor.search_actions) count=action_options.len()>
                        <CheckboxGroup
                            name="actions[]"
                            legend=t!(editor.actions_label)
                            layout=ChoiceLayout::Columns
                            choices=action_options
                            selected=form.values("actions", &stored.actions)
                            error=form.error("actions")
                        />
                    </ChoiceSearch>
                    <p class="field-hint"><a class="link" href="/settings/actions">{t!(editor.protect_something_else)}</a></p>
                </div>
            </div>
        </Card>
    }
}
