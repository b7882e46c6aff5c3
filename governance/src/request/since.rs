//! Compares a resubmitted request with the original.

use super::Request;
use crate::ids::TemplateId;
use crate::policy::{Matched, Mode};
use crate::resources::Target;

/// The differences between a resubmitted request and the original. Each flag is `true` if that part changed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Since {
    pub action: bool,
    pub target: bool,
    pub reason: bool,
    /// Whether the payload digests differ.
    pub payload: bool,
    /// The policies that were added or removed, or changed version or mode. In the request's order, with removed ones
    /// last.
    pub policies: Vec<PolicySince>,
}

/// A policy that applies differently to the resubmitted request than to the original.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PolicySince {
    pub policy: TemplateId,
    /// The policy's name in the later request, or in the earlier one if it no longer applies.
    pub name: String,
    /// The version and mode in the earlier request. `None` if the policy didn't apply.
    pub was: Option<(u32, Mode)>,
    /// The version and mode in the later request. `None` if the policy doesn't apply.
    pub is: Option<(u32, Mode)>,
}

impl Since {
    pub fn any(&self) -> bool {
        self.action || self.target || self.reason || self.payload || !self.policies.is_empty()
    }
}

impl Request {
    pub fn since(&self, earlier: &Self) -> Since {
        let of = |request: &Self, policy: TemplateId| {
            let matched = request.matched.iter().find(|matched| matched.policy.id == policy);
            matched.map(|matched| (matched.policy.version, matched.mode))
        };
        let gone = earlier.matched.iter().filter(|matched| of(self, matched.policy.id).is_none());
        let tell = |matched: &Matched| {
            let policy = matched.policy.id;
            let (was, is) = (of(earlier, policy), of(self, policy));
            let name = matched.policy.template.name.clone();
            (was != is).then_some(PolicySince { policy, name, was, is })
        };
        let placed = |request: &Self| Target { cluster: request.cluster, ..request.target };
        Since {
            action: self.action != earlier.action,
            target: self.target != earlier.target && placed(self) != placed(earlier),
            reason: self.reason != earlier.reason,
            payload: self.digest != earlier.digest,
            policies: self.matched.iter().chain(gone).filter_map(tell).collect(),
        }
    }
}
