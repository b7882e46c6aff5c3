//! Controls to navigate a long payload: go to a line, change the part, and fold or unfold.

use leptos::prelude::*;
use words::view;

use super::super::shown::{Body, Shown};
use super::thousands;
use crate::kit::{Button, Glyph, Icon, LinkButton, Size, TextInput, Variant};

/// Texts up to this length fit on a screen, and get no "go to line" or "fold all" controls.
const GLANCE: usize = 40;

/// Renders the controls above the text.
pub fn tools(shown: &Shown) -> impl IntoView + use<> {
    let reading = shown.reading.clone();
    let long = shown.parts > 1 || shown.lines.2 > GLANCE;
    let folds = match &shown.body {
        Body::Lines(lines) => lines.iter().enumerate().any(|(index, line)| line.end > index + 1),
        _ => false,
    };
    let toggle = |href: String, says: &'static str| {
        view! { <LinkButton href size=Size::Small variant=Variant::Ghost>{says}</LinkButton> }
    };
    let mut other = reading.clone();
    let fold = (folds && long).then(|| {
        other.folded = !other.folded;
        toggle(other.href(), if reading.folded { t!(payload.unfold_all) } else { t!(payload.fold_all) })
    });
    let mut fewer = reading.clone();
    (fewer.all, fewer.part, fewer.line) = (false, 0, None);
    let context = reading.all.then(|| toggle(fewer.href(), t!(payload.only_changes)));
    let settings: Vec<_> = reading
        .settings()
        .into_iter()
        .map(|(key, value)| view! { <input type="hidden" name=key value=value /> })
        .collect();
    let two_texts = shown.before && matches!(shown.body, Body::Rows(_));
    let (label, example) = if two_texts {
        (t!(payload.line_label_in_diff), "A12")
    } else {
        (t!(payload.line_label), t!(payload.line_placeholder))
    };
    let find = long.then(|| {
        let key = reading.key("line");
        view! {
            <form method="get" action=format!("{}#{}", reading.page(), reading.card()) class="reader-find">
                {settings}
                <TextInput name=key.clone() id=format!("{key}-sought") label placeholder=example autocomplete="off" mono=true />
                <Button size=Size::Small>{t!(payload.go_to_line)}</Button>
            </form>
        }
    });
    let any = fold.is_some() || context.is_some() || find.is_some();
    any.then(|| view! { <div class="reader-tools">{find} <div class="actions">{fold} {context}</div></div> })
}

/// Renders the pagination below the text, if there is more than one part.
pub fn part_links(shown: &Shown) -> impl IntoView + use<> {
    let (reading, part, parts, (first, last, all)) = (shown.reading.clone(), shown.part, shown.parts, shown.lines);
    let what = if matches!(shown.body, Body::Rows(_)) { t!(payload.rows) } else { t!(payload.lines) };
    let says = t!(
        payload.part_summary,
        unit = what,
        first = thousands(first),
        last = thousands(last),
        total = thousands(all),
        part = thousands(part),
        parts = thousands(parts)
    );
    let to = |part: usize| reading.part(part).href();
    let back = (part > 1).then(|| {
        view! {
            <LinkButton href=to(1) size=Size::Small>{t!(payload.first_part)}</LinkButton>
            <LinkButton href=to(part - 1) size=Size::Small icon=Glyph::ChevronLeft>{t!(payload.previous_part)}</LinkButton>
        }
    });
    let on = (part < parts).then(|| {
        view! {
            <LinkButton href=to(part + 1) size=Size::Small>{t!(payload.next_part)} <Icon glyph=Glyph::ChevronRight /></LinkButton>
            <LinkButton href=to(parts) size=Size::Small>{t!(payload.last_part)}</LinkButton>
        }
    });
    (parts > 1).then(|| {
        view! { <nav class="pagination reader-parts" aria-label=t!(payload.parts_label)><p>{says}</p><div class="actions">{back} {on}</div></nav> }
    })
}
