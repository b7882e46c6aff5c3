//! The few changes of a payload that tell most, a line each: "image 1.5.0 → 1.5.1".

use std::ops::Range;

use super::compare::{Row, Rows, Side, compare};
use super::language::Language;
use super::layout::laid_out_alike;
use super::marks::{alike, looks};
use super::patch;
use super::secrets::{DOTS, secrets};
use crate::payload::Payload;
use crate::visible::one_line;

/// The most lines of a text that is compared, so that it takes milliseconds.
const LINES_MOST: usize = 2_000;
/// The longest value, in characters.
const VALUE: usize = 60;
/// How much is shown of what two long values begin with alike, in characters.
const ALIKE: usize = 8;

/// What is different from the current version: so many lines at most, and one that says how many more there are. Nothing
/// where the payload is no difference and came without the current version, or where it's too long. Secrets are dots.
pub fn telling_changes(payload: &Payload, most: usize) -> Vec<String> {
    let (text, language) = (payload.text(), Language::of(payload.media_type()));
    let Some(before) = payload.before() else {
        let may_be = matches!(language, Language::Patch | Language::Text) && !is_long(&text);
        let rows = may_be.then(|| patch::parse(&text, language != Language::Patch)).flatten();
        let secrets = || [Vec::new(), secrets(&text, Language::Patch)];
        return rows.map_or_else(Vec::new, |rows| told(&Rows::Patch(rows), &secrets(), most));
    };
    let laid_out = laid_out_alike(&before, &text, language);
    let (old, new) = laid_out.as_ref().map_or((before.as_str(), text.as_str()), |(old, new)| (old, new));
    if is_long(old) || is_long(new) {
        return Vec::new();
    }
    let rows = Rows::Texts(compare(old, new, language, None));
    told(&rows, &[secrets(old, language), secrets(new, language)], most)
}

fn is_long(text: &str) -> bool {
    text.bytes().filter(|byte| *byte == b'\n').count() > LINES_MOST
}

/// The changed rows in words, the most telling first, and each once.
fn told(rows: &Rows<'_>, secrets: &[Vec<Range<usize>>; 2], most: usize) -> Vec<String> {
    let line = |side: Option<Side<'_>>| side.map(|side| Line::of(&side, secrets)).unwrap_or_default();
    let changed = (0..rows.count()).filter_map(|at| match rows.row(at) {
        Row::Changed(old, new) => Some((line(old), line(new))),
        Row::Same(..) | Row::Note(_) => None,
    });
    let changed: Vec<(Line, Line)> = changed.filter(|(old, new)| old.whole != new.whole).collect();
    let one_image = changed.iter().filter(|(_, new)| new.entry().is_some_and(|(key, _)| is_image(key))).count() == 1;
    let mut changes: Vec<(Weight, String, usize)> = Vec::new();
    for (weight, says) in changed.iter().flat_map(|(old, new)| change(old, new, one_image)) {
        match changes.iter_mut().find(|(_, known, _)| *known == says) {
            Some((.., times)) => *times += 1,
            None => changes.push((weight, says, 1)),
        }
    }
    changes.sort_by_key(|(weight, ..)| *weight);
    let more = changes.len().saturating_sub(most);
    let says = changes.into_iter().take(most).map(|(_, says, times)| match times {
        1 => says,
        times => t!(payloads.repeated, change = says, count = times),
    });
    says.chain((more > 0).then(|| t!(payloads.and_more, count = more))).collect()
}

/// How much a change tells, the most first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Weight {
    /// A setting has another value.
    Value,
    /// Something was added or removed.
    Line,
    /// A label or an annotation: they often repeat what changes elsewhere.
    Label,
}

/// A changed line.
#[derive(Default)]
struct Line {
    /// All of it, to tell whether it changes.
    whole: String,
    /// With dots for its secrets.
    text: String,
}

impl Line {
    fn of(side: &Side<'_>, secrets: &[Vec<Range<usize>>; 2]) -> Self {
        let mut text = side.text.to_owned();
        for secret in side.secrets(secrets).into_iter().rev() {
            text.replace_range(secret, DOTS);
        }
        Self { whole: bare(side.text).to_owned(), text: bare(&text).to_owned() }
    }

    /// Its key and its value: `key: value`, `"key": "value"` or `KEY=value`.
    fn entry(&self) -> Option<(&str, &str)> {
        let at = self.text.find([':', '='])?;
        let (key, value) = (self.text[..at].trim(), &self.text[at + 1..]);
        let named = !key.is_empty() && !key.contains(char::is_whitespace);
        let apart = self.text[at..].starts_with('=') || key.ends_with('"') || value.is_empty();
        (named && (apart || value.starts_with(char::is_whitespace))).then(|| (unquoted(key), value.trim()))
    }
}

/// A line without what only its layout needs.
fn bare(line: &str) -> &str {
    let mut line = line.trim();
    while let Some(item) = line.strip_prefix("- ") {
        line = item.trim_start();
    }
    line.trim_end_matches(',')
}

fn unquoted(text: &str) -> &str {
    text.trim_matches(['"', '\''])
}

/// Whether there is no value, or what it holds follows on other lines.
fn is_nothing(value: &str) -> bool {
    matches!(value, "" | "{" | "[" | "{}" | "[]" | "null")
}

fn is_image(key: &str) -> bool {
    key.to_ascii_lowercase().ends_with("image")
}

/// What one line in place of another changes, in words. `one_image` says that no other image changes, so that its tag is
/// enough.
fn change(old: &Line, new: &Line, one_image: bool) -> Vec<(Weight, String)> {
    if let (Some((key, was)), Some((same, is))) = (old.entry(), new.entry())
        && key == same
    {
        let says = match (is_nothing(was), is_nothing(is)) {
            (true, true) => None,
            // Only the spaces around it change.
            (false, false) if was == is && !was.contains(DOTS) => None,
            (true, false) => whole(t!(payloads.added), new),
            (false, true) => whole(t!(payloads.removed), old),
            (false, false) => {
                // That a number becomes a text is told by its quotation marks.
                let (was, is) = if unquoted(was) == unquoted(is) { (was, is) } else { (unquoted(was), unquoted(is)) };
                let (was, is) = if one_image && is_image(key) { tags(was, is) } else { (was, is) };
                let weight = if key.contains('/') { Weight::Label } else { Weight::Value };
                Some((weight, format!("{} {}", one_line(key, VALUE), from_to(was, is))))
            }
        };
        return says.into_iter().collect();
    }
    if old.entry().is_none() && new.entry().is_none() && alike(&looks(&old.text), &looks(&new.text)) > 0 {
        return vec![(Weight::Line, from_to(unquoted(&old.text), unquoted(&new.text)))];
    }
    [(t!(payloads.removed), old), (t!(payloads.added), new)]
        .into_iter()
        .filter_map(|(did, line)| whole(did, line))
        .collect()
}

/// A line that was added or removed; `None` where it says nothing by itself.
fn whole(did: &str, line: &Line) -> Option<(Weight, String)> {
    let (weight, text) = match line.entry() {
        Some((key, value)) => {
            let weight = if key.contains('/') { Weight::Label } else { Weight::Line };
            let value = if is_nothing(value) { String::new() } else { format!(": {}", unquoted(value)) };
            (weight, format!("{key}{value}"))
        }
        None => (Weight::Line, unquoted(&line.text).to_owned()),
    };
    let tells = text.chars().any(char::is_alphanumeric) && !is_nothing(&text);
    tells.then(|| (weight, format!("{did} {}", one_line(&text, 2 * VALUE))))
}

/// The tags of two versions of one image; of two images all.
fn tags<'a>(was: &'a str, is: &'a str) -> (&'a str, &'a str) {
    let parts = |image: &'a str| image.rsplit_once(':').filter(|(_, tag)| !tag.contains('/'));
    match (parts(was), parts(is)) {
        (Some((name, was)), Some((same, is))) if name == same => (was, is),
        _ => (was, is),
    }
}

/// "1.5.0 → 1.5.1". Long values are cut, but not before they differ.
fn from_to(was: &str, is: &str) -> String {
    let long = [was, is].iter().any(|value| value.chars().count() > VALUE);
    let same = was.chars().zip(is.chars()).take_while(|(was, is)| was == is).count();
    let left_out = if long { same.saturating_sub(ALIKE) } else { 0 };
    let cut = |value: &str| {
        let begins = if left_out > 0 { "…" } else { "" };
        let text = one_line(&format!("{begins}{}", value.chars().skip(left_out).collect::<String>()), VALUE);
        if text.is_empty() { t!(payloads.empty_value).to_owned() } else { text }
    };
    let (was, is) = (cut(was), cut(is));
    let unseen = if was == is && !was.contains(DOTS) { t!(payloads.invisible_characters) } else { "" };
    format!("{was} → {is}{unseen}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    fn text(media_type: &str, before: Option<&str>, text: &str) -> Payload {
        Payload::Text { media_type: media_type.into(), text: text.into(), before: before.map(str::to_owned) }
    }

    fn yaml(before: &str, after: &str) -> Vec<String> {
        telling_changes(&text("application/yaml", Some(before), after), 5)
    }

    #[test]
    fn new_values_come_first_and_labels_last() {
        let deployment = |version: &str, replicas: u32, env: &str| {
            format!(
                "metadata:\n  labels:\n    app.kubernetes.io/version: {version}\nspec:\n  replicas: {replicas}\n  \
                 containers:\n    - image: registry.example:5000/api:{version}\n{env}"
            )
        };
        let region = "      env:\n        - REGION: eu\n";
        assert_eq!(
            yaml(&deployment("1.5.0", 3, ""), &deployment("1.5.1", 5, region)),
            [
                "replicas 3 → 5",
                "image 1.5.0 → 1.5.1",
                "added env",
                "added REGION: eu",
                "app.kubernetes.io/version 1.5.0 → 1.5.1"
            ]
        );
    }

    #[test]
    fn several_images_are_told_apart_and_what_repeats_is_counted() {
        assert_eq!(
            yaml("- image: api:1\n- image: log:1\n", "- image: api:2\n- image: log:3\n"),
            ["image api:1 → api:2", "image log:1 → log:3"]
        );
        assert_eq!(yaml("port: '80'\nhost:  a\n", "port: 80\nhost: a\n"), ["port '80' → 80"]);
        assert_eq!(yaml("a:\n  cpu: 1\nb:\n  cpu: 1\n", "a:\n  cpu: 2\nb:\n  cpu: 2\n"), ["cpu 1 → 2 (2 times)"]);
    }

    #[test]
    fn json_is_told_by_its_values_whatever_their_order() {
        let told = |before: Value, after: Value| {
            telling_changes(&Payload::Json { json: after.into(), before: Some(before.into()) }, 5)
        };
        let before = json!({ "image": "shop:5.11.3", "env": { "CURRENCY": "EUR" }, "jobs": [] });
        let after = json!({ "env": { "CURRENCY": "EUR", "REGION": "eu" }, "image": "shop:5.12.1", "jobs": ["a1"] });
        assert_eq!(told(before, after), ["image 5.11.3 → 5.12.1", "added REGION: eu", "added a1"]);
        assert_eq!(told(json!(null), json!({ "role": "view" })), ["added role: view"]);
    }

    #[test]
    fn secrets_are_dots() {
        let dots = format!("{DOTS} → {DOTS}");
        assert_eq!(yaml("password: hunter2\n", "password: hunter3\n"), [format!("password {dots}")]);
        assert_eq!(yaml("user: a\n", "user: a\napiToken: abc\n"), [format!("added apiToken: {DOTS}")]);
        let secret = |value: &str| format!("kind: Secret\ndata:\n  tls: {value}\n");
        assert_eq!(yaml(&secret("YQ=="), &secret("Yg==")), [format!("tls {dots}")]);
        let patch = "--- a/env\n+++ b/env\n@@ -1 +1 @@\n-DB_PASSWORD=hunter2\n+DB_PASSWORD=hunter3\n";
        assert_eq!(telling_changes(&text("text/x-diff", None, patch), 5), [format!("DB_PASSWORD {dots}")]);
    }

    #[test]
    fn long_values_are_cut_where_they_differ_and_many_changes_are_counted() {
        let same = "x".repeat(200);
        let told = yaml(&format!("a: {same}1\n"), &format!("a: {same}2\n"));
        assert_eq!(told, ["a …xxxxxxxx1 → …xxxxxxxx2"]);
        let many = |value: u32| (0..9).map(|key| format!("key{key}: {value}\n")).collect::<String>();
        let told = yaml(&many(1), &many(2));
        assert_eq!((told.len(), told[4].as_str(), told[5].as_str()), (6, "key4 1 → 2", "and 4 more"));
        assert_eq!(yaml("name: admin\n", "name: ad\u{200b}min\n"), ["name admin → admin (invisible characters)"]);
    }

    #[test]
    fn nothing_is_told_without_the_current_version_or_of_what_is_too_long() {
        assert_eq!(telling_changes(&text("text/x-shellscript", None, "kubectl drain node-7\n"), 5), [""; 0]);
        assert_eq!(yaml("a: 1\n", "a: 1\n"), [""; 0]);
        let long = "a: 1\n".repeat(LINES_MOST + 1);
        assert_eq!(yaml(&long, &format!("{long}b: 2\n")), [""; 0]);
    }
}
