//! The setting for the colour theme.

use leptos::prelude::*;
use words::view;

use crate::components::shell::Theme;
use crate::kit::{Button, Card, Form};

/// Buttons to choose the light, dark or system theme.
#[component]
pub fn ThemeCard(theme: Theme) -> impl IntoView {
    let choices: Vec<_> = Theme::ALL
        .into_iter()
        .map(|choice| {
            let pressed = if choice == theme { "true" } else { "false" };
            let class = if choice == theme { "border-line-strong bg-hover" } else { "" };
            view! {
                <Button name="theme" value=choice.key() icon=choice.glyph() class attr:aria-pressed=pressed>
                    {choice.label()}
                </Button>
            }
        })
        .collect();
    view! {
        <Card id="theme" title=t!(account.theme) description=t!(account.theme_description)>
            <Form action="/theme" bare=true class="actions">
                <input type="hidden" name="return_to" value="/account" />
                {choices}
            </Form>
        </Card>
    }
}
