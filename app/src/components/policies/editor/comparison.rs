//! Shows whether the current edit makes the policy weaker or stronger.

use governance::wire::comparisons::ComparisonView;
use leptos::prelude::*;

use crate::components::comparison::Strength;
use crate::form;
use crate::kit::FormAnswer;
use crate::server_functions::policies::compare::ComparePolicy;

/// Longer than the preview's delay, because the server compares the versions for every resource and binding.
const PAUSE: u32 = 500;

/// Compares the form with the current version whenever a field changes. Without JavaScript, shows the comparison from
/// the last preview.
#[component]
pub(super) fn Comparison(
    /// The form's element id.
    form: &'static str,
    /// The comparison at the time of rendering, if the form was valid.
    first: Option<ComparisonView>,
) -> impl IntoView {
    view! {
        <FormAnswer form action={form::action::<ComparePolicy>()} pause=PAUSE>
            <div aria-live="polite">{first.map(|comparison| view! { <Strength comparison /> })}</div>
        </FormAnswer>
    }
}
