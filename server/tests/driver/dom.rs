//! Reads an element as a person meets it: its text, its name, and whether it's shown.

use dom_query::{NodeRef, Selection};

/// Marks an open dialog or menu, for which HTML has no attribute. `end2end/support/static-tab.ts` reads it, too.
pub const POPOVER_OPEN: &str = "data-popover-open";

pub fn select<'a>(within: NodeRef<'a>, selector: &str) -> Vec<NodeRef<'a>> {
    Selection::from(within).select(selector).nodes().to_vec()
}

pub fn closest<'a>(node: NodeRef<'a>, name: &str) -> Option<NodeRef<'a>> {
    std::iter::successors(Some(node), NodeRef::parent).find(|node| node.has_name(name))
}

/// Returns the elements whose IDs are in this attribute of `node`, such as `aria-describedby`.
pub fn referenced<'a>(node: NodeRef<'a>, attribute: &str) -> Vec<NodeRef<'a>> {
    let find = |id: &str| select(node.tree.root(), &format!("[id={id:?}]")).first().copied();
    node.attr_or(attribute, "").split_whitespace().filter_map(find).collect()
}

/// Returns whether the element is neither hidden, nor in a closed dialog, menu or `<details>`.
pub fn is_shown(node: NodeRef<'_>) -> bool {
    !std::iter::successors(Some(node), NodeRef::parent).any(is_hidden_itself)
}

fn is_hidden_itself(node: NodeRef<'_>) -> bool {
    let is_in_closed_details =
        node.parent().is_some_and(|parent| parent.has_name("details") && !parent.has_attr("open"));
    let is_folded = is_in_closed_details && !node.has_name("summary");
    let is_popup = node.has_attr("popover") || node.has_name("dialog");
    let is_open = node.has_attr(POPOVER_OPEN) || node.has_attr("open");
    node.has_attr("hidden") || is_folded || (is_popup && !is_open)
}

pub fn is_disabled(control: NodeRef<'_>) -> bool {
    control.is("[disabled], fieldset[disabled] *")
}

/// Returns all text, whether or not it's shown.
pub fn text(node: NodeRef<'_>) -> String {
    text_without(node, |_| false)
}

pub fn shown_text(node: NodeRef<'_>) -> String {
    if is_shown(node) { text_without(node, is_hidden_itself) } else { String::new() }
}

/// Returns the name that a screen reader would announce.
pub fn name(node: NodeRef<'_>) -> String {
    let sources = if node.has_attr("aria-labelledby") {
        referenced(node, "aria-labelledby")
    } else if let Some(label) = node.attr("aria-label") {
        return label.into();
    } else if node.is("input, select, textarea") {
        labels(node)
    } else if node.is("fieldset, table") {
        node.children_it(false).filter(|child| child.is("legend, caption")).collect()
    } else {
        vec![node]
    };
    let is_silent = |node: NodeRef<'_>| node.is("[aria-hidden=true], [hidden], select, textarea");
    sources.into_iter().map(|source| text_without(source, is_silent)).collect::<Vec<_>>().join(" ")
}

fn labels(control: NodeRef<'_>) -> Vec<NodeRef<'_>> {
    let id = control.attr_or("id", "").to_string();
    let explicit = select(control.tree.root(), &format!("label[for={id:?}]"));
    if explicit.is_empty() { closest(control, "label").into_iter().collect() } else { explicit }
}

/// Joins the text below `node`, with each run of whitespace as one space.
fn text_without(node: NodeRef<'_>, is_left_out: fn(NodeRef<'_>) -> bool) -> String {
    let mut text = String::new();
    let mut stack = vec![node];
    while let Some(node) = stack.pop() {
        if node.is_text() {
            text.push_str(&node.text());
        } else if !node.has_name("script") {
            stack.extend(node.children_it(true).filter(|child| !is_left_out(*child)));
        }
    }
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}
