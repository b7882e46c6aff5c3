//! The outline of a release, which is used to find its base. An outline holds only hashes of names.

use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Names the leg in `POST /requests`. Unlike a field of the body, it isn't part of what an idempotency key
/// stands for.
pub const LEG_HEADER: &str = "Countersign-Leg";
pub const MAX_LEG_BYTES: usize = 200;

/// Says which part of an environment a release deploys, and in which leg of a matrix.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReleaseOutline {
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub leg: Option<String>,
    /// Kubernetes workloads, Compose services, or the family of a task definition.
    pub workloads: BTreeSet<u32>,
    /// Kubernetes Services, which stay when their workload gets another name or kind. They're among `others`, too.
    pub services: BTreeSet<u32>,
    /// Other objects, or top-level keys.
    pub others: BTreeSet<u32>,
    /// A hash of the payload's text.
    pub content: u64,
}

/// How sure it is that two releases deploy the same part of an environment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Overlap {
    None,
    /// They share an object, and only one of them has workloads. Or they share a Service.
    Possible,
    Certain,
}

impl ReleaseOutline {
    /// Whether both have the same payload.
    pub const fn has_same_content(&self, other: &Self) -> bool {
        self.content == other.content
    }

    /// Whether a run of `other` can change what this release would replace.
    pub fn is_affected_by(&self, other: &Self) -> bool {
        let is_other_leg = self.leg.is_some() && other.leg.is_some() && self.leg != other.leg;
        !is_other_leg && self.overlap(other) != Overlap::None
    }

    /// Whether the two deploy different parts, and would stay apart if they named their legs.
    pub fn needs_leg_beside(&self, other: &Self) -> bool {
        self.leg.is_none() && other.leg.is_none() && self.overlap(other) == Overlap::None
    }

    /// Whether the two differ, although nothing says that they go to different places.
    pub fn conflicts_with(&self, other: &Self) -> bool {
        self.leg == other.leg && !self.has_same_content(other) && self.overlap(other) != Overlap::None
    }

    /// `web` and `worker` can share a ConfigMap or a service account, so only workloads count if both have any.
    pub(crate) fn overlap(&self, other: &Self) -> Overlap {
        let shares_other = !self.others.is_disjoint(&other.others);
        match (self.workloads.is_empty(), other.workloads.is_empty()) {
            (false, false) if !self.workloads.is_disjoint(&other.workloads) => Overlap::Certain,
            (true, true) if shares_other => Overlap::Certain,
            (true, false) | (false, true) if shares_other => Overlap::Possible,
            _ if !self.services.is_disjoint(&other.services) => Overlap::Possible,
            _ => Overlap::None,
        }
    }
}
