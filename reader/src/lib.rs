//! Reads payloads: their line diffs, changes, dangers and secrets. The crate is pure. The rules see only what it found,
//! so they and the browser need none of its parsers.
//!
//! | item | purpose |
//! |---|---|
//! | [`Language`] | the syntax of a text |
//! | [`pretty_print_json`] | formats JSON with one value per line |
//! | [`compare()`], [`patch`] | diffs two texts side by side, or parses an existing diff |
//! | [`changed_ranges`] | finds the changed words within a line |
//! | [`read_changes`] | reads a payload by its structure, as a list of changes |
//! | [`Reading`] | keeps those changes with the secrets, for a comparison and a page |
//! | [`compare_with_base`] | compares a release with the last deployment |
//! | [`redacted_text`], [`redacted_diff`] | a payload as plain text without its secrets, for a terminal |
//! | [`find_secrets`] | finds secrets, which stay masked until someone reveals them |

#[macro_use(t)]
extern crate words;

words::track!();

mod changes;
mod compare;
mod comparison;
mod language;
mod lines;
mod pairs;
pub mod patch;
mod pretty_json;
mod redacted;
mod word_diff;

pub use changes::{
    ChangeAction, FieldChange, FieldValue, HELM_COMMENT, LineKind, ObjectChange, PageSummary, PayloadChanges,
    PayloadLine, PlanSign, Reading, SECRET_MASK, SYNC_COMMENT, Section, can_hold_data, command_for_chat, find_secrets,
    find_secrets_as, has_secrets, hide_command_secrets, is_empty_payload, is_empty_plan, is_secret_name, read_changes,
    secrets_in_line, without_version,
};
pub use compare::{DiffLine, Row, Rows, TextComparison, compare};
pub use comparison::{Deployed, compare_with_base};
pub use language::Language;
pub use pretty_json::{normalize_json_pair, pretty_print_json};
pub use redacted::{redacted_diff, redacted_text};
pub use word_diff::changed_ranges;
