//! Lists the targets to which members can request access.

use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::Permission;
use governance::ids::{ClusterId, EnvironmentId};
use governance::request::Access;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AccessTarget {
    pub cluster: ClusterId,
    /// `None` for the whole cluster.
    pub environment: Option<EnvironmentId>,
    pub name: String,
}

/// Returns the clusters whose gates allow access, and their mapped environments, by name. Needs `requests.open`.
#[operation]
pub async fn access_targets(system: &System, caller: &Caller) -> Result<Vec<AccessTarget>, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::RequestsOpen).await?;
    let resources = facts::resources(&tx, caller.organization).await?;
    let gated = resources.clusters().filter(|cluster| resources.gate(cluster.id).is_some());
    let all = gated.flat_map(|cluster| resources.gate_targets(cluster.id));
    let describe = |target| {
        let target = Access::locate(target, &resources).ok()?;
        Some(AccessTarget { cluster: target.cluster?, environment: target.environment, name: resources.name(&target) })
    };
    let mut targets: Vec<AccessTarget> = all.filter_map(describe).collect();
    targets.sort_by_cached_key(|target| {
        (target.environment.is_none(), governance::support::names::sort_key(&target.name))
    });
    Ok(targets)
}
