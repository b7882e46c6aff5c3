//! Finds out whose delegations make a difference.

use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::authoring::impact::rosters_at;
use governance::ids::MemberId;
use governance::policy::Mode;
use governance::policy::approvers::eligibility;
use governance::wire::delegations::DelegationView;
use governance::wire::directory::TokenScope;
use governance::{Place, Scope};
use std::collections::BTreeSet;

/// Returns those delegators who can approve under an enforced policy that accepts delegates.
#[operation]
pub async fn effective_delegators(
    system: &System,
    caller: &Caller,
    delegations: &[DelegationView],
) -> Result<BTreeSet<MemberId>, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let resources = &facts.resources;
    let enforced = facts.policies.bindings.iter().filter(|binding| binding.mode == Mode::Enforce);
    let mut accepting = Vec::new();
    for binding in enforced {
        let Some(policy) = facts.policies.policy(binding.policy).filter(|one| one.template.allow_delegates) else {
            continue;
        };
        let places = [Scope::Organization, Scope::Project, Scope::Environment, Scope::Cluster]
            .map(|scope| Place::all(scope, resources));
        let targets = places.into_iter().flatten().map(|place| place.target(resources));
        let covered = targets.filter(|target| binding.place.contains_target(target, resources));
        accepting.extend(rosters_at(policy, covered, &facts).into_iter().map(|roster| (policy, roster)));
    }
    let delegators = delegations.iter().map(|delegation| MemberId(delegation.delegator.id));
    let can_approve =
        |id: &MemberId| accepting.iter().any(|(policy, roster)| eligibility(policy, *id, None, roster).is_eligible());
    Ok(delegators.filter(can_approve).collect())
}
