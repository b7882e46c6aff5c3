//! Shows whether the current edit makes the policy weaker or stronger.

use governance::wire::comparisons::ComparisonView;
use leptos::prelude::*;

use crate::components::comparison::StrengthComparison;
use crate::form;
use crate::kit::FormAnswer;
use crate::server_functions::policies::compare::ComparePolicy;

/// Waits longer than the preview does, because the server compares the versions for every resource and binding.
const DEBOUNCE_DELAY_MS: u32 = 500;

/// Compares the form with the current version whenever a field changes. Without JavaScript, shows the comparison from
/// the last preview.
#[component]
pub(super) fn LiveComparison(
    /// The form's element id.
    form: &'static str,
    /// The comparison at the time of rendering, if the form was valid.
    initial: Option<ComparisonView>,
) -> impl IntoView {
    view! {
        <FormAnswer form action={form::action::<ComparePolicy>()} pause=DEBOUNCE_DELAY_MS>
            <div aria-live="polite">{initial.map(|comparison| view! { <StrengthComparison comparison /> })}</div>
        </FormAnswer>
    }
}
