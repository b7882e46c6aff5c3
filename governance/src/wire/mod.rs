//! The JSON types shared by the web app, the REST API and the CLI. Fields are camelCase, ids are UUIDs, and times are
//! RFC 3339 in UTC. Request bodies reject unknown fields.

pub mod accounts;
pub mod actions;
pub mod audit;
pub mod break_glass;
pub mod cluster_gates;
pub mod comparisons;
pub mod coverage;
pub mod credentials;
pub mod delegations;
pub mod directory;
pub mod editor;
pub mod events;
pub mod executors;
pub mod insights;
pub mod live;
pub mod notifications;
pub mod policies;
pub mod privacy;
pub mod project_lists;
pub mod replays;
pub mod requests;
pub mod schedules;
pub mod service_accounts;
pub mod simulations;
pub mod single_sign_on;
pub mod unconfirmed;

pub use crate::ids::Ref;

use serde::{Deserialize, Serialize};

/// A page of a list. Pass `next` as `after` to get the next page. `next` is absent on the last page.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Page<T> {
    pub items: Vec<T>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
}
