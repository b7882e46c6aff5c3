//! Folds a text or a diff by its objects.

use std::collections::HashSet;

use leptos::prelude::*;
use words::view;

use super::format_line_count;
use crate::kit::{Glyph, Icon};

/// An object with more rows starts folded, unless it has a danger.
const MAX_OPEN_ROWS: usize = 40;

/// The rows of one object, or those before the first one.
pub(super) struct ObjectRows {
    pub name: Option<String>,
    pub rows: usize,
    /// Whether the URL points to one of its lines.
    pub has_target: bool,
    pub content: AnyView,
}

pub(super) fn render_objects(objects: Vec<ObjectRows>, dangerous: &HashSet<String>) -> Vec<AnyView> {
    // Folding the only object would leave nothing to read.
    let is_only_one = objects.iter().filter(|object| object.name.is_some()).count() == 1;
    let render = |ObjectRows { name, rows, has_target, content }| {
        let Some(name) = name else { return content };
        let open = rows <= MAX_OPEN_ROWS || is_only_one || has_target || dangerous.contains(&name);
        view! {
            <details class="object" open=open>
                <summary class="object-heading">
                    <Icon glyph=Glyph::ChevronRight class="icon-sm" />
                    <h3>{name}</h3>
                    <span class="object-size">{format_line_count(rows)}</span>
                </summary>
                {content}
            </details>
        }
        .into_any()
    };
    objects.into_iter().map(render).collect()
}
