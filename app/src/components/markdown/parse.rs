//! Parses Markdown into a tree of limited depth.

use pulldown_cmark::{CowStr, Event, LinkType, Options, Parser, Tag};

use super::links::find_urls;
use crate::components::requests::hidden_chars::reveal_hidden;

/// Lists, quotes and emphasis that are nested deeper are flattened to this depth.
const MAX_DEPTH: usize = 8;

/// Limits the passes that escape nested HTML blocks. Content that is nested deeper stays raw text.
const MAX_HTML_ESCAPE_PASSES: usize = 8;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MarkdownNodeKind {
    Text(String),
    Code(String),
    Break,
    /// A node that renders only its children.
    Fragment,
    Paragraph,
    /// Rendered as a bold line.
    Heading,
    Strong,
    Emphasis,
    Quote,
    /// A list, with the start number if it's ordered.
    List(Option<u64>),
    Item,
    CodeBlock,
    Rule,
    /// A link to a safe URL.
    Link(String),
    /// A link to an unsafe URL, which is shown as text after the link's label.
    UnsafeLink(String),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MarkdownNode {
    pub kind: MarkdownNodeKind,
    pub children: Vec<MarkdownNode>,
}

impl MarkdownNode {
    fn leaf(kind: MarkdownNodeKind) -> Self {
        Self { kind, children: Vec::new() }
    }
}

pub fn parse_markdown(text: &str) -> Vec<MarkdownNode> {
    let text = escape_html_blocks(reveal_hidden(text).0);
    // Reveal invisible characters again after parsing, because the parser decodes HTML entities.
    let reveal = |text: CowStr<'_>| reveal_hidden(&text).0;
    let mut stack = vec![MarkdownNode::leaf(MarkdownNodeKind::Fragment)];
    for event in Parser::new_ext(&text, Options::empty()) {
        match event {
            Event::Start(tag) if stack.len() > MAX_DEPTH => {
                let kind = kind_for_tag(&tag);
                let line = matches!(kind, MarkdownNodeKind::Paragraph | MarkdownNodeKind::Heading);
                stack.push(MarkdownNode::leaf(if line { kind } else { MarkdownNodeKind::Fragment }));
                // Keep the link's destination as text.
                if let Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. } = tag {
                    push_leaf(&mut stack, MarkdownNodeKind::Text(format!("({}) ", reveal(dest_url))));
                }
            }
            Event::Start(tag) => stack.push(MarkdownNode::leaf(kind_for_tag(&tag))),
            Event::End(_) => close_node(&mut stack),
            Event::Code(code) => push_leaf(&mut stack, MarkdownNodeKind::Code(reveal(code))),
            Event::SoftBreak | Event::HardBreak => push_leaf(&mut stack, MarkdownNodeKind::Break),
            Event::Rule => push_leaf(&mut stack, MarkdownNodeKind::Rule),
            Event::Text(text) | Event::Html(text) | Event::InlineHtml(text) => push_text(&mut stack, &reveal(text)),
            // These events come from extensions that are disabled.
            Event::InlineMath(text) | Event::DisplayMath(text) | Event::FootnoteReference(text) => {
                push_text(&mut stack, &reveal(text))
            }
            Event::TaskListMarker(_) => {}
        }
    }
    while stack.len() > 1 {
        close_node(&mut stack);
    }
    stack.pop().map(|root| root.children).unwrap_or_default()
}

/// Escapes tags that start an HTML block. Otherwise the parser would treat the following lines as HTML instead of
/// Markdown.
fn escape_html_blocks(mut text: String) -> String {
    for _ in 0..MAX_HTML_ESCAPE_PASSES {
        let blocks = Parser::new_ext(&text, Options::empty()).into_offset_iter();
        let blocks = blocks.filter(|(event, _)| matches!(event, Event::Start(Tag::HtmlBlock)));
        let starts: Vec<usize> =
            blocks.filter_map(|(_, range)| Some(range.start + text.get(range)?.find('<')?)).collect();
        if starts.is_empty() {
            break;
        }
        for start in starts.into_iter().rev() {
            text.insert(start, '\\');
        }
    }
    text
}

fn push_leaf(stack: &mut [MarkdownNode], kind: MarkdownNodeKind) {
    if let Some(last) = stack.last_mut() {
        last.children.push(MarkdownNode::leaf(kind));
    }
}

fn close_node(stack: &mut Vec<MarkdownNode>) {
    if stack.len() > 1
        && let Some(node) = stack.pop()
        && let Some(parent) = stack.last_mut()
    {
        match node.kind {
            MarkdownNodeKind::Fragment => parent.children.extend(node.children),
            _ => parent.children.push(node),
        }
    }
}

fn kind_for_tag(tag: &Tag<'_>) -> MarkdownNodeKind {
    match tag {
        Tag::Paragraph => MarkdownNodeKind::Paragraph,
        Tag::Heading { .. } => MarkdownNodeKind::Heading,
        Tag::Strong => MarkdownNodeKind::Strong,
        Tag::Emphasis => MarkdownNodeKind::Emphasis,
        Tag::BlockQuote(_) => MarkdownNodeKind::Quote,
        Tag::List(first) => MarkdownNodeKind::List(*first),
        Tag::Item => MarkdownNodeKind::Item,
        Tag::CodeBlock(_) => MarkdownNodeKind::CodeBlock,
        Tag::Link { dest_url, link_type: LinkType::Email, .. } => classify_link(format!("mailto:{dest_url}")),
        Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. } => classify_link(dest_url.to_string()),
        Tag::HtmlBlock => MarkdownNodeKind::Paragraph,
        _ => MarkdownNodeKind::Fragment,
    }
}

fn classify_link(address: String) -> MarkdownNodeKind {
    let lowercase = address.to_ascii_lowercase();
    let safe = ["https://", "http://", "mailto:"].iter().any(|scheme| lowercase.starts_with(scheme));
    let (escaped, hidden) = reveal_hidden(&address);
    let is_clean = hidden == 0 && !address.chars().any(char::is_whitespace);
    match (safe && is_clean, address.is_empty()) {
        (true, _) => MarkdownNodeKind::Link(address),
        (false, true) => MarkdownNodeKind::Fragment,
        (false, false) => MarkdownNodeKind::UnsafeLink(escaped),
    }
}

/// Appends text and turns its URLs into links, except inside code blocks and links.
fn push_text(stack: &mut [MarkdownNode], text: &str) {
    let is_literal = stack.iter().any(|node| {
        matches!(node.kind, MarkdownNodeKind::CodeBlock | MarkdownNodeKind::Link(_) | MarkdownNodeKind::UnsafeLink(_))
    });
    if is_literal {
        return push_leaf(stack, MarkdownNodeKind::Text(text.to_owned()));
    }
    let mut at = 0;
    for address in find_urls(text) {
        if at < address.start {
            push_leaf(stack, MarkdownNodeKind::Text(text[at..address.start].to_owned()));
        }
        at = address.end;
        let address = &text[address];
        if let Some(last) = stack.last_mut() {
            let words = MarkdownNode::leaf(MarkdownNodeKind::Text(address.to_owned()));
            last.children.push(MarkdownNode { kind: classify_link(address.to_owned()), children: vec![words] });
        }
    }
    if at < text.len() {
        push_leaf(stack, MarkdownNodeKind::Text(text[at..].to_owned()));
    }
}

/// Strips the Markdown syntax and joins the text into one line, for use in lists.
pub fn to_plain_text(text: &str) -> String {
    let mut words = String::new();
    collect_text(&parse_markdown(text), &mut words);
    words.split_whitespace().collect::<Vec<_>>().join(" ")
}

fn collect_text(nodes: &[MarkdownNode], out: &mut String) {
    for node in nodes {
        match &node.kind {
            MarkdownNodeKind::Text(text) | MarkdownNodeKind::Code(text) => out.push_str(text),
            MarkdownNodeKind::Break => out.push(' '),
            _ => {}
        }
        collect_text(&node.children, out);
        let block = matches!(
            node.kind,
            MarkdownNodeKind::Paragraph
                | MarkdownNodeKind::Heading
                | MarkdownNodeKind::Item
                | MarkdownNodeKind::CodeBlock
                | MarkdownNodeKind::Quote
        );
        if block {
            out.push(' ');
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn plain_text_strips_markup_and_reveals_invisible_characters() {
        assert_eq!(
            to_plain_text("**Fix** the `checkout`:\n\n- one\n- [two](https://x.example)\n> three"),
            "Fix the checkout: one two three"
        );
        assert_eq!(
            to_plain_text("# Rollout **failed**\npod api-7\n\nOops\n===\n***\nx"),
            "Rollout failed pod api-7 Oops x"
        );
        assert_eq!(to_plain_text("2 * 3 * 4 <script> a_b_c"), "2 * 3 * 4 <script> a_b_c");
        assert_eq!(to_plain_text("a\u{202e}b `c&#x202e;` &#x202e;&rlm;d"), "a⟨U+202E⟩b c&#x202e; ⟨U+202E⟩⟨U+200F⟩d");
        let link = parse_markdown("[safe](https://x.example/&#x202e;moc)");
        let no = MarkdownNodeKind::UnsafeLink("https://x.example/⟨U+202E⟩moc".to_owned());
        assert_eq!(link[0].children[0].kind, no);
    }

    #[test]
    fn leading_html_tag_is_text_and_the_rest_stays_markdown() {
        for (written, words) in [
            ("<script>alert(1)</script> **all** [log](https://x.example)", "<script>alert(1)</script> all log"),
            ("<div>\n<p>\n`b`\n</p>", "<div> <p> b </p>"),
            ("> <!-- *a* -->\n> <!channel>", "<!-- a --> <!channel>"),
            ("- <b>\n- <pre>\n*c*", "<b> <pre> c"),
            ("```\n<b>\n```", "<b>"),
            ("\\<b>", "<b>"),
        ] {
            assert_eq!(to_plain_text(written), words, "{written}");
        }
        assert_eq!(to_plain_text(&"<p>\n".repeat(3_000)).matches("<p>").count(), 3_000);
    }

    #[test]
    fn nesting_depth_is_limited() {
        fn depth(nodes: &[MarkdownNode]) -> usize {
            nodes.iter().map(|node| 1 + depth(&node.children)).max().unwrap_or(0)
        }
        let deep = parse_markdown(&format!("{}x", "> ".repeat(3_000)));
        assert!(depth(&deep) <= MAX_DEPTH + 2, "{}", depth(&deep));
        let lists: String = (0..60).map(|level| format!("{}- x\n", "  ".repeat(level))).collect();
        assert!(depth(&parse_markdown(&lists)) <= MAX_DEPTH + 4);
        let images = format!("{}x{}", "![".repeat(2_000), "](https://x.example)".repeat(2_000));
        assert!(depth(&parse_markdown(&images)) <= MAX_DEPTH + 4);
    }
}
