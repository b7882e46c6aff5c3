//! `countersign request end REQUEST`: ends a run whose job or executor reported no result.

use super::{RequestSelector, resolve_request_id};
use crate::client::{CliFailure, Client, ServerArgs};
use crate::output::{OutputFormat, write_json};
use crate::progress::describe_state;
use crate::{Streams, exit, value_or_status};
use governance::StateName;
use governance::wire::requests::{RequestView, ResultBody, ResultStatus};
use std::io;

/// The arguments of `request end`.
#[derive(clap::Args)]
#[command(after_help = t!(help.request_end_notes))]
pub struct Args {
    #[arg(help = t!(help.request))]
    #[arg(value_name = "REQUEST")]
    request: RequestSelector,
    #[arg(help = t!(help.request_end_reason))]
    #[arg(long, allow_hyphen_values = true, value_name = "TEXT")]
    reason: String,
    #[arg(help = t!(help.request_end_succeeded))]
    #[arg(long)]
    succeeded: bool,
    #[arg(help = t!(help.output))]
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    output: OutputFormat,
    #[command(flatten)]
    server: ServerArgs,
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    match value_or_status(end_run(args), streams)? {
        Err(status) => return Ok(status),
        Ok(request) if args.output == OutputFormat::Json => write_json(streams.out, &request)?,
        Ok(request) => writeln!(streams.out, "{}", describe_state(&request))?,
    }
    Ok(exit::SUCCESS)
}

fn end_run(args: &Args) -> Result<RequestView, CliFailure> {
    if args.reason.trim().is_empty() {
        return Err(CliFailure::InvalidInput(t!(requests.end_reason_missing).to_owned()));
    }
    let client = Client::new(&args.server)?;
    let path = format!("/requests/{}", resolve_request_id(&client, args.request)?);
    let request: RequestView = client.get(&path, &[])?;
    let Some(claim) = request.claim.as_ref().filter(|_| request.state == StateName::Executing) else {
        return Err(CliFailure::InvalidInput(t!(
            requests.not_running,
            number = request.number,
            state = request.state.phrase()
        )));
    };
    let status = if args.succeeded { ResultStatus::Succeeded } else { ResultStatus::Failed };
    client
        .post(&format!("{path}/result"), &ResultBody { claim_id: claim.claim_id, status, detail: args.reason.clone() })
}
