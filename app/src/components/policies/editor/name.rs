//! The editor's first step: the policy's name, description and scope.

use governance::Scope;
use leptos::prelude::*;
use words::view;

use super::super::scope::scope_title;
use super::step::{EditorState, step};
use crate::kit::{Choice, ChoiceLayout, Field, FormRow, RadioGroup, TextArea, TextInput};

pub(super) fn name_step(EditorState { form, stored, .. }: &EditorState, is_bound: bool) -> AnyView {
    let form = *form;
    let name = form.value("name", &stored.name);
    let description = form.value("description", &stored.description);
    let scope = if is_bound {
        fixed_scope(stored.scope.clone())
    } else {
        scope_choice(form.value("scope", &stored.scope), form.error("scope"))
    };
    let fields = view! {
        <FormRow>
            <Field name="name" label=t!(editor.name_label) required=true error=form.error("name")>
                <TextInput value=name />
            </Field>
            <Field name="description" label=t!(editor.description_label) error=form.error("description")>
                <TextArea rows=1 value=description placeholder=t!(editor.description_hint) />
            </Field>
        </FormRow>
        {scope}
    };
    step(t!(editor.name_title), fields)
}

fn fixed_scope(scope: String) -> AnyView {
    let text = t!(editor.scope_fixed, scope);
    view! {
        <p class="field-hint">{text}</p>
        <input type="hidden" name="scope" value=scope />
    }
    .into_any()
}

fn scope_choice(selected: String, error: Option<String>) -> AnyView {
    let choices = Scope::ALL.map(|scope| Choice::new(scope.into_str(), scope_title(scope))).to_vec();
    view! { <RadioGroup name="scope" legend=t!(editor.scope_label) layout=ChoiceLayout::Inline choices selected error /> }
        .into_any()
}
