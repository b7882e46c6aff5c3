//! Lists the validation errors that prevent saving a policy.

use governance::FieldErrors;
use leptos::prelude::*;
use words::view;

use super::{editor_field_label, message_with_labels};
use crate::form::form_state::field_message;

/// Lists each invalid field with a link to it. Renders nothing if all fields are valid.
#[component]
pub(super) fn DraftProblems(problems: FieldErrors) -> impl IntoView {
    (!problems.is_empty()).then(|| {
        let lines: Vec<_> = problems
            .0
            .into_iter()
            .map(|problem| {
                let (href, label) = (format!("#{}", problem.field), editor_field_label(&problem.field).to_owned());
                let message = field_message(&problem.field, &message_with_labels(&problem.message));
                view! { <li><a class="link" href=href>{label}</a>": "{message}</li> }
            })
            .collect();
        view! {
            <div class="grid gap-1 text-sm">
                <p class="font-medium">{t!(preview.needed_to_save)}</p>
                <ul class="grid gap-0.5 text-muted">{lines}</ul>
            </div>
        }
    })
}
