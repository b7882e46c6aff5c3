//! Lets an approver request changes without deciding.

use crate::requests::transition::apply_idempotent_transition;
use crate::{Caller, Error, Idempotency, System};
use governance::ids::RequestId;
use governance::wire::requests::{RequestView, check_text};

/// Adds a non-empty comment that asks for changes. The request stays pending, and the caller can still decide. Only
/// eligible approvers can do this, and not through a token.
#[operation]
pub async fn request_changes(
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
    apply_idempotent_transition(system, caller, id, key, |request, facts| {
        Ok(request.request_changes(facts, caller.member, &text, system.now())?)
    })
    .await
}
