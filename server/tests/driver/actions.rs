//! Opens pages, fills in fields, and clicks.
//!
//! Functions that look for an element aren't `async`, so that a failure names the test's line.

use axum_test::TestResponse;
use futures::future::LocalBoxFuture;

use super::form::{self, Submission};
use super::{Page, dom, records};

impl Page {
    /// Opens a path or a link, and expects status 200.
    pub async fn open(&self, link: &str) {
        assert_eq!(self.try_open(link).await, 200, "{self}");
    }

    /// Opens a path or a link, and returns the status.
    pub async fn try_open(&self, link: &str) -> u16 {
        Box::pin(self.tab.load(self.tab.site.join(link).unwrap(), None)).await;
        self.status()
    }

    pub async fn reload(&self) {
        self.open(self.url().as_str()).await;
    }

    /// Fetches the file behind a link, and stays on the page.
    pub async fn download(&self, name: &str) -> TestResponse {
        let url = self.tab.resolve(&self.link(name).attribute("href"));
        let response = self.tab.send(&url, None).await;
        response.assert_status_ok();
        response
    }

    #[track_caller]
    pub fn follow(&self, link: &str) -> LocalBoxFuture<'static, ()> {
        self.link(link).click()
    }

    #[track_caller]
    pub fn press(&self, button: &str) -> LocalBoxFuture<'static, ()> {
        self.button(button).click()
    }

    /// Clicks this link or button. A button submits its form, or opens or closes a dialog or a menu.
    #[track_caller]
    pub fn click(&self) -> LocalBoxFuture<'static, ()> {
        self.assert_usable();
        let document = self.document();
        let node = self.one(&document);
        let tab = self.tab.clone();
        if let Some(link) = node.attr("href") {
            return Box::pin(async move {
                tab.load(tab.resolve(&link), None).await;
                if let Some(response) = &*tab.response.borrow() {
                    response.assert_status_ok();
                }
            });
        }
        if let Some(popover) = dom::referenced(node, "popovertarget").pop() {
            if popover.has_attr(dom::POPOVER_OPEN) || node.is("[popovertargetaction=hide]") {
                popover.remove_attr(dom::POPOVER_OPEN);
            } else {
                popover.set_attr(dom::POPOVER_OPEN, "");
            }
            return Box::pin(async {});
        }
        let submission = Submission::from_button(node);
        Box::pin(async move { tab.submit(submission).await })
    }

    /// Presses a button, and returns the dialog that it opens.
    #[track_caller]
    pub fn open_dialog(&self, button: &str, title: &str) -> Self {
        // Only a navigation has to be awaited.
        drop(self.press(button));
        let dialog = self.whole().dialog(title);
        dialog.assert_shown();
        dialog
    }

    /// Opens the `<details>` with this summary, unless it's open.
    #[track_caller]
    pub fn expand(&self, summary: &str) {
        let summary = self.find("summary").named(summary);
        summary.assert_usable();
        summary.one(&self.document()).parent().unwrap().set_attr("open", "");
    }

    #[track_caller]
    pub fn fill(&self, label: &str, text: &str) {
        let field = self.find("input:not([type=hidden], [type=checkbox], [type=radio]), textarea").named(label);
        field.assert_usable();
        let document = self.document();
        let node = field.one(&document);
        if let Some(max_length) = node.attr("maxlength") {
            assert!(text.encode_utf16().count() <= max_length.parse().unwrap(), "the text is too long: {field}");
        }
        if node.has_name("textarea") {
            node.set_text(text);
        } else {
            assert!(!text.contains('\n'), "the field has only one line: {field}");
            node.set_attr("value", text);
        }
    }

    /// Chooses an option by its text.
    #[track_caller]
    pub fn select(&self, label: &str, option: &str) {
        let field = self.find("select").named(label);
        let options = field.find("option");
        let chosen = options.named(option);
        field.assert_usable();
        assert!(!chosen.is_disabled(), "it's disabled: {chosen}");
        let document = self.document();
        for other in options.all(&document) {
            other.remove_attr("selected");
        }
        chosen.one(&document).set_attr("selected", "");
    }

    /// Checks a checkbox or a radio button.
    #[track_caller]
    pub fn check(&self, label: &str) {
        let field = self.find("[type=checkbox], [type=radio]").named(label);
        field.assert_usable();
        let document = self.document();
        let node = field.one(&document);
        if node.is("[type=radio]") {
            for other in form::radio_group(node) {
                other.remove_attr("checked");
            }
        }
        node.set_attr("checked", "");
    }

    #[track_caller]
    pub fn uncheck(&self, label: &str) {
        let field = self.find("[type=checkbox]").named(label);
        field.assert_usable();
        field.one(&self.document()).remove_attr("checked");
    }

    /// Checks what the HTML can tell, and leaves the styles to `script/test pages`.
    #[track_caller]
    fn assert_usable(&self) {
        self.assert_shown();
        assert!(!self.is_disabled(), "it's disabled: {self}");
        assert!(!self.has_attribute("readonly"), "it's read-only: {self}");
        records::save_use(self.one(&self.document()), self.url().path());
    }
}
