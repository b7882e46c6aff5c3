//! Flash data, which the session carries from a form submission to the page after the redirect.

use std::sync::{Arc, Mutex, PoisonError};

use governance::ids::RequestId;
use governance::request::Verdict;
use governance::wire::policies::Gated;
use leptos::prelude::*;
use leptos::server_fn::ServerFn;
use serde::{Deserialize, Serialize};

use super::Filled;
use crate::Refused;

/// The result of a form submission, such as a notice or a refused form, stored in the session until the next page.
///
/// The server moves it from the session into the context before it renders a page.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Flash {
    /// A message such as "Project created." An optional second line gives the current status, and is shown only until
    /// someone else acts.
    pub notice: Option<String>,
    /// A link to the notice's subject, if the redirect leads to another page.
    #[serde(default)]
    pub about: Option<String>,
    /// A new secret, which the next page shows once.
    #[serde(default)]
    pub secret: Option<String>,
    /// The link with which a user who logged out can also log out of their identity provider.
    #[serde(default)]
    pub farewell: Option<Farewell>,
    /// The results of a bulk review.
    #[serde(default)]
    pub reviewed: Option<Reviewed>,
    pub refusal: Option<Refusal>,
    /// Forms that the user submitted after their session had expired.
    #[serde(default)]
    pub unsent: Vec<Refusal>,
}

/// A logout link for an identity provider at which the browser is still logged in.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Farewell {
    /// The provider's name.
    pub provider: String,
    /// The provider's logout URL.
    pub address: String,
}

/// The per-request results of a bulk review.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reviewed {
    pub verdict: Verdict,
    pub comment: String,
    /// The requests whose review was recorded.
    pub recorded: Vec<RequestId>,
    /// The requests whose review was refused, each with the reason.
    pub refused: Vec<(RequestId, String)>,
}

/// A refused form submission, with its values and errors.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Refusal {
    /// The URL that the form posted to.
    pub form: String,
    /// The submitted fields, without passwords.
    pub values: Vec<(String, String)>,
    /// The reason for the refusal.
    pub refused: Refused,
}

/// A slot through which a successful server function passes its flash data to the session.
///
/// The server puts an empty slot into the context of every POST, and reads it afterwards.
#[derive(Clone, Debug, Default)]
pub struct Done(Arc<Mutex<Option<Flash>>>);

impl Done {
    /// Takes the flash data and leaves the slot empty.
    pub fn take(&self) -> Option<Flash> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).take()
    }

    fn leave(flash: Flash) {
        if let Some(done) = use_context::<Self>().filter(|_| flash != Flash::default()) {
            *done.0.lock().unwrap_or_else(PoisonError::into_inner) = Some(flash);
        }
    }
}

/// Redirects to `path` after a successful submission, and shows `notice` once unless it's empty.
pub fn done(path: &str, notice: &str) {
    Done::leave(Flash { notice: (!notice.is_empty()).then(|| notice.to_owned()), ..Flash::default() });
    leptos_axum::redirect(path);
}

/// Redirects to `path` with a notice that links back to `subject_url`, the page that the user acted on.
pub fn done_and_on(path: &str, notice: &str, about: String) {
    Done::leave(Flash { notice: Some(notice.to_owned()), about: Some(about), ..Flash::default() });
    leptos_axum::redirect(path);
}

/// Redirects to `path` with a new secret, such as a token or a one-time link. The page reads it with [`secret`] and
/// shows it once. Until then, it's stored only in the user's session.
pub fn done_with_secret(path: &str, notice: &str, secret: String) {
    Done::leave(Flash { notice: Some(notice.to_owned()), secret: Some(secret), ..Flash::default() });
    leptos_axum::redirect(path);
}

/// Redirects to `path` with the results of a bulk review, which the page reads with [`bulk_review_results`].
pub fn done_with_results(path: &str, reviewed: Reviewed) {
    Done::leave(Flash { reviewed: Some(reviewed), ..Flash::default() });
    leptos_axum::redirect(path);
}

/// Redirects to `page` after an action that can require approval. The page shows `notice` if the action ran, or links
/// to the pending request (`?waits=…`).
pub fn gated(outcome: &Gated, page: &str, notice: &str) {
    match outcome {
        Gated::Done { .. } => done(page, notice),
        Gated::Pending { request, .. } => done(&format!("{page}?waits={request}"), ""),
    }
}

/// Returns the secret that the last submission created. Only this page can read it.
pub fn secret() -> Option<String> {
    use_context::<Flash>()?.secret
}

/// Returns the logout link of the identity provider, if the user just logged out here but is still logged in there.
pub fn farewell() -> Option<Farewell> {
    use_context::<Flash>()?.farewell
}

/// Returns the results of the bulk review that was just submitted.
pub fn reviewed() -> Option<Reviewed> {
    use_context::<Flash>()?.reviewed
}

/// Returns the notice from the last submission, if any.
pub fn notice() -> Option<String> {
    use_context::<Flash>()?.notice
}

/// Returns the link to the notice's subject, if that is on another page.
pub fn notice_about() -> Option<String> {
    use_context::<Flash>()?.about
}

/// Returns the state of the form for server function `F`, with the submitted values if it was just refused.
pub fn of<F: ServerFn>() -> Filled {
    use_context::<Flash>()
        .and_then(|flash| flash.refusal.into_iter().chain(flash.unsent).find(|refusal| refusal.form == F::PATH))
        .map(|refusal| Filled { values: refusal.values, refused: Some(refusal.refused) })
        .unwrap_or_default()
}

/// Like [`state_for`], for a form that is repeated in every row. Only the row whose hidden field `name` equals `value`
/// gets the submitted state.
pub fn of_row<F: ServerFn>(name: &str, value: &str) -> Filled {
    let form = of::<F>();
    if form.value(name, "") == value { form } else { Filled::default() }
}
