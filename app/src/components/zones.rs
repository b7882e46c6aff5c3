//! Time zone suggestions for text fields.

use governance::zone::Tz;
use leptos::prelude::*;

/// Renders a `<datalist>` of all time zones, for a text field whose `list` attribute is `id`.
#[component]
pub fn ZoneList(id: &'static str) -> impl IntoView {
    let zones: Vec<_> = Tz::all().map(|zone| view! { <option value=zone.name()></option> }).collect();
    view! { <datalist id=id>{zones}</datalist> }
}
