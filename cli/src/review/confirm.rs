//! Asks once more before a review: where the page does, and for a rejection, which can't be undone.

use crate::output::{YELLOW, is_yes, sanitize};
use crate::progress::superseded_notice;
use crate::request::Reading;
use governance::action::Risk;
use governance::request::Verdict;
use std::io::{self, Write};

pub(super) enum Answer {
    NotAsked,
    Yes,
    No,
}

pub(super) fn ask(verdict: Verdict, reading: &Reading, out: &mut dyn Write) -> io::Result<Answer> {
    let number = reading.request.number;
    if verdict == Verdict::Reject {
        writeln!(out)?;
        return read_answer(&t!(requests.confirm_rejection, number), t!(requests.not_rejected), out);
    }
    let reasons = reasons_to_confirm(reading);
    if reasons.is_empty() {
        return Ok(Answer::NotAsked);
    }
    writeln!(out)?;
    for reason in reasons {
        writeln!(out, "{YELLOW}{}{YELLOW:#}", sanitize(&reason))?;
    }
    read_answer(&t!(requests.confirm, number), t!(requests.not_confirmed), out)
}

fn read_answer(question: &str, if_declined: &str, out: &mut dyn Write) -> io::Result<Answer> {
    write!(out, "{question} ")?;
    out.flush()?;
    let mut line = String::new();
    io::stdin().read_line(&mut line)?;
    if is_yes(&line) {
        return Ok(Answer::Yes);
    }
    writeln!(out, "{if_declined}")?;
    Ok(Answer::No)
}

fn reasons_to_confirm(reading: &Reading) -> Vec<String> {
    let request = &reading.request;
    let mut reasons = request.context.reasons_to_confirm();
    reasons.extend(reading.change_request());
    reasons.extend(superseded_notice(request));
    reasons.extend((request.risk == Risk::Critical).then(|| t!(requests.confirm_critical).to_owned()));
    reasons
}
