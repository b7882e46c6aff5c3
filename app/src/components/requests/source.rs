//! Says where a release comes from: "Since #35, deployed yesterday · Commit 4f2a91c · Compare · Run".

use governance::Timestamp;
use governance::ids::RequestId;
use governance::wire::requests::RequestContext;
use leptos::prelude::*;
use words::view;

use super::hidden_chars::reveal_hidden;
use crate::moment::Moment;

/// Returns `None` if nothing is known.
pub fn source_links(context: &RequestContext, moment: Moment) -> Option<AnyView> {
    let origin = context.origin.as_ref();
    let comparison = context.comparison.as_ref();
    let range = context.commits.as_ref();
    let has_list = range.is_some_and(|range| !range.items.is_empty());
    let link = |label: String, url: String| view! { <a class="link" href=url rel="noreferrer">{label}</a> }.into_any();
    let mut parts = Vec::new();

    if let Some((id, number, deployed_at)) = base(context) {
        let base = view! { <a class="link" href=format!("/approvals/{id}")>{format!("#{number}")}</a> };
        let when = moment.ago(deployed_at);
        // The list follows the branch, and leaves out what was merged into it.
        parts.push(match origin.and_then(|origin| origin.git_ref.as_ref()?.strip_prefix("refs/heads/")) {
            Some(branch) if has_list => {
                let branch = view! { <bdi>{reveal_hidden(branch).0}</bdi> };
                view! { {rich!(release.since_on_branch, branch, base, when)} }.into_any()
            }
            _ => view! { {rich!(release.since, base, when)} }.into_any(),
        });
    }
    if let Some(leg) = comparison.and_then(|comparison| comparison.leg.as_deref()) {
        parts.push(view! { <bdi>{t!(release.leg, leg = reveal_hidden(leg).0)}</bdi> }.into_any());
    }
    if !has_list
        && let Some((commit, url)) = origin.and_then(|origin| origin.short_commit().zip(origin.commit_url.clone()))
    {
        parts.push(link(t!(release.commit, commit), url));
    }
    if !has_list && range.is_some() {
        parts.push(t!(release.commits_not_listed).into_any());
    }
    if let Some(url) = context.compare_url() {
        parts.push(link(t!(release.compare).to_owned(), url.to_owned()));
    }
    if let Some(url) = origin.and_then(|origin| origin.run_url.clone()) {
        parts.push(link(t!(release.run).to_owned(), url));
    }

    (!parts.is_empty()).then(|| parts.into_iter().map(|part| view! { <span>{part}</span> }).collect_view().into_any())
}

/// A payload with its own current version has a base only for its commits.
fn base(context: &RequestContext) -> Option<(RequestId, u64, Timestamp)> {
    match (&context.comparison, &context.commits) {
        (Some(comparison), _) => Some((comparison.base.id, comparison.base.number, comparison.base.deployed_at)),
        (None, Some(range)) => Some((range.base.id, range.base.number, range.base.deployed_at)),
        (None, None) => None,
    }
}
