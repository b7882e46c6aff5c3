//! Access to the server-rendered markup around an island.

use leptos::ev::EventDescriptor;
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::js_sys::futures::JsFuture;
use leptos::web_sys::{Element, Event, FocusOptions, HtmlElement, KeyboardEvent, RequestInit, Response};

/// Returns the first match in the document.
pub(super) fn find<T: JsCast>(selector: &str) -> Option<T> {
    document().query_selector(selector).ok()??.dyn_into().ok()
}

pub(super) fn find_in<T: JsCast>(parent: &Element, selector: &str) -> Option<T> {
    // Not `dyn_into`, so that it also works in a fetched document.
    parent.query_selector(selector).ok()?.map(JsCast::unchecked_into)
}

pub(super) fn find_all_in<T: JsCast>(parent: &Element, selector: &str) -> Vec<T> {
    let Ok(nodes) = parent.query_selector_all(selector) else { return Vec::new() };
    (0..nodes.length()).filter_map(|index| nodes.item(index)).map(JsCast::unchecked_into).collect()
}

pub(super) fn closest(element: &Element, selector: &str) -> Option<Element> {
    element.closest(selector).ok().flatten()
}

pub(super) fn attribute(element: &Element, name: &str) -> String {
    element.get_attribute(name).unwrap_or_default()
}

pub(super) fn text(element: &Element) -> String {
    element.text_content().unwrap_or_default()
}

pub(super) fn target(event: &Event) -> Option<Element> {
    event.target()?.dyn_into().ok()
}

pub(super) fn focus(element: &HtmlElement, scrolls: bool) {
    let options = FocusOptions::new();
    options.set_prevent_scroll(!scrolls);
    // Fails only for a script without permission to move the focus.
    let _ = element.focus_with_options(&options);
}

/// Listens on the window while `root` is in the document. Leptos never cleans up an island, but filters and live
/// updates remove them.
pub(super) fn listen<E>(root: &Element, event: E, handler: impl Fn(E::EventType) + 'static)
where
    E: EventDescriptor + 'static,
    E::EventType: JsCast,
{
    let (root, listener) = (root.clone(), StoredValue::new_local(None::<WindowListenerHandle>));
    listener.set_value(Some(window_event_listener(event, move |event| {
        if root.is_connected() {
            handler(event);
        } else if let Some(listener) = listener.try_update_value(Option::take).flatten() {
            listener.remove();
        }
    })));
}

/// Calls `handler` for keys that don't belong to a text field, a menu, a dialog or the browser. It returns whether it
/// handled the key.
pub(super) fn on_shortcut(root: &Element, handler: impl Fn(&str) -> bool + 'static) {
    const TEXT_FIELDS: &str = "input:not([type=checkbox]), textarea, select, [contenteditable]";
    listen(root, leptos::ev::keydown, move |event: KeyboardEvent| {
        // Autofill sends a plain event without a key.
        if !event.has_type::<KeyboardEvent>() {
            return;
        }
        let has_modifier = event.ctrl_key() || event.alt_key() || event.meta_key();
        let is_taken = event.default_prevented()
            || event.is_composing()
            || target(&event).is_some_and(|target| closest(&target, TEXT_FIELDS).is_some())
            || find::<Element>(":popover-open, dialog:modal").is_some();
        if !has_modifier && !is_taken && handler(&event.key()) {
            event.prevent_default();
        }
    });
}

/// Returns the body of a successful response that wasn't redirected.
pub(super) async fn fetch_text(url: &str, request: &RequestInit) -> Option<String> {
    let response: Response =
        JsFuture::from(window().fetch_with_str_and_init(url, request)).await.ok()?.dyn_into().ok()?;
    if !response.ok() || response.redirected() {
        return None;
    }
    JsFuture::from(response.text().ok()?).await.ok()?.as_string()
}

/// Returns whether the element is inside a closed `<details>`.
pub(super) fn is_folded(element: &Element) -> bool {
    closest(element, "details:not([open])").is_some()
}
