//! Follows a weakening change of a schedule or a gate until it's undone. The log has their changes only in words.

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
        let steps = change.fields.iter().flat_map(|FieldChange { field, was, is }| {
            [(was, true), (is, false)].map(|(value, must_return)| Step {
                field: field.clone(),
                value: value.clone(),
                must_return,
            })
        });
        let is_needed = if change.change == Verb::SetGate { Step::tightens_gate } else { Step::changes_schedule };
        Self(steps.filter(is_needed).collect())
    }

    /// Reads a later change of the same schedule or gate, and returns whether nothing is left to undo.
    pub fn follow(&mut self, later: &Planned) -> bool {
        // Exceptions that come with a stricter mode have no period of their own.
        let raises_mode = |step: &Step| step.is_mode() && later.fields.iter().any(|change| step.is_done_by(change));
        if self.0.iter().any(raises_mode) {
            self.0.extend(Self::new(later).0);
        }
        self.0.retain(|step| !later.fields.iter().any(|change| step.is_done_by(change)));
        self.0.is_empty()
    }
}

impl Step {
    fn tightens_gate(&self) -> bool {
        match (self.field.as_str(), self.value.as_str()) {
            (_, t!(cluster_gate.no)) => false,
            (t!(cluster_gate.require_token), _) => self.must_return,
            (t!(cluster_gate.argocd_namespace), _) | (_, t!(cluster_gate.yes)) => !self.must_return,
            _ => self.must_return,
        }
    }

    /// A window can open or close a schedule, so both its arrival and its removal count.
    fn changes_schedule(&self) -> bool {
        self.value != t!(policy.none)
            && ![t!(policy.field_name), t!(policy.field_description)].contains(&self.field.as_str())
    }

    fn is_mode(&self) -> bool {
        self.field == t!(cluster_gate.mode)
    }

    fn is_done_by(&self, change: &FieldChange) -> bool {
        let value = if self.must_return { &change.is } else { &change.was };
        self.field == change.field && (*value == self.value || (self.is_mode() && value == GateMode::Enforce.word()))
    }
}
