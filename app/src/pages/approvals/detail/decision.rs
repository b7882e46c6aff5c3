//! The forms at the end of a request's page, and the errors of all its forms.

use governance::StateName;
use governance::payloads::comparison::Comparison;
use governance::wire::requests::RequestWithContext;
use leptos::prelude::*;
use words::view;

use super::data::RequestPageData;
use crate::components::requests::approve::ApprovalContext;
use crate::components::requests::changes_requested::latest_comment;
use crate::components::requests::confirmations::Confirmations;
use crate::components::requests::decision::DecisionCard;
use crate::components::requests::dialogs::CommentForm;
use crate::components::requests::draft::carried_draft;
use crate::components::requests::review::{AfterReviewRedirect, submitted_text};
use crate::form::{self, FormState};
use crate::kit::{Notice, Tone};
use crate::server_functions::requests::{
    AllowOlderRequest, AskApprover, CancelRequest, CommentOnRequest, EndAccess, FinishRun, NudgeRequest,
    ReevaluateRequest, ResumeExecution, RetractApproval, ReviewRequest, RunRequestNow, StartRun,
};

pub(super) fn render(data: &mut RequestPageData) -> AnyView {
    let step_up = data.step_up.take();
    let request = data.request();
    let can_decide = data.can_decide();
    let review = form::state_for::<ReviewRequest>();
    let is_too_late = !request.can_approve.eligible && review.refused.is_some();
    let draft_comment = if is_too_late { submitted_text(&review) } else { carried_draft() };
    let form = if can_decide { review } else { FormState::default() };
    let list_params = data.sidebar.params();
    let after = AfterReviewRedirect {
        next: data.sidebar.next_request_number(request.id),
        list_query: form_urlencoded::Serializer::new(String::new()).extend_pairs(list_params).finish(),
    };
    let card = (request.state == StateName::Pending).then(|| {
        view! { <DecisionCard request=request.clone() me=data.me form context=approval_context(data) after step_up /> }
    });
    let card = match can_decide {
        true => card.into_any(),
        false => view! { <div id="no-decision" data-live="">{card}</div> }.into_any(),
    };
    let comment = form::state_for::<CommentOnRequest>();
    // A refused comment keeps its form, even if the user can review by now.
    let comment_form = (!can_decide || comment.refused.is_some())
        .then(|| view! { <CommentForm request=request.clone() form=comment draft_comment /> });
    // Live updates replace the review form only if this key changes, which keeps a half-written review.
    let newer = request.superseded_by.as_ref().map_or_else(String::new, |newer| newer.number.to_string());
    let live_key = if request.can_approve.eligible { format!("review {newer}") } else { "comment".to_owned() };
    view! { <div id="decision" data-live=live_key data-live-unsaid="#new-comment">{card} {comment_form}</div> }
        .into_any()
}

fn approval_context(data: &RequestPageData) -> ApprovalContext {
    let timeline = &data.overview.detail.timeline;
    let context = &data.overview.context;
    let request = RequestWithContext { view: data.request().clone(), context: context.clone() };
    ApprovalContext {
        follows_decision: form::notice_link().is_some(),
        latest_comment: latest_comment(timeline, data.me).cloned(),
        confirmations: Confirmations::for_request(&request),
        compared: context.comparison.as_ref().map(Comparison::shown_summary),
        cannot_help: context.progress.as_ref().is_some_and(|progress| progress.you_cannot_help),
    }
}

/// Renders the errors that stand at the top of the page, where live updates don't remove them.
pub(super) fn refusal_notices(data: &RequestPageData) -> Vec<AnyView> {
    let forms = [
        // A review's error stands next to its form, if there still is one.
        if data.can_decide() { FormState::default() } else { form::state_for::<ReviewRequest>() },
        form::state_for::<RetractApproval>(),
        form::state_for::<RunRequestNow>(),
        form::state_for::<StartRun>(),
        form::state_for::<FinishRun>(),
        form::state_for::<EndAccess>(),
        form::state_for::<AllowOlderRequest>(),
        form::state_for::<ResumeExecution>(),
        form::state_for::<ReevaluateRequest>(),
        form::state_for::<NudgeRequest>(),
        form::state_for::<AskApprover>(),
        form::state_for::<CancelRequest>(),
    ];
    forms.into_iter().filter_map(refusal_notice).collect()
}

fn refusal_notice(form: FormState) -> Option<AnyView> {
    let refused = form.refused.filter(|refused| !refused.message.is_empty())?;
    let messages = refused.details.into_iter().chain(refused.errors.into_values());
    let items = Vec::from_iter(messages.map(|message| view! { <li>{message}</li> }));
    let list = (!items.is_empty()).then(|| view! { <ul>{items}</ul> });
    Some(view! { <Notice tone=Tone::Danger live=true title=refused.message>{list}</Notice> }.into_any())
}
