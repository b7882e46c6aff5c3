//! `countersign request wait REQUEST`: waits until a request is decided or executed.

use super::{Named, find, poll, status_of};
use crate::client::{Client, Failure, Patience, Server};
use crate::output::{Output, json};
use crate::progress::{Change, Progress, changes, ending, overdue, reported, standing, superseded};
use crate::{Streams, exit, value_or_status};
use governance::wire::requests::RequestView;
use governance::{StateName, Violation};
use std::io;
use std::time::{Duration, Instant};

/// The arguments of `request wait`.
#[derive(clap::Args)]
#[command(after_help = t!(help.request_wait_notes))]
pub struct Args {
    #[arg(help = t!(help.request))]
    #[arg(value_name = "REQUEST")]
    request: Named,
    #[arg(help = t!(help.request_wait_executed))]
    #[arg(long)]
    executed: bool,
    #[arg(help = t!(help.request_wait_timeout))]
    #[arg(long, value_parser = humantime::parse_duration, value_name = "TIME")]
    timeout: Option<Duration>,
    #[arg(help = t!(help.patience))]
    #[arg(long, value_parser = humantime::parse_duration, default_value = "5m", value_name = "TIME")]
    patience: Duration,
    #[arg(help = t!(help.request_wait_output))]
    #[arg(long, value_enum, default_value_t, value_name = "FORMAT")]
    output: Output,
    #[command(flatten)]
    server: Server,
}

/// Waits, and returns the exit status for the request's last state.
pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let client = Client::new(&args.server).map(|client| client.patient(&Patience::new(args.patience)));
    let got = client.and_then(|client| wait(args, &client, streams));
    let request = match value_or_status(got, streams)? {
        Ok(request) => request,
        Err(status) => return Ok(status),
    };
    if args.output == Output::Json {
        json(streams.out, &request)?;
    }
    Ok(match request.state {
        StateName::Approved | StateName::Executing if args.executed => exit::WAITS,
        StateName::Failed if args.executed => exit::EXECUTION_FAILED,
        StateName::Approved if can_pass(&request) => exit::WAITS,
        StateName::Approved if !request.blocked_by.is_empty() => exit::REFUSED,
        state => status_of(state),
    })
}

fn wait(args: &Args, client: &Client, streams: &mut Streams) -> Result<RequestView, Failure> {
    let mut progress = Progress::new(&mut *streams.err, false);
    let mut request: RequestView = client.get(&format!("/requests/{}", find(client, args.request)?), &[])?;
    let until = args.timeout.map(|timeout| Instant::now() + timeout);
    if request.state == StateName::Pending {
        progress.say(&format!("#{}: {}", request.number, standing(&request, client.now())));
        superseded(&request).iter().for_each(|says| progress.say(says));
    } else if goes_on(args, &request) {
        progress.say(&ending(&request));
    }
    let mut told = ending(&request);
    let mut heard = hear(&request, None, &mut progress);
    while goes_on(args, &request) && until.is_none_or(|until| Instant::now() < until) {
        let seen = poll(client, &request, until.map(left))?;
        for change in changes(&request, &seen) {
            match change {
                Change::Said(says) => progress.say(&says),
                Change::Standing => progress.say(&standing(&seen, client.now())),
            }
        }
        request = seen;
        let says = ending(&request);
        if goes_on(args, &request) && says != told {
            progress.say(&says);
            told = says;
        }
        heard = hear(&request, heard, &mut progress);
    }
    let over = args.timeout.filter(|_| goes_on(args, &request));
    progress.say(&over.map_or_else(|| ending(&request), |timeout| overdue(&request, timeout)));
    Ok(request)
}

/// Prints the execution's progress if it differs from `previous`, and returns the current progress.
fn hear(request: &RequestView, heard: Option<String>, progress: &mut Progress) -> Option<String> {
    let reported = reported(request);
    if let Some(says) = reported.as_ref().filter(|_| reported != heard) {
        progress.say(says);
    }
    reported
}

fn goes_on(args: &Args, request: &RequestView) -> bool {
    let unfinished = matches!(request.state, StateName::Approved | StateName::Executing);
    request.state == StateName::Pending || args.executed && unfinished || can_pass(request)
}

/// Returns whether an approved request is blocked only by violations that can clear with time.
pub fn can_pass(request: &RequestView) -> bool {
    !request.blocked_by.is_empty() && request.blocked_by.iter().all(Violation::can_pass)
}

fn left(until: Instant) -> Duration {
    until.saturating_duration_since(Instant::now())
}
