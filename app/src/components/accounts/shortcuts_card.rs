//! The setting for keyboard shortcuts.

use leptos::prelude::*;
use words::view;

use crate::components::shell::Shortcuts;
use crate::kit::{Button, Card, Form};

#[component]
pub fn ShortcutsCard(shortcuts: Shortcuts) -> impl IntoView {
    let choices: Vec<_> = Shortcuts::ALL
        .into_iter()
        .map(|choice| {
            let pressed = if choice == shortcuts { "true" } else { "false" };
            let class = if choice == shortcuts { "border-line-strong bg-hover" } else { "" };
            view! {
                <Button name="shortcuts" value=choice.into_str() class attr:aria-pressed=pressed>
                    {choice.label()}
                </Button>
            }
        })
        .collect();
    view! {
        <Card
            id="shortcuts"
            title=t!(account.shortcuts)
            description=t!(account.shortcuts_description)
        >
            <Form action="/shortcuts" bare=true class="actions">
                <input type="hidden" name="return_to" value="/account#shortcuts" />
                {choices}
            </Form>
        </Card>
    }
}
