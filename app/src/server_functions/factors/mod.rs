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

use service::accounts::factors::Added;

use crate::session::visit;
use crate::{Refused, form};

const HERE: &str = "/account#second-factor";

/// Records a newly added factor in the session, and redirects. After the first factor, the next page shows the recovery
/// codes.
async fn added(added: Added, notice: &str) -> Result<(), Refused> {
    if added.can_confirm {
        visit()?.note_proof(added.confirmation.into()).await?;
    } else {
        visit()?.note_second_factor().await?;
    }
    if added.recovery_codes.is_empty() {
        form::done(HERE, notice);
    } else {
        form::done_with_secret("/account/recovery-codes", notice, added.recovery_codes.join("\n"));
    }
    Ok(())
}
