//! Executors are webhooks that run approved requests. A project or cluster can have one.
//!
//! A request is assigned to its executor in the transaction that approves it (`store/outgoing/executions/lifecycle.rs`). Workers
//! then send it through [`crate::outbox::Executions`], and the executor reports back through [`callback`]. Managing
//! executors needs `resources.manage`.

pub mod callback;
mod change;
mod create;
mod delete;
mod list;
mod secret;
mod views;

pub use change::change;
pub use create::create;
pub use delete::delete;
pub use list::{executions, find_for_place, list, show};
pub use secret::rotate;
pub(crate) use views::execution_view;

use crate::store::Tx;
use crate::store::organization::facts;
use crate::store::outgoing::executors::Executor;
use crate::{Caller, Error, System};
use governance::wire::executors::ExecutorView;
use governance::{Permission, Resources};

/// Begins a write transaction, checks `resources.manage`, and loads the resources.
async fn begin_write(system: &System, caller: &Caller) -> Result<(Tx, Resources), Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::ResourcesManage).await?;
    let resources = facts::resources(&tx, caller.organization).await?;
    Ok((tx, resources))
}

/// Begins a read transaction, checks `resources.manage`, and loads the resources.
async fn begin_read(system: &System, caller: &Caller) -> Result<(Tx, Resources), Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::ResourcesManage).await?;
    let resources = facts::resources(&tx, caller.organization).await?;
    Ok((tx, resources))
}

fn view(system: &System, executor: Executor, resources: &Resources) -> ExecutorView {
    views::executor_view(executor, resources, system.now())
}
