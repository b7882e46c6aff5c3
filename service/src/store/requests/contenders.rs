//! Reads requests as [`Contender`]s, and repeats [`Contender::supersedes`] in SQL for the queries that filter by it.
//! `service/tests/requests/releases/order_property.rs` holds the two together.

use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::requests::{Column as C, Entity, Model};
use crate::{Error, OrInternal};
use governance::Timestamp;
use governance::ids::{OrganizationId, RequestId};
use governance::request::State;
use governance::timing::superseding::{Contender, RunRank, VerifiedRun};
use sea_orm::sea_query::{Expr, Query};
use sea_orm::{
    ColumnTrait, ConnectionTrait, EntityTrait, ExprTrait, FromQueryResult, QueryFilter, QueryResult, QuerySelect,
    QueryTrait, Select,
};
use uuid::Uuid;

/// The alias of the other request in the conditions below.
pub(super) const RIVAL: &str = "rival";

/// Parts of one release, or different legs. It's never `NULL`.
const IS_APART: &str = "(COALESCE(rival.run = requests.run AND rival.action = requests.action, FALSE) \
    OR COALESCE(rival.leg <> requests.leg AND rival.aim = requests.aim, FALSE))";

const IS_NEWER: &str = "CASE WHEN rival.branch = requests.branch AND rival.run_id <> requests.run_id \
    THEN rival.run_id > requests.run_id ELSE rival.number > requests.number END";

const IS_LATER_RESULT_OF_STACK: &str = "rival.action = requests.action \
    AND COALESCE(rival.leg = requests.leg, rival.leg IS NULL AND requests.leg IS NULL) \
    AND rival.branch = requests.branch AND rival.run_id > requests.run_id AND requests.action <> 'rollback.execute'";

const IS_GIVEN_UP: &str = "rival.state IN ('cancelled', 'rejected', 'expired')";

const SPARES_ROLLBACK: &str = "(requests.action = 'rollback.execute' OR requests.rolls_back_to IS NOT NULL) \
    AND rival.action <> 'rollback.execute' AND rival.rolls_back_to IS NULL \
    AND rival.state NOT IN ('executing', 'succeeded')";

const IS_LATE: &str = "rival.late_behind IS NOT NULL AND rival.state NOT IN ('executing', 'succeeded', 'failed')";

const AWAITS_BREAK_GLASS: &str = "rival.awaited_session_id IS NOT NULL AND rival.session_id IS NULL";

/// The key of [`VerifiedRun::counts_as`].
pub(in crate::store) const COUNTS_AS: &str =
    "CASE WHEN requests.rolls_back_to IS NULL THEN requests.action ELSE 'rollback.execute' END";

/// Matches if the row [`RIVAL`] supersedes the row of `requests`.
pub(super) fn rival_supersedes(now: Expr) -> Expr {
    let exceptions = [IS_APART, IS_GIVEN_UP, SPARES_ROLLBACK, IS_LATE, AWAITS_BREAK_GLASS].join(" OR ");
    // The range of numbers changes no result. It lets an index skip the target's past.
    let rule = format!(
        "rival.organization_id = requests.organization_id AND rival.aim = requests.aim \
         AND rival.number >= COALESCE(requests.late_behind, requests.number + 1) \
         AND CASE WHEN rival.is_empty_plan THEN {IS_LATER_RESULT_OF_STACK} ELSE {IS_NEWER} AND NOT ({exceptions}) END"
    );
    let deadline = || Expr::col((RIVAL, C::Deadline));
    Expr::cust(rule).and(deadline().is_null().or(deadline().gt(now)))
}

/// Matches the rows of `requests` for which the condition holds, with this request as [`RIVAL`].
pub(super) fn with_rival(id: RequestId, condition: Expr) -> Expr {
    let mut rival = Query::select();
    rival.expr(Expr::value(1)).from_as(Entity, RIVAL).and_where(Expr::col((RIVAL, C::Id)).eq(id.0));
    Expr::exists(rival.and_where(condition).take())
}

/// Matches the rows of `requests` that are neither parts of one release with this request, nor other legs.
pub(super) fn is_not_apart_from(id: RequestId) -> Expr {
    C::Run.is_null().and(C::Leg.is_null()).or(with_rival(id, Expr::cust(IS_APART)).not())
}

/// Starts a query of an organization's requests, whose rows [`from_row`] reads.
pub fn select(organization: OrganizationId) -> Select<Entity> {
    Entity::find()
        .select_only()
        .columns([C::Id, C::Number, C::Action, C::SupersedeKey, C::StateDetail, C::AwaitedSessionId, C::SessionId])
        .columns([C::Run, C::Leg, C::Branch, C::RunId, C::LateBehind, C::RollsBackTo])
        .columns([C::IsEmptyPlan, C::PlanDigest, C::IsRefusedPlan, C::ConfirmedNewer])
        .filter(C::OrganizationId.eq(organization.0))
}

/// Runs a query from [`select`].
pub async fn fetch(tx: &Tx, query: Select<Entity>, now: Timestamp) -> Result<Vec<Contender>, Error> {
    tx.query_all(&query.into_query()).await?.iter().map(|row| from_row(row, now)).collect()
}

pub(super) fn from_row(row: &QueryResult, now: Timestamp) -> Result<Contender, Error> {
    let id = RequestId(row.try_get_by("id")?);
    let number = row.try_get_by::<i64, _>("number")?.unsigned_abs();
    let action = row.try_get_by::<String, _>("action")?.parse().or_internal()?;
    let state: State = json::deserialize(&row.try_get_by::<String, _>("state_detail")?)?;
    let awaited_session: Option<Uuid> = row.try_get_by("awaited_session_id")?;
    let session: Option<Uuid> = row.try_get_by("session_id")?;
    let mut contender = Contender::new(id, number, action, row.try_get_by("aim")?, state.name_at(now));
    contender.awaits_break_glass = awaited_session.is_some() && session.is_none();
    contender.verified_run = RunColumns::from_query_result(row, "")?.parse()?;
    Ok(contender)
}

/// The columns that hold a request's verified run.
#[derive(FromQueryResult)]
struct RunColumns {
    run: Option<String>,
    leg: Option<String>,
    branch: Option<String>,
    run_id: Option<i64>,
    late_behind: Option<i64>,
    rolls_back_to: Option<i64>,
    is_empty_plan: bool,
    plan_digest: Option<String>,
    is_refused_plan: bool,
    confirmed_newer: Option<i64>,
}

impl RunColumns {
    fn parse(self) -> Result<VerifiedRun, Error> {
        Ok(VerifiedRun {
            run: self.run,
            leg: self.leg,
            rank: self.branch.zip(self.run_id).map(|(branch, run_id)| RunRank { branch, run_id }),
            late_behind: self.late_behind.map(i64::unsigned_abs),
            rolls_back_to: self.rolls_back_to.map(i64::unsigned_abs),
            is_empty_plan: self.is_empty_plan,
            plan: self.plan_digest.map(|digest| digest.parse()).transpose().or_internal()?,
            is_refused_plan: self.is_refused_plan,
            confirmed_newer: self.confirmed_newer.map(i64::unsigned_abs),
        })
    }
}

pub(super) fn parse_verified_run(row: &Model) -> Result<VerifiedRun, Error> {
    let columns = RunColumns {
        run: row.run.clone(),
        leg: row.leg.clone(),
        branch: row.branch.clone(),
        run_id: row.run_id,
        late_behind: row.late_behind,
        rolls_back_to: row.rolls_back_to,
        is_empty_plan: row.is_empty_plan,
        plan_digest: row.plan_digest.clone(),
        is_refused_plan: row.is_refused_plan,
        confirmed_newer: row.confirmed_newer,
    };
    columns.parse()
}
