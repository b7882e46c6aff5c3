//! `countersign review approve|reject REQUEST`: submits a review. Requires a login, not an API token.

use crate::client::{CliFailure, Client, ConnectionArgs};
use crate::login::with_step_up;
use crate::output::{OutputFormat, write_json};
use crate::request::{RequestSelector, print_for_reader, resolve_request_id};
use crate::{Streams, exit, value_or_status};
use governance::request::Verdict;
use governance::wire::requests::{RequestWithContext, ReviewBody};
use std::io;

/// The arguments of `review approve` and `review reject`.
#[derive(clap::Args)]
#[command(after_help = t!(help.review_notes))]
pub struct Args {
    #[arg(help = t!(help.request))]
    #[arg(value_name = "REQUEST")]
    request: RequestSelector,
    #[arg(help = t!(help.review_comment))]
    #[arg(long, default_value = "", hide_default_value = true, allow_hyphen_values = true, value_name = "TEXT")]
    comment: String,
    #[arg(help = t!(help.review_superseded_by))]
    #[arg(long, value_name = "NUMBER")]
    superseded_by: Option<u64>,
    #[arg(help = t!(help.review_for))]
    #[arg(long = "for", value_name = "MEMBER")]
    on_behalf_of: Option<String>,
    #[arg(help = t!(help.output))]
    #[arg(long, value_enum, default_value_t, value_name = "FORMAT")]
    output: OutputFormat,
    #[command(flatten)]
    connection: ConnectionArgs,
}

pub fn run(verdict: Verdict, args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let result = Client::for_session(&args.connection);
    let result = result.and_then(|client| Ok((submit_review(verdict, args, &client)?, client.now())));
    let newer = match &result {
        Err(CliFailure::Refused(problem)) => problem.superseded_by.clone(),
        _ => None,
    };
    match value_or_status(result, streams)? {
        Err(status) => {
            if let Some(newer) = newer {
                writeln!(streams.err, "  {}", t!(requests.superseded_hint, number = newer.number))?;
            }
            return Ok(status);
        }
        Ok((request, _)) if args.output == OutputFormat::Json => write_json(streams.out, &request)?,
        Ok((request, now)) => print_for_reader(request, now, streams.out)?,
    }
    Ok(exit::SUCCESS)
}

fn submit_review(verdict: Verdict, args: &Args, client: &Client) -> Result<RequestWithContext, CliFailure> {
    let body = ReviewBody {
        superseded_by: args.superseded_by,
        on_behalf_of: args.on_behalf_of.clone(),
        ..ReviewBody::new(verdict, args.comment.clone())
    };
    let path = format!("/requests/{}", resolve_request_id(client, args.request)?);
    let reviewed = with_step_up(client, || client.post(&format!("{path}/reviews"), &body))?;
    if args.output == OutputFormat::Json {
        return Ok(reviewed);
    }
    // The answer has no context. The review is recorded, so a failure to get that isn't an error.
    Ok(client.get(&path, &[]).unwrap_or(reviewed))
}
