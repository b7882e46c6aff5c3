//! Creates custom actions.

use super::schema::with_schema_errors;
use super::{schema_errors, show};
use crate::policies::ChangeReason;
use crate::policies::change::change;
use crate::{Caller, Error, System};
use governance::organization::action::ActionBody;
use governance::policy::{Change, ChangeSet};
use governance::wire::actions::ActionView;

/// Creates a custom action, or returns an identical one that already exists. Policies that cover all actions protect it
/// immediately. Needs `policies.manage`.
#[operation]
pub async fn create(system: &System, caller: &Caller, body: &ActionBody) -> Result<ActionView, Error> {
    let action = with_schema_errors(body.check(), schema_errors(system, body).await?)?;
    let key = action.definition.action;
    change(system, caller, ChangeReason::default(), None, |facts| {
        let same = facts.resources.actions().custom_for(key) == Some(&action);
        Ok(if same { ChangeSet::default() } else { Change::CreateAction { action }.into() })
    })
    .await?;
    show(system, caller, key).await
}
