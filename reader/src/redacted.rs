//! Writes a payload, or its difference from `before`, as plain text with its secrets hidden.

use super::{
    DiffLine, Language, Row, Rows, SECRET_MASK, compare, find_secrets_as, normalize_json_pair, patch, read_changes,
};
use governance::payloads::change_summary::PayloadFormat;
use governance::payloads::payload::Payload;
use governance::support::terminal::strip_colours;
use std::ops::Range;
use std::time::Instant;

/// The unchanged lines around each change.
const CONTEXT_LINES: usize = 3;
/// Longer texts aren't diffed, because that would take too much memory.
const MAX_DIFF_LINES: usize = 400_000;

pub fn redacted_text(payload: &Payload) -> String {
    let (text, _) = payload.texts();
    let plain = strip_colours(&text);
    let language = Language::from_media_type(payload.media_type());
    let is_patch = matches!(language, Language::Patch | Language::Text)
        && is_short_enough(&plain)
        && patch::parse(&plain, language != Language::Patch).is_some();
    // In a script, a colour code is part of a command: with one before it, a `#` starts no comment.
    let is_output = is_patch || (plain != text && read_changes(payload).format == PayloadFormat::Plan);
    let text: &str = if is_output { &plain } else { &text };
    let secrets = find_secrets_as(text, payload.media_type(), if is_patch { Language::Patch } else { language });
    hide(text, &secrets)
}

/// Returns a unified diff, which is empty if nothing differs. `None` if the payload has no `before`, or is too long.
/// After the `deadline`, the diff can be longer than necessary.
pub fn redacted_diff(payload: &Payload, deadline: Instant) -> Option<String> {
    let (after, before) = payload.texts();
    let before = before?;
    let language = Language::from_media_type(payload.media_type());
    let laid_out = normalize_json_pair(&before, &after, language);
    let (old, new): (&str, &str) = laid_out.as_ref().map_or((&before, &after), |(old, new)| (old, new));
    if !is_short_enough(old) || !is_short_enough(new) {
        return None;
    }
    let secrets = [old, new].map(|text| find_secrets_as(text, payload.media_type(), language));
    let rows = Rows::Texts(compare(old, new, language, Some(deadline)));
    let is_shown = |at: usize| {
        let mut around = at.saturating_sub(CONTEXT_LINES)..(at + CONTEXT_LINES + 1).min(rows.count());
        around.any(|near| !rows.is_same(near))
    };
    let write = |sign: char, line: DiffLine<'_>| format!("{sign}{}\n", hide(line.text, &line.secrets(&secrets)));
    let mut diff = String::new();
    // The added lines of a change follow all its removed ones.
    let mut added = String::new();
    for at in (0..rows.count()).filter(|at| is_shown(*at)) {
        let row = rows.row(at);
        if at == 0 || !is_shown(at - 1) {
            let number = row.sides().last().map_or(1, |line| line.number);
            diff.push_str(&format!("@@ {} @@\n", t!(fields.diff_line, number)));
        }
        match row {
            Row::Changed(old, new) => {
                diff.extend(old.map(|line| write('-', line)));
                added.extend(new.map(|line| write('+', line)));
            }
            // A text can be secret on one side only, as below a kind that changes.
            Row::Same(old, new) => {
                diff.push_str(&std::mem::take(&mut added));
                diff.push_str(&write(' ', if new.secrets(&secrets).is_empty() { old } else { new }));
            }
            Row::Note(_) => {}
        }
    }
    Some(diff + &added)
}

fn is_short_enough(text: &str) -> bool {
    text.bytes().filter(|byte| *byte == b'\n').count() <= MAX_DIFF_LINES
}

/// `secrets` are sorted, and don't overlap.
fn hide(text: &str, secrets: &[Range<usize>]) -> String {
    let mut shown = String::new();
    let mut end = 0;
    for secret in secrets {
        shown.push_str(text.get(end..secret.start).unwrap_or_default());
        shown.push_str(SECRET_MASK);
        end = secret.end;
    }
    shown + text.get(end..).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[test]
    fn script_keeps_its_colour_codes() {
        let text = "\u{1b}[0m# note; rm -r data\n".to_owned();
        let script = Payload::Text { media_type: "text/x-shellscript".to_owned(), text: text.clone(), before: None };
        assert_eq!(redacted_text(&script), text);
    }

    #[test]
    fn diff_shows_changes_with_their_context_and_no_secret() {
        let values = |image: &str, password: &str| {
            let filler = String::from_iter((1..=9).map(|number| format!("key{number}: x\n")));
            format!("image: {image}\n{filler}password: {password}\n")
        };
        let payload = Payload::Text {
            media_type: "application/yaml".to_owned(),
            text: values("api:2", "hunter2-new"),
            before: Some(values("api:1", "hunter2-old")),
        };
        let expected = "@@ line 1 @@\n-image: api:1\n+image: api:2\n key1: x\n key2: x\n key3: x\n\
            @@ line 8 @@\n key7: x\n key8: x\n key9: x\n-password: ••••••••\n+password: ••••••••\n";
        assert_eq!(redacted_diff(&payload, Instant::now() + Duration::from_secs(60)).unwrap(), expected);
        assert_eq!(redacted_text(&payload), values("api:2", SECRET_MASK));
    }
}
