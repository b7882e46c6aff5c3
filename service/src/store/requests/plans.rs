//! Finds the records of a run's plans and the requests that an empty one cancels, and stores what approvers confirm.

use super::queue::on_target;
use super::search::likely;
use super::{LoadedRequest, contenders};
use crate::Error;
use crate::store::Tx;
use crate::store::entities::requests::{Column as C, Entity};
use governance::ids::{OrganizationId, RequestId};
use governance::timing::superseding::{Contender, VerifiedRun};
use governance::wire::requests::RequestRef;
use governance::{Action, Request, StateName, Target, Timestamp};
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, Condition, EntityTrait, ExprTrait, QueryFilter, QuerySelect};
use uuid::Uuid;

/// Returns the record that the run already has of this empty or refused plan.
pub(crate) async fn find_record(
    tx: &Tx,
    organization: OrganizationId,
    action: Action,
    target: Target,
    verified_run: &VerifiedRun,
) -> Result<Option<RequestRef>, Error> {
    let is_same_plan = names_target(target)
        .add(C::OrganizationId.eq(organization.0))
        .add(C::Action.eq(action.key()))
        .add(verified_run.leg.as_ref().map_or(C::Leg.is_null(), |leg| C::Leg.eq(leg)))
        .add(C::IsEmptyPlan.eq(verified_run.is_empty_plan))
        .add(C::IsRefusedPlan.eq(verified_run.is_refused_plan))
        .add_option(verified_run.plan.map(|digest| C::PlanDigest.eq(digest.to_string())));
    let of_run = Entity::find().select_only().columns([C::Id, C::Number]).filter(C::Run.eq(verified_run.run.clone()));
    let found: Option<(Uuid, i64)> = of_run.filter(likely(is_same_plan)).into_tuple().one(&**tx).await?;
    Ok(found.map(|(id, number)| RequestRef { id: RequestId(id), number: number.unsigned_abs() }))
}

/// Returns the open requests of verified jobs on the plan's target, the oldest first. Each has the rank of its run, even
/// if it otherwise ranks by its opening, because it opened before the plan, too.
pub(crate) async fn open_on_target(tx: &Tx, plan: &LoadedRequest, now: Timestamp) -> Result<Vec<Contender>, Error> {
    let request = &plan.request;
    let is_same_target = match request.supersede_key() {
        Some(key) => Condition::all().add(Expr::cust("aim || ''").eq(key)),
        None => names_target(request.target),
    };
    let query = contenders::select(plan.organization)
        .filter(C::State.is_in([StateName::Pending, StateName::Approved].map(StateName::word)))
        .filter(likely(is_same_target));
    let mut found = Vec::new();
    for (mut contender, origin) in contenders::fetch_with_origins(tx, query, now).await? {
        contender.verified_run.rank = origin.rank();
        found.push(contender);
    }
    found.sort_by_key(|contender| contender.number);
    Ok(found)
}

/// Stores which newer request the approvers of a plan have confirmed, if it was just approved. Returns its run.
pub(super) async fn record_confirmation(
    tx: &Tx,
    before: &LoadedRequest,
    after: &Request,
    now: Timestamp,
) -> Result<VerifiedRun, Error> {
    let stored = &before.request.verified_run;
    if after.state.name() != StateName::Approved {
        return Ok(stored.clone());
    }

    let verified_run = before.request.contender(now).verified_run;
    if verified_run.confirmed_newer != stored.confirmed_newer {
        let number = Expr::value(verified_run.confirmed_newer.map(u64::cast_signed));
        tx.write_later(Entity::update_many().col_expr(C::ConfirmedNewer, number).filter(C::Id.eq(after.id.0))).await?;
    }
    Ok(verified_run)
}

/// One environment can have a stack in each of several clusters.
fn names_target(target: Target) -> Condition {
    on_target(target).add(target.cluster.map_or(C::ClusterId.is_null(), |id| C::ClusterId.eq(id.0)))
}
