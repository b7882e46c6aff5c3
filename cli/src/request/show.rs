//! `countersign request show REQUEST`

use super::{Named, find, print_request};
use crate::client::{Client, Failure, Server};
use crate::output::{Output, json};
use crate::{Streams, exit, value_or_status};
use governance::wire::requests::RequestView;
use std::io;

/// The arguments of `request show`.
#[derive(clap::Args)]
#[command(after_help = t!(help.request_show_notes))]
pub struct Args {
    #[arg(help = t!(help.request))]
    #[arg(value_name = "REQUEST")]
    request: Named,
    #[arg(help = t!(help.output))]
    #[arg(long, value_enum, default_value_t, value_name = "FORMAT")]
    output: Output,
    #[command(flatten)]
    server: Server,
}

/// Shows the request.
///
/// # Errors
/// When it cannot be written.
pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let got = Client::new(&args.server).and_then(|client| Ok((seen(args, &client)?, client.now())));
    match value_or_status(got, streams)? {
        Err(status) => return Ok(status),
        Ok((request, _)) if args.output == Output::Json => json(streams.out, &request)?,
        Ok((request, now)) => print_request(&request, now, streams.out)?,
    }
    Ok(exit::DONE)
}

fn seen(args: &Args, client: &Client) -> Result<RequestView, Failure> {
    client.get(&format!("/requests/{}", find(client, args.request)?), &[])
}
