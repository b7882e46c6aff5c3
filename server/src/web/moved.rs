//! Redirects from the links of pages that are now part of another.

use axum::extract::RawQuery;
use axum::response::Redirect;

/// Handles `GET /settings/projects`.
pub(crate) async fn projects() -> Redirect {
    Redirect::permanent("/environments")
}

/// Handles `GET /settings/invitations`.
pub(crate) async fn invitations(RawQuery(query): RawQuery) -> Redirect {
    if query.as_deref() == Some("as=approver") {
        Redirect::permanent("/settings/members?invite=approver")
    } else {
        Redirect::permanent("/settings/members?invite=people")
    }
}
