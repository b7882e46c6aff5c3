//! Asks before a review, so that a mistyped number doesn't decide someone else's request.

use crate::output::{YELLOW, is_yes, sanitize};
use crate::progress::superseded_notice;
use crate::request::Reading;
use governance::request::Verdict;
use std::io::{self, Write};

/// Returns whether the answer is yes.
pub(super) fn ask(verdict: Verdict, reading: &Reading, out: &mut dyn Write) -> io::Result<bool> {
    let number = reading.request.number;
    writeln!(out)?;
    if verdict == Verdict::Reject {
        return read_answer(&t!(requests.confirm_rejection, number), t!(requests.not_rejected), out);
    }
    for reason in reasons_to_confirm(reading) {
        writeln!(out, "{YELLOW}{}{YELLOW:#}", sanitize(&reason))?;
    }
    read_answer(&t!(requests.confirm, number), t!(requests.not_confirmed), out)
}

fn read_answer(question: &str, if_declined: &str, out: &mut dyn Write) -> io::Result<bool> {
    write!(out, "{question} ")?;
    out.flush()?;
    let mut line = String::new();
    io::stdin().read_line(&mut line)?;
    if is_yes(&line) {
        return Ok(true);
    }
    writeln!(out, "{if_declined}")?;
    Ok(false)
}

pub(super) fn reasons_to_confirm(reading: &Reading) -> Vec<String> {
    let request = &reading.request;
    request.reasons_to_confirm().into_iter().chain(superseded_notice(request)).collect()
}
