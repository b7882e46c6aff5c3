//! `/environments`: the version that each environment last got, and the releases on their way there.
//!
//! - A version is faint if the next column has the same one.
//! - A cell's lines are the releases and rollbacks that wait or run, except superseded ones. The last failure stays
//!   until a release succeeds. With ID tokens, that must be one of the same leg. A Cluster Rollback that has run stays
//!   until the next release.
//! - With several legs, a cell shows the latest. The environment's page marks the latest of each leg among its last 50
//!   releases.
//!
//! The home page has a related list: up to eight requests that ran or skipped approval in production in the last 24
//! hours. Failures and break-glass are the last to be left out.

use governance::authoring::analysis::ApprovalNeed;
use governance::wire::coverage::CoverageItem;
use governance::{Action, Scope};
use leptos::prelude::*;
use service::coverage::{self, Board, BoardCell, BoardRow};
use words::view;

use super::columns::{Columns, environment_name};
use super::frame::{Frame, gap_notice};
use crate::components::policies::scope::resource_path;
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::components::resources::releases::{age, release_line, version_name};
use crate::kit::{Card, Glyph, Icon, Tone};
use crate::moment::Moment;
use crate::session::{system, viewer};
use crate::{AppError, page};

#[component]
pub(super) fn BoardPage() -> impl IntoView {
    page::load_in_frame(load(), render)
}

async fn load() -> Result<(Frame, Board, Moment), AppError> {
    let system = system()?;
    let viewer = viewer().await?;
    let frame = Frame::load(&system, &viewer).await?;
    let board = coverage::board(&system, &viewer.caller, &frame.query).await?;
    Ok((frame, board, viewer.moment))
}

fn render((frame, board, moment): (Frame, Board, Moment)) -> impl IntoView {
    let Board { rows, projects, has_next_page, gaps, .. } = board;
    let gaps = gap_notice(Action::ReleaseDeploy, gaps.total(), Some(gaps), frame.can_bind);
    let table = if rows.is_empty() { frame.empty_state() } else { board_table(&rows, true, moment) };
    let pages = frame.pagination(projects, has_next_page);
    let content = view! {
        <div id="coverage" class="stack" data-live="" data-live-requests=""><Card flush=true>{table}</Card> {pages}</div>
    };
    frame.render(gaps, None, content.into_any())
}

/// A project's own page doesn't need the column that `names_projects`.
pub(crate) fn board_table(rows: &[BoardRow], names_projects: bool, moment: Moment) -> AnyView {
    let items = rows.iter().flat_map(|row| &row.cells).map(|cell| &cell.coverage);
    let Columns { titles, of_items, .. } = Columns::new(items).in_release_order();
    let mut column_of_cell = of_items.into_iter();
    let mut body = Vec::new();
    for row in rows {
        let mut columns = vec![Vec::new(); titles.len()];
        for (cell, index) in row.cells.iter().zip(&mut column_of_cell) {
            columns[index].push(cell);
        }
        let column = |(index, title): (usize, &String)| {
            let next = columns[index + 1..].iter().find(|cells| !cells.is_empty());
            let next = next.map_or(&[][..], Vec::as_slice);
            // Environments that share a cell all need their names.
            let title = if columns[index].len() == 1 { title.as_str() } else { "" };
            let cells = columns[index].iter().map(|cell| render_cell(cell, title, next, row.hides_requests, moment));
            view! { <td role="cell">{cells.collect_view()}</td> }
        };
        let cells = titles.iter().enumerate().map(column).collect_view();
        let project = names_projects.then(|| project_heading(row));
        body.push(view! { <tr role="row">{project} {cells}</tr> }.into_any());
    }
    let project = names_projects.then(|| t!(coverage.project).to_owned());
    let head =
        project.into_iter().chain(titles).map(|title| view! { <th role="columnheader" scope="col">{title}</th> });
    let head = head.collect_view();
    view! {
        <table class="coverage board" role="table">
            <caption class="sr-only">{t!(board.caption)}</caption>
            <thead role="rowgroup"><tr role="row">{head}</tr></thead>
            <tbody role="rowgroup">{body}</tbody>
        </table>
    }
    .into_any()
}

fn project_heading(row: &BoardRow) -> AnyView {
    let project = &row.project;
    let mut notes = Vec::new();
    if !row.teams.is_empty() {
        notes.push(row.teams.join(", "));
    } else if !project.name.eq_ignore_ascii_case(&project.slug) {
        notes.push(project.name.clone());
    }
    if row.other_environments > 0 {
        notes.push(t!(board.other_environments, count = row.other_environments));
    } else if row.cells.is_empty() {
        notes.push(t!(coverage.no_environments).to_owned());
    }
    view! {
        <th role="rowheader" scope="row">
            <a class="cell-title" href=resource_path(Scope::Project, project.id.0)>{project.slug.clone()}</a>
            " "
            <span class="board-note">{notes.join(" · ")}</span>
        </th>
    }
    .into_any()
}

/// `next` has the cells of the next column. A version that they all have is faint here.
fn render_cell(cell: &BoardCell, column: &str, next: &[&BoardCell], is_private: bool, moment: Moment) -> AnyView {
    let path = resource_path(Scope::Environment, cell.id.0);
    let name = environment_name(&cell.coverage);
    let name_class = if name.eq_ignore_ascii_case(column) { "board-name coverage-name-narrow" } else { "board-name" };
    let deployed = match &cell.deployed {
        Some(release) => {
            let has_version =
                |other: &&BoardCell| other.deployed.as_ref().is_some_and(|one| one.version == release.version);
            let is_passed_on = release.version.is_some() && !next.is_empty() && next.iter().all(has_version);
            let mut details = age(release.since, moment);
            if let Some(leg) = &release.leg {
                details = t!(board.age_and_leg, age = details, leg = reveal_hidden(leg).0);
            }
            if release.is_rollback {
                details = t!(board.age_of_rollback, age = details);
            }
            let class = if is_passed_on { "board-version board-same" } else { "board-version" };
            view! { <bdi class=class>{version_name(release)}</bdi> " " <span class="board-note">{details}</span> }
                .into_any()
        }
        None if is_private => view! { <span class="board-note">{t!(board.private)}</span> }.into_any(),
        None => view! { <span class="board-note">{t!(board.no_release)}</span> }.into_any(),
    };
    let lines = cell.lines.iter().map(|release| release_line(release, moment)).collect_view();
    let more = (cell.more > 0)
        .then(|| view! { <a class="board-more" href=path.clone()>{t!(board.more, count = cell.more)}</a> });
    view! {
        <div class="board-cell">
            <a class="board-state" href=path>
                <span class=name_class>{name.to_owned()} " "</span>
                <span class="board-deployed">{deployed}</span>
                {protection_mark(&cell.coverage)}
            </a>
            {lines}
            {more}
        </div>
    }
    .into_any()
}

/// Few teams protect every environment, so only a gap in production is marked.
fn protection_mark(item: &CoverageItem) -> Option<AnyView> {
    let protection = &item.protection;
    let (tone, glyph, text) = match protection.needs_approval {
        _ if protection.frozen.is_some() => (Tone::Info, Glyph::Snowflake, t!(coverage.frozen).to_owned()),
        ApprovalNeed::Always => (Tone::Neutral, Glyph::ShieldCheck, protection.approvals.to_string()),
        _ if !item.production => return None,
        ApprovalNeed::Sometimes => (Tone::Warn, Glyph::TriangleAlert, t!(board.partly_protected).to_owned()),
        ApprovalNeed::Never => (Tone::Warn, Glyph::TriangleAlert, t!(board.unprotected).to_owned()),
    };
    let needs = (tone == Tone::Neutral).then(|| t!(board.needs_approvals, count = protection.approvals));
    let mark = match needs {
        Some(label) => view! { <span class="board-mark tone-neutral" role="img" aria-label=label.clone() title=label><Icon glyph /> {text}</span> }.into_any(),
        None => view! { <span class=format!("board-mark {}", tone.class())><Icon glyph /> " " {text}</span> }.into_any(),
    };
    Some(mark)
}
