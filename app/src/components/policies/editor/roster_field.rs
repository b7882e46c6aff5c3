//! A field to select teams, roles or members.

use std::sync::Arc;

use governance::Roster;
use leptos::prelude::*;

use super::choices::{member_choice, resolve_to_values, with_missing_choices};
use crate::components::picker::{MAX_CHECKBOXES, PickedItem, Picker, PickerKind};
use crate::form::FormHandle;
use crate::kit::{CheckboxGroup, Choice, ChoiceLayout};

/// Selects teams, roles or members, with checkboxes for a few options and a search field for many.
#[component]
pub(super) fn RosterField(
    form: FormHandle,
    name: &'static str,
    legend: &'static str,
    kind: PickerKind,
    #[prop(into)] available: Arc<[Choice]>,
    /// The members to look the selected ones up in, if there are too many for `available`.
    #[prop(optional_no_strip)]
    unlisted: Option<Roster>,
    stored: Vec<String>,
) -> impl IntoView {
    let selected = form.values(name, &resolve_to_values(&available, &stored));
    let is_long = available.len() > MAX_CHECKBOXES || unlisted.is_some();
    let available = match &unlisted {
        Some(roster) => {
            let members = selected.iter().filter_map(|id| roster.member(id.parse().ok()?));
            members.map(|member| member_choice(member, roster)).collect()
        }
        None => available,
    };
    if is_long {
        let hint = match kind {
            PickerKind::Members => t!(editor.pick_members_hint),
            _ => t!(editor.pick_hint),
        };
        return view! { <Picker form name legend kind selected=picked_items(&available, selected, kind) hint /> }
            .into_any();
    }
    let choices = with_missing_choices(&available, &selected, kind.noun());
    if choices.is_empty() {
        let none = t!(editor.pick_none, kinds = kind.plural());
        return view! {
            <div class="field">
                <p class="field-label">{legend}</p>
                <p class="field-hint">{none}</p>
            </div>
        }
        .into_any();
    }
    let name_of_list = format!("{name}[]");
    let layout = if kind == PickerKind::Members { ChoiceLayout::Columns } else { ChoiceLayout::Inline };
    view! { <CheckboxGroup name=name_of_list legend layout choices selected error=form.error(name) /> }.into_any()
}

/// Looks up the labels of the selected values. Values that no longer exist get a hint.
fn picked_items(available: &[Choice], selected: Vec<String>, kind: PickerKind) -> Vec<PickedItem> {
    let chosen = Vec::from_iter(available.iter().filter(|choice| selected.contains(&choice.value)).cloned());
    let available = with_missing_choices(&chosen, &selected, kind.noun());
    let to_item = |value: String| {
        let choice = available.iter().find(|choice| choice.value == value).cloned().unwrap_or_default();
        PickedItem { value, label: choice.label, hint: choice.hint }
    };
    selected.into_iter().map(to_item).collect()
}
