//! Explains a test case's actual result, to help fix the policy or the case.

use super::case::Case;
use super::compare::enforced;
use crate::evaluation::{Finding, PolicyVerdict};
use crate::facts::Facts;
use crate::policy::approvers::{Bar, Eligibility, eligibility};
use crate::request::State;
use crate::simulation::Played;

/// The context needed to explain a test case's result.
pub(super) struct Why<'a> {
    pub case: &'a Case,
    pub came: &'a Played,
    pub facts: &'a Facts,
    pub verdicts: &'a [(String, PolicyVerdict)],
}

impl Why<'_> {
    /// Returns the violation messages. If there are none, explains why each policy does or doesn't apply.
    pub(super) fn gate(&self) -> Vec<String> {
        let decision = &self.came.decision;
        if decision.violations.is_empty() {
            decision.findings.iter().map(reasons).collect()
        } else {
            decision.violations.iter().map(|violation| violation.message.clone()).collect()
        }
    }

    /// Explains why the request was blocked, who rejected it, or which approvals its policies still need.
    pub(super) fn state(&self) -> Vec<String> {
        match self.came.opened.as_ref().map(|request| &request.state) {
            Err(_) => self.gate(),
            Ok(State::Rejected { by, .. }) => {
                vec![t!(policy_tests.rejected_by, name = self.facts.roster.member_name(*by))]
            }
            Ok(_) if self.verdicts.is_empty() => self.gate(),
            Ok(_) => self.verdicts.iter().map(|(name, verdict)| self.needs(name, verdict)).collect(),
        }
    }

    /// Explains why the named policy does or doesn't apply.
    pub(super) fn matched(&self, name: &str) -> Vec<String> {
        let decision = &self.came.decision;
        let about = [t!(evaluation.applies, policy = name), t!(evaluation.does_not_apply, policy = name)];
        decision.findings.iter().filter(|finding| about.contains(&finding.says)).map(reasons).collect()
    }

    /// Explains which approvals the named policy still needs.
    pub(super) fn missing(&self, name: &str) -> Vec<String> {
        match self.verdicts.iter().find(|(other, _)| other == name) {
            Some((_, verdict)) => vec![self.needs(name, verdict)],
            None => vec![t!(policy_tests.policy_does_not_apply, policy = name)],
        }
    }

    pub(super) fn violation(&self, code: &str) -> Vec<String> {
        let violations = self.came.decision.violations.iter();
        violations.filter(|violation| violation.code == code).map(|violation| violation.message.clone()).collect()
    }

    /// Explains for each enforced policy why the named member can or can't approve.
    pub(super) fn eligibility(&self, name: &str) -> Vec<String> {
        let roster = &self.facts.roster;
        let Some(member) = roster.find_member(name) else { return Vec::new() };
        enforced(self.came)
            .map(|matched| {
                let policy = &matched.policy.template.name;
                match eligibility(&matched.policy, member.id, Some(self.case.input.requester), roster) {
                    Eligibility::Eligible(ground) => {
                        t!(policy_tests.can_approve, name, policy, reason = ground.says(roster))
                    }
                    Eligibility::NotEligible(bar) => {
                        t!(policy_tests.cannot_approve, name, policy, reason = barred(bar))
                    }
                }
            })
            .collect()
    }

    fn needs(&self, name: &str, verdict: &PolicyVerdict) -> String {
        let policy = self.facts.policies.policy(verdict.policy);
        match policy.and_then(|policy| verdict.needs(policy, &self.facts.roster)) {
            Some(needs) => t!(policy_tests.policy_needs, policy = name, missing = needs),
            None => t!(policy_tests.policy_satisfied, policy = name),
        }
    }
}

/// Formats a policy's finding with its reasons. If the finding doesn't hold, includes only the failing reasons.
fn reasons(finding: &Finding) -> String {
    let because: Vec<&str> = (finding.because.iter())
        .filter(|reason| finding.holds || !reason.holds)
        .map(|reason| reason.says.as_str())
        .collect();
    format!("{}: {}", finding.says, because.join("; "))
}

/// Describes in the third person why a member can't approve.
const fn barred(bar: Bar) -> &'static str {
    match bar {
        Bar::Requester => t!(requests.bar_requester),
        Bar::Inactive => t!(requests.bar_deactivated),
        Bar::NotNamed => t!(policy_tests.bar_not_named),
        Bar::MayNotReview => t!(requests.bar_cannot_review),
        Bar::Delegate => t!(policy_tests.bar_delegate),
        Bar::Duplicate => t!(requests.bar_duplicate),
    }
}
