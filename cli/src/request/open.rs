//! `countersign request open`: opens a request without waiting for a decision.

use super::print_request;
use crate::client::{CliFailure, Client, Retrier, ServerArgs};
use crate::duration::parse_duration;
use crate::output::{OutputFormat, write_json};
use crate::request_args::RequestArgs;
use crate::{Streams, exit, value_or_status};
use governance::wire::requests::RequestWithContext;
use std::io;
use std::time::Duration;

/// The arguments of `request open`.
#[derive(clap::Args)]
#[command(after_help = t!(help.request_open_notes))]
pub struct Args {
    #[arg(help = t!(help.patience))]
    #[arg(long, value_parser = parse_duration, default_value = "1m", value_name = "TIME")]
    patience: Duration,
    #[arg(help = t!(help.output))]
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    output: OutputFormat,
    #[command(flatten)]
    request: RequestArgs,
    #[command(flatten)]
    server: ServerArgs,
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let result = Client::new(&args.server).and_then(|client| Ok((open_request(args, &client, streams)?, client.now())));
    match value_or_status(result, streams)? {
        Err(status) => return Ok(status),
        Ok((request, _)) if args.output == OutputFormat::Json => write_json(streams.out, &request)?,
        Ok((request, now)) => print_request(&request, now, streams.out)?,
    }
    Ok(exit::SUCCESS)
}

fn open_request(args: &Args, client: &Client, streams: &mut Streams) -> Result<RequestWithContext, CliFailure> {
    let inputs = args.request.read_inputs(Vec::new())?;
    if let Some(warning) = inputs.payload.warning() {
        // Continue even if the warning can't be written.
        let _ = writeln!(streams.err, "{warning}");
    }
    let (body, key) = (args.request.body(&inputs, client), args.request.idempotency_key());
    client.with_retrier(&Retrier::new(args.patience)).post_idempotent("/requests", &key, &body)
}
