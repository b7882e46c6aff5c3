//! `countersign login`: saves an API token or a login session.

use super::{confirm, secret};
use crate::client::{Client, Failure, Place};
use crate::credentials::{Credentials, Session};
use crate::output::{BOLD, Output, harmless, json};
use crate::{Streams, exit, value_or_status};
use governance::wire::Ref;
use governance::wire::accounts::OrganizationRef;
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::io;

/// The arguments of `login`.
#[derive(clap::Args)]
#[command(after_help = t!(help.login_notes))]
pub struct Args {
    #[arg(help = t!(help.login_email))]
    #[arg(long, value_name = "EMAIL")]
    email: Option<String>,
    #[arg(help = t!(help.login_organization))]
    #[arg(long, requires = "email", value_name = "ORGANIZATION")]
    organization: Option<String>,
    #[arg(help = t!(help.output))]
    #[arg(long, value_enum, default_value_t, value_name = "FORMAT")]
    output: Output,
    #[command(flatten)]
    place: Place,
}

/// The response of `GET /session`.
#[derive(Serialize, Deserialize)]
struct Me {
    member: Ref,
    organization: OrganizationRef,
    permissions: Vec<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    scopes: Option<Vec<String>>,
}

/// Verifies and saves the credential, and prints the logged-in member.
pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let got = Client::anonymous(&args.place).and_then(|client| match &args.email {
        Some(email) => in_person(args, email, client),
        None => by_token(client),
    });
    match value_or_status(got, streams)? {
        Err(status) => return Ok(status),
        Ok((_, me)) if args.output == Output::Json => json(streams.out, &me)?,
        Ok((url, me)) => {
            let (name, organization) = (harmless(&me.member.name), harmless(&me.organization.name));
            let through = me.scopes.map(|scopes| t!(login.with_token, scopes = scopes.join(", ")));
            let through = through.unwrap_or_default();
            writeln!(streams.out, "{}", t!(login.logged_in, url, BOLD, name, organization, with_token = through))?;
        }
    }
    Ok(exit::DONE)
}

fn by_token(client: Client) -> Result<(String, Me), Failure> {
    let token = secret::read(t!(login.token_prompt))?;
    let client = client.with_token(&token);
    let me = client.get("/session", &[])?;
    let mut credentials = Credentials::load()?;
    credentials.change(client.url(), |kept| kept.token = Some(token));
    credentials.save()?;
    Ok((client.url().to_owned(), me))
}

fn in_person(args: &Args, email: &str, client: Client) -> Result<(String, Me), Failure> {
    let password = secret::read(t!(login.password_prompt))?;
    let mut body = json!({ "email": email, "password": password });
    if let Some(organization) = &args.organization {
        body["organization"] = organization.as_str().into();
    }
    let (me, cookie) = match client.sign_in("/session", &body) {
        Err(refused) if confirm::asks_for_code(&refused) => {
            body["code"] = confirm::code()?.into();
            client.sign_in("/session", &body)?
        }
        signed_in => signed_in?,
    };
    let none = || Failure::Unreachable(t!(login.no_session).to_owned());
    let session = Session { cookie: cookie.ok_or_else(none)?, email: email.to_owned() };
    let mut credentials = Credentials::load()?;
    credentials.change(client.url(), |kept| kept.session = Some(session));
    credentials.save()?;
    Ok((client.url().to_owned(), me))
}
