//! Checks whether a request's approvals satisfy a policy (docs/reference/rules.md, section 5).

use super::matching::distinct_teams;
use super::{Finding, Rule};
use crate::ids::{MemberId, OrgRoleId, TeamId, TemplateId};
use crate::organization::people::{Member, Requesters, Roster};
use crate::policy::approvals::NeededApprovals;
use crate::policy::quorum::with_article;
use crate::policy::{Approval, Policy};

/// A requirement of a policy's quorum that isn't met yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MissingRequirement {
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

impl MissingRequirement {
    /// Describes this requirement: "2 approvals", "1 approval from SRE". [`PolicyVerdict::describe_missing`] describes
    /// all of them together.
    pub fn describe(&self, roster: &Roster) -> String {
        match *self {
            Self::Approvals(count) => t!(policy.approvals, count),
            Self::DistinctTeams(count, 0) => t!(evaluation.from_teams, count),
            Self::DistinctTeams(count, _) => t!(evaluation.from_more_teams, count),
            Self::User(id) => t!(evaluation.one_approval_from, approver = roster.member_name(id)),
            Self::Team(id) => t!(evaluation.one_approval_from, approver = roster.team_name(id)),
            Self::Role(id) => t!(evaluation.one_approval_from, approver = with_article(roster.role_name(id))),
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
    pub missing: Vec<MissingRequirement>,
    /// The explanation of the verdict, as a tree of reasons.
    pub finding: Finding,
}

impl PolicyVerdict {
    /// Describes the unmet requirements, if any: "2 approvals, including 1 from SRE".
    pub fn describe_missing(&self, policy: &Policy, roster: &Roster) -> Option<String> {
        self.needed_approvals(policy, roster).phrase()
    }

    /// Returns the unmet requirements, with the current names of members, teams and roles.
    pub fn needed_approvals(&self, policy: &Policy, roster: &Roster) -> NeededApprovals {
        let approvers = policy.template.describe_approvers(roster);
        let mut needed = NeededApprovals { approvers, ..NeededApprovals::default() };
        for missing in &self.missing {
            match *missing {
                MissingRequirement::Approvals(count) => needed.count = count,
                MissingRequirement::DistinctTeams(teams, given) => {
                    needed.teams = teams;
                    needed.more_teams = given > 0;
                }
                MissingRequirement::User(id) => needed.required_people.push(roster.member_name(id).to_owned()),
                MissingRequirement::Team(id) => needed.required_teams.push(roster.team_name(id).to_owned()),
                MissingRequirement::Role(id) => needed.required_roles.push(with_article(roster.role_name(id))),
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
    let eligible_approvals = eligible_approvals(policy, approved.into_iter().map(Into::into), requester.into(), roster);
    let counted: Vec<&Member> = eligible_approvals.iter().filter_map(|approval| roster.active(approval.of)).collect();

    let quorum = &policy.template.quorum;
    let mut tally = QuorumTally { roster, approvals: &eligible_approvals, missing: Vec::new(), findings: Vec::new() };

    let have = counted.len();
    let need = quorum.min_approvals as usize;
    let says = if have > need {
        t!(evaluation.approvals_beyond, count = have, needed = need)
    } else {
        t!(evaluation.approvals_progress, given = have, count = need)
    };
    tally.record_count_requirement(
        Rule::MinApprovals,
        says,
        (have < need).then(|| MissingRequirement::Approvals(need - have)),
    );

    if quorum.min_distinct_teams > 0 {
        let have = distinct_teams(counted.iter().map(|member| &member.teams));
        let need = quorum.min_distinct_teams as usize;
        let says = if have > need {
            t!(evaluation.teams_beyond, count = have, needed = need)
        } else {
            t!(evaluation.teams_progress, given = have, count = need)
        };
        let missing = (have < need).then(|| MissingRequirement::DistinctTeams(need - have, have));
        tally.record_count_requirement(Rule::MinDistinctTeams, says, missing);
    }

    for id in &quorum.required_user_ids {
        let by = counted.iter().find(|member| member.id == *id);
        let name = roster.member_name(*id).to_owned();
        tally.record_required_approver(Rule::RequiredUser, &name, by.copied(), MissingRequirement::User(*id));
    }
    for id in &quorum.required_team_ids {
        let by = counted.iter().find(|member| member.teams.contains(id));
        let name = roster.team_name(*id).to_owned();
        tally.record_required_approver(Rule::RequiredTeam, &name, by.copied(), MissingRequirement::Team(*id));
    }
    for id in &quorum.required_org_roles {
        let by = counted.iter().find(|member| member.roles.contains(id));
        let name = with_article(roster.role_name(*id));
        tally.record_required_approver(Rule::RequiredOrgRole, &name, by.copied(), MissingRequirement::Role(*id));
    }

    let QuorumTally { missing, findings, .. } = tally;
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

/// Returns the approvals that count for a policy, one for each member. A member's own approval replaces a delegate's.
pub(crate) fn eligible_approvals(
    policy: &Policy,
    approved: impl Iterator<Item = Approval>,
    requester: Requesters,
    roster: &Roster,
) -> Vec<Approval> {
    let mut eligible: Vec<Approval> =
        approved.filter(|approval| approval.eligibility(policy, requester, roster).is_eligible()).collect();
    eligible.sort_by_key(|approval| (approval.of, approval.is_delegated(), approval.by));
    eligible.dedup_by_key(|approval| approval.of);
    eligible
}

/// Keeps the approvals that are neither by nor for a requester. The audit report and a token's subject both rest on this.
pub(crate) fn approvals_by_others(
    counted: impl Iterator<Item = Approval>,
    requesters: Requesters,
) -> impl Iterator<Item = Approval> {
    counted.filter(move |approval| !requesters.contains(approval.by) && !requesters.contains(approval.of))
}

/// Collects the findings and the unmet requirements while a quorum is evaluated.
struct QuorumTally<'a> {
    roster: &'a Roster,
    /// The approvals that count for the policy.
    approvals: &'a [Approval],
    missing: Vec<MissingRequirement>,
    findings: Vec<Finding>,
}

impl QuorumTally<'_> {
    fn record_count_requirement(&mut self, rule: Rule, says: String, missing: Option<MissingRequirement>) {
        let says = match missing {
            Some(missing) => t!(evaluation.requirement_needs, progress = says, missing = missing.describe(self.roster)),
            None => says,
        };
        self.findings.push(Finding::new(rule, missing.is_none(), says));
        self.missing.extend(missing);
    }

    fn record_required_approver(
        &mut self,
        rule: Rule,
        approver_name: &str,
        by: Option<&Member>,
        missing: MissingRequirement,
    ) {
        let matching_approval = by.and_then(|member| self.approvals.iter().find(|approval| approval.of == member.id));
        let message = match matching_approval {
            Some(approval) => {
                t!(evaluation.required_given, approver = approver_name, name = approval.describe(self.roster))
            }
            None => t!(evaluation.required_missing, approver = approver_name),
        };
        self.findings.push(Finding::new(rule, by.is_some(), message));
        self.missing.extend(by.is_none().then_some(missing));
    }
}
