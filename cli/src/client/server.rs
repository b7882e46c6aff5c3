//! The arguments that select the server and the credential.

use super::CliFailure;
use super::job::{JobCredential, ServiceAccountSelector};
use crate::credentials::{Credentials, ServerCredentials};
use std::path::PathBuf;

/// The server's URL and CA file, without a credential.
#[derive(Clone, clap::Args)]
#[command(next_help_heading = t!(help.server_heading))]
pub struct ConnectionArgs {
    #[arg(help = t!(help.server_url))]
    #[arg(long, env = "COUNTERSIGN_URL", value_name = "URL")]
    url: Option<String>,
    #[arg(help = t!(help.server_ca_file))]
    #[arg(long, env = "COUNTERSIGN_CA_FILE", value_name = "FILE")]
    pub ca_file: Option<PathBuf>,
}

/// The connection arguments, plus the arguments that select a credential.
#[derive(Clone, clap::Args)]
#[command(next_help_heading = t!(help.server_heading))]
pub struct ServerArgs {
    #[command(flatten)]
    pub connection: ConnectionArgs,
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
    Anonymous,
    Token(String),
    /// A CI job that authenticates with an ID token.
    Job(JobCredential),
    /// The cookie of a member's login session.
    Session(String),
}

impl ConnectionArgs {
    /// Returns the URL without a trailing slash. Defaults to the server with saved credentials, if there is exactly
    /// one.
    pub fn url(&self) -> Result<String, CliFailure> {
        if let Some(url) = non_empty(self.url.as_deref()) {
            return Ok(url.trim_end_matches('/').to_owned());
        }
        let saved = Credentials::load()?.only_server();
        let message = t!(connection.no_server);
        saved.ok_or_else(|| CliFailure::InvalidInput(message.to_owned()))
    }
}

impl ServerArgs {
    /// Returns the first available credential: `--token`, `--id-token`, the saved token for `url`, the saved session,
    /// or an ID token from GitHub Actions.
    pub fn credential(&self, url: &str) -> Result<Credential, CliFailure> {
        if let Some(token) = non_empty(self.token.as_deref()) {
            return Ok(Credential::Token(token.to_owned()));
        }
        let selector = ServiceAccountSelector {
            organization: non_empty(self.organization.as_deref()).map(str::to_owned),
            service_account: non_empty(self.service_account.as_deref()).map(str::to_owned),
        };
        if let Some(id_token) = non_empty(self.id_token.as_deref()) {
            return Ok(Credential::Job(JobCredential::from_id_token(id_token, selector)));
        }
        let message = t!(login.not_logged_in);
        let ServerCredentials { token, session } = Credentials::load()?.for_server(url);
        let saved = token.map(Credential::Token).or(session.map(|session| Credential::Session(session.cookie)));
        let job = || JobCredential::from_github_actions(selector).map(Credential::Job);
        saved.or_else(job).ok_or_else(|| CliFailure::InvalidInput(message.to_owned()))
    }
}

/// Returns the saved login session for `url`. Ignores tokens, because they can't review or start break-glass.
pub fn saved_session(url: &str) -> Result<Credential, CliFailure> {
    let message = t!(login.needs_person);
    let session = Credentials::load()?.for_server(url).session;
    session
        .map(|session| Credential::Session(session.cookie))
        .ok_or_else(|| CliFailure::InvalidInput(message.to_owned()))
}

/// Trims a value and treats an empty one as unset, because pipelines set empty variables for missing secrets. Also
/// strips the byte order mark of files saved on Windows.
fn non_empty(text: Option<&str>) -> Option<&str> {
    text.map(|text| text.trim_start_matches('\u{feff}').trim()).filter(|text| !text.is_empty())
}
