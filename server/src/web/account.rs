//! The small forms of the frame that lead somewhere else: logging out, opening another organization.

use app::Refused;
use app::form::Flash;
use app::session::Visit;
use axum::Form;
use axum::extract::State;
use axum::response::Redirect;
use governance::ids::OrganizationId;
use serde::Deserialize;
use tower_sessions::Session;

use super::{flash, single_sign_on};
use crate::state::AppState;

/// `POST /logout`: ends the session. Without one there is nothing to end. Who logged in with a provider can then end their
/// session there, too.
pub async fn log_out(State(state): State<AppState>, visit: Visit, session: Session) -> Redirect {
    let farewell = single_sign_on::farewell(&state, &session).await;
    if let Err(error) = visit.sign_out().await {
        error.log("failed to end a session");
    }
    if farewell.is_some() {
        flash::put(&session, &Flash { farewell, ..Flash::default() }).await;
    }
    Redirect::to("/login")
}

/// The organization menu's form.
#[derive(Deserialize)]
pub struct Choice {
    organization: OrganizationId,
}

/// `POST /organization`: opens another organization of the reader. Leads to its start: the page that
/// the form stood on belongs to the one before.
pub async fn switch_organization(visit: Visit, session: Session, Form(choice): Form<Choice>) -> Redirect {
    if let Err(error) = visit.switch_organization(choice.organization).await {
        let refused = Refused::from(error);
        if refused.status == 401 {
            return Redirect::to("/login");
        }
        flash::put(&session, &Flash { notice: Some(refused.message), ..Flash::default() }).await;
    }
    Redirect::to("/")
}
