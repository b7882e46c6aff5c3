//! Erasing the personal data of a member who left.

use governance::wire::directory::MemberView;
use leptos::prelude::*;
use words::view;

use crate::form::{self, FormHandle};
use crate::kit::{Button, Card, Checkbox, ErrorSummary, Field, Form, Glyph, TextInput, Variant};
use crate::server_functions::members::EraseMember;

/// The erasure form, for owners. Erasure can't be undone, so the user must type the member's name.
#[component]
pub fn EraseCard(member: MemberView) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<EraseMember>());
    let labels = [("memberName", t!(members.erase_name)), ("reason", t!(members.erase_reason))];
    view! {
        <Card title=t!(members.erase)>
            <p class="mb-5 text-muted">
                {t!(members.erase_text)}
            </p>
            <Form action={form::action::<EraseMember>()}>
                <ErrorSummary title=t!(members.not_erased) errors=form.problems(&labels) />
                <input type="hidden" name="id" value=member.id.to_string() />
                <Field
                    name="memberName"
                    label=t!(members.erase_name)
                    hint=t!(members.erase_name_hint, name = member.name)
                    required=true
                    error=form.error("memberName")
                >
                    <TextInput value=form.value("memberName", "") autocomplete="off" />
                </Field>
                <Field
                    name="reason"
                    label=t!(members.erase_reason)
                    hint=t!(members.erase_reason_hint)
                    required=true
                    error=form.error("reason")
                >
                    <TextInput value=form.value("reason", "") autocomplete="off" />
                </Field>
                <Checkbox
                    name="texts"
                    label=t!(members.erase_comments)
                    checked=form.is_selected("texts", "true", false)
                />
                <div class="actions">
                    <Button variant=Variant::Danger icon=Glyph::Trash2>{t!(members.erase)}</Button>
                </div>
            </Form>
        </Card>
    }
}
