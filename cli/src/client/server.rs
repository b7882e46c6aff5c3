//! The arguments that select the server and the credential.

use super::Failure;
use super::job::{Job, Wanted};
use crate::credentials::{Credentials, Kept};
use std::path::PathBuf;

/// The server's URL and CA file, without a credential.
#[derive(clap::Args)]
#[command(next_help_heading = t!(help.server_heading))]
pub struct Place {
    #[arg(help = t!(help.server_url))]
    #[arg(long, env = "COUNTERSIGN_URL", value_name = "URL")]
    url: Option<String>,
    #[arg(help = t!(help.server_ca_file))]
    #[arg(long, env = "COUNTERSIGN_CA_FILE", value_name = "FILE")]
    pub ca_file: Option<PathBuf>,
}

/// The connection arguments, plus the arguments that select a credential.
#[derive(clap::Args)]
#[command(next_help_heading = t!(help.server_heading))]
pub struct Server {
    #[command(flatten)]
    pub place: Place,
    #[arg(help = t!(help.server_token))]
    #[arg(long, env = "COUNTERSIGN_TOKEN", hide_env_values = true, value_name = "TOKEN")]
    token: Option<String>,
    #[arg(help = t!(help.server_id_token))]
    #[arg(long, env = "COUNTERSIGN_ID_TOKEN", hide_env_values = true, value_name = "TOKEN")]
    id_token: Option<String>,
    #[arg(help = t!(help.server_organization))]
    #[arg(long, env = "COUNTERSIGN_ORGANIZATION", value_name = "SLUG")]
    organization: Option<String>,
    #[arg(help = t!(help.server_service_account))]
    #[arg(long, env = "COUNTERSIGN_SERVICE_ACCOUNT", value_name = "NAME")]
    service_account: Option<String>,
}

/// The credential that the client authenticates with.
#[derive(Clone)]
pub enum Credential {
    Nobody,
    Token(String),
    /// A CI job that authenticates with an ID token.
    Job(Job),
    /// The cookie of a member's login session.
    Session(String),
}

impl Place {
    /// Returns the URL without a trailing slash. Defaults to the server with saved credentials, if there is exactly
    /// one.
    pub fn url(&self) -> Result<String, Failure> {
        if let Some(url) = given(self.url.as_deref()) {
            return Ok(url.trim_end_matches('/').to_owned());
        }
        let kept = Credentials::load()?.only_server();
        let ask = t!(connection.no_server);
        kept.ok_or_else(|| Failure::Unusable(ask.to_owned()))
    }
}

impl Server {
    /// Returns the first available credential: `--token`, `--id-token`, the saved token for `url`, the saved session,
    /// or an ID token from GitHub Actions.
    pub fn credential(&self, url: &str) -> Result<Credential, Failure> {
        if let Some(token) = given(self.token.as_deref()) {
            return Ok(Credential::Token(token.to_owned()));
        }
        let wanted = Wanted {
            organization: given(self.organization.as_deref()).map(str::to_owned),
            service_account: given(self.service_account.as_deref()).map(str::to_owned),
        };
        if let Some(id_token) = given(self.id_token.as_deref()) {
            return Ok(Credential::Job(Job::with(id_token, wanted)));
        }
        let ask = t!(login.not_logged_in);
        let Kept { token, session } = Credentials::load()?.of(url);
        let kept = token.map(Credential::Token).or(session.map(|session| Credential::Session(session.cookie)));
        let job = || Job::at_github(wanted).map(Credential::Job);
        kept.or_else(job).ok_or_else(|| Failure::Unusable(ask.to_owned()))
    }
}

/// Returns the saved login session for `url`. Ignores tokens, because they can't review or start break-glass.
pub fn person(url: &str) -> Result<Credential, Failure> {
    let ask = t!(login.needs_person);
    let session = Credentials::load()?.of(url).session;
    session.map(|session| Credential::Session(session.cookie)).ok_or_else(|| Failure::Unusable(ask.to_owned()))
}

/// Trims a value and treats an empty one as unset, because pipelines set empty variables for missing secrets. Also
/// strips the byte order mark of files saved on Windows.
fn given(text: Option<&str>) -> Option<&str> {
    text.map(|text| text.trim_start_matches('\u{feff}').trim()).filter(|text| !text.is_empty())
}
