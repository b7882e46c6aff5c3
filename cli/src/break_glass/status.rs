//! `countersign break-glass list [SESSION]`: shows one session, all active sessions, or the sessions that need a
//! review.

use super::human::print_session;
use crate::client::{CliFailure, Client, ServerArgs};
use crate::output::{OutputFormat, write_json};
use crate::{Streams, exit, value_or_status};
use governance::ids::BreakGlassSessionId;
use governance::wire::break_glass::SessionView;
use std::io;

/// The arguments of `break-glass list`.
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
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    output: OutputFormat,
    #[command(flatten)]
    server: ServerArgs,
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let result = Client::new(&args.server).and_then(|client| Ok((fetch_sessions(args, &client)?, client.now())));
    let (sessions, now) = match value_or_status(result, streams)? {
        Ok(seen) => seen,
        Err(status) => return Ok(status),
    };
    match (args.output, args.session, sessions.as_slice()) {
        (OutputFormat::Json, Some(_), [session]) => write_json(streams.out, session)?,
        (OutputFormat::Json, _, sessions) => write_json(streams.out, &sessions)?,
        (OutputFormat::Human, _, []) => writeln!(streams.out, "{}", empty_message(args))?,
        (OutputFormat::Human, _, sessions) => {
            sessions.iter().try_for_each(|session| print_session(session, now, streams.out))?
        }
    }
    Ok(exit::SUCCESS)
}

fn empty_message(args: &Args) -> &'static str {
    if args.owing { t!(break_glass.none_to_review) } else { t!(break_glass.none_active) }
}

fn fetch_sessions(args: &Args, client: &Client) -> Result<Vec<SessionView>, CliFailure> {
    if let Some(id) = args.session {
        return Ok(vec![client.get(&format!("/break-glass-sessions/{id}"), &[])?]);
    }
    let status = if args.owing { "owing" } else { "active" };
    client.list("/break-glass-sessions", &[("status", status)])
}
