//! The form to end a break-glass session early.

use governance::ids::MemberId;
use governance::wire::break_glass::SessionView;
use governance::wire::requests::RequestView;
use leptos::prelude::*;
use words::view;

use crate::components::markdown;
use crate::components::requests::badges::headline;
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::form;
use crate::kit::{Button, Field, Form, TextArea, Variant};
use crate::server_functions::break_glass::RevokeSession;

/// Returns the number of the session's requests that are private to other people.
pub fn hidden_bypasses(session: &SessionView) -> u64 {
    session.bypasses.as_ref().map_or(0, |visible| session.bypassed.saturating_sub(visible.len() as u64))
}

/// A confirmation form that lists the consequences and asks for a reason.
#[component]
pub fn EndSessionForm(
    session: SessionView,
    /// Unclaimed requests that the session bypassed. Their approvals expire when it ends.
    expiring: Vec<RequestView>,
    me: MemberId,
    /// The button or link that cancels the form.
    cancel: AnyView,
) -> impl IntoView {
    let form = form::state_for::<RevokeSession>();
    let confirm = match session.holder.id == me.0 {
        true => t!(break_glass_session.end_own_confirm).to_owned(),
        false => t!(break_glass_session.end_confirm, name = reveal_hidden(&session.holder.name).0),
    };
    let consequences = if expiring.is_empty() {
        view! { <p class="text-muted">{t!(break_glass_session.running_continue)}</p> }.into_any()
    } else {
        let text = t!(break_glass_session.approvals_end, count = expiring.len());
        let items = expiring.into_iter().map(|request| {
            let text = format!("#{} {}", request.number, headline(&request));
            view! { <li><a class="link" href=format!("/approvals/{}", request.id)>{text}</a></li> }
        });
        view! { <p>{text}</p> <ul class="list-disc ps-5">{items.collect_view()}</ul> <p class="text-muted">{t!(break_glass_session.running_continue)}</p> }
            .into_any()
    };
    view! {
        <p class="text-muted">{t!(break_glass_session.end_text)}</p>
        {(hidden_bypasses(&session) > 0).then(|| view! { <p>{t!(break_glass_session.private_approvals_end)}</p> })}
        {consequences}
        <Form action={form::action::<RevokeSession>()}>
            <input type="hidden" name="session" value=session.id.to_string() />
            <input type="hidden" name="confirmed" value="true" />
            <Field name="reason" id="revoke-reason" label=t!(break_glass_session.end_reason_label) hint=t!(break_glass_session.end_reason_hint, markdown_hint = markdown::SYNTAX_HINT) error=form.error("reason")>
                <TextArea rows=2 value=form.value("reason", "") />
            </Field>
            <div class="dialog-footer">
                {cancel}
                <Button variant=Variant::Danger>{confirm}</Button>
            </div>
        </Form>
    }
}
