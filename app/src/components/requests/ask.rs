//! Lets the requester ask one chosen approver.

use governance::ids::RequestId;
use governance::wire::Ref;
use leptos::prelude::*;
use words::view;

use super::hidden_chars::reveal_hidden;
use crate::form;
use crate::kit::{Button, Choice, Disclosure, Field, Form, Select};
use crate::server_functions::requests::AskApprover;

/// Renders nothing if there is no one to ask.
#[component]
pub fn AskForm(request: RequestId, approvers: Vec<Ref>) -> impl IntoView {
    let form = form::state_for::<AskApprover>();
    let (open, selected) = (form.refused.is_some(), form.value("approver", ""));
    let choice = |member: Ref| Choice::new(member.id.to_string(), reveal_hidden(&member.name).0);
    let choices: Vec<Choice> = approvers.into_iter().map(choice).collect();
    (!choices.is_empty()).then(|| {
        view! {
            <Disclosure summary=t!(release.ask_title) open>
                <Form action={form::action::<AskApprover>()}>
                    <input type="hidden" name="request" value=request.to_string() />
                    <Field name="approver" label=t!(release.ask_label) hint=t!(release.ask_hint)>
                        <Select choices selected />
                    </Field>
                    <div class="actions"><Button>{t!(release.ask_button)}</Button></div>
                </Form>
            </Disclosure>
        }
    })
}
