//! The full report of a replay, which tests a policy on past requests. Requests are grouped by what would change.

use governance::wire::Ref;
use governance::wire::replays::{ReplayGroup, ReplayView, ReplayedRequest};
use leptos::prelude::*;
use words::view;

use super::summary::{ReplaySummary, difference_icon};
use crate::components::requests::badges::headline_from_parts;
use crate::kit::{Card, Cell, Column, Icon, Row, Stat, Table};
use crate::moment::Moment;

/// Shows the totals, followed by a table of requests for each kind of difference.
#[component]
pub fn ReplayReport(replay: ReplayView, moment: Moment) -> impl IntoView {
    let stats = [
        (t!(replay.requests), replay.requests),
        (t!(replay.needed_approval), replay.gated_then),
        (t!(replay.would_need_approval), replay.gated_now),
    ];
    let stats = stats.into_iter().map(|(label, value)| view! { <Stat label value=value.to_string() /> });
    let stats = stats.collect_view();
    let groups =
        replay.differences.clone().into_iter().map(|group| self::difference_card(group, moment)).collect_view();
    view! {
        <div class="stack">
            <Card title=t!(replay.summary_title)>
                <div class="grid gap-4">
                    <div class="figures">{stats}</div>
                    <ReplaySummary replay />
                </div>
            </Card>
            {groups}
        </div>
    }
}

fn difference_card(group: ReplayGroup, moment: Moment) -> impl IntoView {
    let name = match group.extra_approvals {
        Some(1..) => t!(replay.more_approvals_title),
        Some(_) => t!(replay.fewer_approvals_title),
        None => group.difference.title(),
    };
    let title = format!("{name} ({})", group.count);
    let rest = group.count.saturating_sub(group.requests.len() as u64);
    let more = (rest > 0).then(|| {
        view! { <p class="px-4 py-3 text-sm text-muted">{t!(replay.more_requests, count = rest)}</p> }
    });
    let changes = group.extra_approvals.is_none()
        && group
            .requests
            .iter()
            .any(|request| request.quorum || !request.gained.is_empty() || !request.lost.is_empty());
    let columns = [t!(replay.request_column), t!(replay.requester_column), t!(replay.opened_column)]
        .into_iter()
        .chain(changes.then_some(t!(replay.approvers_column)))
        .map(Column::text);
    let (caption, mark) = (name, difference_icon(group.difference));
    let columns = columns.collect();
    let rows = group.requests.into_iter().map(|request| request_row(request, changes, moment)).collect_view();
    view! {
        <Card title flush=true>
            <p class="flex gap-2 px-4 py-2 text-sm text-muted"><Icon glyph=mark class="icon mt-0.5" /> <span>{group.description}</span></p>
            <Table caption columns>{rows}</Table>
            {more}
        </Card>
    }
}

fn request_row(request: ReplayedRequest, show_approvers: bool, moment: Moment) -> impl IntoView {
    let headline =
        format!("#{} {}", request.number, headline_from_parts(request.action, &request.verb, &request.target));
    let approvers = show_approvers.then(|| {
        let description = describe_approver_changes(&request);
        view! { <Cell label=t!(replay.approvers_column)>{description}</Cell> }
    });
    view! {
        <Row>
            <Cell><a class="cell-title" href=format!("/approvals/{}", request.id)>{headline}</a></Cell>
            <Cell label=t!(replay.requester_column)>{request.requester.name}</Cell>
            <Cell label=t!(replay.opened_column)>{moment.ago(request.created_at)}</Cell>
            {approvers}
        </Row>
    }
}

/// People beyond this number are shown only as a count.
const MAX_LISTED_NAMES: usize = 5;

/// Describes how the approvers would differ, such as "Without Cy and Di. Different approvals."
fn describe_approver_changes(request: &ReplayedRequest) -> String {
    let mut sentences = Vec::new();
    if !request.gained.is_empty() {
        sentences.push(t!(replay.approvers_gained, names = join_names(&request.gained)));
    }
    if !request.lost.is_empty() {
        sentences.push(t!(replay.approvers_lost, names = join_names(&request.lost)));
    }
    if request.quorum {
        sentences.push(t!(replay.different_approvals).to_owned());
    }
    sentences.join(". ")
}

fn join_names(people: &[Ref]) -> String {
    let named: Vec<&str> = people.iter().take(MAX_LISTED_NAMES).map(|member| member.name.as_str()).collect();
    match people.len() - named.len() {
        0 => named.join(", "),
        rest => t!(replay.names_and_others, names = named.join(", "), count = rest),
    }
}
