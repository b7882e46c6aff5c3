//! Controls to navigate a long payload: go to a line, change the part, and fold or unfold.

use governance::support::numbers::format_thousands;
use leptos::prelude::*;
use words::view;

use super::super::rendered::{RenderedPayload, RenderedPayloadBody};
use crate::components::requests::draft::KeepsDraft;
use crate::kit::{Button, Glyph, Icon, LinkButton, Size, TextInput, Variant};

/// Texts up to this length fit on a screen, and get no "go to line" or "fold all" controls.
const MAX_SHORT_TEXT_LINES: usize = 40;

/// Renders the controls above the text.
pub fn render_toolbar(rendered: &RenderedPayload) -> impl IntoView + use<> {
    let (options, long) = (rendered.options.clone(), is_long(rendered));
    let folds = match &rendered.body {
        RenderedPayloadBody::Lines(lines) => {
            lines.iter().enumerate().any(|(index, line)| line.fold_end > index + 1 && !line.is_preamble)
        }
        _ => false,
    };
    let toggle = |href: String, text: &'static str| {
        view! { <KeepsDraft href=href.clone() label=text><LinkButton href size=Size::Small variant=Variant::Ghost>{text}</LinkButton></KeepsDraft> }
    };
    let mut toggled = options.clone();
    let fold = (folds && long).then(|| {
        toggled.folded = !toggled.folded;
        toggle(toggled.href(), if options.folded { t!(payload.unfold_all) } else { t!(payload.fold_all) })
    });
    let mut changes_only = options.clone();
    (changes_only.show_all_lines, changes_only.part, changes_only.line) = (false, 0, None);
    let context = options.show_all_lines.then(|| toggle(changes_only.href(), t!(payload.only_changes)));
    let any = fold.is_some() || context.is_some();
    any.then(|| view! { <div class="reader-tools"><div class="actions">{fold} {context}</div></div> })
}

fn is_long(rendered: &RenderedPayload) -> bool {
    rendered.part_count > 1 || rendered.lines.2 > MAX_SHORT_TEXT_LINES
}

/// Renders the "go to line" form below a long text.
pub fn render_line_form(rendered: &RenderedPayload) -> impl IntoView + use<> {
    let options = rendered.options.clone();
    let settings: Vec<_> = options
        .query_params()
        .into_iter()
        .map(|(key, value)| view! { <input type="hidden" name=key value=value /> })
        .collect();
    let two_texts = rendered.has_before && matches!(rendered.body, RenderedPayloadBody::Rows(_));
    let (label, example) = if two_texts {
        (t!(payload.line_label_in_diff), "A12")
    } else {
        (t!(payload.line_label), t!(payload.line_placeholder))
    };
    is_long(rendered).then(|| {
        let key = options.query_key("line");
        view! {
            <form method="get" action=format!("{}#{}", options.page(), options.card_id()) class="reader-find">
                {settings}
                <TextInput name=key.clone() id=format!("{key}-sought") label placeholder=example autocomplete="off" mono=true />
                <Button size=Size::Small>{t!(payload.go_to_line)}</Button>
                {two_texts.then(|| view! { <span class="text-sm text-muted" aria-hidden="true">{t!(payload.line_hint_in_diff)}</span> })}
            </form>
        }
    })
}

/// Renders the pagination below the text, if there is more than one part.
pub fn render_pagination(rendered: &RenderedPayload) -> impl IntoView + use<> {
    let (options, part, parts, (first, last, all)) =
        (rendered.options.clone(), rendered.part, rendered.part_count, rendered.lines);
    let what = if matches!(rendered.body, RenderedPayloadBody::Rows(_)) { t!(payload.rows) } else { t!(payload.lines) };
    let summary = t!(
        payload.part_summary,
        unit = what,
        first = format_thousands(first),
        last = format_thousands(last),
        total = format_thousands(all),
        part = format_thousands(part),
        parts = format_thousands(parts)
    );
    let link = |part: usize, label: &'static str, before: Option<Glyph>, after: Option<Glyph>| {
        let (href, icon) = (options.with_part(part).href(), |glyph| view! { <Icon glyph /> });
        view! {
            <KeepsDraft href=href.clone() label>
                <LinkButton href size=Size::Small>{before.map(icon)} {label} {after.map(icon)}</LinkButton>
            </KeepsDraft>
        }
    };
    let back = (part > 1).then(|| {
        [
            link(1, t!(payload.first_part), None, None),
            link(part - 1, t!(payload.previous_part), Some(Glyph::ChevronLeft), None),
        ]
    });
    let forward = (part < parts).then(|| {
        [
            link(part + 1, t!(payload.next_part), None, Some(Glyph::ChevronRight)),
            link(parts, t!(payload.last_part), None, None),
        ]
    });
    (parts > 1).then(|| {
        view! { <nav class="pagination reader-parts" aria-label=t!(payload.parts_label)><p>{summary}</p><div class="actions">{back} {forward}</div></nav> }
    })
}
