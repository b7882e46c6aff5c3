//! The editor's first step: the policy's name, description and scope.

use governance::Scope;
use governance::policy::PolicyBody;
use leptos::prelude::*;
use words::view;

use super::super::scope::scope_title;
use super::form_state::FormHandle;
use crate::kit::{Card, Choice, ChoiceLayout, Disclosure, Field, RadioGroup, TextArea, TextInput};

#[component]
pub(super) fn NameCard(
    form: FormHandle,
    stored: PolicyBody,
    is_bound: bool,
    /// Whether the rule starts with a resource to bind to, which implies a scope.
    has_default_place: bool,
) -> impl IntoView {
    let name = form.value("name", &stored.name);
    let description = form.value("description", &stored.description);
    let scope = form.value("scope", if has_default_place { "" } else { &stored.scope });
    let scope = if is_bound { fixed_scope(scope) } else { scope_choice(scope, form.error("scope")) };
    view! {
        <Card title=t!(editor.name_title)>
            <div class="form">
                <Field name="name" label=t!(editor.name_label) required=true error=form.error("name")>
                    <TextInput value=name placeholder=t!(editor.name_placeholder) />
                </Field>
                <Field name="description" label=t!(editor.description_label) hint=t!(editor.description_hint) error=form.error("description")>
                    <TextArea rows=2 value=description />
                </Field>
                {scope}
            </div>
        </Card>
    }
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
    let choice = |scope: Scope| Choice::new(scope.word(), scope_title(scope)).hint(format!("{}.", scope.applies_to()));
    let mut choices = vec![Choice::new("", t!(editor.scope_automatic)).hint(t!(editor.scope_automatic_hint))];
    choices.extend(Scope::ALL.map(choice));
    let open = !selected.is_empty() || error.is_some();
    view! {
        <div class="policy-conditions policy-offered">
            <Disclosure summary=t!(editor.scope_label) open>
                <RadioGroup name="scope" legend=t!(editor.scope_label) layout=ChoiceLayout::Cards choices selected hint=t!(editor.scope_hint) error />
            </Disclosure>
        </div>
    }
    .into_any()
}
