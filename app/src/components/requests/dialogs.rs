//! The dialog to cancel a request, and the comment form.

use governance::StateName;
use governance::wire::requests::RequestView;
use leptos::prelude::*;
use words::view;

use super::badges::headline;
use super::draft::DRAFT_FORM_ID;
use crate::components::markdown;
use crate::form::{self, FormState, IdempotencyKeyInput};
use crate::kit::{Button, Dialog, Field, Form, Glyph, TextArea, Variant};
use crate::server_functions::requests::{CancelRequest, CommentOnRequest};

pub const CANCEL_DIALOG_ID: &str = "cancel";

/// Asks for confirmation and an optional reason.
#[component]
pub fn CancelDialog(request: RequestView, form: FormState) -> impl IntoView {
    let consequence = match request.state {
        StateName::Approved => t!(request.cancel_approved_text),
        _ => t!(request.cancel_pending_text),
    };
    view! {
        <Dialog id=CANCEL_DIALOG_ID title=t!(request.cancel_title, number = request.number)>
            <p class="font-medium">{headline(&request)}</p>
            <p class="text-muted">{consequence}</p>
            <Form action={form::action::<CancelRequest>()}>
                <input type="hidden" name="request" value=request.id.to_string() />
                <Field name="comment" id="cancel-comment" label=t!(request.cancel_reason_label) hint=t!(request.cancel_reason_hint, markdown_hint = markdown::SYNTAX_HINT) error=form.error("comment")>
                    <TextArea rows=2 value=form.value("comment", "") />
                </Field>
                <div class="dialog-footer">
                    <Button closes=CANCEL_DIALOG_ID variant=Variant::Ghost>{t!(request.keep_request)}</Button>
                    <Button variant=Variant::Danger>{t!(request.cancel_confirm, number = request.number)}</Button>
                </div>
            </Form>
        </Dialog>
    }
}

/// The comment form for those who have no review form.
#[component]
pub fn CommentForm(
    request: RequestView,
    form: FormState,
    /// The comment from a review that came too late, prefilled so that the user can still post it.
    draft_comment: String,
) -> impl IntoView {
    let error = form.error("comment").or_else(|| form.message());
    view! {
        <Form action={form::action::<CommentOnRequest>()} id=DRAFT_FORM_ID attr:data-draft=request.id.to_string()>
            <input type="hidden" name="request" value=request.id.to_string() />
            <IdempotencyKeyInput />
            <Field name="comment" id="new-comment" label=t!(request.comment_label) hint=markdown::SYNTAX_HINT error>
                <TextArea rows=2 placeholder=t!(decision.comment_placeholder) value=form.value("comment", &draft_comment) />
            </Field>
            <div><Button icon=Glyph::MessageSquare>{t!(request.add_comment)}</Button></div>
        </Form>
    }
}
