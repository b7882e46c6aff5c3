//! An organization's directory: its people and its resources.
//!
//! | module | operations | changes need |
//! |---|---|---|
//! | [`members`], [`teams`] | list, show, create, update, delete | `members.manage` |
//! | [`duplicates`] | list members who are the same person, choose which to keep, or separate them | `members.manage` |
//! | [`erasure`] | erase a member's personal data | `members.manage`, and the owner role |
//! | [`org_roles`], [`organization`] | list, create, update, delete, settings | `organization.manage` |
//! | [`projects`], [`environments`], [`clusters`] | list, show, create, update, delete | `resources.manage` |
//! | [`import`], [`production`] | create projects from a list, and let environments count as production | `resources.manage` |
//!
//! Every member can read the directory, and so can tokens with the scope `requests.read`. Freezing, unfreezing and
//! deleting a project go through the gate: see [`crate::requests::gated`].
//!
//! Two rules prevent directory changes from bypassing approvals:
//!
//! - No one can grant a role with permissions that they lack. Only owners can add or remove owners, and one active
//!   owner always remains (`grants`).
//! - Policies match targets by environment, cluster, environment name and labels. If a binding applies, a change that
//!   could remove a target from its policy also needs `policies.manage`. Such changes are deleting, renaming, labelling
//!   or moving an environment, and deleting a cluster or changing its labels or its environment name. If it lifts a
//!   guarded policy, it's a request (`resource_changes`). Reusing another resource's name can't bypass such a policy
//!   (`name_reuse`).
//!
//! Memberships that a provider's groups determine can't be changed here ([`crate::accounts::providers`]).
//!
//! A change to members, teams or org roles needs confirmation if it would make policies or pending requests impossible
//! to satisfy (`impact`).

mod additions;
pub mod clusters;
mod coverage_loss;
pub mod duplicates;
pub mod environments;
pub mod erasure;
pub(crate) mod grants;
pub(crate) mod impact;
pub mod import;
pub(crate) mod lost_rights;
pub mod members;
pub mod message_settings;
mod name_reuse;
mod naming;
pub mod org_roles;
pub mod organization;
mod policy_guards;
pub mod production;
pub mod projects;
pub(crate) mod resource_changes;
pub mod slugs;
pub mod teams;
mod views;

pub use resource_changes::Saved;

use crate::store::Tx;
use crate::{Caller, Error, System};
use governance::wire::directory::TokenScope;

/// Begins a read transaction, after checking that the caller can read the directory.
pub(crate) async fn begin_read(system: &System, caller: &Caller) -> Result<Tx, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    Ok(tx)
}
