//! Maps service errors to HTTP statuses for pages and REST, and to messages for pages.

use governance::Refusal;
use governance::refusal::Violation;
use service::Error;

use crate::AppError;
use crate::app_error::backticks_to_quotes;
pub(crate) use crate::app_error::to_sentence;
use crate::form::form_state::OUTDATED_STATUS;

/// Returns the HTTP status code for an error.
pub fn status(error: &Error) -> u16 {
    match error {
        Error::Refused(refusal) => match refusal {
            Refusal::RequestNotFound | Refusal::ClaimNotFound => 404,
            Refusal::NotEligible
            | Refusal::SamePerson(_)
            | Refusal::StepUpRequired
            | Refusal::MayNot(_)
            | Refusal::OwnSession => 403,
            Refusal::AlreadyReviewed
            | Refusal::NotYourTurn(_)
            | Refusal::Closed(_)
            | Refusal::NotApproved(_)
            | Refusal::AlreadyClaimed
            | Refusal::ExecutorInCharge(_)
            | Refusal::NothingToRetract
            | Refusal::NothingNewer
            | Refusal::Superseded { .. }
            | Refusal::NotStale(_)
            | Refusal::NobodyToNudge(_)
            | Refusal::SessionActive(_)
            | Refusal::ReviewsOwed(_)
            | Refusal::SessionOver
            | Refusal::SessionRuns
            | Refusal::FollowUpDone => 409,
            Refusal::CallbackSpent => 410,
            Refusal::TooSoon(_) | Refusal::SessionPause(_) => 429,
            Refusal::Violations(all) if all.iter().any(Violation::is_no_access) => 403,
            Refusal::Violations(_) => 422,
        },
        Error::Invalid(_) => 422,
        Error::NotFound(_) => 404,
        Error::Unauthenticated | Error::BadCredentials | Error::IdToken(_) => 401,
        Error::SecondFactorMissing
        | Error::Forbidden(_)
        | Error::TokenForbidden(_)
        | Error::OwnersOnly
        | Error::NotYourToken => 403,
        Error::Conflict(_) | Error::Outdated | Error::Unconfirmed(_) => 409,
        Error::TooMany(_) | Error::RateLimited(_) => 429,
        Error::Busy | Error::Unavailable(_) => 503,
        Error::Internal(_) => 500,
    }
}

impl From<Error> for AppError {
    fn from(error: Error) -> Self {
        crate::session::trail::note_error(&error);
        let code = status(&error);
        match error {
            // Report a wrong password as 422, so that the login form shows the error. A 401 would cause a redirect.
            Error::BadCredentials => Self::new(422, to_sentence(&error.to_string())),
            // The login page also handles a missing second factor.
            Error::Unauthenticated | Error::SecondFactorMissing => Self::unauthenticated(),
            Error::Invalid(errors) => errors.0.into_iter().fold(Self::invalid(), |refused, error| {
                if refused.errors.contains_key(&error.field) {
                    return refused;
                }
                refused.field(error.field, to_sentence(&error.message))
            }),
            Error::Refused(Refusal::Violations(violations)) => violations_error(code, violations),
            Error::Refused(
                refusal @ (Refusal::Superseded { .. }
                | Refusal::StepUpRequired
                | Refusal::NotStale(_)
                | Refusal::TooSoon(_)
                | Refusal::NobodyToNudge(_)
                | Refusal::SessionActive(_)
                | Refusal::SessionPause(_)
                | Refusal::ReviewsOwed(_)
                | Refusal::SessionOver
                | Refusal::SessionRuns
                | Refusal::OwnSession
                | Refusal::FollowUpDone),
            ) => Self::new(code, to_sentence(&refusal.to_string())),
            Error::Refused(refusal) => Self::new(code, refusal.to_string()),
            Error::Unconfirmed(impact) => {
                Self { impact: Some(Box::new(impact)), ..Self::new(code, t!(problems.unconfirmed)) }
            }
            Error::Outdated => Self::new(OUTDATED_STATUS, to_sentence(&error.to_string())),
            Error::Internal(_) => {
                let id = error.log("failed to serve a page or form");
                Self::new(code, t!(problems.internal_with_id, id))
            }
            Error::NotFound(_)
            | Error::IdToken(_)
            | Error::Forbidden(_)
            | Error::TokenForbidden(_)
            | Error::OwnersOnly
            | Error::NotYourToken
            | Error::Conflict(_)
            | Error::Busy
            | Error::TooMany(_)
            | Error::RateLimited(_)
            | Error::Unavailable(_) => Self::new(code, to_sentence(&error.to_string())),
        }
    }
}

pub(crate) fn violation_text(violation: &Violation) -> String {
    backticks_to_quotes(&violation.message)
}

/// Builds the error for policy violations. Violations about a missing reason go to the `reason` field, and the others
/// become details.
fn violations_error(code: u16, violations: Vec<Violation>) -> AppError {
    if let Some(refusal) = violations.iter().find(|violation| violation.is_no_access()) {
        return AppError::new(code, format!("{}.", refusal.message));
    }
    let (reasons, others): (Vec<_>, Vec<_>) = violations.into_iter().partition(Violation::is_reason_required);
    let messages = |violations: Vec<Violation>| violations.iter().map(violation_text).collect::<Vec<_>>();
    // Don't capitalize the messages, because each starts with a policy's name.
    let missing = messages(reasons).join("; ");
    let way_on = others.iter().any(Violation::is_freeze).then(|| t!(problems.freeze_way_on).to_owned());
    let details = messages(others).into_iter().chain(way_on).collect();
    let refused = AppError { details, ..AppError::new(code, t!(problems.policy_violations)) };
    if missing.is_empty() { refused } else { refused.field("reason", format!("{missing}.")) }
}

#[cfg(test)]
mod tests {
    use governance::FieldErrors;

    use super::*;

    #[test]
    fn each_field_gets_its_first_error_as_a_sentence() {
        let mut errors = FieldErrors::one("name", "is required");
        errors.add("name", "must be a single line");
        errors.add("quorum.minApprovals", "must be at least 1");
        let refused = AppError::from(Error::Invalid(errors));
        assert_eq!(refused.status, 422);
        assert_eq!(refused.errors["name"], "Is required.");
        assert_eq!(refused.errors["quorum.minApprovals"], "Must be at least 1.");
    }

    #[test]
    fn paired_backticks_become_quotation_marks() {
        let field_error = |message| AppError::from(Error::field("team", message)).errors["team"].clone();
        assert_eq!(field_error("team `sre` not found. Try `SRE`"), "Team “sre” not found. Try “SRE”.");
        assert_eq!(field_error("team `a`b` not found"), "Team `a`b` not found.");
        assert_eq!(AppError::from(Error::Conflict("`api` is in use".into())).message, "“api” is in use.");
    }

    #[test]
    fn missing_reason_is_a_field_error_and_other_violations_are_details() {
        let violation = |code: &str, message: &str| Violation {
            code: code.to_owned(),
            message: message.to_owned(),
            policy: None,
            schedule: None,
            until: None,
        };
        let gate = violation("reason-required", "Gate requires a reason");
        let nights = violation("reason-required", "Nights requires a reason");
        let frozen = violation("environment-frozen", "production is frozen");
        let refused = |violations| AppError::from(Error::Refused(Refusal::Violations(violations)));

        let silent = refused(vec![gate.clone(), nights]);
        assert_eq!(silent.errors["reason"], "Gate requires a reason; Nights requires a reason.");
        assert_eq!((silent.message.as_str(), silent.details), ("Blocked by policy violations", Vec::new()));
        let both = refused(vec![gate, frozen.clone()]);
        assert_eq!(both.errors["reason"], "Gate requires a reason.");
        let details = vec![frozen.message, t!(problems.freeze_way_on).to_owned()];
        assert_eq!((both.message.as_str(), both.details), ("Blocked by policy violations", details));
    }

    #[test]
    fn documented_errors_keep_their_message_and_status() {
        let status_and_message = |refusal: Refusal| {
            let refused = AppError::from(Error::Refused(refusal));
            format!("{} {}", refused.status, refused.message)
        };
        assert_eq!(status_and_message(Refusal::Violations(Vec::new())), "422 Blocked by policy violations");
        assert_eq!(status_and_message(Refusal::NotEligible), "403 you are not an eligible approver for this request");
        assert_eq!(status_and_message(Refusal::AlreadyReviewed), "409 already reviewed");
        assert_eq!(status_and_message(Refusal::RequestNotFound), "404 request not found");
    }

    #[test]
    fn internal_error_details_are_hidden() {
        let refused = AppError::from(Error::internal("secret table is on fire"));
        assert_eq!(refused.status, 500);
        assert!(!refused.message.contains("fire"));
    }
}
