//! SCIM 2.0 (RFC 7643 and 7644) at `/scim/v2`. Identity providers use it to manage an organization's members.
//!
//! Providers deviate from the standard and from each other, so parsing is lenient. It accepts names in any case,
//! booleans as strings, and attributes that Countersign doesn't store. The mapping from users and groups to members is
//! in `service::accounts::providers::scim`.
//!
//! # Details that the manual leaves out
//!
//! - `/Users` and `/Groups` take `GET` and `POST`. With an ID, they also take `PUT`, `PATCH` and `DELETE`.
//! - A list takes `filter` with all operators, `attributes`, `excludedAttributes`, `startIndex` and `count`. A `POST`
//!   to `.search` takes them, too.
//! - The stored attributes of a user are `userName`, `externalId`, `displayName`, `name` (`formatted`, `givenName` and
//!   `familyName`), `emails` and `active`. Those of a group are `displayName`, `externalId` and `members`.
//! - All other attributes, such as `password`, are ignored, and a filter on one finds nothing. Unknown IDs in `members`
//!   are ignored, too.
//! - A member's name is `displayName`, or else the parts of `name`.

mod discovery;
mod filter;
mod patch;
mod protocol;
mod query;
mod resources;
mod routes;
mod schema;

use axum::Router;
use axum::http::{Method, StatusCode};
use axum::routing::{any, post};
use governance::organization::scim::{Group, User};
pub use service::accounts::providers::scim::PATH;

use crate::state::AppState;
use protocol::ScimError;

/// Builds the router to mount at [`PATH`].
pub fn router() -> Router<AppState> {
    let unsupported = async || ScimError::new(StatusCode::NOT_IMPLEMENTED, t!(scim.unsupported_url));
    Router::new()
        .merge(routes::for_resource::<User>())
        .merge(routes::for_resource::<Group>())
        .route("/.search", post(routes::search_all))
        .merge(discovery::routes())
        .route("/Bulk", post(unsupported))
        .route("/Me", any(unsupported))
        .fallback(async || ScimError::new(StatusCode::NOT_FOUND, t!(scim.unknown_url)))
        .method_not_allowed_fallback(async |method: Method| {
            ScimError::new(StatusCode::METHOD_NOT_ALLOWED, t!(scim.method_unsupported, method))
        })
}
