//! Server functions that add, remove and verify second factors.

mod add_app;
mod add_passkey;
mod confirm;
mod finish_login;
mod log_in;
mod options;
mod remove;
mod rename;
mod renew_codes;

pub use add_app::AddApp;
pub use add_passkey::AddPasskey;
pub use confirm::Confirm;
pub use finish_login::FinishLogin;
pub use log_in::LogInWithPasskey;
pub use options::{PasskeyToCreate, PasskeyToUse};
pub use remove::RemoveFactor;
pub use rename::RenameFactor;
pub use renew_codes::RenewRecoveryCodes;

use service::accounts::factors::AddedFactor;

use crate::session::visit;
use crate::{AppError, form};

const SECOND_FACTORS_URL: &str = "/account#second-factor";

/// Records a new factor's use in the session, and redirects. After a first factor, the next page shows recovery codes.
async fn finish_adding_factor(added: AddedFactor, notice: &str) -> Result<(), AppError> {
    if added.can_confirm {
        visit()?.record_proof(added.confirmation.into()).await?;
    } else {
        visit()?.record_second_factor_use().await?;
    }
    if added.recovery_codes.is_empty() {
        form::redirect_with_notice(SECOND_FACTORS_URL, notice);
    } else {
        form::redirect_with_secret("/account/recovery-codes", notice, added.recovery_codes.join("\n"));
    }
    Ok(())
}
