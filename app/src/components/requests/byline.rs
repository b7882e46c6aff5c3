//! The line under a request's title, with the requester, the time and related requests.

use governance::wire::requests::{RequestRef, RequestView, TicketView};
use leptos::prelude::*;
use words::view;

use super::hidden_chars::reveal_hidden;
use crate::kit::Code;
use crate::moment::Moment;

/// Renders a line such as "Deploy api / production · Ethan Brooks via Deploy pipeline · 5 minutes ago".
#[component]
pub fn Byline(
    request: RequestView,
    /// The action and its target, unless they're the title.
    action: Option<String>,
    /// The new version that the summary of changes names. An artifact with it would only repeat it.
    version: Option<String>,
    /// The name of the API token that opened the request.
    token: Option<String>,
    /// Later requests that resubmit this one.
    resubmissions: Vec<RequestRef>,
    has_payload: bool,
    moment: Moment,
) -> impl IntoView {
    let is_from_gate = request.admission.is_some() && !super::access::is_access(&request);
    let owner = request.opened_by.map(|owner| reveal_hidden(&owner.name).0);
    let via = request.via_token.then(|| match (owner, token) {
        (Some(owner), _) => t!(request.via_owner, owner),
        (None, Some(name)) => t!(request.via_token, token = reveal_hidden(&name).0),
        (None, None) => t!(request.via_unnamed_token).to_owned(),
    });
    let via = via.or_else(|| is_from_gate.then(|| t!(request.via_cluster).to_owned()));
    let link = |of: RequestRef| {
        view! { <a class="link" href=format!("/approvals/{}", of.id)>{format!("#{}", of.number)}</a> " " }
    };
    let earlier = request
        .resubmission_of
        .map(|earlier| view! { <span>{rich!(request.resubmits, request = link(earlier))}</span> });
    let later: Vec<_> = resubmissions.into_iter().map(link).collect();
    let later = (!later.is_empty()).then(|| view! { <span>{rich!(request.resubmitted_as, requests = later)}</span> });
    let ticket = |TicketView { reference, url }| match url {
        Some(url) => view! { <span><a class="link" href=url rel="noreferrer">{reference}</a></span> }.into_any(),
        None => view! { <span>{reference}</span> }.into_any(),
    };
    let tickets = request.tickets.into_iter().map(ticket).collect_view();
    let is_news = |artifact: &String| artifact.rsplit(':').next() != version.as_deref();
    view! {
        <p class="row-meta">
            {action.map(|action| view! { <span class="request-action">{action}</span> })}
            <span><bdi>{reveal_hidden(&request.requester.name).0}</bdi> {via}</span>
            <span>{moment.ago(request.created_at)}</span>
            {request.artifact.filter(is_news).map(|text| view! { <span><Code>{reveal_hidden(&text).0}</Code></span> })}
            {(!has_payload).then(|| view! { <span>{t!(request.no_details)}</span> })}
            {tickets}
            {earlier}
            {later}
        </p>
    }
}
