//! The report's figure, its bar and its list.

use chrono::Datelike;
use governance::reporting::report::{Group, Line, Overview, Share, Standing};
use leptos::prelude::*;
use words::view;

use crate::components::requests::hidden_chars::reveal_hidden;
use crate::components::requests::title::row_title;
use crate::kit::{Badge, Card, Glyph, Tone};
use crate::moment::Moment;

/// The most rows of one group or table. The HTML file has all.
pub(super) const MAX_ROWS: usize = 50;

pub(super) fn render_overview(overview: Overview, moment: Moment) -> AnyView {
    let summary = summary(&overview, moment);
    let has_lines = !overview.groups.is_empty();
    let groups = overview.groups.into_iter().map(|one| group(one, moment)).collect_view();
    view! { {summary} {has_lines.then(|| view! { <Card flush=true class="report-list">{groups}</Card> })} }.into_any()
}

fn summary(overview: &Overview, moment: Moment) -> AnyView {
    let cell = |share: &Share| view! { <i class="report-cell" data-standing=share.standing.into_str()></i> };
    let cells = overview.shares.iter().flat_map(|share| (0..share.cells).map(move |_| cell(share))).collect_view();
    let describe = |share: &Share| view! { <li>{cell(share)} <b>{share.count}</b> " " {share.standing.legend()}</li> };
    let legend = overview.shares.iter().map(describe).collect_view();
    let is_counted = overview.is_cell_one_change;
    let bar = (!overview.shares.is_empty()).then(|| {
        view! {
            <div class="report-bar" data-counted=is_counted aria-hidden="true">{cells}</div>
            <ul class="report-legend">{legend}</ul>
        }
    });
    let notes = (!overview.notes.is_empty()).then(|| view! { <p class="font-medium">{overview.notes.join(" ")}</p> });
    let figure = overview.figure.clone();
    let caption = overview.caption.clone();
    view! {
        <Card class="report-summary">
            <div class="report-headline">
                <p><strong>{figure}</strong> " " {caption}</p>
                <div class="audit-status">
                    <Badge tone=Tone::Ok icon=Glyph::ShieldCheck plain=true>{t!(audit.report_intact)}</Badge>
                    <span>{t!(audit.zone, zone = moment.zone.name())}</span>
                </div>
            </div>
            {bar}
            {notes}
        </Card>
    }
    .into_any()
}

fn group(group: Group, moment: Moment) -> AnyView {
    let lines = group.lines.take(MAX_ROWS).map(|one| line(one, moment)).collect_view();
    view! {
        <h2 class="report-group">{group.title}</h2>
        <ol>{lines}</ol>
        {more_rows(group.count)}
    }
    .into_any()
}

/// Counts the rows that the page leaves out of a list of `count`.
pub(super) fn more_rows(count: usize) -> Option<AnyView> {
    let count = count.saturating_sub(MAX_ROWS);
    (count > 0).then(|| view! { <p class="card-footer">{t!(audit.report_more, count)}</p> }.into_any())
}

fn line(line: Line, moment: Moment) -> AnyView {
    let text = view! { <bdi>{row_title(&line.title)}</bdi> };
    let title = match line.request {
        Some(id) => view! { <a href=format!("/approvals/{id}")>{text}</a> }.into_any(),
        None => text.into_any(),
    };
    let result = result_badge(&line);
    let part = |class: &'static str, text: &str| {
        (!text.is_empty()).then(|| view! { <p class=class>{reveal_hidden(text).0}</p> })
    };
    let at = moment.local(line.at);
    let format = if at.year() == moment.today().year() { "%-d %b, %H:%M" } else { "%-d %b %Y, %H:%M" };
    view! {
        <li class="report-line" data-standing=line.standing.into_str()>
            <div class="report-what"><p class="report-title">{title} {result}</p> {part("report-note", &line.about)}</div>
            <div class="report-badge">{badge(line.standing)}</div>
            <div class="report-why">{part("report-words", &line.why)} {part("report-note", &line.why_detail)}</div>
            <time class="report-note" datetime=line.at.to_rfc3339()>{at.format(format).to_string()}</time>
            {part("report-explanation", &line.explanation)}
        </li>
    }
    .into_any()
}

/// Returns `None` for a success.
fn result_badge(line: &Line) -> Option<AnyView> {
    let (tone, icon, label) = if line.has_failed {
        (Tone::Danger, Glyph::CircleX, t!(audit.report_run_failed))
    } else if line.lacks_result {
        (Tone::Neutral, Glyph::CircleDashed, t!(audit.report_no_result))
    } else {
        return None;
    };
    Some(view! { " " <Badge tone icon>{label}</Badge> }.into_any())
}

fn badge(standing: Standing) -> AnyView {
    let (tone, icon) = match standing {
        Standing::Approved => (Tone::Ok, Glyph::Check),
        Standing::Justified | Standing::BreakGlass => (Tone::Hazard, Glyph::Siren),
        Standing::Doubtful => (Tone::Danger, Glyph::TriangleAlert),
        Standing::NewRight => (Tone::Neutral, Glyph::Info),
        _ => (Tone::Warn, Glyph::TriangleAlert),
    };
    let plain = standing == Standing::Approved;
    view! { <Badge tone icon plain>{standing.badge()}</Badge> }.into_any()
}
