//! `countersign request show REQUEST`: prints a request, or its payload.

use super::reading::{Reading, bound_lines, print_text};
use super::{RequestSelector, print_for_reader, resolve_request_id};
use crate::client::{CliFailure, Client, ServerArgs};
use crate::output::{OutputFormat, write_json};
use crate::{Streams, browser, exit, value_or_status};
use governance::ids::RequestId;
use governance::wire::requests::{PayloadText, RequestWithContext};
use std::io;

/// The arguments of `request show`.
#[derive(clap::Args)]
#[command(after_help = t!(help.request_show_notes))]
pub struct Args {
    #[arg(help = t!(help.request))]
    #[arg(value_name = "REQUEST")]
    request: RequestSelector,
    #[arg(help = t!(help.request_show_diff))]
    #[arg(long, conflicts_with = "payload")]
    diff: bool,
    #[arg(help = t!(help.request_show_payload))]
    #[arg(long)]
    payload: bool,
    #[arg(help = t!(help.web))]
    #[arg(long, conflicts_with_all = ["diff", "payload", "output"])]
    web: bool,
    #[arg(help = t!(help.output))]
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    output: OutputFormat,
    #[command(flatten)]
    server: ServerArgs,
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let found = Client::new(&args.server).and_then(|client| Ok((resolve_request_id(&client, args.request)?, client)));
    match value_or_status(found, streams)? {
        Err(status) => Ok(status),
        Ok((id, client)) if args.web => browser::show(&client.page_url(&format!("/approvals/{id}")), streams),
        Ok((id, client)) if args.diff || args.payload => show_text(args, &client, id, streams),
        Ok((id, client)) => show_request(args, &client, id, streams),
    }
}

fn show_request(args: &Args, client: &Client, id: RequestId, streams: &mut Streams) -> io::Result<u8> {
    let fetched: Result<RequestWithContext, CliFailure> = client.get(&format!("/requests/{id}"), &[]);
    match value_or_status(fetched, streams)? {
        Err(status) => return Ok(status),
        Ok(request) if args.output == OutputFormat::Json => write_json(streams.out, &request)?,
        Ok(request) if streams.has_reader => match value_or_status(Reading::fetch(client, request), streams)? {
            Ok(reading) => reading.print(client, streams.out)?,
            Err(status) => return Ok(status),
        },
        Ok(request) => {
            print_for_reader(request.clone(), client.now(), streams.out)?;
            bound_lines(client, &request).iter().try_for_each(|line| writeln!(streams.out, "  {line}"))?;
        }
    }
    Ok(exit::SUCCESS)
}

fn show_text(args: &Args, client: &Client, id: RequestId, streams: &mut Streams) -> io::Result<u8> {
    let fetched = client.get::<PayloadText>(&format!("/requests/{id}/text"), &[("diff", &args.diff.to_string())]);
    match value_or_status(fetched, streams)? {
        Err(status) => return Ok(status),
        Ok(text) if args.output == OutputFormat::Json => write_json(streams.out, &text)?,
        Ok(text) => {
            if args.diff && !text.is_diff {
                writeln!(streams.err, "{}", t!(requests.nothing_to_compare))?;
            } else if text.is_diff && text.text.is_empty() {
                writeln!(streams.err, "{}", t!(requests.no_difference))?;
            }
            print_text(&text, streams.out)?;
        }
    }
    Ok(exit::SUCCESS)
}
