//! The evidence of a start of break-glass, which can also add to a session, or record one after an outage.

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
    pub fn for_session_start(grant: &Grant) -> Self {
        Self { session_scope: grant.scope.clone(), ..Self::default() }
    }

    pub fn for_addition(grant: &Grant) -> Self {
        Self { adds_to_session: true, ..Self::for_session_start(grant) }
    }

    pub fn for_recorded_session(period: StatedPeriod, grant: &Grant, resources: &Resources) -> Self {
        let places = grant
            .scope
            .iter()
            .flat_map(|place| targets_in(*place, resources).into_iter().chain([place.target(resources)]));
        let targets = TargetNames::new(&Vec::from_iter(places), resources);
        Self { recorded_later: Some(Box::new(RecordedLater { period, targets })), ..Self::for_session_start(grant) }
    }
}
