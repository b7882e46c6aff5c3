//! Redirects after a binding change, which was either applied or now awaits approval.

use governance::wire::policies::ChangeOutcome;

use crate::form;

/// Redirects to `next`, which shows `notice` if the change was applied, or else links to its approval request.
pub(super) fn redirect_with_outcome(outcome: &ChangeOutcome, next: &str, notice: &str) {
    form::redirect_after_gate(outcome, safe_return_path(next), notice);
}

/// Returns `next` if it's the path of a policy or resource page, or else the policy list. Prevents open redirects.
fn safe_return_path(next: &str) -> &str {
    let known = next.starts_with("/approval-policies/") || next.starts_with("/resources/");
    let plain = next.chars().all(|letter| letter.is_ascii_alphanumeric() || matches!(letter, '/' | '-'));
    if known && plain { next } else { "/approval-policies" }
}

#[cfg(test)]
mod tests {
    use super::safe_return_path;

    #[test]
    fn return_path_is_limited_to_policy_and_resource_pages() {
        assert_eq!(safe_return_path("/resources/environment/0-1"), "/resources/environment/0-1");
        assert_eq!(safe_return_path("//evil.example/resources/"), "/approval-policies");
        assert_eq!(safe_return_path("/resources/\r\nset-cookie:"), "/approval-policies");
    }
}
