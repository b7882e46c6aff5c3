//! Counts the gaps that the home page warns of.

use super::{actions_for_clusters, begin_read, cache};
use crate::{Caller, Error, System};
use governance::request::RELEASE_ACTIONS;
use governance::wire::coverage::CoverageItem;
use governance::{Action, Target};

/// The numbers of targets in production that can be changed without anyone else's approval.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ProductionGaps {
    /// By a deployment, a promotion or a rollback.
    pub environments: usize,
    /// The least protected of these actions, if that is the same in all of the environments.
    pub action: Option<Action>,
    /// By `manifest.apply` or a critical action on the whole cluster.
    pub clusters: usize,
}

impl ProductionGaps {
    pub(super) fn count(environments: &[(Target, CoverageItem)], clusters: &[(Target, CoverageItem)]) -> Self {
        let gaps = environments.iter().filter(|(_, item)| item.is_gap_in_production());
        let actions = Vec::from_iter(gaps.map(|(_, item)| item.weaker_action.unwrap_or(Action::ReleaseDeploy)));
        let action = actions.first().copied().filter(|first| actions.iter().all(|action| action == first));
        Self { environments: actions.len(), action, clusters: count_gaps(clusters) }
    }

    pub const fn total(&self) -> usize {
        self.environments + self.clusters
    }
}

#[operation]
pub async fn production_gaps(system: &System, caller: &Caller) -> Result<ProductionGaps, Error> {
    let (_, facts) = begin_read(system, caller).await?;
    let environments = cache::items(system, caller, &facts, RELEASE_ACTIONS).await?;
    let clusters =
        cache::clusters(system, caller, &facts, &actions_for_clusters(Action::ReleaseDeploy, &facts)).await?;
    Ok(ProductionGaps::count(&environments, &clusters))
}

fn count_gaps(items: &[(Target, CoverageItem)]) -> usize {
    items.iter().filter(|(_, item)| item.is_gap_in_production()).count()
}
