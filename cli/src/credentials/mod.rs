//! The credentials that `login` saves for each server: an API token, a session, or both.
//!
//! They are stored in one file. Only the owner can access the file and its folder.

mod file;

use crate::client::Failure;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The saved credentials of all servers.
#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Credentials {
    /// Keyed by server URL, without a trailing slash.
    servers: BTreeMap<String, Kept>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Kept {
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub session: Option<Session>,
}

/// A member's login session.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Session {
    /// The cookie as `name=value`.
    pub cookie: String,
    pub email: String,
}

impl Credentials {
    /// Loads the credentials, which are empty if the file doesn't exist. Fails if other users can read the file.
    pub fn load() -> Result<Self, Failure> {
        file::path().map_or_else(|| Ok(Self::default()), |path| file::load(&path))
    }

    /// Replaces the credentials file.
    pub fn save(&self) -> Result<(), Failure> {
        let nowhere = || Failure::Unusable(t!(login.nowhere_to_save).to_owned());
        file::save(&file::path().ok_or_else(nowhere)?, self)
    }

    pub fn of(&self, url: &str) -> Kept {
        self.servers.get(url).cloned().unwrap_or_default()
    }

    pub fn change(&mut self, url: &str, change: impl FnOnce(&mut Kept)) {
        change(self.servers.entry(url.to_owned()).or_default());
    }

    pub fn forget(&mut self, url: &str) -> Option<Kept> {
        self.servers.remove(url)
    }

    /// Returns the server's URL if exactly one server has saved credentials.
    pub fn only_server(&self) -> Option<String> {
        let mut servers = self.servers.keys();
        servers.next().filter(|_| servers.next().is_none()).cloned()
    }
}
