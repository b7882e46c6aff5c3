//! The readers of requests in private projects and clusters (docs/reference/rules.md, section 20).

use super::{ReminderStage, Request, Review};
use crate::ids::MemberId;
use crate::organization::grants::{AccessScope, Insiders, Resource};
use crate::organization::people::{Permission, Requesters, Roster};
use crate::organization::resources::Resources;
use crate::policy::reminders::Stage;
use crate::policy::{Approval, Policy};
use crate::support::sessions::Session;
use std::collections::BTreeSet;
use uuid::Uuid;

/// Each of these permissions lets its holder read all requests. So the audit log, insights and replays need no filter.
const READ_ALL: [Permission; 5] = [
    Permission::AuditRead,
    Permission::RequestsManage,
    Permission::PoliciesManage,
    Permission::ResourcesManage,
    Permission::OrganizationManage,
];

const READ_BYPASSES: [Permission; 2] = [Permission::SecurityAlerts, Permission::BreakGlassReview];

/// The limit on the requests that one member or service account can read.
#[derive(Clone, Debug)]
pub struct ReadLimit {
    member: MemberId,
    /// The private resources in which the member has no grant.
    hidden: BTreeSet<Resource>,
    reads_bypasses: bool,
    roster: Roster,
    /// The roster in which only those can approve whom a policy names.
    named_only: Roster,
    /// The member's active break-glass session, with the resources that its scope refers to.
    session: Option<(Session, Resources)>,
}

impl ReadLimit {
    /// Returns `None` if the member can read every request.
    pub fn for_member(member: MemberId, roster: &Roster) -> Option<Self> {
        let has_any = |permissions: &[Permission]| permissions.iter().any(|one| roster.has_permission(member, *one));
        if !roster.has_private_resources() || has_any(&READ_ALL) {
            return None;
        }
        let hidden = Some(roster.hidden_resources(member)).filter(|hidden| !hidden.is_empty())?;
        let named_only = roster.narrowed_to(Insiders([BTreeSet::new()].into()));
        Some(Self {
            member,
            hidden,
            reads_bypasses: has_any(&READ_BYPASSES),
            roster: roster.clone(),
            named_only,
            session: None,
        })
    }

    /// Lets the holder of an active session read the open requests that it covers, and those that it has let through.
    #[must_use]
    pub fn with_session(self, session: &Session, resources: &Resources) -> Self {
        Self { session: Some((session.clone(), resources.clone())), ..self }
    }

    /// Whether a session widens the limit. Only [`Self::allows`] knows how far.
    pub const fn has_session(&self) -> bool {
        self.session.is_some()
    }

    fn is_reached_by_session(&self, request: &Request) -> bool {
        let Some((session, resources)) = &self.session else { return false };
        let is_covered = |action| session.grant.covers(action, &request.targets(), resources);
        request.session == Some(session.id)
            || (request.state.name().is_open() && request.actions().into_iter().all(is_covered))
    }

    pub const fn member(&self) -> MemberId {
        self.member
    }

    pub const fn roster(&self) -> &Roster {
        &self.roster
    }

    pub const fn reads_bypasses(&self) -> bool {
        self.reads_bypasses
    }

    /// Whether the member reads only those requests in the scope that they have a part in.
    pub fn hides(&self, scope: &AccessScope) -> bool {
        scope.resources().any(|resource| self.hides_resource(resource))
    }

    pub fn hides_resource(&self, resource: Resource) -> bool {
        self.hidden.contains(&resource)
    }

    pub fn allows(&self, request: &Request) -> bool {
        let was_escalated = |policy: &Policy| {
            let stage = ReminderStage { policy: policy.id, version: policy.version, stage: Stage::Escalation };
            request.reminded.contains_key(&stage)
        };
        let policies = request.enforced().map(|matched| (&matched.policy, was_escalated(&matched.policy)));
        let reviews = request.reviews.iter().map(Review::attribution);
        (self.reads_bypasses && request.session.is_some())
            || self.is_reached_by_session(request)
            || self.allows_parts(&request.access_scope(), request.requesters(), reviews, policies)
    }

    /// Like [`Self::allows`], for a request that skipped nothing. Each enforced policy says whether it was escalated.
    pub fn allows_parts<'a>(
        &self,
        scope: &AccessScope,
        requesters: Requesters,
        mut reviews: impl Iterator<Item = Approval>,
        mut policies: impl Iterator<Item = (&'a Policy, bool)>,
    ) -> bool {
        let can_approve = |policy: &Policy| {
            Approval::available_to(self.member, &self.roster).any(|approval| {
                let roster = if approval.is_delegated() { &self.roster.within(scope) } else { &self.named_only };
                approval.eligibility(policy, requesters, roster).is_eligible()
            })
        };
        let is_in_escalation_team = |policy: &Policy| {
            let escalation = policy.template.reminders.as_ref().and_then(|reminders| reminders.escalation);
            escalation.is_some_and(|escalation| self.roster.in_team(escalation.to).contains(&self.member))
        };
        !self.hides(scope)
            || requesters.contains(self.member)
            || reviews.any(|review| [review.by, review.of].contains(&self.member))
            || policies
                .any(|(policy, was_escalated)| can_approve(policy) || (was_escalated && is_in_escalation_team(policy)))
    }

    /// Returns the resources in which neither the member nor anyone whom they stand in for has a grant. There, only a
    /// policy that has one of [`Self::ids_in_policies`] makes them a reader. A search can skip other requests early.
    pub fn ungranted_resources(&self) -> BTreeSet<Resource> {
        let delegators = self.roster.acts_for(self.member);
        delegators.fold(self.hidden.clone(), |all, delegator| &all & &self.roster.hidden_resources(delegator))
    }

    /// Returns the IDs by which a policy can name the member or their delegators: their own, their teams' and their roles'.
    pub fn ids_in_policies(&self) -> BTreeSet<Uuid> {
        let people = Approval::available_to(self.member, &self.roster).filter_map(|one| self.roster.member(one.of));
        let ids = people.flat_map(|person| {
            let teams = person.teams.iter().map(|id| id.0);
            let roles = person.roles.iter().map(|id| id.0);
            teams.chain(roles).chain([person.id.0])
        });
        ids.collect()
    }
}

impl Request {
    pub fn is_readable_by(&self, member: MemberId, roster: &Roster) -> bool {
        ReadLimit::for_member(member, roster).is_none_or(|limit| limit.allows(self))
    }
}
