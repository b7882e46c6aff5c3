//! Loads the selected requests, and decides which of them the page can review.

use governance::ids::RequestId;
use governance::payloads::change_summary::PayloadFormat;
use governance::payloads::danger::Doubt;
use governance::payloads::payload::BoundInputs;
use governance::request::{BulkReviewKey, BulkReviewMismatch, MAX_BULK_REVIEW_REQUESTS};
use governance::wire::requests::RequestWithContext;
use service::requests;

use crate::components::payload::{PayloadLayout, RenderedPayload, ViewerOptions};
use crate::form::{self, BulkReviewResults};
use crate::session::{AvailableFactors, caller, step_up_factors, system};
use crate::{AppError, page};

pub(super) enum Selection {
    Empty,
    TooMany,
    /// Holds the index of each request that differs from the first.
    Unlike(Vec<RequestWithContext>, Vec<(usize, BulkReviewMismatch)>),
    Alike(Box<BulkReview>),
}

pub(super) struct BulkReview {
    pub all: Vec<RequestWithContext>,
    pub reviewable: Vec<RequestWithContext>,
    /// Each comes with the reason.
    pub left_out: Vec<(RequestWithContext, String)>,
    pub changes: Changes,
    /// The results of the decision that was just submitted.
    pub results: Option<BulkReviewResults>,
    /// The factors with which the user can confirm an approval, if a policy requires that.
    pub step_up: Option<AvailableFactors>,
}

pub(super) enum Changes {
    /// The requests have one digest.
    Shared { payload: Option<Box<RenderedPayload>>, bound: BoundInputs },
    /// They're from one pipeline run. Holds the bound inputs of each reviewable request.
    Separate(Vec<BoundInputs>),
}

/// Reads `?request=…&request=…`.
pub(super) async fn load() -> Result<Selection, AppError> {
    let ids = page::query_all("request").into_iter().map(|text| text.parse());
    let ids: Vec<RequestId> = ids.collect::<Result<_, _>>().map_err(|_| AppError::not_found())?;
    if ids.len() > MAX_BULK_REVIEW_REQUESTS {
        return Ok(Selection::TooMany);
    }
    let all = load_selected(&ids).await?;
    let Some(first) = all.first() else { return Ok(Selection::Empty) };
    if let Err(mismatches) =
        BulkReviewKey::common_key(&Vec::from_iter(all.iter().map(RequestWithContext::bulk_review_key)))
    {
        return Ok(Selection::Unlike(all, mismatches));
    }

    let is_shared = all.iter().all(|request| request.payload.digest == first.payload.digest);
    let (mut reviewable, mut left_out) = (Vec::new(), Vec::new());
    for request in all.iter().cloned() {
        match find_obstacle(&request, is_shared) {
            Some(reason) => left_out.push((request, reason)),
            None => reviewable.push(request),
        }
    }

    let (system, caller) = (system()?, caller().await?);
    let changes = if is_shared {
        let payload = if reviewable.is_empty() { None } else { load_shared_payload(reviewable[0].id).await? };
        Changes::Shared {
            payload: payload.map(Box::new),
            bound: requests::bound_inputs(&system, &caller, first.id).await?,
        }
    } else {
        let mut bound = Vec::new();
        for request in &reviewable {
            bound.push(requests::bound_inputs(&system, &caller, request.id).await?);
        }
        Changes::Separate(bound)
    };
    let step_up = step_up_factors(reviewable.iter().any(|request| request.require_step_up)).await?;
    let results = form::bulk_review_results();
    Ok(Selection::Alike(Box::new(BulkReview { all, reviewable, left_out, changes, results, step_up })))
}

/// Returns why a request can't be reviewed here. Without a shared payload, the page has only its summary.
fn find_obstacle(request: &RequestWithContext, is_shared: bool) -> Option<String> {
    let has_payload = request.payload.media_type.is_some();
    // A comparison's summary doesn't say whether the payload was fully read.
    let is_read = request.payload.summary.as_ref().is_some_and(|own| matches!(own.doubt, None | Some(Doubt::NoBefore)));
    let is_summarized = is_read
        && request.shown_summary().is_some_and(|summary| {
            summary.format != PayloadFormat::Text && summary.shows_all_dangers(usize::MAX, usize::MAX)
        });
    if !request.can_approve.eligible {
        Some(request.can_approve.reason.clone().unwrap_or_default())
    } else if request.superseded_by.is_some() {
        Some(t!(decision.newer_exists).to_owned())
    } else {
        (!is_shared && has_payload && !is_summarized).then(|| t!(decision.not_fully_shown).to_owned())
    }
}

/// Loads the requests in the order of `ids`, without duplicates.
async fn load_selected(ids: &[RequestId]) -> Result<Vec<RequestWithContext>, AppError> {
    let (system, caller) = (system()?, caller().await?);
    let mut selected: Vec<RequestWithContext> = Vec::new();
    for id in ids {
        if selected.iter().all(|request| request.id != *id) {
            selected.push(requests::show_with_context(&system, &caller, *id).await?);
        }
    }
    Ok(selected)
}

/// Loads a request's payload for display. It omits the diff, because the previous version can differ between requests.
async fn load_shared_payload(id: RequestId) -> Result<Option<RenderedPayload>, AppError> {
    let (system, caller) = (system()?, caller().await?);
    let memory = requests::reserve_for_payload(&system, &caller, id).await?;
    let Some(payload) = requests::payload(&system, &caller, id).await?.1 else { return Ok(None) };
    let work = move || {
        let reading = ViewerOptions::from_query(&format!("/approvals/{id}"), "", |_| None);
        let view = if payload.before().is_some() { PayloadLayout::Whole } else { PayloadLayout::Changes };
        let shown = RenderedPayload::new(&payload, reading.with_layout(view));
        Some(RenderedPayload { layouts: Vec::new(), has_before: false, ..shown })
    };
    Ok(memory.run(work).await?)
}
