//! Second factors: adding and removing them, and proving with one who one is.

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

/// Where the reader's second factors are.
const HERE: &str = "/account#second-factor";

/// Ends a form that added one. With the first one, it leads to the recovery codes.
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
