//! `countersign break-glass end [SESSION]`: ends a session. Requires a login, not an API token.

use super::current_member::current_member_id;
use super::human::print_session;
use crate::client::{CliFailure, Client, ConnectionArgs};
use crate::output::{OutputFormat, write_json};
use crate::{Streams, exit, value_or_status};
use governance::ids::BreakGlassSessionId;
use governance::wire::Page;
use governance::wire::break_glass::{RevokeBody, SessionView};
use std::io;

/// The arguments of `break-glass end`.
#[derive(clap::Args)]
#[command(after_help = t!(help.break_glass_revoke_notes))]
pub struct Args {
    #[arg(help = t!(help.break_glass_revoke_session))]
    #[arg(value_name = "SESSION")]
    session: Option<BreakGlassSessionId>,
    #[arg(help = t!(help.break_glass_revoke_reason))]
    #[arg(long, default_value = "", hide_default_value = true, allow_hyphen_values = true, value_name = "TEXT")]
    reason: String,
    #[arg(help = t!(help.output))]
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    output: OutputFormat,
    #[command(flatten)]
    connection: ConnectionArgs,
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let result =
        Client::for_session(&args.connection).and_then(|client| Ok((revoke_session(args, &client)?, client.now())));
    match value_or_status(result, streams)? {
        Err(status) => return Ok(status),
        Ok((session, _)) if args.output == OutputFormat::Json => write_json(streams.out, &session)?,
        Ok((session, now)) => print_session(&session, now, streams.out)?,
    }
    Ok(exit::SUCCESS)
}

fn revoke_session(args: &Args, client: &Client) -> Result<SessionView, CliFailure> {
    let id = args.session.map_or_else(|| find_own_session(client), Ok)?;
    client.post(&format!("/break-glass-sessions/{id}/revocation"), &RevokeBody { reason: args.reason.clone() })
}

/// Finds the current member's active session. A member has at most one, and all active sessions fit on one page.
pub(super) fn find_own_session(client: &Client) -> Result<BreakGlassSessionId, CliFailure> {
    let me = current_member_id(client)?;
    let page: Page<SessionView> = client.get("/break-glass-sessions", &[("status", "active"), ("limit", "200")])?;
    let own = page.items.iter().find(|session| session.holder.id == me).map(|session| session.id);
    own.ok_or_else(|| CliFailure::InvalidInput(t!(break_glass.no_own_session).to_owned()))
}
