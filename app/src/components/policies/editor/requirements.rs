//! The editor's fields for what a request must state.

use governance::policy::draft::ConditionsBody;
use leptos::prelude::*;
use words::view;

use crate::form::FormHandle;
use crate::kit::{Checkbox, Choice, Field, FormRow, Select, TextInput};

#[component]
pub(super) fn RequirementFields(form: FormHandle, stored: ConditionsBody) -> impl IntoView {
    let triggers = vec![
        Choice::new("block", t!(editor.unknown_starter_block)),
        Choice::new("block-unproved", t!(editor.unknown_starter_block_unproved)),
        Choice::new("allow", t!(editor.unknown_starter_allow)),
    ];
    let trigger = form.value("conditions.unknownTrigger", stored.unknown_trigger.as_deref().unwrap_or_default());
    let (prefixes, link) = stored.require_ticket.map(|rule| (rule.prefixes.join(", "), rule.link)).unzip();
    let prefixes = form.value("conditions.requireTicket.prefixes", &prefixes.unwrap_or_default());
    let link = form.value("conditions.requireTicket.link", &link.flatten().unwrap_or_default());
    view! {
        <div class="form">
            <Checkbox
                name="conditions.requireReason"
                label=t!(editor.require_reason_label)
                hint=t!(editor.require_reason_hint)
                checked=form.is_selected("conditions.requireReason", "true", stored.require_reason)
            />
            <FormRow>
                <Field
                    name="conditions.requireTicket.prefixes"
                    label=t!(timing.ticket_prefixes_label)
                    hint=t!(timing.ticket_prefixes_hint)
                    error=form.error("conditions.requireTicket.prefixes")
                >
                    <TextInput value=prefixes placeholder="CHG-, OPS-" autocomplete="off" />
                </Field>
                <Field
                    name="conditions.requireTicket.link"
                    label=t!(timing.ticket_link_label)
                    hint=t!(timing.ticket_link_hint, placeholder = "{ticket}")
                    error=form.error("conditions.requireTicket.link")
                >
                    <TextInput value=link placeholder="https://tracker.example.com/{ticket}" autocomplete="off" />
                </Field>
            </FormRow>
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
