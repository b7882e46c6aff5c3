//! The policy editor's preview: the facts that it is drawn from, the preview itself, and the check before it.

use crate::blocking::blocking_if_many;
use crate::store::facts;
use crate::{Caller, Error, System};
use governance::Permission;
use governance::policy::PolicyBody;
use governance::preview::Draft;
use governance::wire::studio::{StudioFacts, draft};

/// What the preview of a policy is drawn from: everyone with teams and roles, and the zone. Needs
/// `policies.manage`.
///
/// # Errors
/// Without the permission.
#[tracing::instrument(skip_all)]
pub async fn studio(system: &System, caller: &Caller) -> Result<StudioFacts, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::PoliciesManage).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    Ok(StudioFacts::of(&facts, system.now()).read_by(caller.member))
}

/// The preview of a policy that is created with these teams. Nothing is written. Needs `policies.manage`.
///
/// # Errors
/// Without the permission.
#[tracing::instrument(skip_all)]
pub async fn preview(
    system: &System,
    caller: &Caller,
    body: PolicyBody,
    new_teams: Vec<String>,
) -> Result<Draft, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::PoliciesManage).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    drop(tx);
    let (roster, reader, now) = (facts.roster.clone(), caller.member, system.now());
    blocking_if_many(&roster, move || draft(&facts, reader, &body, &new_teams, now)).await
}

/// Whether a policy could be saved as it is. Nothing is written. Needs `policies.manage`.
///
/// # Errors
/// [`Error::Invalid`] with every field that could not be saved.
#[tracing::instrument(skip_all)]
pub async fn check(system: &System, caller: &Caller, body: &PolicyBody) -> Result<(), Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::PoliciesManage).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    body.check_for_save(&facts.roster, facts.directory.actions())?;
    Ok(())
}
