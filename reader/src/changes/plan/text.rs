//! Reads a plan as `terraform plan` and `terraform show` print it. No library parses this format.

use super::super::model::{ChangeAction, ObjectChange, PayloadChanges, PlanSign, short_name};
use super::super::secrets;
use super::attributes::{Attributes, Line, read_attributes, split_sign};
use super::{add_output, add_resource, add_successor, terragrunt};
use governance::payloads::change_summary::{ChangeCounts, PayloadFormat};
use governance::payloads::danger::{Danger, Dangers};
use governance::payloads::payload::quoted_string_end;

/// Parts of the first lines of paragraphs that the tools print around a plan.
const MESSAGES: &[&str] = &[
    "used the selected providers",
    "An execution plan has been",
    "Resource actions are indicated",
    "Note: ",
    "has compared your real infrastructure",
    "detected the following changes made outside",
    "Unless you have made equivalent",
    "You can apply this plan",
    "To perform exactly these actions",
    "Do you want to perform",
    "has checked that the real remote objects",
    "This is a refresh-only plan",
    "Either you have not created",
    "Your configuration already matches",
    "Initializing ",
    "has been successfully initialized",
    "has created a lock file",
    "You may now begin working with",
    "If you ever set or change modules",
    "Refreshing Terraform state in-memory",
    "Running plan in ",
    "To view this run in a browser",
    "The remote workspace is configured to work",
    "will upload the contents of the following directory",
];
/// Parts of single lines that the tools print around a plan.
const PROGRESS: &[&str] = &[
    ": Refreshing state...",
    ": Refreshing...",
    ": Refresh complete after",
    ": Drift detected (",
    ": Preparing import...",
    ": Reading...",
    ": Still reading...",
    ": Read complete after",
    ": Opening...",
    ": Opening complete after",
    ": Closing...",
    ": Closing complete after",
    "No changes. ",
    "Saved the plan to",
    "Acquiring state lock",
    "Releasing state lock",
    "will perform the following actions:",
    "terraform apply \"",
    "tofu apply \"",
    "Success! The configuration is valid",
    "Preparing the remote plan...",
    "Waiting for the plan to start...",
    " run(s) to finish before being queued...",
    "Configuring remote state backend...",
];
/// The starts of the lines in which HCP Terraform names its version.
const VERSION_LINES: &[&str] = &["Terraform v", "OpenTofu v", "on linux_"];
/// A rule and the frame of a warning, also as Windows garbles them.
const RULES: &[&str] = &["─", "-", "╷", "╵", "ΓöÇ", "Γò╖", "Γò╡", "â”€", "â•·", "â•µ", "ÔöÇ", "ÔòÀ", "ÔòÁ"];
const FRAMES: &[&str] = &["│", "Γöé", "â”‚", "Ôöé"];
const REFRESH_ONLY: &str = "This is a refresh-only plan";

/// Whether the text has a line that only a plan has.
pub fn is_text_plan(text: &str) -> bool {
    text.lines().any(|line| {
        let line = terragrunt::split_output(line).map_or(line, |(_, output)| output);
        parse_totals(line).is_some()
            || line.starts_with(REFRESH_ONLY)
            || announces_failure(line)
            || line.starts_with("No changes. ")
            || line.trim_end() == "Changes to Outputs:"
            || line.starts_with(['T', 'O']) && line.trim_end().ends_with(" will perform the following actions:")
    })
}

fn announces_failure(line: &str) -> bool {
    line.starts_with("Planning failed. ") || line.trim_end().ends_with("but then encountered a problem:")
}

/// Whether the line says that planning failed, or starts an error with or without a frame.
fn is_failure(line: &str) -> bool {
    let unframed = FRAMES.iter().find_map(|frame| line.strip_prefix(frame)?.strip_prefix(' ')).unwrap_or(line);
    announces_failure(line) || unframed.starts_with("Error: ")
}

/// Parses a line such as "Plan: 1 to add, 0 to change, 2 to destroy."
fn parse_totals(line: &str) -> Option<ChangeCounts> {
    let mut totals = ChangeCounts::default();
    let line = line.split_once(" Actions: ").map_or(line, |(totals, _)| totals);
    for part in line.strip_prefix("Plan: ")?.trim_end().trim_end_matches('.').split(", ") {
        let (count, action) = part.split_once(" to ")?;
        let total = match action {
            "import" => &mut totals.import,
            "add" => &mut totals.add,
            "change" => &mut totals.change,
            "destroy" => &mut totals.destroy,
            "forget" => &mut totals.forget,
            _ => return None,
        };
        *total = count.parse::<u32>().ok()? as usize;
    }
    Some(totals)
}

/// The comments above a resource.
struct Heading<'a> {
    line: usize,
    address: &'a str,
    /// The words after the address, such as "will be created".
    verb: &'a str,
    moved_from: Option<&'a str>,
    is_imported: bool,
}

/// How far the text of a message reaches.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Message {
    None,
    /// To the next blank line.
    Paragraph,
    /// To the next line that is known. Without colours, a warning has no frame.
    Warning,
}

pub fn read_text(text: &str, changes: &mut PayloadChanges) {
    changes.format = PayloadFormat::Plan;
    if text.lines().any(|line| terragrunt::split_output(line).is_some()) {
        return terragrunt::read(text, changes);
    }
    read_lines(Line::split(text), "", text, changes);
    let first_heading = changes.signs.iter().find(|(_, sign)| **sign == PlanSign::Heading).map(|(line, _)| *line);
    // Warnings and text that wasn't understood stay in view.
    let has_warning = |end: &usize| text.lines().take(*end).any(|line| line.contains("Warning: "));
    changes
        .preamble
        .extend(first_heading.filter(|end| changes.notes.is_empty() && !has_warning(end)).map(|line| 1..line));
}

/// Reads lines of `text` as one plan, or as several in a row. `unit` is their name in Terragrunt, or empty.
pub(super) fn read_lines<'a>(
    lines: impl Iterator<Item = Line<'a>>,
    unit: &str,
    text: &str,
    changes: &mut PayloadChanges,
) {
    let (mut lines, earlier) = (lines.peekable(), std::mem::take(&mut changes.counts));
    let (mut heading, mut message) = (None::<Heading<'_>>, Message::None);
    let (mut totals, mut has_end, mut first_unknown) = (ChangeCounts::default(), false, None);
    let mut has_failed = false;
    let mut successors = 0;
    while let Some(line) = lines.next() {
        has_failed |= is_failure(line.text);
        let (sign, rest) = split_sign(line.text.trim_start());
        let block_type =
            rest.strip_prefix("resource \"").or(rest.strip_prefix("data \"")).or(rest.strip_prefix("ephemeral \""));
        if let Some(comment) = line.text.strip_prefix("  # ").or(line.text.strip_prefix(" # ")) {
            read_comment(comment, line.number, &mut heading);
            message = Message::None;
        } else if let Some(heading) = heading.take_if(|_| block_type.is_some()) {
            let resource_type = block_type.and_then(|rest| rest.split('"').next()).unwrap_or_default();
            changes.signs.insert(heading.line, PlanSign::Heading);
            changes.signs.extend(line.plan_sign());
            let attributes = read_attributes(&mut lines, rest.ends_with('{').then_some(line.number), changes);
            successors += usize::from(sign == "+/.");
            read_resource(&heading, unit, sign, resource_type, attributes, text, changes);
        } else if line.text == "Changes to Outputs:" {
            let Attributes { old, new, .. } = read_attributes(&mut lines, None, changes).with_secrets(text, changes);
            let mut outputs: Vec<_> =
                new.entries().iter().chain(old.entries()).map(|(name, node)| (name, node.line)).collect();
            outputs.sort_unstable();
            outputs.dedup_by_key(|(name, _)| *name);
            for (name, line) in outputs {
                add_output(name, line, changes);
            }
            has_end |= changes.counts == ChangeCounts::default();
        } else if let Some(counts) = parse_totals(line.text) {
            totals = combine(totals, counts, usize::saturating_add);
            changes.signs.insert(line.number, PlanSign::Heading);
            has_end = true;
            if line.text.contains(" Actions: ") {
                changes.add_note(t!(reader.plan_invokes_actions).to_owned());
            }
        } else {
            has_end = line.text.starts_with("No changes. ")
                || line.text.starts_with(REFRESH_ONLY)
                || has_end && !line.text.ends_with("the following actions:");
            if !skip_message(line.text, &mut message) {
                changes.signs.extend(line.plan_sign());
                first_unknown.get_or_insert(line.number);
            }
        }
    }
    let first_unknown = first_unknown.or(heading.map(|heading| heading.line));
    if let (Some(line), false) = (first_unknown, has_failed) {
        changes.add_note(t!(reader.not_in_plan, line));
    }
    // Terraform's totals can leave out the replacements that forget the old object.
    if totals.add.saturating_add(successors) == changes.counts.add {
        totals.add = changes.counts.add;
    }
    check_totals(totals, has_end, changes);
    if has_failed {
        changes.add_first_note(t!(reader.plan_failed));
    }
    let moves = earlier.moves + changes.counts.moves;
    changes.counts = ChangeCounts { moves, ..combine(earlier, changes.counts, usize::saturating_add) };
}

fn read_comment<'a>(comment: &'a str, line: usize, heading: &mut Option<Heading<'a>>) {
    match heading {
        Some(heading) if comment.starts_with('(') || comment.starts_with("Warning:") => {
            heading.is_imported |= comment.starts_with("(imported from ") || comment == "(will be imported first)";
            let moved_from = comment.strip_prefix("(moved from ").and_then(|rest| rest.strip_suffix(')'));
            heading.moved_from = heading.moved_from.or(moved_from);
        }
        _ => {
            // An address has spaces only in its quoted keys.
            let mut end = 0;
            while let Some(byte) = comment.as_bytes().get(end).filter(|byte| **byte != b' ') {
                end = if *byte == b'"' { quoted_string_end(comment, end) } else { end + 1 };
            }
            let (address, verb) = (&comment[..end], comment[end..].trim_start());
            *heading = Some(match verb.strip_prefix("has moved to ") {
                Some(new) => Heading { line, address: new, verb, moved_from: Some(address), is_imported: false },
                None => Heading { line, address, verb, moved_from: None, is_imported: verb == "will be imported" },
            });
        }
    }
}

fn read_resource(
    heading: &Heading<'_>,
    unit: &str,
    sign: &str,
    resource_type: &str,
    attributes: Attributes<'_>,
    text: &str,
    changes: &mut PayloadChanges,
) {
    let Attributes { old, new, forced_by } = attributes.with_secrets(text, changes);
    let action = match sign {
        // These were changed outside of Terraform, and aren't part of the plan.
        _ if matches!(heading.verb, "has changed" | "has been changed" | "has been deleted") => return,
        "<=" => return,
        "+" => ChangeAction::Create,
        "~" => ChangeAction::Update,
        "-" => ChangeAction::Destroy,
        "-/+" | "+/-" => ChangeAction::Replace,
        "." | "./+" | "+/." => ChangeAction::Forget,
        "" if heading.is_imported => ChangeAction::Import,
        "" if heading.moved_from.is_some() => ChangeAction::Move,
        _ => return changes.add_note(t!(reader.unreadable, line = heading.line, reason = t!(reader.unknown_action))),
    };
    let name = if unit.is_empty() { heading.address.to_owned() } else { format!("[{unit}] {}", heading.address) };
    let object = ObjectChange::new(&name, action, changes.line(heading.line));
    let (moved_from, is_imported) = (heading.moved_from.map(short_name), heading.is_imported);
    add_resource(
        ObjectChange { forced_by, moved_from, is_imported, ..object },
        resource_type,
        Some(&old),
        Some(&new),
        changes,
    );
    if matches!(sign, "./+" | "+/.") {
        add_successor(&name, heading.line, resource_type, Some(&new), changes);
    }
}

impl Attributes<'_> {
    /// Marks the secrets, and adds their ranges to `changes`.
    fn with_secrets(mut self, text: &str, changes: &mut PayloadChanges) -> Self {
        for tree in [&mut self.old, &mut self.new] {
            secrets::mark(tree, "");
            secrets::collect(tree, text, &mut changes.secrets);
        }
        self
    }
}

/// Returns whether the line is part of a message that the tools print around a plan.
fn skip_message(line: &str, message: &mut Message) -> bool {
    let line = line.trim_start_matches('\u{feff}');
    let is_rule = RULES.iter().any(|rule| line.trim_start_matches(rule).is_empty());
    let framed = FRAMES.iter().find_map(|frame| line.strip_prefix(frame));
    let is_version = VERSION_LINES.iter().any(|start| line.starts_with(start)) && line.split(' ').count() == 2;
    // The manual's recipe appends the checksum of the binary plan.
    let is_checksum = line
        .split_once("  ")
        .is_some_and(|(hash, _)| hash.len() == 64 && hash.bytes().all(|byte| byte.is_ascii_hexdigit()));
    if framed.unwrap_or(line).trim_start().starts_with("Error: ") {
        return false;
    }
    *message = match *message {
        _ if line.starts_with("Warning: ") => Message::Warning,
        _ if MESSAGES.iter().any(|part| line.contains(part)) => Message::Paragraph,
        Message::Paragraph if line.is_empty() => Message::None,
        Message::Warning if is_rule && !line.is_empty() => Message::None,
        message => message,
    };
    *message != Message::None
        || is_rule
        || is_checksum
        || framed.is_some()
        || is_version
        || PROGRESS.iter().any(|part| line.contains(part))
}

fn combine(one: ChangeCounts, other: ChangeCounts, operation: fn(usize, usize) -> usize) -> ChangeCounts {
    ChangeCounts {
        destroy: operation(one.destroy, other.destroy),
        add: operation(one.add, other.add),
        change: operation(one.change, other.change),
        import: operation(one.import, other.import),
        forget: operation(one.forget, other.forget),
        ..one
    }
}

/// Compares the resources that were read with the plan's own totals. If they differ, the higher numbers count.
fn check_totals(totals: ChangeCounts, has_end: bool, changes: &mut PayloadChanges) {
    let counts = changes.counts;
    // Terraform doesn't count what it forgets.
    let forget = if totals.forget == 0 { counts.forget } else { totals.forget };
    if !has_end {
        changes.add_first_note(t!(reader.plan_without_totals));
    } else if (ChangeCounts { moves: counts.moves, forget, ..totals }) != counts {
        changes.add_first_note(t!(reader.plan_totals_differ));
        changes.counts = combine(counts, totals, usize::max);
        changes.dangers |= Dangers::when(totals.destroy > 0, Danger::Destroy);
    }
}
