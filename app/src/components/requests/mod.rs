//! Components for request lists and for the sections of a request's page.

pub mod access;
pub mod approve;
pub mod ask;
pub mod badges;
pub mod bound_inputs;
pub mod bulk_review;
pub mod byline;
pub mod changes_requested;
pub mod checks;
pub mod collapsible;
pub mod commits;
pub mod confirmations;
pub mod decision;
pub mod details;
pub mod dialogs;
pub mod draft;
pub mod executor;
pub mod for_approvers;
pub mod hidden_chars;
pub mod on_behalf_of;
pub mod outcome;
pub mod policies;
pub mod policy_changes;
pub mod preview;
pub mod preview_result;
pub mod progress;
pub mod reject;
mod resubmit;
pub mod review;
pub mod row;
pub mod run;
pub(crate) mod seats;
pub mod shortcuts;
pub mod source;
pub mod suggested_approvers;
pub mod superseded;
pub mod timing;
pub(crate) mod title;
pub mod upcoming;

/// Returns whether the new-request form offers this action. Binding changes and break-glass sessions have their own
/// forms.
pub fn is_in_request_form(action: governance::Action) -> bool {
    !matches!(action, governance::Action::EnvironmentPolicyUpdate | governance::Action::BreakGlassInitiate)
}
