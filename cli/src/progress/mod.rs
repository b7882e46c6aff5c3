//! Prints a request's progress to stderr: permanent log lines, plus a live status line on a terminal.

mod describe;

pub use describe::{
    ProgressChange, blocked_reason, change_lines, changes_between, describe_execution, describe_outcome,
    describe_state, describe_timeout, start_notice, status_summary, superseded_notice, token_not_covered_notice,
    whole_payload_note,
};

use crate::output::DIM;
use std::io::Write;

/// Terminal escape codes. Wrapping is disabled while the status line is drawn, so that it stays one line and can be
/// cleared.
const CLEAR_LINE: &str = "\r\x1b[2K";
const DISABLE_WRAP: &str = "\x1b[?7l";
const ENABLE_WRAP: &str = "\x1b[?7h";
const SPINNER_FRAMES: [&str; 8] = ["⠋", "⠙", "⠹", "⠸", "⠼", "⠴", "⠦", "⠧"];

/// Writes progress messages. Ignores write errors, because a started run must finish and report its result even if no
/// one reads the output.
pub struct ProgressWriter<'a> {
    err: &'a mut dyn Write,
    /// Whether the stream supports a live status line.
    is_live: bool,
    is_status_visible: bool,
    spinner_frame: usize,
}

impl<'a> ProgressWriter<'a> {
    pub fn new(err: &'a mut dyn Write, is_live: bool) -> Self {
        Self { err, is_live, is_status_visible: false, spinner_frame: 0 }
    }

    pub fn is_live(&self) -> bool {
        self.is_live
    }

    /// Prints a line that stays on the screen, unlike the status line.
    pub fn log(&mut self, text: &str) {
        self.clear_status();
        let _ = writeln!(self.err, "{DIM}countersign:{DIM:#} {text}");
    }

    /// Prints a question, and leaves the cursor on the same line for the answer.
    pub fn prompt(&mut self, text: &str) {
        self.clear_status();
        let _ = write!(self.err, "{text} ");
        let _ = self.err.flush();
    }

    /// Ends the line of an unanswered prompt.
    pub fn end_line(&mut self) {
        let _ = writeln!(self.err);
    }

    /// Redraws the live status line, if the stream supports one.
    pub fn draw_status(&mut self, text: &str) {
        if !self.is_live {
            return;
        }
        self.spinner_frame = (self.spinner_frame + 1) % SPINNER_FRAMES.len();
        let spinner = SPINNER_FRAMES[self.spinner_frame];
        let _ = write!(self.err, "{CLEAR_LINE}{DISABLE_WRAP}{spinner} {text}{ENABLE_WRAP}");
        let _ = self.err.flush();
        self.is_status_visible = true;
    }

    pub fn clear_status(&mut self) {
        if std::mem::take(&mut self.is_status_visible) {
            let _ = write!(self.err, "{CLEAR_LINE}");
            let _ = self.err.flush();
        }
    }

    /// Clears the status line and returns the stream, for printing errors.
    pub fn err(&mut self) -> &mut dyn Write {
        self.clear_status();
        self.err
    }
}

impl Drop for ProgressWriter<'_> {
    fn drop(&mut self) {
        self.clear_status();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn render_output(is_live: bool) -> String {
        let mut err = Vec::new();
        let mut progress = ProgressWriter::new(&mut err, is_live);
        progress.draw_status("waiting");
        progress.log("approved");
        drop(progress);
        String::from_utf8(err).unwrap()
    }

    #[test]
    fn status_line_is_cleared_before_a_log_line() {
        let text = render_output(true);
        let (before, after) = text.split_once("waiting").unwrap();
        assert!(before.starts_with(CLEAR_LINE) && after.contains(CLEAR_LINE), "{text:?}");
        assert!(after.ends_with("approved\n"), "{text:?}");
    }

    #[test]
    fn only_log_lines_are_printed_without_a_terminal() {
        let text = render_output(false);
        assert!(!text.contains("waiting") && !text.contains('\r') && text.lines().count() == 1, "{text:?}");
    }
}
