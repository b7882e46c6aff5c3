//! Collects who made an HTTP request and how it ended, for the server's security log.

use std::sync::{Arc, Mutex, PoisonError};

use governance::ids::LoginId;
use service::{Caller, Error};

/// What is known about the current request. It holds no secrets.
#[derive(Clone, Debug, Default)]
pub struct Trail {
    pub caller: Option<Caller>,
    /// The email address that was entered to log in, if it is one.
    pub email: Option<String>,
    pub login: Option<LoginId>,
    /// Whether the request completed a login.
    pub has_logged_in: bool,
    /// Whether a second factor or a password failed to confirm the user.
    pub has_failed_proof: bool,
    /// The status and reason of the last error.
    pub error: Option<(u16, &'static str)>,
}

tokio::task_local! {
    static CURRENT: Arc<Mutex<Trail>>;
}

/// Runs a request's handler, and returns its result with the trail that it left.
pub async fn collect<T>(handler: impl Future<Output = T>) -> (T, Trail) {
    let trail = Arc::<Mutex<Trail>>::default();
    let result = CURRENT.scope(trail.clone(), handler).await;
    let trail = std::mem::take(&mut *trail.lock().unwrap_or_else(PoisonError::into_inner));
    (result, trail)
}

/// Adds to the current request's trail. Does nothing in another task.
pub fn note(change: impl FnOnce(&mut Trail)) {
    let _ = CURRENT.try_with(|trail| change(&mut trail.lock().unwrap_or_else(PoisonError::into_inner)));
}

/// Notes the address of a login attempt. Other text is left out, because people type passwords into that field.
pub fn note_email(text: &str) {
    let email = text.trim().to_lowercase();
    let has_domain = email.rsplit_once('@').is_some_and(|(_, domain)| domain.contains('.'));
    note(|trail| trail.email = (has_domain && email.len() <= 254).then_some(email));
}

/// Notes an error by a fixed name, because its message can quote what was sent.
pub fn note_error(error: &Error) {
    let reason = match error {
        Error::Refused(refusal) => refusal.code(),
        Error::Unauthenticated => "unauthenticated",
        Error::BadCredentials => "bad-credentials",
        Error::SecondFactorMissing => "second-factor-missing",
        Error::IdToken(_) => "id-token",
        Error::Forbidden(_) | Error::OwnersOnly | Error::NotYourToken => "missing-permission",
        Error::TokenForbidden(_) => "token-forbidden",
        Error::TooMany(_) | Error::RateLimited(_) => "too-many",
        Error::NotFound(_) => "not-found",
        Error::Invalid(_) | Error::Conflict(_) | Error::Outdated => "invalid",
        Error::Busy | Error::Unconfirmed(_) | Error::Unavailable(_) | Error::Internal(_) => return,
    };
    note(|trail| trail.error = Some((crate::status::status(error), reason)));
}

pub(super) fn note_failed_proof(_: &Error) {
    note(|trail| trail.has_failed_proof = true);
}
