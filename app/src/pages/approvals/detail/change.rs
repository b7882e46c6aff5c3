//! The second zone of a request's page: the summary of its changes, the payload, and all else that an approval covers.

use governance::{Action, Executor};
use leptos::prelude::*;
use words::view;

use super::data::RequestPageData;
use crate::components::break_glass::RequestedSession;
use crate::components::payload::{
    ChangeSummaryCard, ComparisonCard, LinkedComparison, LinkedSummary, PayloadCard, RenderedPayload, ResubmissionCard,
};
use crate::components::requests::access::is_access;
use crate::components::requests::bound_inputs::BoundInputsCard;
use crate::components::requests::commits::commit_list;
use crate::components::requests::policy_changes::PolicyChangesInParts;
use crate::components::requests::source::source_links;
use crate::kit::Disclosure;

/// Takes the payloads out of `data`, because they can be large.
pub(super) fn render(data: &mut RequestPageData) -> AnyView {
    let comparison = shown_payload(data).zip(data.overview.context.comparison.clone());
    let comparison = comparison.map(|(payload, comparison)| LinkedComparison::new(comparison, payload));
    let unchanged_dangers = comparison.as_ref().and_then(LinkedComparison::unchanged_dangers);
    let summary = summary(data, comparison);
    let payload = payload(data, unchanged_dangers);

    let request = data.request().clone();
    // Live updates replace the changes only when the request ends, or another run has changed their base or their
    // headline. That keeps what the user unfolded.
    let comparison = data.overview.context.comparison.as_ref();
    let base = comparison.map(|comparison| (comparison.base.number, comparison.same_as, &comparison.summary.headline));
    let commit_base = data.overview.context.commits.as_ref().map(|range| range.base.number);
    let base_key = format!("base {base:?} {commit_base:?} {}", request.state.is_final());
    let since = data.changes_since_earlier.take().map(|diff| view! { <ResubmissionCard diff /> });
    let options = Some(data.viewer_options.clone());
    let (part, page) = (data.changes_part, data.viewer_options.page().to_owned());
    let detail = &mut data.overview.detail;
    let earlier = detail.earlier.take().map(|earlier| earlier.bound);
    view! {
        <div id="changes" class="card zone" data-live=base_key>
            {summary}
            <PolicyChangesInParts changes=std::mem::take(&mut detail.changes) part page />
            <RequestedSession request payload=detail.payload.take() />
            <BoundInputsCard bound=std::mem::take(&mut detail.bound) earlier options />
            {since}
            {payload}
        </div>
    }
    .into_any()
}

/// Other parts of the page say what Countersign's own actions change.
fn shown_payload(data: &RequestPageData) -> Option<&RenderedPayload> {
    if data.request().action.executor() == Executor::Countersign { None } else { data.payload.as_ref() }
}

/// Renders the changes since the last deployment, or else those of the whole payload, with where they come from.
fn summary(data: &RequestPageData, comparison: Option<LinkedComparison>) -> AnyView {
    let request = data.request();
    let context = &data.overview.context;
    let source = source_links(context, data.moment);
    let commits = commit_list(context);
    let is_own = data.is_own();
    if let Some(comparison) = comparison {
        return view! { <ComparisonCard comparison source commits is_own /> }.into_any();
    }
    let payload = shown_payload(data);
    // A request of an earlier release has no stored summary.
    let stored = payload.and_then(|payload| request.payload.summary.clone().or_else(|| payload.summary.clone()));
    let Some((payload, summary)) = payload.zip(stored) else {
        return source.map(|links| view! { <p class="row-meta zone-line">{links}</p> }).into_any();
    };
    let summary = LinkedSummary::new(summary, payload);
    let not_compared = if payload.has_before { None } else { context.not_compared.clone() };
    view! { <ChangeSummaryCard summary is_own source commits not_compared /> }.into_any()
}

fn payload(data: &mut RequestPageData, intro: Option<AnyView>) -> Option<AnyView> {
    let rendered = data.payload.take();
    let request = data.request();
    let removed = request.payload.removed.map(|removed| {
        let day = data.moment.local(removed.at).format("%-d %B %Y").to_string();
        t!(request.payload_removed, day, count = removed.after_months)
    });
    if rendered.is_none() && removed.is_none() {
        return None;
    }
    // Other parts of the page put these payloads into words.
    let is_ended_policy_change = request.state.is_final() && !data.overview.detail.changes.is_empty();
    let is_technical = request.action == Action::BreakGlassInitiate || is_access(request) || is_ended_policy_change;
    let card = view! {
        <PayloadCard
            rendered
            intro
            digest=request.payload.digest
            download_url=format!("/approvals/{}/payload", request.id)
            removed=removed.unwrap_or_default()
            state=request.state
            follows_summary={!is_technical && request.action.executor() != Executor::Countersign}
        />
    };
    Some(match is_technical {
        true => view! { <Disclosure summary=t!(request.show_payload) class="zone-line">{card}</Disclosure> }.into_any(),
        false => card.into_any(),
    })
}
