//! Finds the parts of a page.

use std::cell::Ref;
use std::fmt;
use std::rc::Rc;

use axum_test::TestServer;
use dom_query::{Document, NodeRef};

use super::tab::Tab;
use super::{Rest, dom};

/// A tab's page, or a part of it. A part is looked up each time it's used, so it stays valid after a navigation.
#[derive(Clone)]
pub struct Page {
    pub(super) tab: Rc<Tab>,
    steps: Vec<Step>,
}

#[derive(Clone, Debug)]
enum Step {
    Find(String),
    Shown,
    Named(String),
    Containing(String),
    Titled(String),
    Nth(usize),
    Last,
}

impl Page {
    /// Returns an empty tab. The client must save cookies, and `site` is the server's public URL.
    pub fn new(client: TestServer, site: &str) -> Self {
        Self { tab: Rc::new(Tab::new(Rc::new(client), site.parse().unwrap())), steps: Vec::new() }
    }

    /// Returns an empty tab of the same browser.
    pub fn new_tab(&self) -> Self {
        Self { tab: Rc::new(Tab::new(self.tab.client.clone(), self.tab.site.clone())), steps: Vec::new() }
    }

    /// Returns a REST client with this browser's session.
    pub fn rest(&self) -> Rest {
        Rest(self.tab.client.clone())
    }

    /// Finds the elements that match a CSS selector, whether or not they're shown.
    pub fn find(&self, selector: &str) -> Self {
        self.then(Step::Find(selector.into()))
    }

    pub fn shown(&self) -> Self {
        self.then(Step::Shown)
    }

    /// Keeps the shown elements with exactly this name. If there are none, keeps those whose name contains it.
    pub fn named(&self, name: &str) -> Self {
        self.shown().then(Step::Named(name.into()))
    }

    pub fn containing(&self, text: &str) -> Self {
        self.then(Step::Containing(text.into()))
    }

    pub fn nth(&self, index: usize) -> Self {
        self.then(Step::Nth(index))
    }

    pub fn last(&self) -> Self {
        self.then(Step::Last)
    }

    /// Finds the content, without the navigation.
    pub fn main(&self) -> Self {
        self.find("main")
    }

    pub fn heading(&self) -> Self {
        self.find("h1")
    }

    pub fn card(&self, title: &str) -> Self {
        self.find("section, .card").then(Step::Titled(title.into())).last()
    }

    /// Finds a group of fields by its legend, or an open menu by its label.
    pub fn group(&self, legend: &str) -> Self {
        self.find("fieldset, [role=group], [role=radiogroup]").named(legend)
    }

    /// Finds an open dialog.
    pub fn dialog(&self, title: &str) -> Self {
        self.find("dialog").named(title)
    }

    /// Finds any kind of field, including checkboxes and selects.
    pub fn field(&self, label: &str) -> Self {
        self.find("input:not([type=hidden]), select, textarea").named(label)
    }

    pub fn button(&self, name: &str) -> Self {
        self.find("button:not([aria-hidden=true])").named(name)
    }

    pub fn link(&self, name: &str) -> Self {
        self.find("a[href]").named(name)
    }

    pub(super) fn whole(&self) -> Self {
        Self { tab: self.tab.clone(), steps: Vec::new() }
    }

    fn then(&self, step: Step) -> Self {
        let mut part = self.clone();
        part.steps.push(step);
        part
    }

    pub(super) fn document(&self) -> Ref<'_, Document> {
        self.tab.document.borrow()
    }

    /// Returns all matches. Looking inside a missing part is a failure, so that "there is none" can't pass by mistake.
    #[track_caller]
    pub(super) fn all<'a>(&self, document: &'a Document) -> Vec<NodeRef<'a>> {
        let mut nodes = vec![document.root()];
        for step in &self.steps {
            match step {
                Step::Find(selector) => {
                    assert!(!nodes.is_empty(), "there is nothing to look for {selector} in: {self}");
                    nodes = dom_query::Selection::from(nodes).select(selector).nodes().to_vec();
                }
                Step::Shown => nodes.retain(|node| dom::is_shown(*node)),
                Step::Named(name) => {
                    nodes.retain(|node| dom::name(*node).contains(name));
                    if nodes.iter().any(|node| dom::name(*node) == *name) {
                        nodes.retain(|node| dom::name(*node) == *name);
                    }
                }
                Step::Containing(text) => nodes.retain(|node| dom::text(*node).contains(text)),
                Step::Titled(title) => {
                    nodes.retain(|node| dom::select(*node, "h2, h3").iter().any(|one| dom::name(*one) == *title));
                }
                Step::Nth(index) => nodes = nodes.get(*index).copied().into_iter().collect(),
                Step::Last => nodes = nodes.pop().into_iter().collect(),
            }
        }
        nodes
    }

    #[track_caller]
    pub(super) fn one<'a>(&self, document: &'a Document) -> NodeRef<'a> {
        let nodes = self.all(document);
        let names = || nodes.iter().map(|node| format!("{:.80}", dom::name(*node))).collect::<Vec<_>>();
        assert!(nodes.len() == 1, "expected one match, found {:?}: {self}", names());
        nodes[0]
    }
}

/// Describes the part and its page for a failed test.
impl fmt::Display for Page {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let document = self.document();
        let content = dom::select(document.root(), "main").pop().unwrap_or(document.root());
        write!(f, "{:?}\n{} shows: {:.3000}", self.steps, self.tab.url.borrow(), dom::shown_text(content))
    }
}
