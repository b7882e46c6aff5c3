//! Saves a new version of a policy.

use super::ChangeReason;
use super::change::change;
use super::view::policy_view;
use crate::store::organization::facts;
use crate::store::policies;
use crate::{Caller, Error, System, bindings};
use governance::Permission;
use governance::ids::TemplateId;
use governance::policy::{Change, ChangeSet, Mode};
use governance::wire::policies::{ChangeOutcome, PlaceBody, PolicyView, VersionBody};

#[derive(Clone, Debug, PartialEq)]
pub struct PolicySaveResult {
    pub policy: PolicyView,
    /// Whether the change took effect or is waiting for approval. `None` if nothing changed.
    pub outcome: Option<ChangeOutcome>,
}

/// Saves a new version, which applies to requests opened after it takes effect. Open requests keep the version that
/// they were opened with. A version identical to the current one isn't saved. Needs `policies.manage`. If the policy is
/// bound, the new version can require approval.
///
/// `new_binding` binds the policy to one more resource. Both changes are approved and take effect together.
///
/// Fails with [`Error::Conflict`] if the policy is archived or someone else has saved a version meanwhile, and with
/// [`Error::Unconfirmed`] on an unconfirmed lockout.
#[operation]
pub async fn save(
    system: &System,
    caller: &Caller,
    id: TemplateId,
    body: &VersionBody,
    new_binding: Option<&PlaceBody>,
) -> Result<PolicySaveResult, Error> {
    let read = system.store.read().await?;
    read.authorize(caller, Permission::PoliciesManage).await?;
    let stored = policies::find(&read, caller.organization, id).await?;
    if stored.archived_at.is_some() {
        return Err(Error::Conflict(t!(policies.archived).to_owned()));
    }
    drop(read);
    let base = body.base_version.unwrap_or(stored.current.version);
    let outcome = change(system, caller, ChangeReason::new(&body.reason, body.confirm), None, |facts| {
        let template =
            body.policy.check_as_version_of(&stored.current.template, &facts.roster, facts.resources.actions())?;
        let template = template.with_line_ends_of(&stored.current.template);
        let current = facts.policies.policy(id);
        // An identical version isn't saved, so the version number stays the same.
        let version =
            if current.is_some_and(|current| current.template == template) { base } else { base.saturating_add(1) };
        let mut changes = vec![Change::Save { policy: id, base, template }];
        if let Some(place) = new_binding {
            let (binding, place) = (system.new_id(), bindings::resolve_place(place, &facts.resources)?);
            changes.push(Change::Bind { binding, policy: id, version, place, mode: Mode::Enforce });
        }
        Ok(ChangeSet { changes })
    })
    .await?;
    load_save_result(system, caller, id, outcome).await
}

/// Reloads a policy after a change, and builds the result.
pub(super) async fn load_save_result(
    system: &System,
    caller: &Caller,
    id: TemplateId,
    outcome: Option<ChangeOutcome>,
) -> Result<PolicySaveResult, Error> {
    let read = system.store.read().await?;
    let facts = facts::load(&read, caller.organization).await?;
    let stored = policies::find(&read, caller.organization, id).await?;
    Ok(PolicySaveResult { policy: policy_view(&stored, &facts)?, outcome })
}
