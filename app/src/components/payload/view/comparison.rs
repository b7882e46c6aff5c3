//! The summary of a release's changes since the last deployment: "1.0.0 → 1.1.0. No other setting changed."

use governance::payloads::comparison::Comparison;
use leptos::prelude::*;
use words::view;

use super::super::rendered::RenderedPayload;
use super::summary::{
    VersionFollowers, card_class, change_list, folded_lines, heading_object, link_lines, link_summary, note_list,
};
use crate::kit::VisuallyHidden;

/// More than in a summary of a whole payload, because these lines are all that changes.
const MIN_LINES: usize = 6;

/// A comparison with the URL of each line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LinkedComparison {
    comparison: Comparison,
    followers: VersionFollowers,
}

impl LinkedComparison {
    pub fn new(mut comparison: Comparison, payload: &RenderedPayload) -> Self {
        let followers = link_summary(&mut comparison.summary, payload);
        link_lines(&mut comparison.unchanged_dangers, payload);
        Self { comparison, followers }
    }

    /// Renders the dangers that the last deployment had, too, unless the summary lists them.
    pub fn unchanged_dangers(&self) -> Option<AnyView> {
        let comparison = &self.comparison;
        let lines = Vec::from_iter(&comparison.unchanged_dangers);
        if lines.is_empty() || !comparison.folds_unchanged_dangers() {
            return None;
        }
        let title = t!(release.unchanged_dangers, count = lines.len());
        Some(view! { <div class="changes">{folded_lines(title, &lines, comparison.summary.format)}</div> }.into_any())
    }
}

#[component]
pub fn ComparisonCard(
    comparison: LinkedComparison,
    /// The links to the base, the commit and the run.
    source: Option<AnyView>,
    commits: Option<AnyView>,
    /// Whether the user is the requester.
    is_own: bool,
) -> impl IntoView {
    let LinkedComparison { comparison, followers } = comparison;
    let heading = comparison.summary.heading();
    let object = heading_object(&heading);
    let mut summary = comparison.shown_summary();
    summary.lines.retain(|line| !heading.lines.contains(line));
    let same = comparison.same_as.map(|number| view! { <p class="changes-note">{t!(release.same_as, number)}</p> });
    view! {
        <section id="summary" class=card_class(&summary)>
            <h2><VisuallyHidden>{t!(payload.summary_label)}</VisuallyHidden> {heading.text}</h2>
            <p class="row-meta changes-source">{object} {source}</p>
            {change_list(&summary, MIN_LINES)}
            {same}
            {note_list(&summary, is_own)}
            {commits}
            {followers.render(summary.format)}
        </section>
    }
}
