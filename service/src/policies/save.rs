//! Saving a new version.

use super::ChangeReason;
use super::change::change;
use super::view::view;
use crate::store::{facts, policies};
use crate::{Caller, Error, System, bindings};
use governance::Permission;
use governance::ids::TemplateId;
use governance::policy::{Change, ChangeSet, Mode};
use governance::wire::policies::{Gated, PlaceBody, PolicyView, VersionBody};

/// What came of saving.
#[derive(Clone, Debug, PartialEq)]
pub struct Saved {
    /// The policy as it is now.
    pub policy: PolicyView,
    /// Whether it took effect or waits for approval; `None` where nothing was changed.
    pub outcome: Option<Gated>,
}

/// Saves a new version, which gates every request that is opened once it is in force. Requests that
/// are open keep the version that they were opened with. Needs `policies.manage`; where the policy
/// is bound, the version may have to be approved first.
///
/// A version that says the same as the current one is not saved.
///
/// # Errors
/// [`Error::Invalid`] with every field that cannot be accepted; [`Error::Conflict`] where the
/// policy is archived or somebody else saved a version meanwhile; [`Error::Unconfirmed`] where it would lock somebody
/// out; violations.
#[tracing::instrument(skip_all)]
pub async fn save(system: &System, caller: &Caller, id: TemplateId, body: &VersionBody) -> Result<Saved, Error> {
    save_and_bind(system, caller, id, body, None).await
}

/// The same, and binds the policy to one more place. Both take effect together, and wait for approval together.
///
/// # Errors
/// As [`save`] and [`bindings::bind`].
#[tracing::instrument(skip_all)]
pub async fn save_and_bind(
    system: &System,
    caller: &Caller,
    id: TemplateId,
    body: &VersionBody,
    also_at: Option<&PlaceBody>,
) -> Result<Saved, Error> {
    let read = system.store.read().await?;
    read.authorize(caller, Permission::PoliciesManage).await?;
    let stored = policies::find(&read, caller.organization, id).await?;
    if stored.archived_at.is_some() {
        return Err(Error::Conflict(t!(policies.archived).to_owned()));
    }
    drop(read);
    let base = body.base_version.unwrap_or(stored.current.version);
    let outcome = change(system, caller, ChangeReason::new(&body.reason, body.confirm), None, |facts| {
        let template = body.policy.check_for_save(&facts.roster, facts.directory.actions())?;
        let known = facts.policies.policy(id);
        // A version that says the same isn't saved.
        let version = if known.is_some_and(|known| known.template == template) { base } else { base.saturating_add(1) };
        let mut changes = vec![Change::Save { policy: id, base, template }];
        if let Some(place) = also_at {
            let (binding, place) = (system.new_id(), bindings::place(place, &facts.directory)?);
            changes.push(Change::Bind { binding, policy: id, version, place, mode: Mode::Enforce });
        }
        Ok(ChangeSet { changes })
    })
    .await?;
    saved(system, caller, id, outcome).await
}

/// The policy as it is after a change of it.
pub(super) async fn saved(
    system: &System,
    caller: &Caller,
    id: TemplateId,
    outcome: Option<Gated>,
) -> Result<Saved, Error> {
    let read = system.store.read().await?;
    let facts = facts::load(&read, caller.organization).await?;
    let stored = policies::find(&read, caller.organization, id).await?;
    Ok(Saved { policy: view(&stored, &facts)?, outcome })
}
