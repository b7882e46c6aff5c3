//! Combines and validates a review's comment and the reason from the rejection dialog.

use governance::request::Verdict;

use super::ReviewChoice;
use crate::AppError;

/// Joins the reason and the comment with a blank line, skipping whichever is blank.
pub fn join_reason_and_comment(reason: &str, comment: &str) -> String {
    let typed: Vec<_> = [reason, comment].into_iter().filter(|text| !text.trim().is_empty()).collect();
    typed.join("\n\n")
}

/// Returns the text of a request for changes, and fails with 422 if it's blank.
pub(super) fn require_reason(reason: &str, comment: &str) -> Result<String, AppError> {
    let typed = join_reason_and_comment(reason, comment);
    if typed.is_empty() { Err(AppError::invalid().field("reason", t!(decision.reason_missing))) } else { Ok(typed) }
}

/// Without JavaScript, a rejection reason that was typed earlier is hidden now. Fails instead of submitting it unseen.
pub(super) fn refuse_hidden_reason(reason: &str) -> Result<(), AppError> {
    if reason.trim().is_empty() { Ok(()) } else { Err(AppError::new(422, t!(decision.reason_left_over))) }
}

/// Returns the verdict and comment that the form submits. Fails with 422 if the choice isn't a verdict, so that the
/// page refills the form.
pub(super) fn parse_decision(
    choice: ReviewChoice,
    reason: &str,
    comment: String,
) -> Result<(Verdict, String), AppError> {
    match choice {
        ReviewChoice::Approve => refuse_hidden_reason(reason).map(|()| (Verdict::Approve, comment)),
        ReviewChoice::Reject => Ok((Verdict::Reject, join_reason_and_comment(reason, &comment))),
        ReviewChoice::Changes | ReviewChoice::Comment | ReviewChoice::Back => Err(AppError::new(422, "")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn request_for_changes_needs_a_reason_and_keeps_the_comment() {
        assert_eq!(require_reason("Not today", "Hm\n").unwrap(), "Not today\n\nHm\n");
        assert_eq!(require_reason(" ", "Hm").unwrap(), "Hm");
        assert!(require_reason("", "\n").unwrap_err().errors.contains_key("reason"));
    }

    #[test]
    fn approval_with_a_leftover_rejection_reason_fails() {
        let decision = |choice, reason| parse_decision(choice, reason, "Hm".to_owned());
        assert_eq!(decision(ReviewChoice::Approve, "").unwrap(), (Verdict::Approve, "Hm".to_owned()));
        assert!(!decision(ReviewChoice::Approve, "It breaks").unwrap_err().message.is_empty());
        assert_eq!(decision(ReviewChoice::Back, "It breaks").unwrap_err().message, "");
    }
}
