//! Output formats, colours and text formatting for all commands.

use anstyle::{AnsiColor, Style};
use clap::ValueEnum;
use governance::support::visible::find_deceptive;
use governance::timing::time::short_duration;
use serde::Serialize;
use std::collections::BTreeSet;
use std::io::{self, Write};
use std::time::Duration;

pub const RED: Style = AnsiColor::Red.on_default().bold();
pub const GREEN: Style = AnsiColor::Green.on_default().bold();
pub const YELLOW: Style = AnsiColor::Yellow.on_default().bold();
pub const BOLD: Style = Style::new().bold();
pub const DIM: Style = Style::new().dimmed();

/// The value of `--output`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
pub enum OutputFormat {
    #[value(help = t!(help.output_human))]
    #[default]
    Human,
    #[value(help = t!(help.output_json))]
    Json,
}

/// Writes a value as one indented JSON document.
pub fn write_json(out: &mut dyn Write, value: &impl Serialize) -> io::Result<()> {
    serde_json::to_writer_pretty(&mut *out, value)?;
    writeln!(out)
}

pub fn format_duration(time: Duration) -> String {
    short_duration(time.as_secs())
}

/// Makes untrusted text safe to print on one line. Replaces control characters and bidirectional marks, which a
/// terminal would act on, and breaks up the commands that CI runners find anywhere in a line.
pub fn sanitize(text: &str) -> String {
    let replace_unsafe = |c: char| match c {
        '\n' | '\t' => ' ',
        c if c.is_control() || is_bidi_mark(c) => char::REPLACEMENT_CHARACTER,
        c => c,
    };
    let line: String = text.trim().chars().map(replace_unsafe).collect();
    line.replace("##[", "## [").replace("##vso[", "## vso[")
}

/// Writes control characters and invisible ones as `<U+001B>`, so that a reader sees them and a terminal ignores them.
/// Keeps line breaks and tabs.
pub fn reveal_controls(text: &str) -> String {
    let text = text.replace("\r\n", "\n");
    let deceptive = BTreeSet::from_iter(find_deceptive(&text));
    let mut shown = String::with_capacity(text.len());
    for (at, c) in text.char_indices() {
        let is_control = c.is_control() && !matches!(c, '\n' | '\t');
        let starts_runner_command = text[at..].starts_with("##[") || text[at..].starts_with("##vso[");
        if is_control || starts_runner_command || is_bidi_mark(c) || deceptive.contains(&at) {
            shown += &format!("<U+{:04X}>", u32::from(c));
        } else {
            shown.push(c);
        }
    }
    shown
}

const fn is_bidi_mark(c: char) -> bool {
    matches!(c, '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// Sanitizes untrusted text line by line. Keeps indentation, and drops leading and trailing empty lines.
pub fn sanitize_lines(text: &str) -> Vec<String> {
    let indented = |line: &str| {
        let content = line.trim_start();
        let indent = line[..line.len() - content.len()].replace('\t', "    ");
        format!("{}{}", " ".repeat(indent.chars().count()), sanitize(content))
    };
    let mut lines: Vec<String> = text.lines().map(|line| indented(line.trim_end())).collect();
    while lines.last().is_some_and(String::is_empty) {
        lines.pop();
    }
    lines.into_iter().skip_while(String::is_empty).collect()
}

/// Formats untrusted text as a suffix: one line follows a colon, and several lines are quoted below it. Returns an
/// empty string for blank text.
pub fn format_detail(text: &str) -> String {
    match sanitize_lines(text).as_slice() {
        [] => String::new(),
        [line] => format!(": {}", line.trim_start()),
        lines => lines.iter().fold(":".to_owned(), |suffix, line| format!("{suffix}\n{}", quote_line(line))),
    }
}

/// Prefixes an untrusted line with a bar. CI runners act on lines that start with a command such as `::error::`, even
/// if indented.
pub fn quote_line(line: &str) -> String {
    format!("  | {line}").trim_end().to_owned()
}

/// Reads the answer to a question that ends with "[y/N]".
pub fn is_yes(answer: &str) -> bool {
    matches!(answer.trim().to_lowercase().as_str(), "y" | "yes")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn duration_is_formatted_in_its_two_largest_units() {
        let texts =
            [0, 45, 60, 65, 7_205, 7_380, 86_400, 601_200].map(|seconds| format_duration(Duration::from_secs(seconds)));
        assert_eq!(texts, ["0 s", "45 s", "1 min", "1 min 5 s", "2 h", "2 h 3 min", "1 d", "6 d 23 h"]);
    }

    #[test]
    fn sanitize_replaces_control_and_bidi_characters() {
        assert_eq!(sanitize(" fine\nby\tme \u{1b}[2J\u{202e}x "), "fine by me \u{fffd}[2J\u{fffd}x");
    }

    #[test]
    fn commands_of_runners_are_broken_up_anywhere_in_a_line() {
        let text = "see ##[error]x ###vso[task.complete]";
        assert_eq!(sanitize(text), "see ## [error]x ### vso[task.complete]");
        assert_eq!(reveal_controls(text), "see <U+0023>#[error]x #<U+0023>#vso[task.complete]");
    }

    #[test]
    fn controls_are_revealed_and_the_layout_stays() {
        let shown = reveal_controls("ok\r\n\trm\rls \u{1b}[2J\u{9b}a\u{200b}b\u{202e} é");
        assert_eq!(shown, "ok\n\trm<U+000D>ls <U+001B>[2J<U+009B>a<U+200B>b<U+202E> é");
    }

    #[test]
    fn multi_line_detail_is_quoted_and_keeps_its_indentation() {
        assert_eq!(format_detail(" \n  timed out\n"), ": timed out");
        assert_eq!(format_detail("\n \n"), "");
        let report = "\n## Rollout failed\r\n\n- pod\n\t- **crash**\u{1b}[2J\rx\n  - logs \n";
        let below = ":\n  | ## Rollout failed\n  |\n  | - pod\n  |     - **crash**\u{fffd}[2J\u{fffd}x\n  |   - logs";
        assert_eq!(format_detail(report), below);
    }
}
