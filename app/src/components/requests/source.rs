//! Says where a release comes from: "Succeeded in staging 2 hours ago. Commit 4f2a91c · Compare · Run".

use governance::StateName;
use governance::wire::Ref;
use governance::wire::requests::{RequestContext, RunView};
use leptos::prelude::*;
use words::view;

use super::badges::StateBadge;
use super::hidden_chars::reveal_hidden;
use crate::moment::Moment;

/// Further environments would push the changes off the screen of a phone.
const MAX_RUNS: usize = 3;

/// Returns `None` if nothing is known.
pub fn source_line(context: &RequestContext, moment: Moment) -> Option<AnyView> {
    let mut runs: Vec<&RunView> = context.runs_elsewhere.iter().collect();
    runs.sort_by_key(|run| run.state != StateName::Failed);
    let runs: Vec<AnyView> = runs.into_iter().take(MAX_RUNS).map(|run| describe_run(run, moment)).collect();

    let origin = context.origin.as_ref();
    let commit = origin
        .and_then(|origin| Some((t!(release.commit, commit = origin.short_commit()?), origin.commit_url.clone()?)));
    let compare = context.comparison.as_ref().and_then(|comparison| comparison.compare_url.clone());
    let compare = compare.map(|url| (t!(release.compare).to_owned(), url));
    let run = origin.and_then(|origin| origin.run_url.clone()).map(|url| (t!(release.run).to_owned(), url));
    let link = |(index, (label, url)): (usize, (String, String))| {
        view! { {(index > 0).then_some(" · ")} <a class="link" href=url rel="noreferrer">{label}</a> }
    };
    let links: Vec<_> = [commit, compare, run].into_iter().flatten().enumerate().map(link).collect();
    (!runs.is_empty() || !links.is_empty()).then(|| view! { <p class="request-source">{runs} {links}</p> }.into_any())
}

fn describe_run(run: &RunView, moment: Moment) -> AnyView {
    let environment =
        view! { <a class="link" href=format!("/approvals/{}", run.id)>{reveal_hidden(&run.environment).0}</a> };
    let when = moment.ago(run.since);
    if run.state == StateName::Succeeded {
        view! { {rich!(release.succeeded_in, environment, when)} " " }.into_any()
    } else {
        view! { <span class="text-warn">{rich!(release.failed_in, environment, when)}</span> " " }.into_any()
    }
}

/// Links the other requests of the job's run, and names the second person behind a re-run.
#[component]
pub fn SameRunLine(parts: Vec<RunView>, co_requester: Option<Ref>) -> impl IntoView {
    let link = |(index, part): (usize, RunView)| {
        view! { {(index > 0).then_some(", ")} <a class="link" href=format!("/approvals/{}", part.id)>{format!("#{}", part.number)}</a> " " <StateBadge state=part.state plain=true /> }
    };
    let links: Vec<_> = parts.into_iter().enumerate().map(link).collect();
    let parts = (!links.is_empty()).then(|| view! { <p class="request-source">{rich!(release.same_run, links)}</p> });
    let rerun = co_requester.map(|member| view! { <p class="request-source">{t!(release.co_requester, name = reveal_hidden(&member.name).0)}</p> });
    view! { {parts} {rerun} }
}
