//! Finds arranged approvals: those that needed a right which the requester or the approver gave shortly before.
//!
//! Di adds Fay to SRE on Monday, and Fay approves Di's release for SRE on Tuesday. That can be a new colleague's first
//! week, so the rule refuses nothing. The audit report lists the approval, and the server alerts about it.

use super::rights::{GivenRight, Right};
use super::{Evidence, Opening};
use crate::Timestamp;
use crate::evaluation::ApproverPool;
use crate::facts::Facts;
use crate::ids::{MemberId, TokenId};
use crate::organization::grants::{AccessByResource, AccessScope};
use crate::organization::people::{Member, OrgRole, Permission, Requesters, Roster};
use crate::policy::production::names_only_other_environments;
use crate::policy::{Approval, Policy};
use crate::request::Request;
use crate::timing::time::length_in_words;
use chrono::TimeDelta;
use serde::{Deserialize, Serialize};

/// A right counts for this long before an approval.
pub const RECENT_RIGHT_DURATION: TimeDelta = TimeDelta::days(7);

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ArrangedApproval {
    pub approver: MemberId,
    pub given: GivenRight,
}

/// A request at the moment of its approval.
pub(crate) struct ApprovedRequest<'a> {
    pub policies: &'a [&'a Policy],
    pub requesters: Requesters,
    pub token: Option<TokenId>,
    pub scope: &'a AccessScope,
    pub roster: &'a Roster,
}

impl ArrangedApproval {
    /// Checks the approvals of a request that was just approved. `rights` are in the order in which they were given.
    pub fn find(request: &Request, facts: &Facts, rights: &[GivenRight]) -> Vec<Self> {
        if rights.is_empty() || names_only_other_environments(&Opening::new(request, facts).environments) {
            return Vec::new();
        }
        let roster = &facts.roster;
        let policies = Vec::from_iter(request.enforced().map(|matched| &matched.policy));
        let counted = Vec::from_iter(policies.iter().flat_map(|policy| request.counted_approvals(policy, roster)));
        let (requesters, scope) = (request.barred_requesters(roster), &request.access_scope());
        let approved = ApprovedRequest { policies: &policies, requesters, token: request.token, scope, roster };
        let reviews = request.reviews.iter().filter(|review| counted.contains(&review.attribution()));
        let arranged = reviews.filter_map(|review| {
            let position = *approved.find_needed_rights(review.attribution(), review.at, rights).first()?;
            Some(Self { approver: review.by, given: rights[position].clone() })
        });
        arranged.collect()
    }

    /// States the facts for the event that approved the request at `now`.
    pub(crate) fn describe(&self, roster: &Roster, now: Timestamp) -> String {
        let group = self.given.group_name(|id| roster.team_name(id), |id| roster.role_name(id));
        let right = self.given.describe(|id| roster.member_name(id), group);
        let (length, approver) = (length_in_words(now - self.given.at), roster.member_name(self.approver));
        t!(evidence.arranged, right, length, approver)
    }
}

impl ApprovedRequest<'_> {
    /// Returns the positions of the rights that make an approval an arranged one, the newest first. `rights` are in the
    /// order in which they were given. Those after the review count too, because a right can complete a quorum later.
    ///
    /// Takes the rights back one after another, and restores each without which the approval counts for less. So two
    /// teams that would each be enough don't hide each other.
    pub fn find_needed_rights(&self, approval: Approval, reviewed_at: Timestamp, rights: &[GivenRight]) -> Vec<usize> {
        let is_approver = |id: MemberId| id == approval.by || id == approval.of;
        let recent =
            rights.iter().enumerate().rev().take_while(|(_, given)| reviewed_at - given.at <= RECENT_RIGHT_DURATION);
        let mut by_those_involved =
            recent.filter(|(_, given)| self.requesters.contains(given.by) || is_approver(given.by)).peekable();
        let approver = by_those_involved.peek().and_then(|_| ApproverRights::new(approval.of, self.scope, self.roster));
        let Some(mut approver) = approver else { return Vec::new() };

        let weight = approver.weight(self.policies, self.scope);
        let needed = by_those_involved.filter(|(_, given)| match &given.right {
            Right::Invitation { member, .. } | Right::Reactivation { member } | Right::PasswordLink { member } => {
                is_approver(*member)
            }
            // Anyone with a token's secret can name a colleague as the starter. A job with an ID token has no such token.
            Right::Token { token } => self.token == Some(*token) && given.by == approval.by,
            right => {
                let mut without = approver.clone();
                let is_needed = without.take_back(right)
                    && without.weight(self.policies, self.scope).iter().zip(&weight).any(|(left, was)| left < was);
                if !is_needed {
                    approver = without;
                }
                is_needed
            }
        });
        needed.map(|(position, _)| position).collect()
    }
}

/// The part of a roster that decides what one member's approval counts for.
#[derive(Clone)]
struct ApproverRights {
    member: Member,
    roles: Vec<OrgRole>,
    access: AccessByResource,
}

impl ApproverRights {
    fn new(id: MemberId, scope: &AccessScope, roster: &Roster) -> Option<Self> {
        let member = roster.member(id)?.clone();
        let roles = member.roles.iter().filter_map(|id| roster.role(*id)).cloned().collect();
        Some(Self { member, roles, access: scope.resources().map(|id| (id, roster.access(id))).collect() })
    }

    /// Returns whether the right concerns this member.
    fn take_back(&mut self, right: &Right) -> bool {
        match right {
            Right::Team { member, team } => *member == self.member.id && self.member.teams.remove(team),
            Right::Role { member, role } => *member == self.member.id && self.member.roles.remove(role),
            Right::Review { role } => {
                let own = self.roles.iter_mut().find(|own| own.id == *role);
                own.is_some_and(|own| own.permissions.remove(&Permission::RequestsReview))
            }
            Right::Access { resource, before, after } => {
                self.access.get_mut(resource).map(|access| access.undo(before, after)).is_some()
            }
            _ => false,
        }
    }

    /// Counts, for each policy, the approvals, required teams, required roles and distinct teams that the member can supply.
    fn weight(&self, policies: &[&Policy], scope: &AccessScope) -> Vec<usize> {
        let Member { id, teams, roles, .. } = &self.member;
        let roster = Roster::new([self.member.clone()], [], self.roles.clone()).with_access(self.access.clone());
        let pool = ApproverPool::for_scope(scope, &roster);
        let supplies = |policy: &&Policy| {
            let quorum = &policy.template.quorum;
            if quorum.asks_for_nothing() || !pool.eligibility(policy, *id).is_eligible() {
                return [0; 4];
            }
            let required_teams = quorum.required_team_ids.intersection(teams).count();
            let required_roles = quorum.required_org_roles.intersection(roles).count();
            [1, required_teams, required_roles, teams.len().min(quorum.min_distinct_teams as usize)]
        };
        policies.iter().flat_map(supplies).collect()
    }
}

impl Evidence {
    /// Makes the event of a request's approval important, and an alert.
    pub fn point_out(&mut self, arranged: Vec<ArrangedApproval>) {
        self.arranged = arranged;
    }

    pub fn has_arranged_approval(&self) -> bool {
        !self.arranged.is_empty()
    }
}
