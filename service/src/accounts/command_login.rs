//! The one-time code with which a browser's session logs the command in (RFC 8252, with PKCE of RFC 7636).

use super::SignedIn;
use crate::store::identity::sessions::{self, Record};
use crate::{Error, OrInternal, System, secret};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use chrono::TimeDelta;
use governance::ids::{LoginId, OrganizationId};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

const CODE_TTL: TimeDelta = TimeDelta::minutes(2);

/// The login that a code stands for.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommandLogin {
    login: LoginId,
    organization: OrganizationId,
    /// The [key](sessions::key) of the browser's session.
    pub browser_session: String,
    /// Whether that session has passed a second factor.
    pub has_second_factor: bool,
    challenge: String,
}

impl CommandLogin {
    pub const fn new(signed_in: SignedIn, browser_session: String, has_second_factor: bool, challenge: String) -> Self {
        Self {
            login: signed_in.login,
            organization: signed_in.organization,
            browser_session,
            has_second_factor,
            challenge,
        }
    }

    pub const fn signed_in(&self) -> SignedIn {
        SignedIn { login: self.login, organization: self.organization }
    }
}

/// A code is stored like a session. No cookie can name it, because a session's ID has no space.
fn storage_id(code: &str) -> String {
    format!("command {code}")
}

/// Returns a new code.
#[operation]
pub async fn issue(system: &System, login: &CommandLogin) -> Result<String, Error> {
    let code = secret::random();
    let now = system.now();
    let data = serde_json::to_vec(login).or_internal()?;
    let record = Record {
        key: sessions::key(&storage_id(&code)),
        login: None,
        data,
        created_at: now,
        expires_at: now + CODE_TTL,
    };
    let tx = system.store.write().await?;
    sessions::insert(&tx, &record).await?;
    tx.commit().await?;
    Ok(code)
}

/// Uses up a code, also if the verifier is wrong. Fails with [`Error::Invalid`] unless both are right, and the browser
/// is still logged in.
#[operation]
pub async fn redeem(system: &System, code: &str, verifier: &str) -> Result<CommandLogin, Error> {
    let invalid = || Error::field("code", t!(accounts.command_code_invalid));
    let id = storage_id(code.trim());
    let tx = system.store.write().await?;
    let record = sessions::find(&tx, &id, system.now()).await?.ok_or_else(invalid)?;
    let login: CommandLogin = serde_json::from_slice(&record.data).or_internal()?;
    let is_first_use = sessions::take(&tx, &id).await?;
    let is_logged_in = sessions::exists(&tx, &login.browser_session, system.now()).await?;
    tx.commit().await?;
    let is_verified = URL_SAFE_NO_PAD.encode(Sha256::digest(verifier)) == login.challenge;
    if is_first_use && is_logged_in && is_verified { Ok(login) } else { Err(invalid()) }
}
