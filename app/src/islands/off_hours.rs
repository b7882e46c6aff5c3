//! Updates the policy editor's notice about hours that a policy leaves uncovered, and handles its button.

use std::time::Duration;

use leptos::prelude::*;
use leptos::web_sys::{Event, HtmlElement};

use super::dom::{attribute, find, target, text};

pub(crate) const NOTICE_ID: &str = "off-hours-notice";
pub(crate) const TEXT_ID: &str = "off-hours-text";

pub(super) fn show_gap(gap: Option<&str>) {
    if let Some(notice) = find::<HtmlElement>(&format!("#{NOTICE_ID}")) {
        notice.set_hidden(gap.is_none());
    }
    // Leave an equal text alone, because a screen reader would announce it again.
    if let Some(line) = find::<HtmlElement>(&format!("#{TEXT_ID}"))
        && text(&line) != gap.unwrap_or_default()
    {
        line.set_text_content(gap);
    }
}

/// Lets the notice's button choose "Either is enough".
pub(super) fn switch_to_either(click: &Event) {
    if target(click).is_some_and(|button| attribute(&button, "name") == "useEither")
        && let Some(either) = find::<HtmlElement>("[name='conditions.timeMatch'][value='any']")
    {
        click.prevent_default();
        let choose = move || {
            either.click();
            // The button is about to disappear.
            let _ = either.focus();
        };
        // Another click would call this listener while it still runs, which wasm refuses.
        set_timeout(choose, Duration::ZERO);
    }
}
