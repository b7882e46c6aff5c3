//! The events that count as some targets' although they don't name them: changes of their protection, their break-glass
//! sessions, and the deletion of an environment's project.

use super::place::schedule_names;
use super::target_history;
use crate::Error;
use crate::store::Tx;
use crate::store::organization::facts;
use governance::ids::OrganizationId;
use governance::reporting::target_history::TargetHistory;
use governance::{Place, PolicySet, Shared};
use std::collections::BTreeSet;
use std::ops::RangeInclusive;
use std::sync::Arc;

/// Lists them for one stretch of the log at a time, so that a page doesn't pay for the years before it.
#[derive(Clone, Debug, Default)]
pub struct FurtherEvents {
    history: Arc<TargetHistory>,
    policies: Shared<PolicySet>,
    targets: Vec<BTreeSet<Place>>,
    /// The names of the schedules that reach each group of `targets`.
    schedules: Vec<BTreeSet<String>>,
}

impl FurtherEvents {
    /// Takes [`super::EventCriteria::targets`]. They can have been deleted.
    pub(crate) async fn load(
        tx: &Tx,
        organization: OrganizationId,
        targets: &[BTreeSet<Place>],
    ) -> Result<Self, Error> {
        if targets.is_empty() {
            return Ok(Self::default());
        }
        let history = target_history(tx, organization).await?;
        let facts = facts::load(tx, organization).await?;

        let mut schedules = Vec::new();
        for places in targets {
            let inside = places.iter().flat_map(|place| history.environments_ever_in(*place).map(Place::Environment));
            let reached = Vec::from_iter(inside.chain(places.iter().copied()).map(|place| history.target(place)));
            schedules.push(schedule_names(tx, organization, &reached, &facts.resources).await?);
        }
        Ok(Self { history, policies: facts.policies, targets: targets.to_vec(), schedules })
    }

    /// Returns their sequence numbers in this range.
    pub(super) fn within(&self, range: RangeInclusive<i64>) -> BTreeSet<i64> {
        let Some(narrowest) = self.targets.first() else { return BTreeSet::new() };
        let span = range.start().max(&0).cast_unsigned()..=range.end().max(&0).cast_unsigned();
        if span.is_empty() {
            return BTreeSet::new();
        }

        let groups = self.targets.iter().zip(&self.schedules);
        let mut changes = groups.map(|(places, schedules)| {
            self.history.protection_changes(places, &self.policies, schedules, span.clone())
        });
        let mut events = changes.next().unwrap_or_default();
        let deletions = narrowest.iter().filter_map(|place| self.history.deletion(*place));
        events.extend(deletions.map(|deletion| deletion.event).filter(|event| span.contains(event)));
        for also in changes {
            events.retain(|event| also.contains(event));
        }

        events.extend(self.history.session_events(&self.targets, span.clone()).map(|(event, _)| event));
        events.into_iter().map(u64::cast_signed).collect()
    }
}
