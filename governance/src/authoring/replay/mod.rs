//! Replays past requests to show what one version of a policy would have done to them.
//!
//! The version is evaluated against each request's original action, target and opening time. People and resources are
//! taken as they are now, because their past state isn't recorded. So a request whose target was deleted is counted but
//! skipped. The policy versions stored with a request show exactly which approvals it needed at the time.
//!
//! A request's difference is `otherRequirements` if it would have needed the same approvals, but another stage, ticket,
//! earlier success or cool-off. A negative `extraApprovals` means fewer approvals.

mod approvers;
mod coverage;
mod decision_times;

pub use coverage::Coverage;
pub use decision_times::DecisionTimes;

use crate::Timestamp;
use crate::facts::Facts;
use crate::ids::{MemberId, RequestId, TemplateId};
use crate::organization::action::Action;
use crate::organization::resources::Target;
use crate::payloads::danger::Assessment;
use crate::policy::{Place, Policy, PolicyMatch, Template};
use approvers::ApproverComparison;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The parts of a past request that a replay needs.
#[derive(Clone, Debug)]
pub struct PastRequest {
    pub id: RequestId,
    pub action: Action,
    pub target: Target,
    /// All targets that the request affects, if it affects more than `target`.
    pub touches: BTreeSet<Target>,
    /// Whether a cluster's gate opened the request.
    pub is_at_gate: bool,
    pub requester: MemberId,
    pub opened_at: Timestamp,
    /// Whether any policy required approval, not counting policies that a re-evaluation dropped.
    pub gated: bool,
    /// The replayed policy as it applied at the time. `None` if it didn't require approval for this request.
    pub then: Option<Arc<PastEnforcement>>,
}

/// A policy as it was enforced on a past request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PastEnforcement {
    /// The policy version that is stored with the request.
    pub policy: Policy,
    /// Whether no other policy was enforced on the request.
    pub alone: bool,
}

impl PastEnforcement {
    /// Looks up `policy` among a request's matched policies. Returns `None` if it didn't match, was only observed, or
    /// only guarded itself.
    pub fn from_matched(policy: TemplateId, matched: &[PolicyMatch]) -> Option<Self> {
        let mut enforced = matched.iter().filter(|matched| matched.enforced());
        let this = enforced.clone().find(|matched| matched.policy.id == policy && !matched.is_guard)?;
        Some(Self { policy: this.policy.clone(), alone: enforced.all(|matched| matched.policy.id == policy) })
    }
}

/// The way in which the policy would have affected a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub enum Difference {
    /// The request needed no approval, but would have needed it.
    NewlyGated,
    /// The request needed approval only for this policy, and would have needed none.
    NoLongerGated,
    /// The request would have needed other approvers.
    AsksOthers,
    /// The request needed approval for other policies, and would have needed it for this one, too.
    GatedAlso,
    /// The request would have needed approval only for the other policies.
    GatedLess,
    /// The request would have had another stage, ticket, promotion or cool-off.
    OtherRequirements,
}

impl Difference {
    /// All variants, most noticeable first.
    pub const ALL: [Self; 6] = [
        Self::NewlyGated,
        Self::NoLongerGated,
        Self::AsksOthers,
        Self::GatedAlso,
        Self::GatedLess,
        Self::OtherRequirements,
    ];

    pub const fn title(self) -> &'static str {
        match self {
            Self::NewlyGated => t!(replay.newly_required_title),
            Self::NoLongerGated => t!(replay.no_longer_required_title),
            Self::AsksOthers => t!(replay.other_approvers_title),
            Self::GatedAlso => t!(replay.also_required_title),
            Self::GatedLess => t!(replay.others_only_title),
            Self::OtherRequirements => t!(timing.replay_title),
        }
    }

    /// Returns a sentence that explains the difference.
    pub const fn description(self) -> &'static str {
        match self {
            Self::NewlyGated => t!(replay.newly_required_text),
            Self::NoLongerGated => t!(replay.no_longer_required_text),
            Self::AsksOthers => t!(replay.other_approvers_text),
            Self::GatedAlso => t!(replay.also_required_text),
            Self::OtherRequirements => t!(timing.replay_text),
            Self::GatedLess => {
                t!(replay.others_only_text)
            }
        }
    }
}

/// The requests with the same kind of [`Difference`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DifferenceGroup {
    pub count: u64,
    /// The first requests of the group, at most [`MAX_LISTED_REQUESTS`].
    pub listed: Vec<AffectedRequest>,
    /// The change in the number of approvals, if that is the only difference and the same for all requests.
    pub extra_approvals: Option<i64>,
}

impl DifferenceGroup {
    /// Returns a sentence that explains the group's difference.
    pub fn describe(&self, difference: Difference) -> String {
        match self.extra_approvals {
            Some(extra) => {
                let requests = t!(replay.requests, count = self.count);
                let count = extra.unsigned_abs();
                if extra > 0 {
                    t!(replay.more_approvals, requests, count)
                } else {
                    t!(replay.fewer_approvals, requests, count)
                }
            }
            None => difference.description().to_owned(),
        }
    }
}

pub const MAX_LISTED_REQUESTS: usize = 25;

/// A past request that the replayed version would have treated differently.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AffectedRequest {
    pub id: RequestId,
    /// The members who could approve only under the replayed version. Empty unless the approvers change.
    pub gained: Vec<MemberId>,
    /// The members who could approve only under the original version.
    pub lost: Vec<MemberId>,
    /// Whether the quorum would have been different.
    pub quorum: bool,
}

/// A replay in progress. Add requests to it one by one, newest first.
#[derive(Debug)]
pub struct Replay<'a> {
    coverage: Coverage<'a>,
    approvers: ApproverComparison<'a>,
    pub tally: ReplayTally,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ReplayTally {
    /// The number of requests examined.
    pub seen: u64,
    /// The number of requests skipped because their target was deleted.
    pub gone: u64,
    /// The number of requests for which the policy required approval at the time.
    pub gated_then: u64,
    /// The number of requests for which the replayed version would have required approval.
    pub gated_now: u64,
    /// The number of those that count only because a danger in their payload can't be ruled out.
    pub in_doubt: u64,
    /// The number of requests that the replayed version covers, but that a break-glass session bypassed.
    pub bypassed: u64,
    pub groups: BTreeMap<Difference, DifferenceGroup>,
}

impl ReplayTally {
    /// Returns the number of requests with this kind of difference.
    pub fn count(&self, difference: Difference) -> u64 {
        self.groups.get(&difference).map_or(0, |group| group.count)
    }
}

impl<'a> Replay<'a> {
    /// Starts a replay of `policy` as if it were enforced at the resources in `places`.
    pub fn new(policy: &'a Policy, places: &'a [Place], facts: &'a Facts) -> Self {
        Self {
            coverage: Coverage { template: &policy.template, places, facts },
            approvers: ApproverComparison::new(policy, &facts.roster),
            tally: ReplayTally::default(),
        }
    }

    /// Counts a request that a break-glass session bypassed. No version of a policy would have changed it.
    pub fn add_bypassed(&mut self, past: &PastRequest, assessment: Assessment) {
        self.tally.seen += 1;
        match self.coverage.applies_to_request(past) {
            Some(applies) => {
                self.tally.bypassed += u64::from(applies && assessment.meets(self.coverage.template.conditions.changes))
            }
            None => self.tally.gone += 1,
        }
    }

    /// Replays one request and updates the tally. Returns `None` if nothing changes or the target was deleted.
    pub fn add_request(&mut self, past: &PastRequest, assessment: Assessment) -> Option<Difference> {
        self.tally.seen += 1;
        let Some(applies_now) = self.coverage.applies_to_request(past) else {
            self.tally.gone += 1;
            return None;
        };
        let condition = self.coverage.template.conditions.changes;
        let applies_now = applies_now && assessment.meets(condition);
        self.tally.in_doubt += u64::from(applies_now && assessment.meets_only_by_doubt(condition));
        // A policy that only requires a ticket, an earlier success or a cool-off asks no one for approval.
        let asks_now = !only_holds_back(self.coverage.template);
        let asked_then = past.then.as_ref().is_some_and(|then| !only_holds_back(&then.policy.template));
        self.tally.gated_then += u64::from(asked_then);
        self.tally.gated_now += u64::from(applies_now && asks_now);
        let difference = match (&past.then, applies_now) {
            (None, true) if !asks_now => Difference::OtherRequirements,
            (Some(_), false) if !asked_then => Difference::OtherRequirements,
            (None, true) if past.gated => Difference::GatedAlso,
            (None, true) => Difference::NewlyGated,
            (Some(then), false) if then.alone => Difference::NoLongerGated,
            (Some(_), false) => Difference::GatedLess,
            (Some(then), true) if self.approvers.differs_from(&then.policy, past.requester) => Difference::AsksOthers,
            (Some(then), true)
                if then.policy.template.requirement_clauses() != self.coverage.template.requirement_clauses() =>
            {
                Difference::OtherRequirements
            }
            (Some(_), true) | (None, false) => return None,
        };
        let then = past.then.as_ref().filter(|_| difference == Difference::AsksOthers);
        let extra_approvals = then.and_then(|then| self.approvers.extra_approvals(&then.policy, past.requester));
        let group = self.tally.groups.entry(difference).or_default();
        group.extra_approvals =
            extra_approvals.filter(|_| group.count == 0 || group.extra_approvals == extra_approvals);
        group.count += 1;
        if group.listed.len() < MAX_LISTED_REQUESTS {
            group.listed.push(match then {
                Some(then) => self.approvers.compare_request(past.id, &then.policy, past.requester),
                None => AffectedRequest { id: past.id, gained: Vec::new(), lost: Vec::new(), quorum: false },
            });
        }
        Some(difference)
    }
}

fn only_holds_back(template: &Template) -> bool {
    template.quorum.asks_for_nothing() && !template.requirement_clauses().is_empty()
}
