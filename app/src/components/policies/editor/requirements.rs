//! The editor's fields for what a request must state.

use governance::policy::draft::ConditionsBody;
use leptos::prelude::*;
use words::view;

use super::form_state::FormHandle;
use crate::kit::{Checkbox, Choice, Field, Select};

#[component]
pub(super) fn RequirementFields(form: FormHandle, stored: ConditionsBody) -> impl IntoView {
    let triggers = vec![
        Choice::new("block", t!(editor.unknown_starter_block)),
        Choice::new("block-unproved", t!(editor.unknown_starter_block_unproved)),
        Choice::new("allow", t!(editor.unknown_starter_allow)),
    ];
    let trigger = form.value("conditions.unknownTrigger", stored.unknown_trigger.as_deref().unwrap_or_default());
    view! {
        <div class="form">
            <Checkbox
                name="conditions.requireReason"
                label=t!(editor.require_reason_label)
                hint=t!(editor.require_reason_hint)
                checked=form.is_selected("conditions.requireReason", "true", stored.require_reason)
            />
            <Field
                name="conditions.unknownTrigger"
                label=t!(editor.unknown_starter_label)
                hint=t!(editor.unknown_starter_hint)
                error=form.error("conditions.unknownTrigger")
            >
                <Select choices=triggers selected=trigger blank=t!(editor.unknown_starter_default) />
            </Field>
        </div>
    }
}
