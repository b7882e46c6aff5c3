//! Archives a policy.

use super::change::change;
use crate::store::policies;
use crate::{Caller, Error, System};
use governance::Permission;
use governance::ids::TemplateId;
use governance::policy::Change;
use governance::wire::policies::ChangeOutcome;

/// Archives a policy, which ends its bindings and prevents new ones. Existing requests keep the policy. Needs
/// `policies.manage`. Archiving a bound policy can require approval.
///
/// Fails with [`Error::Conflict`] if the policy is already archived.
#[operation]
pub async fn archive(system: &System, caller: &Caller, id: TemplateId, reason: &str) -> Result<ChangeOutcome, Error> {
    let read = system.store.read().await?;
    read.authorize(caller, Permission::PoliciesManage).await?;
    if policies::find(&read, caller.organization, id).await?.archived_at.is_some() {
        return Err(Error::Conflict(t!(policies.already_archived).to_owned()));
    }
    drop(read);
    let done = change(system, caller, reason.into(), None, |_| Ok(Change::Archive { policy: id }.into())).await?;
    Ok(done.unwrap_or(ChangeOutcome::Done { request: None }))
}
