//! Time zone suggestions for text fields.

use governance::timing::zone::Tz;
use leptos::prelude::*;

use super::datalist::{Suggestion, datalist};

/// Renders a `<datalist>` of all time zones, for a text field whose `list` attribute is `id`.
#[component]
pub fn ZoneList(id: &'static str) -> impl IntoView {
    datalist(id, Tz::all().map(|zone| Suggestion { text: zone.name(), ..Suggestion::default() }))
}
