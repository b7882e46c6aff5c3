//! Shows a request before its approval, and asks once more where its page does.

use crate::Streams;
use crate::client::Client;
use crate::output::{YELLOW, sanitize};
use crate::progress::superseded_notice;
use crate::request::Reading;
use governance::action::Risk;
use std::io::{self, IsTerminal};

pub(super) enum Answer {
    NotAsked,
    Yes,
    No,
}

pub(super) fn show_and_ask(
    reading: &Reading,
    can_ask: bool,
    client: &Client,
    streams: &mut Streams,
) -> io::Result<Answer> {
    reading.print(client, streams.out)?;
    let reasons = reasons_to_confirm(reading);
    if reasons.is_empty() || !can_ask || !io::stdin().is_terminal() {
        return Ok(Answer::NotAsked);
    }
    writeln!(streams.out)?;
    reasons.iter().try_for_each(|reason| writeln!(streams.out, "{YELLOW}{}{YELLOW:#}", sanitize(reason)))?;
    write!(streams.out, "{} ", t!(requests.confirm, number = reading.request.number))?;
    streams.out.flush()?;
    let mut line = String::new();
    io::stdin().read_line(&mut line)?;
    Ok(if matches!(line.trim().to_lowercase().as_str(), "y" | "yes") { Answer::Yes } else { Answer::No })
}

fn reasons_to_confirm(reading: &Reading) -> Vec<String> {
    let request = &reading.request;
    let mut reasons = request.context.warnings.clone();
    reasons.extend(request.context.earlier_rejection.as_ref().map(|rejection| rejection.describe()));
    reasons.extend(reading.change_request());
    reasons.extend(superseded_notice(request));
    reasons.extend((request.risk == Risk::Critical).then(|| t!(requests.confirm_critical).to_owned()));
    reasons
}
