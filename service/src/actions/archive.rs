//! Archives and restores custom actions.

use super::{action_for_key, show};
use crate::policies::ChangeReason;
use crate::policies::change::change;
use crate::{Caller, Error, System};
use governance::organization::action::CustomKey;
use governance::policy::Change;
use governance::wire::actions::ActionView;

/// Archives an action, so that new requests can't use it. Open requests continue. Needs `policies.manage`.
///
/// Fails with [`Error::Conflict`] if a policy names the action, or the action is built in.
#[operation]
pub async fn archive(system: &System, caller: &Caller, key: CustomKey) -> Result<ActionView, Error> {
    let action = action_for_key(key);
    change(system, caller, ChangeReason::default(), None, |_| Ok(Change::ArchiveAction { action }.into())).await?;
    show(system, caller, action).await
}

/// Restores an archived action. Needs `policies.manage`. Fails with [`Error::Conflict`] for a built-in action.
#[operation]
pub async fn restore(system: &System, caller: &Caller, key: CustomKey) -> Result<ActionView, Error> {
    let action = action_for_key(key);
    change(system, caller, ChangeReason::default(), None, |_| Ok(Change::RestoreAction { action }.into())).await?;
    show(system, caller, action).await
}
