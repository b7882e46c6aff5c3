//! A request and its life (docs/rules.md, sections 6 to 8).
//!
//! ```text
//! pending → approved → executing → succeeded | failed
//! pending → rejected | cancelled | expired
//! approved → expired | cancelled | pending (the quorum no longer holds)
//! ```
//!
//! Every act is a method that takes the request as it is, the facts and the time, and gives an
//! [`Outcome`] or a [`Refusal`](crate::Refusal). Nothing else changes a request.

mod bypass;
mod cancel;
mod claim;
mod comment;
mod empty_names;
mod expire;
mod names;
mod nudge;
mod open;
mod outcome;
mod reevaluate;
mod reminders;
mod review;
mod since;
mod supersede;
mod together;

pub use crate::state::{Basis, State, StateName, Verdict};
pub use bypass::Bypassed;
pub use claim::ClaimDecision;
pub(crate) use empty_names::EmptyNames;
pub use nudge::NUDGE_PAUSE;
pub use open::RequestInput;
pub use outcome::Outcome;
pub use reminders::{ReminderStage, Step, Upcoming};
pub use since::{PolicySince, Since};
pub use together::{Difference, Matter, TOGETHER_MOST, check_together};

use crate::Timestamp;
use crate::action::{Action, Definition};
use crate::actor::Actor;
use crate::evaluation::{Finish, PolicyVerdict, evaluate, finish};
use crate::factor::Factor;
use crate::facts::Facts;
use crate::gate::Gate;
use crate::ids::{BreakGlassSessionId, ClusterId, MemberId, RequestId, TokenId};
use crate::payload::{Digest, Payload};
use crate::people::{Permission, Requesters, Roster};
use crate::policy::{Approval, ChangeSet, Matched, Place, Policy};
use crate::resources::{Directory, Target};
use crate::shared::Shared;
use chrono::TimeDelta;
use std::collections::{BTreeMap, BTreeSet};

/// One review by one member.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Review {
    pub by: MemberId,
    /// The member as whose delegate they decided.
    pub on_behalf_of: Option<MemberId>,
    pub verdict: Verdict,
    pub comment: String,
    pub at: Timestamp,
    /// What confirmed it, where a policy of the request requires that.
    pub confirmed: Option<Factor>,
}

impl Review {
    /// Whose decision it is, and who took it.
    pub fn name(&self) -> Approval {
        Approval { of: self.on_behalf_of.unwrap_or(self.by), by: self.by }
    }
}

/// One member's request to perform one action on one target with one payload.
#[derive(Clone, Debug, PartialEq)]
pub struct Request {
    pub id: RequestId,
    /// Counts from 1 in each organization.
    pub number: u64,
    pub action: Action,
    /// What the action meant when the request was opened.
    pub definition: Shared<Definition>,
    pub target: Target,
    /// The cluster at which the target stood when the request was opened.
    pub cluster: Option<ClusterId>,
    /// Whether the target names the cluster that hosted its environment then. That's the same target as without the cluster.
    pub names_host: bool,
    /// What it touches, where that is more than the target: policies that match at any of these
    /// apply.
    pub touches: BTreeSet<Target>,
    /// The target in words, as it was when the request was opened.
    pub target_name: String,
    /// The member who asks. For an API token, the member who started the job, or the token's owner where no one knows.
    pub requester: MemberId,
    pub token: Option<TokenId>,
    /// The owner of the API token, a member or a service account, where it's known who started the job. It may be the
    /// requester.
    pub opened_by: Option<MemberId>,
    pub reason: String,
    pub digest: Digest,
    pub gate: Gate,
    /// The break-glass session that bypassed its policies, if one did.
    pub session: Option<BreakGlassSessionId>,
    /// What it bypassed at its opening, and what more at its claim. Kept in the events that tell of it.
    pub bypassed: Vec<Bypassed>,
    /// The policies that applied when it was opened, each frozen in its version of then.
    pub matched: Vec<Matched>,
    /// In force; a retracted one is not among them.
    pub reviews: Vec<Review>,
    pub state: State,
    pub opened_at: Timestamp,
    /// The request that this one follows, by id and number.
    pub resubmission_of: Option<(RequestId, u64)>,
    /// While it is pending: the newest request that asks for the same and stands, by id and number. A fact
    /// about other requests, so it is read with the request and never kept.
    pub superseded_by: Option<(RequestId, u64)>,
    /// While it is approved: the newest request for the same that has run since the approval, by id and number. Read
    /// with the request and never kept, as above; lists leave it out.
    pub ran_since: Option<(RequestId, u64)>,
    /// When those who can finish it were last nudged.
    pub nudged_at: Option<Timestamp>,
    /// When it was last set back to pending, if it was.
    pub reopened_at: Option<Timestamp>,
    /// The reminders of its policies that were sent, and when.
    pub reminded: BTreeMap<ReminderStage, Timestamp>,
}

/// How long a request waits before it is shown as stale.
pub const STALE_AFTER: TimeDelta = TimeDelta::days(1);

impl Request {
    /// What its events are about: "#42 release.deploy to api / production".
    pub fn subject(&self) -> String {
        format!("#{} {}", self.number, self.action.on(&self.target_name))
    }

    /// The changes of policies that it asks for with its payload, as long as they can be compared with what is in force: while
    /// it is pending or approved. `None` where it asks for something else, too.
    pub fn asked_changes(&self, payload: &Payload, now: Timestamp) -> Option<ChangeSet> {
        let open = matches!(self.state_at(now), StateName::Pending | StateName::Approved);
        match payload {
            Payload::Json { json, .. } if open && self.action == Action::EnvironmentPolicyUpdate => json.read().ok(),
            _ => None,
        }
    }

    /// Who opened it: the requester, or the owner of the API token in use.
    pub fn opener(&self) -> Actor {
        Actor::Member { id: self.opened_by.unwrap_or(self.requester), token: self.token }
    }

    /// The owner of the API token that opened it, if that isn't the requester: someone else started the job.
    pub fn opened_for_requester_by(&self) -> Option<MemberId> {
        self.opened_by.filter(|owner| *owner != self.requester)
    }

    /// Who can't approve it where a policy bars the requester: also the owner of the API token.
    pub fn requesters(&self) -> Requesters {
        Requesters::from(self.requester).and(self.opened_by)
    }

    /// Whether a member asked for it, or a member's or service account's API token did.
    pub fn is_of(&self, member: MemberId) -> bool {
        self.requesters().contains(member)
    }

    /// Where it is gated: at what it touches, or at its target.
    fn targets(&self) -> Vec<Target> {
        targets(self.target, &self.touches)
    }

    /// The projects, environments and clusters that it is aimed at or touches.
    pub fn places(&self, directory: &Directory) -> BTreeSet<Place> {
        let targets = self.touches.iter().chain([&self.target]);
        targets.flat_map(|target| Place::of(target, directory)).filter(|place| *place != Place::Organization).collect()
    }

    /// The matched policies that gate it.
    pub fn enforced(&self) -> impl Iterator<Item = &Matched> {
        self.matched.iter().filter(|matched| matched.enforced())
    }

    /// Whether each approval must be confirmed with a passkey or a code: one of its enforced policies requires that.
    pub fn requires_step_up(&self) -> bool {
        self.enforced().any(|matched| matched.policy.template.require_step_up)
    }

    /// The policies that gate it.
    fn gates(&self) -> Vec<&Policy> {
        self.enforced().map(|matched| &matched.policy).collect()
    }

    /// The approvals in force.
    pub fn approvals(&self) -> impl Iterator<Item = Approval> {
        self.reviews.iter().filter(|review| review.verdict == Verdict::Approve).map(Review::name)
    }

    /// Where every enforced policy stands, by the roster as it is.
    pub fn verdicts(&self, roster: &Roster) -> Vec<PolicyVerdict> {
        self.enforced().map(|matched| evaluate(&matched.policy, self.approvals(), self.requesters(), roster)).collect()
    }

    /// Whether every enforced policy is satisfied.
    pub fn quorum_holds(&self, roster: &Roster) -> bool {
        self.verdicts(roster).iter().all(|verdict| verdict.satisfied)
    }

    /// The smallest set of members who would finish it, over every enforced policy together and from
    /// the approvals in force; `None` where nobody could. Its complexity: [`crate::evaluation::smallest`].
    pub fn finish(&self, roster: &Roster) -> Option<Finish> {
        self.recall(roster, finish)
    }

    /// Undecided for more than a day.
    pub fn stale(&self, now: Timestamp) -> bool {
        self.state_at(now) == StateName::Pending && now - self.opened_at > STALE_AFTER
    }

    /// Whether a member or service account may act for the requester: the requester, the owner of the API token that opened
    /// it, or who manages requests.
    pub fn acts_for(&self, member: MemberId, facts: &Facts) -> Result<(), crate::Refusal> {
        let own = self.is_of(member) && facts.roster.can_act(member);
        if own || facts.roster.may(member, Permission::RequestsManage) {
            Ok(())
        } else {
            Err(crate::Refusal::MayNot(Permission::RequestsManage))
        }
    }
}

/// The targets at which policies match for a request that touches these.
pub(crate) fn targets(target: Target, touches: &BTreeSet<Target>) -> Vec<Target> {
    if touches.is_empty() { vec![target] } else { touches.iter().copied().collect() }
}
