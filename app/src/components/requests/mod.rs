//! Components for request lists and for the sections of a request's page.

pub mod ask;
pub mod blocked;
pub mod bound;
pub mod byline;
pub mod changes;
pub mod changes_requested;
pub mod decision;
pub mod dialogs;
pub mod execution;
pub mod executor;
pub mod finish;
pub mod fold;
pub mod foresee;
pub mod foreseen;
pub mod keys;
pub mod marks;
pub mod names;
pub mod newer;
pub mod policies;
pub mod reject;
pub mod review;
pub mod row;
pub mod run;
pub mod selection;
pub mod several;
pub mod silent;
pub mod stale;
pub mod standing;
pub mod superseded;
pub mod upcoming;
pub mod visible;

/// Returns whether the new-request form offers this action. Binding changes and break-glass sessions have their own
/// forms.
pub fn can_ask(action: governance::Action) -> bool {
    !matches!(action, governance::Action::EnvironmentPolicyUpdate | governance::Action::BreakGlassInitiate)
}
