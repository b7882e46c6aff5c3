//! The bulk review page, which reviews several requests with one decision and then shows the result for each.

use governance::ids::RequestId;
use governance::request::{BulkReviewKey, MAX_BULK_REVIEW_REQUESTS};
use governance::wire::requests::{RequestView, RequestWithContext, RunView};
use leptos::prelude::*;
use leptos_meta::Title;
use service::requests;
use words::view;

use crate::components::payload::{
    ChangeSummaryCard, LinkedSummary, PayloadCard, PayloadLayout, RenderedPayload, ViewerOptions, danger_badge,
};
use crate::components::requests::approve::reasons_to_confirm;
use crate::components::requests::bound_inputs::BoundInputsCard;
use crate::components::requests::bulk_review::{BulkRequestItem, BulkResultsCard, MismatchNotice};
use crate::components::requests::for_approvers::PolicyDescriptions;
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::components::requests::reject::is_rejecting;
use crate::components::requests::review::BulkReviewForm;
use crate::components::requests::superseded::superseded_badge;
use crate::form::{self, BulkReviewResults, FormState};
use crate::kit::{Badge, Card, Crumb, EmptyState, Glyph, LinkButton, PageHeader};
use crate::moment::Moment;
use crate::server_functions::requests::ReviewRequests;
use crate::session::{AvailableFactors, caller, step_up_factors, system};
use crate::{AppError, page};
use governance::Risk;
use governance::payloads::payload::BoundInputs;

struct BulkPageData {
    selection: BulkSelection,
    /// The requests' shared payload. Only loaded before the decision.
    payload: Option<RenderedPayload>,
    /// The summaries differ if the requests have different current versions.
    summaries: Vec<LinkedSummary>,
    /// Reasons to ask once more before approving.
    warnings: Vec<String>,
    /// The command line and files that the digest covers. All requests share a digest, so these are the same too.
    bound_inputs: BoundInputs,
    /// The results of the decision that was just submitted.
    results: Option<BulkReviewResults>,
    /// The factors with which the user can confirm an approval, if step-up authentication is required.
    step_up: Option<AvailableFactors>,
    moment: Moment,
}

enum BulkSelection {
    TooMany,
    Requests(Vec<RequestWithContext>),
}

/// `/approvals/bulk?request=…&request=…`
#[component]
pub fn BulkPage() -> impl IntoView {
    page::load_in_frame(
        async {
            let ids = page::query_all("request").into_iter().map(|text| text.parse());
            let ids: Vec<RequestId> = ids.collect::<Result<_, _>>().map_err(|_| AppError::not_found())?;
            let chosen = if ids.len() > MAX_BULK_REVIEW_REQUESTS {
                BulkSelection::TooMany
            } else {
                BulkSelection::Requests(load_selected(&ids).await?)
            };
            let must_confirm = |request: &RequestWithContext| request.require_step_up && request.can_approve.eligible;
            let must_confirm =
                matches!(&chosen, BulkSelection::Requests(requests) if requests.iter().any(must_confirm));
            let reviewed = form::bulk_review_results();
            let warnings = match &chosen {
                BulkSelection::Requests(requests) => load_warnings(requests).await?,
                BulkSelection::TooMany => Vec::new(),
            };
            let payload = match (&chosen, &reviewed) {
                (BulkSelection::Requests(requests), None) => load_shared_payload(requests.first()).await?,
                _ => None,
            };
            let summaries = match &chosen {
                BulkSelection::Requests(requests) if payload.is_some() => LinkedSummary::from_requests(
                    requests.iter().filter(|request| request.can_approve.eligible).cloned().collect(),
                ),
                _ => Vec::new(),
            };
            let (step_up, moment) = (step_up_factors(must_confirm).await?, Moment::load().await?);
            let bound = match &chosen {
                BulkSelection::Requests(chosen) if reviewed.is_none() && !chosen.is_empty() => {
                    requests::bound_inputs(&system()?, &caller().await?, chosen[0].id).await?
                }
                _ => BoundInputs::default(),
            };
            Ok::<_, AppError>(BulkPageData {
                selection: chosen,
                payload,
                summaries,
                warnings,
                bound_inputs: bound,
                results: reviewed,
                step_up,
                moment,
            })
        },
        |data| {
            view! {
                <Title text=t!(decision.together_tab_title) />
                <div class="page page-narrow">
                    <div class="request request-several">
                        <PageHeader title=t!(decision.together_title) breadcrumb=vec![Crumb::new(t!(inbox.title), "/approvals")] />
                        {page_content(data)}
                    </div>
                </div>
            }
        },
    )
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

async fn load_warnings(selected: &[RequestWithContext]) -> Result<Vec<String>, AppError> {
    let reviewable = || selected.iter().filter(|request| request.can_approve.eligible);
    let ids: Vec<RequestId> = reviewable().map(|request| request.id).collect();
    let discussions = requests::discussions(&system()?, &caller().await?, &ids).await?;
    let is_contested = |request: &&RequestWithContext| {
        discussions.get(&request.id).is_some_and(|discussion| discussion.has_open_change_request(&request.reviews))
    };
    let contested =
        reviewable().filter(is_contested).map(|request| t!(decision.confirm_changes_to, number = request.number));
    let is_critical = reviewable().any(|request| request.risk == Risk::Critical);
    let mut warnings: Vec<String> =
        contested.chain(is_critical.then(|| t!(decision.confirm_critical).to_owned())).collect();
    for request in reviewable() {
        let later_runs = request.context.later_runs.iter().map(RunView::describe_as_later);
        let all = reasons_to_confirm(&request.context).into_iter().chain(later_runs);
        warnings.extend(all.map(|warning| format!("#{}: {warning}", request.number)));
    }
    Ok(warnings)
}

/// Loads a request's payload for display. It omits the diff, because the previous version can differ between requests.
async fn load_shared_payload(first_request: Option<&RequestWithContext>) -> Result<Option<RenderedPayload>, AppError> {
    let Some(id) = first_request.map(|request| request.id) else { return Ok(None) };
    let (system, caller) = (system()?, caller().await?);
    let memory = requests::reserve_for_payload(&system, &caller, id).await?;
    let payload = match requests::payload(&system, &caller, id).await {
        // The viewer can't see its secrets, so they can't approve this request either.
        Err(service::Error::Refused(governance::Refusal::Violations(_))) => None,
        result => result?.1,
    };
    let Some(payload) = payload else { return Ok(None) };
    let work = move || {
        let reading = ViewerOptions::from_query(&format!("/approvals/{id}"), "", |_| None);
        let view = if payload.before().is_some() { PayloadLayout::Whole } else { PayloadLayout::Changes };
        let shown = RenderedPayload::new(&payload, reading.with_layout(view));
        Some(RenderedPayload { layouts: Vec::new(), has_before: false, ..shown })
    };
    Ok(memory.run(work).await?)
}

fn page_content(data: BulkPageData) -> AnyView {
    let BulkPageData {
        selection: chosen,
        payload,
        summaries,
        warnings,
        bound_inputs: bound,
        results: reviewed,
        step_up,
        moment,
    } = data;
    let requests = match chosen {
        BulkSelection::TooMany => {
            let text = t!(decision.too_many_text, most = MAX_BULK_REVIEW_REQUESTS);
            return empty_state(t!(decision.too_many_title), text);
        }
        BulkSelection::Requests(none) if none.is_empty() => {
            let text = t!(decision.none_selected_text);
            return empty_state(t!(decision.none_selected_title), text.to_owned());
        }
        BulkSelection::Requests(requests) => requests,
    };
    let (with_context, requests): (_, Vec<RequestView>) =
        (requests.clone(), requests.into_iter().map(|request| request.view).collect());
    let matters: Vec<BulkReviewKey> = requests.iter().map(BulkReviewKey::from).collect();
    if let Err(differ) = BulkReviewKey::common_key(&matters) {
        let all = requests.clone().into_iter().map(|request| view! { <BulkRequestItem request moment digest=true /> });
        let all: Vec<_> = all.collect();
        return view! {
            <MismatchNotice requests mismatches=differ />
            <Card flush=true title=t!(decision.selected_title)><ul class="rows">{all}</ul></Card>
            <div><LinkButton href="/approvals">{t!(decision.back_to_approvals)}</LinkButton></div>
        }
        .into_any();
    }
    let form = form::state_for::<ReviewRequests>();
    let (reviewable, excluded): (Vec<_>, Vec<_>) =
        with_context.into_iter().partition(|request| request.can_approve.eligible);
    let is_submitted = reviewed.is_some();
    let change = (!is_submitted).then(|| {
        let (id, digest) = (requests[0].id, requests[0].payload.digest);
        let summary = summaries.into_iter().map(|summary| view! { <ChangeSummaryCard summary /> }).collect_view();
        let mut policies = Vec::from_iter(reviewable.iter().flat_map(|request| request.context.policy_notes.clone()));
        policies.sort_by_key(|policy| policy.id);
        policies.dedup_by(|one, other| (one.id, &one.description) == (other.id, &other.description));
        view! { {summary} <PolicyDescriptions policies /> <BoundInputsCard bound /> <PayloadCard rendered=payload digest download_url=format!("/approvals/{id}/payload") /> }
    });
    // If some reviews were refused, preserve the comment: prefill the form with it, or show it for copying.
    let comment =
        reviewed.as_ref().filter(|reviewed| !reviewed.refused.is_empty()).map(|reviewed| reviewed.comment.clone());
    let comment = comment.filter(|comment| !comment.is_empty());
    let unsent_comment = comment.clone().filter(|_| reviewable.is_empty());
    let ids: Vec<RequestId> = reviewable.iter().map(|request| request.id).collect();
    view! {
        {reviewed.map(|reviewed| view! { <BulkResultsCard requests reviewed moment /> })}
        {unsent_comment.map(|unsent_comment| view! {
            <Card title=t!(decision.unsent_comment_title) description=t!(decision.unsent_comment_text)>
                <p class="quote" dir="auto">{reveal_hidden(&unsent_comment).0}</p>
            </Card>
        })}
        {(!reviewable.is_empty()).then(|| reviewable_requests_card(reviewable, moment))}
        {(!is_submitted && !excluded.is_empty()).then(|| excluded_requests_card(excluded, moment))}
        {change}
        {is_submitted.then(|| view! { <div data-sent=""><LinkButton href="/approvals">{t!(decision.back_to_approvals)}</LinkButton></div> })}
        {(!ids.is_empty()).then(|| decision_section(ids, comment.unwrap_or_default(), warnings, form, step_up))}
    }
    .into_any()
}

/// Renders the decision form, which stays in view as it does on a single request's page.
fn decision_section(
    ids: Vec<RequestId>,
    comment: String,
    warnings: Vec<String>,
    form: FormState,
    step_up: Option<AvailableFactors>,
) -> AnyView {
    let class = if is_rejecting(&form) { "decision decision-asked" } else { "decision" };
    view! {
        <section class=class id="review">
            <h2 class="sr-only">{t!(decision.title)}</h2>
            <BulkReviewForm requests=ids previous_comment=comment warnings form step_up />
        </section>
    }
    .into_any()
}

/// Lists the requests that the user can review.
fn reviewable_requests_card(reviewable: Vec<RequestWithContext>, moment: Moment) -> AnyView {
    let title = t!(decision.review_requests, count = reviewable.len());
    let items = reviewable.into_iter().map(|request| {
        let dangers = danger_badge(&request);
        let superseded = request.superseded_by.as_ref().map(|newer| {
            view! { {superseded_badge(Some(newer), false)} <span>{t!(decision.newer_exists)}</span> }
        });
        let has_mark = superseded.is_some() || dangers.is_some();
        let mark = has_mark.then(|| view! { {dangers} {superseded} }.into_any());
        view! { <BulkRequestItem request=request.view moment status=mark /> }
    });
    let items: Vec<_> = items.collect();
    view! { <Card flush=true title><ul class="rows">{items}</ul></Card> }.into_any()
}

/// Lists the requests that the user can't review, each with the reason.
fn excluded_requests_card(excluded: Vec<RequestWithContext>, moment: Moment) -> AnyView {
    let items = excluded.into_iter().map(|request| {
        let why = request.can_approve.reason.clone().unwrap_or_default();
        let mark = view! {
            <Badge plain=true icon=Glyph::Lock>{t!(decision.left_out)}</Badge>
            <span>{why}</span>
        };
        view! { <BulkRequestItem request=request.view moment status=Some(mark.into_any()) /> }
    });
    let items: Vec<_> = items.collect();
    view! {
        <Card flush=true title=t!(decision.left_out) description=t!(decision.left_out_text)>
            <ul class="rows">{items}</ul>
        </Card>
    }
    .into_any()
}

/// Renders an empty state with a link back to the inbox.
fn empty_state(title: &'static str, text: String) -> AnyView {
    view! {
        <EmptyState icon=Glyph::CheckCheck title text>
            <LinkButton href="/approvals">{t!(decision.go_to_approvals)}</LinkButton>
        </EmptyState>
    }
    .into_any()
}
