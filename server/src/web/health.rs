//! Whether the process lives, and whether it can do its work.

use std::time::Duration;

use axum::extract::State;
use axum::http::StatusCode;
use service::Error;
use service::store::Store;

use crate::state::AppState;

/// `GET /healthz`: it does, if this answers.
pub async fn alive() -> &'static str {
    "ok\n"
}

/// `GET /readyz`: 200 when the database answers, has room, and its schema is the one this program knows; 503
/// otherwise, and while the process is ending. It answers within a second.
pub async fn ready(State(state): State<AppState>) -> (StatusCode, &'static str) {
    if state.closing.is_cancelled() {
        return (StatusCode::SERVICE_UNAVAILABLE, "closing\n");
    }
    match tokio::time::timeout(PATIENCE, look(&state.system.store)).await {
        Ok(Ok(())) => (StatusCode::OK, "ready\n"),
        Ok(Err(why)) => (StatusCode::SERVICE_UNAVAILABLE, why),
        Err(_) => (StatusCode::SERVICE_UNAVAILABLE, AWAY),
    }
}

/// How long the database has to answer.
const PATIENCE: Duration = Duration::from_millis(900);

const AWAY: &str = "the database does not answer\n";

/// What keeps the database from doing its work, if anything.
async fn look(store: &Store) -> Result<(), &'static str> {
    let away = |error: service::Error| {
        error.log("failed the readiness check");
        AWAY
    };
    let tx = store.read().await.map_err(away)?;
    match migration::pending(&*tx).await {
        Ok(0) => {}
        Ok(_) => return Err("the database is not up to date\n"),
        Err(error) => {
            tracing::error!(%error, "the migrations could not be read");
            let is_outage = matches!(Error::from(error), Error::Unavailable(_));
            return Err(if is_outage { AWAY } else { "the database's migrations cannot be read\n" });
        }
    }
    drop(tx);
    if store.has_room().await.map_err(away)? { Ok(()) } else { Err("the disk of the database is full\n") }
}
