//! The editor's last step: where to bind the policy, and the reason for the change.

use governance::{Place, Scope};
use leptos::prelude::*;
use words::view;

use super::super::binding_changes::ChangeReasonField;
use super::step::{EditorState, for_scopes, step};
use crate::kit::{Chip, Choice, ChoiceLayout, Field, RadioGroup, Select};
use crate::server_functions::policies::binding::{BIND_IN_TEST_MODE, BIND_LATER, NO_PLACE, place_field, place_value};

/// `bound_to` names the resources that an existing policy is bound to.
pub(super) fn bind_step(state: &EditorState, bound_to: Vec<String>) -> AnyView {
    let place = if bound_to.is_empty() {
        let places = Scope::ALL.map(|scope| for_scopes(&[scope], first_place(state, scope)));
        view! { <div class="form-row">{places} {state.is_new.then(|| binding_choice(state))}</div> }.into_any()
    } else {
        further_place(state, bound_to)
    };

    let typed = state.form.value("reason", "");
    let error = state.form.error("reason");
    let asks_for_reason =
        !state.is_new || state.options.protects_policy_changes || error.is_some() || !typed.is_empty();
    let reason = asks_for_reason
        .then(|| view! { <ChangeReasonField id="reason" label=t!(editor.reason_label) submitted_value=typed error /> });
    step(t!(editor.save_title), (place, reason))
}

fn first_place(state: &EditorState, scope: Scope) -> AnyView {
    let (prompt, no_places) = match scope {
        Scope::Organization if state.is_new => {
            return fixed_place(scope, place_value(Place::Organization), t!(editor.place_organization));
        }
        Scope::Organization => ("", ""),
        Scope::Project => (t!(editor.choose_project), t!(editor.no_projects)),
        Scope::Cluster => (t!(editor.choose_cluster), t!(editor.no_clusters)),
        Scope::Environment => (t!(editor.choose_environment), t!(editor.no_environments)),
    };
    if !state.options.places.contains_key(&scope) {
        return fixed_place(scope, NO_PLACE.to_owned(), no_places);
    }
    let first = if state.is_new { Choice::new("", prompt) } else { Choice::new(NO_PLACE, t!(editor.place_none)) };
    place_select(state, scope, t!(editor.place_label), first)
}

fn further_place(state: &EditorState, bound_to: Vec<String>) -> AnyView {
    let select = Scope::ALL.into_iter().find(|scope| scope.into_str() == state.stored.scope).map(|scope| {
        if state.options.places.contains_key(&scope) {
            place_select(state, scope, t!(editor.further_place_label), Choice::new(NO_PLACE, t!(editor.place_no_other)))
        } else {
            view! { <input type="hidden" name=place_field(scope) value=NO_PLACE /> }.into_any()
        }
    });
    view! {
        <div class="form-row">
            <div class="field">
                <p class="field-label">{t!(policies.bound_to_column)}</p>
                <div class="chips">{bound_to.into_iter().map(|name| view! { <Chip>{name}</Chip> }).collect_view()}</div>
            </div>
            {select}
        </div>
    }
    .into_any()
}

fn place_select(state: &EditorState, scope: Scope, label: &'static str, first: Choice) -> AnyView {
    let name = place_field(scope);
    let selected = state.form.value(name, &first.value);
    let mut choices = vec![first];
    choices.extend(state.options.places.get(&scope).cloned().unwrap_or_default());
    view! { <Field name label error=state.form.error(name)><Select choices selected /></Field> }.into_any()
}

fn fixed_place(scope: Scope, value: String, text: &'static str) -> AnyView {
    view! {
        <div class="field">
            <p class="field-label">{t!(editor.place_label)}</p>
            <p class="policy-fixed">{text}</p>
            <input type="hidden" name=place_field(scope) value=value />
        </div>
    }
    .into_any()
}

fn binding_choice(state: &EditorState) -> AnyView {
    let choices = vec![
        Choice::new("", t!(editor.bind_now)),
        Choice::new(BIND_IN_TEST_MODE, t!(editor.bind_in_test_mode)),
        Choice::new(BIND_LATER, t!(editor.bind_later)),
    ];
    let selected = state.form.value("binding", "");
    view! {
        <RadioGroup name="binding" legend=t!(editor.binding_label) layout=ChoiceLayout::Inline choices selected hint=t!(editor.test_mode_hint) />
    }
    .into_any()
}
