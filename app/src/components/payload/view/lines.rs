//! Renders a single text as lines with nested folds.

use std::collections::HashSet;
use std::ops::Range;

use leptos::prelude::*;
use reader::PlanSign;

use super::super::options::ViewerOptions;
use super::super::rendered::RenderedLine;
use super::objects::{ObjectRows, render_objects};
use super::{format_line_count, line_number_link, render_segments};

/// Lines that are nested deeper don't fold.
const MAX_FOLD_DEPTH: usize = 24;

/// Renders lines, with indented lines in a collapsible block under their parent.
#[component]
pub fn FoldableLines(lines: Vec<RenderedLine>, options: ViewerOptions, dangerous: HashSet<String>) -> impl IntoView {
    let object = |range: Range<usize>| ObjectRows {
        name: lines[range.start].heading.clone(),
        rows: range.len(),
        has_target: lines[range.clone()].iter().any(|line| line.is_target),
        content: render_line_range(&lines, range, 0, &options).into_any(),
    };
    let objects = render_objects(object_ranges(&lines).into_iter().map(object).collect(), &dangerous);
    view! { <div class="lines">{objects}</div> }
}

/// Splits the lines where an object starts. The objects in a list fold with that list instead.
fn object_ranges(lines: &[RenderedLine]) -> Vec<Range<usize>> {
    let mut ranges: Vec<Range<usize>> = Vec::new();
    let mut at = 0;
    while at < lines.len() {
        let end = lines[at].fold_end.clamp(at + 1, lines.len());
        match ranges.last_mut() {
            Some(range) if lines[at].heading.is_none() => range.end = end,
            _ => ranges.push(at..end),
        }
        at = end;
    }
    ranges
}

fn render_line_range(
    lines: &[RenderedLine],
    range: Range<usize>,
    level: usize,
    options: &ViewerOptions,
) -> Vec<AnyView> {
    let mut views = Vec::new();
    let mut at = range.start;
    while at < range.end {
        if level > 0
            && let Some(title) = lines[at].heading.clone()
        {
            views.push(view! { <h3 class="object-heading">{title}</h3> }.into_any());
        }
        let end = lines[at].fold_end.min(range.end);
        if end <= at + 1 || level >= MAX_FOLD_DEPTH {
            let (number, code) = (number_link(&lines[at], options), line_code(&lines[at]));
            views.push(view! { <div class=line_class(&lines[at])><span>{number}</span> {code}</div> }.into_any());
            at += 1;
            continue;
        }
        let has_target = lines[at..end].iter().any(|line| line.is_target);
        // Keep a fold open if it contains the whole text, or there would be nothing to read.
        let open = !(options.folded || lines[at].is_preamble)
            || has_target
            || (level == 0 && end + 1 >= lines.len() && at == 0 && !lines[at].is_preamble);
        let folded = format_line_count(end - at - 1);
        let body = render_line_range(lines, at + 1..end, level + 1, options);
        views.push(
            // The line number's link is outside the `<details>`, because interactive elements can't be nested.
            view! {
                <div class="fold">
                    <span class="fold-number">{number_link(&lines[at], options)}</span>
                    <details open=open>
                        <summary class=line_class(&lines[at]) data-folded=folded>
                            <span></span>
                            {line_code(&lines[at])}
                        </summary>
                        {body}
                    </details>
                </div>
            }
            .into_any(),
        );
        at = end;
    }
    views
}

fn line_class(line: &RenderedLine) -> &'static str {
    match line.sign {
        _ if line.is_target => "line line-sought",
        Some(PlanSign::Heading) => "line plan-heading",
        Some(PlanSign::Add) => "line plan-add",
        Some(PlanSign::Change) => "line plan-change",
        Some(PlanSign::Remove) => "line plan-remove",
        None => "line",
    }
}

fn number_link(line: &RenderedLine, options: &ViewerOptions) -> impl IntoView + use<> {
    line_number_link(line.number.map(|number| options.line_id('L', number)), line.number)
}

fn line_code(line: &RenderedLine) -> impl IntoView + use<> {
    // A plan starts with a blank line, which would leave its fold without a label.
    let label =
        (line.is_preamble && line.segments.is_empty()).then(|| view! { <span class="c">{t!(payload.preamble)}</span> });
    view! { <code>{render_segments(line.segments.clone())} {label}</code> }
}
