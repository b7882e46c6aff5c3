//! The summary of a release's changes since the last deployment: "Since #35, deployed yesterday: image 1.0 → 1.1."

use governance::StateName;
use governance::change_summary::ImageChange;
use governance::comparison::Comparison;
use governance::wire::requests::RunView;
use leptos::prelude::*;
use words::view;

use super::super::rendered::RenderedPayload;
use super::summary::{card_class, change_list, line_list, link_lines, note, note_list};
use crate::kit::{Code, Glyph, Icon, VisuallyHidden};
use crate::moment::Moment;

/// More than in a summary of a whole payload, because these lines are all that changes.
const MIN_LINES: usize = 6;

/// A comparison with the URL of each line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LinkedComparison(Comparison);

impl LinkedComparison {
    pub fn new(mut comparison: Comparison, payload: &RenderedPayload) -> Self {
        link_lines(&mut comparison.summary.lines, payload);
        link_lines(&mut comparison.unchanged_dangers, payload);
        Self(comparison)
    }
}

#[component]
pub fn ComparisonCard(
    comparison: LinkedComparison,
    later_runs: Vec<RunView>,
    /// The line that says where the release comes from.
    source: AnyView,
    /// Whether the user is the requester.
    is_own: bool,
    moment: Moment,
) -> impl IntoView {
    let LinkedComparison(comparison) = comparison;
    let (summary, base) = (comparison.shown_summary(), &comparison.base);
    let link = view! { <a class="link" href=format!("/approvals/{}", base.id)>{format!("#{}", base.number)}</a> };
    let (when, changes) = (moment.ago(base.deployed_at), describe(&comparison));
    let heading = view! { {rich!(release.since, base = link, when, changes)} };
    let unapproved =
        (!base.approved_by_others).then(|| note(t!(release.base_unapproved, number = base.number).into_any(), true));
    let later_run = |run: RunView| {
        let text = view! { <a class="link" href=format!("/approvals/{}", run.id)>{run.describe_as_later()}</a> };
        note(text.into_any(), run.state != StateName::Succeeded)
    };
    let unchanged = Vec::from_iter(&comparison.unchanged_dangers);
    let unchanged = (comparison.folds_unchanged_dangers() && !unchanged.is_empty()).then(|| {
        view! {
            <details>
                <summary><Icon glyph=Glyph::ChevronRight /><span>{t!(release.unchanged_dangers, count = unchanged.len())}</span></summary>
                {line_list(&unchanged, summary.format)}
            </details>
        }
    });
    view! {
        <section id="summary" class=card_class(&summary)>
            <h2><VisuallyHidden>{t!(payload.summary_label)}</VisuallyHidden> {heading}</h2>
            {source}
            {unapproved}
            {later_runs.into_iter().map(later_run).collect_view()}
            {change_list(&summary, MIN_LINES)}
            {note_list(&summary, is_own)}
            {unchanged}
        </section>
    }
}

fn describe(comparison: &Comparison) -> AnyView {
    let Some(ImageChange { from, to, .. }) = comparison.leading_image().cloned() else {
        let (first, rest) = comparison.summary.headline.split_at_checked(1).unwrap_or_default();
        return format!("{}{rest}", first.to_lowercase()).into_any();
    };
    let more = Some(comparison.further_changes()).filter(|count| *count > 0).map(|count| t!(release.and_more, count));
    view! { {rich!(release.image, from = <Code>{from}</Code>, to = <Code>{to}</Code>)} {more} }.into_any()
}
