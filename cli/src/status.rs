//! `countersign status`: says who you are, and what needs you.

use crate::client::{CliFailure, Client, ServerArgs};
use crate::login::CurrentIdentity;
use crate::output::{BOLD, DIM, OutputFormat, RED, write_json};
use crate::request::{list_without_approvers, print_table};
use crate::{Streams, browser, exit, value_or_status};
use governance::wire::break_glass::SessionView;
use governance::wire::requests::RequestWithContext;
use serde::Serialize;
use std::io::{self, Write};

/// The length of each list.
const MAX_ROWS: usize = 10;

#[derive(clap::Args)]
#[command(after_help = t!(help.status_notes))]
pub struct Args {
    #[arg(help = t!(help.web))]
    #[arg(long, conflicts_with = "output")]
    web: bool,
    #[arg(help = t!(help.output))]
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    output: OutputFormat,
    #[command(flatten)]
    server: ServerArgs,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Status {
    url: String,
    #[serde(flatten)]
    identity: CurrentIdentity,
    /// The pending requests that you can approve.
    to_approve: Vec<RequestWithContext>,
    /// Your own pending requests.
    waiting: Vec<RequestWithContext>,
    /// Your active break-glass sessions.
    break_glass: Vec<SessionView>,
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    if args.web {
        return value_or_status(args.server.connection.url(), streams)?
            .map_or_else(Ok, |url| browser::show(&url, streams));
    }
    let result =
        Client::for_session_or_token(&args.server).and_then(|client| Ok((fetch(&client, args.output)?, client)));
    match value_or_status(result, streams)? {
        Err(status) => return Ok(status),
        Ok((status, _)) if args.output == OutputFormat::Json => write_json(streams.out, &status)?,
        Ok((status, client)) => print(&status, &client, streams.out)?,
    }
    Ok(exit::SUCCESS)
}

fn fetch(client: &Client, output: OutputFormat) -> Result<Status, CliFailure> {
    let identity: CurrentIdentity = client.get("/session", &[])?;
    let url = client.url().to_owned();
    let mut status = Status { url, identity, to_approve: Vec::new(), waiting: Vec::new(), break_glass: Vec::new() };
    if !client.has_session() {
        return Ok(status);
    }
    let pending = |filter| list_without_approvers(client, &[("status", "pending"), ("limit", "50"), filter]);
    // People read "Needs your approval", and programs rely on all that they can approve.
    let filter = if output == OutputFormat::Json { "canApprove" } else { "needsMe" };
    status.to_approve = pending((filter, "true"))?.items;
    status.to_approve.retain(|request| request.context.overtaken_by.is_none());
    status.waiting = pending(("requester", "me"))?.items;
    status.break_glass = client.list("/break-glass-sessions", &[("status", "active")])?;
    status.break_glass.retain(|session| session.holder.id == status.identity.member.id);
    Ok(status)
}

fn print(status: &Status, client: &Client, out: &mut dyn Write) -> io::Result<()> {
    writeln!(out, "{}", status.identity.describe(&status.url))?;
    if !client.has_session() {
        return writeln!(out, "{DIM}{}{DIM:#}", t!(login.token_cannot_approve));
    }
    for session in &status.break_glass {
        let until = session.ends_at.format("%H:%M UTC");
        writeln!(out, "{RED}{}{RED:#}", t!(login.status_break_glass, until))?;
    }
    if status.to_approve.is_empty() {
        writeln!(out, "{}", t!(login.status_nothing))?;
    }
    let lists = [
        (t!(login.status_to_approve), &status.to_approve, "countersign inbox"),
        (t!(login.status_waiting), &status.waiting, "countersign inbox --mine"),
    ];
    for (title, requests, command) in lists.into_iter().filter(|(_, requests, _)| !requests.is_empty()) {
        writeln!(out, "\n{BOLD}{title}{BOLD:#}")?;
        print_table(&requests[..requests.len().min(MAX_ROWS)], client.now(), out)?;
        if requests.len() > MAX_ROWS {
            writeln!(out, "{DIM}{}{DIM:#}", t!(login.status_more, command))?;
        }
    }
    Ok(())
}
