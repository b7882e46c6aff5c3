//! Staging first: whether a request's artifact has succeeded in the environments that its policies name
//! (docs/reference/timing.md, "Staging first").

use super::Request;
use crate::Timestamp;
use crate::facts::Facts;
use crate::ids::{EnvironmentId, RequestId};
use crate::organization::action::{Action, Executor};
use crate::organization::resources::Resources;
use crate::payloads::payload;
use crate::policy::{Policy, PromotionRule};
use crate::refusal::Violation;
use crate::support::names;
use crate::timing::time::{instant_in_words, length_in_words};
use chrono::TimeDelta;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The actions that put an artifact in place of the one that runs.
pub const RELEASE_ACTIONS: &[Action] = &[Action::ReleaseDeploy, Action::PromotionExecute, Action::RollbackExecute];

/// What is known about a request's artifact from other requests.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ArtifactHistory {
    /// A run of the artifact that succeeded on the request's own target.
    pub on_target: Option<ArtifactRun>,
    /// The run that decides in each environment: a success or a failure of the artifact, or the rollback that undid it.
    pub runs: BTreeMap<EnvironmentId, ArtifactRun>,
    /// The artifact that last succeeded in each environment without such a run, or that the rollback went back to.
    pub other_artifacts: BTreeMap<EnvironmentId, String>,
}

/// A finished request for an artifact.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ArtifactRun {
    pub request: RequestId,
    pub number: u64,
    pub succeeded: bool,
    /// The time of the result.
    pub at: Timestamp,
    /// The time at which another artifact first took its place there. Only needed within the longest soak.
    pub replaced_at: Option<Timestamp>,
}

/// An environment on an artifact's way to the request's target.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct PromotionStep {
    pub environment: String,
    /// Whether the artifact has succeeded and soaked there.
    pub met: bool,
    /// A description, such as "it failed in staging (#41)".
    #[serde(rename = "says")]
    pub description: String,
    /// The request that ran the artifact there.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub request: Option<RequestId>,
    /// The time at which that request succeeded.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub succeeded_at: Option<Timestamp>,
    /// The end of the soak, while it runs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub until: Option<Timestamp>,
}

impl Request {
    /// Returns what identifies the request's artifact: the one that it names, or else its digest. Requests without a
    /// payload share one digest, so that identifies nothing.
    pub fn artifact(&self) -> Option<String> {
        let digest = Some(self.content_digest.unwrap_or(self.digest)).filter(|digest| *digest != payload::digest(None));
        self.options.artifact.clone().or_else(|| digest.map(|digest| digest.to_string()))
    }

    /// Whether the request deploys, promotes or rolls back. A cluster's gate opens no such request.
    pub fn is_release(&self) -> bool {
        RELEASE_ACTIONS.contains(&self.action) && self.admission.is_none()
    }

    /// Returns the actions whose artifacts take each other's place on a target, this request's included.
    pub fn related_actions(&self) -> Vec<Action> {
        if RELEASE_ACTIONS.contains(&self.action) { RELEASE_ACTIONS.to_vec() } else { vec![self.action] }
    }

    /// Returns the enforced rules. An action that Countersign runs has no artifact, and a rule for it could make
    /// policies impossible to change.
    pub fn promotion_rules(&self) -> impl Iterator<Item = (&Policy, &PromotionRule)> {
        let matched = if self.action.executor() == Executor::Caller { self.matched.as_slice() } else { &[] };
        let policies = matched.iter().filter(|matched| matched.enforced()).map(|matched| &matched.policy);
        policies.filter_map(|policy| Some((policy, policy.template.require_success_in.as_ref()?)))
    }

    /// Returns the other environments that the rules name, each with the longest soak. [`ArtifactHistory`] needs their
    /// runs.
    pub fn upstream_environments(&self, resources: &Resources) -> BTreeMap<EnvironmentId, TimeDelta> {
        let mut soaks = BTreeMap::new();
        for (_, rule) in self.promotion_rules() {
            for id in self.named_environments(rule, resources).filter_map(|(_, id)| id) {
                soaks
                    .entry(id)
                    .and_modify(|soak: &mut TimeDelta| *soak = rule.soak().max(*soak))
                    .or_insert(rule.soak());
            }
        }
        soaks
    }

    /// Looks up a rule's names and aliases in the request's project. Leaves out the request's own environment, so that one policy
    /// can cover a whole project.
    fn named_environments<'a>(
        &self,
        rule: &'a PromotionRule,
        resources: &Resources,
    ) -> impl Iterator<Item = (&'a str, Option<EnvironmentId>)> {
        let find = |name: &str| resources.environment_named(self.target.project, name);
        let named = rule.environments.iter().map(move |name| (name.as_str(), find(name)));
        named.filter(|(_, id)| id.is_none() || *id != self.target.environment)
    }

    /// Returns the artifact's way through the environments that the rules name. An artifact that has succeeded on the
    /// target has only that step, so rollbacks pass.
    pub fn promotion_steps(&self, facts: &Facts, now: Timestamp) -> Vec<PromotionStep> {
        let mut steps: Vec<PromotionStep> = Vec::new();
        for (_, step) in self.steps_by_policy(facts, now) {
            match steps.iter_mut().find(|known| names::same(&known.environment, &step.environment)) {
                Some(known)
                    if !step.met
                        && (known.met || known.until.is_some_and(|end| step.until.is_none_or(|later| later > end))) =>
                {
                    *known = step
                }
                Some(_) => {}
                None => steps.push(step),
            }
        }
        steps
    }

    pub(super) fn promotion_violations(&self, facts: &Facts, now: Timestamp) -> Vec<Violation> {
        let unmet = self.steps_by_policy(facts, now).into_iter().filter(|(_, step)| !step.met);
        let is_hopeless = self.history.is_some() && self.artifact().is_none();
        let violation = |(policy, step): (&Policy, PromotionStep)| match is_hopeless {
            true => Violation::artifact_required(policy, &step.description),
            false => Violation::not_promoted(policy, &step.description, step.until),
        };
        unmet.map(violation).collect()
    }

    fn steps_by_policy(&self, facts: &Facts, now: Timestamp) -> Vec<(&Policy, PromotionStep)> {
        if let Some(run) = self.history.as_ref().and_then(|history| history.on_target) {
            let environment = facts.resources.environment_name(&self.target).unwrap_or(&self.target_name);
            let says = t!(timing.step_ran_here, environment, number = run.number);
            let step = PromotionStep { met: true, ..PromotionStep::new(environment, says, Some(run)) };
            return self.promotion_rules().map(|(policy, _)| (policy, step.clone())).collect();
        }
        let mut steps = Vec::new();
        for (policy, rule) in self.promotion_rules() {
            let named = self.named_environments(rule, &facts.resources);
            steps.extend(named.map(|(name, id)| (policy, self.step(name, id, rule.soak(), facts, now))));
        }
        steps
    }

    fn step(
        &self,
        environment: &str,
        id: Option<EnvironmentId>,
        soak: TimeDelta,
        facts: &Facts,
        now: Timestamp,
    ) -> PromotionStep {
        let without_run = |says| PromotionStep::new(environment, says, None);
        if self.target.project.is_none() {
            return without_run(t!(timing.step_no_project, environment));
        }
        let Some(id) = id else { return without_run(t!(timing.step_no_environment, environment)) };
        let Some(history) = &self.history else { return without_run(t!(timing.step_unknown, environment)) };
        let Some(run) = history.runs.get(&id).copied() else {
            return without_run(match (self.artifact(), history.other_artifacts.get(&id)) {
                (None, _) => t!(timing.step_no_artifact, environment),
                (Some(artifact), None) => t!(timing.step_not_run, artifact, environment),
                (Some(artifact), Some(other)) => t!(timing.step_other_ran, artifact, environment, other),
            });
        };
        let number = run.number;
        let soaked_at = run.at + soak;
        let with_run = |says| PromotionStep::new(environment, says, Some(run));
        if !run.succeeded && history.other_artifacts.contains_key(&id) {
            with_run(t!(timing.step_rolled_back, environment, number))
        } else if !run.succeeded {
            with_run(t!(timing.step_failed, environment, number))
        } else if run.replaced_at.is_some_and(|at| at < soaked_at) && !soak.is_zero() {
            with_run(t!(timing.step_replaced, environment, soak = length_in_words(soak)))
        } else if now < soaked_at && !soak.is_zero() {
            let until = instant_in_words(soaked_at, facts.settings.timezone);
            PromotionStep { until: Some(soaked_at), ..with_run(t!(timing.step_soaking, environment, until)) }
        } else {
            PromotionStep { met: true, ..with_run(t!(timing.step_met, environment, number)) }
        }
    }
}

impl PromotionStep {
    /// Creates a step that isn't met.
    fn new(environment: &str, description: String, run: Option<ArtifactRun>) -> Self {
        Self {
            environment: environment.to_owned(),
            met: false,
            description,
            request: run.map(|run| run.request),
            succeeded_at: run.filter(|run| run.succeeded).map(|run| run.at),
            until: None,
        }
    }
}
