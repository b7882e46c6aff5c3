//! Settings pages for built-in and custom actions.

mod list;
mod new;
mod show;

pub use list::ActionsPage;
pub use new::NewActionPage;
pub use show::ActionPage;

use governance::Action;

/// Returns the URL of the editor for a new policy that protects `action`.
fn new_policy_url(action: Action) -> String {
    format!("/approval-policies/new?action={action}")
}
