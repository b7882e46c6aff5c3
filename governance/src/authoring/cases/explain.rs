//! Explains a test case's actual result, to help fix the policy or the case.

use super::case::ResolvedCase;
use super::compare::enforced_policies;
use crate::authoring::simulation::DryRun;
use crate::evaluation::{Finding, PolicyVerdict};
use crate::facts::Facts;
use crate::policy::approvers::{Eligibility, IneligibilityReason};
use crate::request::State;

pub(super) struct CaseExplainer<'a> {
    pub case: &'a ResolvedCase,
    pub actual: &'a DryRun,
    pub facts: &'a Facts,
    pub verdicts: &'a [(String, PolicyVerdict)],
}

impl CaseExplainer<'_> {
    /// Returns the violation messages. If there are none, explains why each policy does or doesn't apply.
    pub(super) fn explain_gate(&self) -> Vec<String> {
        let decision = &self.actual.decision;
        if decision.violations.is_empty() {
            decision.findings.iter().map(format_finding).collect()
        } else {
            decision.violations.iter().map(|violation| violation.message.clone()).collect()
        }
    }

    /// Explains why the request was blocked, who rejected it, or which approvals its policies still need.
    pub(super) fn explain_state(&self) -> Vec<String> {
        match self.actual.opened.as_ref().map(|request| &request.state) {
            Err(_) => self.explain_gate(),
            Ok(State::Rejected { by, .. }) => {
                vec![t!(policy_tests.rejected_by, name = self.facts.roster.member_name(*by))]
            }
            Ok(_) if self.verdicts.is_empty() => self.explain_gate(),
            Ok(_) => self.verdicts.iter().map(|(name, verdict)| self.describe_verdict(name, verdict)).collect(),
        }
    }

    /// Explains why the named policy does or doesn't apply.
    pub(super) fn explain_match(&self, name: &str) -> Vec<String> {
        let decision = &self.actual.decision;
        let about = [t!(evaluation.applies, policy = name), t!(evaluation.does_not_apply, policy = name)];
        decision.findings.iter().filter(|finding| about.contains(&finding.description)).map(format_finding).collect()
    }

    /// Explains which approvals the named policy still needs.
    pub(super) fn explain_missing_approvals(&self, name: &str) -> Vec<String> {
        match self.verdicts.iter().find(|(other, _)| other == name) {
            Some((_, verdict)) => vec![self.describe_verdict(name, verdict)],
            None => vec![t!(policy_tests.policy_does_not_apply, policy = name)],
        }
    }

    pub(super) fn explain_violation(&self, code: &str) -> Vec<String> {
        let violations = self.actual.decision.violations.iter();
        violations.filter(|violation| violation.code == code).map(|violation| violation.message.clone()).collect()
    }

    /// Explains for each enforced policy why the named member can or can't approve.
    pub(super) fn explain_eligibility(&self, name: &str) -> Vec<String> {
        let pool = self.case.input.approver_pool(self.facts);
        let roster = pool.roster();
        let Some(member) = roster.find_member(name) else { return Vec::new() };
        enforced_policies(self.actual)
            .map(|matched| {
                let policy = &matched.policy.template.name;
                match pool.eligibility(&matched.policy, member.id) {
                    Eligibility::Eligible(ground) => {
                        t!(policy_tests.can_approve, name, policy, reason = ground.describe(roster))
                    }
                    Eligibility::NotEligible(bar) if bar.is_for_outsider(member.id, roster) => {
                        t!(policy_tests.cannot_approve, name, policy, reason = t!(grants.bar_outsider))
                    }
                    Eligibility::NotEligible(bar) => {
                        t!(policy_tests.cannot_approve, name, policy, reason = describe_ineligibility(bar))
                    }
                }
            })
            .collect()
    }

    fn describe_verdict(&self, name: &str, verdict: &PolicyVerdict) -> String {
        let policy = self.facts.policies.policy(verdict.policy);
        match policy
            .and_then(|policy| verdict.describe_missing(policy, self.case.input.approver_pool(self.facts).roster()))
        {
            Some(needs) => t!(policy_tests.policy_needs, policy = name, missing = needs),
            None => t!(policy_tests.policy_satisfied, policy = name),
        }
    }
}

/// Formats whether a policy applies, with the reasons. If it doesn't apply, includes only the failing reasons.
fn format_finding(finding: &Finding) -> String {
    let because: Vec<&str> = (finding.because.iter())
        .filter(|reason| finding.holds || !reason.holds)
        .map(|reason| reason.description.as_str())
        .collect();
    format!("{}: {}", finding.description, because.join("; "))
}

/// Describes in the third person why a member can't approve.
const fn describe_ineligibility(bar: IneligibilityReason) -> &'static str {
    match bar {
        IneligibilityReason::Requester => t!(requests.bar_requester),
        IneligibilityReason::Inactive => t!(requests.bar_deactivated),
        IneligibilityReason::NotNamed => t!(policy_tests.bar_not_named),
        IneligibilityReason::MayNotReview => t!(requests.bar_cannot_review),
        IneligibilityReason::Delegate => t!(policy_tests.bar_delegate),
        IneligibilityReason::Duplicate => t!(requests.bar_duplicate),
    }
}
