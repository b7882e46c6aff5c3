//! Lets the requester ask one chosen approver.

use governance::ids::RequestId;
use governance::wire::Ref;
use leptos::prelude::*;
use words::view;

use super::hidden_chars::reveal_hidden;
use crate::components::picker::MAX_LISTED_MEMBERS;
use crate::form;
use crate::kit::{Button, Choice, Disclosure, Field, Form, Select, TextInput};
use crate::server_functions::requests::AskApprover;

/// Renders nothing if there is no one to ask.
#[component]
pub fn AskForm(request: RequestId, approvers: Vec<Ref>) -> impl IntoView {
    let form = form::state_for::<AskApprover>();
    let (open, selected) = (form.refused.is_some(), form.value("approver", ""));
    let error = form.error("approver");
    let choice = |member: Ref| Choice::new(member.id.to_string(), reveal_hidden(&member.name).0);
    (!approvers.is_empty()).then(|| {
        let is_listed = approvers.len() <= MAX_LISTED_MEMBERS;
        let label = if is_listed { t!(release.ask_label) } else { t!(release.ask_typed_label) };
        let control = move || match is_listed {
            true => view! { <Select choices={approvers.into_iter().map(choice).collect()} selected /> }.into_any(),
            false => view! { <TextInput value=selected autocomplete="off" /> }.into_any(),
        };
        view! {
            <Disclosure summary=t!(release.ask_title) open>
                <Form action={form::action::<AskApprover>()}>
                    <input type="hidden" name="request" value=request.to_string() />
                    <Field name="approver" label hint=t!(release.ask_hint) error>
                        {control()}
                    </Field>
                    <div class="actions"><Button>{t!(release.ask_button)}</Button></div>
                </Form>
            </Disclosure>
        }
    })
}
