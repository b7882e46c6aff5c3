//! Counts audit log events into insights, one range of events at a time.

use super::{expired_metric_id, pair_metric_id};
use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::insight_requests::{ActiveModel as RequestRow, Entity as Requests};
use crate::store::entities::{events, insight_days as days, insight_progress as progress, organizations};
use crate::{Error, OrInternal};
use chrono::NaiveDate;
use governance::Timestamp;
use governance::event::EventKind;
use governance::ids::{MemberId, OrganizationId, ProjectId, RequestId};
use governance::reporting::insights::{
    Counts, FinishedWait, HISTORY_EVENT_KINDS, HistoryEvent, QUICK_SECONDS, WaitOutcome, approvals,
};
use sea_orm::sea_query::{Expr, OnConflict};
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect, Set};
use std::collections::BTreeMap;
use uuid::Uuid;

/// The maximum number of rows or ids in one statement.
const MAX_BATCH_SIZE: usize = 128;

/// An organization's events with a sequence number above `after`, up to and including `through`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EventRange {
    pub organization: OrganizationId,
    pub after: i64,
    pub through: i64,
}

/// Returns the next range to count for each organization that has uncounted events.
pub async fn next_ranges(tx: &Tx, max_events: i64) -> Result<Vec<EventRange>, Error> {
    let counted: Vec<progress::Model> = progress::Entity::find().all(&**tx).await?;
    let counted = BTreeMap::from_iter(counted.into_iter().map(|row| (row.organization_id, row.sequence)));
    let newest: Vec<(Uuid, i64)> = organizations::Entity::find()
        .select_only()
        .columns([organizations::Column::Id, organizations::Column::EventSequence])
        .into_tuple()
        .all(&**tx)
        .await?;
    let next_range = |(id, newest): (Uuid, i64)| {
        let after = counted.get(&id).copied().unwrap_or_default();
        let through = (after + max_events).min(newest);
        (after < through).then_some(EventRange { organization: OrganizationId(id), after, through })
    };
    Ok(newest.into_iter().filter_map(next_range).collect())
}

/// Returns the sequence number up to which an organization's events are fully counted.
pub async fn counted_through(tx: &Tx, organization: OrganizationId) -> Result<i64, Error> {
    let row = progress::Entity::find_by_id(organization.0).one(&**tx).await?;
    Ok(row.map_or(0, |row| row.sequence))
}

/// Returns the requests whose first wait for approval ended within the range, by a decision or otherwise.
pub async fn load_finished_waits(tx: &Tx, range: EventRange) -> Result<Vec<(RequestId, FinishedWait)>, Error> {
    use events::{Column as C, Entity};
    let kinds = |kinds: &[EventKind]| kinds.iter().map(|kind| kind.key()).collect::<Vec<_>>();
    let ids: Vec<Uuid> = Entity::find()
        .select_only()
        .column(C::RequestId)
        .distinct()
        .filter(C::OrganizationId.eq(range.organization.0))
        .filter(C::Sequence.gt(range.after))
        .filter(C::Sequence.lte(range.through))
        .filter(C::RequestId.is_not_null())
        .filter(C::Kind.is_in(kinds(&WaitOutcome::KINDS)))
        .into_tuple()
        .all(&**tx)
        .await?;
    type EventColumns = (Uuid, i64, Timestamp, Option<Uuid>, Option<Uuid>, String);
    let mut histories: BTreeMap<Uuid, Vec<HistoryEvent>> = BTreeMap::new();
    for ids in batches(&ids) {
        let rows: Vec<EventColumns> = Entity::find()
            .select_only()
            .columns([C::RequestId, C::Sequence, C::At, C::ActorId, C::ProjectId, C::Happening])
            .filter(C::RequestId.is_in(ids.iter().copied()))
            .filter(C::Sequence.lte(range.through))
            .filter(C::Kind.is_in(kinds(&HISTORY_EVENT_KINDS)))
            .order_by_asc(C::RequestId)
            .order_by_asc(C::Sequence)
            .into_tuple()
            .all(&**tx)
            .await?;
        for (request, sequence, at, by, project, detail) in rows {
            // A tampered event must not stop the counting. Verifying the audit log reports it.
            let Ok(detail) = json::deserialize(&detail) else { continue };
            let (by, project) = (by.map(MemberId), project.map(ProjectId));
            histories.entry(request).or_default().push(HistoryEvent { sequence, at, by, project, detail });
        }
    }
    let ended = |(id, history): (Uuid, Vec<HistoryEvent>)| {
        let ended = FinishedWait::from_events(&history).filter(|ended| ended.sequence > range.after)?;
        Some((RequestId(id), ended))
    };
    Ok(histories.into_iter().filter_map(ended).collect())
}

/// Adds the waits for approval that ended in a range to the daily counts. Returns `false` if another process counted
/// the range first.
pub async fn count_range(
    tx: &Tx,
    range: EventRange,
    by_day: &BTreeMap<NaiveDate, Vec<(RequestId, FinishedWait)>>,
) -> Result<bool, Error> {
    let organization = range.organization.0;
    let start = progress::ActiveModel { organization_id: Set(organization), sequence: Set(0), listed: Set(0) };
    let keep_existing = OnConflict::column(progress::Column::OrganizationId).do_nothing().to_owned();
    progress::Entity::insert(start).on_conflict(keep_existing).exec_without_returning(&**tx).await?;
    let row = progress::Entity::find_by_id(organization).lock_exclusive().one(&**tx).await?;
    if row.is_none_or(|row| row.sequence != range.after) {
        return Ok(false);
    }
    for (day, ended) in by_day {
        count_day(tx, range.organization, *day, ended).await?;
    }
    progress::Entity::update_many()
        .col_expr(progress::Column::Sequence, Expr::value(range.through))
        .filter(progress::Column::OrganizationId.eq(organization))
        .exec(&**tx)
        .await?;
    Ok(true)
}

async fn count_day(
    tx: &Tx,
    organization: OrganizationId,
    day: NaiveDate,
    ended: &[(RequestId, FinishedWait)],
) -> Result<(), Error> {
    let row = days::Entity::find_by_id((organization.0, day)).one(&**tx).await?;
    let mut counts: Counts = row.map(|row| json::deserialize(&row.counts)).transpose()?.unwrap_or_default();
    let mut rows = Vec::new();
    for (id, ended) in ended {
        counts.add(ended);
        rows.extend(metric_rows(organization, day, *id, ended)?);
    }
    counts.truncate_pairs();
    let row = days::ActiveModel {
        organization_id: Set(organization.0),
        day: Set(day),
        counts: Set(json::serialize(&counts)?),
    };
    let upsert = OnConflict::columns([days::Column::OrganizationId, days::Column::Day])
        .update_column(days::Column::Counts)
        .to_owned();
    days::Entity::insert(row).on_conflict(upsert).exec_without_returning(&**tx).await?;
    for rows in batches(&rows) {
        Requests::insert_many(rows.to_vec()).exec_without_returning(&**tx).await?;
    }
    Ok(())
}

/// Builds one row for each metric that a request counts towards, so that users can list a metric's requests.
fn metric_rows(
    organization: OrganizationId,
    day: NaiveDate,
    id: RequestId,
    ended: &FinishedWait,
) -> Result<Vec<RequestRow>, Error> {
    let mut metric_ids = Vec::new();
    if ended.end.is_decision() {
        metric_ids.push(organization.0);
        metric_ids.extend(ended.project.map(|id| id.0));
        metric_ids.extend(ended.policies.iter().map(|id| id.0));
    }
    if ended.end == WaitOutcome::Expired {
        metric_ids.push(expired_metric_id());
    }

    // These have a time of their own in place of the first review's.
    let mut reviews =
        Vec::from_iter(ended.teams.iter().map(|(team, wait)| (team.0, wait.has_answered.then_some(wait.seconds))));
    if ended.end == WaitOutcome::Approved {
        for (approver, seconds) in approvals(ended) {
            metric_ids.extend(ended.requester.map(|requester| pair_metric_id(requester, approver)));
            if seconds <= QUICK_SECONDS {
                reviews.push((approver.0, Some(seconds)));
            }
        }
    }

    reviews.extend(metric_ids.into_iter().map(|metric_id| (metric_id, ended.first_review)));
    reviews
        .into_iter()
        .map(|(metric_id, review)| request_row(organization, metric_id, day, id, review, ended.seconds))
        .collect()
}

fn request_row(
    organization: OrganizationId,
    metric_id: Uuid,
    day: NaiveDate,
    id: RequestId,
    review_seconds: Option<u64>,
    decision_seconds: u64,
) -> Result<RequestRow, Error> {
    Ok(RequestRow {
        organization_id: Set(organization.0),
        part_id: Set(metric_id),
        day: Set(day),
        request_id: Set(id.0),
        review_seconds: Set(review_seconds.map(i64::try_from).transpose().or_internal()?),
        decision_seconds: Set(i64::try_from(decision_seconds).or_internal()?),
    })
}

/// Splits items into batches whose lengths are powers of two. Each connection caches a prepared statement per length,
/// and a long statement takes 100 kB.
fn batches<T>(mut items: &[T]) -> Vec<&[T]> {
    let mut batches = Vec::new();
    while let Some(power) = items.len().min(MAX_BATCH_SIZE).checked_ilog2() {
        let (batch, rest) = items.split_at(2_usize.pow(power));
        batches.push(batch);
        items = rest;
    }
    batches
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn batches_cover_all_items_with_power_of_two_lengths() {
        let items: Vec<u32> = (0..301).collect();
        assert_eq!(batches(&items).iter().map(|batch| batch.len()).collect::<Vec<_>>(), [128, 128, 32, 8, 4, 1]);
        assert_eq!(batches(&items).concat(), items);
        assert!(batches(&items[..0]).is_empty());
    }
}
