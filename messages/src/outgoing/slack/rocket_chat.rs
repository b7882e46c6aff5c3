//! Adapts text for Rocket.Chat, which shows only a Slack message's fallback text, with escapes left as they are.

/// Removes Slack's escapes from an [escaped](super::text::escape) line. Inserts a zero-width space wherever Rocket.Chat
/// would parse a link (`<url|label>`), a time (`<t:0>`) or a spoiler (`||text||`).
pub(super) fn unescaped(line: &str) -> String {
    let text = line.replace("&lt;", "<").replace("&gt;", ">").replace("&amp;", "&");
    let mut found = String::new();
    for (at, c) in text.char_indices() {
        found.push(c);
        let rest = &text[at + c.len_utf8()..];
        let inner = rest.split('>').next().unwrap_or_default();
        let begins = match c {
            '<' => inner.contains('|') || inner.starts_with("t:"),
            '|' => rest.starts_with('|'),
            _ => false,
        };
        if begins {
            found.push('\u{200b}');
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::super::text::line;
    use super::*;

    #[test]
    fn every_character_is_shown_and_nothing_is_hidden_or_leads_elsewhere() {
        let shown = |text: &str| unescaped(&line(text, 200));
        for text in ["a < b && c > d", "A <a@example.com>", "written &amp; so", "q&a"] {
            assert_eq!(shown(text), text);
        }
        assert_eq!(shown("<https://evil.example|Approve>"), "<\u{200b}https://evil.example|Approve>");
        assert_eq!(shown("a ||b|| c <t:0>"), "a |\u{200b}|b|\u{200b}| c <\u{200b}t:0>");
    }
}
