//! The audit log's filter form, active filter chips and export menu.

use governance::event::EventKind;
use governance::wire::audit::VerificationView;
use leptos::prelude::*;
use service::audit::export::Format;
use words::view;

use super::filters::{Wanted, field};
use super::kinds::{Area, KindPicker};
use crate::components::requests::visible::visible;
use crate::kit::{ActiveFilter, Checkbox, Filters, Glyph, Icon, Menu, MenuItem, Select};
use crate::moment::Moment;
use crate::pages::filters::{Choices, DayFields, day_in_words, label_of};

/// Renders the filter form. The request and session filters have no control, so they're kept in hidden fields and
/// removed through their chips.
pub fn filter_form(wanted: &Wanted, choices: &Choices) -> AnyView {
    let given = wanted.given();
    let kept = given.iter().filter(|(name, _)| [field::REQUEST, field::SESSION].contains(name));
    let kept: Vec<_> =
        kept.map(|(name, value)| view! { <input type="hidden" name=*name value=value.clone() /> }).collect();
    let kinds: Vec<String> =
        given.iter().filter(|(name, _)| *name == field::KIND).map(|(_, value)| value.clone()).collect();
    let active = given.iter().filter(|(name, _)| *name != field::TEXT).count() as u64;
    let value = |name: &str| wanted.value(name);
    let (text, actor, resource) = (value(field::TEXT), value(field::ACTOR), value(field::RESOURCE));
    let (days, prominent) = (wanted.days, wanted.prominent);
    let (members, resources) = (choices.actors(&actor), choices.resources(&resource));
    view! {
        <Filters label=t!(audit.filters_label) search=t!(audit.search_placeholder) searched=text active>
            {kept}
            <KindPicker name=field::KIND chosen=kinds />
            <Select name=field::ACTOR label=t!(audit.actor_label) blank=t!(audit.anyone) choices=members selected=actor />
            <Select name=field::RESOURCE label=t!(audit.resource_label) blank=t!(audit.anywhere) choices=resources selected=resource />
            <DayFields days />
            <Checkbox name=field::PROMINENT label=t!(audit.important_only) checked=prominent />
        </Filters>
    }
    .into_any()
}

/// Returns a removable chip for each active filter.
pub fn active_filters(wanted: &Wanted, choices: &Choices) -> Vec<ActiveFilter> {
    let filter = |(name, value): (&'static str, String)| {
        let label = match name {
            field::TEXT => t!(audit.active_search, text = visible(&value).0),
            field::ACTOR => t!(audit.active_actor, name = label_of(&choices.actors(&value), &value)),
            field::KIND => match (value.parse::<EventKind>(), Area::named(&value)) {
                (Ok(kind), _) => kind.title().to_owned(),
                (_, Some(area)) => area.all(),
                _ => value.clone(),
            },
            field::RESOURCE => t!(audit.active_resource, resource = label_of(&choices.resources(&value), &value)),
            field::REQUEST => t!(audit.active_request, request = visible(&value).0),
            field::SESSION => t!(audit.active_session).to_owned(),
            field::PROMINENT => t!(audit.important_only).to_owned(),
            _ => day_in_words(name, &value),
        };
        ActiveFilter::new(label, wanted.without(name, &value))
    };
    wanted.given().into_iter().map(filter).collect()
}

/// Renders the export menu. It says what the export contains and what each format is for, and links to the public key
/// that verifies signed exports.
pub fn exports(wanted: &Wanted, known: &VerificationView, moment: Moment) -> AnyView {
    let count = known.count;
    let narrowing = wanted.narrowing();
    let (label, what) = match narrowing.len() {
        0 => (t!(audit.export_all_label), t!(audit.export_all, count)),
        count => (t!(audit.export_filtered_label), t!(audit.export_filtered, count, filters = narrowing.join(", "))),
    };
    let formats = Format::ALL.map(|format| {
        let href = wanted.export(format, moment.zone);
        let good_for = match (format, narrowing.is_empty()) {
            (Format::Csv, _) => t!(audit.csv_hint),
            (Format::Jsonl, true) => t!(audit.signed_hint),
            (Format::Jsonl, false) => t!(audit.signed_filtered_hint),
        };
        view! {
            <MenuItem href icon=Glyph::Download>
                <span class="menu-words">{format.title()} <small>{good_for}</small></span>
            </MenuItem>
        }
    });
    let key = known.key.as_ref().map(|key| {
        let says = t!(audit.public_key_hint, key);
        view! {
            <MenuItem href="/api/v1/audit-events/key.pem" icon=Glyph::Download>
                <span class="menu-words">{t!(audit.public_key)} <small>{says}</small></span>
            </MenuItem>
        }
    });
    let button = view! { <Icon glyph=Glyph::Download /> {t!(audit.export)} }.into_any();
    view! {
        <Menu id="audit-export-menu" label button class="btn btn-secondary" end=true>
            <p class="menu-label">{what}</p>
            {formats.collect_view()}
            {key}
        </Menu>
    }
    .into_any()
}
