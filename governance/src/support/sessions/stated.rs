//! The times of a session that was recorded after an outage.

use crate::Timestamp;
use serde::{Deserialize, Serialize};

/// The time in which changes ran without Countersign, as a person stated it afterwards. Nothing depends on it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[cfg_attr(feature = "openapi", schema(as = BreakGlassStatedPeriod))]
pub struct StatedPeriod {
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub from: Timestamp,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub until: Timestamp,
}
