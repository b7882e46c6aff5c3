//! Adds a comment to a request without reviewing it.

use crate::requests::transition::apply_idempotent_transition;
use crate::{Caller, Error, Idempotency, System};
use governance::ids::RequestId;
use governance::wire::requests::{RequestView, check_text};

/// Adds a non-empty comment to a request's timeline. Every member can comment, but not through a token.
#[operation]
pub async fn comment(
    system: &System,
    caller: &Caller,
    id: RequestId,
    text: &str,
    key: Option<&Idempotency>,
) -> Result<RequestView, Error> {
    caller.require_in_person(t!(errors.comment))?;
    let text = check_text("comment", text)?;
    if text.is_empty() {
        return Err(Error::field("comment", t!(errors.required)));
    }
    apply_idempotent_transition(system, caller, id, key, |request, _| {
        Ok(request.comment(caller.member, &text, system.now())?)
    })
    .await
}
