//! What an executor is sent, and where to.

use super::{Endpoint, Network};
use governance::action::{Action, Actions, Executor};
use governance::execution::LIMIT_MINUTES;
use governance::fields::FieldErrors;
use governance::wire::executors::ExecutorChange;
use std::collections::BTreeSet;

/// What an executor does, as it was checked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExecutorSettings {
    pub endpoint: Endpoint,
    /// The actions that it carries out; empty for all that callers would.
    pub actions: BTreeSet<Action>,
    /// For how many minutes after the acknowledgement it may take until its result.
    pub limit_minutes: u32,
    pub enabled: bool,
}

impl ExecutorSettings {
    /// What is meant. `known` are the organization's actions, `allow` the networks that the configuration allows executors to call.
    ///
    /// # Errors
    /// For each field that cannot be accepted.
    pub fn check(change: &ExecutorChange, known: &Actions, allow: &[Network]) -> Result<Self, FieldErrors> {
        let mut errors = FieldErrors::default();
        let endpoint = Endpoint::check("url", &change.url, allow).map_err(|found| errors.0.extend(found.0)).ok();
        let mut actions = BTreeSet::new();
        for text in &change.actions {
            match known.find(text) {
                Ok(action) if action.executor() == Executor::Caller => {
                    actions.insert(action);
                }
                Ok(action) => errors.add("actions", t!(webhooks.action_runs_itself, action)),
                Err(unknown) => errors.add("actions", unknown.to_string()),
            }
        }
        if !LIMIT_MINUTES.contains(&change.time_limit_minutes) {
            let (least, most) = (LIMIT_MINUTES.start(), LIMIT_MINUTES.end());
            errors.add("timeLimitMinutes", t!(webhooks.time_limit_range, min = least, max = most));
        }
        let (limit_minutes, enabled) = (change.time_limit_minutes, change.enabled);
        match endpoint {
            Some(endpoint) => errors.or(Self { endpoint, actions, limit_minutes, enabled }),
            None => Err(errors),
        }
    }
}
