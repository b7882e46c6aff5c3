//! Creates the projects of a list.

mod plan;
mod reader;

use super::{Saved, resource_changes};
use crate::blocking::blocking;
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::Permission;
use governance::wire::policies::ChangeOutcome;
use governance::wire::project_lists::{ProjectImport, ProjectListBody};
use plan::Plan;
pub use reader::split_environments;

/// The field of every error.
const FIELD: &str = "list";

/// Creates the missing projects, environments, teams and service accounts, all or none. What exists stays as it is.
///
/// Needs `resources.manage`, and the permissions for any new team or service account. A dry run makes the same checks.
#[operation]
pub async fn import(system: &System, caller: &Caller, body: ProjectListBody) -> Result<ProjectImport, Error> {
    Ok(run(system, caller, body, None).await?.view)
}

/// Like [`import`], and also makes the [`ProjectImport::moves`], as one change that can need approval.
#[operation]
pub async fn import_and_move(
    system: &System,
    caller: &Caller,
    list: String,
    reason: &str,
) -> Result<Saved<ProjectImport>, Error> {
    run(system, caller, ProjectListBody { list, dry_run: false }, Some(reason)).await
}

/// Moves projects only with a `reason`, which can be empty.
async fn run(
    system: &System,
    caller: &Caller,
    body: ProjectListBody,
    reason: Option<&str>,
) -> Result<Saved<ProjectImport>, Error> {
    let is_dry_run = body.dry_run;
    let list = blocking(move || reader::read(&body.list)).await?;

    let tx = if is_dry_run { system.store.read().await? } else { system.store.write_as(caller).await? };
    tx.authorize(caller, Permission::ResourcesManage).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let plan = Plan::new(list.map_err(|message| Error::field(FIELD, message))?, reason.is_some(), system, &facts)?;
    let after = plan.additions.check(&tx, caller).await?.map_err(|reused| {
        let row = plan.rows.get(&reused.project).copied().unwrap_or_default();
        Error::Conflict(t!(project_lists.conflict_in_row, row, message = reused.message))
    })?;

    let mut outcome = ChangeOutcome::Done { request: None };
    if !is_dry_run {
        plan.additions.save(&tx, caller, &after).await?;
        if let Some(reason) = reason {
            outcome = resource_changes::submit(&tx, system, caller, plan.moves, &reason.into()).await?;
        }
        tx.commit().await?;
    }
    Ok(Saved { view: plan.result, outcome })
}
