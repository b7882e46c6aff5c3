//! Follows a weakening change of a schedule or a gate until it's undone. The log has their changes only in words.

use crate::analysis::Change;
use crate::policy::Mode;
use crate::policy::describe::FieldChange;
use crate::policy_file::{Planned, Verb};
use crate::resources::GateMode;

/// What must still happen to undo one change.
#[derive(Debug, PartialEq)]
pub(super) struct Undo(Vec<Step>);

#[derive(Debug, PartialEq)]
struct Step {
    field: String,
    value: String,
    /// Whether the value must come back, or else go.
    must_return: bool,
}

impl Undo {
    pub fn new(change: &Planned) -> Self {
        Self(steps_back(change).filter(|step| step.can_tighten(change.change)).collect())
    }

    /// Reads a later change of the same schedule or gate, and returns whether it finishes the undoing.
    pub fn follow(&mut self, later: &Planned) -> bool {
        let is_lifted = self.0.iter().any(Step::is_mode);
        let (undone, other): (Vec<Step>, Vec<Step>) =
            steps_back(later).partition(|step| self.0.iter().any(|pending| step.reverses(pending)));
        self.0.retain(|pending| !undone.iter().any(|step| step.reverses(pending)));
        // What is loosened while nothing is enforced, or along with a repair, has no period of its own.
        if (is_lifted || !undone.is_empty()) && !later.effect.is_some_and(Change::can_weaken) {
            self.0.extend(other.into_iter().filter(|step| step.can_tighten(later.change) && !step.is_mode()));
        }
        !undone.is_empty() && self.0.is_empty()
    }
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
