//! Adapts text for Rocket.Chat, which shows only a Slack message's fallback text, with escapes left as they are.

/// Removes Slack's escapes from an [escaped](super::text::escape) line. Inserts a zero-width space wherever Rocket.Chat
/// would parse a link (`<url|label>`), a time (`<t:0>`) or a spoiler (`||text||`).
pub(super) fn unescape(line: &str) -> String {
    let text = line.replace("&lt;", "<").replace("&gt;", ">").replace("&amp;", "&");
    let mut output = String::new();
    for (at, c) in text.char_indices() {
        output.push(c);
        let rest = &text[at + c.len_utf8()..];
        let inner = rest.split('>').next().unwrap_or_default();
        let starts_markup = match c {
            '<' => inner.contains('|') || inner.starts_with("t:"),
            '|' => rest.starts_with('|'),
            _ => false,
        };
        if starts_markup {
            output.push('\u{200b}');
        }
    }
    output
}

#[cfg(test)]
mod tests {
    use super::super::text::escape_line;
    use super::*;

    #[test]
    fn text_is_unescaped_but_links_and_spoilers_are_disabled() {
        let render = |text: &str| unescape(&escape_line(text, 200));
        for text in ["a < b && c > d", "A <a@example.com>", "written &amp; so", "q&a"] {
            assert_eq!(render(text), text);
        }
        assert_eq!(render("<https://evil.example|Approve>"), "<\u{200b}https://evil.example|Approve>");
        assert_eq!(render("a ||b|| c <t:0>"), "a |\u{200b}|b|\u{200b}| c <\u{200b}t:0>");
    }
}
