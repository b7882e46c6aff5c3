//! Renders a diff as a unified or side-by-side table.

use governance::support::numbers::format_thousands;
use std::collections::HashSet;

use leptos::prelude::*;
use words::view;

use super::super::rendered::{DiffCell, DiffRowGroup, RenderedDiffRow};
use super::objects::{ObjectRows, render_objects};
use super::{line_number_link, render_segments};
use crate::kit::{classes, non_empty};

/// Renders the diff in one column, or side by side if `split` is set.
#[component]
pub fn DiffTable(groups: Vec<DiffRowGroup>, split: bool, dangerous: HashSet<String>) -> impl IntoView {
    let mut by_object: Vec<Vec<DiffRowGroup>> = Vec::new();
    for group in groups {
        match by_object.last_mut() {
            Some(object) if group.heading.is_none() => object.push(group),
            _ => by_object.push(vec![group]),
        }
    }
    let object = |groups: Vec<DiffRowGroup>| ObjectRows {
        name: groups[0].heading.clone(),
        rows: groups.iter().map(DiffRowGroup::visible_rows).sum(),
        has_target: groups.iter().flat_map(|group| &group.rows).any(RenderedDiffRow::contains_target),
        content: groups.into_iter().map(|group| render_group(group, split)).collect_view().into_any(),
    };
    render_objects(by_object.into_iter().map(object).collect(), &dangerous)
}

fn render_group(DiffRowGroup { folded, rows, .. }: DiffRowGroup, split: bool) -> AnyView {
    let count = rows.len();
    let open = rows.iter().any(RenderedDiffRow::contains_target);
    let table = if split { split_table(rows) } else { unified_table(rows) };
    if !folded {
        return table;
    }
    let summary_text = t!(payload.unchanged_lines, count, number = format_thousands(count));
    view! { <details class="diff-folded" open=open><summary>{summary_text}</summary>{table}</details> }.into_any()
}

/// Renders a unified diff. In each run of changes, removed lines come before added lines.
fn unified_table(rows: Vec<RenderedDiffRow>) -> AnyView {
    let mut views = Vec::new();
    let mut added: Vec<DiffCell> = Vec::new();
    for row in rows {
        match row {
            RenderedDiffRow::Changed(old, new) => {
                views.extend(
                    old.map(|cell| unified_row("diff-removed", Some(cell), None, "-", t!(payload.removed_label))),
                );
                added.extend(new);
            }
            row => {
                views.extend(
                    added
                        .drain(..)
                        .map(|cell| unified_row("diff-added", None, Some(cell), "+", t!(payload.added_label))),
                );
                views.push(match row {
                    RenderedDiffRow::Same(old, new) => unified_row("", Some(old), Some(new), " ", ""),
                    RenderedDiffRow::Note(cell) => note_row(4, cell),
                    RenderedDiffRow::Gap(count, href) => gap_row(4, count, href),
                    RenderedDiffRow::Changed(..) => ().into_any(),
                });
            }
        }
    }
    views.extend(added.drain(..).map(|cell| unified_row("diff-added", None, Some(cell), "+", t!(payload.added_label))));
    view! { <table>{column_group(&["diff-col", "diff-col", "diff-col-sign", ""])}<tbody>{views}</tbody></table> }
        .into_any()
}

fn column_group(classes: &[&'static str]) -> impl IntoView + use<> {
    let columns: Vec<_> =
        classes.iter().map(|class| view! { <col class=(!class.is_empty()).then_some(*class) /> }).collect();
    view! { <colgroup>{columns}</colgroup> }
}

fn unified_row(
    class: &'static str,
    old: Option<DiffCell>,
    new: Option<DiffCell>,
    sign: &'static str,
    screen_reader_label: &'static str,
) -> AnyView {
    let is_target = old.iter().chain(&new).any(|cell| cell.is_target);
    let class = non_empty(classes(&[class, if is_target { "line-sought" } else { "" }]));
    let anchor = |cell: &Option<DiffCell>| cell.as_ref().and_then(|cell| Some((cell.id.clone()?, cell.number)));
    let (left, right) = (anchor(&old), anchor(&new));
    // In a patch, the old and the new line number link to the same line of the patch, so only one gets the id.
    let has_same_id = left.as_ref().zip(right.as_ref()).is_some_and(|(one, other)| one.0 == other.0);
    let linked = |anchor: Option<(String, Option<usize>)>| anchor.map(|(id, line)| line_number_link(Some(id), line));
    let right_number = if has_same_id { right.and_then(|(_, line)| line).into_any() } else { linked(right).into_any() };
    let segments = new.or(old).map(|cell| cell.segments).unwrap_or_default();
    view! {
        <tr class=class>
            <td class="diff-number">{linked(left)}</td>
            <td class="diff-number">{right_number}</td>
            <td class="diff-sign" aria-hidden="true">{sign}</td>
            <td>{(!screen_reader_label.is_empty()).then(|| view! { <span class="sr-only">{screen_reader_label}</span> })}{render_segments(segments)}</td>
        </tr>
    }
    .into_any()
}

/// Renders the old text on the left and the new text on the right.
fn split_table(rows: Vec<RenderedDiffRow>) -> AnyView {
    let views: Vec<_> = rows
        .into_iter()
        .map(|row| match row {
            RenderedDiffRow::Same(old, new) => split_row("", Some(old), "", Some(new)),
            RenderedDiffRow::Changed(old, new) => split_row("diff-removed", old, "diff-added", new),
            RenderedDiffRow::Note(cell) => note_row(4, cell),
            RenderedDiffRow::Gap(count, href) => gap_row(4, count, href),
        })
        .collect();
    let header = view! { <thead class="sr-only"><tr><th scope="col" colspan="2">{t!(payload.before_column)}</th><th scope="col" colspan="2">{t!(payload.after_column)}</th></tr></thead> };
    view! { <table class="diff-sides">{column_group(&["diff-col", "", "diff-col", ""])}{header}<tbody>{views}</tbody></table> }
        .into_any()
}

fn split_row(
    old_class: &'static str,
    old: Option<DiffCell>,
    new_class: &'static str,
    new: Option<DiffCell>,
) -> AnyView {
    // In a patch, the same line appears on both sides, so only one link gets the id.
    let has_same_id = old.as_ref().zip(new.as_ref()).is_some_and(|(old, new)| old.id.is_some() && old.id == new.id);
    let side = |class: &'static str, cell: Option<DiffCell>, unlinked: bool| {
        let class = if cell.is_some() { class } else { "diff-absent" };
        let target_class = if cell.as_ref().is_some_and(|cell| cell.is_target) { "line-sought" } else { "" };
        let (line, segments) = match cell {
            Some(cell) if unlinked => (cell.number.into_any(), cell.segments),
            Some(cell) => (line_number_link(cell.id, cell.number).into_any(), cell.segments),
            None => (().into_any(), Vec::new()),
        };
        view! { <td class=classes(&["diff-number", class, target_class])>{line}</td> <td class=non_empty(classes(&[class, target_class]))>{render_segments(segments)}</td> }
    };
    view! { <tr>{side(old_class, old, false)} {side(new_class, new, has_same_id)}</tr> }.into_any()
}

fn note_row(columns: usize, cell: DiffCell) -> AnyView {
    view! { <tr class="diff-note"><td colspan=columns.to_string() id=cell.id>{render_segments(cell.segments)}</td></tr> }
        .into_any()
}

fn gap_row(columns: usize, count: usize, href: String) -> AnyView {
    let text = t!(payload.unchanged_lines, count, number = format_thousands(count));
    view! {
        <tr class="diff-gap">
            <td colspan=columns.to_string()>{text} " " {super::viewer_link(href, "link", t!(payload.show_all_lines), false)}</td>
        </tr>
    }
    .into_any()
}
