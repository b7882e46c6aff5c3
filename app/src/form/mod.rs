//! Forms that work with and without JavaScript, and never lose the user's input.
//!
//! A form posts to a server function at a fixed URL. On success, the server redirects and shows a notice. On refusal,
//! it stores the submitted values (except for fields named like a password) in the session and redirects back to the
//! form, which shows them once. The values never appear in the URL. If the session expired while the user was typing,
//! the form is restored in the same way after they log in again.
//!
//! A script prevents double submission. Scripts can be off, so a form that creates something also has an
//! [`IdempotencyKeyInput`]. A form that edits something has a [`RevisionInput`].
//!
//! ```ignore
//! // in the server function `create_project`
//! let project = service::projects::create(/* … */, &name).await?;
//! form::redirect_with_notice(&format!("/settings/projects/{}", project.id), "Project created.");
//!
//! // in the page
//! let form = form::state_for::<CreateProject>();
//! view! {
//!     <form method="post" action={form::action::<CreateProject>()}>
//!         <input name="name" value=form.value("name", "")/>
//!         {form.error("name")}
//!     </form>
//! }
//! ```

use governance::organization::people::parse_people_list;
use leptos::server_fn::ServerFn;

#[cfg(feature = "ssr")]
mod flash;
pub(crate) mod form_state;
mod handle;
#[cfg(feature = "ssr")]
mod idempotency;
#[cfg(feature = "ssr")]
mod revision;
#[cfg(feature = "ssr")]
mod unsent;

#[cfg(feature = "ssr")]
pub use flash::{
    BulkReviewResults, FlashSlot, ProviderLogout, RefusedForm, SessionFlash, bulk_review_results, draft, notice,
    notice_link, provider_logout, redirect_after_gate, redirect_with_draft, redirect_with_linked_notice,
    redirect_with_notice, redirect_with_review_results, redirect_with_secret, secret, state_for, state_for_row,
};
pub use form_state::FormState;
pub use handle::FormHandle;
#[cfg(feature = "ssr")]
pub use idempotency::{IdempotencyKeyInput, SubmitOnceScript, previously_created_id};
#[cfg(feature = "ssr")]
pub use revision::{REVISION_FIELD, RevisionInput};
#[cfg(feature = "ssr")]
pub use unsent::UnsentForm;

/// Parses a numeric field, and returns `None` if it's empty. Unparsable text maps to `invalid_value`, so validation
/// reports the field.
pub fn parse_number<T: std::str::FromStr>(text: &str, invalid_value: T) -> Option<T> {
    let text = text.trim();
    (!text.is_empty()).then(|| text.parse().unwrap_or(invalid_value))
}

/// Appends the people in `typed`, which can be pasted from an email client.
pub fn append_people(mut list: Vec<String>, typed: &str) -> Vec<String> {
    list.extend(parse_people_list(typed));
    list
}

/// Returns the URL that a form for server function `F` posts to.
pub fn action<F: ServerFn>() -> &'static str {
    F::PATH
}
