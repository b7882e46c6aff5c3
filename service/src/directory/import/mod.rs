//! Creates the projects of a list.

mod plan;
mod reader;

use crate::blocking::blocking;
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::Permission;
use governance::wire::project_lists::{ProjectImport, ProjectListBody};
use plan::Plan;

/// The field of every error.
const FIELD: &str = "list";

/// Creates the missing projects, environments, teams and service accounts, all or none. What exists stays as it is.
///
/// Needs `resources.manage`, and the permissions for any new team or service account. A dry run makes the same checks.
#[operation]
pub async fn import(system: &System, caller: &Caller, body: ProjectListBody) -> Result<ProjectImport, Error> {
    let is_dry_run = body.dry_run;
    let list = blocking(move || reader::read(&body.list)).await?;
    let tx = if is_dry_run { system.store.read().await? } else { system.store.write_as(caller).await? };
    tx.authorize(caller, Permission::ResourcesManage).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let plan = Plan::new(list.map_err(|message| Error::field(FIELD, message))?, system, &facts)?;
    let after = plan.additions.check(&tx, caller).await?.map_err(|reused| {
        let row = plan.rows.get(&reused.project).copied().unwrap_or_default();
        Error::Conflict(t!(project_lists.conflict_in_row, row, message = reused.message))
    })?;
    if !is_dry_run {
        plan.additions.save(&tx, caller, &after).await?;
        tx.commit().await?;
    }
    Ok(plan.result)
}
