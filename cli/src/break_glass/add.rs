//! `countersign break-glass add`: adds actions and targets to your session. Requires a login, not an API token.

use super::revoke::find_own_session;
use super::start::print_started;
use super::targets::TargetArgs;
use crate::client::{CliFailure, Client, ConnectionArgs};
use crate::login::with_step_up;
use crate::output::OutputFormat;
use crate::request_args::{ActionParser, random_idempotency_key};
use crate::{Streams, value_or_status};
use governance::Action;
use governance::wire::break_glass::{AdditionBody, Started};
use std::io;

/// The arguments of `break-glass add`.
#[derive(clap::Args)]
#[command(after_help = t!(help.break_glass_add_notes))]
pub struct Args {
    #[arg(help = t!(help.break_glass_add_reason))]
    #[arg(long, allow_hyphen_values = true, value_name = "TEXT")]
    reason: String,
    #[arg(help = t!(help.break_glass_start_action))]
    #[arg(long = "action", value_name = "ACTION")]
    #[arg(value_parser = ActionParser, hide_possible_values = true)]
    actions: Vec<Action>,
    #[command(flatten)]
    targets: TargetArgs,
    #[arg(help = t!(help.break_glass_start_understood))]
    #[arg(long, required = true)]
    understood: bool,
    #[arg(help = t!(help.output))]
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    output: OutputFormat,
    #[command(flatten)]
    connection: ConnectionArgs,
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let result = Client::for_session(&args.connection).and_then(|client| Ok((add(args, &client)?, client)));
    match value_or_status(result, streams)? {
        Ok((added, client)) => {
            print_started(&client, &added, args.output, t!(break_glass.wider_when_approved), streams)
        }
        Err(status) => Ok(status),
    }
}

fn add(args: &Args, client: &Client) -> Result<Started, CliFailure> {
    let actions = args.actions.iter().map(|action| action.key().to_owned()).collect();
    let body =
        AdditionBody { reason: args.reason.clone(), actions, scope: args.targets.scope(), understood: args.understood };
    let path = format!("/break-glass-sessions/{}/additions", find_own_session(client)?);
    with_step_up(client, || client.post_idempotent(&path, &random_idempotency_key(), &body))
}
