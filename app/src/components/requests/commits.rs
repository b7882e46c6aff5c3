//! The commits that a release adds to the last deployment.

use governance::delivery::pipelines::{Commit, Origin};
use governance::wire::requests::RequestContext;
use leptos::prelude::*;
use words::view;

use super::hidden_chars::reveal_hidden;
use crate::kit::{Glyph, Icon};

/// Returns `None` if there is no list.
pub fn commit_list(context: &RequestContext) -> Option<AnyView> {
    let range = context.commits.as_ref()?;
    let origin = context.origin.as_ref()?;
    let (shown, earlier) = range.split_items();
    if shown.is_empty() {
        return None;
    }

    let list = |commits: &[Commit]| view! { <ul class="commits">{commits.iter().map(|commit| row(commit, origin)).collect_view()}</ul> };
    let earlier = (!earlier.is_empty()).then(|| {
        view! { <details><summary><Icon glyph=Glyph::ChevronRight /><span>{t!(release.earlier_commits)}</span></summary>{list(earlier)}</details> }
    });
    let note = range.merge_note().map(|note| view! { <p class="changes-note">{note}</p> });
    Some(view! { <div id="commits" role="group" aria-label=t!(release.commits_label)>{list(shown)} {earlier} {note}</div> }.into_any())
}

fn row(commit: &Commit, origin: &Origin) -> AnyView {
    let byline = commit.byline().map(|text| view! { <bdi class="commit-author">{reveal_hidden(&text).0}</bdi> });
    view! {
        <li>
            <a class="link font-mono" href=origin.url_of_commit(&commit.id) rel="noreferrer">{commit.short_id().to_owned()}</a>
            " "
            <bdi>{reveal_hidden(&commit.title).0}</bdi>
            " "
            {byline}
        </li>
    }
    .into_any()
}
