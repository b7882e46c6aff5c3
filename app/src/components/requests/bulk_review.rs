//! Components of the bulk review page.

use governance::Risk;
use governance::request::{BulkReviewMismatch, Verdict};
use governance::wire::requests::RequestView;
use leptos::prelude::*;
use words::view;

use super::badges::{RiskBadge, StateBadge, action_glyph};
use super::hidden_chars::reveal_hidden;
use super::row::TargetName;
use super::superseded::superseded_badge;
use crate::form::BulkReviewResults;
use crate::kit::{Badge, Card, Glyph, Icon, Notice, Tone};
use crate::moment::Moment;

/// The length of a shortened digest, which is enough to distinguish the digests on a page.
const SHORT_DIGEST_CHARS: usize = "sha256:".len() + 12;

/// Shows one request of a bulk review, with its target, requester and reason.
#[component]
pub fn BulkRequestItem(
    request: RequestView,
    moment: Moment,
    /// Whether to show the payload's digest, which is useful if the payloads differ.
    #[prop(optional)]
    digest: bool,
    /// A badge or message at the end of the row.
    #[prop(optional_no_strip)]
    status: Option<AnyView>,
) -> impl IntoView {
    let reason = reveal_hidden(&request.reason).0;
    let digest = digest.then(|| {
        let digest = request.payload.digest.to_string();
        let short = format!("{}…", digest.get(..SHORT_DIGEST_CHARS).unwrap_or(&digest));
        view! { <code title=digest>{short}</code> }
    });
    view! {
        <li class="row row-several">
            <Icon glyph=action_glyph(request.action) />
            <div class="row-main">
                <p class="row-title">
                    <a href=format!("/approvals/{}", request.id)>
                        {format!("#{} {} ", request.number, request.verb)} <TargetName target=request.target />
                    </a>
                    {(request.risk == Risk::Critical).then(|| view! { <RiskBadge risk=Risk::Critical /> })}
                    {superseded_badge(request.superseded_by.as_ref(), false)}
                </p>
                <p class="row-meta">
                    <bdi>{reveal_hidden(&request.requester.name).0}</bdi>
                    <span>{moment.ago(request.created_at)}</span>
                    {digest}
                </p>
                {(!reason.is_empty()).then(|| view! { <p class="row-whole" dir="auto">{reason}</p> })}
            </div>
            <div class="row-end">{status}</div>
        </li>
    }
}

/// Explains that the requests can't be reviewed together, and lists how they differ from the first.
#[component]
pub fn MismatchNotice(
    requests: Vec<RequestView>,
    /// The index in `requests` of each request that differs, with the difference.
    mismatches: Vec<(usize, BulkReviewMismatch)>,
) -> impl IntoView {
    let first = requests.first().map(|request| request.number).unwrap_or_default();
    let lines: Vec<_> = mismatches
        .into_iter()
        .filter_map(|(index, how)| {
            let request = requests.get(index)?;
            let what = match how {
                BulkReviewMismatch::Action => format!(": {}", crate::actions::shorten(&request.action_name)),
                BulkReviewMismatch::Payload => String::new(),
            };
            Some(
                view! { <li>{t!(decision.differ_item, number = request.number, difference = how, action = what)}</li> },
            )
        })
        .collect();
    view! {
        <Notice tone=Tone::Warn title=t!(decision.differ_title)>
            <p>{t!(decision.differ_text, first)}</p>
            <ul>{lines}</ul>
        </Notice>
    }
}

/// Shows the result of a bulk review for each request.
#[component]
pub fn BulkResultsCard(requests: Vec<RequestView>, reviewed: BulkReviewResults, moment: Moment) -> impl IntoView {
    let (done, refused) = (reviewed.recorded.len(), reviewed.refused.len());
    let (tone, title) = match (reviewed.verdict, done, refused) {
        (Verdict::Approve, _, 0) => (Tone::Ok, t!(decision.all_approved, count = done)),
        (Verdict::Reject, _, 0) => (Tone::Ok, t!(decision.all_rejected, count = done)),
        (Verdict::Approve, 0, _) => (Tone::Danger, t!(decision.none_approved, count = refused)),
        (Verdict::Reject, 0, _) => (Tone::Danger, t!(decision.none_rejected, count = refused)),
        (Verdict::Approve, ..) => (Tone::Warn, t!(decision.some_approved, count = done, refused)),
        (Verdict::Reject, ..) => (Tone::Warn, t!(decision.some_rejected, count = done, refused)),
    };
    let items = requests.into_iter().filter_map(|request| {
        let mark = if reviewed.recorded.contains(&request.id) {
            view! { <StateBadge state=request.state plain=true /> }.into_any()
        } else {
            let error_message = reviewed.refused.iter().find(|(id, _)| *id == request.id)?.1.clone();
            view! {
                <Badge plain=true tone=Tone::Danger icon=Glyph::CircleX>{t!(decision.refused)}</Badge>
                <span>{error_message}</span>
                <StateBadge state=request.state plain=true />
            }
            .into_any()
        };
        Some(view! { <BulkRequestItem request moment status=Some(mark) /> })
    });
    let items: Vec<_> = items.collect();
    view! {
        <Notice tone live=true title />
        <Card flush=true title=t!(decision.results_title)><ul class="rows">{items}</ul></Card>
    }
}
