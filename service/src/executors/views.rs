//! Converts executors and executions to the views that the API and the pages show.

use crate::store::outgoing::executions::Execution;
use crate::store::outgoing::executors::Executor;
use governance::delivery::execution::ExecutionState;
use governance::wire::Ref;
use governance::wire::executors::{ExecutionView, ExecutorView};
use governance::{Place, Resources, Timestamp};

pub(super) fn executor_view(executor: Executor, resources: &Resources, now: Timestamp) -> ExecutorView {
    let name = executor.place.name(resources);
    let (project, cluster) = match executor.place {
        Place::Project(id) => (Some(Ref::new(id.0, name)), None),
        Place::Cluster(id) => (None, Some(Ref::new(id.0, name))),
        Place::Organization | Place::Environment(_) => (None, None),
    };
    ExecutorView {
        id: executor.id,
        project,
        cluster,
        url: executor.url,
        actions: executor.actions.into_iter().collect(),
        time_limit_minutes: executor.limit_minutes,
        enabled: executor.enabled,
        created_at: executor.created_at,
        previous_secret_until: executor.secrets.previous_until(now),
    }
}

/// Builds the view of an execution, with `can_resume` set to false.
pub(crate) fn execution_view(execution: &Execution) -> ExecutionView {
    let Execution { id, state, attempts, last_status, deadline, acknowledged_at, ended_at, .. } = *execution;
    ExecutionView {
        id,
        state,
        attempts,
        last_status,
        last_error: execution.last_error.clone(),
        detail: execution.detail.clone(),
        given_up: execution.given_up.map(|why| why.message()),
        next_attempt_at: execution.next_at.filter(|_| state == ExecutionState::Sent),
        deadline,
        acknowledged_at,
        ended_at,
        can_resume: false,
    }
}
