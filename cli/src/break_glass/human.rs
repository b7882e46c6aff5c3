//! Prints a break-glass session as text.

use crate::output::{BOLD, DIM, RED, YELLOW, format_duration, sanitize};
use governance::Timestamp;
use governance::support::list::join_with_and;
use governance::wire::break_glass::{Debt, SessionState, SessionView};
use std::io::{self, Write};

pub fn print_session(session: &SessionView, now: Option<Timestamp>, out: &mut dyn Write) -> io::Result<()> {
    let holder = sanitize(&session.holder.name);
    let (style, state) = match session.state {
        _ if session.recorded_later.is_some() => (YELLOW, t!(break_glass.recorded_later)),
        SessionState::Active => (RED, t!(break_glass.active)),
        SessionState::Ended => (DIM, t!(break_glass.ended)),
        SessionState::Revoked => (DIM, t!(break_glass.revoked)),
    };
    let left = now.filter(|_| session.state == SessionState::Active).map(|now| {
        let left = (session.ends_at - now).to_std().unwrap_or_default();
        t!(break_glass.time_left, duration = format_duration(left))
    });
    writeln!(out, "{BOLD}{holder}{BOLD:#} {style}{state}{style:#}{}", left.unwrap_or_default())?;
    writeln!(out, "  {}", sanitize(&session.reason))?;
    let actions: Vec<String> = session.actions.iter().map(ToString::to_string).collect();
    writeln!(
        out,
        "  {}",
        t!(break_glass.covers, actions = join_with_and(&actions), scope = sanitize(&session.scope_description))
    )?;
    if !session.tokens.is_empty() {
        let tokens: Vec<String> = session.tokens.iter().map(|token| sanitize(&token.name)).collect();
        writeln!(out, "  {DIM}{}{DIM:#}", t!(break_glass.tokens, tokens = join_with_and(&tokens)))?;
    }
    let course = match &session.recorded_later {
        Some(stated) => t!(break_glass.stated, from = stated.from, until = stated.until),
        None => t!(break_glass.skipped, count = session.bypassed),
    };
    writeln!(out, "  {DIM}{course}{DIM:#}")?;
    match session.debt {
        Debt::None => {}
        Debt::Owed | Debt::DueSoon => writeln!(out, "  {YELLOW}{}{YELLOW:#}", t!(break_glass.needs_review))?,
        Debt::Overdue => writeln!(out, "  {RED}{}{RED:#}", t!(break_glass.review_overdue))?,
        Debt::Reviewed => writeln!(out, "  {DIM}{}{DIM:#}", t!(break_glass.reviewed))?,
    }
    writeln!(out, "  {}", session.url)
}
