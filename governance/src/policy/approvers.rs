//! Who is eligible to approve for a policy (docs/rules.md, section 5).
//!
//! A template either leaves its approvers open, and then everyone who holds `requests.review` is
//! eligible, or names them. A template that names approvers but lists none is not open: it leaves
//! eligible only those whom its quorum names. So emptying the list never widens it to everyone.

use super::{Approval, Policy, Template};
use crate::ids::{MemberId, OrgRoleId, TeamId};
use crate::people::{Member, Permission, Requesters, Roster};
use crate::policy::quorum::a;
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

/// Whether a member may approve for a policy, and why or why not.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Eligibility {
    Eligible(Ground),
    NotEligible(Bar),
}

impl Eligibility {
    /// True for the eligible.
    pub const fn holds(&self) -> bool {
        matches!(self, Self::Eligible(_))
    }
}

/// Why somebody may approve.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ground {
    /// Named themselves, as an approver or as a required one.
    Named,
    /// Through a named team.
    Team(TeamId),
    /// Through a named org role.
    Role(OrgRoleId),
    /// The policy is open to everyone who may review.
    Open,
}

impl Ground {
    /// The ground in a few words.
    pub fn says(&self, roster: &Roster) -> String {
        match self {
            Self::Named => t!(policy.ground_named).to_owned(),
            Self::Team(id) => t!(policy.ground_team, team = roster.team_name(*id)),
            Self::Role(id) => t!(policy.ground_role, role = roster.role_name(*id)),
            Self::Open => t!(policy.ground_open).to_owned(),
        }
    }
}

/// Why somebody may not approve.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Bar {
    /// The requester, where `requesterCanApprove` is false.
    Requester,
    /// Deactivated, or not a member here.
    Inactive,
    /// Neither named, nor in a named team, nor holding a named role.
    NotNamed,
    /// The policy is open, and the member may not review requests.
    MayNotReview,
    /// The approval is by a delegate, and the policy doesn't accept those.
    Delegate,
    /// The same person is another member, too, who counts in this one's place.
    Duplicate,
}

impl Bar {
    /// The bar as a sentence to the member it stands before.
    pub const fn says(&self) -> &'static str {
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

/// Whether `member` may approve for `policy` on a request by `requester`, by the roster as it is.
pub fn eligibility(
    policy: &Policy,
    member: MemberId,
    requester: impl Into<Requesters>,
    roster: &Roster,
) -> Eligibility {
    let person = roster.member(member);
    person.map_or(Eligibility::NotEligible(Bar::Inactive), |person| {
        eligibility_of(policy, person, roster.counted_requesters(requester), roster)
    })
}

fn eligibility_of(policy: &Policy, person: &Member, requester: Requesters, roster: &Roster) -> Eligibility {
    let template = &policy.template;
    if !person.active {
        return Eligibility::NotEligible(Bar::Inactive);
    }
    if roster.duplicate_of(person.id).is_some() {
        return Eligibility::NotEligible(Bar::Duplicate);
    }
    // Before all grounds: whatever else names the requester does not count.
    if !template.requester_can_approve && requester.contains(person.id) {
        return Eligibility::NotEligible(Bar::Requester);
    }
    let quorum = &template.quorum;
    let by_quorum = named(person, &quorum.required_user_ids, &quorum.required_team_ids, &quorum.required_org_roles);
    let ground = by_quorum.or_else(|| match &template.approvers {
        Some(explicit) => named(person, &explicit.users, &explicit.teams, &explicit.org_roles),
        None => roster.roles_give(person, Permission::RequestsReview).then_some(Ground::Open),
    });
    match (ground, &template.approvers) {
        (Some(ground), _) => Eligibility::Eligible(ground),
        (None, Some(_)) => Eligibility::NotEligible(Bar::NotNamed),
        (None, None) => Eligibility::NotEligible(Bar::MayNotReview),
    }
}

/// Whose requests a member may approve under a policy, in their own name or as a delegate: of a requester it matters alone
/// whether it is the member, or whom they act for. So one answer holds for every request that a version of a policy gates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Reach {
    /// What others ask for.
    pub others: bool,
    /// What the member asks for, or the one they act for.
    pub own: bool,
}

impl Reach {
    /// How far a member reaches, by the roster as it is. Of the roster, only the member and the roles
    /// that the member holds are looked at.
    pub fn of(policy: &Policy, name: impl Into<Approval>, roster: &Roster) -> Self {
        let name: Approval = name.into();
        let eligible = |requester| name.eligibility(policy, requester, roster).holds();
        Self { others: eligible(None), own: eligible(Some(name.by)) }
    }
}

/// Everyone who may approve for a policy, with the ground for each, in the order of their ids.
pub fn eligible<'a>(
    policy: &'a Policy,
    requester: impl Into<Requesters>,
    roster: &'a Roster,
) -> impl Iterator<Item = (&'a Member, Ground)> {
    let requester = roster.counted_requesters(requester);
    // Where approvers are left open, nearly everyone is one. Many callers need only the first.
    let template = &policy.template;
    let everyone = template.approvers.is_none().then(|| roster.members()).into_iter().flatten();
    let named = candidates(template, roster).into_iter().filter_map(|id| roster.member(id));
    everyone.chain(named).filter_map(move |member| match eligibility_of(policy, member, requester, roster) {
        Eligibility::Eligible(ground) => Some((member, ground)),
        Eligibility::NotEligible(_) => None,
    })
}

/// How many members [`eligible`] finds for requests in general. They are counted once for each roster.
pub(crate) fn count_eligible(policy: &Policy, roster: &Roster) -> usize {
    let question = (policy.template.approvers.clone(), policy.template.quorum.clone());
    roster.memos().recent.recall(question, |_| eligible(policy, None, roster).count())
}

/// The only members who can be eligible for a policy that names its approvers. None for another policy.
fn candidates(template: &Template, roster: &Roster) -> Vec<MemberId> {
    let (quorum, mut found) = (&template.quorum, Vec::new());
    let Some(named) = &template.approvers else { return found };
    let mut add = |users: &BTreeSet<MemberId>, teams: &BTreeSet<TeamId>, roles: &BTreeSet<OrgRoleId>| {
        found.extend(users);
        found.extend(teams.iter().flat_map(|id| roster.in_team(*id)));
        found.extend(roles.iter().flat_map(|id| roster.with_role(*id)));
    };
    add(&quorum.required_user_ids, &quorum.required_team_ids, &quorum.required_org_roles);
    add(&named.users, &named.teams, &named.org_roles);
    found.sort_unstable();
    found.dedup();
    found
}

/// How many approvers are named before "or 4 others".
const NAMED: usize = 3;

impl Template {
    /// Those who can approve, where it names them, in a few words: "SRE", "SRE, a tech-lead or Ana". `None` where it
    /// names no one, or leaves approval to everyone who can review requests.
    pub fn approvers_in_words(&self, roster: &Roster) -> Option<String> {
        let names = self.approver_names(roster);
        match names.as_slice() {
            [] => None,
            [one] => Some(one.clone()),
            [most @ .., last] if names.len() <= NAMED => Some(t!(policy.names_or_last, names = most.join(", "), last)),
            all => Some(t!(policy.names_or_others, names = all[..NAMED - 1].join(", "), count = all.len() + 1 - NAMED)),
        }
    }

    /// The names of those who can approve: teams, roles with their articles, and people. Empty if the policy names no
    /// one, or leaves approval to everyone who can review requests.
    pub(super) fn approver_names(&self, roster: &Roster) -> Vec<String> {
        let Some(named) = &self.approvers else { return Vec::new() };
        let quorum = &self.quorum;
        let teams = named.teams.union(&quorum.required_team_ids).map(|id| roster.team_name(*id).to_owned());
        let roles = named.org_roles.union(&quorum.required_org_roles).map(|id| a(roster.role_name(*id)));
        let users = named.users.union(&quorum.required_user_ids).map(|id| roster.member_name(*id).to_owned());
        teams.chain(roles).chain(users).collect()
    }
}

fn named(
    person: &Member,
    users: &BTreeSet<MemberId>,
    teams: &BTreeSet<TeamId>,
    roles: &BTreeSet<OrgRoleId>,
) -> Option<Ground> {
    if users.contains(&person.id) {
        return Some(Ground::Named);
    }
    let team = person.teams.intersection(teams).next().copied().map(Ground::Team);
    team.or_else(|| person.roles.intersection(roles).next().copied().map(Ground::Role))
}
