//! Archiving an action, and taking it back.

use super::{named, show};
use crate::policies::ChangeReason;
use crate::policies::change::change;
use crate::{Caller, Error, System};
use governance::action::CustomKey;
use governance::policy::Change;
use governance::wire::actions::ActionView;

/// Archives an action: no new request can name it. Requests that are open go on. Needs `policies.manage`.
///
/// # Errors
/// [`Error::NotFound`], a missing permission; [`Error::Conflict`] while a policy names it, and for a built-in action.
#[tracing::instrument(skip_all)]
pub async fn archive(system: &System, caller: &Caller, key: CustomKey) -> Result<ActionView, Error> {
    let action = named(key);
    change(system, caller, ChangeReason::default(), None, |_| Ok(Change::ArchiveAction { action }.into())).await?;
    show(system, caller, action).await
}

/// Makes an archived action available again. Needs `policies.manage`.
///
/// # Errors
/// [`Error::NotFound`], a missing permission; [`Error::Conflict`] for a built-in action.
#[tracing::instrument(skip_all)]
pub async fn restore(system: &System, caller: &Caller, key: CustomKey) -> Result<ActionView, Error> {
    let action = named(key);
    change(system, caller, ChangeReason::default(), None, |_| Ok(Change::RestoreAction { action }.into())).await?;
    show(system, caller, action).await
}
