//! Re-evaluating a pending request under the current versions of its policies (docs/reference/rules.md, section 12). A
//! request keeps the versions that applied when it was opened, until an administrator re-evaluates it.

use super::open::job_starter;
use super::{Outcome, Request, Review, StateName, Verdict};
use crate::Timestamp;
use crate::evaluation::PolicyVerdict;
use crate::event::{Actor, EventDetail, MemberRef, PolicyRef};
use crate::facts::Facts;
use crate::gate::{known_triggers_required, statements_required};
use crate::ids::{MemberId, TemplateId};
use crate::organization::people::Permission;
use crate::policy::PolicyMatch;
use crate::refusal::{Refusal, Violation};

/// The result that re-evaluating a request would have.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ReevaluationPreview {
    /// The reasons why it would be refused. If there are any, the other fields are empty.
    pub violations: Vec<Violation>,
    /// The names of the enforced policies that would no longer apply.
    pub dropped: Vec<String>,
    /// The enforced policies that would apply.
    pub policies: Vec<ReevaluatedPolicy>,
    /// Whether the request would be approved at once.
    pub approves: bool,
}

#[derive(Clone, Debug, PartialEq)]
pub struct ReevaluatedPolicy {
    pub name: String,
    /// The approvals that would be missing: "2 approvals, including 1 from SRE".
    pub missing: Option<String>,
    /// The names of the people whose approvals count for this policy now, and then wouldn't.
    pub lost_approvers: Vec<String>,
}

impl Request {
    /// Returns the policy's current version number if the request has an older one. `None` for an archived policy.
    pub fn newer_version(&self, policy: TemplateId, facts: &Facts) -> Option<u32> {
        let frozen = self.matched.iter().find(|matched| matched.policy.id == policy)?.policy.version;
        facts.policies.newer_version(policy, frozen)
    }

    /// Moves a pending request to the current versions of its policies. Requires `policies.manage`. Policies without a
    /// newer version stay unchanged. A policy is dropped if its newer version wouldn't have applied when the request
    /// was opened. Reviews are kept, except approvals that a newer version wouldn't accept: unconfirmed ones, or those
    /// from Slack. The request is approved if the reviews satisfy the new quorums.
    ///
    /// Fails if there is no newer version or the request is no longer pending. Fails with a violation if a newer
    /// version requires a reason or a ticket that the request lacks.
    pub fn reevaluate(mut self, facts: &Facts, by: Actor, now: Timestamp) -> Result<Outcome, Refusal> {
        // The system actor never re-evaluates a request.
        let member = by.member_id().ok_or(Refusal::RequestNotFound)?;
        if !facts.roster.has_permission(member, Permission::PoliciesManage) {
            return Err(Refusal::MayNot(Permission::PoliciesManage));
        }
        let state = self.state_at(now);
        if state != StateName::Pending {
            return Err(Refusal::Closed(state));
        }

        let all = self.matched.iter().map(|matched| matched.policy.id);
        let outdated: Vec<TemplateId> = all.filter(|policy| self.newer_version(*policy, facts).is_some()).collect();
        if outdated.is_empty() {
            return Err(Refusal::NothingNewer);
        }
        let (policies, dropped) = self.update_policies(&outdated, facts);

        let violations = self.unmet_conditions(facts);
        if !violations.is_empty() {
            return Err(Refusal::Violations(violations));
        }

        let unconfirmed = self.drop_unconfirmed(facts);
        let reevaluated = EventDetail::RequestReevaluated { policies, dropped, unconfirmed };
        Ok(Outcome::new(self, by, now, reevaluated).then_try(|request| request.reconsider(facts, now)))
    }

    /// Tries [`Self::reevaluate`] on a copy. Returns `None` if the member has nothing to re-evaluate here.
    pub fn preview_reevaluation(&self, facts: &Facts, member: MemberId, now: Timestamp) -> Option<ReevaluationPreview> {
        self.matched.iter().find_map(|matched| self.newer_version(matched.policy.id, facts))?;
        let after = match self.clone().reevaluate(facts, Actor::member(member), now) {
            Ok(outcome) => outcome.request,
            Err(Refusal::Violations(violations)) => {
                return Some(ReevaluationPreview { violations, ..ReevaluationPreview::default() });
            }
            Err(_) => return None,
        };

        let roster = &after.narrow(&facts.roster);
        let describe = |(matched, verdict): (&PolicyMatch, PolicyVerdict)| {
            let policy = &matched.policy;
            let earlier = self.enforced().filter(|earlier| earlier.policy.id == policy.id);
            let counted = earlier.flat_map(|earlier| self.counted_approvals(&earlier.policy, &facts.roster));
            let lost = counted.filter(|approval| !verdict.counted.contains(&approval.of));
            ReevaluatedPolicy {
                name: policy.template.name.clone(),
                missing: verdict.describe_missing(policy, roster),
                lost_approvers: lost.map(|approval| roster.member_name(approval.by).to_owned()).collect(),
            }
        };

        let is_dropped = |earlier: &&PolicyMatch| after.enforced().all(|kept| kept.policy.id != earlier.policy.id);
        Some(ReevaluationPreview {
            violations: Vec::new(),
            dropped: self.enforced().filter(is_dropped).map(|earlier| earlier.policy.template.name.clone()).collect(),
            policies: after.enforced().zip(after.verdicts(&facts.roster)).map(describe).collect(),
            approves: after.state.name() == StateName::Approved,
        })
    }

    /// Returns the new versions that apply, and the old ones of the policies that no longer do.
    fn update_policies(&mut self, outdated: &[TemplateId], facts: &Facts) -> (Vec<PolicyRef>, Vec<PolicyRef>) {
        let start_period = self.options.start_period(self.opened_at);
        let current = self.current_policies(facts, self.opened_at, start_period);

        let mut updated = Vec::new();
        let mut dropped = Vec::new();
        for id in outdated {
            let Some(index) = self.matched.iter().position(|matched| matched.policy.id == *id) else { continue };
            match current.iter().find(|matched| matched.policy.id == *id) {
                Some(found) => {
                    updated.push(PolicyRef::from(&found.policy));
                    self.matched[index] = found.clone();
                }
                None => dropped.push(PolicyRef::from(&self.matched.remove(index).policy)),
            }
        }
        (updated, dropped)
    }

    /// Returns what would have refused the opening: a missing reason, ticket or starter of the job.
    fn unmet_conditions(&self, facts: &Facts) -> Vec<Violation> {
        let mut violations = statements_required(&self.enforced().collect::<Vec<_>>(), &self.reason, &self.options);
        if self.token.is_some() {
            let by_account = facts.roster.service_account(self.requester).is_some();
            // A request doesn't store whether an ID token proved who started its job, so treat the starter as unproved.
            let starter = job_starter(self.opened_by, None);
            violations.extend(known_triggers_required(self.enforced(), by_account, starter));
        }
        violations
    }

    /// Removes the approvals that the new policies wouldn't have accepted: unconfirmed ones, those from Slack, and
    /// those of someone who counts as a requester. Returns their authors.
    fn drop_unconfirmed(&mut self, facts: &Facts) -> Vec<MemberRef> {
        let must_confirm = self.requires_step_up();
        let refuses_chat = self.reviewing_policies().any(|policy| !policy.template.allow_chat_approval);
        let is_refused = |review: &Review| {
            (must_confirm && review.confirmed.is_none())
                || (refuses_chat && review.via.is_some())
                || self.find_link_to_requester(review.attribution(), &facts.roster).is_some()
        };
        let is_kept = |review: &Review| review.verdict != Verdict::Approve || !is_refused(review);
        let (kept, dropped): (Vec<_>, Vec<_>) = self.reviews.iter().cloned().partition(is_kept);

        self.reviews = kept;
        let author_of =
            |review: &Review| MemberRef { id: review.by, name: facts.roster.member_name(review.by).to_owned() };
        dropped.iter().map(author_of).collect()
    }
}
