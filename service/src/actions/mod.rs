//! An organization's built-in and custom actions. Changes use the same path as policy changes
//! ([`crate::policies::change`]), so that a policy file can change both at once.

mod archive;
mod change;
mod create;
mod protection;
pub(crate) mod schema;

pub use archive::{archive, restore};
pub use change::change;
pub use create::create;
pub use protection::{policy_counts, protecting_policies};

use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::FieldErrors;
use governance::organization::action::{Action, ActionBody, Actions, CustomKey};
use governance::wire::actions::ActionView;
use governance::wire::directory::TokenScope;

/// Returns all actions of the caller's organization. Every member can see them.
#[operation]
pub async fn list(system: &System, caller: &Caller) -> Result<Actions, Error> {
    // A token that can change actions can also read them.
    caller.require_scope(TokenScope::RequestsRead).or_else(|_| caller.require_scope(TokenScope::PoliciesManage))?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    Ok(facts::resources(&tx, caller.organization).await?.actions().clone())
}

#[operation]
pub async fn show(system: &System, caller: &Caller, action: Action) -> Result<ActionView, Error> {
    ActionView::for_action(action, &list(system, caller).await?).ok_or(Error::NotFound(t!(errors.action)))
}

/// Returns the built-in action with this key, or else the custom action.
fn action_for_key(key: CustomKey) -> Action {
    key.as_str().parse().unwrap_or(Action::Custom(key))
}

async fn schema_errors(system: &System, body: &ActionBody) -> Result<FieldErrors, Error> {
    system.schemas().check_schema("payloadSchema", body).await
}
