//! Adds the events of a fetched audit page to the displayed ones. Only a folded change or a session that grows moves,
//! so the focus, selected text and open details stay.
//!
//! A list has a `section[data-day]` for each day. Its `.day-events` holds groups: a `.hazard` for the events of one
//! break-glass session, or a plain `.timeline`.

use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::Element;

use crate::islands::dom::{self, attribute};

/// One event, or the folded events of a change. Its ID ends with the number of its newest event.
const ROW: &str = "li.event:not(.event-steps *)";
/// The link in a folded row, which lists the numbers of its events.
pub(super) const STEPS_LINK: &str = "a[data-events]";
/// The link in a session's banner.
pub(super) const SESSION_LINK: &str = ".hazard-says a";
pub(super) const DAY: &str = "section[data-day]";
const GROUP: &str = ".day-events > *";
const BAND: &str = ".day-events > .hazard";

/// Returns the numbers of the events inside an element, also of those that no row has loaded yet.
pub(super) fn event_numbers(parent: &Element) -> Vec<u64> {
    let single = dom::find_all_in::<Element>(parent, "li[id^=event-]:not(.event-steps *)");
    let mut numbers = Vec::from_iter(single.iter().map(sequence));
    for link in dom::find_all_in::<Element>(parent, STEPS_LINK) {
        numbers.extend(attribute(&link, "data-events").split(' ').filter_map(|number| number.parse::<u64>().ok()));
    }
    numbers
}

/// Appends the events of an older page.
pub(super) fn append_older(list: &Element, page: &Element) {
    for day in dom::find_all_in::<Element>(page, DAY) {
        clear_empty_state(list);
        let last = dom::find_all_in::<Element>(list, DAY).pop().filter(|last| is_same_day(last, &day));
        match last.and_then(|last| dom::find_in::<Element>(&last, ".day-events")) {
            Some(groups) => {
                dom::find_all_in::<Element>(&day, GROUP).iter().for_each(|group| append_group(&groups, group))
            }
            None => _ = list.append_child(&day),
        }
    }
}

fn append_group(groups: &Element, group: &Element) {
    let shown = if is_plain(group) { groups.last_element_child().filter(is_plain) } else { find_band(groups, group) };
    match shown.and_then(|shown| timeline(&shown)) {
        Some(shown) => move_items(group, &shown),
        None => _ = groups.append_child(group),
    }
}

/// Appends a group's rows, and the lines between them, to a timeline.
fn move_items(group: &Element, to: &Element) {
    while let Some(item) = timeline(group).and_then(|from| from.first_element_child()) {
        if to.append_child(&item).is_err() {
            break;
        }
    }
}

fn timeline(group: &Element) -> Option<Element> {
    if is_plain(group) { Some(group.clone()) } else { dom::find_in(group, ".timeline") }
}

/// Returns the band inside `parent` that has the same session as `band`.
fn find_band(parent: &Element, band: &Element) -> Option<Element> {
    dom::find_all_in::<Element>(parent, BAND).into_iter().find(|other| session(other) == session(band))
}

/// Prepends the events of the newest page that aren't displayed yet, and returns their number. Returns `None` if that
/// would leave a gap, because the page doesn't reach back to the displayed events.
pub(super) fn prepend_newer(list: &Element, page: &Element) -> Option<usize> {
    let newest = event_numbers(list).into_iter().max();
    let is_new = |event: &Element| Some(sequence(event)) > newest;
    let mut new = Vec::from_iter(dom::find_all_in::<Element>(page, ROW).into_iter().filter(is_new));
    // A row that has grown is new, but its older events still reach back.
    if newest.is_some() && !new.is_empty() && event_numbers(page).into_iter().min() > newest {
        return None;
    }
    // Oldest first. A session's events aren't in the log's order on the page.
    while let Some((index, _)) = new.iter().map(sequence).enumerate().min_by_key(|(_, sequence)| *sequence) {
        clear_empty_state(list);
        prepend_event(list, &new.swap_remove(index));
    }
    for shown in dom::find_all_in::<Element>(list, BAND) {
        find_band(page, &shown).and_then(|band| copy_part(&band, &shown, ".hazard-story"));
    }
    // After midnight, "Today" becomes "Yesterday".
    for day in dom::find_all_in::<Element>(page, DAY) {
        let shown = dom::find_in::<Element>(list, &format!("section[data-day='{}']", attribute(&day, "data-day")));
        shown.and_then(|shown| copy_part(&day, &shown, "h2"));
    }
    Some(event_numbers(list).into_iter().filter(|number| Some(*number) > newest).count())
}

/// A change that has grown replaces its displayed row, unless that row has older events than the fetched page. The new
/// row then leaves out what the displayed one has.
fn replace_displayed_row(list: &Element, row: &Element) -> Option<()> {
    let link: Element = dom::find_in(row, STEPS_LINK)?;
    let fetched = event_numbers(row);
    let mut own = fetched.clone();
    for displayed in dom::find_all_in::<Element>(list, "li[id^=change-]") {
        let numbers = event_numbers(&displayed);
        if numbers.iter().all(|number| fetched.contains(number)) {
            displayed.remove();
        } else {
            own.retain(|number| !numbers.contains(number));
        }
    }
    link.set_attribute("data-events", &Vec::from_iter(own.iter().map(u64::to_string)).join(" ")).ok()
}

fn prepend_event(list: &Element, event: &Element) -> Option<()> {
    replace_displayed_row(list, event);
    let (day, group) = (dom::closest(event, DAY)?, dom::closest(event, GROUP)?);
    let shown_day = match dom::find_in::<Element>(list, DAY).filter(|first| is_same_day(first, &day)) {
        Some(first) => first,
        None => prepend_empty_copy(list, &day, GROUP)?,
    };
    let groups: Element = dom::find_in(&shown_day, ".day-events")?;
    let shown_group = if is_plain(&group) {
        groups.first_element_child().filter(is_plain)
    } else {
        find_band(&groups, &group).inspect(|band| _ = move_to_top(&groups, band))
    };
    let shown_group = shown_group.or_else(|| prepend_empty_copy(&groups, &group, ".timeline > li"))?;
    // A band's colour depends on its events, so it's only right if the fetched group reaches as far back.
    let oldest = |group| dom::find_all_in::<Element>(group, ROW).iter().map(sequence).min();
    if oldest(&shown_group).is_none_or(|shown| oldest(&group) <= Some(shown)) {
        shown_group.set_class_name(&group.class_name());
    }

    let timeline = timeline(&shown_group)?;
    if let Some(between) = event.next_element_sibling().filter(|next| next.class_list().contains("event-between")) {
        timeline.prepend_with_node_1(&between).ok()?;
    }
    timeline.prepend_with_node_1(event).ok()
}

/// Moves a band to the top of its day. The lists around it aren't joined, because their rows would lose the selection.
fn move_to_top(groups: &Element, band: &Element) -> Option<()> {
    band.previous_element_sibling()?;
    let focused = document().active_element();
    groups.prepend_with_node_1(band).ok()?;
    // Moving an element takes its focus.
    dom::focus(&focused?.dyn_into().ok()?, false);
    Some(())
}

/// Prepends a copy of `original` without the parts that match `content`, and returns it.
fn prepend_empty_copy(parent: &Element, original: &Element, content: &str) -> Option<Element> {
    parent.prepend_with_node_1(&document().import_node_with_deep(original, true).ok()?).ok()?;
    let copy = parent.first_element_child()?;
    dom::find_all_in::<Element>(&copy, content).iter().for_each(Element::remove);
    Some(copy)
}

fn copy_part(from: &Element, to: &Element, selector: &str) -> Option<()> {
    let (from, to): (Element, Element) = (dom::find_in(from, selector)?, dom::find_in(to, selector)?);
    (dom::text(&from) != dom::text(&to)).then(|| to.set_inner_html(&from.inner_html()))
}

fn clear_empty_state(list: &Element) {
    if dom::find_in::<Element>(list, DAY).is_none() {
        list.set_text_content(None);
    }
}

fn sequence(event: &Element) -> u64 {
    event.id().rsplit('-').next().and_then(|number| number.parse().ok()).unwrap_or_default()
}

fn session(group: &Element) -> Option<String> {
    dom::find_in::<Element>(group, SESSION_LINK).map(|link| attribute(&link, "href"))
}

fn is_plain(group: &Element) -> bool {
    group.class_list().contains("timeline")
}

fn is_same_day(one: &Element, other: &Element) -> bool {
    attribute(one, "data-day") == attribute(other, "data-day")
}
