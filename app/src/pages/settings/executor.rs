//! Loads the executor and recent executions for the settings page of a project or cluster.

use governance::{Permission, Place};
use service::{System, executors};

use crate::AppError;
use crate::components::settings::executors::ExecutionSectionData;
use crate::session::Viewer;

const MAX_RECENT_EXECUTIONS: u64 = 5;

/// Loads the executor of `place`, a project or cluster. Returns `None` unless the viewer can manage resources.
pub(super) async fn load_executor(
    system: &System,
    viewer: &Viewer,
    place: Place,
) -> Result<Option<ExecutionSectionData>, AppError> {
    if !viewer.can(Permission::ResourcesManage) {
        return Ok(None);
    }
    let executor = executors::find_for_place(system, &viewer.caller, place).await?;
    let last = match &executor {
        Some(executor) => executors::executions(system, &viewer.caller, executor.id, MAX_RECENT_EXECUTIONS).await?,
        None => Vec::new(),
    };
    Ok(Some(ExecutionSectionData { place, executor, recent_executions: last }))
}
