//! Loads pages, and follows redirects.

use std::cell::RefCell;
use std::rc::Rc;

use axum::http::header;
use axum_test::{TestResponse, TestServer};
use dom_query::Document;
use reqwest::Url;

use super::form::Submission;
use super::records;

const MAX_REDIRECTS: usize = 10;

pub struct Tab {
    /// Holds the cookies, so the tabs of one browser share it.
    pub client: Rc<TestServer>,
    pub site: Url,
    pub url: RefCell<Url>,
    pub response: RefCell<Option<TestResponse>>,
    /// The served page, with what was typed and opened since.
    pub document: RefCell<Document>,
}

impl Tab {
    pub fn new(client: Rc<TestServer>, site: Url) -> Self {
        Self {
            client,
            url: RefCell::new(site.clone()),
            site,
            response: RefCell::default(),
            document: RefCell::default(),
        }
    }

    pub fn resolve(&self, link: &str) -> Url {
        self.url.borrow().join(link).unwrap()
    }

    pub async fn submit(&self, submission: Submission) {
        let mut url = self.resolve(&submission.action);
        if submission.is_post {
            records::save_submitted_form(url.path());
            self.load(url, Some(submission.fields)).await;
        } else {
            url.set_query(Some(&submission.fields));
            self.load(url, None).await;
        }
    }

    /// Gets the URL, or posts `fields` to it. Another site is never called: the tab is then empty, and has its URL.
    pub async fn load(&self, mut url: Url, mut fields: Option<String>) {
        for _ in 0..MAX_REDIRECTS {
            if url.origin() != self.site.origin() {
                return self.show(url, None);
            }
            let response = self.send(&url, fields.take()).await;
            if !response.status_code().is_redirection() {
                return self.show(url, Some(response));
            }
            url = url.join(response.header(header::LOCATION).to_str().unwrap()).unwrap();
        }
        panic!("too many redirects, the last to {url}");
    }

    pub async fn send(&self, url: &Url, fields: Option<String>) -> TestResponse {
        let path = path_and_query(url);
        let request = match fields {
            Some(fields) => self.client.post(&path).text(fields).content_type("application/x-www-form-urlencoded"),
            None => self.client.get(&path),
        };
        let mut referer = self.url.borrow().clone();
        referer.set_fragment(None);
        let response = request
            .add_header(header::ACCEPT, "text/html")
            .add_header(header::REFERER, referer.as_str())
            .add_header("sec-fetch-site", "same-origin")
            .await;
        assert!(!response.status_code().is_server_error(), "{url} failed: {}", response.text());
        response
    }

    /// Opens each `<details>` around a link's target, as browsers do.
    fn reveal(&self, id: &str) {
        let document = self.document.borrow();
        for details in document.select(&format!("details:has([id='{id}'])")).nodes() {
            details.set_attr("open", "");
        }
    }

    fn show(&self, url: Url, response: Option<TestResponse>) {
        self.document.replace(Document::from(response.as_ref().map(TestResponse::text).unwrap_or_default()));
        if let Some(id) = url.fragment() {
            self.reveal(id);
        }
        self.response.replace(response);
        self.url.replace(url);
    }
}

pub fn path_and_query(url: &Url) -> String {
    match url.query() {
        Some(query) => format!("{}?{query}", url.path()),
        None => url.path().to_owned(),
    }
}
