//! Tracks which requests might have reached or lost their quorum since this process last checked.
//!
//! A quorum depends on the facts and the request, and every change to a request records an event. So while the facts
//! are unchanged, only requests with new events need a check.

use super::lock;
use crate::Error;
use crate::store::entities::{events, organizations, requests};
use crate::store::requests::search::likely;
use crate::store::requests::{from_rows, select_with_reviews};
use crate::store::{Reader, Tx};
use governance::ids::OrganizationId;
use governance::{Request, StateName, Timestamp};
use sea_orm::{ColumnTrait, Condition, EntityTrait, QueryFilter, QuerySelect};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use uuid::Uuid;

const QUORUM_DEPENDENT_STATES: [StateName; 2] = [StateName::Pending, StateName::Approved];

/// An organization's facts version and newest event sequence, which together identify its state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OrgWatermark {
    pub organization: OrganizationId,
    facts_version: Uuid,
    event_sequence: i64,
}

/// For each organization, the last watermark at which every request's state agreed with its quorum. Cheap to clone.
#[derive(Clone, Debug, Default)]
pub(crate) struct QuorumCheckCache(Arc<Mutex<BTreeMap<OrganizationId, OrgWatermark>>>);

impl QuorumCheckCache {
    /// Records that all requests agreed with their quorums at `mark`.
    pub(crate) fn mark_checked(&self, mark: OrgWatermark) {
        lock(&self.0).insert(mark.organization, mark);
    }

    /// Returns the ids of the requests whose quorum might have changed between the last check and `current`.
    pub(crate) async fn requests_to_check(&self, tx: &Tx, current: OrgWatermark) -> Result<Vec<Uuid>, Error> {
        let before = lock(&self.0).get(&current.organization).copied();
        match before {
            Some(before) if before == current => Ok(Vec::new()),
            Some(before)
                if before.facts_version == current.facts_version && before.event_sequence < current.event_sequence =>
            {
                let changed = events::Entity::find()
                    .select_only()
                    .column(events::Column::RequestId)
                    .filter(events::Column::OrganizationId.eq(current.organization.0))
                    .filter(events::Column::Sequence.gt(before.event_sequence));
                let mut ids: Vec<Uuid> =
                    changed.into_tuple::<Option<Uuid>>().all(&**tx).await?.into_iter().flatten().collect();
                ids.sort_unstable();
                ids.dedup();
                Ok(ids)
            }
            _ => {
                let mut ids = Vec::new();
                for state in QUORUM_DEPENDENT_STATES {
                    let all =
                        select_with_reviews(state).filter(requests::Column::OrganizationId.eq(current.organization.0));
                    ids.extend(all.select_only().column(requests::Column::Id).into_tuple::<Uuid>().all(&**tx).await?);
                }
                Ok(ids)
            }
        }
    }
}

/// Returns the current watermark of every organization.
pub(crate) async fn current_watermarks(tx: &Tx) -> Result<Vec<OrgWatermark>, Error> {
    use organizations::Column as C;
    let all = organizations::Entity::find().select_only().columns([C::Id, C::FactsVersion, C::EventSequence]);
    let mark = |(id, facts_version, event_sequence)| OrgWatermark {
        organization: OrganizationId(id),
        facts_version,
        event_sequence,
    };
    Ok(all.into_tuple().all(&**tx).await?.into_iter().map(mark).collect())
}

/// Loads the requests among `ids` that are pending or approved and have at least one review.
pub(crate) async fn load_reviewed(
    tx: &Tx,
    organization: OrganizationId,
    ids: &[Uuid],
    now: Timestamp,
) -> Result<Vec<Request>, Error> {
    let is_open = Condition::all().add(requests::Column::State.is_in(QUORUM_DEPENDENT_STATES.map(<&str>::from)));
    let rows = requests::Entity::find().filter(requests::Column::Id.is_in(ids.to_vec())).filter(likely(is_open));
    let mut found = from_rows(tx, Reader::system(organization), rows.all(&**tx).await?, now).await?;
    found.retain(|request| !request.reviews.is_empty());
    Ok(found)
}
