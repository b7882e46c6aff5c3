//! The form to reject a request with a reason, or to request changes instead.

use leptos::prelude::*;
use words::view;

use super::review::submitted_text;
use crate::components::markdown;
use crate::form::FormState;
use crate::kit::{Button, Dialog, Field, TextArea, Variant};

pub const REJECT_DIALOG_ID: &str = "reject";

/// The request or requests to reject.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RejectionSubject {
    /// The request with this number. The reviewer can request changes instead.
    One(u64),
    /// The number of requests that are rejected at once.
    Many(usize),
}

impl RejectionSubject {
    /// Returns a title such as "Reject #48" or "Reject all 3 requests".
    fn title(self) -> String {
        match self {
            Self::One(number) => t!(decision.reject_title, number),
            Self::Many(count) => t!(decision.reject_all_title, count),
        }
    }
}

/// Returns whether the form was submitted to reject or to request changes, and was refused.
pub fn is_rejecting(form: &FormState) -> bool {
    form.refused.is_some() && matches!(form.value("verdict", "").as_str(), "reject" | "changes")
}

/// Asks for the rejection reason. The dialog is inside the review form, so a comment that was already typed is
/// submitted too.
#[component]
pub fn RejectDialog(subject: RejectionSubject) -> impl IntoView {
    let cancel =
        view! { <Button closes=REJECT_DIALOG_ID variant=Variant::Ghost>{t!(decision.cancel)}</Button> }.into_any();
    view! {
        <Dialog id=REJECT_DIALOG_ID title=format!("{}?", subject.title())>
            <div class="form">{reject_fields(subject, &FormState::default(), cancel)}</div>
        </Dialog>
    }
}

/// Shows the rejection fields inline after a failed submission, because a dialog can't open by itself without
/// JavaScript.
#[component]
pub fn InlineRejectFields(subject: RejectionSubject, form: FormState) -> impl IntoView {
    // "Cancel" submits the form, to return to the review with the typed text preserved.
    let cancel =
        view! { <Button name="verdict" value="back" variant=Variant::Ghost>{t!(decision.cancel)}</Button> }.into_any();
    view! {
        <p class="font-medium">{format!("{}?", subject.title())}</p>
        {reject_fields(subject, &form, cancel)}
    }
}

fn reject_fields(subject: RejectionSubject, form: &FormState, cancel: AnyView) -> AnyView {
    let (explanation, changes) = match subject {
        RejectionSubject::One(_) => (
            t!(decision.reject_text),
            Some(view! { <Button guarded=true name="verdict" value="changes">{t!(decision.request_changes)}</Button> }),
        ),
        RejectionSubject::Many(_) => (t!(decision.reject_all_text), None),
    };
    let (typed, error) = (submitted_text(form), form.error("reason").or_else(|| form.error("comment")));
    view! {
        <div class="form">
            <p class="text-muted">{explanation}</p>
            <Field name="reason" label=t!(decision.reason_label) hint=t!(decision.reason_hint, syntax = markdown::SYNTAX_HINT) error>
                <TextArea placeholder=t!(decision.reason_placeholder) rows=3 value=typed />
            </Field>
            <div class="dialog-footer">
                {cancel}
                {changes}
                <Button variant=Variant::Danger name="verdict" value="reject">{subject.title()}</Button>
            </div>
        </div>
    }
    .into_any()
}
