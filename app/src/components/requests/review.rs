//! Forms to approve or reject one request, or several at once.

use governance::ids::{MemberId, RequestId};
use governance::wire::requests::RequestView;
use leptos::prelude::*;
use words::view;

use super::approve::{ApprovalContext, ApprovalStatus, ApproveButton, Question, approve_button};
use super::confirmations::Confirmations;
use super::draft::{DRAFT_FORM_ID, carried_draft};
use super::on_behalf_of::on_behalf_of_field;
use super::reject::{InlineRejectFields, REJECT_DIALOG_ID, RejectDialog, RejectionSubject, is_rejecting};
use super::superseded::ApproveOlderField;
use crate::components::accounts::StepUp;
use crate::form::{self, FormState, IdempotencyKeyInput};
use crate::islands::decision::DecisionBar;
use crate::kit::{Button, Field, Form, Glyph, Notice, Size, TextArea, Tone, Variant};
use crate::server_functions::requests::{ReviewRequest, ReviewRequests, join_reason_and_comment};
use crate::session::AvailableFactors;

/// Returns the reason and the comment of a submitted review form as one text.
pub fn submitted_text(form: &FormState) -> String {
    join_reason_and_comment(&form.value("reason", ""), &form.value("comment", ""))
}

/// The page to open after a decision.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AfterReviewRedirect {
    /// The number of the next request in the sidebar's list.
    pub next: Option<u64>,
    /// The query string of the sidebar's list, without the question mark. Empty unless the user came from the inbox.
    pub list_query: String,
}

impl AfterReviewRedirect {
    fn hidden_fields(self) -> impl IntoView {
        let Self { next, list_query: list } = self;
        view! {
            {next.map(|next| view! { <input type="hidden" name="next" value=next.to_string() /> })}
            {(!list.is_empty()).then(|| view! { <input type="hidden" name="list" value=list /> })}
        }
    }
}

/// The review form for one request. With JavaScript, it shows the decision as soon as it's submitted. If the review is
/// refused, the form shows the error and keeps the typed text.
#[component]
pub fn ReviewForm(
    request: RequestView,
    context: ApprovalContext,
    me: MemberId,
    form: FormState,
    after: AfterReviewRedirect,
    /// The user's second factors, if approving requires one.
    step_up: Option<AvailableFactors>,
) -> impl IntoView {
    let (id, number, superseded_by) = (request.id, request.number, request.superseded_by.clone());
    let is_last = request.can_approve.last;
    let cannot_help = context.cannot_help;
    let latest_comment = context.latest_comment.clone();
    let (rejected, problem) = (RejectionSubject::One(number), error_notice(&form));
    let name = on_behalf_of_field(&request.can_approve.names, me, &form, is_rejecting(&form));
    let fields = if is_rejecting(&form) {
        view! { {name} <InlineRejectFields subject=rejected form /> }.into_any()
    } else {
        let text = if form.refused.is_some() { submitted_text(&form) } else { carried_draft() };
        view! {
            <div class="form decision-fields">
                <ApprovalStatus is_last cannot_help latest_comment />
                <ApproveOlderField number newer=superseded_by />
                {name}
                {step_up.map(|available| view! { <StepUp available only="approve" form=form.clone() /> })}
                <Field name="comment" label=t!(decision.comment_label) error=form.error("comment")>
                    // The second label, below, would otherwise repeat the name.
                    <TextArea rows=1 placeholder=t!(decision.comment_placeholder) value=text attr:aria-label=t!(decision.comment_label) />
                </Field>
                <div class="review-buttons">
                    <ApproveButton request context />
                    <Button variant=Variant::DangerQuiet size=Size::Large icon=Glyph::X opens=REJECT_DIALOG_ID>{t!(decision.reject)}</Button>
                    <Button size=Size::Large name="verdict" value="comment">{t!(decision.comment_button)}</Button>
                    // On a phone, this takes the button's place until the box is open.
                    <label class="btn btn-lg decision-open" for="comment" aria-hidden="true" data-text=t!(decision.comment_button)></label>
                </div>
            </div>
            <RejectDialog subject=rejected />
        }
        .into_any()
    };
    view! {
        <DecisionBar>
            <Form action={form::action::<ReviewRequest>()} id=DRAFT_FORM_ID attr:data-draft=id.to_string()>
                {problem}
                <input type="hidden" name="request" value=id.to_string() />
                {after.hidden_fields()}
                <IdempotencyKeyInput />
                {fields}
            </Form>
        </DecisionBar>
    }
}

/// The review form for several requests. After submitting, the page shows the result for each.
#[component]
pub fn BulkReviewForm(
    requests: Vec<RequestId>,
    /// The comment from the previous bulk review, prefilled to retry the requests that were refused.
    previous_comment: String,
    confirmations: Confirmations,
    form: FormState,
    /// The user's second factors, if approving requires one.
    step_up: Option<AvailableFactors>,
) -> impl IntoView {
    let draft = format!("bulk {}", Vec::from_iter(requests.iter().map(ToString::to_string)).join(" "));
    let Confirmations { reasons: warnings, fingerprints } = confirmations;
    let (rejected, problem) = (RejectionSubject::Many(requests.len()), error_notice(&form));
    let fields = if is_rejecting(&form) {
        view! { <InlineRejectFields subject=rejected form /> }.into_any()
    } else {
        let count = requests.len();
        let (approve, reject) = (t!(decision.approve_all, count), t!(decision.reject_all, count));
        let question = (!warnings.is_empty()).then(|| Question {
            title: t!(decision.confirm_all_title, count),
            subject: ().into_any(),
            warnings,
            answer: t!(decision.confirm_all_button).to_owned(),
        });
        let comment = if form.refused.is_some() { submitted_text(&form) } else { previous_comment };
        view! {
            <div class="form decision-fields">
                <Field name="comment" label=t!(decision.comment_label) error=form.error("comment")>
                    <TextArea rows=1 placeholder=t!(decision.comment_each_placeholder) value=comment />
                </Field>
                {step_up.map(|available| view! { <StepUp available only="approve" form=form.clone() /> })}
                <div class="review-buttons">
                    {approve_button(approve, question)}
                    <Button variant=Variant::DangerQuiet size=Size::Large icon=Glyph::X opens=REJECT_DIALOG_ID>{reject}</Button>
                </div>
            </div>
            <RejectDialog subject=rejected />
        }
        .into_any()
    };
    view! {
        <DecisionBar>
            <Form action={form::action::<ReviewRequests>()} attr:data-bulk="" attr:data-draft=draft>
                {problem}
                {hidden_request_ids(requests)}
                <input type="hidden" name="confirmed" value=fingerprints />
                {fields}
            </Form>
        </DecisionBar>
    }
}

fn hidden_request_ids(requests: Vec<RequestId>) -> Vec<impl IntoView + use<>> {
    requests.into_iter().map(|id| view! { <input type="hidden" name="requests[]" value=id.to_string() /> }).collect()
}

/// Shows why the review was refused. Returns `None` if there is no error, such as after "Cancel".
fn error_notice(form: &FormState) -> Option<impl IntoView + use<>> {
    let refused = form.refused.clone().filter(|refused| !refused.message.is_empty())?;
    let message = refused.errors.get("requests").cloned().unwrap_or(refused.message);
    let details: Vec<_> = refused.details.into_iter().map(|detail| view! { <li>{detail}</li> }).collect();
    Some(view! {
        <Notice tone=Tone::Danger live=true>
            <p>{message}</p>
            {(!details.is_empty()).then(|| view! { <ul>{details}</ul> })}
        </Notice>
    })
}
