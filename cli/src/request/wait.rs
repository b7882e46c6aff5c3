//! `countersign request wait REQUEST`: waits until a request is decided or executed.

use super::{RequestSelector, exit_status_for, poll, resolve_request_id};
use crate::client::{CliFailure, Client, Retrier, ServerArgs};
use crate::duration::parse_duration;
use crate::output::{OutputFormat, write_json};
use crate::progress::{
    ProgressChange, ProgressWriter, changes_between, describe_execution, describe_outcome, describe_state,
    describe_timeout, status_summary, superseded_notice,
};
use crate::{Streams, exit, value_or_status};
use governance::wire::requests::{RequestView, RequestWithContext};
use governance::{StateName, Violation};
use std::io;
use std::time::{Duration, Instant};

/// The arguments of `request wait`.
#[derive(clap::Args)]
#[command(after_help = t!(help.request_wait_notes))]
pub struct Args {
    #[arg(help = t!(help.request))]
    #[arg(value_name = "REQUEST")]
    request: RequestSelector,
    #[arg(help = t!(help.request_wait_executed))]
    #[arg(long)]
    executed: bool,
    #[arg(help = t!(help.request_wait_timeout))]
    #[arg(long, value_parser = parse_duration, value_name = "TIME")]
    timeout: Option<Duration>,
    #[arg(help = t!(help.patience))]
    #[arg(long, value_parser = parse_duration, default_value = "5m", value_name = "TIME")]
    patience: Duration,
    #[arg(help = t!(help.request_wait_output))]
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    output: OutputFormat,
    #[command(flatten)]
    server: ServerArgs,
}

/// Waits, and returns the exit status for the request's last state.
pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let client = Client::new(&args.server).map(|client| client.with_retrier(&Retrier::new(args.patience)));
    let result = client.and_then(|client| wait_for_request(args, &client, streams));
    let request = match value_or_status(result, streams)? {
        Ok(request) => request,
        Err(status) => return Ok(status),
    };
    if args.output == OutputFormat::Json {
        write_json(streams.out, &request)?;
    }
    Ok(match request.state {
        StateName::Approved | StateName::Executing if args.executed => exit::PENDING,
        StateName::Failed if args.executed => exit::EXECUTION_FAILED,
        StateName::Approved if is_temporarily_blocked(&request) => exit::PENDING,
        StateName::Approved if !request.blocked_by.is_empty() => exit::REFUSED,
        state => exit_status_for(state),
    })
}

fn wait_for_request(args: &Args, client: &Client, streams: &mut Streams) -> Result<RequestWithContext, CliFailure> {
    let mut progress = ProgressWriter::new(&mut *streams.err, false);
    let mut request: RequestWithContext =
        client.get(&format!("/requests/{}", resolve_request_id(client, args.request)?), &[])?;
    let deadline = args.timeout.map(|timeout| Instant::now() + timeout);
    if request.state == StateName::Pending {
        progress.log(&format!("#{}: {}", request.number, status_summary(&request, client.now())));
        superseded_notice(&request).iter().for_each(|message| progress.log(message));
    } else if should_keep_waiting(args, &request) {
        progress.log(&describe_state(&request));
    }
    let mut last_state = describe_state(&request);
    let mut last_execution = log_execution_change(&request, None, &mut progress);
    while should_keep_waiting(args, &request) && deadline.is_none_or(|deadline| Instant::now() < deadline) {
        let latest = poll(client, &request, deadline.map(time_until))?;
        for change in changes_between(&request, &latest) {
            match change {
                ProgressChange::Message(message) => progress.log(&message),
                ProgressChange::MissingApprovals => progress.log(&status_summary(&latest, client.now())),
            }
        }
        request = latest;
        let message = describe_state(&request);
        if should_keep_waiting(args, &request) && message != last_state {
            progress.log(&message);
            last_state = message;
        }
        last_execution = log_execution_change(&request, last_execution, &mut progress);
    }
    let timed_out_after = args.timeout.filter(|_| should_keep_waiting(args, &request));
    progress.log(
        &timed_out_after.map_or_else(|| describe_outcome(&request), |timeout| describe_timeout(&request, timeout)),
    );
    Ok(request)
}

/// Prints the execution's progress if it differs from `previous`, and returns the current progress.
fn log_execution_change(
    request: &RequestView,
    previous: Option<String>,
    progress: &mut ProgressWriter,
) -> Option<String> {
    let reported = describe_execution(request);
    if let Some(message) = reported.as_ref().filter(|_| reported != previous) {
        progress.log(message);
    }
    reported
}

fn should_keep_waiting(args: &Args, request: &RequestView) -> bool {
    let unfinished = matches!(request.state, StateName::Approved | StateName::Executing);
    request.state == StateName::Pending || args.executed && unfinished || is_temporarily_blocked(request)
}

/// Returns whether an approved request is blocked only by violations that can clear with time.
pub fn is_temporarily_blocked(request: &RequestView) -> bool {
    !request.blocked_by.is_empty() && request.blocked_by.iter().all(Violation::is_temporary)
}

fn time_until(deadline: Instant) -> Duration {
    deadline.saturating_duration_since(Instant::now())
}
