//! The audit log's filter form, active filter chips and export menu.

use governance::event::EventKind;
use governance::wire::audit::VerificationView;
use leptos::prelude::*;
use service::audit::export::Format;
use words::view;

use super::filters::{AuditQuery, field};
use super::kinds::{EventArea, KindPicker};
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::kit::{ActiveFilter, Checkbox, Filters, Glyph, Icon, Menu, MenuItem, Select};
use crate::moment::Moment;
use crate::pages::approvals::{InboxQuery, InboxTab};
use crate::pages::filters::{FilterChoices, Period, choice_label, count_folded_filters, has_chip, period_menu};

/// Renders the filter form. The request and session filters have no control, so they're kept in hidden fields and
/// removed through their chips.
pub fn filter_form(query: &AuditQuery, choices: &FilterChoices, moment: Moment) -> AnyView {
    let params = query.active_params();
    let hidden_fields = params.iter().filter(|(name, _)| [field::REQUEST, field::SESSION].contains(name));
    let hidden_fields: Vec<_> =
        hidden_fields.map(|(name, value)| view! { <input type="hidden" name=*name value=value.clone() /> }).collect();
    let kinds: Vec<String> =
        params.iter().filter(|(name, _)| *name == field::KIND).map(|(_, value)| value.clone()).collect();
    let active = count_folded_filters(&params);
    let value = |name: &str| query.value(name);
    let (text, actor, resource) = (value(field::TEXT), value(field::ACTOR), value(field::RESOURCE));
    let prominent = query.prominent;
    let period = Some(period_menu(query.days, moment, |days| query.url_for_days(days)));
    let (members, resources) = (choices.actors(&actor), choices.resources(&resource));
    view! {
        <Filters label=t!(audit.filters_label) search=t!(audit.search_placeholder) searched=text active period>
            {hidden_fields}
            <KindPicker name=field::KIND chosen=kinds />
            <Select name=field::ACTOR label=t!(audit.actor_label) blank=t!(audit.anyone) choices=members selected=actor />
            <Select name=field::RESOURCE label=t!(audit.resource_label) blank=t!(audit.anywhere) choices=resources selected=resource />
            <Checkbox name=field::PROMINENT label=t!(audit.important_only) checked=prominent />
        </Filters>
    }
    .into_any()
}

/// Returns a removable chip for each active filter.
pub fn active_filters(query: &AuditQuery, choices: &FilterChoices) -> Vec<ActiveFilter> {
    let filter = |(name, value): (&'static str, String)| {
        let label = match name {
            field::TEXT => t!(audit.active_search, text = reveal_hidden(&value).0),
            field::ACTOR => t!(audit.active_actor, name = choice_label(&choices.actors(&value), &value)),
            field::KIND => match (value.parse::<EventKind>(), EventArea::from_key(&value)) {
                (Ok(kind), _) => kind.title().to_owned(),
                (_, Some(area)) => area.filter_label(),
                _ => value.clone(),
            },
            field::RESOURCE => t!(audit.active_resource, resource = choice_label(&choices.resources(&value), &value)),
            field::REQUEST => t!(audit.active_request, request = reveal_hidden(&value).0),
            field::SESSION => t!(audit.active_session).to_owned(),
            field::PROMINENT => t!(audit.important_only).to_owned(),
            _ => value.clone(),
        };
        ActiveFilter::new(label, query.url_without(name, &value))
    };
    query.active_params().into_iter().filter(|(name, _)| has_chip(name)).map(filter).collect()
}

/// Renders the export menu. It says what the export contains and what each format is for, and links to the public key
/// that verifies signed exports.
pub fn export_menu(query: &AuditQuery, verification: &VerificationView, moment: Moment) -> AnyView {
    let count = verification.count;
    let filter_labels = query.active_filter_labels();
    let (label, description) = match filter_labels.len() {
        0 => (t!(audit.export_all_label), t!(audit.export_all, count)),
        count => {
            (t!(audit.export_filtered_label), t!(audit.export_filtered, count, filters = filter_labels.join(", ")))
        }
    };
    let formats = Format::ALL.map(|format| {
        let href = query.export_url(format, moment.zone);
        let hint = match (format, filter_labels.is_empty()) {
            (Format::Csv, _) => t!(audit.csv_hint),
            (Format::Jsonl, true) => t!(audit.signed_hint),
            (Format::Jsonl, false) => t!(audit.signed_filtered_hint),
        };
        view! {
            <MenuItem href icon=Glyph::Download>
                <span class="menu-words">{format.title()} <small>{hint}</small></span>
            </MenuItem>
        }
    });
    let key = verification.key.as_ref().map(|key| {
        let key_hint = t!(audit.public_key_hint, key);
        view! {
            <MenuItem href="/api/v1/audit-events/key.pem" icon=Glyph::Download>
                <span class="menu-words">{t!(audit.public_key)} <small>{key_hint}</small></span>
            </MenuItem>
        }
    });
    let quarters = [Period::LastQuarter, Period::ThisQuarter].map(|period| {
        let days = period.days(moment.today()).unwrap_or_default();
        let href = InboxQuery { view: InboxTab::Decided, days, ..InboxQuery::default() }.export_url(moment.zone);
        view! {
            <MenuItem href icon=Glyph::Download>
                <span class="menu-words">{period.title()} <small>{t!(audit.export_requests_hint)}</small></span>
            </MenuItem>
        }
    });
    let button = view! { <Icon glyph=Glyph::Download /> {t!(audit.export)} }.into_any();
    view! {
        <Menu id="audit-export-menu" label button class="btn btn-secondary" end=true>
            <p class="menu-label">{description}</p>
            {formats.collect_view()}
            {key}
            <MenuItem href="/audit/verify" icon=Glyph::ShieldCheck>{t!(verifier.title)}</MenuItem>
            <p class="menu-label">{t!(audit.export_requests)}</p>
            {quarters.collect_view()}
        </Menu>
    }
    .into_any()
}
