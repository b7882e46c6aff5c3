//! Creates a policy together with its binding and the teams that it needs.

use super::ChangeReason;
use super::change::change_in_transaction;
use super::create::load_policy_view;
use crate::directory::teams;
use crate::store::database::idempotency::{find_created, record_created, retry_on_conflict};
use crate::store::organization::facts;
use crate::{Caller, Error, Idempotency, System, bindings};
use governance::Permission;
use governance::ids::TemplateId;
use governance::policy::{Change, Mode, PolicyBody};
use governance::wire::policies::{ChangeOutcome, PlaceBody, PolicyView};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewPolicy {
    pub body: PolicyBody,
    /// Team names. Missing teams are created, with the caller as their first member.
    pub new_teams: Vec<String>,
    /// The resource to bind the policy to. `None` leaves it unbound.
    pub place: Option<PlaceBody>,
    pub mode: Mode,
}

/// Atomically creates a policy, its binding and its missing teams. The policy exists immediately, but the binding can
/// require approval. Needs `policies.manage`, and `members.manage` for new teams.
///
/// Fails with [`Error::Conflict`] if the idempotency key has already created a policy.
#[tracing::instrument(skip_all)]
pub async fn create_bound(
    system: &System,
    caller: &Caller,
    new: &NewPolicy,
    reason: impl Into<ChangeReason>,
    key: Option<&Idempotency>,
) -> Result<(PolicyView, Option<ChangeOutcome>), Error> {
    let reason = &reason.into();
    retry_on_conflict(key, || async {
        let tx = system.store.write_as(caller).await?;
        tx.authorize(caller, Permission::PoliciesManage).await?;
        if find_created(&tx, caller, key).await?.is_some() {
            return Err(Error::Conflict(t!(policies.already_created).to_owned()));
        }
        teams::create_missing(&tx, system, caller, &new.new_teams).await?;
        let id: TemplateId = system.new_id();
        let unbound = facts::load(&tx, caller.organization).await?;
        let template = new.body.check_for_save(&unbound.roster, unbound.resources.actions())?;
        let create = Change::Create { policy: id, template };
        change_in_transaction(&tx, system, caller, reason, create.into(), unbound).await?;
        let outcome = match &new.place {
            Some(place) => {
                let created = facts::load(&tx, caller.organization).await?;
                let place = bindings::resolve_place(place, &created.resources)?;
                let bind = Change::Bind { binding: system.new_id(), policy: id, version: 1, place, mode: new.mode };
                change_in_transaction(&tx, system, caller, reason, bind.into(), created).await?
            }
            None => None,
        };
        record_created(&tx, caller, key, id.0, system.now()).await?;
        tx.commit().await?;
        Ok((load_policy_view(system, caller, id).await?, outcome))
    })
    .await
}
