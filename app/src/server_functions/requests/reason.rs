//! Combines and validates a review's comment and the reason from the rejection dialog.

use governance::request::Verdict;

use super::ReviewChoice;
use crate::Refused;

/// Joins the reason and the comment with a blank line, skipping whichever is blank.
pub fn all_typed(reason: &str, comment: &str) -> String {
    let typed: Vec<_> = [reason, comment].into_iter().filter(|text| !text.trim().is_empty()).collect();
    typed.join("\n\n")
}

/// Returns the text of a rejection or a request for changes, and fails with 422 if it's blank. The API can reject
/// without a reason, but the pages require one.
pub(super) fn reason_of(reason: &str, comment: &str) -> Result<String, Refused> {
    let typed = all_typed(reason, comment);
    if typed.is_empty() { Err(Refused::invalid().field("reason", t!(decision.reason_missing))) } else { Ok(typed) }
}

/// Returns the verdict and comment that the form submits. Fails with 422 if the choice isn't a verdict, so that the
/// page refills the form.
pub(super) fn decision(choice: ReviewChoice, reason: &str, comment: String) -> Result<(Verdict, String), Refused> {
    match choice {
        ReviewChoice::Approve if reason.trim().is_empty() => Ok((Verdict::Approve, comment)),
        // Without JavaScript, the rejection reason is hidden by now, so don't submit it unseen.
        ReviewChoice::Approve => Err(Refused::new(422, t!(decision.reason_left_over))),
        ReviewChoice::Reject => Ok((Verdict::Reject, reason_of(reason, &comment)?)),
        ReviewChoice::Changes | ReviewChoice::Back => Err(Refused::new(422, "")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rejection_needs_a_reason_and_loses_nothing_that_was_typed() {
        assert_eq!(reason_of("Not today", "Hm\n").unwrap(), "Not today\n\nHm\n");
        assert_eq!(reason_of(" ", "Hm").unwrap(), "Hm");
        assert!(reason_of("", "\n").unwrap_err().errors.contains_key("reason"));
    }

    #[test]
    fn no_reason_for_a_rejection_is_sent_unseen_with_an_approval() {
        let decision = |choice, reason| decision(choice, reason, "Hm".to_owned());
        assert_eq!(decision(ReviewChoice::Approve, "").unwrap(), (Verdict::Approve, "Hm".to_owned()));
        assert!(!decision(ReviewChoice::Approve, "It breaks").unwrap_err().message.is_empty());
        assert_eq!(decision(ReviewChoice::Back, "It breaks").unwrap_err().message, "");
    }
}
