//! Renders the payload viewer as HTML, without scripts or inline styles. Ids and classes are short, because a page can
//! have thousands of them.

mod card;
mod lines;
mod notes;
mod rows;
mod tools;

pub use card::{PayloadCard, Reader};

use leptos::prelude::*;

use super::segments::Segment;
use crate::kit::given;

fn drawn(segments: Vec<Segment>) -> Vec<AnyView> {
    let draw = |Segment { text, class, marked }: Segment| match (class, marked) {
        ("", false) => text.into_any(),
        (class, false) => view! { <span class=class>{text}</span> }.into_any(),
        (class, true) => view! { <mark class=given(class.to_owned())>{text}</mark> }.into_any(),
    };
    segments.into_iter().map(draw).collect()
}

/// Renders a line number as a link to its line. It isn't a tab stop, because a page would have a thousand of them.
/// Keyboard users can use the toolbar's "go to line" field.
fn number(id: Option<String>, number: Option<usize>) -> Option<impl IntoView> {
    let id = id?;
    let href = format!("#{id}");
    Some(view! { <a id=id href=href tabindex="-1">{number}</a> })
}

/// Formats a count as "1 line" or "2,000 lines".
fn line_count(count: usize) -> String {
    t!(payload.folded_lines, count, number = thousands(count))
}

/// Formats a number with thousands separators: "1,234,567".
fn thousands(number: usize) -> String {
    let digits = number.to_string();
    let mut out = String::new();
    for (index, digit) in digits.char_indices() {
        if index > 0 && (digits.len() - index).is_multiple_of(3) {
            out.push(',');
        }
        out.push(digit);
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn large_numbers_are_read_in_threes() {
        assert_eq!([0, 999, 1_000, 1_234_567].map(thousands), ["0", "999", "1,000", "1,234,567"]);
        assert_eq!(line_count(1), "1 line");
        assert_eq!(line_count(2_000), "2,000 lines");
    }
}
