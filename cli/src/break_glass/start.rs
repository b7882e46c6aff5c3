//! `countersign break-glass start`: starts a session. Requires a login, not an API token.

use super::human::print_session;
use super::targets::TargetArgs;
use super::tokens;
use crate::client::{CliFailure, Client, ConnectionArgs};
use crate::duration::parse_duration;
use crate::login::with_step_up;
use crate::output::{BOLD, OutputFormat, YELLOW, write_json};
use crate::request_args::{ActionParser, random_idempotency_key};
use crate::{Streams, exit, value_or_status};
use governance::Action;
use governance::wire::break_glass::{ScopeBody, StartBody, Started};
use std::io;
use std::time::Duration;

/// The arguments of `break-glass start`.
#[derive(clap::Args)]
#[command(after_help = t!(help.break_glass_start_notes))]
#[command(mut_args(TargetArgs::require_one))]
pub struct Args {
    #[arg(help = t!(help.break_glass_start_reason))]
    #[arg(long, allow_hyphen_values = true, value_name = "TEXT")]
    reason: String,
    #[arg(help = t!(help.break_glass_start_action))]
    #[arg(long = "action", required = true, value_name = "ACTION")]
    #[arg(value_parser = ActionParser, hide_possible_values = true)]
    actions: Vec<Action>,
    #[command(flatten)]
    targets: TargetArgs,
    #[arg(help = t!(help.break_glass_start_for))]
    #[arg(long = "for", value_parser = parse_duration, value_name = "TIME")]
    time: Duration,
    #[arg(help = t!(help.break_glass_start_for_token))]
    #[arg(long = "for-token", value_name = "TOKEN")]
    tokens: Vec<String>,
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
    let ScopeBody { projects, environments, .. } = args.targets.scope();
    for (environment, project) in environments.iter().filter_map(|path| Some((path, path.split_once('/')?.0))) {
        if projects.iter().any(|covered| covered == project) {
            let text = t!(break_glass.whole_project, project, environment);
            writeln!(streams.err, "{YELLOW}{}{YELLOW:#}: {text}", t!(common.warning))?;
        }
    }
    let connected = Client::for_session(&args.connection);
    let (client, started) = match value_or_status(connected.and_then(|client| start_session(args, client)), streams)? {
        Ok(started) => started,
        Err(status) => return Ok(status),
    };
    print_started(&client, &started, args.output, t!(break_glass.starts_when_approved), streams)
}

/// Prints the session, or else the request that waits and `once_approved`. Returns the exit status.
pub(super) fn print_started(
    client: &Client,
    started: &Started,
    output: OutputFormat,
    once_approved: &str,
    streams: &mut Streams,
) -> io::Result<u8> {
    let status = if matches!(started, Started::Pending { .. }) { exit::PENDING } else { exit::SUCCESS };
    match (output, started) {
        (OutputFormat::Json, started) => write_json(streams.out, started)?,
        (OutputFormat::Human, Started::Active { session }) => {
            print_session(session, client.now(), streams.out)?;
        }
        (OutputFormat::Human, Started::Pending { request, number }) => {
            let url = client.page_url(&format!("/approvals/{request}"));
            writeln!(
                streams.out,
                "{YELLOW}{}{YELLOW:#}: {BOLD}{url}{BOLD:#}",
                t!(common.waiting_for_approval, number)
            )?;
            writeln!(streams.out, "{once_approved}")?;
        }
    }
    Ok(status)
}

fn start_session(args: &Args, client: Client) -> Result<(Client, Started), CliFailure> {
    let body = StartBody {
        reason: args.reason.clone(),
        actions: args.actions.iter().map(|action| action.key().to_owned()).collect(),
        scope: args.targets.scope(),
        minutes: to_whole_minutes(args.time)?,
        tokens: tokens::resolve_ids(&client, &args.tokens)?,
        understood: args.understood,
    };
    let started =
        with_step_up(&client, || client.post_idempotent("/break-glass-sessions", &random_idempotency_key(), &body))?;
    Ok((client, started))
}

fn to_whole_minutes(time: Duration) -> Result<i64, CliFailure> {
    let whole = time.as_secs().is_multiple_of(60) && time.subsec_nanos() == 0;
    let minutes = i64::try_from(time.as_secs() / 60).ok().filter(|_| whole);
    minutes.ok_or_else(|| CliFailure::InvalidInput(t!(break_glass.whole_minutes).to_owned()))
}
