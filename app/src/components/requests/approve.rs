//! The button that approves. Where a tap could be a slip, it opens a dialog that asks once more.

use governance::payloads::change_summary::ChangeSummary;
use governance::wire::events::EventView;
use governance::wire::requests::RequestView;
use leptos::prelude::*;
use words::view;

use super::badges::headline;
use super::changes_requested::comment_text;
use super::confirmations::Confirmations;
use super::hidden_chars::reveal_hidden;
use crate::kit::{Button, Dialog, Glyph, Icon, Size, Variant};

const DIALOG_ID: &str = "confirm-approval";

/// The circumstances of an approval that aren't in the request's view.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ApprovalContext {
    /// Whether the page opened by itself after the decision on another request. A second tap that was meant for that
    /// request would hit this button.
    pub follows_decision: bool,
    pub latest_comment: Option<EventView>,
    pub confirmations: Confirmations,
    /// The changes since the last deployment, which stand in for those of the whole payload.
    pub compared: Option<ChangeSummary>,
    /// Whether the approval wouldn't bring the request closer to being approved.
    pub cannot_help: bool,
}

#[component]
pub fn ApproveButton(request: RequestView, context: ApprovalContext) -> impl IntoView {
    let number = request.number;
    let Confirmations { reasons: mut warnings, fingerprints } = context.confirmations;
    warnings.extend(context.follows_decision.then(|| t!(decision.confirm_next).to_owned()));
    let changes =
        context.compared.as_ref().or(request.payload.summary.as_ref()).filter(|summary| !summary.lines.is_empty());
    let changes = changes.map(describe_changes);
    let live_key = format!("{fingerprints} {}", changes.as_deref().unwrap_or_default());
    let changes = changes.map(|text| view! { <p>{text}</p> });
    let question = (!warnings.is_empty()).then(|| {
        let subject = view! { <p class="font-medium">{headline(&request)}</p> {changes} }.into_any();
        Question {
            title: t!(decision.confirm_title, number),
            subject,
            warnings,
            answer: t!(decision.confirm_button, number),
        }
    });
    let button = approve_button(t!(decision.approve, number), question);
    // A live update replaces only the button, and only if its summary or its warnings change.
    view! {
        <div id="approve" data-live=live_key>
            <input type="hidden" name="confirmed" value=fingerprints />
            {button}
        </div>
    }
}

/// Returns the headline, and the dangers.
pub fn describe_changes(summary: &ChangeSummary) -> String {
    match summary.dangers {
        dangers if dangers.is_empty() => {
            t!(decision.confirm_summary, headline = summary.headline.trim_end_matches('.'))
        }
        dangers => t!(decision.confirm_dangers, headline = summary.headline, dangers = dangers.phrase_for_all()),
    }
}

/// The content of the dialog that asks once more.
pub(super) struct Question {
    pub title: String,
    pub subject: AnyView,
    pub warnings: Vec<String>,
    /// The label of the button that approves.
    pub answer: String,
}

/// Renders a button that approves, or that opens a dialog if there is a question.
pub(super) fn approve_button(label: String, question: Option<Question>) -> AnyView {
    let Some(Question { title, subject, warnings, answer }) = question else {
        return view! { <Button variant=Variant::Primary size=Size::Large icon=Glyph::Check name="verdict" value="approve">{label}</Button> }.into_any();
    };
    view! {
        <Button variant=Variant::Primary size=Size::Large icon=Glyph::Check opens=DIALOG_ID>{label}</Button>
        <Dialog id=DIALOG_ID title>
            {subject}
            {warnings.into_iter().map(|warning| view! { <p>{warning}</p> }).collect_view()}
            <div class="dialog-footer">
                <Button closes=DIALOG_ID variant=Variant::Ghost>{t!(decision.cancel)}</Button>
                <Button variant=Variant::Primary name="verdict" value="approve">{answer}</Button>
            </div>
        </Dialog>
    }
    .into_any()
}

/// Says whether this approval is the last one or isn't needed. The latest comment can be a warning, so it stands here too.
#[component]
pub fn ApprovalStatus(is_last: bool, cannot_help: bool, latest_comment: Option<EventView>) -> impl IntoView {
    let last = is_last.then(|| view! { <strong>{t!(decision.last_approval)}</strong> });
    let unneeded = cannot_help.then(|| view! { <span>{t!(decision.not_needed)}</span> });
    let comment = latest_comment.map(|comment| {
        let name = reveal_hidden(&comment.actor_name()).0;
        let text = comment_text(&comment);
        let href = format!("#event-{}", comment.sequence);
        view! { <a class="decision-comment" href=href><Icon glyph=Glyph::MessageSquare /> <bdi>{name}</bdi> ": " <bdi>{text}</bdi></a> }
    });
    view! { <p id="approval-status" class="decision-status" data-live="">{last} {unneeded} {comment}</p> }
}
