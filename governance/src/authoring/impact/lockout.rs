//! Detects lockouts: policies that require approval for their own removal, or for starting break-glass, although no one
//! could give that approval.
//!
//! Such a policy can't be removed until its time window ends or more people can approve. A change that causes a lockout
//! therefore shows a warning and needs a confirmation.

use super::{Impact, PolicyImpact};
use crate::Timestamp;
use crate::evaluation::ApproverSupply;
use crate::facts::Facts;
use crate::ids::TemplateId;
use crate::organization::action::Action;
use crate::organization::people::Roster;
use crate::organization::resources::Target;
use crate::policy::clocks::ZoneDatabase;
use crate::policy::next_days::{Span, next_days};
use crate::policy::{Change, ChangeSet, Conditions, Policy, PolicySet};
use crate::timing::zone::Tz;

/// The number of days to check. Eight days cover every hour of the week, whatever the current time is.
const LOOKAHEAD_DAYS: u32 = 8;

/// The audience of a lockout warning, which determines when one is raised.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LockoutAudience {
    /// A person, who is warned about every lockout.
    Person,
    /// A program, which can't answer an unexpected prompt. It's warned only about a total lockout, in which no one can
    /// change policies or start break-glass.
    Program,
}

/// Returns the new lockouts that the policies `after` would cause.
pub fn lockout(before: &Facts, after: &PolicySet, audience: LockoutAudience, now: Timestamp) -> Impact {
    let facts_after = Facts { policies: after.clone().with_current_guards(&before.roster).into(), ..before.clone() };
    let mut policies: Vec<PolicyImpact> = Vec::new();
    for policy in after.policies.iter().filter(|policy| differs(policy.id, &before.policies, after)) {
        let Some(locking) = LockingPolicy::detect(policy, &facts_after, now) else { continue };
        let earlier = before.policies.policy(policy.id).and_then(|policy| LockingPolicy::detect(policy, before, now));
        if !earlier.is_some_and(|earlier| earlier.covers(&locking)) {
            policies.push(locking.to_impact());
        }
    }
    if policies.is_empty()
        || (audience == LockoutAudience::Program
            && (has_total_lockout(before, now) || !has_total_lockout(&facts_after, now)))
    {
        return Impact::default();
    }
    policies.sort_by(|a, b| (&a.name, a.id).cmp(&(&b.name, b.id)));
    Impact { policies, ..Impact::default() }
}

/// Whether a policy's content or bindings differ between two sets.
fn differs(id: TemplateId, one: &PolicySet, other: &PolicySet) -> bool {
    one.policy(id) != other.policy(id) || !one.bindings_of(id).eq(other.bindings_of(id))
}

/// A policy that requires an approval no one can give, with the actions that it blocks.
struct LockingPolicy<'a> {
    policy: &'a Policy,
    /// Whether the policy blocks its own removal and all changes to itself.
    blocks_changes: bool,
    blocks_break_glass: bool,
    /// The periods within [`LOOKAHEAD_DAYS`] in which the policy applies.
    spans: Vec<Span>,
    zone: Tz,
    /// The requirements that can't be met.
    reasons: Vec<String>,
}

impl<'a> LockingPolicy<'a> {
    fn detect(policy: &'a Policy, facts: &'a Facts, now: Timestamp) -> Option<Self> {
        let is_guard = facts.policies.guards.contains(&policy.id);
        let changes = is_guard || protects_own_removal(policy, facts);
        let break_glass = is_enforced_for(policy, Action::BreakGlassInitiate, &Target::ORGANIZATION, facts);
        if !changes && !break_glass {
            return None;
        }
        let missing =
            |action, gated: bool| if gated { unapprovable_reasons(policy, action, &facts.roster) } else { None };
        let (change, start) =
            (missing(Action::EnvironmentPolicyUpdate, changes), missing(Action::BreakGlassInitiate, break_glass));
        let (changes, break_glass) = (change.is_some(), start.is_some());
        let always = Conditions::default();
        let conditions = if is_guard { &always } else { &policy.template.conditions };
        let zone = facts.settings.timezone;
        let why = change.or(start)?;
        let spans = next_days(conditions, now, LOOKAHEAD_DAYS, zone, &ZoneDatabase);
        let locking = Self {
            policy,
            blocks_changes: changes,
            blocks_break_glass: break_glass,
            spans,
            zone: conditions.zone(zone),
            reasons: why,
        };
        (!locking.spans.is_empty()).then_some(locking)
    }

    /// Whether this lockout includes everything that another version of the policy blocks, at all the same times.
    fn covers(&self, other: &LockingPolicy<'_>) -> bool {
        let within = |span: &Span| self.spans.iter().any(|own| own.from.at <= span.from.at && span.to.at <= own.to.at);
        self.policy.id == other.policy.id
            && self.blocks_changes >= other.blocks_changes
            && self.blocks_break_glass >= other.blocks_break_glass
            && other.spans.iter().all(within)
    }

    fn to_impact(&self) -> PolicyImpact {
        let what = match (self.blocks_changes, self.blocks_break_glass) {
            (true, true) => t!(impact.locked_policy_and_break_glass),
            (true, false) => t!(impact.locked_policy),
            (false, _) => t!(impact.locked_break_glass),
        };
        let always = |span: &Span| span.began_before && span.goes_on;
        let until = |span: &Span| {
            let start = t!(impact.starting, day = span.from.day(), time = span.from.clock());
            let start = if span.began_before { "" } else { start.as_str() };
            let (day, clock) = (span.to.day(), span.to.clock());
            t!(impact.until_time, start, day, time = clock, zone = self.zone)
        };
        let when = match self.spans.first() {
            Some(span) if !always(span) => until(span),
            _ => t!(impact.until_more_approvers).to_owned(),
        };
        let message = t!(impact.lockout, what, when);
        let reasons = std::iter::once(message).chain(self.reasons.iter().cloned()).collect();
        PolicyImpact { id: self.policy.id, name: self.policy.template.name.clone(), reasons }
    }
}

/// Whether there's a time at which both changing policies and starting break-glass are impossible.
fn has_total_lockout(facts: &Facts, now: Timestamp) -> bool {
    let (mut changes, mut starts): (Vec<Span>, Vec<Span>) = Default::default();
    for policy in &facts.policies.policies {
        let Some(locking) = LockingPolicy::detect(policy, facts, now) else { continue };
        if locking.blocks_changes {
            changes.extend_from_slice(&locking.spans);
        }
        if locking.blocks_break_glass {
            starts.extend_from_slice(&locking.spans);
        }
    }
    let overlap = |a: &Span, b: &Span| a.from.at < b.to.at && b.from.at < a.to.at;
    changes.iter().any(|change| starts.iter().any(|start| overlap(change, start)))
}

/// Explains why no one's request for the action could be approved. Returns `None` if someone's could, or if no one can
/// request the action.
fn unapprovable_reasons(policy: &Policy, action: Action, roster: &Roster) -> Option<Vec<String>> {
    roster.caches().recent.get_or_compute((policy.template.approval_rules(), action), |_| {
        let pool = ApproverSupply::new(policy, roster);
        let requesters = roster.members().map(|member| member.id).filter(|id| roster.can_request(*id, action));
        let mut first = None;
        for requester in requesters {
            let missing = pool.reasons(Some(requester));
            if missing.is_empty() {
                return None;
            }
            first.get_or_insert(missing);
        }
        first
    })
}

/// Whether the policy applies to changes of itself.
fn protects_own_removal(policy: &Policy, facts: &Facts) -> bool {
    policy.template.protects(Action::EnvironmentPolicyUpdate)
        && ChangeSet::from(Change::Archive { policy: policy.id })
            .affected_targets(facts)
            .iter()
            .any(|target| is_enforced_for(policy, Action::EnvironmentPolicyUpdate, target, facts))
}

/// Whether the policy is enforced for an action on a target, ignoring time conditions.
fn is_enforced_for(policy: &Policy, action: Action, target: &Target, facts: &Facts) -> bool {
    policy.template.protects(action) && facts.policies.is_enforced_at(policy, target, &facts.resources)
}
