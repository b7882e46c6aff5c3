//! A combobox that searches a long list, and adds each picked name as a checkbox.

mod history;
mod search;

use std::time::Duration;

use governance::support::names::search_key;
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::{Element, Event, EventInit, HtmlInputElement, ScrollIntoViewOptions, ScrollLogicalPosition};
use leptos::{ev, html};
use serde::{Deserialize, Serialize};
use words::view;

use self::search::{Suggestion, search, split_last_name};
use super::dom::{self, attribute};
use super::hydrated;

pub const MEMBERS_DATALIST_ID: &str = "known-members";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PickedItem {
    /// The submitted form value.
    pub value: String,
    pub label: String,
    /// A short warning, such as that the member is deactivated.
    pub hint: String,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct PickerField {
    /// The text field's id. Picked values are submitted as `<name>[]`, and typed names as `<name>.more`.
    pub name: String,
    /// The text field's initial value.
    pub typed: String,
    /// The plural noun for what is picked, such as "teams".
    pub plural: String,
    /// The id of the `<datalist>` with the suggestions. Pickers share it, because it can list thousands of people.
    pub datalist: String,
    /// The characters that end a name.
    pub separators: String,
    /// Allows any name, and shows this text beside one that isn't in the list.
    pub unknown: Option<String>,
    pub described_by: Option<String>,
    pub is_invalid: bool,
}

#[derive(Clone, Copy)]
struct PickerState {
    field: StoredValue<PickerField>,
    input: NodeRef<html::Input>,
    chips: NodeRef<html::Div>,
    items: RwSignal<Vec<PickedItem>>,
    /// Read from the datalist once it has entries, because a long one is filled after the page has loaded.
    suggestions: StoredValue<Vec<Suggestion>>,
    /// The listed suggestions. The list is closed if there are none.
    matches: RwSignal<Vec<Suggestion>>,
    active: RwSignal<usize>,
    status: RwSignal<String>,
    /// Whether the previous input was a whole name, and so reached the form's listeners.
    was_complete: StoredValue<bool>,
}

/// Shows the picked names as checkboxes, and a text field that adds more. Until it's hydrated, the field takes
/// comma-separated names and has the browser's own suggestions. Picking a name fires `change`.
#[island(lazy)]
pub fn NamePicker(field: PickerField, selected: Vec<PickedItem>) -> impl IntoView {
    let hydrated = hydrated();
    let PickerField { name, typed, plural, datalist, described_by, is_invalid, .. } = field.clone();
    let state = PickerState {
        field: StoredValue::new(field),
        input: NodeRef::new(),
        chips: NodeRef::new(),
        items: RwSignal::new(selected),
        suggestions: StoredValue::new(Vec::new()),
        matches: RwSignal::new(Vec::new()),
        active: RwSignal::new(0),
        status: RwSignal::new(String::new()),
        was_complete: StoredValue::new(false),
    };
    state.input.on_load(move |_| state.restore());
    let list_id = move || state.field.with_value(|field| format!("{}-list", field.name));
    let option_id = move |index: usize| format!("{}-{index}", list_id());
    let is_open = Memo::new(move |_| state.matches.with(|matches| !matches.is_empty()));
    let chip = move |item: PickedItem| {
        let name = state.field.with_value(|field| format!("{}[]", field.name));
        view! {
            <label class="choice choice-chip">
                <input type="checkbox" name=name value=item.value checked=true />
                <span>{item.label}</span>
                {(!item.hint.is_empty()).then(|| view! { <span class="choice-hint">{item.hint}</span> })}
            </label>
        }
    };
    let option = move |(index, Suggestion { label, detail, .. }): (usize, Suggestion)| {
        view! {
            <li role="option" id=option_id(index) aria-selected=move || (state.active.get() == index).to_string() on:click=move |_| state.pick(index)>
                <span>{label}</span>
                {(!detail.is_empty()).then(|| view! { <span class="text-muted">{detail}</span> })}
            </li>
        }
    };
    let add_label = t!(editor.pick_add, kinds = plural);
    let list = move || {
        is_open.get().then(|| {
            view! {
                // The focus must stay in the field, because a blur closes the list.
                <ul class="picker-list" id=list_id() role="listbox" aria-label=plural.clone() on:mousedown=|event| event.prevent_default()>
                    {move || state.matches.get().into_iter().enumerate().map(option).collect_view()}
                </ul>
            }
        })
    };
    view! {
        <div class="chips" node_ref=state.chips on:change=move |_| state.save()>
            <For each=move || state.items.get() key=|item| item.value.clone() children=chip />
        </div>
        <div class="picker-search" data-hydrated=hydrated>
            <input
                type="text"
                class="input"
                id=name.clone()
                name=format!("{name}.more")
                value=typed
                autocomplete="off"
                // The browser's own suggestions would cover the list.
                list=move || hydrated().is_none().then(|| datalist.clone())
                role=move || hydrated().map(|_| "combobox")
                aria-autocomplete=move || hydrated().map(|_| "list")
                aria-expanded=move || hydrated().map(|_| is_open.get().to_string())
                aria-controls=move || is_open.get().then(list_id)
                aria-activedescendant=move || is_open.get().then(|| option_id(state.active.get()))
                aria-label=add_label
                aria-invalid=is_invalid.then_some("true")
                aria-describedby=described_by
                node_ref=state.input
                on:input=move |event| state.on_input(&event)
                on:blur=move |_| state.close()
                on:keydown=move |event: ev::KeyboardEvent| {
                    // During IME composition, keys belong to the input method.
                    if event.has_type::<ev::KeyboardEvent>() && !event.is_composing() && state.on_key(&event.key()) {
                        event.prevent_default();
                    }
                }
            />
            {list}
        </div>
        <span class="sr-only" role="status">{move || state.status.get()}</span>
    }
}

impl PickerState {
    fn text(self) -> String {
        self.input.get_untracked().map(|input| input.value()).unwrap_or_default()
    }

    /// Returns the finished names in the text field, and the one that is being typed.
    fn split_text(self) -> (String, String) {
        let text = self.text();
        let (finished, last) = self.field.with_value(|field| split_last_name(&text, &field.separators));
        (finished.to_owned(), last.to_owned())
    }

    fn with_suggestions<T: Default>(self, read: impl FnOnce(&[Suggestion]) -> T) -> T {
        let read_cached = |cached: &mut Vec<Suggestion>| {
            if cached.is_empty() {
                *cached = self.field.with_value(|field| read_datalist(&field.datalist));
            }
            read(cached)
        };
        self.suggestions.try_update_value(read_cached).unwrap_or_default()
    }

    fn on_input(self, event: &Event) {
        let (_, typed) = self.split_text();
        let is_complete = self.with_suggestions(|all| all.iter().any(|one| one.is_named(&typed)));
        // Hide partial names from the form's listeners. They get an event once the name is whole or picked, or on blur.
        if !is_complete && !self.was_complete.get_value() {
            event.stop_propagation();
        }
        self.was_complete.set_value(is_complete);
        if typed.is_empty() { self.close() } else { self.open() }
    }

    /// Returns whether the key was handled.
    fn on_key(self, key: &str) -> bool {
        let (count, active) = (self.matches.with_untracked(Vec::len), self.active.get_untracked());
        match key {
            "ArrowDown" | "ArrowUp" if count == 0 => self.open(),
            "ArrowDown" => self.highlight((active + 1) % count),
            "ArrowUp" => self.highlight((active + count - 1) % count),
            "Enter" if count > 0 => self.pick(active),
            "Escape" if count > 0 => self.close(),
            "Backspace" if self.text().is_empty() => return self.remove_last(),
            // Enter on an unknown name must not submit the form.
            _ => return key == "Enter" && !self.text().trim().is_empty(),
        }
        true
    }

    fn open(self) {
        let typed = self.split_text().1.trim().to_owned();
        let picked: Vec<String> = self.items.get_untracked().into_iter().map(|item| item.value).collect();
        let (mut matches, mut count) = self.with_suggestions(|all| search(all, &typed, &picked));
        let PickerField { plural, unknown, .. } = self.field.get_value();
        let is_known = picked.iter().any(|value| search_key(value) == search_key(&typed))
            || matches.iter().any(|one| one.is_named(&typed));
        if let Some(note) = unknown.filter(|_| !typed.is_empty() && !is_known) {
            matches.push(Suggestion::new(typed.clone(), typed.clone(), note));
            count += 1;
        }
        self.matches.set(matches);
        self.highlight(0);
        if !typed.is_empty() {
            self.status.set(if count == 0 {
                t!(editor.pick_not_found, kinds = plural)
            } else {
                t!(controls.found, count)
            });
        }
    }

    fn close(self) {
        self.matches.set(Vec::new());
    }

    fn highlight(self, index: usize) {
        self.active.set(index);
        after_render(|| {
            let Some(option) = dom::find::<Element>(".picker-list > [aria-selected=true]") else { return };
            let nearest = ScrollIntoViewOptions::new();
            nearest.set_block(ScrollLogicalPosition::Nearest);
            option.scroll_into_view_with_scroll_into_view_options(&nearest);
        });
    }

    fn pick(self, index: usize) {
        let picked = self.matches.with_untracked(|matches| matches.get(index).cloned());
        let (Some(Suggestion { value, label, .. }), Some(input)) = (picked, self.input.get_untracked()) else { return };
        self.status.set(t!(editor.pick_added, name = label));
        self.items.update(|items| items.push(PickedItem { value, label, hint: String::new() }));
        input.set_value(&self.split_text().0);
        self.close();
        self.notify_form();
    }

    /// Returns false if there is no name to remove.
    fn remove_last(self) -> bool {
        let Some(last) = self.items.try_update(Vec::pop).flatten() else { return false };
        self.status.set(t!(editor.pick_removed, name = last.label));
        self.notify_form();
        true
    }

    fn notify_form(self) {
        after_render(move || {
            self.save();
            let bubbling = EventInit::new();
            bubbling.set_bubbles(true);
            if let (Some(input), Ok(event)) =
                (self.input.get_untracked(), Event::new_with_event_init_dict("change", &bubbling))
            {
                let _ = input.dispatch_event(&event);
            }
        });
    }

    fn checkboxes(self) -> Vec<HtmlInputElement> {
        self.chips.get_untracked().map(|chips| dom::find_all_in(&chips, "input")).unwrap_or_default()
    }

    fn save(self) {
        let items = self.items.get_untracked().into_iter().zip(self.checkboxes());
        let checked: Vec<PickedItem> = items.filter(|(_, checkbox)| checkbox.checked()).map(|(item, _)| item).collect();
        self.field.with_value(|field| history::save(&field.name, &checked));
    }

    fn restore(self) {
        let Some(saved) = self.field.with_value(|field| history::restore(&field.name)) else { return self.save() };
        self.items.update(|items| {
            let added: Vec<_> = saved.iter().filter(|one| items.iter().all(|item| item.value != one.value)).collect();
            items.extend(added.into_iter().cloned());
        });
        after_render(move || {
            for checkbox in self.checkboxes() {
                checkbox.set_checked(saved.iter().any(|item| item.value == checkbox.value()));
            }
            self.notify_form();
        });
    }
}

/// Runs `action` once Leptos has written the changed signals to the DOM.
fn after_render(action: impl FnOnce() + 'static) {
    set_timeout(action, Duration::ZERO);
}

/// Reads options whose `value` is the text to match, with an optional display name. `data-value` has the form value, if
/// that differs.
fn read_datalist(id: &str) -> Vec<Suggestion> {
    let Some(list) = document().get_element_by_id(id) else { return Vec::new() };
    let suggestion = |option: Element| {
        let (text, name) = (attribute(&option, "value"), dom::text(&option).trim().to_owned());
        let value = option.get_attribute("data-value").unwrap_or_else(|| text.clone());
        let (label, detail) = if name.is_empty() { (text, String::new()) } else { (name, text) };
        Suggestion::new(value, label, detail)
    };
    dom::find_all_in(&list, "option").into_iter().map(suggestion).collect()
}
