//! Decides whether one request supersedes another (docs/reference/releases.md, "Superseded requests").
//!
//! [`Contender::supersedes`] is the whole rule. The other functions say what follows for the superseded request. The
//! store repeats the rule in SQL to filter lists, and a property test holds that to the function.
//!
//! # Details that the manual leaves out
//!
//! - A request that needs no approval, has no planned start and never waits is stopped only by a later pipeline run,
//!   and never if it's a rollback. A request that break-glass let through doesn't stop it either.
//! - If people approved a request, only a claim after that approval stops it. They have already confirmed the earlier
//!   ones. A later plan that reads differently is the exception.
//! - A run that asks after a later run did is superseded from the start. The setting `superseding: cancel` doesn't
//!   cancel it, and it supersedes nothing until it starts.
//! - A re-run is a request that resubmits an earlier one, as `countersign run --ci` does, or that repeats its payload
//!   and reason.
//! - A success takes a pending request out of the inbox, unless either is a rollback or both come from one run. An
//!   empty plan does the same, although it's stored as cancelled.
//! - A request that break-glass let through supersedes open requests even if it's older than they are.

use crate::Timestamp;
use crate::ids::RequestId;
use crate::organization::action::Action;
use crate::payloads::change_summary::PayloadFormat;
use crate::payloads::payload::{Digest, Payload};
use crate::support::state::StateName;
use serde_json::value::RawValue;
use std::cmp::Ordering;
use std::collections::BTreeMap;

/// The place of a verified run among the runs of its branch.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RunRank {
    /// The repository's URL, which follows from the issuer, and the ref. All tags have `refs/tags`.
    pub branch: String,
    /// A code host gives a later run a higher ID.
    pub run_id: i64,
}

impl RunRank {
    /// Returns `None` unless both runs are known, and of one branch.
    pub(crate) fn compare(one: Option<&Self>, other: Option<&Self>) -> Option<Ordering> {
        let (one, other) = one.zip(other)?;
        (one.branch == other.branch).then(|| one.run_id.cmp(&other.run_id))
    }
}

/// The verified run that opened a request. The default is that of a request without one.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct VerifiedRun {
    /// The run's URL.
    pub run: Option<String>,
    /// The part that the job deploys, such as a region, a service or a Terraform stack.
    pub leg: Option<String>,
    /// `None` if the request ranks by its opening, as one does that goes back to an earlier run.
    pub rank: Option<RunRank>,
    /// The number of the first request from a later run, if that had asked before this one.
    pub late_behind: Option<u64>,
    /// The number of its job's earlier success, if the request is a rollback by a re-run.
    pub rolls_back_to: Option<u64>,
    /// Whether the request only records that its run found nothing to change.
    pub is_empty_plan: bool,
    /// The [`plan_digest`], if the request [is a plan](is_plan).
    pub plan: Option<Digest>,
    /// Whether the request only records a plan that was refused, as in a freeze.
    pub is_refused_plan: bool,
    /// The number of the newer request that a plan's last approver confirmed.
    pub confirmed_newer: Option<u64>,
}

impl VerifiedRun {
    pub const fn is_late(&self) -> bool {
        self.late_behind.is_some()
    }

    /// Returns the action that decides the request's order. Its policies are those of its own `action`.
    pub const fn counts_as(&self, action: Action) -> Action {
        if self.rolls_back_to.is_some() { Action::RollbackExecute } else { action }
    }

    /// Whether the request only records a plan, and is cancelled from the start.
    pub const fn is_record(&self) -> bool {
        self.is_empty_plan || self.is_refused_plan
    }

    /// A request without a leg stands for every leg.
    pub fn is_other_leg(&self, other: &Self) -> bool {
        self.leg.is_some() && other.leg.is_some() && self.leg != other.leg
    }

    fn is_same_run(&self, other: &Self) -> bool {
        self.run.is_some() && self.run == other.run
    }

    fn is_later_run(&self, other: &Self) -> bool {
        RunRank::compare(self.rank.as_ref(), other.rank.as_ref()) == Some(Ordering::Greater)
    }
}

/// The facts of a request that decide what it supersedes, and what supersedes it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Contender {
    pub id: RequestId,
    pub number: u64,
    pub action: Action,
    /// See [`Request::supersede_key`](crate::Request::supersede_key).
    pub key: Option<String>,
    pub state: StateName,
    pub verified_run: VerifiedRun,
    /// Whether it opened during a freeze, and no session has let it through yet.
    pub awaits_break_glass: bool,
}

/// Says which runs of other requests an approval didn't know of.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cutoff {
    /// Claims count from this time on. `None` for a request that runs as soon as it opens.
    pub since: Option<Timestamp>,
    /// Whether a person approved at that time. They then had to confirm any request that superseded this one.
    pub is_reviewed: bool,
}

impl Cutoff {
    pub const fn reviewed(at: Timestamp) -> Self {
        Self { since: Some(at), is_reviewed: true }
    }

    pub const fn unreviewed(since: Option<Timestamp>) -> Self {
        Self { since, is_reviewed: false }
    }
}

impl Contender {
    pub fn new(id: RequestId, number: u64, action: Action, key: Option<String>, state: StateName) -> Self {
        Self { id, number, action, key, state, verified_run: VerifiedRun::default(), awaits_break_glass: false }
    }

    /// Whether this request supersedes `other`, an open request of the same organization.
    pub fn supersedes(&self, other: &Self) -> bool {
        if !self.outranks(other) {
            return false;
        }
        if self.verified_run.is_empty_plan {
            return true;
        }
        // Pipelines keep releasing during an incident, and that must not push the rollback aside.
        let spares_rollback = other.is_rollback() && !self.is_rollback() && !self.state.has_run();
        // Run 41 asks after run 42. It's no one's latest intent, so it counts only once it has touched the target.
        let is_late = self.verified_run.is_late() && !self.has_started();
        !spares_rollback && !is_late && !self.awaits_break_glass
    }

    /// Whether this is the newer of two requests for the same thing, and hasn't been given up.
    fn outranks(&self, other: &Self) -> bool {
        if self.key.is_none() || self.key != other.key {
            return false;
        }
        if self.verified_run.is_empty_plan {
            return self.is_later_result_of_stack(other);
        }
        let is_one_release = self.verified_run.is_same_run(&other.verified_run) && self.action == other.action;
        let is_apart = is_one_release || self.verified_run.is_other_leg(&other.verified_run);
        !is_apart && self.state.can_supersede() && self.is_newer(other)
    }

    /// The later run of one branch is the newer request. Otherwise, the one that opened later is.
    fn is_newer(&self, other: &Self) -> bool {
        let by_run = RunRank::compare(self.verified_run.rank.as_ref(), other.verified_run.rank.as_ref());
        by_run.unwrap_or(Ordering::Equal).then(self.number.cmp(&other.number)).is_gt()
    }

    /// A plan speaks only for its own stack and branch, and leaves a rollback alone. Both requests must have the same
    /// target.
    pub fn is_later_result_of_stack(&self, other: &Self) -> bool {
        let is_same_stack = self.action == other.action && self.verified_run.leg == other.verified_run.leg;
        is_same_stack && self.verified_run.is_later_run(&other.verified_run) && !other.is_rollback()
    }

    /// Whether this opened after `other`, a plan of its stack, and no ID tokens prove the order of the two. Both requests
    /// must have the same target.
    pub fn follows_plan_without_proof(&self, other: &Self) -> bool {
        let has_proof = self.verified_run.rank.is_some() && other.verified_run.rank.is_some();
        let is_same_stack = self.action == other.action && !self.verified_run.is_other_leg(&other.verified_run);
        let is_plan = other.verified_run.plan.is_some() && !other.is_rollback();
        is_plan && is_same_stack && !has_proof && self.number > other.number
    }

    /// Without proof of order, an empty plan holds nothing. It has cancelled the plans of its own account.
    fn is_later_plan(&self, other: &Self) -> bool {
        self.is_later_result_of_stack(other)
            || self.verified_run.plan.is_some() && self.follows_plan_without_proof(other)
    }

    /// Whether `other` is a plan, and this later run of its stack has planned something else.
    pub fn has_planned_otherwise(&self, other: &Self) -> bool {
        let is_same_target = self.key.is_some() && self.key == other.key;
        let reads_differently = other.verified_run.plan.is_some() && self.verified_run.plan != other.verified_run.plan;
        is_same_target && reads_differently && self.is_later_plan(other)
    }

    /// Places a new request behind those that later runs have opened for the same thing. A rollback goes back on
    /// purpose, so it ranks by its opening instead. `own_success` is the number of the request
    /// with which its job has succeeded before.
    ///
    /// Run 41 has deployed, and someone re-runs its job. That's a rollback if run 42 has started. If run 42 still waits,
    /// there is nothing to roll back, and the re-run is merely late.
    pub fn arrive(&mut self, later_runs: &[Self], own_success: Option<u64>) {
        let has_changed_target =
            |other: &Self| other.has_started() && !other.verified_run.is_other_leg(&self.verified_run);
        if later_runs.iter().any(has_changed_target) {
            self.verified_run.rolls_back_to = own_success;
        }

        let is_ahead = |other: &&Self| other.outranks(self) || other.has_planned_otherwise(self);
        let first = later_runs.iter().filter(is_ahead).map(|other| other.number).min();
        if self.verified_run.rolls_back_to.is_some() || (first.is_some() && self.is_rollback()) {
            self.verified_run.rank = None;
        } else {
            self.verified_run.late_behind = first;
        }
    }

    /// Whether the pending request `other` is no longer worth deciding, because this one has shipped. A rollback is
    /// meant to go back, so it takes no part in that.
    pub fn overtakes(&self, other: &Self) -> bool {
        let has_shipped = self.state == StateName::Succeeded || self.verified_run.is_empty_plan;
        has_shipped
            && takes_part_in_overtaking(self.verified_run.counts_as(self.action))
            && takes_part_in_overtaking(other.verified_run.counts_as(other.action))
            && !self.verified_run.is_same_run(&other.verified_run)
            && self.supersedes(other)
    }

    /// Whether this request keeps the approved request `other` from running until someone allows that.
    pub fn holds(&self, claimed_at: Option<Timestamp>, other: &Self, cutoff: Cutoff) -> bool {
        if self.holds_plan(other, cutoff) {
            return true;
        }
        if !self.supersedes(other) {
            return false;
        }
        let is_claimed_since = cutoff.since.is_some() && claimed_at >= cutoff.since;
        if !self.verified_run.is_later_run(&other.verified_run) || other.is_rollback() {
            return is_claimed_since && self.state.has_run();
        }
        // An earlier run never starts after a later one, even one that failed, unless a person has confirmed that.
        if cutoff.is_reviewed {
            return is_claimed_since;
        }
        let has_asked_first = self.number < other.number;
        has_asked_first || self.has_started()
    }

    /// Whether this plan holds `other` from its opening on, whatever becomes of it.
    ///
    /// Run 2 plans to remove a database, and is approved. Run 3 reverts that, and no one ever approves its plan. The
    /// removal still mustn't run, unless its approver confirmed it despite run 3.
    pub fn holds_plan(&self, other: &Self, cutoff: Cutoff) -> bool {
        let is_confirmed = cutoff.is_reviewed && other.verified_run.confirmed_newer >= Some(self.number);
        self.has_planned_otherwise(other) && !is_confirmed
    }

    /// Forgets a confirmation that was about anything but a later run of this plan's stack. It then showed no revert.
    pub fn check_confirmation<'a>(&mut self, mut others: impl Iterator<Item = &'a Self>) {
        let confirmed = others.find(|other| Some(other.number) == self.verified_run.confirmed_newer);
        if !confirmed.is_some_and(|other| other.is_later_plan(self)) {
            self.verified_run.confirmed_newer = None;
        }
    }

    fn is_rollback(&self) -> bool {
        self.verified_run.counts_as(self.action) == Action::RollbackExecute
    }

    fn has_started(&self) -> bool {
        self.state.has_run() || self.state == StateName::Failed
    }
}

/// Whether a request applies a plan. `format` is that of its payload. The ready-made action's payload is a plan even if
/// it can't be read as one.
pub fn is_plan(action: Action, format: Option<PayloadFormat>) -> bool {
    matches!(format, Some(PayloadFormat::Plan | PayloadFormat::PlanJson)) || action.key() == "terraform.apply"
}

/// Returns a digest that is equal for plans that read the same. A plan as JSON also says when it was made, and lists the
/// attributes that it has read in any order.
pub fn plan_digest(plan: &Payload) -> Digest {
    let text = match plan {
        Payload::Json { json, .. } => json.as_str(),
        Payload::Text { text, .. } => text,
    };
    let Ok(mut fields) = serde_json::from_str::<BTreeMap<String, &RawValue>>(text) else { return plan.digest() };
    fields.remove("timestamp");
    fields.remove("relevant_attributes");
    serde_json::to_vec(&fields).map_or_else(|_| plan.digest(), Digest::compute)
}

pub(crate) const OVERTAKING_ACTIONS: &[Action] = &[Action::ReleaseDeploy, Action::PromotionExecute];

pub(crate) fn takes_part_in_overtaking(action: Action) -> bool {
    OVERTAKING_ACTIONS.contains(&action) || matches!(action, Action::Custom(_))
}
