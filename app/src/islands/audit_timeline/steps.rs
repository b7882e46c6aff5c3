//! Loads the events of a request's row when it opens. Until then, the row has only a link to them.

use leptos::prelude::*;
use leptos::task::spawn_local;
use leptos::web_sys::Element;

use super::fetch_page;
use super::merge::{DAY, STEPS_LINK, event_numbers};
use crate::islands::dom::{self, attribute};

/// Loads the events of a `details.event-steps`, once. If that fails, its link stays.
pub(super) fn load(details: &Element) -> Option<()> {
    let link: Element = dom::find_in(details, &format!("{STEPS_LINK}:not([hidden])"))?;
    spawn_local(async move {
        if let Some(page) = fetch_page(&attribute(&link, "href")).await {
            show(&link, &page);
        }
    });
    Some(())
}

fn show(link: &Element, page: &Element) -> Option<()> {
    let numbers = event_numbers(&link.parent_element()?);
    let day = attribute(&dom::closest(link, DAY)?, "data-day");
    let list = document().create_element("ol").ok()?;
    list.set_class_name("timeline");
    for event in numbers.iter().filter_map(|number| dom::find_in::<Element>(page, &format!("#event-{number}"))) {
        add_date_unless_on(&event, &day);
        list.append_child(&event).ok()?;
    }
    // A second click can have loaded them, too.
    link.next_element_sibling().inspect(Element::remove);
    link.after_with_node_1(&list).ok()?;
    // One page has only so many events.
    let is_whole = list.child_element_count() as usize == numbers.len();
    link.toggle_attribute_with_force("hidden", is_whole).ok().map(drop)
}

/// The heading above the row names only the row's own `day`.
fn add_date_unless_on(event: &Element, day: &str) -> Option<()> {
    if attribute(&dom::closest(event, DAY)?, "data-day") != day {
        let time: Element = dom::find_in(event, ".event-time time")?;
        time.set_text_content(Some(&attribute(&time, "title")));
    }
    Some(())
}
