//! Prints a request's progress to stderr: permanent log lines, plus a live status line on a terminal.

mod words;

pub use words::{Change, blocked, changes, ending, not_covered, overdue, reported, standing, superseded};

use crate::output::DIM;
use std::io::Write;

/// Terminal escape codes. Wrapping is disabled while the status line is drawn, so that it stays one line and can be
/// cleared.
const CLEAR: &str = "\r\x1b[2K";
const CUT: &str = "\x1b[?7l";
const WRAP: &str = "\x1b[?7h";
const WHEEL: [&str; 8] = ["⠋", "⠙", "⠹", "⠸", "⠼", "⠴", "⠦", "⠧"];

/// Writes progress messages. Ignores write errors, because a started run must finish and report its result even if no
/// one reads the output.
pub struct Progress<'a> {
    err: &'a mut dyn Write,
    /// Whether the stream supports a live status line.
    live: bool,
    drawn: bool,
    turn: usize,
}

impl<'a> Progress<'a> {
    pub fn new(err: &'a mut dyn Write, live: bool) -> Self {
        Self { err, live, drawn: false, turn: 0 }
    }

    pub fn live(&self) -> bool {
        self.live
    }

    /// Prints a permanent line.
    pub fn say(&mut self, text: &str) {
        self.clear();
        let _ = writeln!(self.err, "{DIM}countersign:{DIM:#} {text}");
    }

    /// Prints a question, and leaves the cursor on the same line for the answer.
    pub fn ask(&mut self, text: &str) {
        self.clear();
        let _ = write!(self.err, "{text} ");
        let _ = self.err.flush();
    }

    /// Ends the line of an unanswered prompt.
    pub fn end_line(&mut self) {
        let _ = writeln!(self.err);
    }

    /// Redraws the live status line, if the stream supports one.
    pub fn draw(&mut self, text: &str) {
        if !self.live {
            return;
        }
        self.turn = (self.turn + 1) % WHEEL.len();
        let wheel = WHEEL[self.turn];
        let _ = write!(self.err, "{CLEAR}{CUT}{wheel} {text}{WRAP}");
        let _ = self.err.flush();
        self.drawn = true;
    }

    pub fn clear(&mut self) {
        if std::mem::take(&mut self.drawn) {
            let _ = write!(self.err, "{CLEAR}");
            let _ = self.err.flush();
        }
    }

    /// Clears the status line and returns the stream, for printing errors.
    pub fn err(&mut self) -> &mut dyn Write {
        self.clear();
        self.err
    }
}

impl Drop for Progress<'_> {
    fn drop(&mut self) {
        self.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn written(live: bool) -> String {
        let mut err = Vec::new();
        let mut progress = Progress::new(&mut err, live);
        progress.draw("waiting");
        progress.say("approved");
        drop(progress);
        String::from_utf8(err).unwrap()
    }

    #[test]
    fn a_line_that_moves_is_gone_before_one_that_stays() {
        let text = written(true);
        let (moved, stayed) = text.split_once("waiting").unwrap();
        assert!(moved.starts_with(CLEAR) && stayed.contains(CLEAR), "{text:?}");
        assert!(stayed.ends_with("approved\n"), "{text:?}");
    }

    #[test]
    fn where_no_line_can_move_there_are_only_lines_that_stay() {
        let text = written(false);
        assert!(!text.contains("waiting") && !text.contains('\r') && text.lines().count() == 1, "{text:?}");
    }
}
