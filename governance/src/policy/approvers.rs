//! Decides who is eligible to approve for a policy (docs/reference/rules.md, section 5).
//!
//! A template either names its approvers, or is open to everyone with `requests.review`. A template with an empty list
//! of approvers isn't open: only the members that its quorum names are eligible. Emptying the list therefore never
//! widens it to everyone.

use super::{Approval, Policy, Quorum, Template};
use crate::ids::{MemberId, OrgRoleId, TeamId};
use crate::organization::people::{Member, Permission, Requesters, Roster};
use crate::policy::quorum::with_article;
use crate::support::list::join_with_or;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The explicit approvers of a template.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Approvers {
    pub users: BTreeSet<MemberId>,
    pub teams: BTreeSet<TeamId>,
    pub org_roles: BTreeSet<OrgRoleId>,
}

/// Whether a member can approve for a policy, with the reason.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Eligibility {
    Eligible(EligibilityReason),
    NotEligible(IneligibilityReason),
}

impl Eligibility {
    pub const fn is_eligible(&self) -> bool {
        matches!(self, Self::Eligible(_))
    }
}

/// The reason why a member can approve.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EligibilityReason {
    /// The member is named as an approver or as a required approver.
    Named,
    /// The member is in a named team.
    Team(TeamId),
    /// The member holds a named org role.
    Role(OrgRoleId),
    /// The policy is open to everyone who can review requests.
    Open,
}

impl EligibilityReason {
    pub fn describe(&self, roster: &Roster) -> String {
        match self {
            Self::Named => t!(policy.ground_named).to_owned(),
            Self::Team(id) => t!(policy.ground_team, team = roster.team_name(*id)),
            Self::Role(id) => t!(policy.ground_role, role = roster.role_name(*id)),
            Self::Open => t!(policy.ground_open).to_owned(),
        }
    }
}

/// The reason why a member can't approve.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum IneligibilityReason {
    /// The member is the requester, and `requesterCanApprove` is false.
    Requester,
    /// The member is deactivated, or isn't in this organization.
    Inactive,
    /// The policy doesn't name the member, one of their teams or one of their roles.
    NotNamed,
    /// The policy is open, but the member can't review requests, or has no access to the restricted target.
    MayNotReview,
    /// The approval is by a delegate, and the policy doesn't accept delegates.
    Delegate,
    /// The member is a duplicate of another member, who counts in their place.
    Duplicate,
}

impl IneligibilityReason {
    /// Whether the member could review, if the target weren't restricted.
    pub(crate) fn is_for_outsider(self, member: MemberId, roster: &Roster) -> bool {
        self == Self::MayNotReview && roster.has_permission(member, Permission::RequestsReview)
    }

    /// Returns the reason as a sentence addressed to the member.
    pub const fn message(&self) -> &'static str {
        match self {
            Self::Requester => t!(policy.own_request),
            Self::Inactive => t!(policy.inactive),
            Self::NotNamed => t!(policy.not_named),
            Self::MayNotReview => t!(policy.cannot_review),
            Self::Delegate => t!(policy.no_delegates),
            Self::Duplicate => t!(policy.duplicate),
        }
    }
}

/// Checks against the current roster whether `member` can approve for `policy` on a request by `requester`.
pub fn eligibility(
    policy: &Policy,
    member: MemberId,
    requester: impl Into<Requesters>,
    roster: &Roster,
) -> Eligibility {
    let person = roster.member(member);
    person.map_or(Eligibility::NotEligible(IneligibilityReason::Inactive), |person| {
        eligibility_of(policy, person, roster.counted_requesters(requester), roster)
    })
}

fn eligibility_of(policy: &Policy, person: &Member, requester: Requesters, roster: &Roster) -> Eligibility {
    let template = &policy.template;
    if !person.active {
        return Eligibility::NotEligible(IneligibilityReason::Inactive);
    }
    if roster.duplicate_of(person.id).is_some() {
        return Eligibility::NotEligible(IneligibilityReason::Duplicate);
    }
    // Check for the requester first, who is excluded even if the policy names them.
    if !template.requester_can_approve && requester.contains(person.id) {
        return Eligibility::NotEligible(IneligibilityReason::Requester);
    }
    let quorum = &template.quorum;
    let by_quorum =
        reason_if_named(person, &quorum.required_user_ids, &quorum.required_team_ids, &quorum.required_org_roles);
    let ground = by_quorum.or_else(|| match &template.approvers {
        Some(explicit) => reason_if_named(person, &explicit.users, &explicit.teams, &explicit.org_roles),
        None => (roster.roles_grant(person, Permission::RequestsReview) && roster.is_insider(person))
            .then_some(EligibilityReason::Open),
    });
    match (ground, &template.approvers) {
        (Some(ground), _) => Eligibility::Eligible(ground),
        (None, Some(_)) => Eligibility::NotEligible(IneligibilityReason::NotNamed),
        (None, None) => Eligibility::NotEligible(IneligibilityReason::MayNotReview),
    }
}

/// The requests that a member can approve under a policy, for themselves or as a delegate. The requester matters only
/// if it's the member or their delegator, so one result covers all requests under a policy version.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ApprovalReach {
    /// Whether the member can approve other people's requests.
    pub others: bool,
    /// Whether the member can approve their own requests, or their delegator's.
    pub own: bool,
}

impl ApprovalReach {
    /// Checks which requests the member can approve. Reads only that member and their roles from the roster.
    pub fn new(policy: &Policy, approval: impl Into<Approval>, roster: &Roster) -> Self {
        let approval: Approval = approval.into();
        let eligible = |requester| approval.eligibility(policy, requester, roster).is_eligible();
        Self { others: eligible(None), own: eligible(Some(approval.by)) }
    }
}

/// Returns everyone who can approve for a policy, each with the reason, ordered by ID.
pub fn eligible<'a>(
    policy: &'a Policy,
    requester: impl Into<Requesters>,
    roster: &'a Roster,
) -> impl Iterator<Item = (&'a Member, EligibilityReason)> {
    let requester = roster.counted_requesters(requester);
    // Stay lazy: nearly everyone is eligible for an open policy, and many callers need only the first.
    let candidates = candidates(&policy.template, roster);
    let everyone = candidates.is_none().then(|| roster.members()).into_iter().flatten();
    let named = candidates.into_iter().flatten().filter_map(|id| roster.member(id));
    everyone.chain(named).filter_map(move |member| match eligibility_of(policy, member, requester, roster) {
        Eligibility::Eligible(ground) => Some((member, ground)),
        Eligibility::NotEligible(_) => None,
    })
}

/// Counts the members that [`eligible`] returns if there's no requester. Cached per roster.
#[expect(clippy::disallowed_methods, reason = "the caller passes a pool's roster")]
pub(crate) fn count_eligible(policy: &Policy, roster: &Roster) -> usize {
    roster.caches().recent.get_or_compute(policy.template.approval_rules(), |_| eligible(policy, None, roster).count())
}

/// Returns the only members who can be eligible, or `None` if the policy is open and the target isn't restricted.
fn candidates(template: &Template, roster: &Roster) -> Option<Vec<MemberId>> {
    let mut found = Vec::new();
    if template.approvers.is_none() {
        // An insider is in a team of each set, so any one set has them all.
        let teams = roster.insiders()?.0.first()?;
        found.extend(teams.iter().flat_map(|id| roster.in_team(*id)));
    }
    found.extend(template.named_users());
    found.extend(template.named_teams().flat_map(|id| roster.in_team(*id)));
    found.extend(template.named_roles().flat_map(|id| roster.with_role(*id)));
    found.sort_unstable();
    found.dedup();
    Some(found)
}

/// The maximum number of approvers to list in full. Longer lists end with "or 4 others".
const MAX_LISTED_APPROVERS: usize = 3;

/// The parts of a template that decide whose approvals satisfy it. Many policies share them, so caches use them as a key.
#[derive(PartialEq)]
pub(crate) struct ApprovalRules {
    approvers: Option<Approvers>,
    quorum: Quorum,
    requester_can_approve: bool,
}

impl Template {
    pub(crate) fn approval_rules(&self) -> ApprovalRules {
        let Self { approvers, quorum, requester_can_approve, .. } = self;
        ApprovalRules {
            approvers: approvers.clone(),
            quorum: quorum.clone(),
            requester_can_approve: *requester_can_approve,
        }
    }

    /// Returns the members among the approvers and in the quorum. One can appear twice.
    pub(crate) fn named_users(&self) -> impl Iterator<Item = &MemberId> {
        self.approvers.iter().flat_map(|named| &named.users).chain(&self.quorum.required_user_ids)
    }

    pub(crate) fn named_teams(&self) -> impl Iterator<Item = &TeamId> {
        self.approvers.iter().flat_map(|named| &named.teams).chain(&self.quorum.required_team_ids)
    }

    pub(crate) fn named_roles(&self) -> impl Iterator<Item = &OrgRoleId> {
        self.approvers.iter().flat_map(|named| &named.org_roles).chain(&self.quorum.required_org_roles)
    }

    /// Describes the named approvers: "SRE", "SRE, a tech-lead or Ana". `None` if the policy names no one, or is open
    /// to everyone who can review requests.
    pub fn describe_approvers(&self, roster: &Roster) -> Option<String> {
        let names = self.approver_names(roster);
        match names.as_slice() {
            [] => None,
            few if few.len() <= MAX_LISTED_APPROVERS => Some(join_with_or(few)),
            all => Some(t!(
                policy.names_or_others,
                names = all[..MAX_LISTED_APPROVERS - 1].join(", "),
                count = all.len() + 1 - MAX_LISTED_APPROVERS
            )),
        }
    }

    /// Returns the names of the approvers: teams, roles with their articles, and people. Empty if the policy names no
    /// one, or is open to everyone who can review requests.
    pub(crate) fn approver_names(&self, roster: &Roster) -> Vec<String> {
        let insiders = roster.insider_teams().map(|teams| Approvers { teams: teams.clone(), ..Approvers::default() });
        let Some(named) = self.approvers.as_ref().or(insiders.as_ref()) else { return Vec::new() };
        let quorum = &self.quorum;
        let teams = named.teams.union(&quorum.required_team_ids).map(|id| roster.team_name(*id).to_owned());
        let roles = named.org_roles.union(&quorum.required_org_roles).map(|id| with_article(roster.role_name(*id)));
        let users = named.users.union(&quorum.required_user_ids).map(|id| roster.member_name(*id).to_owned());
        teams.chain(roles).chain(users).collect()
    }
}

fn reason_if_named(
    person: &Member,
    users: &BTreeSet<MemberId>,
    teams: &BTreeSet<TeamId>,
    roles: &BTreeSet<OrgRoleId>,
) -> Option<EligibilityReason> {
    if users.contains(&person.id) {
        return Some(EligibilityReason::Named);
    }
    let team = person.teams.intersection(teams).next().copied().map(EligibilityReason::Team);
    team.or_else(|| person.roles.intersection(roles).next().copied().map(EligibilityReason::Role))
}
