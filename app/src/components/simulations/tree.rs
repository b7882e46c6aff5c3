//! Renders a finding, the result of one check in a policy's evaluation, as a tree of the checks that explain it.

use governance::evaluation::Finding;
use leptos::prelude::*;

use crate::kit::{Glyph, Icon, VisuallyHidden};

/// Shows a finding that expands to its reasons.
#[component]
pub(super) fn FindingTree(
    finding: Finding,
    /// Whether the finding starts expanded.
    #[prop(optional)]
    open: bool,
) -> impl IntoView {
    let Finding { holds, description, because, .. } = finding;
    let line = move || finding_line(holds, description.clone());
    if because.is_empty() {
        return view! { <p class="requirement">{line()}</p> }.into_any();
    }
    view! {
        <details class="finding" open=open>
            <summary><Icon glyph=Glyph::ChevronRight class="icon-sm" /> {line()}</summary>
            <FindingReasons because />
        </details>
    }
    .into_any()
}

/// Lists a finding's reasons, fully expanded.
#[component]
pub(super) fn FindingReasons(because: Vec<Finding>) -> impl IntoView {
    let reasons = because.into_iter().map(|finding| view! { <li><FindingTree finding open=true /></li> });
    view! { <ul class="findings">{reasons.collect_view()}</ul> }.into_any()
}

fn finding_line(holds: bool, text: String) -> impl IntoView {
    let (glyph, class, word) = if holds {
        (Glyph::CircleCheck, "icon-sm text-ok", t!(simulator.icon_yes))
    } else {
        (Glyph::CircleX, "icon-sm text-muted", t!(simulator.icon_no))
    };
    view! {
        <Icon glyph class />
        <span><VisuallyHidden>{word}</VisuallyHidden>{text}</span>
    }
}
