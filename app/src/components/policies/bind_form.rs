//! The form to bind a policy to a resource, used on both the policy's and the resource's page.

use governance::Scope;
use governance::policy::Mode;
use leptos::prelude::*;
use words::view;

use super::LockoutConfirmation;
use super::binding_changes::ChangeReasonField;
use super::scope::scope_title;
use crate::components::picker::{PickerKind, ResourceField};
use crate::form::{self, FormHandle, FormState, IdempotencyKeyInput};
use crate::kit::{Button, Choice, ChoiceLayout, ErrorSummary, Field, Form, FormFooter, Glyph, RadioGroup, Select};
use crate::server_functions::bindings::bind::Bind;

/// What the user picks in a [`BindForm`]: the resource or the policy.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BindFormChoice {
    /// The policy is fixed, and the user chooses resources by name. At the organization level, there is nothing to choose.
    Resource { policy: String, choices: Vec<Choice> },
    /// The resource is fixed, and the user chooses a policy. `resource` is an id, and is unused for the organization.
    Policy { resource: String, choices: Vec<Choice> },
}

#[component]
pub fn BindForm(
    /// The policy's scope.
    level: Scope,
    to_choose: BindFormChoice,
    /// The page to return to after submitting.
    next: String,
) -> impl IntoView {
    let form = form::state_for::<Bind>();
    let labels = [
        ("policy", t!(bindings.policy_label)),
        ("resources", scope_title(level)),
        ("reason", t!(bindings.reason_label)),
        ("mode", t!(bindings.mode_label)),
    ];
    let policy_field = |choices: Vec<Choice>| {
        let selected = form.value("policy", "");
        view! {
            <Field name="policy" label=t!(bindings.policy_label) error=form.error("policy") required=true>
                <Select choices selected blank=t!(bindings.choose_policy) />
            </Field>
        }
        .into_any()
    };
    let hidden = |name: &'static str, value: String| view! { <input type="hidden" name=name value=value /> }.into_any();
    let (fixed_field, chosen) = match (to_choose, level) {
        (BindFormChoice::Resource { policy, .. }, Scope::Organization) => {
            (hidden("policy", policy), hidden("organization", "true".to_owned()))
        }
        (BindFormChoice::Resource { policy, choices }, _) => {
            let (kind, legend) = match level {
                Scope::Project => (PickerKind::Projects, t!(settings.projects)),
                Scope::Cluster => (PickerKind::Clusters, t!(settings.clusters)),
                _ => (PickerKind::EnvironmentPaths, t!(resources.environments)),
            };
            let (form, selected) = (FormHandle::new(form.clone()), form.values("resources", &[]));
            (
                hidden("policy", policy),
                view! { <ResourceField form name="resources" legend kind choices selected /> }.into_any(),
            )
        }
        (BindFormChoice::Policy { choices, .. }, Scope::Organization) => {
            (hidden("organization", "true".to_owned()), policy_field(choices))
        }
        (BindFormChoice::Policy { resource, choices }, _) => {
            (hidden(level.into_str(), resource), policy_field(choices))
        }
    };
    view! {
        <Form action={form::action::<Bind>()}>
            <ErrorSummary errors=form.problems(&labels) title=t!(bindings.bind_failed) />
            {fixed_field}
            <input type="hidden" name="level" value=level.into_str() />
            <input type="hidden" name="next" value=next />
            <IdempotencyKeyInput />
            {chosen}
            <BindingFields form=form.clone() />
            <FormFooter>
                <Button icon=Glyph::Link>{t!(bindings.bind)}</Button>
            </FormFooter>
        </Form>
    }
}

/// The mode, the reason and the lockout confirmation, which end every form that binds a policy.
#[component]
pub fn BindingFields(form: FormState) -> impl IntoView {
    let choices = vec![
        Choice::new(Mode::Enforce.into_str(), t!(bindings.enforce)).hint(t!(bindings.enforce_hint)),
        Choice::new(Mode::Observe.into_str(), t!(bindings.test_mode)).hint(t!(bindings.test_mode_hint)),
    ];
    view! {
        <RadioGroup
            name="mode"
            legend=t!(bindings.mode_label)
            layout=ChoiceLayout::Cards
            choices
            selected=form.value("mode", Mode::Enforce.into_str())
            error=form.error("mode")
        />
        <ChangeReasonField id="reason" submitted_value=form.value("reason", "") error=form.error("reason") />
        <LockoutConfirmation form />
    }
}
