//! Tables that stay readable on a phone.

use leptos::prelude::*;

use super::{VisuallyHidden, classes, non_empty};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ColumnKind {
    Text,
    Number,
    Actions,
}

/// A column header of a [`Table`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Column {
    name: String,
    kind: ColumnKind,
}

impl Column {
    pub fn text(name: impl Into<String>) -> Self {
        Self { name: name.into(), kind: ColumnKind::Text }
    }

    /// Creates a right-aligned column of numbers.
    pub fn number(name: impl Into<String>) -> Self {
        Self { name: name.into(), kind: ColumnKind::Number }
    }

    /// Creates a right-aligned column of buttons. Its name is only available to screen readers.
    pub fn actions(name: impl Into<String>) -> Self {
        Self { name: name.into(), kind: ColumnKind::Actions }
    }
}

/// A responsive table. Below 768 px, each row becomes a small card with labelled cells.
#[component]
pub fn Table(
    /// A description of the table for screen readers.
    #[prop(into)]
    caption: String,
    columns: Vec<Column>,
    /// Scrolls sideways on narrow screens instead of using cards. Use it if the columns need to be compared.
    #[prop(optional)]
    scroll: bool,
    /// Aligns cells at the top, for cells with several lines.
    #[prop(optional)]
    tall: bool,
    /// The [`Row`]s.
    children: Children,
) -> impl IntoView {
    let head: Vec<_> = columns
        .into_iter()
        .map(|column| match column.kind {
            ColumnKind::Text => view! { <th scope="col" role="columnheader">{column.name}</th> }.into_any(),
            ColumnKind::Number => {
                view! { <th scope="col" role="columnheader" class="cell-number">{column.name}</th> }.into_any()
            }
            ColumnKind::Actions => {
                view! { <th scope="col" role="columnheader"><VisuallyHidden>{column.name}</VisuallyHidden></th> }
                    .into_any()
            }
        })
        .collect();
    let (tabindex, role, label) =
        if scroll { (Some("0"), Some("region"), Some(caption.clone())) } else { (None, None, None) };
    // The explicit roles are needed because Safari drops the implicit role of a row that is displayed as a block.
    view! {
        <div class="table-scroll" tabindex=tabindex role=role aria-label=label>
            <table class=classes(&["table", if scroll { "" } else { "table-stack" }, if tall { "table-tall" } else { "" }]) role="table">
                <caption class="sr-only">{caption}</caption>
                <thead role="rowgroup">
                    <tr role="row">{head}</tr>
                </thead>
                <tbody role="rowgroup">{children()}</tbody>
            </table>
        </div>
    }
}

/// One row of a [`Table`].
#[component]
pub fn Row(
    /// The [`Cell`]s.
    children: Children,
) -> impl IntoView {
    view! { <tr role="row">{children()}</tr> }
}

/// A table cell. The first cell of a row identifies the row. The others need a `label`.
#[component]
pub fn Cell(
    /// The column's name, shown when rows are displayed as cards.
    #[prop(into, optional)]
    label: String,
    /// Styles the cell for a number.
    #[prop(optional)]
    number: bool,
    /// Styles the cell for buttons.
    #[prop(optional)]
    actions: bool,
    children: Children,
) -> impl IntoView {
    let class = match (number, actions) {
        (true, _) => Some("cell-number"),
        (_, true) => Some("cell-actions"),
        _ => None,
    };
    view! {
        <td role="cell" class=class data-label=non_empty(label)>
            <div class="cell">{children()}</div>
        </td>
    }
}
