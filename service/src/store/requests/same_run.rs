//! The requests of one verified pipeline run with the same action, such as those of a matrix. They're parts of one
//! release, so none of them supersedes another.

use super::queue::on_target;
use super::search::likely;
use super::{LoadedRequest, read_many};
use crate::Error;
use crate::store::entities::requests::{Column as C, Entity};
use crate::store::{Reader, Tx};
use governance::ids::OrganizationId;
use governance::timing::superseding::VerifiedRun;
use governance::{Request, StateName, Timestamp};
use sea_orm::{ColumnTrait, EntityTrait, ExprTrait, QueryFilter, QuerySelect};

/// A matrix at GitHub has at most this many jobs.
const MAX_PARTS: u64 = 256;

/// Returns the number of the request with which the run has first deployed what it now asks for again. A further part
/// of the same release resubmits nothing, and has another leg, payload or reason.
pub(crate) async fn find_own_success(
    tx: &Tx,
    organization: OrganizationId,
    request: &Request,
    verified_run: &VerifiedRun,
) -> Result<Option<u64>, Error> {
    // Releases from before 0.7.0 have no stored leg or branch.
    let is_unknown = C::Leg.is_null().and(C::Branch.is_null());
    let is_same_leg = verified_run.leg.as_ref().map_or_else(|| C::Leg.is_null(), |leg| C::Leg.eq(leg).or(is_unknown));
    let mut is_same = on_target(request.target)
        .add(C::OrganizationId.eq(organization.0))
        .add(C::Action.eq(request.action.key()))
        .add(is_same_leg)
        .add(C::State.eq(StateName::Succeeded.into_str()));
    if request.resubmission_of.is_none() {
        is_same = is_same.add(C::Digest.eq(request.digest.to_string())).add(C::Reason.eq(&request.reason));
    }
    let query = Entity::find().select_only().column(C::Number).filter(C::Run.eq(verified_run.run.clone()));
    let numbers: Vec<i64> = query.filter(likely(is_same)).into_tuple().all(&**tx).await?;
    Ok(numbers.into_iter().min().map(i64::unsigned_abs))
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

/// Returns the run's other pending requests with the same action, on any target, the newest first.
pub(crate) async fn pending_anywhere(
    tx: &Tx,
    reader: Reader,
    request: &Request,
    now: Timestamp,
) -> Result<Vec<Request>, Error> {
    let Some(run) = &request.verified_run.run else { return Ok(Vec::new()) };
    let is_pending_part =
        C::Action.eq(request.action.key()).and(C::State.eq(StateName::Pending.into_str())).and(C::Id.ne(request.id.0));
    let query = Entity::find().select_only().column(C::Id).filter(C::Run.eq(run)).filter(likely(is_pending_part));
    read_many(tx, reader, query.limit(MAX_PARTS).into_tuple().all(&**tx).await?, now).await
}
