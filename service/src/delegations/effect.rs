//! Finds out whose delegations make a difference.

use crate::store::facts;
use crate::{Caller, Error, System};
use governance::ids::MemberId;
use governance::policy::Mode;
use governance::policy::approvers::eligibility;
use governance::wire::delegations::DelegationView;
use governance::wire::directory::TokenScope;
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
    let enforced = facts.policies.bindings.iter().filter(|binding| binding.mode == Mode::Enforce);
    let policies = enforced.filter_map(|binding| facts.policies.policy(binding.policy));
    let accepting: Vec<_> = policies.filter(|policy| policy.template.allow_delegates).collect();
    let delegators = delegations.iter().map(|delegation| MemberId(delegation.delegator.id));
    let can_approve =
        |id: &MemberId| accepting.iter().any(|policy| eligibility(policy, *id, None, &facts.roster).is_eligible());
    Ok(delegators.filter(can_approve).collect())
}
