//! Changes the settings of a cluster's gate. That's a change of policy, so it can require approval.

use crate::policies::ChangeReason;
use crate::{Caller, Error, System};
use governance::Facts;
use governance::ids::ClusterId;
use governance::organization::resources::ClusterGateSettings;
use governance::policy::Change;
use governance::wire::cluster_gates::ClusterGateInput;
use governance::wire::policies::ChangeOutcome;

/// Changes the settings that `input` names. Needs `policies.manage`.
#[operation]
pub async fn update(
    system: &System,
    caller: &Caller,
    id: ClusterId,
    input: ClusterGateInput,
    reason: &str,
) -> Result<ChangeOutcome, Error> {
    edit(system, caller, id, reason, |_, facts| Ok(input.apply_to(id, facts)?)).await
}

pub(crate) async fn edit(
    system: &System,
    caller: &Caller,
    id: ClusterId,
    reason: &str,
    edit: impl FnOnce(&ClusterGateSettings, &Facts) -> Result<ClusterGateSettings, Error>,
) -> Result<ChangeOutcome, Error> {
    let prepare = |facts: &Facts| {
        facts.resources.cluster(id).ok_or(Error::NotFound(t!(errors.cluster)))?;
        let current = facts.resources.gate(id).cloned().unwrap_or_default();
        Ok(Change::SetGate { cluster: id, base: current.digest(), settings: edit(&current, facts)? }.into())
    };
    let outcome = crate::policies::change::change(system, caller, ChangeReason::from(reason), None, prepare).await?;
    Ok(outcome.unwrap_or(ChangeOutcome::Done { request: None }))
}
