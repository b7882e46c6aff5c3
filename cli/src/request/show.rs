//! `countersign request show REQUEST`: prints a request.

use super::{Named, find, print_request};
use crate::client::{Client, Failure, Server};
use crate::output::{Output, harmless, json};
use crate::{Streams, exit, value_or_status};
use governance::payload::{BoundFile, BoundInputs};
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

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let got = Client::new(&args.server).and_then(|client| Ok((seen(args, &client)?, client)));
    match value_or_status(got, streams)? {
        Err(status) => return Ok(status),
        Ok((request, _)) if args.output == Output::Json => json(streams.out, &request)?,
        Ok((request, client)) => {
            print_request(&request, client.now(), streams.out)?;
            print_bound(&client, &request, streams.out)?;
        }
    }
    Ok(exit::DONE)
}

/// Prints the command and files that the approval is bound to. Prints nothing if the server is too old or the token
/// can't read payloads.
fn print_bound(client: &Client, request: &RequestView, out: &mut dyn io::Write) -> io::Result<()> {
    let bound: BoundInputs = client.get(&format!("/requests/{}/bound", request.id), &[]).unwrap_or_default();
    if !bound.command.is_empty() {
        writeln!(out, "  {}", t!(requests.bound_command, command = harmless(&bound.command_line())))?;
    }
    let line = |file: &BoundFile| t!(requests.bound_file, path = harmless(&file.path), digest = file.digest);
    bound.files.iter().try_for_each(|file| writeln!(out, "  {}", line(file)))
}

fn seen(args: &Args, client: &Client) -> Result<RequestView, Failure> {
    client.get(&format!("/requests/{}", find(client, args.request)?), &[])
}
