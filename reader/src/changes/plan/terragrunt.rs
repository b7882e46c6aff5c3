//! Reads Terragrunt's output, in which the plans of several units are mixed, and each line has a prefix:
//! `09:00:00.000 STDOUT [db] terraform: `.

use std::collections::BTreeMap;

use super::super::model::PayloadChanges;
use super::attributes::Line;
use super::text::read_lines;

const MAX_UNITS: usize = 2_000;

/// Splits a line into its level and the rest.
fn split_level(line: &str) -> Option<(&str, &str)> {
    let (time, rest) = line.trim_start_matches('\u{feff}').split_at_checked("09:00:00.000".len())?;
    let is_time = time
        .bytes()
        .zip("00:00:00.000".bytes())
        .all(|(byte, like)| byte == like || like == b'0' && byte.is_ascii_digit());
    let rest = rest.strip_prefix(' ').filter(|_| is_time)?;
    Some(rest.split_once(' ').unwrap_or((rest, "")))
}

/// Returns the unit, which can be empty, and the output of Terraform or OpenTofu.
pub(super) fn split_output(line: &str) -> Option<(&str, &str)> {
    let rest = split_level(line)?.1.trim_start();
    let (unit, rest) = rest.strip_prefix('[').and_then(|rest| rest.split_once("] ")).unwrap_or(("", rest));
    let (program, output) = rest.split_once(':')?;
    let is_tool = ["terraform", "tofu"].iter().any(|name| program.trim_end_matches(".exe").ends_with(name));
    (is_tool && !program.contains(' ')).then(|| (unit, output.strip_prefix(' ').unwrap_or(output)))
}

pub(super) fn read(text: &str, changes: &mut PayloadChanges) {
    let (mut units, mut expected, mut is_in_summary) = (BTreeMap::<&str, Vec<Line<'_>>>::new(), 0, false);
    for line in Line::split(text) {
        let (level, content) = (split_level(line.text).map(|(level, _)| level), line.text.trim_start());
        is_in_summary |= level.is_none() && content.contains("Run Summary");
        let is_known = match split_output(line.text) {
            Some((unit, output)) if units.len() < MAX_UNITS => {
                units.entry(unit).or_default().push(line.part(output));
                true
            }
            Some(_) => false,
            None if level.is_some() => matches!(level, Some("INFO" | "WARN" | "DEBUG" | "TRACE")),
            None if is_in_summary => {
                let count = content.strip_prefix("Succeeded").map(|rest| rest.trim_matches([' ', ':', '(', ')']));
                expected = count.and_then(|count| count.parse().ok()).unwrap_or(expected);
                !content.starts_with("Failed") && !content.starts_with("Early Exits")
            }
            // Terragrunt first lists its units.
            None => {
                let starts = ["Group ", "- Module ", "- Unit ", "├", "╰", "│", "└"];
                matches!(content, "" | ".") || starts.iter().any(|start| content.starts_with(start))
            }
        };
        if !is_known {
            let note = if is_in_summary {
                t!(reader.units_missing).to_owned()
            } else {
                t!(reader.not_in_plan, line = line.number)
            };
            changes.add_note(note);
        }
    }
    if units.len() < expected {
        changes.add_note(t!(reader.units_missing).to_owned());
    }
    for (unit, lines) in units {
        read_lines(lines.into_iter(), unit, text, changes);
    }
}
