//! Offers the policies that could protect some targets.

use super::{actions_for_clusters, begin_read, cache, find_action, shown_actions};
use crate::{Caller, Error, System};
use governance::changes::{self, BindingOption};
use governance::ids::EnvironmentId;
use governance::wire::coverage::CoverageItem;
use governance::{Action, Permission, Target};
use std::collections::BTreeSet;
use uuid::Uuid;

#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct BindingOptions {
    pub action: Action,
    pub targets: Vec<(Target, CoverageItem)>,
    pub policies: Vec<BindingOption>,
    /// The environments whose gap closes if they count as production.
    pub protected_as_production: BTreeSet<EnvironmentId>,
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
        None => item.production && item.has_gap(),
    };
    let (mut targets, mut wanted) = (Vec::new(), Vec::new());
    let actions = shown_actions(action);
    let for_clusters = Some(actions_for_clusters(action, &facts)).filter(|other| *other != actions && chosen.is_some());
    for own in [&actions].into_iter().chain(&for_clusters) {
        let all = cache::items(system, caller, &facts, own).await?;
        for found in
            all.iter().filter(|(target, item)| (*own == actions || target.project.is_none()) && is_chosen(item))
        {
            wanted.extend(own.iter().map(|action| (*action, found.0)));
            targets.push(found.clone());
        }
    }
    let gaps =
        Vec::from_iter(targets.iter().filter(|(_, item)| item.production && item.has_gap()).map(|(target, _)| *target));
    let analyze = move || BindingOptions {
        action,
        targets,
        policies: changes::binding_options(&facts, &wanted, now),
        protected_as_production: changes::protected_as_production(&facts, &actions, &gaps, now),
    };
    system.analyses().run(analyze).await
}
