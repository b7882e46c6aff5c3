//! Reads a page, and asserts what it has. Unless a function counts or lists, the part must match exactly one element.

use reqwest::Url;

use super::{Page, dom, form, records, tab};

impl Page {
    pub fn url(&self) -> Url {
        self.tab.url.borrow().clone()
    }

    /// Returns the URL's path and query.
    pub fn path(&self) -> String {
        tab::path_and_query(&self.url())
    }

    pub fn status(&self) -> u16 {
        self.tab.response.borrow().as_ref().expect("the tab shows no page of this site").status_code().as_u16()
    }

    #[track_caller]
    pub fn count(&self) -> usize {
        self.all(&self.document()).len()
    }

    /// Returns all text, also that of closed dialogs and `<details>`.
    #[track_caller]
    pub fn text(&self) -> String {
        dom::text(self.one(&self.document()))
    }

    #[track_caller]
    pub fn texts(&self) -> Vec<String> {
        self.all(&self.document()).into_iter().map(dom::text).collect()
    }

    #[track_caller]
    pub fn html(&self) -> String {
        self.one(&self.document()).html().into()
    }

    #[track_caller]
    pub fn attribute(&self, name: &str) -> String {
        assert!(self.has_attribute(name), "it has no attribute {name}: {self}");
        self.one(&self.document()).attr_or(name, "").into()
    }

    #[track_caller]
    pub fn has_attribute(&self, name: &str) -> bool {
        self.one(&self.document()).has_attr(name)
    }

    #[track_caller]
    pub fn value(&self) -> String {
        form::value(self.one(&self.document()))
    }

    #[track_caller]
    pub fn is_checked(&self) -> bool {
        self.has_attribute("checked")
    }

    #[track_caller]
    pub fn is_disabled(&self) -> bool {
        dom::is_disabled(self.one(&self.document()))
    }

    #[track_caller]
    pub fn assert_shown(&self) {
        assert!(dom::is_shown(self.one(&self.document())), "it's hidden: {self}");
    }

    #[track_caller]
    pub fn assert_absent(&self) {
        assert!(self.count() == 0, "expected no match, found {:?}: {self}", self.texts());
    }

    /// Asserts that the text is there, possibly in a closed dialog or `<details>`.
    #[track_caller]
    pub fn assert_contains(&self, text: &str) {
        assert!(self.text().contains(text), "{text:?} is missing: {self}");
    }

    /// Asserts that the text can be read without opening anything.
    #[track_caller]
    pub fn assert_shows(&self, text: &str) {
        assert!(dom::shown_text(self.one(&self.document())).contains(text), "{text:?} isn't shown: {self}");
    }

    #[track_caller]
    pub fn assert_lacks(&self, text: &str) {
        assert!(!self.text().contains(text), "{text:?} is there: {self}");
    }

    /// Asserts that a status or an alert shows the text.
    #[track_caller]
    pub fn assert_notice(&self, text: &str) {
        self.find("[role=status], [role=alert]").shown().containing(text).nth(0).assert_shown();
    }

    /// Asserts that the error or the hint of this field or group has the text.
    #[track_caller]
    pub fn assert_described(&self, text: &str) {
        let document = self.document();
        let parts: Vec<_> =
            dom::referenced(self.one(&document), "aria-describedby").into_iter().map(dom::text).collect();
        assert!(parts.join(" ").contains(text), "{text:?} isn't in the description {parts:?}: {self}");
    }

    /// Saves the page as it is now, so that `script/test pages` checks its accessibility in a browser.
    #[track_caller]
    pub fn save_for_axe(&self) {
        records::save_page(self.document().root(), "axe");
    }
}
