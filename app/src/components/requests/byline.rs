//! The line under a request's title, with the requester, the time and related requests.

use governance::wire::requests::{RequestRef, RequestView};
use leptos::prelude::*;
use words::view;

use super::hidden_chars::reveal_hidden;
use crate::moment::Moment;

/// Renders a line such as "Ethan Brooks through the token ci · 5 minutes ago · resubmits #47".
#[component]
pub fn Byline(
    request: RequestView,
    /// The name of the API token that opened the request.
    token: Option<String>,
    /// Later requests that resubmit this one.
    resubmissions: Vec<RequestRef>,
    moment: Moment,
) -> impl IntoView {
    let of =
        request.opened_by.map(|owner| t!(request.of_owner, owner = reveal_hidden(&owner.name).0)).unwrap_or_default();
    let through = request.via_token.then(|| match token {
        Some(name) => t!(request.through_token, token = reveal_hidden(&name).0, of),
        None => t!(request.through_unnamed_token, of),
    });
    let link = |of: RequestRef| {
        view! { <a class="link" href=format!("/approvals/{}", of.id)>{format!("#{}", of.number)}</a> " " }
    };
    let earlier = request
        .resubmission_of
        .map(|earlier| view! { <span>{rich!(request.resubmits, request = link(earlier))}</span> });
    let later: Vec<_> = resubmissions.into_iter().map(link).collect();
    let later = (!later.is_empty()).then(|| view! { <span>{rich!(request.resubmitted_as, requests = later)}</span> });
    view! {
        <p class="row-meta request-by">
            <span><bdi>{reveal_hidden(&request.requester.name).0}</bdi> {through}</span>
            <span>{moment.ago(request.created_at)}</span>
            {earlier}
            {later}
        </p>
    }
}
