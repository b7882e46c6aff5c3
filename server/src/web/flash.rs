//! Flash messages: a form post stores one in the session, and the next page removes and shows it.

use app::form::{RefusedForm, SessionFlash};
use tower_sessions::Session;
use tower_sessions::session::Error;

const SESSION_KEY: &str = "flash";

/// Stores `flash` for the next page. If the session store fails, the flash is lost, but the request still succeeds.
pub async fn put(session: &Session, flash: &SessionFlash) {
    if let Err(error) = session.insert(SESSION_KEY, flash).await {
        tracing::error!(%error, "failed to save the flash message");
    }
}

/// Adds forms that the user submitted while logged out to the flash, for the page that is about to be rendered.
pub async fn add_unsent(session: &Session, unsent: Vec<RefusedForm>) {
    let flash = take(session).await;
    put(session, &SessionFlash { unsent, ..flash }).await;
}

/// Removes and returns the stored flash, or an empty one.
pub async fn take(session: &Session) -> SessionFlash {
    match remove(session).await {
        Ok(flash) => flash.unwrap_or_default(),
        Err(error) => {
            tracing::error!(%error, "failed to read the flash message");
            SessionFlash::default()
        }
    }
}

async fn remove(session: &Session) -> Result<Option<SessionFlash>, Error> {
    // Check first, because `remove` always causes a database write, and most pages have no flash.
    if session.get_value(SESSION_KEY).await?.is_none() {
        return Ok(None);
    }
    let flash = session.remove(SESSION_KEY).await?;
    if session.is_empty().await {
        // No one is logged in, so the session existed only to hold the flash.
        session.flush().await?;
    }
    Ok(flash)
}
