//! Validates an executor's settings.

use super::{AllowedNetwork, Endpoint};
use governance::delivery::execution::LIMIT_MINUTES;
use governance::organization::action::{Action, Actions, Executor};
use governance::support::fields::FieldErrors;
use governance::wire::executors::ExecutorChange;
use std::collections::BTreeSet;

/// An executor's validated settings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExecutorSettings {
    pub endpoint: Endpoint,
    /// The actions that the executor runs. Empty means all actions that callers would otherwise run.
    pub actions: BTreeSet<Action>,
    /// The time allowed between the executor's acknowledgement and its result.
    pub limit_minutes: u32,
    pub enabled: bool,
}

impl ExecutorSettings {
    /// Validates the input. `known` are the organization's actions, and `allow` are the networks that the configuration
    /// allows executors to call.
    pub fn validate(change: &ExecutorChange, known: &Actions, allow: &[AllowedNetwork]) -> Result<Self, FieldErrors> {
        let mut errors = FieldErrors::default();
        let endpoint =
            Endpoint::validate("url", &change.url, allow).map_err(|url_errors| errors.0.extend(url_errors.0)).ok();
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
            let (shortest, longest) = (LIMIT_MINUTES.start(), LIMIT_MINUTES.end());
            errors.add("timeLimitMinutes", t!(webhooks.time_limit_range, min = shortest, max = longest));
        }
        let (limit_minutes, enabled) = (change.time_limit_minutes, change.enabled);
        match endpoint {
            Some(endpoint) => errors.or(Self { endpoint, actions, limit_minutes, enabled }),
            None => Err(errors),
        }
    }
}
