//! Links to where a release comes from: "Commit 4f2a91c · Compare · Run".

use governance::wire::requests::RequestContext;
use leptos::prelude::*;

/// Returns `None` if nothing is known.
pub fn source_links(context: &RequestContext) -> Option<AnyView> {
    let origin = context.origin.as_ref();
    let commit = origin
        .and_then(|origin| Some((t!(release.commit, commit = origin.short_commit()?), origin.commit_url.clone()?)));
    let compare = context.comparison.as_ref().and_then(|comparison| comparison.compare_url.clone());
    let compare = compare.map(|url| (t!(release.compare).to_owned(), url));
    let run = origin.and_then(|origin| origin.run_url.clone()).map(|url| (t!(release.run).to_owned(), url));
    let link =
        |(label, url): (String, String)| view! { <span><a class="link" href=url rel="noreferrer">{label}</a></span> };
    let links: Vec<_> = [commit, compare, run].into_iter().flatten().map(link).collect();
    (!links.is_empty()).then(|| links.into_any())
}
