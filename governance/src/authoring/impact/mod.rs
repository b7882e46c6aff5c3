//! Previews the impact of a membership change: which policies and requests it blocks, and which approvals it undoes.

mod grants;
mod lockout;

pub use grants::{add_restricted_policies, rosters_at};
pub use lockout::{LockoutAudience, lockout};

use crate::Timestamp;
use crate::evaluation::feasibility::{blocked_requesters_among, describe_blocked_requesters};
use crate::evaluation::{ApproverPool, ApproverSupply};
use crate::ids::{MemberId, RequestId, TemplateId};
use crate::organization::grants::AccessScope;
use crate::organization::people::{Delegation, Member, Requesters, Roster};
use crate::payloads::payload::Digest;
use crate::policy::{Mode, Policy, PolicySet};
use crate::request::{Request, StateName};
use crate::timing::time::day_in_words;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// The policies and requests that a change would block, and the members that it would affect indirectly.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct Impact {
    pub policies: Vec<PolicyImpact>,
    pub requests: Vec<RequestImpact>,
    /// Members whose teams or org roles change, if the change doesn't name them itself.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub members: Vec<MemberImpact>,
}

/// A member whose teams or org roles change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct MemberImpact {
    pub id: MemberId,
    pub name: String,
    /// Descriptions of the changes, such as "joins SRE" or "loses the org role tech-lead".
    pub changes: Vec<String>,
}

impl MemberImpact {
    /// A member or service account whose requests a change of access would refuse.
    pub fn refused(id: MemberId, roster: &Roster) -> Self {
        Self { id, name: roster.member_name(id).to_owned(), changes: vec![t!(grants.would_be_refused).to_owned()] }
    }

    /// The author of a change, who couldn't undo it.
    pub fn loses_own_management(id: MemberId, roster: &Roster) -> Self {
        Self { id, name: roster.member_name(id).to_owned(), changes: vec![t!(impact.loses_own_management).to_owned()] }
    }

    /// Describes the differences in a member's teams and org roles.
    pub fn between(before: &Member, after: &Member, roster: &Roster) -> Self {
        let joins = after.teams.difference(&before.teams).map(|id| t!(impact.joins_team, team = roster.team_name(*id)));
        let leaves =
            before.teams.difference(&after.teams).map(|id| t!(impact.leaves_team, team = roster.team_name(*id)));
        let gets = after.roles.difference(&before.roles);
        let gets = gets.map(|id| t!(impact.gets_role, role = roster.role_name(*id)));
        let loses = before.roles.difference(&after.roles);
        let loses = loses.map(|id| t!(impact.loses_role, role = roster.role_name(*id)));
        let changes = joins.chain(leaves).chain(gets).chain(loses).collect();
        Self { id: before.id, name: before.name.clone(), changes }
    }
}

/// A policy for which some or all requests could no longer be approved.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct PolicyImpact {
    pub id: TemplateId,
    pub name: String,
    pub reasons: Vec<String>,
}

/// A pending request that no one could approve anymore.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct RequestImpact {
    pub id: RequestId,
    pub number: u64,
    /// A description of the request, such as "#42 release.deploy to api / production".
    pub subject: String,
    pub reasons: Vec<String>,
}

/// An approved request that would go back to pending. Not part of an [`Impact`], because it needs no confirmation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReopenedRequest {
    pub id: RequestId,
    /// A description of the request, such as "#42 release.deploy to api / production".
    pub subject: String,
    /// The approvals that each policy would need again.
    pub needs: Vec<String>,
}

/// An approved request that would expire with its break-glass session. Needs no confirmation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExpiringRequest {
    pub id: RequestId,
    /// A description of the request, such as "#42 release.deploy to api / production".
    pub subject: String,
}

impl Impact {
    /// Whether there is nothing to confirm.
    pub fn is_empty(&self) -> bool {
        !self.blocks() && self.members.is_empty()
    }

    /// Whether the change blocks any policy or request.
    pub fn blocks(&self) -> bool {
        !self.policies.is_empty() || !self.requests.is_empty()
    }

    /// Adds what is blocked for as long as the members of these delegations are away.
    pub fn add_absences(&mut self, mut waiting: Self, delegations: &[&Delegation], roster: &Roster) {
        let describe = |one: &&Delegation| {
            t!(impact.loses_delegate, name = roster.member_name(one.from), until = day_in_words(one.last))
        };
        let absences = Vec::from_iter(delegations.iter().map(describe));
        waiting.policies.retain(|policy| self.policies.iter().all(|known| known.id != policy.id));
        waiting.policies.iter_mut().for_each(|policy| policy.reasons.clone_from(&absences));
        waiting.requests.iter_mut().for_each(|request| request.reasons.clone_from(&absences));

        self.policies.append(&mut waiting.policies);
        self.requests.append(&mut waiting.requests);
    }

    /// Returns a short summary of the impact.
    pub fn summary(&self) -> String {
        if self.blocks() || self.members.is_empty() {
            return t!(impact.blocks_approvals).to_owned();
        }
        let count = self.members.len();
        let is_refused = |member: &MemberImpact| member.changes == [t!(grants.would_be_refused)];
        if self.members.iter().all(is_refused) {
            t!(grants.refuses_requesters, count)
        } else {
            t!(impact.updates_members, count)
        }
    }

    /// Returns the digest that a confirmation must quote, which proves that the user saw exactly this impact.
    pub fn digest(&self) -> Digest {
        let mut text = String::new();
        let mut line = |kind: &str, id: &dyn fmt::Display, reasons: &[String]| {
            // Reasons are quoted, so one reason can't be mistaken for two.
            text.push_str(&format!("{kind} {id} {reasons:?}\n"));
        };
        // Hash policies by name, because a newly created policy gets a new ID when the change is resubmitted.
        self.policies.iter().for_each(|policy| line("policy", &format!("{:?}", policy.name), &policy.reasons));
        self.requests.iter().for_each(|request| line("request", &request.id, &request.reasons));
        self.members.iter().for_each(|member| line("member", &member.id, &member.changes));
        Digest::compute(text)
    }
}

/// Whether `after` deactivates a member, removes one from a team or role, or removes a permission from a role. Other
/// changes can't block anything, because more approvers never make a policy unsatisfiable.
pub fn reduces_access(before: &Roster, after: &Roster) -> bool {
    let member_loses = before.members().any(|old| {
        let new = after.member(old.id);
        !new.is_some_and(|new| {
            new.active >= old.active && new.teams.is_superset(&old.teams) && new.roles.is_superset(&old.roles)
        })
    });
    let role_loses = before.roles().any(|old| {
        let new = after.role(old.id);
        !new.is_some_and(|new| new.permissions.is_superset(&old.permissions))
    });
    member_loses || role_loses
}

/// Returns the enforced policies and pending requests that could be approved with the roster `before`, but not with
/// `after`. Requests are checked against the policy versions that are stored with them.
///
/// Each policy version is analyzed once per roster and once per excluded requester, however many requests use it.
pub fn impact(before: &Roster, after: &Roster, set: &PolicySet, requests: &[Request]) -> Impact {
    let enforced = set.bindings.iter().filter(|binding| binding.mode == Mode::Enforce);
    let enforced: BTreeSet<TemplateId> = enforced.map(|binding| binding.policy).collect();
    let (mut old, mut new) = (BlockedPolicies::new(before), BlockedPolicies::new(after));
    let mut policies: Vec<PolicyImpact> = Vec::new();
    // Each team's policy can ask for the same approvals, and an open one has every member to count.
    let mut answers: Vec<(_, Vec<String>)> = Vec::new();
    for policy in set.policies.iter().filter(|policy| enforced.contains(&policy.id)) {
        let rules = policy.template.approval_rules();
        let reasons = match answers.iter().find(|(known, _)| *known == rules) {
            Some((_, reasons)) => reasons.clone(),
            None => {
                let reasons = newly_blocked_reasons(old.analysis(policy), new.analysis(policy), after);
                answers.push((rules, reasons.clone()));
                reasons
            }
        };
        if !reasons.is_empty() {
            policies.push(PolicyImpact { id: policy.id, name: policy.template.name.clone(), reasons });
        }
    }
    policies.sort_by(|a, b| (&a.name, a.id).cmp(&(&b.name, b.id)));

    let mut impossible = Vec::new();
    for request in requests.iter().filter(|request| request.state.name() == StateName::Pending) {
        let (mut was_approvable, mut reasons) = (true, Vec::new());
        let scope = &request.access_scope();
        for matched in request.enforced() {
            let policy = &matched.policy;
            was_approvable &= old.reasons_within(scope, policy, request.barred_requesters(after)).is_empty();
            let name = &policy.template.name;
            let new_reasons = new.reasons_within(scope, policy, request.barred_requesters(after));
            reasons.extend(new_reasons.iter().map(|reason| format!("{name} {reason}")));
        }
        if was_approvable && !reasons.is_empty() {
            let (id, number, subject) = (request.id, request.number, request.subject());
            impossible.push(RequestImpact { id, number, subject, reasons });
        }
    }
    impossible.sort_by_key(|request| request.number);
    Impact { policies, requests: impossible, members: Vec::new() }
}

/// Returns the approved requests whose approvals suffice with the roster `before`, but not with `after`.
/// [`Request::reopen`] sets them back to pending.
pub fn reopened_requests(before: &Roster, after: &Roster, requests: &[Request]) -> Vec<ReopenedRequest> {
    let mut blocked = BlockedPolicies::new(after);
    let mut found = Vec::new();
    for request in requests {
        let rests_on_approvals = request.state.name() == StateName::Approved && request.session.is_none();
        if !rests_on_approvals || request.quorum_holds(after) || !request.quorum_holds(before) {
            continue;
        }
        let mut needs = Vec::new();
        for (matched, verdict) in request.enforced().zip(request.verdicts(after)) {
            let Some(missing) = verdict.describe_missing(&matched.policy, request.approver_pool(after).roster()) else {
                continue;
            };
            let policy = &matched.policy.template.name;
            let reasons =
                blocked.reasons_within(&request.access_scope(), &matched.policy, request.barred_requesters(after));
            needs.push(if !reasons.is_empty() {
                t!(impact.would_need_in_vain, policy, missing)
            } else {
                t!(impact.would_need, policy, missing)
            });
        }
        found.push(ReopenedRequest { id: request.id, subject: request.subject(), needs });
    }
    found
}

/// Returns the requests that [`Request::expire_with_session`] would expire if their break-glass session ended now.
pub fn expiring_requests(requests: Vec<Request>, now: Timestamp) -> Vec<ExpiringRequest> {
    let approved = requests.into_iter().filter(|request| request.state_at(now) == StateName::Approved);
    let lost = approved.filter_map(|request| request.expire_with_session(now));
    lost.map(|lost| ExpiringRequest { id: lost.request.id, subject: lost.request.subject() }).collect()
}

/// A cache of which policies are unsatisfiable with a given roster. Fast enough to filter thousands of requests down to
/// the few that [`impact`] needs.
pub struct BlockedPolicies<'a> {
    roster: &'a Roster,
    versions: BTreeMap<(TemplateId, u32), VersionAnalysis<'a>>,
}

impl<'a> BlockedPolicies<'a> {
    pub fn new(roster: &'a Roster) -> Self {
        Self { roster, versions: BTreeMap::new() }
    }

    /// Whether no one could satisfy the policy for a request by these requesters.
    pub fn is_blocked(&mut self, policy: &'a Policy, requesters: Requesters) -> bool {
        !self.analysis(policy).reasons(requesters).is_empty()
    }

    /// Explains why no one could satisfy the policy for such a request in `scope`. Empty if someone could.
    pub fn reasons_within(&mut self, scope: &AccessScope, policy: &'a Policy, requesters: Requesters) -> Vec<String> {
        match self.roster.is_restricted(scope) {
            true => ApproverPool::for_scope(scope, self.roster).requested_by(requesters).feasibility(policy).reasons,
            false => self.analysis(policy).reasons(requesters).to_vec(),
        }
    }

    /// Returns the cached analysis of a policy version. Versions are immutable, so all requests can share it.
    fn analysis(&mut self, policy: &'a Policy) -> &mut VersionAnalysis<'a> {
        let roster = self.roster;
        self.versions.entry((policy.id, policy.version)).or_insert_with(|| VersionAnalysis::new(policy, roster))
    }
}

/// The approver pool of one policy version, with cached results for each set of requesters.
struct VersionAnalysis<'a> {
    pool: ApproverSupply<'a>,
    cached_reasons: BTreeMap<Requesters, Vec<String>>,
}

impl<'a> VersionAnalysis<'a> {
    fn new(policy: &'a Policy, roster: &'a Roster) -> Self {
        Self { pool: ApproverSupply::new(policy, roster), cached_reasons: BTreeMap::new() }
    }

    /// Explains why no one could approve a request by these requesters. Requesters who don't shrink the pool share one
    /// cache entry.
    fn reasons(&mut self, requester: Requesters) -> &[String] {
        let Self { pool: supply, cached_reasons: answers } = self;
        let left_out = requester.filter(|id| !supply.excludes_no_one(id));
        answers.entry(left_out).or_insert_with(|| supply.reasons(left_out))
    }
}

fn newly_blocked_reasons(old: &VersionAnalysis<'_>, new: &VersionAnalysis<'_>, after: &Roster) -> Vec<String> {
    let (old, new) = (&old.pool, &new.pool);
    let in_general = new.reasons(None);
    if !in_general.is_empty() {
        return if old.reasons(None).is_empty() { in_general } else { Vec::new() };
    }
    let possible = |requester| old.reasons(Some(requester)).is_empty();
    describe_blocked_requesters(&blocked_requesters_among(new, after, possible), after)
}
