//! Notices above a payload, such as warnings about invisible characters or masked secrets.

use leptos::prelude::*;
use words::view;

use super::super::reading::Reading;
use super::super::shown::{Body, Shown};
use crate::kit::{Glyph, Icon, Notice, Tone};

/// Renders every notice that applies to the payload.
pub fn notes(shown: &Shown) -> impl IntoView + use<> {
    let uncompared = shown.uncompared.then(|| {
        view! {
            <div class="px-4 py-3">
                <Notice tone=Tone::Warn title=t!(payload.too_long_title)>
                    {t!(payload.too_long_text)}
                </Notice>
            </div>
        }
    });
    let is_empty = shown.parts <= 1
        && matches!(&shown.body, Body::Lines(lines) if lines.iter().all(|line| line.segments.iter().all(|part| part.text.is_empty())));
    let empty = is_empty.then(|| {
        view! {
            <div class="px-4 py-3">
                <Notice tone=Tone::Warn title=t!(payload.empty_title)>{t!(payload.empty_text)}</Notice>
            </div>
        }
    });
    let line_ends = shown.line_ends.map(|(old, new)| {
        view! { <p class="reader-note"><Icon glyph=Glyph::Info /> {t!(payload.line_endings_changed, old, new)}</p> }
    });
    view! {
        {hidden(shown.hidden)}
        {uncompared}
        {empty}
        {shown.secrets.then(|| secrets(&shown.reading))}
        {line_ends}
    }
}

fn hidden(count: usize) -> Option<impl IntoView> {
    (count > 0).then(|| {
        view! {
            <div class="px-4 py-3">
                <Notice tone=Tone::Warn title=t!(payload.invisible_title, count)>
                    {t!(payload.invisible_text)}
                </Notice>
            </div>
        }
    })
}

/// Says that the payload contains secrets, with a link to reveal or mask them.
fn secrets(reading: &Reading) -> impl IntoView + use<> {
    let (says, does) = if reading.secrets {
        (t!(payload.secrets_visible), t!(payload.hide_secrets))
    } else {
        (t!(payload.secrets_hidden), t!(payload.show_secrets))
    };
    let mut other = reading.clone();
    other.secrets = !reading.secrets;
    let href = other.href();
    view! { <p class="reader-note"><Icon glyph=Glyph::Lock /> {says} " " <a class="link" href=href>{does}</a></p> }
}
