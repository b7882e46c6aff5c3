//! Finds the approved requests that can begin or stop to wait. Time makes one due at its `wake_at`, and so does an
//! event that can change its earliest start.

use super::from_rows;
use crate::Error;
use crate::store::entities::requests::{self as rows, Column as C};
use crate::store::{Reader, Tx};
use governance::event::{Event, EventKind};
use governance::ids::{EnvironmentId, OrganizationId, ProjectId, RequestId};
use governance::{Request, StateName, Timestamp};
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, Condition, EntityTrait, QueryFilter, QueryOrder, QuerySelect};
use std::collections::BTreeSet;
use uuid::Uuid;

/// The most requests in a calendar.
const MAX_PLANNED_REQUESTS: u64 = 500;

/// Returns the due requests of all organizations with the time since which each is due, the longest due first, and
/// then in the order of their opening.
pub async fn due(tx: &Tx, now: Timestamp, limit: u64) -> Result<Vec<(OrganizationId, RequestId, Timestamp)>, Error> {
    let query = rows::Entity::find().select_only().columns([C::OrganizationId, C::Id, C::WakeAt]);
    let query = query.filter(C::WakeAt.lte(now)).order_by_asc(C::WakeAt).order_by_asc(C::Number).limit(limit);
    let found: Vec<(Uuid, Uuid, Timestamp)> = query.into_tuple().all(&**tx).await?;
    Ok(found.into_iter().map(|(organization, id, at)| (OrganizationId(organization), RequestId(id), at)).collect())
}

pub async fn set_wake_time(tx: &Tx, id: RequestId, at: Option<Timestamp>) -> Result<(), Error> {
    update(tx, Condition::all().add(C::Id.eq(id.0)), at).await
}

/// Makes the requests due whose earliest start these events can change.
pub(in crate::store) async fn wake_affected(
    tx: &Tx,
    organization: OrganizationId,
    events: &[Event],
    now: Timestamp,
) -> Result<(), Error> {
    use EventKind as K;
    let in_organization = || Condition::all().add(C::OrganizationId.eq(organization.0));
    let mut projects = BTreeSet::new();
    for event in events {
        match event.detail.kind() {
            K::EnvironmentFrozen
            | K::EnvironmentUnfrozen
            | K::EnvironmentChanged
            | K::BindingCreated
            | K::BindingChanged
            | K::BindingRemoved
            | K::PolicyChanged
            | K::PolicyArchived
            | K::ScheduleCreated
            | K::ScheduleChanged
            | K::ScheduleArchived => {
                return update(tx, in_organization().add(C::State.eq(StateName::Approved.into_str())), Some(now)).await;
            }
            // A run can promote an artifact, end a soak, or make an older approval outdated. Any end frees a queue.
            K::RequestClaimed | K::RequestSucceeded | K::RequestFailed | K::RequestCancelled | K::RequestExpired => {
                projects.insert(event.target.and_then(|target| target.project));
            }
            _ => {}
        }
    }
    for project in projects {
        wake_in_project(tx, organization, project, now).await?;
    }
    Ok(())
}

/// Makes the requests due that wait in a project, or in none.
pub(crate) async fn wake_in_project(
    tx: &Tx,
    organization: OrganizationId,
    project: Option<ProjectId>,
    now: Timestamp,
) -> Result<(), Error> {
    let waiting = Condition::all()
        .add(C::OrganizationId.eq(organization.0))
        .add(project.map_or(C::ProjectId.is_null(), |project| C::ProjectId.eq(project.0)))
        .add(C::WaitState.is_not_null());
    update(tx, waiting, Some(now)).await
}

async fn update(tx: &Tx, requests: Condition, at: Option<Timestamp>) -> Result<(), Error> {
    Ok(tx.write_later(rows::Entity::update_many().col_expr(C::WakeAt, Expr::value(at)).filter(requests)).await?)
}

/// Returns an environment's open requests that wait or have options, the newest first.
pub async fn planned_in(
    tx: &Tx,
    reader: Reader,
    environment: EnvironmentId,
    now: Timestamp,
) -> Result<Vec<Request>, Error> {
    let query = rows::Entity::find()
        .filter(C::OrganizationId.eq(reader.organization.0))
        .filter(C::State.is_in([StateName::Pending, StateName::Approved].map(<&str>::from)))
        .filter(C::Deadline.gt(now))
        .filter(C::EnvironmentId.eq(environment.0))
        .filter(Condition::any().add(C::WaitState.is_not_null()).add(C::Options.is_not_null()))
        .order_by_desc(C::Number)
        .limit(MAX_PLANNED_REQUESTS);
    from_rows(tx, reader, query.all(&**tx).await?, now).await
}
