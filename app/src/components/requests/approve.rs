//! The button that approves one request. Where a tap could be a slip, it opens a dialog that asks once more.

use governance::Risk;
use governance::change_summary::ChangeSummary;
use governance::wire::requests::RequestView;
use leptos::prelude::*;
use words::view;

use super::badges::headline;
use super::review::submitting_template;
use crate::components::payload::DangerBadge;
use crate::kit::{Button, Dialog, Glyph, Size, Tone, Variant};

const DIALOG_ID: &str = "confirm-approval";

/// The circumstances of an approval that aren't in the request's view.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ApprovalContext {
    /// Whether the page opened by itself after the decision on another request. A second tap that was meant for that
    /// request would hit this button.
    pub follows_decision: bool,
    /// The name of the approver whose request for changes is still open.
    pub changes_requested_by: Option<String>,
    /// The number of requests for changes so far. The server refuses the approval if there are more by then.
    pub change_requests: usize,
    pub comments: usize,
}

#[component]
pub fn ApproveButton(request: RequestView, context: ApprovalContext) -> impl IntoView {
    let number = request.number;
    let warnings: Vec<String> = (context.changes_requested_by.iter())
        .map(|name| t!(decision.confirm_changes_requested, name))
        .chain((request.risk == Risk::Critical).then(|| t!(decision.confirm_critical).to_owned()))
        .collect();
    let label = t!(decision.approve, number);
    let button = if warnings.is_empty() && !context.follows_decision {
        view! { <Button variant=Variant::Primary size=Size::Large icon=Glyph::Check name="verdict" value="approve">{label}</Button> }.into_any()
    } else {
        let dangers = request.payload.dangers;
        let changes = request.payload.summary.as_ref().filter(|summary| !summary.lines.is_empty());
        let changes = changes
            .map(|ChangeSummary { headline, .. }| view! { <p>{headline.clone()} " " <DangerBadge dangers /></p> });
        let subject = headline(&request);
        view! {
            <Button variant=Variant::Primary size=Size::Large icon=Glyph::Check opens=DIALOG_ID>{label}</Button>
            <Dialog id=DIALOG_ID title=t!(decision.confirm_title, number)>
                <div role="status"></div>
                {submitting_template("approve", Glyph::CircleCheck, Tone::Ok, t!(decision.sending_approval))}
                <p class="font-medium">{subject}</p>
                {changes}
                {warnings.into_iter().map(|warning| view! { <p>{warning}</p> }).collect_view()}
                <div class="dialog-footer">
                    <Button closes=DIALOG_ID variant=Variant::Ghost>{t!(decision.cancel)}</Button>
                    <Button variant=Variant::Primary name="verdict" value="approve">{t!(decision.confirm_button, number)}</Button>
                </div>
            </Dialog>
        }
        .into_any()
    };
    // A live update replaces only the button, and only after a request for changes.
    view! {
        <div id="approve" data-live=context.change_requests.to_string()>
            <input type="hidden" name="changeRequests" value=context.change_requests.to_string() />
            {button}
        </div>
    }
}

/// Says whether this approval is the last one, and links to the comments.
#[component]
pub fn ApprovalStatus(is_last: bool, comments: usize) -> impl IntoView {
    let last = is_last.then(|| view! { <strong>{t!(decision.last_approval)}</strong> });
    let comments =
        (comments > 0).then(|| view! { <a class="link" href="#comments">{t!(inbox.comments, count = comments)}</a> });
    view! { <p id="approval-status" class="decision-status" data-live="">{last} {comments}</p> }
}
