//! `countersign break-glass status [SESSION]`: shows one session, all active sessions, or the sessions that need a
//! review.

use super::human::print_session;
use crate::client::{Client, Failure, Server};
use crate::output::{Output, json};
use crate::{Streams, exit, value_or_status};
use governance::ids::BreakGlassSessionId;
use governance::wire::break_glass::SessionView;
use std::io;

/// The arguments of `break-glass status`.
#[derive(clap::Args)]
#[command(after_help = t!(help.break_glass_status_notes))]
pub struct Args {
    #[arg(help = t!(help.break_glass_status_session))]
    #[arg(value_name = "SESSION")]
    session: Option<BreakGlassSessionId>,
    // Lists the sessions that still need a review, instead of the active ones.
    #[arg(help = t!(help.break_glass_status_owing))]
    #[arg(long, conflicts_with = "session")]
    owing: bool,
    #[arg(help = t!(help.output))]
    #[arg(long, value_enum, default_value_t, value_name = "FORMAT")]
    output: Output,
    #[command(flatten)]
    server: Server,
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let got = Client::new(&args.server).and_then(|client| Ok((seen(args, &client)?, client.now())));
    let (sessions, now) = match value_or_status(got, streams)? {
        Ok(seen) => seen,
        Err(status) => return Ok(status),
    };
    match (args.output, args.session, sessions.as_slice()) {
        (Output::Json, Some(_), [session]) => json(streams.out, session)?,
        (Output::Json, _, sessions) => json(streams.out, &sessions)?,
        (Output::Human, _, []) => writeln!(streams.out, "{}", none(args))?,
        (Output::Human, _, sessions) => {
            sessions.iter().try_for_each(|session| print_session(session, now, streams.out))?
        }
    }
    Ok(exit::DONE)
}

fn none(args: &Args) -> &'static str {
    if args.owing { t!(break_glass.none_to_review) } else { t!(break_glass.none_active) }
}

fn seen(args: &Args, client: &Client) -> Result<Vec<SessionView>, Failure> {
    if let Some(id) = args.session {
        return Ok(vec![client.get(&format!("/break-glass-sessions/{id}"), &[])?]);
    }
    let status = if args.owing { "owing" } else { "active" };
    client.list("/break-glass-sessions", &[("status", status)])
}
