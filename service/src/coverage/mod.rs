//! Says which targets need someone else's approval, and where the gaps are (docs/reference/rules.md, section 19). Every member can
//! see it.

mod board;
mod cache;
mod history;
mod images;
mod list;
mod options;
mod production_gaps;
mod releases;
mod show;
mod table;

pub(crate) use cache::CoverageCache;

pub use board::{Board, BoardCell, BoardRow, board};
pub use history::history;
pub use list::{CoverageFilter, list};
pub use options::{BindingOptions, binding_options};
pub use production_gaps::{ProductionGaps, production_gaps};
pub use releases::{Release, releases};
pub use show::{PlaceBinding, PlaceCoverage, show};
pub use table::{CoverageTable, TableQuery, table};

use crate::store::Tx;
use crate::store::organization::facts;
use crate::store::requests::deployments;
use crate::{Caller, Error, System};
use governance::organization::action::{Executor, Risk};
use governance::request::RELEASE_ACTIONS;
use governance::wire::coverage::CoverageItem;
use governance::wire::directory::TokenScope;
use governance::{Action, Facts, Scope, Target};
use std::iter::once;

async fn begin_read(system: &System, caller: &Caller) -> Result<(Tx, Facts), Error> {
    // A token that can change policies can also read them.
    caller.require_scope(TokenScope::RequestsRead).or_else(|_| caller.require_scope(TokenScope::PoliciesManage))?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    Ok((tx, facts))
}

/// Defaults to `release.deploy`.
fn find_action(key: Option<&str>, facts: &Facts) -> Result<Action, Error> {
    let find = |key| facts.resources.actions().find(key).map_err(|error| Error::field("action", error.to_string()));
    key.map_or(Ok(Action::ReleaseDeploy), find)
}

/// Returns the actions that a choice on the pages stands for. Promotions and rollbacks deploy, too.
fn shown_actions(chosen: Action) -> Vec<Action> {
    if chosen == Action::ReleaseDeploy { RELEASE_ACTIONS.to_vec() } else { vec![chosen] }
}

/// Returns the actions to show for clusters: `manifest.apply` and the critical ones, if the chosen one can't target a cluster.
fn actions_for_clusters(chosen: Action, facts: &Facts) -> Vec<Action> {
    let for_clusters = || facts.resources.actions().all().filter(|own| own.targets.contains(&Scope::Cluster));
    if for_clusters().any(|own| own.action == chosen) {
        return vec![chosen];
    }
    let critical = for_clusters().filter(|own| own.risk == Risk::Critical && own.action.executor() == Executor::Caller);
    once(Action::ManifestApply).chain(critical.map(|own| own.action)).collect()
}

async fn with_deployments(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    found: &[&(Target, CoverageItem)],
) -> Result<Vec<CoverageItem>, Error> {
    let environments = Vec::from_iter(found.iter().filter_map(|(target, _)| target.environment));
    let latest = deployments::latest(tx, caller.reader(), &environments, system.now()).await?;
    let complete = |(target, item): &&(Target, CoverageItem)| {
        let mut item = item.clone();
        item.last_deployed = target.environment.and_then(|id| latest.get(&id).cloned());
        item
    };
    Ok(found.iter().map(complete).collect())
}
