//! Finds problems in an organization's policies, analyzed as a whole.

use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::authoring::analysis::{self, PolicyFinding, PolicyFlaw};
use governance::ids::{OrganizationId, TemplateId};
use governance::wire::directory::TokenScope;
use governance::wire::editor::{Draft, with_teams};
use governance::{Facts, Permission, Policy};

/// Returns the findings for the live policies, sorted by policy name. Every member can see them.
#[operation]
pub async fn findings(system: &System, caller: &Caller) -> Result<Vec<PolicyFinding>, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    drop(tx);
    analyze_cached(system, caller.organization, facts).await
}

/// Returns the findings that a new policy would have with its new teams, leaving out the finding that it's unbound.
/// Writes nothing. Needs `policies.manage`.
#[operation]
pub async fn findings_for_new_policy(
    system: &System,
    caller: &Caller,
    draft: &Draft,
) -> Result<Vec<PolicyFinding>, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::PoliciesManage).await?;
    let mut with_new_policy = facts::load(&tx, caller.organization).await?;
    drop(tx);
    with_new_policy.roster = with_teams(with_new_policy.roster, &draft.new_teams, Some(caller.member));
    let template = draft.body.check_for_save(&with_new_policy.roster, with_new_policy.resources.actions())?;
    let (id, now): (TemplateId, _) = (system.new_id(), system.now());
    with_new_policy.policies.policies.push(Policy { id, version: 1, template });
    let mut found = system.analyses().run(move || analysis::findings(&with_new_policy, now)).await?;
    found.retain(|finding| finding.policy.id == id.0 && finding.code != PolicyFlaw::Unbound);
    Ok(found)
}

/// Analyzes an organization's facts, or returns the cached findings for the same facts.
pub(super) async fn analyze_cached(
    system: &System,
    organization: OrganizationId,
    facts: Facts,
) -> Result<Vec<PolicyFinding>, Error> {
    let now = system.now();
    let facts = facts.without_sessions();
    let analyses = system.analyses().clone();
    if let Some(found) = analyses.cached_findings(organization, &facts, now) {
        return Ok(found);
    }
    let work = move || {
        // Check the cache again, because another analysis might have filled it while this one waited for a permit.
        let recalled = analyses.cached_findings(organization, &facts, now);
        recalled.unwrap_or_else(|| {
            let found = analysis::findings(&facts, now);
            analyses.cache_findings(organization, facts, now, found.clone());
            found
        })
    };
    system.analyses().run(work).await
}
