//! `countersign break-glass use REQUEST`: lets a waiting request through. Requires a login, not an API token.

use crate::client::{CliFailure, Client, ConnectionArgs};
use crate::output::{OutputFormat, write_json};
use crate::progress::describe_state;
use crate::request::{RequestSelector, resolve_request_id};
use crate::{Streams, exit, value_or_status};
use governance::Violation;
use governance::wire::break_glass::LetThroughBody;
use governance::wire::requests::RequestView;
use std::io;

/// The arguments of `break-glass use`.
#[derive(clap::Args)]
#[command(after_help = t!(help.break_glass_use_notes))]
pub struct Args {
    #[arg(help = t!(help.request))]
    #[arg(value_name = "REQUEST")]
    request: RequestSelector,
    #[arg(help = t!(help.break_glass_use_allow_older))]
    #[arg(long)]
    allow_older: bool,
    #[arg(help = t!(help.output))]
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    output: OutputFormat,
    #[command(flatten)]
    connection: ConnectionArgs,
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let result = Client::for_session(&args.connection).and_then(|client| -> Result<RequestView, CliFailure> {
        let path = format!("/requests/{}/bypass", resolve_request_id(&client, args.request)?);
        client.post(&path, &LetThroughBody { allow_older: args.allow_older })
    });
    let is_outdated = matches!(&result, Err(CliFailure::Refused(problem)) if problem.violations.iter().any(Violation::is_newer_released));
    match value_or_status(result, streams)? {
        Err(status) if is_outdated => return writeln!(streams.err, "{}", t!(run.allow_older_hint)).map(|()| status),
        Err(status) => return Ok(status),
        Ok(request) if args.output == OutputFormat::Json => write_json(streams.out, &request)?,
        Ok(request) => writeln!(streams.out, "{}", describe_state(&request))?,
    }
    Ok(exit::SUCCESS)
}
