//! What a policy can require besides approvals: a stage, a cool-off and success in other environments
//! (docs/reference/timing.md).

use super::Template;
use crate::support::fields::FieldErrors;
use crate::support::list::join_with_conjunction;
use crate::support::names;
use crate::timing::time::length_in_words;
use chrono::TimeDelta;
use serde::{Deserialize, Serialize};

pub const MAX_STAGE: u32 = 9;

/// The longest cool-off or soak: 30 days.
const MAX_MINUTES: u32 = 30 * 24 * 60;

const MAX_ENVIRONMENTS: usize = 10;

/// The environments of the same project in which a request's artifact must have succeeded.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct PromotionRule {
    /// The names of the environments. All of them must be met.
    pub environments: Vec<String>,
    /// The time for which the artifact must have run there, up to 30 days.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub soak_minutes: Option<i64>,
}

impl PromotionRule {
    pub(super) fn check(&self, errors: &mut FieldErrors) -> Self {
        let environments: Vec<String> = self.environments.iter().map(|name| name.trim().to_owned()).collect();
        let is_valid = |name: &String| (1..=63).contains(&name.chars().count()) && !name.contains(char::is_control);
        if !(1..=MAX_ENVIRONMENTS).contains(&environments.len()) || !environments.iter().all(is_valid) {
            errors.add("requireSuccessIn.environments", t!(timing.environments_invalid, most = MAX_ENVIRONMENTS));
        }
        let soak = check_minutes(errors, "requireSuccessIn.soakMinutes", self.soak_minutes);
        Self { environments, soak_minutes: soak.map(i64::from) }
    }

    pub fn soak(&self) -> TimeDelta {
        TimeDelta::minutes(self.soak_minutes.unwrap_or_default())
    }

    /// Returns a phrase such as "staging for 1 hour".
    pub fn describe(&self) -> String {
        let environments = join_with_conjunction(&self.environments, t!(policy.and));
        match self.soak_minutes {
            Some(_) => t!(timing.environments_with_soak, environments, soak = length_in_words(self.soak())),
            None => environments,
        }
    }

    /// Whether every artifact that meets this rule also meets `other`.
    fn implies(&self, other: &Self) -> bool {
        let is_listed = |name: &String| self.environments.iter().any(|own| names::same(own, name));
        self.soak() >= other.soak() && other.environments.iter().all(is_listed)
    }
}

/// Validates a cool-off or a soak. Zero means none.
pub(super) fn check_minutes(errors: &mut FieldErrors, field: &str, minutes: Option<i64>) -> Option<u32> {
    let valid = u32::try_from(minutes?).ok().filter(|minutes| *minutes <= MAX_MINUTES);
    if valid.is_none() {
        errors.add(field, t!(policy_errors.number_out_of_range, most = MAX_MINUTES));
    }
    valid.filter(|minutes| *minutes > 0)
}

pub(super) fn check_stage(errors: &mut FieldErrors, stage: Option<i64>) -> Option<u32> {
    let valid = u32::try_from(stage?).ok().filter(|stage| (1..=MAX_STAGE).contains(stage));
    if valid.is_none() {
        errors.add("stage", t!(timing.stage_invalid, most = MAX_STAGE));
    }
    valid
}

impl Template {
    /// Returns the time between the approval and the earliest run.
    pub fn cool_off(&self) -> Option<TimeDelta> {
        self.wait_minutes.map(|minutes| TimeDelta::minutes(minutes.into()))
    }

    /// Describes the stage, the ticket, the promotion and the cool-off, as clauses of the policy's sentence.
    pub fn requirement_clauses(&self) -> Vec<String> {
        let clauses = [
            self.stage.map(|stage| t!(timing.clause_stage, stage)),
            self.conditions.require_ticket.as_ref().map(|rule| t!(timing.clause_ticket, examples = rule.examples())),
            self.require_success_in.as_ref().map(|rule| t!(timing.clause_promotion, environments = rule.describe())),
            self.cool_off().map(|length| t!(timing.clause_cool_off, length = length_in_words(length))),
        ];
        clauses.into_iter().flatten().collect()
    }

    /// Describes a request that this policy's ticket, promotion or cool-off holds back, and that `other` doesn't:
    /// " without a ticket". `None` for `other` stands for no policy.
    pub(crate) fn holds_back_more_than(&self, other: Option<&Self>) -> Option<String> {
        let other_ticket = other.and_then(|other| other.conditions.require_ticket.as_ref());
        let ticket = self.conditions.require_ticket.as_ref().and_then(|own| match other_ticket {
            None => Some(t!(timing.example_without_ticket).to_owned()),
            Some(other) => {
                let examples = other.prefixes.iter().map(|prefix| format!("{prefix}1"));
                let ticket = examples.into_iter().find(|ticket| own.find_in(ticket).is_none())?;
                Some(t!(timing.example_with_ticket, ticket))
            }
        });
        let other_promotion = other.and_then(|other| other.require_success_in.as_ref());
        let promotion =
            self.require_success_in.as_ref().filter(|own| !other_promotion.is_some_and(|rule| rule.implies(own)));
        let cool_off = self.cool_off().filter(|own| Some(*own) > other.and_then(Self::cool_off));
        ticket
            .or_else(|| promotion.map(|rule| t!(timing.example_not_promoted, environments = rule.describe())))
            .or_else(|| cool_off.map(|length| t!(timing.example_in_cool_off, length = length_in_words(length))))
    }
}
