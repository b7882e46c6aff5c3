//! Loads the executor and recent executions for the settings page of a project or cluster.

use governance::{Permission, Place};
use service::{System, executors};

use crate::Refused;
use crate::components::settings::executors::Executing;
use crate::session::Viewer;

const SHOWN: u64 = 5;

/// Returns `None` unless the viewer has permission to manage resources.
pub(super) async fn executing(system: &System, viewer: &Viewer, place: Place) -> Result<Option<Executing>, Refused> {
    if !viewer.may(Permission::ResourcesManage) {
        return Ok(None);
    }
    let executor = executors::of(system, &viewer.caller, place).await?;
    let last = match &executor {
        Some(executor) => executors::executions(system, &viewer.caller, executor.id, SHOWN).await?,
        None => Vec::new(),
    };
    Ok(Some(Executing { place, executor, last }))
}
