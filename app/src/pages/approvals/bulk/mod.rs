//! The bulk review page, which reviews several requests with one decision and then shows the result for each.

mod data;

use governance::ids::RequestId;
use governance::payloads::payload::BoundInputs;
use governance::request::{BulkReviewMismatch, MAX_BULK_REVIEW_REQUESTS};
use governance::wire::requests::RequestContext;
use governance::wire::requests::RequestWithContext;
use leptos::prelude::*;
use leptos_meta::Title;
use words::view;

use self::data::{BulkReview, Changes, Selection};
use crate::components::markdown::to_plain_text;
use crate::components::payload::{ChangeSummaryCard, LinkedSummary, PayloadCard, danger_badge};
use crate::components::requests::approve::describe_changes;
use crate::components::requests::bound_inputs::{BoundInputsCard, bound_facts};
use crate::components::requests::bulk_review::{BulkRequestItem, BulkResultsCard, MismatchNotice};
use crate::components::requests::confirmations::Confirmations;
use crate::components::requests::for_approvers::PolicyDescriptions;
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::components::requests::reject::is_rejecting;
use crate::components::requests::review::BulkReviewForm;
use crate::form;
use crate::kit::{Badge, Card, Crumb, EmptyState, Glyph, LinkButton, Notice, PageHeader, Tone};
use crate::moment::Moment;
use crate::server_functions::requests::ReviewRequests;
use crate::session::AvailableFactors;
use crate::{AppError, page};

/// `/approvals/bulk?request=…&request=…`
#[component]
pub fn BulkPage() -> impl IntoView {
    page::load_in_frame(
        async { Ok::<_, AppError>((data::load().await?, Moment::load().await?)) },
        |(selection, moment)| {
            let content = match selection {
                Selection::Empty => {
                    empty_state(t!(decision.none_selected_title), t!(decision.none_selected_text).to_owned())
                }
                Selection::TooMany => empty_state(
                    t!(decision.too_many_title),
                    t!(decision.too_many_text, most = MAX_BULK_REVIEW_REQUESTS),
                ),
                Selection::Unlike(requests, mismatches) => unlike_requests(requests, mismatches, moment),
                Selection::Alike(review) => review_content(*review, moment),
            };
            view! {
                <Title text=t!(decision.together_tab_title) />
                <div class="page page-narrow">
                    <div class="request request-several">
                        <PageHeader title=t!(decision.together_title) breadcrumb=vec![Crumb::new(t!(inbox.title), "/approvals")] />
                        {content}
                    </div>
                </div>
            }
        },
    )
}

fn unlike_requests(
    requests: Vec<RequestWithContext>,
    mismatches: Vec<(usize, BulkReviewMismatch)>,
    moment: Moment,
) -> AnyView {
    let requests = Vec::from_iter(requests.into_iter().map(|request| request.view));
    let items = Vec::from_iter(
        requests.iter().cloned().map(|request| view! { <BulkRequestItem request moment digest=true /> }),
    );
    view! {
        <MismatchNotice requests mismatches />
        <Card flush=true title=t!(decision.selected_title)><ul class="rows">{items}</ul></Card>
        <div><LinkButton href="/approvals">{t!(decision.back_to_approvals)}</LinkButton></div>
    }
    .into_any()
}

fn review_content(review: BulkReview, moment: Moment) -> AnyView {
    let BulkReview { all, reviewable, mut left_out, changes, results, step_up } = review;
    let is_submitted = results.is_some();
    // After a decision, only those that still need the viewer are worth a line.
    left_out.retain(|(request, _)| !is_submitted || request.can_approve.eligible);

    // If some reviews were refused, preserve the comment: prefill the form with it, or show it for copying.
    let comment = results.as_ref().filter(|results| !results.refused.is_empty()).map(|results| results.comment.clone());
    let comment = comment.unwrap_or_default();
    let unsent_comment = (reviewable.is_empty() && !comment.is_empty()).then(|| {
        let text = reveal_hidden(&comment).0;
        view! {
            <Card title=t!(decision.unsent_comment_title) description=t!(decision.unsent_comment_text)>
                <p class="quote" dir="auto">{text}</p>
            </Card>
        }
    });
    let results = results.map(|reviewed| {
        let requests = Vec::from_iter(all.into_iter().map(|request| request.view));
        view! { <BulkResultsCard requests reviewed moment /> }
    });

    let has_reviewable = !reviewable.is_empty();
    let list = has_reviewable.then(|| reviewable_requests_card(&reviewable, moment));
    let decision = has_reviewable.then(|| decision_section(&reviewable, &changes, comment, step_up));
    let changes = has_reviewable.then(|| changes_section(&reviewable, changes));
    view! {
        {results}
        {unsent_comment}
        {list}
        {(!left_out.is_empty()).then(|| left_out_card(left_out, moment))}
        {changes}
        {is_submitted.then(|| view! { <div data-sent=""><LinkButton href="/approvals">{t!(decision.back_to_approvals)}</LinkButton></div> })}
        {decision}
    }
    .into_any()
}

/// `requests` isn't empty.
fn changes_section(requests: &[RequestWithContext], changes: Changes) -> AnyView {
    let mut policies = Vec::from_iter(requests.iter().flat_map(|request| request.context.policy_notes.clone()));
    policies.sort_by_key(|policy| policy.id);
    policies.dedup_by(|one, other| (one.id, &one.description) == (other.id, &other.description));
    let policies = view! { <PolicyDescriptions policies /> };
    let warnings = warnings_notice(requests);

    match changes {
        Changes::Shared { payload, bound } => {
            let (id, digest) = (requests[0].id, requests[0].payload.digest);
            let summaries = payload.is_some().then(|| summary_cards(requests));
            let rendered = payload.map(|payload| *payload);
            view! { {warnings} {summaries} {policies} <BoundInputsCard bound /> <PayloadCard rendered digest download_url=format!("/approvals/{id}/payload") /> }
                .into_any()
        }
        Changes::Separate(bound) => {
            let sections =
                Vec::from_iter(requests.iter().zip(bound).map(|(request, bound)| own_changes(request, &bound)));
            view! { {warnings} {sections} {policies} }.into_any()
        }
    }
}

/// The summaries of one payload differ if its requests have different current versions.
fn summary_cards(requests: &[RequestWithContext]) -> AnyView {
    let summaries = LinkedSummary::from_requests(requests.to_vec());
    summaries.into_iter().map(|summary| view! { <ChangeSummaryCard summary /> }).collect_view().into_any()
}

fn own_changes(request: &RequestWithContext, bound: &BoundInputs) -> AnyView {
    let title = format!("#{} {} {}", request.number, request.verb, reveal_hidden(&request.target.name).0);
    let (summary, bound) = (summary_cards(std::slice::from_ref(request)), bound_facts(bound, None, None));
    view! { <Card title><div class="stack">{summary} {bound}</div></Card> }.into_any()
}

/// Lists what the requests' own pages warn of.
fn warnings_notice(requests: &[RequestWithContext]) -> Option<AnyView> {
    let lines = requests.iter().flat_map(|request| {
        let later_runs = request.context.later_runs.iter().map(|run| run.describe_as_later());
        let RequestContext { objections, earlier_rejection, included_rejection, artifact_rejection, .. } =
            &request.context;
        let rejections = [
            earlier_rejection.as_ref().map(|one| &one.review),
            included_rejection.as_ref().map(|one| &one.review),
            artifact_rejection.as_ref().map(|one| &one.review),
        ];
        let reasons = rejections.into_iter().flatten().filter(|review| !review.comment.is_empty());
        let reasons = reasons
            .map(|review| t!(decision.reason_of, name = review.by.name, reason = to_plain_text(&review.comment)));
        let all = objections.iter().cloned().chain(reasons).chain(later_runs);
        all.map(|warning| view! { <li>{format!("#{}: {}", request.number, reveal_hidden(&warning).0)}</li> })
    });
    let lines = Vec::from_iter(lines);
    (!lines.is_empty()).then(|| view! { <Notice tone=Tone::Warn><ul>{lines}</ul></Notice> }.into_any())
}

/// Renders the decision form, which stays in view as it does on a single request's page.
fn decision_section(
    requests: &[RequestWithContext],
    changes: &Changes,
    comment: String,
    step_up: Option<AvailableFactors>,
) -> AnyView {
    let mut confirmations = Confirmations::for_requests(requests);
    // The form can be in view before the section with a danger is.
    let dangers = Vec::from_iter(requests.iter().map(|request| request.shown_summary().map(|summary| summary.dangers)));
    let differ = matches!(changes, Changes::Separate(_)) || dangers.windows(2).any(|pair| pair[0] != pair[1]);
    for request in requests.iter().filter(|_| differ) {
        let dangerous = request.shown_summary().filter(|summary| !summary.dangers.is_empty());
        let target = reveal_hidden(&request.target.name).0;
        confirmations
            .reasons
            .extend(dangerous.map(|summary| format!("#{} {target}: {}", request.number, describe_changes(&summary))));
    }

    let ids: Vec<RequestId> = requests.iter().map(|request| request.id).collect();
    let form = form::state_for::<ReviewRequests>();
    let class = if is_rejecting(&form) { "decision decision-asked" } else { "decision" };
    view! {
        <section class=class id="review">
            <h2 class="sr-only">{t!(decision.title)}</h2>
            <BulkReviewForm requests=ids previous_comment=comment confirmations form step_up />
        </section>
    }
    .into_any()
}

fn reviewable_requests_card(requests: &[RequestWithContext], moment: Moment) -> AnyView {
    let title = t!(decision.review_requests, count = requests.len());
    let items = Vec::from_iter(requests.iter().map(|request| {
        let status = danger_badge(request).map(IntoAny::into_any);
        let request = request.view.clone();
        view! { <BulkRequestItem request moment status /> }
    }));
    view! { <Card flush=true title><ul class="rows">{items}</ul></Card> }.into_any()
}

fn left_out_card(left_out: Vec<(RequestWithContext, String)>, moment: Moment) -> AnyView {
    let items = Vec::from_iter(left_out.into_iter().map(|(request, why)| {
        let mark = view! {
            <Badge plain=true icon=Glyph::Lock>{t!(decision.left_out)}</Badge>
            <span>{why}</span>
        };
        view! { <BulkRequestItem request=request.view moment status=Some(mark.into_any()) /> }
    }));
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
