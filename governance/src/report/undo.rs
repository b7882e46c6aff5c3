//! Follows a weakening change of a schedule or a gate until it's undone. The log has their changes only in words.

use crate::analysis::Change;
use crate::policy::Mode;
use crate::policy::describe::FieldChange;
use crate::policy_file::{Planned, Verb};
use crate::resources::GateMode;

/// What must still happen to undo one change.
#[derive(Debug, PartialEq)]
pub(super) struct Undo {
    pending: Vec<Step>,
    /// The steps back from all else that has changed since. Taking them loses nothing that was there before.
    optional: Vec<Step>,
}

#[derive(Debug, PartialEq)]
struct Step {
    field: String,
    value: String,
    /// Whether the value must come back, or else go.
    must_return: bool,
}

impl Undo {
    pub fn new(change: &Planned) -> Self {
        let (pending, optional) = steps_back(change).partition(|step| step.can_tighten(change.change));
        Self { pending, optional }
    }

    /// Reads a later change of the same schedule or gate, and returns whether it finishes the undoing.
    pub fn follow(&mut self, later: &Planned) -> bool {
        let is_lifted = self.pending.iter().any(Step::is_mode);
        let has_own_period = later.effect.is_some_and(Change::can_weaken);
        let mut steps: Vec<Step> = steps_back(later).collect();
        let is_repair = cancel(&mut self.pending, &mut steps);
        cancel(&mut self.optional, &mut steps);
        for step in steps.into_iter().filter(|step| !step.is_mode()) {
            // No other period shows what is loosened while nothing is enforced, or what remains of a narrowed window.
            let is_remainder = is_repair && step.field == t!(schedules.field_window) && !step.must_return;
            let is_pending = (is_lifted || is_remainder) && !has_own_period && step.can_tighten(later.change);
            if is_pending { self.pending.push(step) } else { self.optional.push(step) }
        }
        is_repair && self.pending.is_empty()
    }
}

/// Removes the pairs of steps that reverse one another, and returns whether there were any.
fn cancel(earlier: &mut Vec<Step>, later: &mut Vec<Step>) -> bool {
    let count = earlier.len();
    earlier.retain(|one| later.iter().position(|step| step.reverses(one)).map(|at| later.remove(at)).is_none());
    earlier.len() < count
}

/// Returns the steps that would reverse every part of a change.
fn steps_back(change: &Planned) -> impl Iterator<Item = Step> {
    let absent = if change.change == Verb::SetGate { t!(cluster_gate.no) } else { t!(policy.none) };
    let steps = change.fields.iter().flat_map(|FieldChange { field, was, is }| {
        [(was, true), (is, false)].map(|(value, must_return)| Step {
            field: field.clone(),
            value: value.clone(),
            must_return,
        })
    });
    steps.filter(move |step| step.value != absent)
}

impl Step {
    fn can_tighten(&self, verb: Verb) -> bool {
        match (verb, self.field.as_str(), self.value.as_str()) {
            _ if self.is_binding() => self.must_return && self.value == Mode::Enforce.word(),
            (Verb::SetGate, t!(cluster_gate.mode) | t!(cluster_gate.require_token), _) => self.must_return,
            (Verb::SetGate, field, _) if field.starts_with(&t!(cluster_gate.namespace, name = "")) => self.must_return,
            (Verb::SetGate, t!(cluster_gate.argocd_namespace), _) | (Verb::SetGate, _, t!(cluster_gate.yes)) => {
                !self.must_return
            }
            (_, t!(policy.field_name) | t!(policy.field_description), _) => false,
            // A window that allows closes all other times, so both its arrival and its removal count.
            (_, t!(schedules.field_window), window) => {
                self.must_return || window.contains(&t!(schedules.window_allows, when = ""))
            }
            _ => true,
        }
    }

    fn is_binding(&self) -> bool {
        self.field.starts_with(&t!(schedules.field_binding, place = ""))
    }

    fn is_mode(&self) -> bool {
        self.field == t!(cluster_gate.mode) || self.is_binding()
    }

    /// Whether the change that this step would reverse has done the `pending` one.
    fn reverses(&self, pending: &Self) -> bool {
        let is_strictest = self.field == t!(cluster_gate.mode) && self.value == GateMode::Enforce.word();
        self.field == pending.field
            && self.must_return != pending.must_return
            && (self.value == pending.value || is_strictest)
    }
}
