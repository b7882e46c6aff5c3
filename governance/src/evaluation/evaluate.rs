//! Checks whether a request's approvals satisfy a policy (docs/rules.md, section 5).

use super::matching::distinct_teams;
use super::{Finding, Rule};
use crate::ids::{MemberId, OrgRoleId, TeamId, TemplateId};
use crate::people::{Member, Requesters, Roster};
use crate::policy::approvals::NeededApprovals;
use crate::policy::quorum::a;
use crate::policy::{Approval, Policy};

/// A requirement of a policy's quorum that isn't met yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Missing {
    /// The number of approvals still needed.
    Approvals(usize),
    /// The number of distinct teams still needed, and the number already represented.
    DistinctTeams(usize, usize),
    /// An approval by this member.
    User(MemberId),
    /// An approval from this team.
    Team(TeamId),
    /// An approval by a holder of this role.
    Role(OrgRoleId),
}

impl Missing {
    /// Describes this requirement: "2 approvals", "1 approval from SRE". [`PolicyVerdict::describe_missing`] describes
    /// all of them together.
    pub fn says(&self, roster: &Roster) -> String {
        match *self {
            Self::Approvals(count) => t!(policy.approvals, count),
            Self::DistinctTeams(count, 0) => t!(evaluation.from_teams, count),
            Self::DistinctTeams(count, _) => t!(evaluation.from_more_teams, count),
            Self::User(id) => t!(evaluation.one_approval_from, approver = roster.member_name(id)),
            Self::Team(id) => t!(evaluation.one_approval_from, approver = roster.team_name(id)),
            Self::Role(id) => t!(evaluation.one_approval_from, approver = a(roster.role_name(id))),
        }
    }
}

/// The result of evaluating one policy against a request's approvals.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PolicyVerdict {
    pub policy: TemplateId,
    pub satisfied: bool,
    /// The members whose approval currently counts for this policy, including approvals given by their delegates.
    pub counted: Vec<MemberId>,
    /// The unmet requirements. Empty if and only if the policy is satisfied.
    pub missing: Vec<Missing>,
    /// The explanation of the verdict, as a tree of reasons.
    pub finding: Finding,
}

impl PolicyVerdict {
    /// Describes the unmet requirements: "2 approvals, including 1 from SRE". Returns `None` if the policy is
    /// satisfied.
    pub fn needs(&self, policy: &Policy, roster: &Roster) -> Option<String> {
        self.needed(policy, roster).phrase()
    }

    /// Returns the unmet requirements, with the current names of members, teams and roles.
    pub fn needed(&self, policy: &Policy, roster: &Roster) -> NeededApprovals {
        let approvers = policy.template.approvers_in_words(roster);
        let mut needed = NeededApprovals { approvers, ..NeededApprovals::default() };
        for missing in &self.missing {
            match *missing {
                Missing::Approvals(count) => needed.count = count,
                Missing::DistinctTeams(teams, given) => (needed.teams, needed.more_teams) = (teams, given > 0),
                Missing::User(id) => needed.required_people.push(roster.member_name(id).to_owned()),
                Missing::Team(id) => needed.required_teams.push(roster.team_name(id).to_owned()),
                Missing::Role(id) => needed.required_roles.push(a(roster.role_name(id))),
            }
        }
        needed
    }
}

/// Evaluates a policy against approvals, using the current roster. An approval counts only while its member is active
/// and eligible for the policy ([`Approval::eligibility`]). Each member counts once, even if their delegate also
/// approved. Pass `None` as `requester` to evaluate without a specific request.
pub fn evaluate(
    policy: &Policy,
    approved: impl IntoIterator<Item = impl Into<Approval>>,
    requester: impl Into<Requesters>,
    roster: &Roster,
) -> PolicyVerdict {
    let requester = requester.into();
    let approved = approved.into_iter().map(Into::<Approval>::into);
    let mut given: Vec<Approval> =
        approved.filter(|approval| approval.eligibility(policy, requester, roster).holds()).collect();
    given.sort_by_key(|approval| (approval.of, approval.is_delegated(), approval.by));
    given.dedup_by_key(|approval| approval.of);
    let counted: Vec<&Member> = given.iter().filter_map(|approval| roster.active(approval.of)).collect();

    let quorum = &policy.template.quorum;
    let mut tally = Tally { roster, given: &given, missing: Vec::new(), findings: Vec::new() };

    let (have, need) = (counted.len(), quorum.min_approvals as usize);
    let says = if have > need {
        t!(evaluation.approvals_beyond, count = have, needed = need)
    } else {
        t!(evaluation.approvals_progress, given = have, count = need)
    };
    tally.ask(Rule::MinApprovals, says, (have < need).then(|| Missing::Approvals(need - have)));

    if quorum.min_distinct_teams > 0 {
        let (have, need) =
            (distinct_teams(counted.iter().map(|member| &member.teams)), quorum.min_distinct_teams as usize);
        let says = if have > need {
            t!(evaluation.teams_beyond, count = have, needed = need)
        } else {
            t!(evaluation.teams_progress, given = have, count = need)
        };
        let missing = (have < need).then(|| Missing::DistinctTeams(need - have, have));
        tally.ask(Rule::MinDistinctTeams, says, missing);
    }
    for id in &quorum.required_user_ids {
        let by = counted.iter().find(|member| member.id == *id);
        let name = roster.member_name(*id).to_owned();
        tally.ask_one(Rule::RequiredUser, &name, by.copied(), Missing::User(*id));
    }
    for id in &quorum.required_team_ids {
        let by = counted.iter().find(|member| member.teams.contains(id));
        let name = roster.team_name(*id).to_owned();
        tally.ask_one(Rule::RequiredTeam, &name, by.copied(), Missing::Team(*id));
    }
    for id in &quorum.required_org_roles {
        let by = counted.iter().find(|member| member.roles.contains(id));
        let name = a(roster.role_name(*id));
        tally.ask_one(Rule::RequiredOrgRole, &name, by.copied(), Missing::Role(*id));
    }

    let Tally { missing, findings, .. } = tally;
    let satisfied = missing.is_empty();
    let name = &policy.template.name;
    let says =
        if satisfied { t!(evaluation.satisfied, policy = name) } else { t!(evaluation.not_satisfied, policy = name) };
    PolicyVerdict {
        policy: policy.id,
        satisfied,
        counted: counted.iter().map(|member| member.id).collect(),
        missing,
        finding: Finding::new(Rule::Quorum, satisfied, says).because(findings),
    }
}

/// Collects the findings and the unmet requirements while a quorum is evaluated.
struct Tally<'a> {
    roster: &'a Roster,
    /// The approvals that count for the policy.
    given: &'a [Approval],
    missing: Vec<Missing>,
    findings: Vec<Finding>,
}

impl Tally<'_> {
    fn ask(&mut self, rule: Rule, says: String, missing: Option<Missing>) {
        let says = match missing {
            Some(missing) => t!(evaluation.requirement_needs, progress = says, missing = missing.says(self.roster)),
            None => says,
        };
        self.findings.push(Finding::new(rule, missing.is_none(), says));
        self.missing.extend(missing);
    }

    fn ask_one(&mut self, rule: Rule, whose: &str, by: Option<&Member>, missing: Missing) {
        let given = by.and_then(|member| self.given.iter().find(|approval| approval.of == member.id));
        let says = match given {
            Some(approval) => t!(evaluation.required_given, approver = whose, name = approval.in_words(self.roster)),
            None => t!(evaluation.required_missing, approver = whose),
        };
        self.findings.push(Finding::new(rule, by.is_some(), says));
        self.missing.extend(by.is_none().then_some(missing));
    }
}
