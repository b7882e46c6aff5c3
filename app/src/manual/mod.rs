//! The built-in manual. The Markdown files of `docs/` are compiled into the binary, so they match the running version.
//!
//! Pages are rendered once and searched in memory.

mod code;
mod files;
mod help;
mod html;
mod links;
mod search;
mod search_terms;

use std::sync::LazyLock;

pub use files::{FILES, ManualAsset};
pub use help::help_url;
pub use search::{ManualSearchHit, search};

use files::{PageSource, SOURCES};

/// A rendered page of the manual.
#[derive(Debug)]
pub struct DocPage {
    /// The page's URL path, such as `/docs/policies`.
    pub address: String,
    /// The page's group in the table of contents.
    pub group: &'static str,
    /// The page's title in the table of contents.
    pub title: &'static str,
    /// The page's first sentence.
    pub summary: String,
    /// The content below the page's heading.
    pub html: String,
    /// The plain text by section. The first section has the page's heading.
    pub sections: Vec<Section>,
}

/// The text from one heading to the next.
#[derive(Debug, Default)]
pub struct Section {
    /// The heading level: 1 for the page, 2 for its main sections, and so on.
    pub level: u8,
    /// The URL fragment, without `#`.
    pub anchor: String,
    pub heading: String,
    /// Plain text, without HTML.
    pub text: String,
}

static PAGES: LazyLock<Vec<DocPage>> =
    LazyLock::new(|| SOURCES.iter().map(|source| DocPage::new(source, &source.text())).collect());

/// Returns all pages, in the order of the table of contents.
pub fn pages() -> &'static [DocPage] {
    &PAGES
}

/// Returns the page at `/docs/{name}`.
pub fn page(name: &str) -> Option<&'static DocPage> {
    pages().iter().find(|page| page.address.strip_prefix("/docs/") == Some(name))
}

/// The setting with which examples name a server. The demo's commands name their own.
const EXAMPLE_SERVER: &str = "COUNTERSIGN_URL=https://countersign.example.com";

impl DocPage {
    /// Returns the page's HTML with this server's URL in its commands, so that they can be pasted.
    pub fn html_for_server(&self, url: &str) -> String {
        self.html.replace(EXAMPLE_SERVER, &format!("COUNTERSIGN_URL={}", html_escape::encode_text(url)))
    }

    fn new(source: &PageSource, text: &str) -> Self {
        let html::RenderedMarkdown { summary, html, sections } = html::render(text, source.path);
        let address = links::url_for_path(source.path).unwrap_or_default();
        Self { address, group: source.group, title: source.title, summary, html, sections }
    }

    /// Returns the page's heading, which can be longer than its title.
    pub fn heading(&self) -> &str {
        self.sections.first().map_or(self.title, |section| &section.heading)
    }

    /// Returns the text of a link to one of the page's sections.
    pub(crate) fn title_of(&self, section: &Section) -> String {
        if section.level == 1 { self.title.to_owned() } else { format!("{}: {}", self.title, section.heading) }
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use pulldown_cmark::{Event, Parser, Tag};

    use super::*;

    #[test]
    fn every_page_has_an_address_a_heading_and_a_summary() {
        for one in pages() {
            let name = one.address.strip_prefix("/docs/").unwrap();
            assert!(!name.contains('/') && name != "search", "{name}");
            assert_eq!(page(name).unwrap().title, one.title, "two pages at {}", one.address);
            assert!(!one.heading().is_empty() && !one.summary.is_empty(), "{name}");
        }
        assert!(page("").is_none() && page("cli.md").is_none());
    }

    #[test]
    fn heading_anchors_do_not_collide_with_layout_ids() {
        let taken = ["main", "live", "alarm", "q", "bell", "me-menu", "theme-menu", "organization-menu"];
        for page in pages() {
            let anchors = page.sections.iter().map(|section| section.anchor.as_str());
            let collisions: Vec<_> = anchors.filter(|anchor| taken.contains(anchor)).collect();
            assert!(collisions.is_empty(), "rename the heading in {}: {collisions:?}", page.address);
        }
    }

    #[test]
    fn no_link_is_dead() {
        let repository = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
        let mut dead = Vec::new();
        for source in SOURCES {
            for event in Parser::new_ext(&source.text(), html::OPTIONS) {
                let Event::Start(Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. }) = event else { continue };
                let is_outside = dest_url.contains("://") || dest_url.contains('@');
                if !is_outside && !link_resolves(&dest_url, source.path, &repository) {
                    dead.push(format!("{}: {dest_url}", source.path));
                }
            }
        }
        assert!(dead.is_empty(), "{dead:#?}");
    }

    /// Returns whether a link works in the repository, and also in the manual if that includes the target.
    fn link_resolves(link: &str, from: &str, repository: &Path) -> bool {
        let (path, anchor) = link.split_once('#').unwrap_or((link, ""));
        let path = if path.is_empty() { from.to_owned() } else { links::resolve_path(path, from).unwrap() };
        let in_product = match links::url_for_path(&path) {
            None => true,
            Some(address) if address == "/docs" => anchor.is_empty(),
            Some(address) => {
                let page = pages().iter().find(|page| page.address == address);
                let has_anchor = |page: &DocPage| page.sections.iter().any(|section| section.anchor == anchor);
                page.is_some_and(|page| anchor.is_empty() || has_anchor(page))
                    || FILES.iter().any(|file| file.path == path)
            }
        };
        in_product && repository.join(&path).exists()
    }
}
