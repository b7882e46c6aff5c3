//! Detects invisible Unicode characters that disguise text (CVE-2021-42574), and keeps those that languages and emoji
//! need.
//!
//! A character can be deceptive in one place and legitimate in another, so each is judged by its neighbours: using UAX
//! #9 for direction, UAX #31 for joiners and UTS #51 for emoji.

mod neighbours;

use neighbours::{Neighbours, is_rtl_letter};

/// Removes deceptive characters, and replaces control characters, including line breaks, with spaces.
pub fn sanitize(text: &str) -> String {
    strip_deceptive(text).chars().map(|c| if c.is_control() { ' ' } else { c }).collect()
}

/// Sanitizes `text`, collapses its whitespace, and truncates it to `max_chars`.
pub fn one_line(text: &str, max_chars: usize) -> String {
    cut(&sanitize(text).split_whitespace().collect::<Vec<_>>().join(" "), max_chars)
}

/// Truncates `text` to at most `max_chars` characters. Truncated text ends in an ellipsis.
pub fn cut(text: &str, max_chars: usize) -> String {
    if text.chars().count() <= max_chars {
        return text.to_owned();
    }
    text.chars().take(max_chars.saturating_sub(1)).chain(['…']).take(max_chars).collect()
}

/// Returns whether a character is invisible, or changes the shape or order of its neighbours: joiners, fillers,
/// selectors, directional marks, embeddings, overrides, isolates, line separators, invisible operators, annotations and
/// tags. Control characters aren't included. Whether such a character is deceptive depends on its neighbours: see
/// [`find_deceptive`].
pub fn is_hidden(c: char) -> bool {
    matches!(
        c,
        '\u{ad}' | '\u{34f}' | '\u{61c}' | '\u{115f}' | '\u{1160}' | '\u{180b}'..='\u{180f}' | '\u{200b}'..='\u{200f}'
            | '\u{2028}'..='\u{202e}' | '\u{2060}'..='\u{206f}' | '\u{3164}' | '\u{fe00}'..='\u{fe0f}' | '\u{feff}'
            | '\u{ffa0}' | '\u{fff9}'..='\u{fffb}' | '\u{1d173}'..='\u{1d17a}' | '\u{e0000}'..='\u{e0fff}'
    )
}

/// Returns whether a character opens or closes a bidirectional embedding, override or isolate.
fn is_bidi_delimiter(c: char) -> bool {
    matches!(c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// Removes deceptive characters, for emails and chat messages. Also removes all embeddings and isolates, because
/// truncation could split a pair.
pub fn strip_deceptive(text: &str) -> String {
    let mut deceptive = find_deceptive(text).into_iter().peekable();
    let remaining = text.char_indices().filter(|(at, c)| deceptive.next_if_eq(at).is_none() && !is_bidi_delimiter(*c));
    remaining.map(|(_, c)| c).collect()
}

/// Returns the byte offsets of deceptive hidden characters, in ascending order: overrides, unbalanced embeddings,
/// direction controls in text that has only one direction, and invisible characters that no script or emoji needs.
pub fn find_deceptive(text: &str) -> Vec<usize> {
    let mut offsets = Vec::new();
    let mut start = 0;
    for line in text.split_inclusive('\n') {
        if !line.is_ascii() {
            let first = offsets.len();
            scan_line(line, &mut offsets);
            offsets[first..].sort_unstable();
            offsets[first..].iter_mut().for_each(|at| *at += start);
        }
        start += line.len();
    }
    offsets
}

/// The maximum nesting of embeddings and isolates. Deeper ones have no effect (UAX #9, max_depth).
const MAX_BIDI_DEPTH: usize = 125;

/// Appends the offsets of the line's deceptive characters, unsorted.
fn scan_line(line: &str, offsets: &mut Vec<usize>) {
    // The embeddings and isolates that haven't been closed yet.
    let mut open: Vec<(usize, char)> = Vec::new();
    let mut last = None;
    let mut next: Option<(usize, Option<bool>)> = None;
    let mut has_rtl = None;
    // Tag characters before this offset belong to a flag emoji.
    let mut flag_end = 0;
    for (at, c) in line.char_indices() {
        if !is_hidden(c) {
            last = is_rtl_letter(c).or(last);
            continue;
        }
        let neighbours = Neighbours::new(line, at, c);
        let needed = match c {
            '\u{202d}' | '\u{202e}' => false,
            c if is_bidi_delimiter(c) => {
                let has_rtl = *has_rtl.get_or_insert_with(|| line.chars().any(|c| is_rtl_letter(c) == Some(true)));
                has_rtl && track_bidi_pair(&mut open, at, c, offsets)
            }
            '\u{200e}' | '\u{200f}' | '\u{61c}' => {
                let next = match next {
                    Some((until, next)) if at < until => next,
                    _ => {
                        let letter = line[at..].char_indices().find_map(|(i, c)| Some((at + i, is_rtl_letter(c)?)));
                        next.insert(letter.map_or((usize::MAX, None), |(at, right)| (at, Some(right)))).1
                    }
                };
                (last == Some(true) || next == Some(true)) && !neighbours.is_inside_identifier()
            }
            '\u{e0020}'..='\u{e007f}' => {
                if at >= flag_end {
                    flag_end = at + neighbours.flag_tags_len().unwrap_or(0);
                }
                at < flag_end
            }
            _ => neighbours.needs(c),
        };
        if !needed {
            offsets.push(at);
        }
    }
    offsets.extend(open.into_iter().map(|(at, _)| at));
}

/// Tracks a character that opens or closes an embedding or isolate, and returns whether it's valid at this position.
/// Inner ones that are still open when an outer one closes are added to `offsets`.
fn track_bidi_pair(open: &mut Vec<(usize, char)>, at: usize, c: char, offsets: &mut Vec<usize>) -> bool {
    let is_isolate = |c: char| matches!(c, '\u{2066}'..='\u{2068}');
    let opener = match c {
        '\u{202c}' => open.len().checked_sub(1).filter(|last| !is_isolate(open[*last].1)),
        '\u{2069}' => open.iter().rposition(|(_, c)| is_isolate(*c)),
        _ if open.len() == MAX_BIDI_DEPTH => return false,
        _ => {
            open.push((at, c));
            return true;
        }
    };
    let Some(opener) = opener else { return false };
    let empty = open[opener].0 + open[opener].1.len_utf8() == at;
    offsets.extend(open.drain(opener + usize::from(!empty)..).map(|(at, _)| at));
    open.truncate(opener);
    !empty
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    /// Replaces each deceptive character with its code point.
    fn mark_deceptive(text: &str) -> String {
        let marked = find_deceptive(text);
        let render = |(at, c): (usize, char)| match marked.binary_search(&at) {
            Ok(_) => format!("<{:X}>", u32::from(c)),
            Err(_) => c.to_string(),
        };
        text.char_indices().map(render).collect()
    }

    #[test]
    fn ordinary_text_in_any_language_is_not_flagged() {
        for text in [
            // Joined emoji with skin tones and selectors, tag flags, and keycaps.
            "🧑‍💻 👩🏽‍🚀 👨‍👩‍👧‍👦 ❤️‍🔥 🏳️‍🌈 🏴‍☠️ 🙂‍↔️ 🐦‍⬛ 👁️‍🗨️ ☎︎ 1️⃣ #️⃣ ©️",
            "\u{1f3f4}\u{e0067}\u{e0062}\u{e0073}\u{e0063}\u{e0074}\u{e007f} and back",
            // Persian (also after a Latin word), Malayalam (at a word's end and before a quotation mark), Sinhala and
            // Bengali.
            "سه‌شنبه پنج‌شنبه می‌تواند ذخیره‌ی %{model} علی‌رضا API‌ها",
            "ഞായര്‍ ജൂണ്‍. കുറഞ്ഞത്‌ %{count} \"ഏപ്രില്‍\" ශ්‍රී ලංකා র‍্যাম ਕ੍‍ਸ",
            // Hebrew with directional marks, an isolated Latin word, and a right-to-left embedding.
            "שלום!\u{200f} C++\u{200e} עברית",
            "גרסה \u{2066}api 1.4\u{2069} הותקנה; \u{202b}כן\u{202c}",
            "\u{2067}الاسم (\u{2068}Anna\u{2069})\u{2069}",
            "Donau\u{ad}dampf\u{ad}schiff wei\u{ad}ter",
            "ภาษา\u{200b}ไทย ខ្មែរ\u{200b}ភាសា 使い\u{200b}やすい",
            // An ideograph variant in a name, Mongolian, and old Korean.
            "葛\u{e0100}城 ᠮᠣᠩᠭᠣᠯ\u{180e}ᠠ ᄀ\u{1160}ᆨ \u{115f}ᅡ",
        ] {
            assert_eq!(mark_deceptive(text), text);
        }
    }

    #[test]
    fn overrides_and_unbalanced_or_needless_bidi_controls_are_flagged() {
        for (text, expected) in [
            ("if admin\u{202e} \u{2066}// check", "if admin<202E> <2066>// check"),
            ("\u{202e}שלום\u{202c}", "<202E>שלום<202C>"),
            ("/* \u{2067}שלום */ x", "/* <2067>שלום */ x"),
            ("שלום\u{2069} \u{202c}\u{2067}\u{2069}", "שלום<2069> <202C><2067><2069>"),
            ("\u{2067}א\u{202a}ב\u{2069}ג\u{202c}", "\u{2067}א<202A>ב\u{2069}ג<202C>"),
            ("\u{2067}שלום\nx\u{2069}", "<2067>שלום\nx<2069>"),
            ("role: \u{2066}admin\u{2069}\u{200e}", "role: <2066>admin<2069><200E>"),
            ("ad\u{200e}min שלום", "ad<200E>min שלום"),
        ] {
            assert_eq!(mark_deceptive(text), expected);
        }
        let nested = |levels: usize| format!("א{}a{}", "\u{202b}".repeat(levels), "\u{202c}".repeat(levels));
        assert!(find_deceptive(&nested(MAX_BIDI_DEPTH)).is_empty());
        assert_eq!(find_deceptive(&nested(MAX_BIDI_DEPTH + 1)).len(), 2, "one that is too deep, and one end too many");
    }

    #[test]
    fn needless_invisible_characters_are_flagged() {
        for (text, expected) in [
            ("ad\u{200b}min ad\u{200d}min ad\u{200c}min ad\u{ad}min", "ad<200B>min ad<200D>min ad<200C>min ad<AD>min"),
            ("user_pass\u{ad}word 10\u{ad}000", "user_pass<AD>word 10<AD>000"),
            ("1\u{200c}0 ۱\u{200c}۲ 1\u{fe0f}0", "1<200C>0 ۱<200C>۲ 1<FE0F>0"),
            ("ب\u{200c}\u{200c}ب", "ب\u{200c}<200C>ب"),
            ("a\u{fe0f} 🙂\u{fe0f}\u{fe0e} a\u{e0100}", "a<FE0F> 🙂\u{fe0f}<FE0E> a<E0100>"),
            ("x\u{e0061}\u{e007f} 🏴\u{e0067}\u{e0062}", "x<E0061><E007F> 🏴<E0067><E0062>"),
            ("\u{feff}a\u{3164}\u{2063}\u{2028}b\u{ffa0}", "<FEFF>a<3164><2063><2028>b<FFA0>"),
        ] {
            assert_eq!(mark_deceptive(text), expected);
        }
    }

    #[test]
    fn sanitized_text_keeps_joiners_and_drops_isolates() {
        assert_eq!(sanitize("🧑‍💻\tعلی‌رضا a\u{200b}b"), "🧑‍💻 علی‌رضا ab");
        assert_eq!(sanitize("\u{2067}שלום\u{2069}\n!"), "שלום !");
    }

    proptest! {
        #[test]
        fn visible_characters_are_never_removed(text in "[a1 \nשبക്🙂🏴\u{ad}\u{200b}-\u{200f}\u{202a}-\u{202e}\u{2066}-\u{2069}\u{fe0f}\u{e0067}\u{e007f}]{0,24}") {
            let marked = find_deceptive(&text);
            prop_assert!(marked.is_sorted() && marked.iter().all(|at| text[*at..].starts_with(is_hidden)));
            let visible = |text: &str| text.chars().filter(|c| !is_hidden(*c)).collect::<String>();
            prop_assert_eq!(visible(&strip_deceptive(&text)), visible(&text));
        }
    }
}
