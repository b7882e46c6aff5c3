//! `countersign logout`: deletes the saved credentials and ends the login session.

use crate::client::{Client, Failure, Place};
use crate::credentials::Credentials;
use crate::output::{DIM, Output, json};
use crate::{Streams, exit, value_or_status};
use serde_json::json;
use std::io;

/// The arguments of `logout`.
#[derive(clap::Args)]
#[command(after_help = t!(help.logout_notes))]
pub struct Args {
    #[arg(help = t!(help.output))]
    #[arg(long, value_enum, default_value_t, value_name = "FORMAT")]
    output: Output,
    #[command(flatten)]
    place: Place,
}

struct Forgotten {
    url: String,
    anything: bool,
    /// The result of ending the session on the server. After an error, the session can still be active.
    session: Result<(), Failure>,
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let Forgotten { url, anything, session } = match value_or_status(forget(args), streams)? {
        Ok(forgotten) => forgotten,
        Err(status) => return Ok(status),
    };
    match (args.output, anything) {
        (Output::Json, signed_in) => json(streams.out, &json!({ "url": url, "wasSignedIn": signed_in }))?,
        (Output::Human, true) => writeln!(streams.out, "{}", t!(login.logged_out, url))?,
        (Output::Human, false) => writeln!(streams.out, "{}", t!(login.was_not_logged_in, url))?,
    }
    if let Err(failure) = session {
        failure.tell(streams.err)?;
        writeln!(streams.err, "{DIM}{}{DIM:#}", t!(login.session_still_open))?;
    }
    Ok(exit::DONE)
}

fn forget(args: &Args) -> Result<Forgotten, Failure> {
    let client = Client::anonymous(&args.place)?;
    let url = client.url().to_owned();
    let mut credentials = Credentials::load()?;
    let kept = credentials.forget(&url);
    if kept.is_some() {
        credentials.save()?;
    }
    let anything = kept.is_some();
    let session = match kept.and_then(|kept| kept.session) {
        Some(session) => match client.with_session(&session.cookie).delete("/session") {
            // The session has already ended.
            Err(failure) if failure.code() == "unauthenticated" => Ok(()),
            other => other,
        },
        None => Ok(()),
    };
    Ok(Forgotten { url, anything, session })
}
