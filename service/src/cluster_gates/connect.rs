//! Turns a gate on, and writes the configuration that makes its cluster ask.

use super::change::edit;
use crate::store::cluster_gates;
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use admission::{Configuration, Endpoint};
use governance::Permission;
use governance::ids::ClusterId;
use governance::organization::resources::{ClusterGateMode, ClusterGateSettings};
use governance::wire::cluster_gates::{ConnectionBody, ConnectionView};
use governance::wire::policies::ChangeOutcome;

/// Makes the gate observe or enforce with its tolerances, and returns its configuration unless that needs approval
/// first. It never weakens the mode. Needs `policies.manage`.
#[operation]
pub async fn connect(
    system: &System,
    caller: &Caller,
    id: ClusterId,
    body: &ConnectionBody,
) -> Result<ConnectionView, Error> {
    let at_least = if body.enforce { ClusterGateMode::Enforce } else { ClusterGateMode::Observe };
    let change = edit(system, caller, id, &body.reason, |current, _| {
        endpoint(system, &body.gate_url, &body.ca_certificate)?;
        Ok(ClusterGateSettings { mode: current.mode.max(at_least), ..current.clone() }.with_tolerances())
    })
    .await?;
    if let ChangeOutcome::Pending { .. } = change {
        return Ok(ConnectionView { change, mode: at_least, configuration: None, token: None });
    }
    Ok(ConnectionView { change, ..configuration(system, caller, id, &body.gate_url, &body.ca_certificate).await? })
}

/// Returns the configuration for the gate as it is. Needs `policies.manage`, because it holds the gate's key.
///
/// Fails with [`Error::NotFound`] if the gate was never turned on.
#[operation]
pub async fn configuration(
    system: &System,
    caller: &Caller,
    id: ClusterId,
    gate_url: &str,
    ca_certificate: &str,
) -> Result<ConnectionView, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::PoliciesManage).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let row = cluster_gates::find(&tx, caller.organization, id).await?;
    let (settings, row) = facts.resources.gate(id).zip(row).ok_or(Error::NotFound(t!(cluster_gate.noun)))?;
    let url_key = if settings.require_token { id.to_string() } else { row.key.clone() };
    let endpoint = endpoint(system, gate_url, ca_certificate)?;
    Ok(ConnectionView {
        change: ChangeOutcome::Done { request: None },
        mode: settings.mode,
        configuration: Some(Configuration::new(settings, id, &facts).to_yaml(&endpoint, &row.key, &url_key)),
        token: settings.require_token.then_some(row.key),
    })
}

fn endpoint(system: &System, gate_url: &str, ca_certificate: &str) -> Result<Endpoint, Error> {
    Ok(Endpoint::new(if gate_url.trim().is_empty() { system.base_url() } else { gate_url }, ca_certificate)?)
}
