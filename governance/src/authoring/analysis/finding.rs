//! A problem that analysis found in a policy, with advice for fixing it.

use crate::ids::Ref;
use crate::policy::Policy;
use serde::{Deserialize, Serialize};

/// The kind of problem.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "kebab-case")]
pub enum PolicyFlaw {
    /// None of the policy's actions can be requested at its scope.
    ProtectsNothing,
    /// The policy is bound only where it can never apply.
    NeverActive,
    /// A condition names an environment that doesn't exist.
    UnknownEnvironment,
    /// A condition requires a label that no environment or cluster has.
    UnknownLabel,
    /// The policy isn't bound to anything.
    Unbound,
    /// A duplicate of another policy.
    Twin,
    /// A stricter policy applies everywhere that this one does.
    Shadowed,
    /// Some approvers are also in an earlier stage, so their one approval counts for both.
    SeveralStages,
}

impl PolicyFlaw {
    /// Returns a short title for the problem.
    pub const fn title(self) -> &'static str {
        match self {
            Self::ProtectsNothing => t!(analysis.protects_nothing_title),
            Self::NeverActive => t!(analysis.never_active_title),
            Self::UnknownEnvironment => t!(analysis.unknown_environment_title),
            Self::UnknownLabel => t!(analysis.unknown_label_title),
            Self::Unbound => t!(analysis.unbound_title),
            Self::Twin => t!(analysis.twin_title),
            Self::Shadowed => t!(analysis.shadowed_title),
            Self::SeveralStages => t!(timing.several_stages_title),
        }
    }
}

/// A problem with a policy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct PolicyFinding {
    pub code: PolicyFlaw,
    pub policy: Ref,
    /// The other policy, if there is one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub other: Option<Ref>,
    /// The problem, in one sentence.
    #[serde(rename = "says")]
    pub description: String,
    /// Advice for fixing the problem, in one sentence.
    pub advice: String,
}

impl PolicyFinding {
    pub(super) fn new(code: PolicyFlaw, policy: &Policy, description: String, advice: String) -> Self {
        Self { code, policy: policy_ref(policy), other: None, description, advice }
    }

    pub(super) fn with_other(mut self, other: &Policy) -> Self {
        self.other = Some(policy_ref(other));
        self
    }
}

fn policy_ref(policy: &Policy) -> Ref {
    Ref::new(policy.id.0, policy.template.name.clone())
}
