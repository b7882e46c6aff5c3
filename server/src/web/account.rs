//! Handlers for the forms in the page layout that log out and switch to another organization.

use app::AppError;
use app::form::SessionFlash;
use app::session::Visit;
use axum::Form;
use axum::extract::State;
use axum::response::Redirect;
use governance::ids::OrganizationId;
use serde::Deserialize;
use tower_sessions::Session;

use super::{flash, single_sign_on};
use crate::state::AppState;

/// Handles `POST /logout` by ending the session, if there is one. After single sign-on, the login page then offers to
/// log out at the provider too.
pub async fn log_out(State(state): State<AppState>, visit: Visit, session: Session) -> Redirect {
    let farewell = single_sign_on::provider_logout_link(&state, &session).await;
    if let Err(error) = visit.sign_out().await {
        error.log("failed to end a session");
    }
    if farewell.is_some() {
        flash::put(&session, &SessionFlash { farewell, ..SessionFlash::default() }).await;
    }
    Redirect::to("/login")
}

#[derive(Deserialize)]
pub struct SwitchOrganizationForm {
    organization: OrganizationId,
}

/// Handles `POST /organization` by switching to another of the user's organizations. Redirects to the home page,
/// because the current page belongs to the previous organization.
pub async fn switch_organization(visit: Visit, session: Session, Form(form): Form<SwitchOrganizationForm>) -> Redirect {
    if let Err(error) = visit.switch_organization(form.organization).await {
        let refused = AppError::from(error);
        if refused.status == 401 {
            return Redirect::to("/login");
        }
        flash::put(&session, &SessionFlash { notice: Some(refused.message), ..SessionFlash::default() }).await;
    }
    Redirect::to("/")
}
