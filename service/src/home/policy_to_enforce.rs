//! Finds the policy that a new organization has only tried so far.

use super::setup_progress::covered_targets;
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::policy::Mode;
use governance::wire::Ref;
use governance::wire::directory::TokenScope;

/// Returns the first policy in test mode that covers an environment or a cluster.
#[operation]
pub async fn policy_to_enforce(system: &System, caller: &Caller) -> Result<Option<Ref>, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let facts = facts::load(&tx, caller.organization).await?;

    let mut observing = facts.policies.bindings.iter().filter(|binding| binding.mode == Mode::Observe);
    Ok(observing.find_map(|binding| {
        let policy = facts.policies.policy(binding.policy)?;
        covered_targets(binding, policy, &facts).next()?;
        Some(Ref::new(policy.id.0, &policy.template.name))
    }))
}
