//! Loads the state of the user's second factors for the account and login pages.

use service::accounts::factors::{self, OwnFactors};
use service::accounts::providers;

use crate::AppError;
use crate::session::visit;

/// The user's second factors. Can be loaded even if the user is locked out of all organizations until they add one.
#[derive(Clone, Debug)]
pub(super) struct SecondFactors {
    pub(super) own: OwnFactors,
    /// Whether the user confirmed their identity recently enough to change their factors.
    pub(super) can_change: bool,
    /// Whether browsers support passkeys at the server's public URL.
    pub(super) has_passkeys: bool,
    /// Whether the user has a password that this server accepts.
    pub(super) has_password: bool,
}

impl SecondFactors {
    /// Loads the factors of the logged-in user.
    pub(super) async fn load() -> Result<Self, AppError> {
        let visit = visit()?;
        let (system, login) = (visit.system(), visit.login().await?);
        let own = factors::list(system, login).await?;
        let can_change = own.can_change(visit.proof().await?, system.now());
        let has_password = providers::has_password(system, login).await?;
        Ok(Self { own, can_change, has_passkeys: factors::has_passkeys(system), has_password })
    }
}
