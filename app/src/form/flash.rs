//! Flash data, which the session carries from a form submission to the page after the redirect.

use std::sync::{Arc, Mutex, PoisonError};

use governance::ids::RequestId;
use governance::request::Verdict;
use governance::wire::policies::ChangeOutcome;
use leptos::prelude::*;
use leptos::server_fn::ServerFn;
use serde::{Deserialize, Serialize};

use super::FormState;
use crate::AppError;

/// The result of a form submission, such as a notice or a refused form, stored in the session until the next page.
///
/// The server moves it from the session into the context before it renders a page.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionFlash {
    /// A message such as "Project created." An optional second line gives the subject's current status. That line is
    /// shown only until someone else acts, because it can then be out of date.
    pub notice: Option<String>,
    /// A link to the notice's subject, if the redirect leads to another page.
    #[serde(default)]
    pub about: Option<String>,
    /// A new secret, which the next page shows once.
    #[serde(default)]
    pub secret: Option<String>,
    /// The link with which a user who logged out can also log out of their identity provider.
    #[serde(default)]
    pub farewell: Option<ProviderLogout>,
    #[serde(default)]
    pub reviewed: Option<BulkReviewResults>,
    /// An unsent comment, which a link has carried along.
    #[serde(default)]
    pub draft: Option<String>,
    pub refusal: Option<RefusedForm>,
    /// Forms that the user submitted after their session had expired.
    #[serde(default)]
    pub unsent: Vec<RefusedForm>,
}

/// A logout link for an identity provider at which the browser is still logged in.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProviderLogout {
    pub provider: String,
    /// The provider's logout URL.
    pub address: String,
}

/// The per-request results of a bulk review.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BulkReviewResults {
    pub verdict: Verdict,
    pub comment: String,
    /// The requests whose review was recorded.
    pub recorded: Vec<RequestId>,
    /// The requests whose review was refused, each with the reason.
    pub refused: Vec<(RequestId, String)>,
}

/// A refused form submission, with its values and errors.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefusedForm {
    /// The URL that the form posted to.
    pub form: String,
    /// The submitted fields, without passwords.
    pub values: Vec<(String, String)>,
    /// The reason for the refusal.
    pub refused: AppError,
}

/// A slot through which a successful server function passes its flash data to the session.
///
/// The server puts an empty slot into the context of every POST, and reads it afterwards.
#[derive(Clone, Debug, Default)]
pub struct FlashSlot(Arc<Mutex<Option<SessionFlash>>>);

impl FlashSlot {
    /// Takes the flash data and leaves the slot empty.
    pub fn take(&self) -> Option<SessionFlash> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).take()
    }

    fn set(flash: SessionFlash) {
        if let Some(slot) = use_context::<Self>().filter(|_| flash != SessionFlash::default()) {
            *slot.0.lock().unwrap_or_else(PoisonError::into_inner) = Some(flash);
        }
    }
}

/// Redirects to `path` after a successful submission, and shows `notice` once unless it's empty.
pub fn redirect_with_notice(path: &str, notice: &str) {
    FlashSlot::set(SessionFlash { notice: (!notice.is_empty()).then(|| notice.to_owned()), ..SessionFlash::default() });
    leptos_axum::redirect(path);
}

/// Redirects to `path` with a notice that links back to `subject_url`, the page that the user acted on.
pub fn redirect_with_linked_notice(path: &str, notice: &str, subject_url: String) {
    FlashSlot::set(SessionFlash {
        notice: Some(notice.to_owned()),
        about: Some(subject_url),
        ..SessionFlash::default()
    });
    leptos_axum::redirect(path);
}

/// Redirects to `path` with a new secret, such as a token or a one-time link. The page reads it with [`secret`] and
/// shows it once. Until then, it's stored only in the user's session.
pub fn redirect_with_secret(path: &str, notice: &str, secret: String) {
    FlashSlot::set(SessionFlash { notice: Some(notice.to_owned()), secret: Some(secret), ..SessionFlash::default() });
    leptos_axum::redirect(path);
}

/// Redirects to `path` with the results of a bulk review, which the page reads with [`bulk_review_results`].
pub fn redirect_with_review_results(path: &str, reviewed: BulkReviewResults) {
    FlashSlot::set(SessionFlash { reviewed: Some(reviewed), ..SessionFlash::default() });
    leptos_axum::redirect(path);
}

/// Redirects to `path` with an unsent comment, which the page reads with [`draft`].
pub fn redirect_with_draft(path: &str, draft: String) {
    FlashSlot::set(SessionFlash { draft: Some(draft), ..SessionFlash::default() });
    leptos_axum::redirect(path);
}

/// Redirects to `page` after an action that can require approval. The page shows `notice` if the action ran, or links
/// to the pending request (`?waits=…`).
pub fn redirect_after_gate(outcome: &ChangeOutcome, page: &str, notice: &str) {
    let separator = if page.contains('?') { '&' } else { '?' };
    match outcome {
        ChangeOutcome::Done { .. } => redirect_with_notice(page, notice),
        ChangeOutcome::Pending { request, .. } => {
            redirect_with_notice(&format!("{page}{separator}waits={request}"), "")
        }
    }
}

/// Returns the secret that the last submission created. Only the first page after the redirect can read it.
pub fn secret() -> Option<String> {
    use_context::<SessionFlash>()?.secret
}

/// Returns the logout link of the identity provider, if the user just logged out here but is still logged in there.
pub fn provider_logout() -> Option<ProviderLogout> {
    use_context::<SessionFlash>()?.farewell
}

/// Returns the results of the bulk review that was just submitted.
pub fn bulk_review_results() -> Option<BulkReviewResults> {
    use_context::<SessionFlash>()?.reviewed
}

pub fn draft() -> Option<String> {
    use_context::<SessionFlash>()?.draft
}

pub fn notice() -> Option<String> {
    use_context::<SessionFlash>()?.notice
}

/// Returns the link to the notice's subject, if that is on another page.
pub fn notice_link() -> Option<String> {
    use_context::<SessionFlash>()?.about
}

/// Returns the state of the form for server function `F`, with the submitted values if it was just refused.
pub fn state_for<F: ServerFn>() -> FormState {
    state_at(F::PATH)
}

fn state_at(path: &str) -> FormState {
    use_context::<SessionFlash>()
        .and_then(|flash| flash.refusal.into_iter().chain(flash.unsent).find(|refusal| refusal.form == path))
        .map(|refusal| FormState { values: refusal.values, refused: Some(refusal.refused) })
        .unwrap_or_default()
}

/// Like [`state_for`], for a form that is repeated in every row. Only the row whose hidden field `name` equals `value`
/// gets the submitted state.
pub fn state_for_row<F: ServerFn>(name: &str, value: &str) -> FormState {
    let form = state_for::<F>();
    if form.value(name, "") == value { form } else { FormState::default() }
}
