//! Policies that hold up their own removal, or the start of break-glass, although no one could approve that.
//!
//! Who binds such a policy is locked out: the policy can't be taken back before its hours are over, or before more
//! people can approve. So it is said before the change is made, and made only where that is confirmed.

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

/// How many days ahead it looks: every hour of a week, whatever the hour is now.
const DAYS: u32 = 8;

/// Who reads what a change would lock, before it is made.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reader {
    /// A person: of everything that would be stuck.
    Person,
    /// A program, which can't answer a question that it doesn't know: only where no way out would be left, since
    /// neither policies could be changed nor break-glass started.
    Program,
}

/// What would be stuck if `after` were in force, and is not stuck now. Takes a look at every member for each policy that
/// differs and protects changes of policies or break-glass.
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

/// Whether a policy says something else in another set, or is bound otherwise.
fn differs(id: TemplateId, one: &PolicySet, other: &PolicySet) -> bool {
    one.policy(id) != other.policy(id) || !one.bindings_of(id).eq(other.bindings_of(id))
}

/// A policy with what it would hold up in vain.
struct Stuck<'a> {
    policy: &'a Policy,
    /// Its own removal, and every change of it.
    changes: bool,
    break_glass: bool,
    /// When, within the next days.
    spans: Vec<Span>,
    zone: Tz,
    /// What is missing.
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

    /// Whether it held up all that another version of the policy holds up, at the same times.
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

/// Whether at some time neither policies can be changed nor break-glass started.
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

/// What is missing for everyone who may ask for an action; `None` where somebody's request could be approved, or
/// where nobody may ask.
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

/// Whether a change of a policy passes the gate of the policy itself.
fn gates_its_removal(policy: &Policy, facts: &Facts) -> bool {
    policy.template.protects(Action::EnvironmentPolicyUpdate)
        && ChangeSet::from(Change::Archive { policy: policy.id })
            .touches(facts)
            .iter()
            .any(|target| gates(policy, Action::EnvironmentPolicyUpdate, target, facts))
}

/// Whether a policy is enforced for an action on a target, at some time.
fn gates(policy: &Policy, action: Action, target: &Target, facts: &Facts) -> bool {
    let here = |binding: &Binding| binding.mode == Mode::Enforce && binding.place.holds(target, &facts.directory);
    policy.template.protects(action)
        && policy.template.conditions.hold_for(target, &facts.directory)
        && facts.policies.bindings_of(policy.id).any(here)
}
