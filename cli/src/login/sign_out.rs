//! `countersign logout`: deletes the saved credentials and ends the login session.

use crate::client::{CliFailure, Client, ConnectionArgs};
use crate::credentials::Credentials;
use crate::output::{DIM, OutputFormat, write_json};
use crate::{Streams, exit, value_or_status};
use serde_json::json;
use std::io;

/// The arguments of `logout`.
#[derive(clap::Args)]
#[command(after_help = t!(help.logout_notes))]
pub struct Args {
    #[arg(help = t!(help.output))]
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    output: OutputFormat,
    #[command(flatten)]
    connection: ConnectionArgs,
}

struct LogoutResult {
    url: String,
    had_credentials: bool,
    /// The result of ending the session on the server. After an error, the session can still be active.
    end_session_result: Result<(), CliFailure>,
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let LogoutResult { url, had_credentials, end_session_result } = match value_or_status(log_out(args), streams)? {
        Ok(result) => result,
        Err(status) => return Ok(status),
    };
    match (args.output, had_credentials) {
        (OutputFormat::Json, signed_in) => write_json(streams.out, &json!({ "url": url, "wasSignedIn": signed_in }))?,
        (OutputFormat::Human, true) => writeln!(streams.out, "{}", t!(login.logged_out, url))?,
        (OutputFormat::Human, false) => writeln!(streams.out, "{}", t!(login.was_not_logged_in, url))?,
    }
    if let Err(failure) = end_session_result {
        failure.print(&streams.flags, streams.err)?;
        writeln!(streams.err, "{DIM}{}{DIM:#}", t!(login.session_still_open))?;
    }
    Ok(exit::SUCCESS)
}

fn log_out(args: &Args) -> Result<LogoutResult, CliFailure> {
    let client = Client::anonymous(&args.connection)?;
    let url = client.url().to_owned();
    let mut credentials = Credentials::load()?;
    let saved = credentials.remove(&url);
    if saved.is_some() {
        credentials.save()?;
    }
    let had_credentials = saved.is_some();
    let session = match saved.and_then(|saved| saved.session) {
        Some(session) => match client.with_session(&session.cookie).delete("/session") {
            // The session has already ended, so the logout counts as successful.
            Err(failure) if failure.code() == "unauthenticated" => Ok(()),
            other => other,
        },
        None => Ok(()),
    };
    Ok(LogoutResult { url, had_credentials, end_session_result: session })
}
