//! The audit log's searchable picker of event kinds, grouped by area.

use governance::event::EventKind;
use leptos::prelude::*;
use words::view;

use crate::kit::{Button, Count, Glyph, Icon, Menu, Script};

/// A group of related event kinds.
#[derive(Debug, PartialEq, Eq)]
pub struct Area {
    /// The area's value in the URL. Unlike the key of an event kind, it has no dot.
    pub word: &'static str,
    pub title: &'static str,
    /// The parts before the dot in the keys of the area's event kinds.
    keys: &'static [&'static str],
}

impl Area {
    /// All areas, with those that auditors use most first.
    pub const ALL: &'static [Self] = &[
        Self { word: "break-glass", title: t!(audit.area_break_glass), keys: &["break_glass"] },
        Self { word: "requests", title: t!(audit.area_requests), keys: &["request"] },
        Self { word: "policies", title: t!(audit.area_policies), keys: &["policy", "binding", "action"] },
        Self { word: "people", title: t!(audit.area_people), keys: &["member", "delegation", "team", "org_role"] },
        Self { word: "resources", title: t!(audit.area_resources), keys: &["project", "environment", "cluster"] },
        Self {
            word: "integrations",
            title: t!(audit.area_integrations),
            keys: &["token", "service_account", "webhook", "executor"],
        },
        Self { word: "organization", title: t!(audit.area_organization), keys: &["organization", "audit"] },
    ];

    pub fn named(word: &str) -> Option<&'static Self> {
        Self::ALL.iter().find(|area| area.word == word)
    }

    pub fn holds(&self, kind: EventKind) -> bool {
        kind.key().split('.').next().is_some_and(|start| self.keys.contains(&start))
    }

    /// Returns the area's event kinds, in filter order.
    pub fn kinds(&self) -> impl Iterator<Item = EventKind> + '_ {
        EventKind::ALL.iter().copied().filter(move |kind| self.holds(*kind))
    }

    /// Returns the filter label for the whole area, such as "Break-glass: all events".
    pub fn all(&self) -> String {
        t!(audit.active_area, area = self.title)
    }
}

/// A dropdown of checkboxes for areas and event kinds, with a count of the selected ones. The form submits the field
/// `name` once per checked box. Only the search needs JavaScript.
#[component]
pub fn KindPicker(name: &'static str, chosen: Vec<String>) -> impl IntoView {
    let count = chosen.len() as u64;
    let button = view! {
        {t!(audit.kinds_button)}
        <span id="kinds-count" data-part="">{(count > 0).then(|| view! { <Count value=count accent=true /> })}</span>
        <Icon glyph=Glyph::ChevronDown />
    };
    let option = |value: &str, label: String| {
        let checked = chosen.iter().any(|chosen| chosen == value);
        view! {
            <label class="choice">
                <input type="checkbox" name=name value=value.to_owned() checked=checked />
                <span>{label}</span>
            </label>
        }
    };
    let areas = Area::ALL.iter().map(|area| {
        let kinds: Vec<_> = area.kinds().map(|kind| option(kind.key(), kind.title().to_owned())).collect();
        view! {
            <fieldset class="kinds-area">
                <legend>{area.title}</legend>
                {option(area.word, t!(audit.all_of_area).to_owned())}
                <div class="kinds-single">{kinds}</div>
            </fieldset>
        }
    });
    let areas: Vec<_> = areas.collect();
    view! {
        <div class="kinds">
            <Menu id="kinds" label=t!(audit.kinds_label) button=button.into_any() class="btn btn-secondary">
                <choice-search data-says-found=t!(controls.found, count = "{count}") data-says-none=t!(controls.nothing_found)>
                    <input type="search" class="input" placeholder=t!(audit.search_kinds) aria-label=t!(audit.search_kinds) autocomplete="off" hidden=true />
                    <span class="sr-only" role="status"></span>
                    {areas}
                </choice-search>
                <div class="kinds-apply filters-send"><Button>{t!(audit.show_events)}</Button></div>
            </Menu>
        </div>
        <Script name="choice-search.js" text=include_str!("../../../../public/choice-search.js") />
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_kind_belongs_to_one_area() {
        for kind in EventKind::ALL {
            assert_eq!(Area::ALL.iter().filter(|area| area.holds(*kind)).count(), 1, "{}", kind.key());
        }
    }

    #[test]
    fn an_area_is_offered_as_a_whole_and_kind_by_kind() {
        let chosen = vec!["people".to_owned(), "break_glass.bypassed".to_owned()];
        let html = Owner::new().with(|| view! { <KindPicker name="kind" chosen /> }.to_html());
        assert_eq!(html.matches("type=\"checkbox\"").count(), EventKind::ALL.len() + Area::ALL.len(), "{html}");
        assert_eq!(html.matches(" checked").count(), 2, "{html}");
        assert!(html.contains(">Break-glass<"), "{html}");
    }
}
