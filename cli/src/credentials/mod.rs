//! The credentials that `login` saves for each server: an API token, a session, or both.
//!
//! They are stored in one file. Only the owner can access the file and its folder.

mod file;

use crate::client::CliFailure;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Credentials {
    /// Keyed by server URL, without a trailing slash.
    servers: BTreeMap<String, ServerCredentials>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServerCredentials {
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub session: Option<SavedSession>,
}

/// A member's login session.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedSession {
    /// The cookie as `name=value`.
    pub cookie: String,
}

impl Credentials {
    /// Loads the credentials, which are empty if the file doesn't exist. Fails if other users can read the file.
    pub fn load() -> Result<Self, CliFailure> {
        file::path().map_or_else(|| Ok(Self::default()), |path| file::load(&path))
    }

    pub fn save(&self) -> Result<(), CliFailure> {
        let no_config_folder = || CliFailure::InvalidInput(t!(login.nowhere_to_save).to_owned());
        file::save(&file::path().ok_or_else(no_config_folder)?, self)
    }

    pub fn for_server(&self, url: &str) -> ServerCredentials {
        self.servers.get(url).cloned().unwrap_or_default()
    }

    pub fn update(&mut self, url: &str, change: impl FnOnce(&mut ServerCredentials)) {
        change(self.servers.entry(url.to_owned()).or_default());
    }

    pub fn remove(&mut self, url: &str) -> Option<ServerCredentials> {
        self.servers.remove(url)
    }

    /// Returns the server's URL if exactly one server has saved credentials.
    pub fn only_server(&self) -> Option<String> {
        let mut servers = self.servers.keys();
        servers.next().filter(|_| servers.next().is_none()).cloned()
    }
}
