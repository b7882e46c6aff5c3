//! Gives the command a session of its own, from the session of a browser.

use service::accounts::command_login::{self, CommandLogin};
use service::accounts::{SignedIn, sessions};
use service::{Error, OrInternal};

use super::Visit;
use super::proof::SECOND_FACTOR_USED_KEY;

impl Visit {
    /// The session key for the storage key of the browser's session, with which this one ends.
    pub const PARENT_KEY: &str = "parent";

    /// Returns a code for the command that knows the text behind `challenge`.
    pub async fn issue_command_code(&self, challenge: String) -> Result<String, Error> {
        let signed_in = SignedIn { organization: self.caller().await?.organization, login: self.login().await? };
        // A chain of sessions must end with its first.
        let parent = match self.session().get::<String>(Self::PARENT_KEY).await.or_internal()? {
            Some(parent) => parent,
            None => sessions::key(&self.session_id().ok_or(Error::Unauthenticated)?),
        };
        let has_second_factor = self.session().get(SECOND_FACTOR_USED_KEY).await.or_internal()? == Some(true);
        command_login::issue(self.system(), &CommandLogin::new(signed_in, parent, has_second_factor, challenge)).await
    }

    /// Logs in without a proof, so whatever needs a recent second factor still asks for one.
    pub async fn log_in_command(&self, code: &str, verifier: &str) -> Result<(), Error> {
        let login = command_login::redeem(self.system(), code, verifier).await?;
        self.complete_login(login.signed_in(), None).await?;
        if login.has_second_factor {
            self.record_second_factor_use().await?;
        }
        self.session().insert(Self::PARENT_KEY, login.browser_session).await.or_internal()
    }
}
