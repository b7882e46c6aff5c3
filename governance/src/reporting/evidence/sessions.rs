//! Marks the starts of break-glass that add to a session, or record one after an outage.

use super::Evidence;
use super::targets::TargetNames;
use crate::authoring::analysis::targets_in;
use crate::organization::resources::Resources;
use crate::support::sessions::{Grant, StatedPeriod};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct RecordedLater {
    #[serde(flatten)]
    pub period: StatedPeriod,
    pub targets: TargetNames,
}

impl Evidence {
    pub fn for_addition() -> Self {
        Self { adds_to_session: true, ..Self::default() }
    }

    pub fn for_recorded_session(period: StatedPeriod, grant: &Grant, resources: &Resources) -> Self {
        let places = grant
            .scope
            .iter()
            .flat_map(|place| targets_in(*place, resources).into_iter().chain([place.target(resources)]));
        let targets = TargetNames::new(&Vec::from_iter(places), resources);
        Self { recorded_later: Some(Box::new(RecordedLater { period, targets })), ..Self::default() }
    }
}
