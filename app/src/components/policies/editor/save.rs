//! The editor's last step: whether and where to bind the policy, and the reason for the change.

use leptos::prelude::*;
use words::view;

use super::super::binding_changes::ChangeReasonField;
use super::form_state::FormHandle;
use crate::kit::{Card, Choice, Disclosure, Field, RadioGroup, Select};
use crate::server_functions::policies::form::{BIND_IN_TEST_MODE, BIND_LATER};

#[component]
pub(super) fn SaveCard(
    form: FormHandle,
    is_new: bool,
    /// The resources that a bound policy can also be bound to.
    further_targets: Vec<Choice>,
) -> impl IntoView {
    let typed = form.value("reason", "");
    let error = form.error("reason");
    let open = !typed.is_empty() || error.is_some();
    let reason = view! { <ChangeReasonField id="reason" label=t!(editor.reason_label) submitted_value=typed error /> };
    let fields = if is_new {
        // A reason is only needed if the change requires approval, which is rare for a new policy.
        view! { {binding_choice(form)} <Disclosure summary=t!(editor.note_title) open>{reason}</Disclosure> }.into_any()
    } else {
        let binding = (!further_targets.is_empty()).then(|| further_binding(form, further_targets));
        view! { {binding} {reason} }.into_any()
    };
    view! { <Card title=t!(editor.save_title)><div class="form">{fields}</div></Card> }
}

fn binding_choice(form: FormHandle) -> impl IntoView {
    let choices = vec![
        Choice::new("", t!(editor.bind_now)).hint(t!(editor.bind_now_hint)),
        Choice::new(BIND_IN_TEST_MODE, t!(editor.test_mode_label)).hint(t!(editor.test_mode_hint)),
        Choice::new(BIND_LATER, t!(editor.bind_later)).hint(t!(editor.bind_later_hint)),
    ];
    view! { <RadioGroup name="binding" legend=t!(editor.binding_label) choices selected=form.value("binding", "") /> }
}

fn further_binding(form: FormHandle, choices: Vec<Choice>) -> impl IntoView {
    view! {
        <Field name="appliesTo" label=t!(editor.further_place_label)>
            <Select choices selected=form.value("appliesTo", "") blank=t!(editor.place_no_other) />
        </Field>
    }
}
