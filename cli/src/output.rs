//! Output formats, colours and text formatting for all commands.

use anstyle::{AnsiColor, Style};
use clap::ValueEnum;
use serde::Serialize;
use std::io::{self, Write};
use std::time::Duration;

pub const RED: Style = AnsiColor::Red.on_default().bold();
pub const GREEN: Style = AnsiColor::Green.on_default().bold();
pub const YELLOW: Style = AnsiColor::Yellow.on_default().bold();
pub const BOLD: Style = Style::new().bold();
pub const DIM: Style = Style::new().dimmed();

/// The value of `--output`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
pub enum Output {
    #[value(help = t!(help.output_human))]
    #[default]
    Human,
    #[value(help = t!(help.output_json))]
    Json,
}

/// Writes a value as one indented JSON document.
pub fn json(out: &mut dyn Write, value: &impl Serialize) -> io::Result<()> {
    serde_json::to_writer_pretty(&mut *out, value)?;
    writeln!(out)
}

/// Formats a number with thousands separators: "1,000,000".
pub fn thousands(number: u64) -> String {
    let digits = number.to_string();
    let mut text = String::new();
    for (at, digit) in digits.chars().enumerate() {
        if at > 0 && (digits.len() - at).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text
}

/// Formats a duration in its two largest units, and omits the second if it's 0: "45 s", "1 min 5 s", "6 d 23 h".
pub fn span(time: Duration) -> String {
    let seconds = time.as_secs();
    match (seconds / 86_400, seconds / 3600 % 24, seconds / 60 % 60, seconds % 60) {
        (0, 0, 0, seconds) => t!(common.seconds, seconds),
        (0, 0, minutes, 0) => t!(common.minutes, minutes),
        (0, 0, minutes, seconds) => t!(common.minutes_seconds, minutes, seconds),
        (0, hours, 0, _) => t!(common.hours, hours),
        (0, hours, minutes, _) => t!(common.hours_minutes, hours, minutes),
        (days, 0, _, _) => t!(common.days, days),
        (days, hours, _, _) => t!(common.days_hours, days, hours),
    }
}

/// Joins names as "Ana", "Ana and Bo" or "Ana, Bo and Cy".
pub fn listed(names: &[String]) -> String {
    match names {
        [] => String::new(),
        [one] => one.clone(),
        [first @ .., last] => t!(common.list, others = first.join(", "), last),
    }
}

/// Makes untrusted text safe to print on one line. Replaces control characters and bidirectional marks, which a
/// terminal would act on.
pub fn harmless(text: &str) -> String {
    let turns = |c: char| matches!(c, '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    let each = |c: char| match c {
        '\n' | '\t' => ' ',
        c if c.is_control() || turns(c) => char::REPLACEMENT_CHARACTER,
        c => c,
    };
    text.trim().chars().map(each).collect()
}

/// Sanitizes untrusted text line by line. Keeps indentation, and drops leading and trailing empty lines.
pub fn harmless_lines(text: &str) -> Vec<String> {
    let indented = |line: &str| {
        let words = line.trim_start();
        let before = line[..line.len() - words.len()].replace('\t', "    ");
        format!("{}{}", " ".repeat(before.chars().count()), harmless(words))
    };
    let mut lines: Vec<String> = text.lines().map(|line| indented(line.trim_end())).collect();
    while lines.last().is_some_and(String::is_empty) {
        lines.pop();
    }
    lines.into_iter().skip_while(String::is_empty).collect()
}

/// Formats untrusted text as a suffix: one line follows a colon, and several lines are quoted below it. Returns an
/// empty string for blank text.
pub fn behind(text: &str) -> String {
    match harmless_lines(text).as_slice() {
        [] => String::new(),
        [line] => format!(": {}", line.trim_start()),
        lines => lines.iter().fold(":".to_owned(), |told, line| format!("{told}\n{}", set_apart(line))),
    }
}

/// Prefixes an untrusted line with a bar. CI runners act on lines that start with a command such as `::error::`, even
/// if indented.
pub fn set_apart(line: &str) -> String {
    format!("  | {line}").trim_end().to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn thousands_are_set_apart() {
        let texts = [0, 999, 1000, 12_345, 1_000_000].map(thousands);
        assert_eq!(texts, ["0", "999", "1,000", "12,345", "1,000,000"]);
    }

    #[test]
    fn a_time_is_told_in_its_two_largest_units() {
        let texts = [0, 45, 60, 65, 7_205, 7_380, 86_400, 601_200].map(|seconds| span(Duration::from_secs(seconds)));
        assert_eq!(texts, ["0 s", "45 s", "1 min", "1 min 5 s", "2 h", "2 h 3 min", "1 d", "6 d 23 h"]);
    }

    #[test]
    fn names_are_listed_as_people_do() {
        let names = ["Ana", "Bo", "Cy"].map(str::to_owned);
        assert_eq!([0, 1, 2, 3].map(|many| listed(&names[..many])), ["", "Ana", "Ana and Bo", "Ana, Bo and Cy"]);
    }

    #[test]
    fn what_others_wrote_does_not_move_the_cursor() {
        assert_eq!(harmless(" fine\nby\tme \u{1b}[2J\u{202e}x "), "fine by me \u{fffd}[2J\u{fffd}x");
    }

    #[test]
    fn several_lines_keep_their_indentation_and_stand_below() {
        assert_eq!(behind(" \n  timed out\n"), ": timed out");
        assert_eq!(behind("\n \n"), "");
        let report = "\n## Rollout failed\r\n\n- pod\n\t- **crash**\u{1b}[2J\rx\n  - logs \n";
        let below = ":\n  | ## Rollout failed\n  |\n  | - pod\n  |     - **crash**\u{fffd}[2J\u{fffd}x\n  |   - logs";
        assert_eq!(behind(report), below);
    }
}
