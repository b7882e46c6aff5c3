//! Notices above a payload, such as warnings about invisible characters or masked secrets.

use leptos::prelude::*;
use words::view;

use super::super::options::ViewerOptions;
use super::super::rendered::{RenderedPayload, RenderedPayloadBody};
use crate::kit::{Glyph, Icon, Notice, Tone};

/// Renders every notice that applies to the payload.
pub fn render_notices(rendered: &RenderedPayload) -> impl IntoView + use<> {
    let uncompared = rendered.too_large_to_diff.then(|| {
        view! {
            <div class="px-4 py-3">
                <Notice tone=Tone::Warn title=t!(payload.too_long_title)>
                    {t!(payload.too_long_text)}
                </Notice>
            </div>
        }
    });
    let is_empty = rendered.part_count <= 1
        && matches!(&rendered.body, RenderedPayloadBody::Lines(lines) if lines.iter().all(|line| line.segments.iter().all(|part| part.text.is_empty())));
    let empty = is_empty.then(|| {
        view! {
            <div class="px-4 py-3">
                <Notice tone=Tone::Warn title=t!(payload.empty_title)>{t!(payload.empty_text)}</Notice>
            </div>
        }
    });
    let line_ends = rendered.line_ends.map(|(old, new)| {
        view! { <p class="reader-note"><Icon glyph=Glyph::Info /> {t!(payload.line_endings_changed, old, new)}</p> }
    });
    view! {
        {invisible_chars_notice(rendered.invisible_chars)}
        {uncompared}
        {empty}
        {rendered.has_secrets.then(|| secrets_notice(&rendered.options))}
        {line_ends}
    }
}

fn invisible_chars_notice(count: usize) -> Option<impl IntoView> {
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
fn secrets_notice(options: &ViewerOptions) -> impl IntoView + use<> {
    let (status, link_text) = if options.reveal_secrets {
        (t!(payload.secrets_visible), t!(payload.hide_secrets))
    } else if options.locks_secrets {
        (t!(payload.secrets_locked), "")
    } else {
        (t!(payload.secrets_hidden), t!(payload.show_secrets))
    };
    let mut toggled = options.clone();
    toggled.reveal_secrets = !options.reveal_secrets;
    let link = (!options.locks_secrets).then(|| super::viewer_link(toggled.href(), "link", link_text, false));
    view! { <p class="reader-note"><Icon glyph=Glyph::Lock /><span class="min-w-0 flex-1">{status} " " {link}</span></p> }
}
