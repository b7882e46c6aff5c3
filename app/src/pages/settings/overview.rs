//! `/settings`: the sections that the viewer can open.

use leptos::prelude::*;
use leptos_meta::Title;
use words::view;

use crate::components::settings::SettingsSection;
use crate::kit::{Icon, PageHeader};
use crate::page;
use crate::session::viewer;

/// Shows a card for each section.
#[component]
pub fn SettingsPage() -> impl IntoView {
    page::load_in_frame(viewer(), |viewer| {
        let groups = SettingsSection::groups_for(&viewer.permissions).into_iter().map(|(title, sections)| {
            let cards = sections.into_iter().map(|section| view! { <SectionCard section /> }).collect_view();
            view! { <section class="section"><h2>{title}</h2> <ul class="grid gap-3 sm:grid-cols-2 lg:grid-cols-3">{cards}</ul></section> }
        });
        view! {
            <Title text=t!(settings.title) />
            <div class="page">
                <PageHeader title=t!(settings.title) description=t!(settings.description) />
                {groups.collect_view()}
            </div>
        }
    })
}

#[component]
fn SectionCard(section: SettingsSection) -> impl IntoView {
    view! {
        <li>
            <a class="card flex h-full items-start gap-3 p-4 hover:bg-hover" href=section.path()>
                <Icon glyph=section.glyph() class="icon-lg mt-0.5 shrink-0 text-muted" />
                <span class="grid gap-0.5">
                    <span class="font-medium">{section.label()}</span>
                    <span class="text-sm text-muted">{section.description()}</span>
                </span>
            </a>
        </li>
    }
}
