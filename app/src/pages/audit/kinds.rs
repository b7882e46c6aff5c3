//! The audit log's searchable picker of event kinds, grouped by area.

use governance::event::EventKind;
use leptos::prelude::*;
use words::view;

use crate::islands::choice_filter::ChoiceFilter;
use crate::kit::{Button, Count, Glyph, Icon, Menu};

/// A group of related event kinds.
#[derive(Debug, PartialEq, Eq)]
pub struct EventArea {
    /// The area's value in the URL. Unlike the key of an event kind, it has no dot.
    pub key: &'static str,
    pub title: &'static str,
    /// The parts before the dot in the keys of the area's event kinds.
    prefixes: &'static [&'static str],
}

impl EventArea {
    /// All areas, with those that auditors use most first.
    pub const ALL: &'static [Self] = &[
        Self { key: "break-glass", title: t!(audit.area_break_glass), prefixes: &["break_glass"] },
        Self { key: "requests", title: t!(audit.area_requests), prefixes: &["request"] },
        Self {
            key: "policies",
            title: t!(audit.area_policies),
            prefixes: &["policy", "binding", "schedule", "action"],
        },
        Self { key: "people", title: t!(audit.area_people), prefixes: &["member", "delegation", "team", "org_role"] },
        Self { key: "resources", title: t!(audit.area_resources), prefixes: &["project", "environment", "cluster"] },
        Self {
            key: "integrations",
            title: t!(audit.area_integrations),
            prefixes: &["token", "service_account", "webhook", "executor"],
        },
        Self { key: "organization", title: t!(audit.area_organization), prefixes: &["organization", "audit"] },
    ];

    pub fn from_key(key: &str) -> Option<&'static Self> {
        Self::ALL.iter().find(|area| area.key == key)
    }

    pub fn contains(&self, kind: EventKind) -> bool {
        kind.key().split('.').next().is_some_and(|start| self.prefixes.contains(&start))
    }

    /// Returns the area's event kinds, in filter order.
    pub fn kinds(&self) -> impl Iterator<Item = EventKind> + '_ {
        EventKind::ALL.iter().copied().filter(move |kind| self.contains(*kind))
    }

    /// Returns the filter label for the whole area, such as "Break-glass: all events".
    pub fn filter_label(&self) -> String {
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
    let areas = EventArea::ALL.iter().map(|area| {
        let kinds: Vec<_> = area.kinds().map(|kind| option(kind.key(), kind.title().to_owned())).collect();
        view! {
            <fieldset class="kinds-area">
                <legend>{area.title}</legend>
                {option(area.key, t!(audit.all_of_area).to_owned())}
                <div class="kinds-single">{kinds}</div>
            </fieldset>
        }
    });
    let areas: Vec<_> = areas.collect();
    view! {
        <div class="kinds">
            <Menu id="kinds" label=t!(audit.kinds_label) button=button.into_any() class="btn btn-secondary">
                <div class="choice-search"><ChoiceFilter label=t!(audit.search_kinds).to_owned() />{areas}</div>
                <div class="kinds-apply filters-send"><Button>{t!(audit.show_events)}</Button></div>
            </Menu>
        </div>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_kind_belongs_to_one_area() {
        for kind in EventKind::ALL {
            assert_eq!(EventArea::ALL.iter().filter(|area| area.contains(*kind)).count(), 1, "{}", kind.key());
        }
    }

    #[test]
    fn picker_has_a_checkbox_for_each_area_and_each_kind() {
        let chosen = vec!["people".to_owned(), "break_glass.bypassed".to_owned()];
        let html = Owner::new().with(|| view! { <KindPicker name="kind" chosen /> }.to_html());
        assert_eq!(html.matches("type=\"checkbox\"").count(), EventKind::ALL.len() + EventArea::ALL.len(), "{html}");
        assert_eq!(html.matches(" checked").count(), 2, "{html}");
        assert!(html.contains(">Break-glass<"), "{html}");
    }
}
