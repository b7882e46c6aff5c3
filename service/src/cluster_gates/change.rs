//! Changes the settings of a cluster's gate. That's a change of policy, so it can require approval.

use crate::policies::ChangeReason;
use crate::{Caller, Error, System};
use governance::Facts;
use governance::ids::ClusterId;
use governance::organization::resources::GateSettings;
use governance::policy::Change;
use governance::wire::cluster_gates::ClusterGateInput;
use governance::wire::policies::Gated;

/// Changes the settings that `input` names. Needs `policies.manage`.
#[operation]
pub async fn update(
    system: &System,
    caller: &Caller,
    id: ClusterId,
    input: ClusterGateInput,
    reason: &str,
) -> Result<Gated, Error> {
    edit(system, caller, id, reason, |_, facts| Ok(input.apply_to(id, facts)?)).await
}

pub(crate) async fn edit(
    system: &System,
    caller: &Caller,
    id: ClusterId,
    reason: &str,
    edit: impl FnOnce(&GateSettings, &Facts) -> Result<GateSettings, Error>,
) -> Result<Gated, Error> {
    let prepare = |facts: &Facts| {
        facts.directory.cluster(id).ok_or(Error::NotFound(t!(errors.cluster)))?;
        let current = facts.directory.gate(id).cloned().unwrap_or_default();
        Ok(Change::SetGate { cluster: id, base: current.digest(), settings: edit(&current, facts)? }.into())
    };
    let gated = crate::policies::change::change(system, caller, ChangeReason::from(reason), None, prepare).await?;
    Ok(gated.unwrap_or(Gated::Done { request: None }))
}
