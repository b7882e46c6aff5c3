//! Restores an earlier version of a policy.

use super::ChangeReason;
use super::change::change;
use super::save::{PolicySaveResult, load_save_result};
use crate::store::policies;
use crate::{Caller, Error, System};
use governance::Permission;
use governance::ids::TemplateId;
use governance::policy::{Change, PolicyBody};

/// Saves a new version with the content of an earlier one. The versions in between stay in the history. Needs
/// `policies.manage`. If the policy is bound, the new version can require approval.
///
/// Fails with [`Error::Invalid`] if the earlier version refers to something that no longer exists, and otherwise like
/// [`super::save`].
#[tracing::instrument(skip_all)]
pub async fn restore(
    system: &System,
    caller: &Caller,
    id: TemplateId,
    number: u32,
    reason: impl Into<ChangeReason>,
) -> Result<PolicySaveResult, Error> {
    let reason = reason.into();
    let read = system.store.read().await?;
    read.authorize(caller, Permission::PoliciesManage).await?;
    let stored = policies::find(&read, caller.organization, id).await?;
    let template = policies::find_version(&read, id, number).await?.template;
    if stored.archived_at.is_some() {
        return Err(Error::Conflict(t!(policies.archived).to_owned()));
    }
    drop(read);
    let base = stored.current.version;
    let outcome = change(system, caller, reason, None, |facts| {
        // Validate again, because the version can refer to something that has been deleted since.
        PolicyBody::from_template(&template, &facts.roster).check_for_save(&facts.roster, facts.resources.actions())?;
        Ok(Change::Save { policy: id, base, template }.into())
    })
    .await?;
    load_save_result(system, caller, id, outcome).await
}
