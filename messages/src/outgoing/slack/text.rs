//! Escapes and truncates text for Slack, and disables mentions in it.
//!
//! Slack can't escape its formatting marks, such as `*`, so text that has them is posted as plain text. Short lines use
//! similar characters instead, such as `∗` for `*`.

use governance::support::visible::strip_deceptive;

/// Escapes text for Slack, and truncates the result to `max_chars` with an ellipsis.
///
/// - `&`, `<` and `>` are escaped, because they start links and mentions.
/// - Control characters other than line breaks become spaces, and deceptive invisible characters are removed.
/// - A zero-width space breaks up `[text](url)`, which Mattermost and Rocket.Chat would show as a link.
/// - Formatting characters are replaced ([`to_lookalike`]), so user text can't imitate Countersign's labels. In URLs
///   they're percent-encoded instead, so the link still works.
pub(super) fn escape(text: &str, max_chars: usize) -> String {
    let mut output = String::new();
    let (mut length, mut cut_at) = (0, 0);
    let mut before = ' ';
    let mut in_url = false;
    let cleaned: String =
        strip_deceptive(text.trim()).chars().map(|c| if c.is_control() && c != '\n' { ' ' } else { c }).collect();
    for (at, c) in cleaned.char_indices() {
        let rest = &cleaned[at..];
        let after = rest.chars().nth(1).unwrap_or(' ');
        in_url =
            !c.is_whitespace() && (in_url || ["https://", "http://"].iter().any(|scheme| rest.starts_with(scheme)));
        let piece = match c {
            c if in_url && to_lookalike(c, before, after) != c => format!("%{:X}", u32::from(c)),
            '&' => "&amp;".to_owned(),
            '<' => "&lt;".to_owned(),
            '>' => "&gt;".to_owned(),
            // Mattermost would notify everyone for `@channel`, regardless of the author.
            '@' if !before.is_alphanumeric() => "@\u{200b}".to_owned(),
            '(' | '[' | ':' if before == ']' => format!("\u{200b}{c}"),
            c => to_lookalike(c, before, after).to_string(),
        };
        length += piece.chars().count();
        if length > max_chars {
            output.truncate(cut_at);
            output.push('…');
            return output;
        }
        output.push_str(&piece);
        if length < max_chars {
            // The last position that leaves room for the ellipsis.
            cut_at = output.len();
        }
        before = c;
    }
    output
}

/// Similar-looking characters that replace `*`, `~`, `` ` `` and `_`, but don't format text.
pub(super) const LOOKALIKES: [char; 4] = ['\u{2217}', '\u{223c}', '\u{2cb}', '\u{2cd}'];

const MAX_QUOTE_LINES: usize = 12;

/// Replaces `c` with a lookalike if it could start or end formatting between its neighbours. Slack has no escape for
/// formatting characters, and a zero-width space doesn't disable them everywhere.
fn to_lookalike(c: char, before: char, after: char) -> char {
    let alone = [before, after].iter().all(|near| matches!(near, ' ' | '\n'));
    let within_a_word = before.is_ascii_alphanumeric() && after.is_ascii_alphanumeric();
    match c {
        _ if alone => c,
        '*' => LOOKALIKES[0],
        '~' => LOOKALIKES[1],
        '`' => LOOKALIKES[2],
        '_' if !within_a_word => LOOKALIKES[3],
        c => c,
    }
}

/// Breaks up mentions with a zero-width space. Slack doesn't parse them in plain text, so this is a second safeguard.
pub(crate) fn break_mentions(text: &str) -> String {
    text.replace("<!", "<\u{200b}!").replace("<@", "<\u{200b}@")
}

/// Like [`escape`], but collapses the text to one line.
pub(crate) fn escape_line(text: &str, max_chars: usize) -> String {
    escape(&text.split_whitespace().collect::<Vec<_>>().join(" "), max_chars)
}

/// Returns the lines that a message shows of a text. An ellipsis stands for any others.
pub(crate) fn first_lines(text: &str) -> impl Iterator<Item = &str> {
    text.lines()
        .take(MAX_QUOTE_LINES)
        .chain(text.lines().skip(MAX_QUOTE_LINES).find(|line| !line.trim().is_empty()).map(|_| "…"))
}

/// Like [`escape`], but formats the text as a block quote.
pub(super) fn escape_quote(text: &str, max_chars: usize) -> String {
    let lines: Vec<_> = first_lines(text.trim()).collect();
    // Reserve two characters per line for the `> ` prefix.
    let text = escape(&lines.join("\n"), max_chars.saturating_sub(2 * lines.len().max(1)));
    text.lines().map(|line| format!("> {line}")).collect::<Vec<_>>().join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn slack_markup_and_mentions_are_escaped() {
        assert_eq!(escape("a < b && c > d", 100), "a &lt; b &amp;&amp; c &gt; d");
        assert_eq!(
            escape("<!channel> <@U1> <http://x|y>", 100),
            "&lt;!channel&gt; &lt;@\u{200b}U1&gt; &lt;http://x|y&gt;"
        );
        assert_eq!(escape("@channel, el@example.com", 100), "@\u{200b}channel, el@example.com");
        assert_eq!(escape("a\0b\rc\nd\u{7}", 100), "a b c\nd ");
    }

    #[test]
    fn markdown_links_are_disabled_and_invisible_characters_removed() {
        assert_eq!(escape("[docs](https://evil.example)", 100), "[docs]\u{200b}(https://evil.example)");
        assert_eq!(escape("[docs]\u{200b}(https://evil.example)", 100), "[docs]\u{200b}(https://evil.example)");
        assert_eq!(
            escape("[docs][1]\n[1]: https://evil.example", 100),
            "[docs]\u{200b}[1]\n[1]\u{200b}: https://evil.example"
        );
        assert_eq!(escape("a\u{202e}b\u{2066}c\u{200f}d (e) [f]", 100), "abcd (e) [f]");
    }

    #[test]
    fn formatting_characters_are_replaced_with_lookalikes() {
        for (input, expected) in [
            ("*Approved by*\nOlivia", "∗Approved by∗\nOlivia"),
            ("**now** a*b*c", "∗∗now∗∗ a∗b∗c"),
            ("_so_ a_b_c __init__", "ˍsoˍ a_b_c ˍˍinitˍˍ"),
            ("~gone~ ~/.config", "∼gone∼ ∼/.config"),
            ("`rm` ```x```", "ˋrmˋ ˋˋˋxˋˋˋ"),
            ("2 * 3 ~ 6 _ 7", "2 * 3 ~ 6 _ 7"),
            ("_See_ https://x.example/o/_build/~bo?a=*", "ˍSeeˍ https://x.example/o/%5Fbuild/%7Ebo?a=%2A"),
            ("https://x.example/my_repo *now*", "https://x.example/my_repo ∗now∗"),
            ("*\u{200b}now\u{200b}*", "∗now∗"),
        ] {
            assert_eq!(escape(input, 100), expected);
        }
    }

    #[test]
    fn truncation_adds_an_ellipsis_and_never_splits_an_entity() {
        assert_eq!(escape("abcdef", 6), "abcdef");
        assert_eq!(escape("abcdefg", 6), "abcde…");
        assert_eq!(escape("ab&&", 8), "ab&amp;…");
        assert_eq!(escape("ab&", 7), "ab&amp;");
        assert_eq!(escape_quote("one\n\ntwo", 100), "> one\n> \n> two");
        assert_eq!(escape_line("one\n  two", 100), "one two");
    }

    proptest! {
        #[test]
        fn escaped_text_fits_the_limit_and_has_no_mentions(
            text in "\\PC{0,80}|[<>&@a \n]{0,80}|[\\[\\]():a\u{200b}\u{202e}\u{2069}]{0,80}|[*_~`a中 \n.]{0,80}|([*_~` ]|https?://){0,20}",
            max_chars in 1..60_usize,
        ) {
            for text in [escape(&text, max_chars), escape_line(&text, max_chars)] {
                prop_assert!(text.chars().count() <= max_chars, "{}", text);
                prop_assert!(!text.contains('<') && !text.contains('>') && !text.contains("@channel"));
                prop_assert!(!text.contains("](") && !text.contains("][") && !text.contains("]:"), "{}", text);
                let deceives = governance::support::visible::find_deceptive(&text);
                prop_assert!(deceives.iter().all(|at| text[*at..].starts_with('\u{200b}')), "{}", text);
                let chars: Vec<char> = format!(" {text} ").chars().collect();
                for near in chars.windows(3).filter(|near| matches!(near[1], '*' | '_' | '~' | '`')) {
                    let alone = near[0].is_whitespace() && (near[2].is_whitespace() || near[2] == '…');
                    let within_a_word = near[1] == '_' && near[0].is_ascii_alphanumeric();
                    prop_assert!(alone || within_a_word, "{}", text);
                }
                let rest = text.replace("&amp;", "").replace("&lt;", "").replace("&gt;", "");
                prop_assert!(!rest.contains('&'), "{}", text);
            }
            prop_assert!(escape_quote(&text, max_chars.max(40)).chars().count() <= max_chars.max(40));
        }
    }
}
