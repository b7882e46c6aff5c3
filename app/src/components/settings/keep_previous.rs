//! The field for the grace period in which the previous secret stays valid after a rotation.

use leptos::prelude::*;

use crate::kit::{Choice, Field, Select};

/// A select for the `keepPreviousHours` field, which defaults to one day.
#[component]
pub fn KeepPreviousSecretField(
    label: &'static str,
    /// The element id, for pages that have this field more than once.
    #[prop(into, optional)]
    id: String,
) -> impl IntoView {
    let periods = [
        ("0", t!(settings.keep_not_at_all)),
        ("1", t!(settings.keep_one_hour)),
        ("24", t!(settings.keep_one_day)),
        ("72", t!(settings.keep_three_days)),
        ("168", t!(settings.keep_one_week)),
    ];
    let choices = periods.into_iter().map(|(hours, label)| Choice::new(hours, label)).collect();
    view! {
        <Field name="keepPreviousHours" id label>
            <Select choices selected="24" />
        </Field>
    }
}
