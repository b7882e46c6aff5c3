//! Rejecting, with a reason, and its milder alternative: requesting changes.

use leptos::prelude::*;
use words::view;

use super::review::{sent, typed};
use crate::components::markdown;
use crate::form::Filled;
use crate::kit::{Button, Dialog, Field, Glyph, TextArea, Tone, Variant};

/// The id of the dialog that asks for the reason.
pub const REJECT: &str = "reject";

/// What is rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rejected {
    /// The request with this number. Changes to it can be requested instead.
    One(u64),
    /// So many requests with one decision.
    Many(usize),
}

impl Rejected {
    /// "Reject #48", "Reject all 3 requests".
    fn title(self) -> String {
        match self {
            Self::One(number) => t!(decision.reject_title, number),
            Self::Many(count) => t!(decision.reject_all_title, count),
        }
    }
}

/// Whether a review form came back with a rejection or a request for changes.
pub fn is_rejecting(form: &Filled) -> bool {
    form.refused.is_some() && matches!(form.value("verdict", "").as_str(), "reject" | "changes")
}

/// The question before a rejection. It is a part of the review form, so that a comment that was typed there goes along.
#[component]
pub fn RejectDialog(rejected: Rejected) -> impl IntoView {
    let cancel = view! { <Button closes=REJECT variant=Variant::Ghost>{t!(decision.cancel)}</Button> }.into_any();
    view! {
        <Dialog id=REJECT title=format!("{}?", rejected.title())>
            <div class="form">{question(rejected, &Filled::default(), cancel)}</div>
        </Dialog>
    }
}

/// The same question in the page, where the form came back with an error: without a script, no dialog opens by itself.
#[component]
pub fn RejectQuestion(rejected: Rejected, form: Filled) -> impl IntoView {
    // It leads back to the review with all that was typed.
    let cancel =
        view! { <Button name="verdict" value="back" variant=Variant::Ghost>{t!(decision.cancel)}</Button> }.into_any();
    view! {
        <p class="font-medium">{format!("{}?", rejected.title())}</p>
        {question(rejected, &form, cancel)}
    }
}

fn question(rejected: Rejected, form: &Filled, cancel: AnyView) -> AnyView {
    let (says, changes) = match rejected {
        Rejected::One(_) => (
            t!(decision.reject_text),
            Some(view! { <Button guarded=true name="verdict" value="changes">{t!(decision.request_changes)}</Button> }),
        ),
        Rejected::Many(_) => (t!(decision.reject_all_text), None),
    };
    let (typed, error) = (typed(form), form.error("reason").or_else(|| form.error("comment")));
    view! {
        <div role="status"></div>
        {sent("reject", Glyph::CircleX, Tone::Danger, t!(decision.sending_rejection))}
        {sent("changes", Glyph::MessageSquare, Tone::Warn, t!(decision.sending_changes))}
        <div class="form" data-unsent="">
            <p class="text-muted">{says}</p>
            <Field name="reason" label=t!(decision.reason_label) required=true hint=markdown::HINT error>
                <TextArea rows=3 value=typed />
            </Field>
            <div class="dialog-footer">
                {cancel}
                {changes}
                <Button variant=Variant::Danger name="verdict" value="reject">{rejected.title()}</Button>
            </div>
        </div>
    }
    .into_any()
}
