//! `countersign request cancel REQUEST`: cancels a request and prints its new state.

use super::{RequestSelector, resolve_request_id};
use crate::client::{CliFailure, Client, ServerArgs};
use crate::output::{OutputFormat, write_json};
use crate::progress::describe_state;
use crate::{Streams, exit, value_or_status};
use governance::wire::requests::{CommentBody, RequestView};
use std::io;

/// The arguments of `request cancel`.
#[derive(clap::Args)]
#[command(after_help = t!(help.request_cancel_notes))]
pub struct Args {
    #[arg(help = t!(help.request))]
    #[arg(value_name = "REQUEST")]
    request: RequestSelector,
    #[arg(help = t!(help.reason))]
    #[arg(
        long,
        visible_alias = "reason",
        default_value = "",
        hide_default_value = true,
        allow_hyphen_values = true,
        value_name = "TEXT"
    )]
    comment: String,
    #[arg(help = t!(help.output))]
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    output: OutputFormat,
    #[command(flatten)]
    server: ServerArgs,
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let result = Client::new(&args.server).and_then(|client| cancel_request(args, &client));
    match value_or_status(result, streams)? {
        Err(status) => return Ok(status),
        Ok(request) if args.output == OutputFormat::Json => write_json(streams.out, &request)?,
        Ok(request) => writeln!(streams.out, "{}", describe_state(&request))?,
    }
    Ok(exit::SUCCESS)
}

fn cancel_request(args: &Args, client: &Client) -> Result<RequestView, CliFailure> {
    let body = CommentBody { comment: args.comment.clone() };
    client.post(&format!("/requests/{}/cancellation", resolve_request_id(client, args.request)?), &body)
}
