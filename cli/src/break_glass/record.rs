//! `countersign break-glass record`: records what ran during an outage. Requires a login, not an API token.

use super::human::print_session;
use super::targets::TargetArgs;
use crate::client::{CliFailure, Client, ConnectionArgs};
use crate::output::{OutputFormat, write_json};
use crate::request_args::{ActionParser, random_idempotency_key};
use crate::{Streams, exit, value_or_status};
use governance::Action;
use governance::wire::break_glass::{RecordBody, SessionView};
use std::io;

/// The arguments of `break-glass record`.
#[derive(clap::Args)]
#[command(after_help = t!(help.break_glass_record_notes))]
#[command(mut_args(TargetArgs::require_one))]
pub struct Args {
    #[arg(help = t!(help.break_glass_record_reason))]
    #[arg(long, allow_hyphen_values = true, value_name = "TEXT")]
    reason: String,
    #[arg(help = t!(help.break_glass_record_action))]
    #[arg(long = "action", required = true, value_name = "ACTION")]
    #[arg(value_parser = ActionParser, hide_possible_values = true)]
    actions: Vec<Action>,
    #[command(flatten)]
    targets: TargetArgs,
    #[arg(help = t!(help.break_glass_record_from))]
    #[arg(long, value_name = "TIME")]
    from: String,
    #[arg(help = t!(help.break_glass_record_until))]
    #[arg(long, value_name = "TIME")]
    until: String,
    #[arg(help = t!(help.output))]
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    output: OutputFormat,
    #[command(flatten)]
    connection: ConnectionArgs,
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    match value_or_status(record(args), streams)? {
        Err(status) => return Ok(status),
        Ok(session) if args.output == OutputFormat::Json => write_json(streams.out, &session)?,
        Ok(session) => print_session(&session, None, streams.out)?,
    }
    Ok(exit::SUCCESS)
}

fn record(args: &Args) -> Result<SessionView, CliFailure> {
    let actions = args.actions.iter().map(|action| action.key().to_owned()).collect();
    let body = RecordBody {
        reason: args.reason.clone(),
        actions,
        scope: args.targets.scope(),
        from: args.from.clone(),
        until: args.until.clone(),
    };
    Client::for_session(&args.connection)?.post_idempotent("/break-glass-records", &random_idempotency_key(), &body)
}
