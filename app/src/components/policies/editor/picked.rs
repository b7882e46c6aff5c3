//! A field to select teams, roles or members.

use leptos::prelude::*;

use super::choices::{as_values, with_missing};
use super::picker::{Chosen, Kind, Picker};
use super::typed::Typed;
use crate::kit::{CheckboxGroup, Choice, ChoiceLayout};

/// With more options than this, the field is a searchable picker instead of checkboxes.
const OPEN: usize = 12;

/// Selects teams, roles or members, with checkboxes for a few options and a search field for many.
#[component]
pub(super) fn People(
    form: Typed,
    name: &'static str,
    legend: &'static str,
    kind: Kind,
    known: Vec<Choice>,
    stored: Vec<String>,
) -> impl IntoView {
    let selected = form.values(name, &as_values(&known, &stored));
    if known.len() > OPEN {
        let hint = match kind {
            Kind::Members => t!(editor.pick_members_hint),
            _ => t!(editor.pick_hint),
        };
        return view! { <Picker form name legend kind chosen=chosen(&known, selected, kind) hint /> }.into_any();
    }
    let choices = with_missing(&known, &selected, kind.noun());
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
    view! { <CheckboxGroup name=name_of_list legend layout=ChoiceLayout::Columns choices selected error=form.error(name) /> }
        .into_any()
}

/// Looks up the labels of the selected values. Values that no longer exist get a hint.
fn chosen(known: &[Choice], selected: Vec<String>, kind: Kind) -> Vec<Chosen> {
    let known = with_missing(known, &selected, kind.noun());
    let one = |value: String| {
        let choice = known.iter().find(|choice| choice.value == value).cloned().unwrap_or_default();
        Chosen { value, label: choice.label, hint: choice.hint }
    };
    selected.into_iter().map(one).collect()
}
