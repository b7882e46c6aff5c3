//! The requests of one verified pipeline run with the same action, such as those of a matrix. They're parts of one
//! release, so none of them replaces or outdates another. The same holds for different legs of an own action in any
//! runs, such as two Terraform stacks.

use super::queue::on_target;
use super::search::likely;
use super::{LoadedRequest, read_many};
use crate::Error;
use crate::store::entities::requests::{Column as C, Entity};
use crate::store::{Reader, Tx};
use governance::ids::RequestId;
use governance::{Request, Timestamp};
use sea_orm::sea_query::{Expr, Query};
use sea_orm::{ColumnTrait, EntityTrait, ExprTrait, QueryFilter, QuerySelect};

/// A matrix at GitHub has at most this many jobs.
const MAX_PARTS: u64 = 256;

/// Matches if the row of `requests` and the one with this alias are parts of one release, or different legs.
/// It's never `NULL`.
pub(in crate::store) fn is_part_with(alias: &'static str) -> Expr {
    let (own, other) = (|column: C| Expr::col((Entity, column)), |column: C| Expr::col((alias, column)));
    let have_runs = own(C::Run).is_not_null().and(other(C::Run).is_not_null());
    let have_legs = own(C::Leg).is_not_null().and(other(C::Leg).is_not_null());
    let is_same_run = have_runs.and(own(C::Run).eq(other(C::Run)));
    let is_other_leg = have_legs.and(own(C::Leg).ne(other(C::Leg)));
    is_same_run.or(is_other_leg).and(own(C::Action).eq(other(C::Action)))
}

/// Stores the leg of a request that was just inserted. It must have a verified run.
pub(crate) async fn set_leg(tx: &Tx, id: RequestId, leg: &str) -> Result<(), Error> {
    Entity::update_many().col_expr(C::Leg, Expr::value(leg)).filter(C::Id.eq(id.0)).exec(&**tx).await?;
    Ok(())
}

/// Matches the rows of `requests` that aren't parts of one release with this request.
pub(in crate::store) fn is_apart_from(id: RequestId) -> Expr {
    let mut part = Query::select();
    part.expr(Expr::value(1)).from_as(Entity, "part").and_where(Expr::col(("part", C::Id)).eq(id.0));
    C::Run.is_null().or(Expr::exists(part.and_where(is_part_with("part")).take()).not())
}

/// Returns the other parts on the request's target, the newest first.
pub(crate) async fn other_parts(
    tx: &Tx,
    reader: Reader,
    loaded: &LoadedRequest,
    now: Timestamp,
) -> Result<Vec<Request>, Error> {
    if loaded.hints.absent.other_parts {
        return Ok(Vec::new());
    }
    let Some(run) = loaded.hints.origin()?.and_then(|origin| origin.run_url) else { return Ok(Vec::new()) };
    let request = &loaded.request;
    let is_other_part = on_target(request.target).add(C::Action.eq(request.action.key())).add(C::Id.ne(request.id.0));
    let query = Entity::find().select_only().column(C::Id).filter(C::Run.eq(run)).filter(likely(is_other_part));
    read_many(tx, reader, query.limit(MAX_PARTS).into_tuple().all(&**tx).await?, now).await
}
