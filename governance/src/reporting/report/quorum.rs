//! Checks the evidence of an approval or a claim against the request's earlier events and the log's history.

use super::history::{History, PolicyVersion};
use super::new_rights::NeededRight;
use crate::Timestamp;
use crate::audit::SealedEntry;
use crate::evaluation::ApproverPool;
use crate::evaluation::evaluate::approvals_by_others;
use crate::event::PolicyRef;
use crate::ids::{MemberId, TokenId};
use crate::organization::action::Action;
use crate::organization::grants::{AccessScope, Resource};
use crate::organization::people::{Permission, Requesters, Roster};
use crate::payloads::payload::Digest;
use crate::policy::{Approval, Policy};
use crate::reporting::evidence::{ApprovalBasis, ApprovedRequest, Approver, Evidence, RecordedQuorum};
use std::collections::BTreeSet;

/// The log's account of a request that is pending or approved.
#[derive(Clone, Debug)]
pub(super) struct OpenRequest {
    pub requesters: Requesters,
    pub token: Option<TokenId>,
    pub actions: Vec<Action>,
    pub digest: Option<Digest>,
    pub policies: Vec<PolicyRef>,
    pub approvals: Vec<GivenApproval>,
    /// The member who used break-glass on the waiting request, and the further policies that they skipped.
    pub let_through: Option<(MemberId, Vec<PolicyRef>)>,
}

/// An approving review that wasn't withdrawn.
#[derive(Clone, Debug)]
pub(super) struct GivenApproval {
    pub approval: Approval,
    pub at: Timestamp,
    pub is_confirmed: bool,
    pub is_from_chat: bool,
}

#[derive(Debug)]
pub(super) struct QuorumCheck {
    pub basis: ApprovalBasis,
    pub approvers: Vec<Approver>,
    /// Whether an approval counted that is neither by nor for a requester.
    pub has_other_approver: bool,
    pub problems: Vec<String>,
}

impl OpenRequest {
    pub fn withdraw(&mut self, by: MemberId) {
        self.approvals.retain(|given| given.approval.by != by);
    }

    fn versions(&self) -> BTreeSet<PolicyVersion> {
        self.policies.iter().map(|policy| (policy.id, policy.version)).collect()
    }

    /// Describes an approval without checking it.
    pub fn describe(&self, entry: &SealedEntry) -> QuorumCheck {
        let given = self.approvals.iter().map(|given| given.approval).collect();
        let described = self.conclude(entry, given, &[], &Roster::default());
        QuorumCheck { has_other_approver: described.has_other_approver && entry.session.is_none(), ..described }
    }

    pub fn check(&self, entry: &SealedEntry, evidence: &Evidence, history: &History) -> QuorumCheck {
        let Some(quorums) = &evidence.quorums else {
            return QuorumCheck { problems: vec![t!(report.no_evidence).to_owned()], ..self.describe(entry) };
        };
        let mut problems = Vec::new();
        if evidence.digest != self.digest {
            problems.push(t!(report.other_digest).to_owned());
        }
        if self.versions() != quorums.iter().map(|quorum| (quorum.policy, quorum.version)).collect() {
            problems.push(t!(report.other_policies).to_owned());
        }
        if entry.session.is_none() {
            return self.check_quorums(entry, evidence, quorums, problems, history);
        }

        problems.extend((!self.is_in_session(entry, history)).then(|| t!(report.no_session).to_owned()));
        // The session can have skipped only a freeze. The approvals then count as usual.
        let as_usual = self.check_quorums(entry, evidence, quorums, problems.clone(), history);
        let has_further_policies = self.let_through.as_ref().is_some_and(|(_, further)| !further.is_empty());
        if as_usual.has_other_approver && as_usual.problems.is_empty() && !has_further_policies {
            return as_usual;
        }
        QuorumCheck { problems, ..self.describe(entry) }
    }

    /// Checks that the recorded approvals meet every policy. `problems` are those that were found before.
    fn check_quorums(
        &self,
        entry: &SealedEntry,
        evidence: &Evidence,
        quorums: &[RecordedQuorum],
        mut problems: Vec<String>,
        history: &History,
    ) -> QuorumCheck {
        let versions = self.versions();
        let policies: Vec<&Policy> = versions.iter().filter_map(|version| history.policies.get(version)).collect();
        let people = self.approvals.iter().flat_map(|given| [given.approval.by, given.approval.of]);
        let mut roster = history.roster(people.chain(self.requesters.iter()), &policies);
        if let Some(scope) = &evidence.scope {
            roster = history.with_access(roster, scope);
        }
        let scope = evidence.scope.clone().unwrap_or_default();
        let pool = ApproverPool::for_scope(&scope, &roster).requested_by(self.requesters);
        let roster = pool.roster().clone();
        let mut counted = Vec::new();
        for policy in &policies {
            let recorded = quorums.iter().find(|quorum| quorum.policy == policy.id);
            let valid = self.valid_approvals(policy, recorded, &roster, history, &mut problems);
            let verdict = pool.evaluate(policy, valid.iter().copied());
            if !verdict.satisfied {
                let missing: Vec<String> = verdict.missing.iter().map(|missing| missing.describe(&roster)).collect();
                problems.push(t!(report.quorum_short, policy = policy.template.name, missing = missing.join(", ")));
            }
            counted.extend(valid);
        }
        // A failed request shows all who approved, so that it never looks as if it needed no approval.
        let given = self.approvals.iter().map(|given| given.approval);
        let shown = given.filter(|approval| counted.contains(approval) || !problems.is_empty()).collect();
        QuorumCheck { problems, ..self.conclude(entry, shown, &policies, &roster) }
    }

    /// Returns the new rights that each approval needed, the newest first.
    pub fn find_arranged(
        &self,
        entry: &SealedEntry,
        evidence: &Evidence,
        counted: &[Approver],
        history: &History,
    ) -> Vec<NeededRight> {
        if history.rights.is_empty() || counted.is_empty() {
            return Vec::new();
        }
        // The evidence has no scope for a resource that is open, but it can have been opened just now.
        let scope = &evidence.scope.clone().unwrap_or_else(|| {
            let target = entry.target.unwrap_or_default();
            let project = target.project.map(|id| (Resource::Project(id), target.environment));
            let cluster = target.cluster.filter(|_| project.is_none()).map(|id| (Resource::Cluster(id), None));
            let has_scope = !self.actions.contains(&Action::EnvironmentPolicyUpdate);
            AccessScope::new(project.into_iter().chain(cluster).filter(|_| has_scope))
        });
        let policies =
            &Vec::from_iter(self.policies.iter().filter_map(|one| history.policies.get(&(one.id, one.version))));
        let roster = &history.with_access(history.roster(counted.iter().map(|one| one.approval.of), &[]), scope);
        let request = ApprovedRequest { policies, requesters: self.requesters, token: self.token, scope, roster };
        let given = self.approvals.iter().filter(|given| counted.iter().any(|one| one.approval == given.approval));
        let find = |given: &GivenApproval| {
            let approver = given.approval.by;
            let positions = request.find_needed_rights(given.approval, given.at, &history.rights);
            positions.into_iter().map(move |position| {
                let is_from_requester = self.requesters.contains(history.rights[position].by);
                NeededRight { position, approver, is_from_requester }
            })
        };
        given.flat_map(find).collect()
    }

    /// Returns the recorded approvals that the log confirms, and adds a problem for each other one.
    fn valid_approvals(
        &self,
        policy: &Policy,
        recorded: Option<&RecordedQuorum>,
        roster: &Roster,
        history: &History,
        problems: &mut Vec<String>,
    ) -> Vec<Approval> {
        let (template, mut valid) = (&policy.template, Vec::new());
        let requesters = roster.counted_requesters(self.requesters);
        for counted in recorded.iter().flat_map(|quorum| &quorum.counted) {
            let approval = Approval { by: counted.by, of: counted.on_behalf_of.unwrap_or(counted.by) };
            let name = history.name(approval.of);
            let Some(given) = self.approvals.iter().find(|given| given.approval == approval) else {
                problems.push(t!(report.no_review, name));
                continue;
            };
            let member = roster.member(approval.of);
            if member.is_none_or(|member| member.teams != counted.teams || member.roles != counted.roles) {
                problems.push(t!(report.other_memberships, name));
            }
            if !template.requester_can_approve && (requesters.contains(approval.by) || requesters.contains(approval.of))
            {
                problems.push(t!(report.requester_counted, policy = template.name));
            } else if !approval.eligibility(policy, requesters, roster).is_eligible() {
                problems.push(t!(report.not_eligible, name, policy = template.name));
            } else if template.require_step_up && !given.is_confirmed {
                problems.push(t!(report.not_confirmed, name, policy = template.name));
            } else if given.is_from_chat && !template.allow_chat_approval && !template.quorum.asks_for_nothing() {
                problems.push(t!(report.from_chat, name, policy = template.name));
            } else {
                valid.push(approval);
            }
        }
        valid
    }

    fn is_in_session(&self, entry: &SealedEntry, history: &History) -> bool {
        let can_hold = |id| history.roster([id].into_iter(), &[]).has_permission(id, Permission::BreakGlassInitiate);
        let is_theirs =
            |holder| self.let_through.as_ref().map_or(self.requesters.contains(holder), |(by, _)| *by == holder);
        entry.session.and_then(|id| history.sessions.get(&id)).is_some_and(|session| {
            session.until.is_some_and(|until| entry.at < until)
                && session.holder.is_some_and(|holder| is_theirs(holder) && can_hold(holder))
                && self.actions.iter().all(|action| session.actions.contains(action))
        })
    }

    fn conclude(
        &self,
        entry: &SealedEntry,
        approvals: Vec<Approval>,
        policies: &[&Policy],
        roster: &Roster,
    ) -> QuorumCheck {
        let needs_approval = policies.iter().any(|policy| !policy.template.quorum.asks_for_nothing());
        let requesters = roster.counted_requesters(self.requesters);
        let basis = match ApprovalBasis::from_approvals(approvals.iter().copied(), requesters) {
            _ if entry.session.is_some() => ApprovalBasis::BreakGlass,
            ApprovalBasis::NoPolicy if needs_approval => ApprovalBasis::Approved,
            basis => basis,
        };
        let has_other_approver = approvals_by_others(approvals.iter().copied(), requesters).next().is_some();
        let approvers = approvals.into_iter().map(|approval| Approver::new(approval, policies, roster)).collect();
        QuorumCheck { basis, approvers, has_other_approver, problems: Vec::new() }
    }
}
