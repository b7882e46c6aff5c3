//! The actions that an organization protects: the built-in ones, and those that it defines itself. Changes go the way of
//! policies ([`crate::policies::change`]), so that a policy file can make both at once.

mod archive;
mod change;
mod create;
mod protection;
pub(crate) mod schema;

pub use archive::{archive, restore};
pub use change::change;
pub use create::create;
pub use protection::{protected, protecting};

use crate::store::facts;
use crate::{Caller, Error, System};
use governance::FieldErrors;
use governance::action::{Action, ActionBody, Actions, CustomKey};
use governance::wire::actions::ActionView;
use governance::wire::directory::TokenScope;

/// All actions of the caller's organization. Every member may see them.
///
/// # Errors
/// A token without the scope for it.
#[tracing::instrument(skip_all)]
pub async fn known(system: &System, caller: &Caller) -> Result<Actions, Error> {
    // Who may change them is shown them.
    caller.scope(TokenScope::RequestsRead).or_else(|_| caller.scope(TokenScope::PoliciesManage))?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    Ok(facts::directory(&tx, caller.organization).await?.actions().clone())
}

/// One action.
///
/// # Errors
/// [`Error::NotFound`].
#[tracing::instrument(skip_all)]
pub async fn show(system: &System, caller: &Caller, action: Action) -> Result<ActionView, Error> {
    ActionView::of(action, &known(system, caller).await?).ok_or(Error::NotFound(t!(errors.action)))
}

/// The action that a key names. That of a built-in one is a key, too.
fn named(key: CustomKey) -> Action {
    key.as_str().parse().unwrap_or(Action::Custom(key))
}

async fn schema_faults(system: &System, body: &ActionBody) -> Result<FieldErrors, Error> {
    system.schemas().check_schema("payloadSchema", body).await
}
