//! Offers the policies that could protect some targets.

use super::{actions_for_clusters, begin_read, cache, find_action, shown_actions};
use crate::{Caller, Error, System};
use governance::authoring::changes::{self, BindingOption};
use governance::ids::{ClusterId, EnvironmentId};
use governance::wire::coverage::CoverageItem;
use governance::{Action, Permission, Target};
use std::collections::BTreeSet;
use uuid::Uuid;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BindingOptions {
    pub action: Action,
    pub targets: Vec<(Target, CoverageItem)>,
    pub policies: Vec<BindingOption>,
    /// The environments whose gap closes if they count as production.
    pub protected_as_production: BTreeSet<EnvironmentId>,
    /// The clusters with a gap that host production or are named like it, and count as no environment.
    pub hosts_of_production: BTreeSet<ClusterId>,
    /// The actions that would still need no approval on one of those, if it counted as production.
    pub open_on_hosts: Vec<Action>,
}

/// `chosen` has the IDs of environments and clusters. `None` stands for all gaps in production. Needs `policies.manage`.
#[operation]
pub async fn binding_options(
    system: &System,
    caller: &Caller,
    action: Option<&str>,
    chosen: Option<&[Uuid]>,
) -> Result<BindingOptions, Error> {
    let (tx, facts) = begin_read(system, caller).await?;
    tx.authorize(caller, Permission::PoliciesManage).await?;
    drop(tx);
    let (action, now) = (find_action(action, &facts)?, system.now());
    let is_chosen = |item: &CoverageItem| match chosen {
        Some(ids) => item.target.resource.is_some_and(|resource| ids.contains(&resource.id)),
        None => item.is_gap_in_production(),
    };
    let actions = shown_actions(action);
    let mut lists = vec![(actions.clone(), cache::items(system, caller, &facts, &actions).await?)];
    let cluster_actions = actions_for_clusters(action, &facts);
    if cluster_actions != actions && (chosen.is_some() || action == Action::ReleaseDeploy) {
        let clusters = cache::clusters(system, caller, &facts, &cluster_actions).await?;
        lists.push((cluster_actions.clone(), clusters));
    }
    let mut targets = Vec::new();
    let mut wanted = Vec::new();
    for (own, items) in &lists {
        for found in items.iter().filter(|(_, item)| is_chosen(item)) {
            wanted.extend(own.iter().map(|action| (*action, found.0)));
            targets.push(found.clone());
        }
    }
    let gaps =
        Vec::from_iter(targets.iter().filter(|(_, item)| item.is_gap_in_production()).map(|(target, _)| *target));
    let nameless = gaps.iter().filter(|target| facts.resources.environment_name(target).is_none());
    let hosts_of_production = nameless.filter_map(|target| target.cluster).collect();
    let analyze = move || BindingOptions {
        action,
        targets,
        open_on_hosts: changes::open_as_production(&facts, &cluster_actions, &hosts_of_production, now),
        hosts_of_production,
        policies: changes::binding_options(&facts, &wanted, now),
        protected_as_production: changes::protected_as_production(&facts, &actions, &gaps, now),
    };
    system.analyses().run(analyze).await
}
