//! Finds the open requests that a break-glass session can let through.

use crate::Error;
use crate::store::entities::requests::{Column as C, Entity};
use crate::store::requests::contenders::COUNTS_AS;
use crate::store::requests::read_many;
use crate::store::requests::search::likely;
use crate::store::{Reader, Tx};
use governance::break_glass::Grant;
use governance::ids::{BreakGlassSessionId, OrganizationId, RequestId};
use governance::{Action, Place, Request, StateName, Timestamp};
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, Condition, EntityTrait, QueryFilter, QuerySelect, Select};
use uuid::Uuid;

/// Limits the requests that a session's page lists.
const MAX_WAITING: usize = 20;

fn select_open(organization: OrganizationId) -> Select<Entity> {
    Entity::find()
        .select_only()
        .column(C::Id)
        .filter(C::OrganizationId.eq(organization.0))
        .filter(C::State.is_in([StateName::Pending, StateName::Approved].map(<&str>::from)))
        .filter(likely(C::SessionId.is_null()))
}

/// Returns the open requests that opened for a session despite a freeze, and weren't let through.
pub async fn awaiting_requests(
    tx: &Tx,
    organization: OrganizationId,
    session: BreakGlassSessionId,
) -> Result<Vec<RequestId>, Error> {
    let ids: Vec<Uuid> =
        select_open(organization).filter(C::AwaitedSessionId.eq(session.0)).into_tuple().all(&**tx).await?;
    Ok(ids.into_iter().map(RequestId).collect())
}

/// Returns the newest requests that are pending or wait, with one of the grant's actions, in or near its scope.
/// Releases can't crowd out a rollback.
pub async fn waiting_near(tx: &Tx, reader: Reader, grant: &Grant, now: Timestamp) -> Result<Vec<Request>, Error> {
    let is_in = |place: &Place| match place {
        Place::Organization => C::OrganizationId.eq(reader.organization.0),
        Place::Project(id) => C::ProjectId.eq(id.0),
        Place::Environment(id) => C::EnvironmentId.eq(id.0),
        Place::Cluster(id) => C::PlaceClusterId.eq(id.0),
    };
    let is_near = Condition::all()
        .add(C::Action.is_in(grant.actions.iter().map(|action| action.key().to_owned())))
        .add(grant.scope.iter().map(is_in).fold(Condition::any(), Condition::add))
        .add(Condition::any().add(C::State.eq(StateName::Pending.into_str())).add(C::WaitState.is_not_null()))
        .add(C::Deadline.gt(now));
    let query = select_open(reader.organization).column(C::Number).expr_as(Expr::cust(COUNTS_AS), "counts_as");
    let query = query.filter(likely(is_near));
    let mut found: Vec<(Uuid, i64, String)> = query.into_tuple().all(&**tx).await?;
    // Sorting in SQL would let the database prefer the index of all requests.
    found.sort_unstable_by_key(|(_, number, action)| (action != Action::RollbackExecute.key(), -number));
    read_many(tx, reader, found.into_iter().take(MAX_WAITING).map(|(id, ..)| id).collect(), now).await
}
