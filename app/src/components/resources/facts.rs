//! The card with a resource's properties and related resources.

use leptos::prelude::*;
use words::view;

use crate::kit::{Card, Chip, Fact, Facts, Glyph};

/// A link to a related resource, such as one of a project's environments.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sight {
    pub name: String,
    pub href: String,
    pub glyph: Glyph,
    pub frozen: bool,
}

/// Lists a resource's properties and related resources, with a link to its settings.
#[component]
pub fn ResourceFacts(
    /// Related resources, grouped under labels such as "Environments" or "Hosted by".
    related: Vec<(&'static str, Vec<Sight>)>,
    /// Labels with text values.
    plain: Vec<(&'static str, String)>,
    /// The path of the resource's settings page.
    settings: String,
) -> impl IntoView {
    let plain: Vec<_> = plain.into_iter().map(|(term, says)| view! { <Fact term>{says}</Fact> }).collect();
    let related: Vec<_> = related
        .into_iter()
        .map(|(term, sights)| {
            let chips: Vec<_> = sights.into_iter().map(chip).collect();
            let none = chips.is_empty().then_some(t!(resources.none));
            view! { <Fact term><div class="chips">{chips}{none}</div></Fact> }
        })
        .collect();
    let footer = view! { <a class="link" href=settings>{t!(resources.settings)}</a> };
    view! { <Card title=t!(resources.about_title) footer=footer.into_any()><Facts stacked=true>{plain}{related}</Facts></Card> }
}

fn chip(sight: Sight) -> impl IntoView {
    let frozen = sight.frozen.then_some(t!(resources.chip_frozen));
    let icon = if sight.frozen { Glyph::Snowflake } else { sight.glyph };
    view! { <Chip icon href=sight.href>{sight.name} {frozen}</Chip> }
}
