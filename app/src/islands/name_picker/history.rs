//! Saves a picker's names in `history.state`, because back navigation restores only server-rendered fields.

use leptos::prelude::*;
use leptos::web_sys::js_sys::{Object, Reflect};

use super::PickedItem;

pub(super) fn save(field: &str, items: &[PickedItem]) -> Option<()> {
    let history = window().history().ok()?;
    let state = Object::assign(&Object::new(), &history.state().ok()?.into());
    Reflect::set(&state, &field.into(), &serde_json::to_string(items).ok()?.into()).ok()?;
    history.replace_state(&state, "").ok()
}

/// Returns the saved names if the page was reached with Back or Forward. A reload resets the picker.
pub(super) fn restore(field: &str) -> Option<Vec<PickedItem>> {
    let navigation = window().performance()?.get_entries_by_type("navigation").get(0);
    if Reflect::get(&navigation, &"type".into()).ok()? != "back_forward" {
        return None;
    }
    let saved = Reflect::get(&window().history().ok()?.state().ok()?, &field.into()).ok()?;
    serde_json::from_str(&saved.as_string()?).ok()
}
