//! Keyboard shortcuts for request lists. No shortcut approves or rejects, and users can turn them off on the account
//! page (WCAG 2.1.4).

use leptos::prelude::*;
use words::view;

use crate::islands::list_keys::ListKeys;
use crate::kit::{Button, Dialog, Glyph, Variant};

const HELP_DIALOG_ID: &str = "keys";

/// Each key with its description.
const SHORTCUTS: [(&str, &str); 7] = [
    ("j", t!(inbox.shortcut_next)),
    ("k", t!(inbox.shortcut_previous)),
    ("o", t!(inbox.shortcut_open)),
    ("Enter", t!(inbox.shortcut_open)),
    ("x", t!(inbox.shortcut_select)),
    ("/", t!(inbox.shortcut_search)),
    ("?", t!(inbox.shortcut_help)),
];

/// Enables keyboard shortcuts for the inbox, and adds a button that opens their help.
#[component]
pub fn ListShortcuts() -> impl IntoView {
    let keys = SHORTCUTS.map(|(key, description)| {
        view! { <div><dt><kbd class="key">{key}</kbd></dt><dd>{description}</dd></div> }
    });
    view! {
        <ListKeys>
            <Button opens=HELP_DIALOG_ID variant=Variant::Ghost icon=Glyph::Keyboard label=t!(inbox.shortcuts_title) />
            <Dialog id=HELP_DIALOG_ID title=t!(inbox.shortcuts_title)>
                <dl class="facts keys-list">{keys}</dl>
                <p class="text-sm text-muted">
                    {rich!(inbox.shortcuts_note, link = <a class="link" href="/account#shortcuts">{t!(inbox.turn_off_shortcuts)}</a>)}
                </p>
                <div class="dialog-footer"><Button closes=HELP_DIALOG_ID>{t!(inbox.close)}</Button></div>
            </Dialog>
        </ListKeys>
    }
}
