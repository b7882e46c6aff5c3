//! Renders the payload viewer as HTML, without scripts or inline styles. Ids and classes are short, because a page can
//! have thousands of them.

mod card;
mod comparison;
mod lines;
mod notes;
mod objects;
mod rows;
mod summary;
mod toolbar;

pub use card::{PayloadCard, PayloadViewer};
pub use comparison::{ComparisonCard, LinkedComparison};
pub use summary::{ChangeSummaryCard, LinkedSummary, danger_badge, danger_mark};

use governance::support::numbers::format_thousands;
use leptos::prelude::*;

use super::segments::StyledSegment;
use crate::components::requests::draft::KeepsDraft;
use crate::kit::non_empty;

fn render_segments(segments: Vec<StyledSegment>) -> Vec<AnyView> {
    let draw = |StyledSegment { text, class, is_changed: marked }: StyledSegment| match (class, marked) {
        ("", false) => text.into_any(),
        (class, false) => view! { <span class=class>{text}</span> }.into_any(),
        (class, true) => view! { <mark class=non_empty(class.to_owned())>{text}</mark> }.into_any(),
    };
    segments.into_iter().map(draw).collect()
}

/// Renders a link to another view of the payload.
fn viewer_link(href: String, class: &'static str, label: &'static str, is_current: bool) -> impl IntoView {
    view! {
        <KeepsDraft href=href.clone() label>
            <a class=class href=href aria-current=is_current.then_some("page")>{label}</a>
        </KeepsDraft>
    }
}

/// Renders a line number as a link to its line. It isn't a tab stop, because a page would have hundreds of them.
/// Keyboard users can use the toolbar's "go to line" field.
fn line_number_link(id: Option<String>, number: Option<usize>) -> Option<impl IntoView> {
    let id = id?;
    let href = format!("#{id}");
    Some(view! { <a id=id href=href tabindex="-1">{number}</a> })
}

/// Formats a count as "1 line" or "2,000 lines".
fn format_line_count(count: usize) -> String {
    t!(payload.folded_lines, count, number = format_thousands(count))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_have_thousands_separators() {
        assert_eq!(format_line_count(1), "1 line");
        assert_eq!(format_line_count(2_000), "2,000 lines");
    }
}
