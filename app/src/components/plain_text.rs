//! Renders reasons and results. They aren't treated as Markdown, because pipelines write them as often as people do.

use governance::support::markdown;
use governance::support::terminal::{Colour, TerminalStyle, collapse_progress};
use leptos::prelude::*;
use words::view;

use super::markdown::find_urls;
use super::requests::hidden_chars::{find_special_sequences, format_code_point, reveal_hidden};

/// A text with more lines or more bytes than this is collapsed.
const MAX_UNCOLLAPSED_LINES_AND_BYTES: (usize, usize) = (15, 1_600);
/// The size of the visible start of a collapsed text.
const PREVIEW_LINES_AND_BYTES: (usize, usize) = (10, 1_200);

/// Renders text with its line breaks, spaces and ANSI colours, and turns URLs into links. A long text is collapsed to a
/// preview that the user can expand.
#[component]
pub fn PlainText(#[prop(into)] text: String) -> impl IntoView {
    let text = collapse_progress(&text);
    let text = text.trim_end().trim_start_matches('\n');
    let (first, rest) = split_preview(text);
    let mut ink = TerminalStyle::default();
    let first = render_ansi(first, &mut ink);
    let rest = (!rest.is_empty()).then(|| render_ansi(rest, &mut ink));
    let rest = rest.map(|rest| {
        view! {
            <details class="plain-text-rest">
                <summary><span>{t!(text.show_all)}</span><span>{t!(text.show_less)}</span></summary>
                <div class="plain-text">{rest}</div>
            </details>
        }
    });
    view! { <div class="plain-text">{first}</div> {rest} }
}

/// Joins the text into one line, removes colours and reveals hidden characters, for use in lists.
pub fn one_line(text: &str) -> String {
    reveal_hidden(&markdown::plain(text)).0.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Splits a text into the visible preview and the collapsed rest.
fn split_preview(text: &str) -> (&str, &str) {
    if text.len() <= MAX_UNCOLLAPSED_LINES_AND_BYTES.1 && text.matches('\n').count() < MAX_UNCOLLAPSED_LINES_AND_BYTES.0
    {
        return (text, "");
    }
    let lines = text.match_indices('\n').nth(PREVIEW_LINES_AND_BYTES.0 - 1).map_or(text.len(), |(at, _)| at);
    if lines <= PREVIEW_LINES_AND_BYTES.1 {
        return (&text[..lines], &text[lines + 1..]);
    }
    // Split between lines if possible, or else between words.
    let first = &text[..text.floor_char_boundary(PREVIEW_LINES_AND_BYTES.1)];
    match first.rfind('\n') {
        Some(at) => (&text[..at], &text[at + 1..]),
        None => text.split_at(first.rfind(' ').map_or(first.len(), |at| at + 1)),
    }
}

/// Renders text with ANSI colours. `ink` carries the current style from one call to the next.
fn render_ansi(text: &str, ink: &mut TerminalStyle) -> Vec<AnyView> {
    let mut views = Vec::new();
    let (mut at, mut now, mut run) = (0, *ink, String::new());
    for sign in find_special_sequences(text, ink) {
        run.push_str(&text[at..sign.range.start]);
        at = sign.range.end;
        match sign.ink {
            None => run.extend(text[sign.range].chars().map(format_code_point)),
            Some(next) if next != now => {
                views.extend(render_styled(&std::mem::take(&mut run), now));
                now = next;
            }
            Some(_) => {}
        }
    }
    run.push_str(&text[at..]);
    views.extend(render_styled(&run, now));
    views
}

/// Renders text in one style. Returns `None` for empty text, which Leptos would render as a space.
fn render_styled(text: &str, ink: TerminalStyle) -> Option<AnyView> {
    (!text.is_empty()).then(|| match ansi_class(ink) {
        "" => render_with_links(text).into_any(),
        class => view! { <span class=class>{render_with_links(text)}</span> }.into_any(),
    })
}

pub(crate) fn render_with_links(text: &str) -> Vec<AnyView> {
    let plain = |part: &str| (!part.is_empty()).then(|| part.to_owned().into_any());
    let mut views = Vec::new();
    let mut at = 0;
    for address in find_urls(text) {
        views.extend(plain(&text[at..address.start]));
        at = address.end;
        let address = text[address].to_owned();
        let href = address.clone();
        views.push(view! { <a class="link" href=href rel="noopener nofollow">{address}</a> }.into_any());
    }
    views.extend(plain(&text[at..]));
    views
}

/// Returns the CSS class for an ANSI style, or an empty string for unstyled text.
pub fn ansi_class(ink: TerminalStyle) -> &'static str {
    match (ink.colour, ink.bold) {
        (None, false) => "",
        (None, true) => "ink-bold",
        (Some(Colour::Grey), false) => "ink-grey",
        (Some(Colour::Grey), true) => "ink-grey ink-bold",
        (Some(Colour::Red), false) => "ink-red",
        (Some(Colour::Red), true) => "ink-red ink-bold",
        (Some(Colour::Green), false) => "ink-green",
        (Some(Colour::Green), true) => "ink-green ink-bold",
        (Some(Colour::Yellow), false) => "ink-yellow",
        (Some(Colour::Yellow), true) => "ink-yellow ink-bold",
        (Some(Colour::Blue), false) => "ink-blue",
        (Some(Colour::Blue), true) => "ink-blue ink-bold",
        (Some(Colour::Magenta), false) => "ink-magenta",
        (Some(Colour::Magenta), true) => "ink-magenta ink-bold",
        (Some(Colour::Cyan), false) => "ink-cyan",
        (Some(Colour::Cyan), true) => "ink-cyan ink-bold",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_text_is_split_between_lines_without_loss() {
        let list: String = (0..40).map(|line| format!("- {line}\n")).collect();
        let (first, rest) = split_preview(&list);
        assert_eq!((first.lines().count(), format!("{first}\n{rest}")), (PREVIEW_LINES_AND_BYTES.0, list.clone()));
        let long = "word ".repeat(1_000);
        let (first, rest) = split_preview(&long);
        assert!(first.len() <= PREVIEW_LINES_AND_BYTES.1 && first.ends_with(' ') && format!("{first}{rest}") == long);
        let solid = "é".repeat(2_000);
        let (first, rest) = split_preview(&solid);
        assert_eq!(format!("{first}{rest}"), solid);
        assert_eq!(split_preview("short\ntext"), ("short\ntext", ""));
    }

    #[test]
    fn one_line_joins_lines_and_reveals_invisible_characters() {
        assert_eq!(one_line("Scale to 2*3*4\n\n- \u{1b}[31mnow\u{1b}[0m\u{202e}"), "Scale to 2*3*4 - now⟨U+202E⟩");
    }
}
