//! The new request form's fields for the start, the artifact and the ticket.

use governance::timing::zone::Tz;
use leptos::prelude::*;
use words::view;

use crate::form::FormState;
use crate::kit::{Checkbox, Disclosure, Field, FormRow, TextInput};
use crate::server_functions::requests::OptionFields;

/// A control's ID is the name that errors have for it.
pub(super) fn options_section(values: OptionFields, form: &FormState, zone: Tz) -> AnyView {
    let errors = ["notBefore", "notAfter", "artifact", "ticket"].map(|field| form.error(field));
    let open = values != OptionFields::default() || errors.iter().any(Option::is_some);
    let [not_before_error, not_after_error, artifact_error, ticket_error] = errors;
    let OptionFields { next_window, not_before, not_after, artifact, ticket } = values;
    let zone_hint = t!(timing.not_before_hint, zone = zone.name());
    view! {
        <Disclosure summary=t!(timing.options_summary) open>
            <div class="form">
                <Checkbox name="options[nextWindow]" label=t!(timing.next_window_label) hint=t!(timing.next_window_hint) checked={next_window == "true"} />
                <FormRow>
                    <Field name="options[notBefore]" id="notBefore" label=t!(timing.not_before_label) hint=zone_hint error=not_before_error>
                        <TextInput kind="datetime-local" value=not_before />
                    </Field>
                    <Field name="options[notAfter]" id="notAfter" label=t!(timing.not_after_label) hint=t!(timing.not_after_hint) error=not_after_error>
                        <TextInput kind="datetime-local" value=not_after />
                    </Field>
                </FormRow>
                <FormRow>
                    <Field name="options[artifact]" id="artifact" label=t!(timing.artifact_label) hint=t!(timing.artifact_hint) error=artifact_error>
                        <TextInput value=artifact mono=true autocomplete="off" />
                    </Field>
                    <Field name="options[ticket]" id="ticket" label=t!(timing.ticket_label) hint=t!(timing.ticket_hint) error=ticket_error>
                        <TextInput value=ticket autocomplete="off" />
                    </Field>
                </FormRow>
            </div>
        </Disclosure>
    }
    .into_any()
}
