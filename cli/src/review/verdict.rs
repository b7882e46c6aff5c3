//! `countersign [review] approve|reject REQUEST`: submits a review. Requires a login, not an API token.

use super::confirm::{ask, reasons_to_confirm};
use crate::client::{CliFailure, Client, ConnectionArgs};
use crate::login::with_step_up;
use crate::output::{GREEN, OutputFormat, RED, sanitize, write_json};
use crate::progress::{describe_state, status_summary};
use crate::request::{Reading, RequestSelector, print_for_reader, resolve_request_id};
use crate::{Streams, exit, value_or_status};
use governance::StateName;
use governance::ids::RequestId;
use governance::request::Verdict;
use governance::wire::requests::{RequestWithContext, ReviewBody};
use std::io::{self, IsTerminal, Write};

/// The arguments of `review approve` and `review reject`.
#[derive(Clone, clap::Args)]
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
    #[arg(help = t!(help.review_yes))]
    #[arg(long, short)]
    yes: bool,
    /// Whether to ask only if the request is critical or has a warning.
    #[arg(skip)]
    asks_only_with_reason: bool,
    #[arg(help = t!(help.output))]
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    output: OutputFormat,
    #[command(flatten)]
    connection: ConnectionArgs,
}

impl Args {
    pub(super) fn without_question(&self) -> Self {
        Self { yes: true, ..self.clone() }
    }

    pub(super) fn asking_only_with_reason(&self) -> Self {
        Self { asks_only_with_reason: true, ..self.clone() }
    }
}

pub fn run(verdict: Verdict, args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let found = Client::for_session(&args.connection)
        .and_then(|client| Ok((resolve_request_id(&client, args.request)?, client)));
    let (id, client) = match value_or_status(found, streams)? {
        Ok(found) => found,
        Err(status) => return Ok(status),
    };
    let mut body = ReviewBody {
        superseded_by: args.superseded_by,
        on_behalf_of: args.on_behalf_of.clone(),
        ..ReviewBody::new(verdict, args.comment.clone())
    };
    if streams.has_reader
        && args.output == OutputFormat::Human
        && let Some(status) = prepare_review(args, &client, id, &mut body, streams)?
    {
        return Ok(status);
    }
    let result = submit_review(args, &client, id, &body);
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
        Ok(request) if args.output == OutputFormat::Json => write_json(streams.out, &request)?,
        Ok(request) if streams.has_reader => print_result(verdict, &request, streams.out)?,
        Ok(request) => print_for_reader(request, client.now(), streams.out)?,
    }
    Ok(exit::SUCCESS)
}

/// Shows the request, and asks if need be. Returns the exit status if no review follows.
fn prepare_review(
    args: &Args,
    client: &Client,
    id: RequestId,
    body: &mut ReviewBody,
    streams: &mut Streams,
) -> io::Result<Option<u8>> {
    let fetched = client.get(&format!("/requests/{id}"), &[]).and_then(|request| Reading::fetch(client, request));
    let reading = match value_or_status(fetched, streams)? {
        Ok(reading) => reading,
        Err(status) => return Ok(Some(status)),
    };
    let can_approve = &reading.request.can_approve;
    // The server will refuse, with fewer words.
    if body.verdict == Verdict::Approve && !can_approve.eligible && args.on_behalf_of.is_none() {
        if let Some(reason) = &can_approve.reason {
            writeln!(streams.err, "{}", sanitize(reason))?;
        }
        return Ok(None);
    }
    reading.print(client, streams.out)?;
    if args.yes || !io::stdin().is_terminal() || reading.request.state.is_final() {
        return Ok(None);
    }
    if args.asks_only_with_reason && reasons_to_confirm(&reading).is_empty() {
        return Ok(None);
    }
    if !ask(body.verdict, &reading, streams.out)? {
        return Ok(Some(exit::USAGE_OR_IO));
    }
    if body.verdict == Verdict::Reject {
        return Ok(None);
    }
    body.superseded_by = reading.request.superseded_by.as_ref().map(|newer| newer.number);
    stop_for_new_objection(&reading, client, streams)
}

/// Returns an exit status if an objection has come up while the question was open.
fn stop_for_new_objection(reading: &Reading, client: &Client, streams: &mut Streams) -> io::Result<Option<u8>> {
    let path = format!("/requests/{}", reading.request.id);
    let current: RequestWithContext = match value_or_status(client.get(&path, &[]), streams)? {
        Ok(current) => current,
        Err(status) => return Ok(Some(status)),
    };
    let shown = &reading.request.context.objections;
    let Some(objection) = current.context.objections.into_iter().find(|one| !shown.contains(one)) else {
        return Ok(None);
    };
    writeln!(streams.out, "{} {}", t!(requests.changes_requested_meanwhile), sanitize(&objection))?;
    Ok(Some(exit::REFUSED))
}

fn print_result(verdict: Verdict, request: &RequestWithContext, out: &mut dyn Write) -> io::Result<()> {
    let number = request.number;
    if verdict == Verdict::Reject {
        return writeln!(out, "{RED}{}{RED:#}", t!(requests.you_rejected, number));
    }
    writeln!(out, "{GREEN}{}{GREEN:#}", t!(requests.you_approved, number))?;
    match request.state {
        StateName::Pending => writeln!(out, "  {}", status_summary(request, None)),
        StateName::Approved if request.blocked_by.is_empty() && request.executor.is_none() => Ok(()),
        _ => writeln!(out, "  {}", describe_state(request)),
    }
}

fn submit_review(
    args: &Args,
    client: &Client,
    id: RequestId,
    body: &ReviewBody,
) -> Result<RequestWithContext, CliFailure> {
    let path = format!("/requests/{id}");
    let reviewed = with_step_up(client, || client.post(&format!("{path}/reviews"), body))?;
    if args.output == OutputFormat::Json {
        return Ok(reviewed);
    }
    // The answer has no context. The review is recorded, so a failure to get that isn't an error.
    Ok(client.get(&path, &[]).unwrap_or(reviewed))
}
