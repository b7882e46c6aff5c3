//! `countersign request show REQUEST`: prints a request.

use super::{RequestSelector, print_for_reader, resolve_request_id};
use crate::client::{CliFailure, Client, ServerArgs};
use crate::output::{OutputFormat, sanitize, write_json};
use crate::{Streams, exit, value_or_status};
use governance::payload::{BoundFile, BoundInputs};
use governance::wire::requests::{RequestView, RequestWithContext};
use std::io;

/// The arguments of `request show`.
#[derive(clap::Args)]
#[command(after_help = t!(help.request_show_notes))]
pub struct Args {
    #[arg(help = t!(help.request))]
    #[arg(value_name = "REQUEST")]
    request: RequestSelector,
    #[arg(help = t!(help.output))]
    #[arg(long, value_enum, default_value_t, value_name = "FORMAT")]
    output: OutputFormat,
    #[command(flatten)]
    server: ServerArgs,
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let result = Client::new(&args.server).and_then(|client| Ok((fetch_request(args, &client)?, client)));
    match value_or_status(result, streams)? {
        Err(status) => return Ok(status),
        Ok((request, _)) if args.output == OutputFormat::Json => write_json(streams.out, &request)?,
        Ok((request, client)) => {
            print_for_reader(request.clone(), client.now(), streams.out)?;
            print_bound_inputs(&client, &request, streams.out)?;
        }
    }
    Ok(exit::SUCCESS)
}

/// Prints the command and files that the approval is bound to. Prints nothing if the server is too old or the token
/// can't read payloads.
fn print_bound_inputs(client: &Client, request: &RequestView, out: &mut dyn io::Write) -> io::Result<()> {
    let bound: BoundInputs =
        client.get(&format!("/requests/{}/bound", request.id), &[("hideSecrets", "true")]).unwrap_or_default();
    if !bound.command.is_empty() {
        writeln!(out, "  {}", t!(requests.bound_command, command = sanitize(&bound.command_line())))?;
    }
    let line = |file: &BoundFile| t!(requests.bound_file, path = sanitize(&file.path), digest = file.digest);
    bound.files.iter().try_for_each(|file| writeln!(out, "  {}", line(file)))
}

fn fetch_request(args: &Args, client: &Client) -> Result<RequestWithContext, CliFailure> {
    client.get(&format!("/requests/{}", resolve_request_id(client, args.request)?), &[])
}
