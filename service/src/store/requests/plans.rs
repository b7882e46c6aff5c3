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

/// Returns the record that the run already has of this empty or refused plan. The run must be known.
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
        .add(names_plan(verified_run))
        .add(C::IsEmptyPlan.eq(verified_run.is_empty_plan))
        .add(C::IsRefusedPlan.eq(verified_run.is_refused_plan));
    let of_run = Entity::find().select_only().columns([C::Id, C::Number]).filter(C::Run.eq(verified_run.run.clone()));
    let found: Option<(Uuid, i64)> = of_run.filter(likely(is_same_plan)).into_tuple().one(&**tx).await?;
    Ok(found.map(|(id, number)| RequestRef { id: RequestId(id), number: number.unsigned_abs() }))
}

/// Returns the open requests on the plan's target, the oldest first.
pub(crate) async fn open_on_target(
    tx: &Tx,
    organization: OrganizationId,
    plan: &Request,
    now: Timestamp,
) -> Result<Vec<Contender>, Error> {
    let is_same_target = match plan.supersede_key() {
        Some(key) => Condition::all().add(Expr::cust("aim || ''").eq(key)),
        None => names_target(plan.target),
    };
    let query = contenders::select(organization)
        .filter(C::State.is_in([StateName::Pending, StateName::Approved].map(<&str>::from)))
        .filter(likely(is_same_target.add(C::Action.eq(plan.action.key()))));
    let mut found = contenders::fetch(tx, query, now).await?;
    found.sort_by_key(|contender| contender.number);
    Ok(found)
}

/// Whether a request after the one with this number has the same plan and leg as `plan`.
pub(crate) async fn has_repeated(
    tx: &Tx,
    organization: OrganizationId,
    plan: &Contender,
    number: u64,
    now: Timestamp,
) -> Result<bool, Error> {
    let is_same = names_plan(&plan.verified_run);
    let later = contenders::select(organization)
        .filter(C::SupersedeKey.eq(plan.key.clone()))
        .filter(C::Number.gt(number.cast_signed()));
    Ok(!contenders::fetch(tx, later.filter(likely(is_same)).limit(1), now).await?.is_empty())
}

fn names_plan(verified_run: &VerifiedRun) -> Condition {
    Condition::all()
        .add(verified_run.leg.as_ref().map_or(C::Leg.is_null(), |leg| C::Leg.eq(leg)))
        .add_option(verified_run.plan.map(|digest| C::PlanDigest.eq(digest.to_string())))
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
