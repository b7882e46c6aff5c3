//! Converts user text to plain text for email and chat. Comments are Markdown, while reasons and results aren't.

use crate::support::terminal::{collapse_progress, strip_colours};
use pulldown_cmark::{CowStr, Event, LinkType, Options, Parser, Tag, TagEnd};

/// The maximum indentation level of nested lists. Deeper lists are shown at this level.
const MAX_LIST_DEPTH: usize = 8;

/// Cleans up text that isn't Markdown, such as a request's reason or result, which programs can write too. Removes
/// terminal colors, leading blank lines and trailing whitespace, and keeps only the final state of progress lines. All
/// other characters stay unchanged.
pub fn plain(text: &str) -> String {
    let text = collapse_progress(text);
    let text = strip_colours(&text);
    let first = text.len() - text.trim_start().len();
    let start = text[..first].rfind('\n').map_or(0, |at| at + 1);
    text[start..].trim_end().to_owned()
}

/// Removes Markdown formatting and preserves line breaks. Lists keep their bullets and numbers, code keeps its
/// indentation, and a link's URL follows its text. Link definitions, HTML, characters that only look like formatting,
/// and text that consists only of formatting stay unchanged.
pub fn strip_markdown(text: &str) -> String {
    let text = &escape_link_definitions(text.replace("\r\n", "\n"));
    let mut writer = PlainTextWriter {
        source: text,
        output: String::new(),
        lists: Vec::new(),
        links: Vec::new(),
        after_marker: false,
    };
    for (event, range) in Parser::new_ext(text, Options::empty()).into_offset_iter() {
        match event {
            Event::Start(tag) => writer.open_tag(tag, range.start),
            Event::End(tag) => writer.close_tag(tag),
            Event::SoftBreak | Event::HardBreak => writer.next_line(),
            Event::Rule | Event::TaskListMarker(_) => {}
            Event::Text(text)
            | Event::Code(text)
            | Event::Html(text)
            | Event::InlineHtml(text)
            | Event::InlineMath(text)
            | Event::DisplayMath(text)
            | Event::FootnoteReference(text) => writer.push_text(&text),
        }
    }
    let stripped = writer.output.trim_start_matches('\n').trim_end();
    if stripped.is_empty() { text.trim().to_owned() } else { stripped.to_owned() }
}

/// Escapes link definitions (`[name]: url`) so they're rendered as text. Markdown hides them, but people write
/// `[hotfix]: checkout` and expect to see it.
fn escape_link_definitions(mut text: String) -> String {
    let parser = Parser::new_ext(&text, Options::empty());
    let mut starts: Vec<usize> = parser.reference_definitions().iter().map(|(_, found)| found.span.start).collect();
    starts.sort_unstable_by(|a, b| b.cmp(a));
    for start in starts {
        let bracket = text.get(start..).and_then(|rest| rest.find('['));
        if let Some(bracket) = bracket {
            text.insert(start + bracket, '\\');
        }
    }
    text
}

/// Builds plain text from Markdown parser events.
struct PlainTextWriter<'a> {
    source: &'a str,
    output: String,
    /// The open lists, each with its next number if it's an ordered list.
    lists: Vec<Option<u64>>,
    /// The open links: the output offset at which the link text starts, and the URL.
    links: Vec<(usize, CowStr<'a>)>,
    /// Whether a list marker was just written, so the next block stays on the same line.
    after_marker: bool,
}

impl<'a> PlainTextWriter<'a> {
    fn open_tag(&mut self, tag: Tag<'a>, at: usize) {
        match tag {
            Tag::Paragraph | Tag::Heading { .. } | Tag::CodeBlock(_) | Tag::HtmlBlock => self.start_block(at),
            Tag::List(first) => self.lists.push(first),
            Tag::Item => {
                self.after_marker = false;
                self.start_block(at);
                let marker = match self.lists.last_mut() {
                    Some(Some(number)) => {
                        *number += 1;
                        format!("{}. ", *number - 1)
                    }
                    _ => "- ".to_owned(),
                };
                self.output.push_str(&marker);
                self.after_marker = true;
            }
            Tag::Link { link_type: LinkType::Email, .. } => self.links.push((self.output.len(), CowStr::Borrowed(""))),
            Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. } => self.links.push((self.output.len(), dest_url)),
            _ => {}
        }
    }

    fn close_tag(&mut self, tag: TagEnd) {
        match tag {
            TagEnd::List(_) => {
                self.lists.pop();
            }
            TagEnd::Link | TagEnd::Image => {
                let Some((start, address)) = self.links.pop() else { return };
                if !address.is_empty() && self.output[start..] != *address {
                    self.push_text(&format!(" ({address})"));
                }
            }
            _ => {}
        }
    }

    /// Starts a block on a new line, preceded by a blank line if the source has one.
    fn start_block(&mut self, at: usize) {
        if std::mem::take(&mut self.after_marker) || self.output.is_empty() {
            return;
        }
        self.output.truncate(self.output.trim_end_matches('\n').len());
        let line_before = self.source.get(..at).unwrap_or_default().rsplit('\n').nth(1);
        if line_before.is_some_and(|line| line.trim_matches([' ', '\t', '>']).is_empty()) {
            self.output.push('\n');
        }
        self.next_line();
    }

    fn next_line(&mut self) {
        self.output.push('\n');
        self.output.push_str(&"  ".repeat(self.lists.len().saturating_sub(1).min(MAX_LIST_DEPTH)));
    }

    fn push_text(&mut self, text: &str) {
        self.after_marker = false;
        self.output.push_str(text);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn plain_text_is_not_parsed_as_markdown() {
        for text in [
            "Scale to 2*3*4 nodes",
            "Fix __init__ in setup.py",
            "Delete C:\\temp\\_old and \\\\srv\\*",
            "> 10 % traffic",
            "A <a@example.com>\n\n  - b\n# c [d](e) &amp;",
            "  indented",
        ] {
            assert_eq!(plain(text), text);
        }
        assert_eq!(plain("\r\n \r\n  \u{1b}[31mError:\u{1b}[0m no\r\n10 %\r20 %\r\n"), "  Error: no\n20 %");
        assert_eq!(plain(" \n "), "");
    }

    #[test]
    fn formatting_is_removed_and_line_breaks_are_kept() {
        assert_eq!(
            strip_markdown("## Rolled out\n\n**3** of `3` pods,\n_all_ well"),
            "Rolled out\n\n3 of 3 pods,\nall well"
        );
        assert_eq!(strip_markdown("Why?\n- one\n- *two*\n\n1. a\n2. b"), "Why?\n- one\n- two\n\n1. a\n2. b");
        assert_eq!(strip_markdown("- a\n  - b\n- c"), "- a\n  - b\n- c");
        assert_eq!(strip_markdown("> said\r\n  \r\nanswer"), "said\n\nanswer");
    }

    #[test]
    fn code_keeps_its_indentation() {
        assert_eq!(strip_markdown("Failed:\n\n```\nif x:\n    y()\n```\ntwice"), "Failed:\n\nif x:\n    y()\ntwice");
        assert_eq!(strip_markdown("```\n  at main\n```"), "  at main");
    }

    #[test]
    fn characters_that_only_look_like_formatting_are_kept() {
        for text in
            ["2 * 3 * 4 and a_b_c", "<b>x</b> < y & z", "~/.config #42", "</td><script>x</script>\n<img> & \"q\""]
        {
            assert_eq!(strip_markdown(text), text);
        }
    }

    #[test]
    fn link_definitions_and_lone_rules_are_kept() {
        for text in
            ["[hotfix]: checkout", "[a]: /b\n[c]: /d\nand more", "---", "[JIRA-12]: https://jira.example/12 \"x\""]
        {
            assert_eq!(strip_markdown(text), text);
        }
        assert_eq!(strip_markdown("*a*\n\n[b]: c"), "a\n\n[b]: c");
    }

    #[test]
    fn link_text_is_followed_by_its_url() {
        assert_eq!(strip_markdown("[docs](https://x.example)"), "docs (https://x.example)");
        assert_eq!(strip_markdown("<https://x.example> <el@x.example>"), "https://x.example el@x.example");
    }

    proptest! {
        #[test]
        fn output_is_trimmed_and_empty_only_for_blank_input(text in "([-*_`>#\\[\\]()<!~ \n\t]|1\\.|https://|a|\\PC){0,60}") {
            let said = strip_markdown(&text);
            prop_assert!(!said.starts_with('\n') && !said.ends_with(char::is_whitespace), "{said:?}");
            prop_assert_eq!(said.is_empty(), text.trim().is_empty());
        }
    }
}
