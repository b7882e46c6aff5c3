//! Protects forms against double submission.

use leptos::prelude::*;
use service::{Caller, Error, Idempotency, System};
use uuid::Uuid;

use crate::AppError;
use crate::kit::Script;

/// Renders the hidden `once` field with a new idempotency key. A double click or a resubmitted page sends the same key,
/// so the action isn't repeated (see `service::Idempotency::for_form`).
#[component]
pub fn IdempotencyKeyInput() -> impl IntoView {
    view! { <input type="hidden" name="once" value=Uuid::new_v4().to_string() /> }
}

/// Loads the script that stops a second click from submitting a form again.
#[component]
pub fn SubmitOnceScript() -> impl IntoView {
    view! { <Script name="send-once.js" text=include_str!("../../../public/send-once.js") /> }
}

/// Returns the ID of the item that an earlier submission with the same key created, or fails with `refused` if there
/// was none.
///
/// The flash data of the first submission, such as a new secret, is still in the session. To preserve it, finish with
/// [`redirect_with_notice`](super::redirect_with_notice) and an empty notice.
pub async fn previously_created_id(
    system: &System,
    caller: &Caller,
    key: Option<&Idempotency>,
    refused: Error,
) -> Result<Uuid, AppError> {
    let made = match key {
        Some(key) => key.created_id(system, caller).await?,
        None => None,
    };
    made.ok_or_else(|| refused.into())
}
