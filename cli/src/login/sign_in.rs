//! `countersign login`: saves an API token or a login session.

use super::{by_browser, confirm, secret};
use crate::client::{CliFailure, Client, ConnectionArgs};
use crate::credentials::{Credentials, SavedSession};
use crate::output::{BOLD, OutputFormat, sanitize, write_json};
use crate::{Streams, browser, exit, value_or_status};
use governance::wire::Ref;
use governance::wire::accounts::OrganizationRef;
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::io::{self, Write};

/// The arguments of `login`.
#[derive(clap::Args)]
#[command(after_help = t!(help.login_notes))]
pub struct Args {
    #[arg(help = t!(help.login_browser))]
    #[arg(long, conflicts_with = "email")]
    browser: bool,
    #[arg(help = t!(help.login_no_browser))]
    #[arg(long, conflicts_with = "email")]
    no_browser: bool,
    #[arg(help = t!(help.login_email))]
    #[arg(long, value_name = "EMAIL")]
    email: Option<String>,
    #[arg(help = t!(help.login_organization))]
    #[arg(long, requires = "email", value_name = "ORGANIZATION")]
    organization: Option<String>,
    #[arg(help = t!(help.output))]
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    output: OutputFormat,
    #[command(flatten)]
    connection: ConnectionArgs,
}

/// The response of `GET /session`.
#[derive(Serialize, Deserialize)]
pub struct CurrentIdentity {
    pub member: Ref,
    organization: OrganizationRef,
    permissions: Vec<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    scopes: Option<Vec<String>>,
}

impl CurrentIdentity {
    pub fn describe(&self, url: &str) -> String {
        let name = sanitize(&self.member.name);
        let organization = sanitize(&self.organization.name);
        let token_note = self.scopes.as_ref().map(|scopes| t!(login.with_token, scopes = scopes.join(", ")));
        t!(login.logged_in, url, BOLD, name, organization, with_token = token_note.unwrap_or_default())
    }
}

/// Verifies and saves the credential, and prints the logged-in member.
pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let result = Client::anonymous(&args.connection).and_then(|client| match &args.email {
        Some(email) => log_in_with_password(args, email, client),
        None if args.browser || args.no_browser => log_in_with_browser(args, &client, streams.err),
        None => log_in_with_token(client),
    });
    // A conflict means that passwords are turned off.
    let lacks_passwords = args.email.is_some() && result.as_ref().is_err_and(|failure| failure.code() == "conflict");
    match value_or_status(result, streams)? {
        Err(status) if lacks_passwords => return writeln!(streams.err, "  {}", t!(login.use_browser)).map(|()| status),
        Err(status) => return Ok(status),
        Ok((_, identity)) if args.output == OutputFormat::Json => write_json(streams.out, &identity)?,
        Ok((url, identity)) => writeln!(streams.out, "{}", identity.describe(&url))?,
    }
    Ok(exit::SUCCESS)
}

fn log_in_with_token(client: Client) -> Result<(String, CurrentIdentity), CliFailure> {
    let token = secret::read(t!(login.token_prompt))?;
    let client = client.with_token(&token);
    let identity = client.get("/session", &[])?;
    let mut credentials = Credentials::load()?;
    credentials.update(client.url(), |saved| saved.token = Some(token));
    credentials.save()?;
    Ok((client.url().to_owned(), identity))
}

fn log_in_with_password(args: &Args, email: &str, client: Client) -> Result<(String, CurrentIdentity), CliFailure> {
    let password = secret::read(t!(login.password_prompt))?;
    let mut body = json!({ "email": email, "password": password });
    if let Some(organization) = &args.organization {
        body["organization"] = organization.as_str().into();
    }
    let (identity, cookie) = match client.sign_in("/session", &body) {
        Err(failure) if confirm::requires_step_up(&failure) => {
            body["code"] = confirm::prompt_for_code()?.into();
            client.sign_in("/session", &body)?
        }
        signed_in => signed_in?,
    };
    save_session(&client, cookie)?;
    Ok((client.url().to_owned(), identity))
}

fn log_in_with_browser(
    args: &Args,
    client: &Client,
    err: &mut dyn Write,
) -> Result<(String, CurrentIdentity), CliFailure> {
    let (body, callback) = by_browser::get_code(client, args.no_browser || browser::is_remote(), err)?;
    let signed_in = client.sign_in("/session/command", &body);
    let saved = signed_in.and_then(|(identity, cookie)| save_session(client, cookie).map(|()| identity));
    if let Some(callback) = callback {
        callback.answer(saved.is_ok());
    }
    Ok((client.url().to_owned(), saved?))
}

fn save_session(client: &Client, cookie: Option<String>) -> Result<(), CliFailure> {
    let missing_cookie = || CliFailure::Unreachable(t!(login.no_session).to_owned());
    let session = SavedSession { cookie: cookie.ok_or_else(missing_cookie)? };
    let mut credentials = Credentials::load()?;
    credentials.update(client.url(), |saved| saved.session = Some(session));
    credentials.save()
}
