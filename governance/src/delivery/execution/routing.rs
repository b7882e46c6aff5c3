//! Selects the executor that runs a request.

use crate::ids::ExecutorId;
use crate::organization::action::{Action, Executor};
use crate::organization::resources::{Resources, Target};
use crate::policy::Place;
use std::collections::BTreeSet;

/// The executor settings that determine which requests it runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExecutorRoute {
    pub id: ExecutorId,
    /// The project or cluster that the executor belongs to.
    pub place: Place,
    /// The actions that the executor runs. Empty means all actions that callers would otherwise run.
    pub actions: BTreeSet<Action>,
    pub enabled: bool,
}

impl ExecutorRoute {
    /// Whether the executor runs this action, regardless of the target.
    pub fn handles(&self, action: Action) -> bool {
        let named = self.actions.is_empty() || self.actions.contains(&action);
        self.enabled && named && action.executor() == Executor::Caller
    }
}

/// Returns the executor for an action on a target. A target that names a cluster uses only that cluster's executor. Any
/// other target uses its project's executor, and falls back to that of the cluster that hosts the environment.
pub fn find_executor<'a>(
    executors: &'a [ExecutorRoute],
    action: Action,
    target: &Target,
    resources: &Resources,
) -> Option<&'a ExecutorRoute> {
    let executor_at =
        |place: Place| executors.iter().find(|executor| executor.place == place && executor.handles(action));
    if let Some(cluster) = target.cluster {
        return executor_at(Place::Cluster(cluster));
    }
    let project_executor = target.project.and_then(|project| executor_at(Place::Project(project)));
    project_executor.or_else(|| executor_at(Place::Cluster(resources.cluster_of(target)?)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::samples::{API, EU_1, PRODUCTION, STAGING, resources};
    use uuid::Uuid;

    const PROJECT_EXECUTOR: ExecutorId = ExecutorId(Uuid::from_u128(1));
    const CLUSTER_EXECUTOR: ExecutorId = ExecutorId(Uuid::from_u128(2));

    fn executor(id: ExecutorId, place: Place, actions: &[Action]) -> ExecutorRoute {
        ExecutorRoute { id, place, actions: actions.iter().copied().collect(), enabled: true }
    }

    fn api_executor(actions: &[Action]) -> ExecutorRoute {
        executor(PROJECT_EXECUTOR, Place::Project(API), actions)
    }

    fn eu_1_executor(actions: &[Action]) -> ExecutorRoute {
        executor(CLUSTER_EXECUTOR, Place::Cluster(EU_1), actions)
    }

    /// A description, the executors, the action, the target and the expected executor.
    type RoutingCase<'a> = (&'a str, &'a [ExecutorRoute], Action, Target, Option<ExecutorId>);

    #[test]
    fn at_most_one_executor_is_selected() {
        use Action as A;
        let production = Target { project: Some(API), environment: Some(PRODUCTION), cluster: None };
        let on_eu_1 = Target { cluster: Some(EU_1), ..production };
        let staging = Target { environment: Some(STAGING), ..production };
        let eu_1 = Target { cluster: Some(EU_1), ..Target::ORGANIZATION };
        let both = [api_executor(&[]), eu_1_executor(&[])];
        let rollback_only = [api_executor(&[A::RollbackExecute]), eu_1_executor(&[])];
        let disabled = [ExecutorRoute { enabled: false, ..api_executor(&[]) }, eu_1_executor(&[])];
        let table: &[RoutingCase<'_>] = &[
            ("none", &[], A::ReleaseDeploy, production, None),
            ("the project's comes first", &both, A::ReleaseDeploy, production, Some(PROJECT_EXECUTOR)),
            ("a named cluster comes before that", &both, A::ClusterSync, on_eu_1, Some(CLUSTER_EXECUTOR)),
            ("a cluster alone", &both, A::CommandExecute, eu_1, Some(CLUSTER_EXECUTOR)),
            ("a named cluster without one", &both[..1], A::ClusterSync, on_eu_1, None),
            ("the hosting cluster", &both[1..], A::ReleaseDeploy, production, Some(CLUSTER_EXECUTOR)),
            ("nothing hosts it", &both[1..], A::ReleaseDeploy, staging, None),
            ("an action that it carries out", &rollback_only, A::RollbackExecute, production, Some(PROJECT_EXECUTOR)),
            ("an action that it does not", &rollback_only, A::ReleaseDeploy, production, Some(CLUSTER_EXECUTOR)),
            ("a disabled one", &disabled, A::ReleaseDeploy, production, Some(CLUSTER_EXECUTOR)),
        ];
        for (description, executors, action, target, expected) in table {
            let found = find_executor(executors, *action, target, &resources()).map(|one| one.id);
            assert_eq!(found, *expected, "{description}");
        }
    }

    #[test]
    fn actions_run_by_countersign_have_no_executor() {
        let all: BTreeSet<_> = Action::BUILT_IN.into_iter().collect();
        let executors = [ExecutorRoute { actions: all, ..api_executor(&[]) }, api_executor(&[]), eu_1_executor(&[])];
        let production = Target { project: Some(API), environment: Some(PRODUCTION), cluster: None };
        for action in Action::BUILT_IN {
            let found = find_executor(&executors, action, &production, &resources());
            assert_eq!(found.is_some(), action.executor() == Executor::Caller, "{action}");
        }
    }
}
