//! Updates the definition of a custom action.

use super::schema::with_schema_errors;
use super::{action_for_key, schema_errors, show};
use crate::policies::ChangeReason;
use crate::policies::change::change as make;
use crate::{Caller, Error, System};
use governance::Action;
use governance::organization::action::{ActionBody, CustomKey};
use governance::policy::Change;
use governance::wire::actions::ActionView;

/// Updates an action's definition. The key can't change, and existing requests keep the definition that they were
/// opened with. Needs `policies.manage`.
///
/// Fails with [`Error::Conflict`] if the change would exempt the action from a policy or a freeze, if the body omits
/// the action's existing schema, or if the action is built in.
#[operation]
pub async fn change(system: &System, caller: &Caller, key: CustomKey, body: &ActionBody) -> Result<ActionView, Error> {
    let action = action_for_key(key);
    let faults = schema_errors(system, body).await?;
    make(system, caller, ChangeReason::default(), None, |facts| {
        let before = facts.resources.actions().custom_for(action).ok_or_else(|| match action {
            Action::Custom(_) => Error::NotFound(t!(errors.action)),
            built_in => Error::Conflict(t!(actions.built_in, action = built_in)),
        })?;
        if !body.key.trim().is_empty() && !body.key.trim().eq_ignore_ascii_case(key.as_str()) {
            return Err(Error::field("key", t!(actions.key_fixed, key)));
        }
        let after = with_schema_errors(ActionBody { key: key.to_string(), ..body.clone() }.check(), faults)?;
        if before.payload_schema.is_some() && body.payload_schema.is_none() {
            return Err(Error::Conflict(t!(actions.schema_left_out).to_owned()));
        }
        Ok(Change::ChangeAction { action: after, base: before.digest() }.into())
    })
    .await?;
    show(system, caller, action).await
}
