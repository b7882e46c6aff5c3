//! Converts user text to plain text for email and chat. Comments are Markdown, while reasons and results aren't.

use crate::terminal::{settled, uncoloured};
use pulldown_cmark::{CowStr, Event, LinkType, Options, Parser, Tag, TagEnd};

/// The maximum indentation level of nested lists. Deeper lists are shown at this level.
const DEPTH_MOST: usize = 8;

/// Cleans up text that isn't Markdown, such as a request's reason or result, which programs can write too. Removes
/// terminal colors, leading blank lines and trailing whitespace, and keeps only the final state of progress lines. All
/// other characters stay unchanged.
pub fn plain(text: &str) -> String {
    let text = settled(text);
    let text = uncoloured(&text);
    let first = text.len() - text.trim_start().len();
    let start = text[..first].rfind('\n').map_or(0, |at| at + 1);
    text[start..].trim_end().to_owned()
}

/// Removes Markdown formatting and preserves line breaks. Lists keep their bullets and numbers, code keeps its
/// indentation, and a link's URL follows its text. Link definitions, HTML, characters that only look like formatting,
/// and text that consists only of formatting stay unchanged.
pub fn words(text: &str) -> String {
    let text = &with_definitions(text.replace("\r\n", "\n"));
    let mut page = Page { written: text, words: String::new(), lists: Vec::new(), links: Vec::new(), marker: false };
    for (event, range) in Parser::new_ext(text, Options::empty()).into_offset_iter() {
        match event {
            Event::Start(tag) => page.open(tag, range.start),
            Event::End(tag) => page.close(tag),
            Event::SoftBreak | Event::HardBreak => page.next_line(),
            Event::Rule | Event::TaskListMarker(_) => {}
            Event::Text(text)
            | Event::Code(text)
            | Event::Html(text)
            | Event::InlineHtml(text)
            | Event::InlineMath(text)
            | Event::DisplayMath(text)
            | Event::FootnoteReference(text) => page.say(&text),
        }
    }
    let words = page.words.trim_start_matches('\n').trim_end();
    if words.is_empty() { text.trim().to_owned() } else { words.to_owned() }
}

/// Escapes link definitions (`[name]: url`) so they're rendered as text. Markdown hides them, but people write
/// `[hotfix]: checkout` and expect to see it.
fn with_definitions(mut text: String) -> String {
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
struct Page<'a> {
    written: &'a str,
    words: String,
    /// The open lists, each with its next number if it's an ordered list.
    lists: Vec<Option<u64>>,
    /// The open links: the output offset at which the link text starts, and the URL.
    links: Vec<(usize, CowStr<'a>)>,
    /// Whether a list marker was just written, so the next block stays on the same line.
    marker: bool,
}

impl<'a> Page<'a> {
    fn open(&mut self, tag: Tag<'a>, at: usize) {
        match tag {
            Tag::Paragraph | Tag::Heading { .. } | Tag::CodeBlock(_) | Tag::HtmlBlock => self.block(at),
            Tag::List(first) => self.lists.push(first),
            Tag::Item => {
                self.marker = false;
                self.block(at);
                let marker = match self.lists.last_mut() {
                    Some(Some(number)) => {
                        *number += 1;
                        format!("{}. ", *number - 1)
                    }
                    _ => "- ".to_owned(),
                };
                self.words.push_str(&marker);
                self.marker = true;
            }
            Tag::Link { link_type: LinkType::Email, .. } => self.links.push((self.words.len(), CowStr::Borrowed(""))),
            Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. } => self.links.push((self.words.len(), dest_url)),
            _ => {}
        }
    }

    fn close(&mut self, tag: TagEnd) {
        match tag {
            TagEnd::List(_) => {
                self.lists.pop();
            }
            TagEnd::Link | TagEnd::Image => {
                let Some((start, address)) = self.links.pop() else { return };
                if !address.is_empty() && self.words[start..] != *address {
                    self.say(&format!(" ({address})"));
                }
            }
            _ => {}
        }
    }

    /// Starts a block on a new line, preceded by a blank line if the source has one.
    fn block(&mut self, at: usize) {
        if std::mem::take(&mut self.marker) || self.words.is_empty() {
            return;
        }
        self.words.truncate(self.words.trim_end_matches('\n').len());
        let line_before = self.written.get(..at).unwrap_or_default().rsplit('\n').nth(1);
        if line_before.is_some_and(|line| line.trim_matches([' ', '\t', '>']).is_empty()) {
            self.words.push('\n');
        }
        self.next_line();
    }

    fn next_line(&mut self) {
        self.words.push('\n');
        self.words.push_str(&"  ".repeat(self.lists.len().saturating_sub(1).min(DEPTH_MOST)));
    }

    fn say(&mut self, text: &str) {
        self.marker = false;
        self.words.push_str(text);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn a_text_that_is_no_markdown_stands_as_it_was_written() {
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
    fn marks_are_taken_off_and_lines_stay() {
        assert_eq!(words("## Rolled out\n\n**3** of `3` pods,\n_all_ well"), "Rolled out\n\n3 of 3 pods,\nall well");
        assert_eq!(words("Why?\n- one\n- *two*\n\n1. a\n2. b"), "Why?\n- one\n- two\n\n1. a\n2. b");
        assert_eq!(words("- a\n  - b\n- c"), "- a\n  - b\n- c");
        assert_eq!(words("> said\r\n  \r\nanswer"), "said\n\nanswer");
    }

    #[test]
    fn code_keeps_its_indentation() {
        assert_eq!(words("Failed:\n\n```\nif x:\n    y()\n```\ntwice"), "Failed:\n\nif x:\n    y()\ntwice");
        assert_eq!(words("```\n  at main\n```"), "  at main");
    }

    #[test]
    fn what_only_looks_like_a_mark_stays() {
        for text in
            ["2 * 3 * 4 and a_b_c", "<b>x</b> < y & z", "~/.config #42", "</td><script>x</script>\n<img> & \"q\""]
        {
            assert_eq!(words(text), text);
        }
    }

    #[test]
    fn nothing_that_was_written_vanishes() {
        for text in
            ["[hotfix]: checkout", "[a]: /b\n[c]: /d\nand more", "---", "[JIRA-12]: https://jira.example/12 \"x\""]
        {
            assert_eq!(words(text), text);
        }
        assert_eq!(words("*a*\n\n[b]: c"), "a\n\n[b]: c");
    }

    #[test]
    fn a_link_says_where_it_leads() {
        assert_eq!(words("[docs](https://x.example)"), "docs (https://x.example)");
        assert_eq!(words("<https://x.example> <el@x.example>"), "https://x.example el@x.example");
    }

    proptest! {
        #[test]
        fn no_text_makes_more_than_it_is(text in "([-*_`>#\\[\\]()<!~ \n\t]|1\\.|https://|a|\\PC){0,60}") {
            let said = words(&text);
            prop_assert!(!said.starts_with('\n') && !said.ends_with(char::is_whitespace), "{said:?}");
            prop_assert_eq!(said.is_empty(), text.trim().is_empty());
        }
    }
}
