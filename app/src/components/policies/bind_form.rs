//! The form to bind a policy to a resource, used on both the policy's and the resource's page.

use governance::Scope;
use governance::policy::Mode;
use leptos::prelude::*;
use words::view;

use super::LockoutConfirmation;
use super::binding_changes::ChangeReasonField;
use super::scope::scope_title;
use crate::form::{self, IdempotencyKeyInput};
use crate::kit::{Button, Choice, ChoiceLayout, ErrorSummary, Field, Form, FormFooter, Glyph, RadioGroup, Select};
use crate::server_functions::bindings::bind::Bind;

/// What the user picks in a [`BindForm`]: the resource or the policy.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BindFormChoice {
    /// The policy is fixed, and the user chooses a resource. At the organization level, there is nothing to choose.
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
        (level.word(), scope_title(level)),
        ("reason", t!(bindings.reason_label)),
        ("mode", t!(bindings.mode_label)),
    ];
    let field = |name: &'static str, label: &'static str, choices: Vec<Choice>| {
        let chosen = form.value(name, "");
        let blank = if name == Scope::Environment.word() {
            t!(bindings.choose_environment).to_owned()
        } else {
            t!(bindings.choose, kind = label.to_lowercase())
        };
        view! {
            <Field name label error=form.error(name) required=true>
                <Select choices selected=chosen blank />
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
            (hidden("policy", policy), field(level.word(), scope_title(level), choices))
        }
        (BindFormChoice::Policy { choices, .. }, Scope::Organization) => {
            (hidden("organization", "true".to_owned()), field("policy", t!(bindings.policy_label), choices))
        }
        (BindFormChoice::Policy { resource, choices }, _) => {
            (hidden(level.word(), resource), field("policy", t!(bindings.policy_label), choices))
        }
    };
    let modes = vec![
        Choice::new(Mode::Enforce.word(), t!(bindings.enforce)).hint(t!(bindings.enforce_hint)),
        Choice::new(Mode::Observe.word(), t!(bindings.test_mode)).hint(t!(bindings.test_mode_hint)),
    ];
    view! {
        <Form action={form::action::<Bind>()}>
            <ErrorSummary errors=form.problems(&labels) title=t!(bindings.bind_failed) />
            {fixed_field}
            <input type="hidden" name="level" value=level.word() />
            <input type="hidden" name="next" value=next />
            <IdempotencyKeyInput />
            {chosen}
            <RadioGroup
                name="mode"
                legend=t!(bindings.mode_label)
                layout=ChoiceLayout::Cards
                choices=modes
                selected=form.value("mode", Mode::Enforce.word())
                error=form.error("mode")
            />
            <ChangeReasonField id="reason" submitted_value=form.value("reason", "") error=form.error("reason") />
            <LockoutConfirmation form=form.clone() />
            <FormFooter>
                <Button icon=Glyph::Link>{t!(bindings.bind)}</Button>
            </FormFooter>
        </Form>
    }
}
