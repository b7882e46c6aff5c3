//! Detects lockouts: policies that require approval for their own removal, or for starting break-glass, although no one
//! could give that approval.
//!
//! Such a policy can't be removed until its time window ends or more people can approve. A change that causes a lockout
//! therefore shows a warning and needs a confirmation.

use super::{Impact, PolicyImpact};
use crate::Timestamp;
use crate::action::Action;
use crate::evaluation::Supply;
use crate::facts::Facts;
use crate::ids::TemplateId;
use crate::people::Roster;
use crate::policy::clocks::ZoneDatabase;
use crate::policy::next_days::{Span, next_days};
use crate::policy::{Binding, Change, ChangeSet, Mode, Policy, PolicySet};
use crate::resources::Target;
use crate::zone::Tz;

/// The number of days to check. Eight days cover every hour of the week, whatever the current time is.
const DAYS: u32 = 8;

/// The audience of a lockout warning, which determines when one is raised.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reader {
    /// A person, who is warned about every lockout.
    Person,
    /// A program, which can't answer an unexpected prompt. It's warned only about a total lockout, in which it's
    /// impossible both to change policies and to start break-glass.
    Program,
}

/// Returns the new lockouts that the policies `after` would cause. Scans all members for each changed policy that
/// protects policy changes or break-glass.
pub fn lockout(before: &Facts, after: &PolicySet, reader: Reader, now: Timestamp) -> Impact {
    let later = Facts { policies: after.clone().into(), ..before.clone() };
    let mut policies: Vec<PolicyImpact> = Vec::new();
    for policy in after.policies.iter().filter(|policy| differs(policy.id, &before.policies, after)) {
        let Some(stuck) = Stuck::of(policy, &later, now) else { continue };
        let earlier = before.policies.policy(policy.id).and_then(|policy| Stuck::of(policy, before, now));
        if !earlier.is_some_and(|earlier| earlier.holds(&stuck)) {
            policies.push(stuck.told());
        }
    }
    if policies.is_empty() || (reader == Reader::Program && (no_way_out(before, now) || !no_way_out(&later, now))) {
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
struct Stuck<'a> {
    policy: &'a Policy,
    /// Whether the policy blocks its own removal and all changes to itself.
    changes: bool,
    break_glass: bool,
    /// The periods within [`LOOKAHEAD_DAYS`] in which the policy applies.
    spans: Vec<Span>,
    zone: Tz,
    /// The requirements that can't be met.
    why: Vec<String>,
}

impl<'a> Stuck<'a> {
    fn of(policy: &'a Policy, facts: &'a Facts, now: Timestamp) -> Option<Self> {
        let changes = gates_its_removal(policy, facts);
        let break_glass = gates(policy, Action::BreakGlassInitiate, &Target::ORGANIZATION, facts);
        if !changes && !break_glass {
            return None;
        }
        let supply = Supply::new(policy, &facts.roster);
        let missing = |action, gated: bool| if gated { in_vain(&supply, action, &facts.roster) } else { None };
        let (change, start) =
            (missing(Action::EnvironmentPolicyUpdate, changes), missing(Action::BreakGlassInitiate, break_glass));
        let (changes, break_glass) = (change.is_some(), start.is_some());
        let (conditions, zone) = (&policy.template.conditions, facts.settings.timezone);
        let why = change.or(start)?;
        let spans = next_days(conditions, now, DAYS, zone, &ZoneDatabase);
        let stuck = Self { policy, changes, break_glass, spans, zone: conditions.zone(zone), why };
        (!stuck.spans.is_empty()).then_some(stuck)
    }

    /// Whether this lockout includes everything that another version of the policy blocks, at all the same times.
    fn holds(&self, other: &Stuck<'_>) -> bool {
        let within = |span: &Span| self.spans.iter().any(|own| own.from.at <= span.from.at && span.to.at <= own.to.at);
        self.policy.id == other.policy.id
            && self.changes >= other.changes
            && self.break_glass >= other.break_glass
            && other.spans.iter().all(within)
    }

    fn told(&self) -> PolicyImpact {
        let what = match (self.changes, self.break_glass) {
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
        let says = t!(impact.lockout, what, when);
        let reasons = std::iter::once(says).chain(self.why.iter().cloned()).collect();
        PolicyImpact { id: self.policy.id, name: self.policy.template.name.clone(), reasons }
    }
}

/// Whether there's a time at which both changing policies and starting break-glass are impossible.
fn no_way_out(facts: &Facts, now: Timestamp) -> bool {
    let (mut changes, mut starts): (Vec<Span>, Vec<Span>) = Default::default();
    for policy in &facts.policies.policies {
        let Some(stuck) = Stuck::of(policy, facts, now) else { continue };
        if stuck.changes {
            changes.extend_from_slice(&stuck.spans);
        }
        if stuck.break_glass {
            starts.extend_from_slice(&stuck.spans);
        }
    }
    let meet = |a: &Span, b: &Span| a.from.at < b.to.at && b.from.at < a.to.at;
    changes.iter().any(|change| starts.iter().any(|start| meet(change, start)))
}

/// Explains why no one's request for the action could be approved. Returns `None` if someone's could, or if no one can
/// request the action.
fn in_vain(supply: &Supply<'_>, action: Action, roster: &Roster) -> Option<Vec<String>> {
    let askers = roster.members().map(|member| member.id).filter(|id| roster.may_ask_for(*id, action));
    let mut first = None;
    for asker in askers {
        let missing = supply.reasons(Some(asker));
        if missing.is_empty() {
            return None;
        }
        first.get_or_insert(missing);
    }
    first
}

/// Whether the policy applies to changes of itself.
fn gates_its_removal(policy: &Policy, facts: &Facts) -> bool {
    policy.template.protects(Action::EnvironmentPolicyUpdate)
        && ChangeSet::from(Change::Archive { policy: policy.id })
            .touches(facts)
            .iter()
            .any(|target| gates(policy, Action::EnvironmentPolicyUpdate, target, facts))
}

/// Whether the policy is enforced for an action on a target, ignoring time conditions.
fn gates(policy: &Policy, action: Action, target: &Target, facts: &Facts) -> bool {
    let here = |binding: &Binding| binding.mode == Mode::Enforce && binding.place.holds(target, &facts.directory);
    policy.template.protects(action)
        && policy.template.conditions.hold_for(target, &facts.directory)
        && facts.policies.bindings_of(policy.id).any(here)
}
