//! The editor's fields for a policy's stage, its cool-off, and the environments that come first.

use governance::policy::PolicyBody;
use leptos::prelude::*;
use words::view;

use crate::form::FormHandle;
use crate::kit::{Field, FormRow, NumberInput, TextInput};

#[component]
pub(super) fn TimingFields(form: FormHandle, stored: PolicyBody) -> impl IntoView {
    let number = |name, value: Option<i64>| form.value(name, &value.map(|value| value.to_string()).unwrap_or_default());
    let (stage, cool_off) = (number("stage", stored.stage), number("waitMinutes", stored.wait_minutes));
    let (environments, soak) = stored.require_success_in.map(|rule| (rule.environments, rule.soak_minutes)).unzip();
    let environments = form.value("requireSuccessIn.environments", &environments.unwrap_or_default().join(", "));
    let soak = number("requireSuccessIn.soakMinutes", soak.flatten());
    view! {
        <div class="form">
            <FormRow>
                <Field name="stage" label=t!(timing.stage_label) hint=t!(timing.stage_hint) error=form.error("stage")>
                    <NumberInput value=stage />
                </Field>
                <Field name="waitMinutes" label=t!(timing.cool_off_label) hint=t!(timing.cool_off_hint) error=form.error("waitMinutes")>
                    <NumberInput value=cool_off />
                </Field>
            </FormRow>
            <FormRow>
                <Field
                    name="requireSuccessIn.environments"
                    label=t!(timing.promotion_label)
                    hint=t!(timing.promotion_hint)
                    error=form.error("requireSuccessIn.environments")
                >
                    <TextInput value=environments placeholder="staging" autocomplete="off" />
                </Field>
                <Field
                    name="requireSuccessIn.soakMinutes"
                    label=t!(timing.soak_label)
                    hint=t!(timing.soak_hint)
                    error=form.error("requireSuccessIn.soakMinutes")
                >
                    <NumberInput value=soak />
                </Field>
            </FormRow>
        </div>
    }
}
