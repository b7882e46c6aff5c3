//! `countersign request cancel REQUEST`: cancels a request and prints its new state.

use super::{Named, find};
use crate::client::{Client, Failure, Server};
use crate::output::{Output, json};
use crate::progress::ending;
use crate::{Streams, exit, value_or_status};
use governance::wire::requests::{CommentBody, RequestView};
use std::io;

/// The arguments of `request cancel`.
#[derive(clap::Args)]
#[command(after_help = t!(help.request_cancel_notes))]
pub struct Args {
    #[arg(help = t!(help.request))]
    #[arg(value_name = "REQUEST")]
    request: Named,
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
    #[arg(long, value_enum, default_value_t, value_name = "FORMAT")]
    output: Output,
    #[command(flatten)]
    server: Server,
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let got = Client::new(&args.server).and_then(|client| cancelled(args, &client));
    match value_or_status(got, streams)? {
        Err(status) => return Ok(status),
        Ok(request) if args.output == Output::Json => json(streams.out, &request)?,
        Ok(request) => writeln!(streams.out, "{}", ending(&request))?,
    }
    Ok(exit::DONE)
}

fn cancelled(args: &Args, client: &Client) -> Result<RequestView, Failure> {
    let body = CommentBody { comment: args.comment.clone() };
    client.post(&format!("/requests/{}/cancellation", find(client, args.request)?), &body)
}
