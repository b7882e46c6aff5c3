//! What is wrong with the policies of an organization, taken together.

use crate::store::facts;
use crate::{Caller, Error, System};
use governance::analysis::{self, PolicyFinding, PolicyFlaw};
use governance::ids::{OrganizationId, TemplateId};
use governance::policy::PolicyBody;
use governance::wire::directory::TokenScope;
use governance::{Facts, Permission, Policy};

/// What analysis finds wrong with the live policies, in the order of their names. Every member may
/// see it.
#[tracing::instrument(skip_all)]
pub async fn findings(system: &System, caller: &Caller) -> Result<Vec<PolicyFinding>, Error> {
    caller.scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    drop(tx);
    found(system, caller.organization, facts).await
}

/// What analysis would find wrong with a policy that is new, but for it being bound nowhere yet. Nothing is written.
/// Needs `policies.manage`.
///
/// # Errors
/// [`Error::Invalid`] with every field that could not be saved.
#[tracing::instrument(skip_all)]
pub async fn findings_of_new(system: &System, caller: &Caller, body: &PolicyBody) -> Result<Vec<PolicyFinding>, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::PoliciesManage).await?;
    let mut saved = facts::load(&tx, caller.organization).await?;
    drop(tx);
    let template = body.check_for_save(&saved.roster, saved.directory.actions())?;
    let (id, now): (TemplateId, _) = (system.new_id(), system.now());
    saved.policies.policies.push(Policy { id, version: 1, template });
    let mut found = system.analyses().run(move || analysis::findings(&saved, now)).await?;
    found.retain(|finding| finding.policy.id == id.0 && finding.code != PolicyFlaw::Unbound);
    Ok(found)
}

/// What analysis finds on the facts of an organization, remembered for the next look at the same.
pub(super) async fn found(
    system: &System,
    organization: OrganizationId,
    facts: Facts,
) -> Result<Vec<PolicyFinding>, Error> {
    let now = system.now();
    let analyses = system.analyses().clone();
    if let Some(found) = analyses.recall(organization, &facts, now) {
        return Ok(found);
    }
    let work = move || {
        // Whoever had the turn before may have looked for the same.
        let recalled = analyses.recall(organization, &facts, now);
        recalled.unwrap_or_else(|| {
            let found = analysis::findings(&facts, now);
            analyses.remember(organization, facts, now, found.clone());
            found
        })
    };
    system.analyses().run(work).await
}
