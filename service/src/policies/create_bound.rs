//! Creating a policy together with what makes it work: the place where it applies, and the teams that it needs.

use super::ChangeReason;
use super::change::change_in;
use super::create::view_of;
use crate::directory::teams;
use crate::store::facts;
use crate::store::idempotency::{once, recall, remember};
use crate::{Caller, Error, Idempotency, System, bindings};
use governance::Permission;
use governance::ids::TemplateId;
use governance::policy::{Change, Mode, PolicyBody};
use governance::wire::policies::{Gated, PlaceBody, PolicyView};

/// A new policy, and where it applies.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewPolicy {
    pub body: PolicyBody,
    /// Names of teams. Those that don't exist are created, with the caller as their first member.
    pub new_teams: Vec<String>,
    /// Where it's bound; `None` binds it nowhere yet.
    pub place: Option<PlaceBody>,
    pub mode: Mode,
}

/// Creates a policy, binds it, and creates the teams that it needs: all of it, or nothing. The policy is there at once,
/// while its binding may have to be approved first. Needs `policies.manage`, and for new teams `members.manage`.
///
/// # Errors
/// As [`super::create`] and [`bindings::bind`]; [`Error::Conflict`] where the key created one before.
#[tracing::instrument(skip_all)]
pub async fn create_bound(
    system: &System,
    caller: &Caller,
    new: &NewPolicy,
    why: impl Into<ChangeReason>,
    key: Option<&Idempotency>,
) -> Result<(PolicyView, Option<Gated>), Error> {
    let why = &why.into();
    once(key, || async {
        let tx = system.store.write_as(caller).await?;
        tx.authorize(caller, Permission::PoliciesManage).await?;
        if recall(&tx, caller, key).await?.is_some() {
            return Err(Error::Conflict(t!(policies.already_created).to_owned()));
        }
        teams::create_missing(&tx, system, caller, &new.new_teams).await?;
        let id: TemplateId = system.new_id();
        let unbound = facts::load(&tx, caller.organization).await?;
        let template = new.body.check_for_save(&unbound.roster, unbound.directory.actions())?;
        let create = Change::Create { policy: id, template };
        change_in(&tx, system, caller, why, create.into(), unbound).await?;
        let gated = match &new.place {
            Some(place) => {
                let created = facts::load(&tx, caller.organization).await?;
                let place = bindings::place(place, &created.directory)?;
                let bind = Change::Bind { binding: system.new_id(), policy: id, version: 1, place, mode: new.mode };
                change_in(&tx, system, caller, why, bind.into(), created).await?
            }
            None => None,
        };
        remember(&tx, caller, key, id.0, system.now()).await?;
        tx.commit().await?;
        Ok((view_of(system, caller, id).await?, gated))
    })
    .await
}
