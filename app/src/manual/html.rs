//! Renders Markdown as HTML, and as plain text for search.
//!
//! Raw HTML in the Markdown is dropped, except for line breaks.

use std::collections::HashSet;
use std::mem;

use html_escape::encode_double_quoted_attribute;
use pulldown_cmark::{
    Alignment, BlockQuoteKind, CodeBlockKind, Event, HeadingLevel, LinkType, Options, Parser, Tag, TagEnd,
};

use super::{Section, code, links};

/// The HTML and the searchable text of a Markdown file.
pub struct RenderedMarkdown {
    /// The first sentence of the first paragraph.
    pub summary: String,
    /// The whole content except for the first heading.
    pub html: String,
    /// Never empty. The first section starts at the first heading.
    pub sections: Vec<Section>,
}

/// Parser options for GitHub Flavored Markdown.
pub const OPTIONS: Options = Options::ENABLE_TABLES.union(Options::ENABLE_STRIKETHROUGH).union(Options::ENABLE_GFM);

/// Renders a Markdown file. Relative links are resolved against `path`, the file's path in the repository.
pub fn render(markdown: &str, path: &str) -> RenderedMarkdown {
    let mut writer = HtmlWriter { path, ..HtmlWriter::default() };
    for event in Parser::new_ext(markdown, OPTIONS) {
        writer.write(event);
    }
    writer.end_section(Section::default());
    RenderedMarkdown { summary: writer.summary, html: writer.html, sections: writer.sections }
}

#[derive(Default)]
struct HtmlWriter<'a> {
    path: &'a str,
    html: String,
    summary: String,
    sections: Vec<Section>,
    /// The section that is being written.
    section: Section,
    /// The offset of the current paragraph in the section's text.
    paragraph_start: usize,
    /// The anchors that are already used on the page.
    anchors: HashSet<String>,
    /// Inside a heading, its text so far and the offset at which its HTML starts.
    heading: Option<(String, usize)>,
    /// Inside an image, its URL and its alt text.
    image: Option<(Option<String>, String)>,
    /// Inside a code block, its language and its text so far.
    code: Option<(String, String)>,
    /// For each open link, whether an `<a>` tag was written.
    open_links: Vec<bool>,
    table: TableState,
}

#[derive(Default)]
struct TableState {
    columns: Vec<Alignment>,
    /// The index of the current column.
    column: usize,
    in_head: bool,
    /// The offset at which the current cell's HTML starts.
    cell: usize,
}

impl HtmlWriter<'_> {
    fn write(&mut self, event: Event<'_>) {
        match event {
            Event::Start(tag) => self.start(tag),
            Event::End(tag) => self.end(tag),
            Event::Text(text) => self.push_text(&text),
            Event::Code(code) => {
                self.push_html(r#"<code class="code-inline">"#);
                self.push_text(&code);
                self.push_html("</code>");
            }
            Event::SoftBreak => self.push_text("\n"),
            Event::HardBreak => self.line_break(),
            Event::InlineHtml(tag) if tag.starts_with("<br") => self.line_break(),
            Event::Rule => self.push_html("<hr>"),
            _ => {}
        }
    }

    fn start(&mut self, tag: Tag<'_>) {
        match tag {
            Tag::Paragraph => {
                self.push_html("<p>");
                self.paragraph_start = self.section.text.len();
            }
            Tag::Heading { .. } => self.heading = Some((String::new(), self.html.len())),
            Tag::BlockQuote(kind) => {
                self.push_html("<blockquote>");
                if let Some(kind) = kind {
                    self.push_html(&format!(
                        "<p><strong>{}</strong></p>",
                        encode_double_quoted_attribute(alert_heading(kind))
                    ));
                }
            }
            Tag::CodeBlock(CodeBlockKind::Fenced(language)) => self.code = Some((language.to_string(), String::new())),
            Tag::CodeBlock(CodeBlockKind::Indented) => self.code = Some(Default::default()),
            Tag::List(None) => self.push_html("<ul>"),
            Tag::List(Some(first)) => self.push_html(&format!(r#"<ol start="{first}">"#)),
            Tag::Item => self.push_html("<li>"),
            Tag::Table(columns) => {
                self.table = TableState { columns, ..TableState::default() };
                self.push_html(r#"<div class="table-scroll" tabindex="0"><table class="table table-tall"><thead>"#);
            }
            Tag::TableHead | Tag::TableRow => {
                self.table.in_head = matches!(tag, Tag::TableHead);
                self.table.column = 0;
                self.push_html("<tr>");
            }
            Tag::TableCell => self.table.cell = self.html.len(),
            Tag::Emphasis => self.push_html("<em>"),
            Tag::Strong => self.push_html("<strong>"),
            Tag::Strikethrough => self.push_html("<del>"),
            Tag::Link { link_type: LinkType::Email, dest_url, .. } => {
                self.start_link(Some(format!("mailto:{dest_url}")))
            }
            Tag::Link { dest_url, .. } => self.start_link(links::resolve_link(&dest_url, self.path)),
            Tag::Image { dest_url, .. } => {
                self.image = Some((links::resolve_link(&dest_url, self.path), String::new()))
            }
            _ => {}
        }
    }

    fn end(&mut self, tag: TagEnd) {
        match tag {
            TagEnd::Paragraph => {
                self.push_html("</p>");
                if self.summary.is_empty() {
                    self.summary = first_sentence(&self.section.text[self.paragraph_start..]);
                }
            }
            TagEnd::Heading(level) => self.end_heading(level),
            TagEnd::BlockQuote(_) => self.push_html("</blockquote>"),
            TagEnd::CodeBlock => {
                let (language, text) = self.code.take().unwrap_or_default();
                self.push_html(&code::render(&language, &text));
                self.plain_text().push_str(&text);
            }
            TagEnd::List(is_ordered) => self.push_html(if is_ordered { "</ol>" } else { "</ul>" }),
            TagEnd::Item => self.push_html("</li>"),
            TagEnd::Table => self.push_html("</tbody></table></div>"),
            TagEnd::TableHead => self.push_html("</tr></thead><tbody>"),
            TagEnd::TableRow => self.push_html("</tr>"),
            TagEnd::TableCell => self.end_cell(),
            TagEnd::Image => self.end_image(),
            // Inline tags don't separate words, so they add no newline to the plain text.
            TagEnd::Emphasis => return self.push_html("</em>"),
            TagEnd::Strong => return self.push_html("</strong>"),
            TagEnd::Strikethrough => return self.push_html("</del>"),
            TagEnd::Link => {
                if self.open_links.pop() == Some(true) {
                    self.push_html("</a>");
                }
                return;
            }
            _ => return,
        }
        self.plain_text().push('\n');
    }

    /// Writes raw HTML, except inside an image's alt text.
    fn push_html(&mut self, html: &str) {
        if self.image.is_none() {
            self.html.push_str(html);
        }
    }

    /// Writes text to both the HTML and the plain text, or collects it inside an image or a code block.
    fn push_text(&mut self, text: &str) {
        if let Some((_, alt)) = &mut self.image {
            alt.push_str(text);
        } else if let Some((_, code)) = &mut self.code {
            code.push_str(text);
        } else {
            self.html.push_str(&encode_double_quoted_attribute(text));
            self.plain_text().push_str(text);
        }
    }

    /// Returns the plain text buffer of the open heading, or else of the current section.
    fn plain_text(&mut self) -> &mut String {
        match &mut self.heading {
            Some((heading, _)) => heading,
            None => &mut self.section.text,
        }
    }

    fn line_break(&mut self) {
        self.push_html("<br>");
        self.push_text("\n");
    }

    fn start_link(&mut self, address: Option<String>) {
        if let Some(address) = &address {
            self.push_html(&format!(r#"<a class="link" href="{}">"#, encode_double_quoted_attribute(address)));
        }
        self.open_links.push(address.is_some());
    }

    fn end_image(&mut self) {
        let Some((address, alt)) = self.image.take() else { return };
        // The content security policy would block images from other sites.
        match address.filter(|address| address.starts_with("/docs/")) {
            Some(address) => {
                let (address, alt) = (encode_double_quoted_attribute(&address), encode_double_quoted_attribute(&alt));
                self.push_html(&format!(r#"<img src="{address}" alt="{alt}" loading="lazy">"#));
            }
            None => self.push_text(&alt),
        }
    }

    fn end_cell(&mut self) {
        let TableState { columns, column, in_head, cell } = &mut self.table;
        let content = self.html.split_off(*cell);
        let class = if columns.get(*column) == Some(&Alignment::Right) { r#" class="cell-number""# } else { "" };
        // An empty header cell becomes a `td`, so that screen readers don't announce it as a header.
        let name = if *in_head && !content.is_empty() { "th" } else { "td" };
        *column += 1;
        self.html.push_str(&format!("<{name}{class}>{content}</{name}>"));
    }

    fn end_heading(&mut self, level: HeadingLevel) {
        let Some((heading, start)) = self.heading.take() else { return };
        let heading = heading.trim().to_owned();
        let anchor = links::unique_anchor(&links::anchor(&heading), &mut self.anchors);
        let content = self.html.split_off(start);
        if self.sections.is_empty() && self.section.heading.is_empty() {
            self.section = Section { level: 1, anchor, heading, ..mem::take(&mut self.section) };
            return;
        }
        // A page must have only one `h1`.
        let level = level.max(HeadingLevel::H2);
        self.html.push_str(&format!(r#"<{level} id="{anchor}">{content}</{level}>"#));
        self.end_section(Section { level: level as u8, anchor, heading, text: String::new() });
    }

    fn end_section(&mut self, next: Section) {
        self.sections.push(mem::replace(&mut self.section, next));
    }
}

/// Returns the heading of a block quote that starts with an alert marker such as `[!NOTE]`.
fn alert_heading(kind: BlockQuoteKind) -> &'static str {
    match kind {
        BlockQuoteKind::Note => t!(manual.note),
        BlockQuoteKind::Tip => t!(manual.tip),
        BlockQuoteKind::Important => t!(manual.important),
        BlockQuoteKind::Warning => t!(manual.warning),
        BlockQuoteKind::Caution => t!(manual.caution),
    }
}

fn first_sentence(paragraph: &str) -> String {
    let text = paragraph.replace('\n', " ");
    text.split_once(". ").map_or(text.clone(), |(first, _)| format!("{first}."))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn render_body(markdown: &str) -> String {
        render(&format!("# Title\n\n{markdown}"), "docs/guides/page.md").html
    }

    #[test]
    fn text_links_and_images_become_html() {
        for (markdown, expected) in [
            ("**a** *b* `<c>`", r#"<p><strong>a</strong> <em>b</em> <code class="code-inline">&lt;c&gt;</code></p>"#),
            ("[a \"b\"](cli.md#run)", r#"<p><a class="link" href="/docs/cli#run">a &quot;b&quot;</a></p>"#),
            ("[a](../../ARCHITECTURE.md)", "<p>a</p>"),
            ("<me@example.com>", r#"<p><a class="link" href="mailto:me@example.com">me@example.com</a></p>"#),
            ("![The *inbox*](a.png)", r#"<p><img src="/docs/a.png" alt="The inbox" loading="lazy"></p>"#),
            ("![Build](https://x.example/badge.svg)", "<p>Build</p>"),
            ("> [!NOTE]\n> a", "<blockquote><p><strong>Note</strong></p><p>a</p></blockquote>"),
            ("3. a\n4. b", r#"<ol start="3"><li>a</li><li>b</li></ol>"#),
        ] {
            assert_eq!(render_body(markdown), expected, "{markdown}");
        }
    }

    #[test]
    fn tables_scroll_and_have_no_empty_headers() {
        let html = render_body("| a | |\n|--:|---|\n| 1 | b |");
        assert!(html.starts_with(r#"<div class="table-scroll" tabindex="0"><table"#), "{html}");
        let rows = r#"<tr><th class="cell-number">a</th><td></td></tr></thead><tbody><tr><td class="cell-number">1</td><td>b</td></tr>"#;
        assert!(html.contains(rows), "{html}");
    }

    #[test]
    fn html_in_a_file_is_left_out() {
        assert_eq!(render_body("a<br>b <b onclick=\"x\">c</b>"), "<p>a<br>\nb c</p>");
        assert_eq!(render_body("<script>alert(1)</script>\n\n<!-- a -->\n\nb"), "<p>b</p>");
        assert_eq!(render_body("[a](x\"y)"), r#"<p><a class="link" href="/docs/x&quot;y">a</a></p>"#);
    }

    #[test]
    fn each_heading_begins_a_section_with_an_anchor() {
        let text =
            render("# The `page`\n\nFirst.\nOther.\n\nSecond.\n\n## A & b\n\n`c` d\n\n# A & b\n", "docs/page.md");
        let sections: Vec<_> =
            text.sections.iter().map(|one| (one.level, one.anchor.as_str(), one.text.trim())).collect();
        assert_eq!(sections, [(1, "the-page", "First.\nOther.\nSecond."), (2, "a--b", "c d"), (2, "a--b-1", "")]);
        assert_eq!(text.summary, "First.");
        assert!(!text.html.contains("<h1"), "{}", text.html);
        assert!(text.html.contains(r#"<h2 id="a--b">A &amp; b</h2>"#), "{}", text.html);
    }
}
