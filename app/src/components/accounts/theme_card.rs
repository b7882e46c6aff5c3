//! The settings for the colour theme and the time zone, which a browser keeps.

use governance::timing::zone::Tz;
use leptos::prelude::*;
use words::view;

use crate::components::shell::Theme;
use crate::form;
use crate::kit::{Button, Card, Choice, Field, Form, Select};
use crate::server_functions::accounts::ChooseZone;
use crate::session::visit;

/// Buttons to choose the light, dark or system theme.
#[component]
pub fn ThemeCard(theme: Theme) -> impl IntoView {
    let choices: Vec<_> = Theme::ALL
        .into_iter()
        .map(|choice| {
            let pressed = if choice == theme { "true" } else { "false" };
            let class = if choice == theme { "border-line-strong bg-hover" } else { "" };
            view! {
                <Button name="theme" value=choice.into_str() icon=choice.glyph() class attr:aria-pressed=pressed>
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
            <ZoneForm />
        </Card>
    }
}

#[component]
fn ZoneForm() -> impl IntoView {
    let selected = visit().ok().and_then(|visit| visit.zones().chosen()).map(|zone| zone.name()).unwrap_or_default();
    let choices = Tz::all().map(|zone| Choice::new(zone.name(), zone.name())).collect();
    let error = form::state_for::<ChooseZone>().error("zone");
    view! {
        <Form action={form::action::<ChooseZone>()} class="mt-4">
            <Field name="zone" label=t!(account.zone) hint=t!(account.zone_hint) error>
                <Select choices selected blank=t!(account.browser_zone) />
            </Field>
            <div class="actions"><Button>{t!(account.save_zone)}</Button></div>
        </Form>
    }
}
