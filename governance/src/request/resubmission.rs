//! Compares a resubmitted request with the original.

use super::Request;
use crate::ids::TemplateId;
use crate::organization::resources::Target;
use crate::policy::{Mode, PolicyMatch};

/// The differences between a resubmitted request and the original. Each flag is `true` if that part changed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ResubmissionChanges {
    pub action: bool,
    pub target: bool,
    pub reason: bool,
    /// Whether the payload digests differ.
    pub payload: bool,
    /// The policies that were added or changed version or mode, in the request's order, then the removed ones.
    pub policies: Vec<MatchedPolicyDiff>,
}

/// A policy that applies differently to the resubmitted request than to the original.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MatchedPolicyDiff {
    pub policy: TemplateId,
    /// The policy's name in the later request, or in the earlier one if it no longer applies.
    pub name: String,
    /// The version and mode in the earlier request. `None` if the policy didn't apply.
    pub was: Option<(u32, Mode)>,
    /// The version and mode in the later request. `None` if the policy doesn't apply.
    pub is: Option<(u32, Mode)>,
}

impl ResubmissionChanges {
    pub fn has_changes(&self) -> bool {
        self.action || self.target || self.reason || self.payload || !self.policies.is_empty()
    }
}

impl Request {
    pub fn changes_since(&self, earlier: &Self) -> ResubmissionChanges {
        let version_and_mode = |request: &Self, policy: TemplateId| {
            let matched = request.matched.iter().find(|matched| matched.policy.id == policy);
            matched.map(|matched| (matched.policy.version, matched.mode))
        };
        let removed = earlier.matched.iter().filter(|matched| version_and_mode(self, matched.policy.id).is_none());
        let diff_policy = |matched: &PolicyMatch| {
            let policy = matched.policy.id;
            let was = version_and_mode(earlier, policy);
            let is = version_and_mode(self, policy);
            let name = matched.policy.template.name.clone();
            (was != is).then_some(MatchedPolicyDiff { policy, name, was, is })
        };
        let target_with_cluster = |request: &Self| Target { cluster: request.cluster, ..request.target };
        ResubmissionChanges {
            action: self.action != earlier.action,
            target: self.target != earlier.target && target_with_cluster(self) != target_with_cluster(earlier),
            reason: self.reason != earlier.reason,
            payload: self.digest != earlier.digest,
            policies: self.matched.iter().chain(removed).filter_map(diff_policy).collect(),
        }
    }
}
