//! Updates the open requests of a target when a release or an own action has succeeded there.
//! They can get a new base, and older ones
//! are overtaken ([`Request::overtaken_by`]). That changes no state, so they get no event.

use super::{LoadedRequest, comparisons, contenders};
use crate::Error;
use crate::store::entities::change_summaries;
use crate::store::entities::requests::{Column as C, Entity};
use crate::store::outgoing::notifications::{self, RequestKey};
use crate::store::{MAX_ROWS_PER_STATEMENT, Tx};
use governance::event::EventKind;
use governance::ids::RequestId;
use governance::{Request, StateName, Timestamp};
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, ExprTrait, JoinType, QueryFilter, QuerySelect, QueryTrait};
use uuid::Uuid;

/// `release` has just succeeded, and `before` is that request as it was loaded.
pub(in crate::store) async fn after_success(
    tx: &Tx,
    before: &LoadedRequest,
    release: &Request,
    now: Timestamp,
) -> Result<(), Error> {
    // The expressions keep the database from using an index of the target's whole past.
    let is_on_target = match (release.target.environment, release.overtaken_key()) {
        (Some(environment), _) => Expr::cust("COALESCE(environment_id, environment_id)").eq(environment.0),
        (None, Some(key)) => Expr::cust("aim || ''").eq(key),
        (None, None) => return Ok(()),
    };
    // Hundreds of overtaken requests can be pending. They get their new base later, from `comparisons::catch_up`.
    let is_current = C::OvertakenById.is_null().or(C::State.eq(StateName::Approved.into_str()));
    let query = contenders::select(before.organization)
        .column(C::OvertakenById)
        .column(change_summaries::Column::Outline)
        .join(JoinType::LeftJoin, comparisons::summary_of_request())
        .filter(C::State.is_in([StateName::Pending, StateName::Approved].map(<&str>::from)))
        .filter(is_on_target)
        .filter(is_current);
    let open = tx.query_all(&query.into_query()).await?;
    if before.hints.is_release {
        let outline = before.hints.outline()?;
        let mut affected = Vec::new();
        for other in &open {
            let both = comparisons::parse_outline(other.try_get_by("outline")?)?.zip(outline.as_ref());
            if both.is_none_or(|(other, outline)| other.is_affected_by(outline)) {
                affected.push(other.try_get_by("id")?);
            }
        }
        comparisons::make_due(tx, &affected, release.id, now).await?;
    }

    let shipped = release.contender(now);
    let mut overtaken = Vec::new();
    for row in &open {
        let other = contenders::from_row(row, now)?;
        let overtaken_by: Option<Uuid> = row.try_get_by("overtaken_by_id")?;
        if overtaken_by.is_none() && shipped.overtakes(&other) {
            overtaken.push(other.id.0);
        }
    }
    for ids in overtaken.chunks(MAX_ROWS_PER_STATEMENT) {
        Entity::update_many()
            .col_expr(C::OvertakenById, Expr::value(release.id.0))
            .col_expr(C::OvertakenByNumber, Expr::value(release.number.cast_signed()))
            .col_expr(C::NextReminderAt, Expr::value(None::<Timestamp>))
            .filter(C::Id.is_in(ids.iter().copied()))
            .exec(&**tx)
            .await?;
    }
    for id in overtaken {
        notifications::withdraw(tx, RequestKey { organization: before.organization, request: RequestId(id) }, now)
            .await?;
    }
    Ok(())
}

/// Returns the requests that events have changed: their own, and those that a success has overtaken. Each event is its
/// request's ID and its kind.
pub(in crate::store) async fn changed_by(
    tx: &Tx,
    events: Vec<(Option<Uuid>, String)>,
) -> Result<Vec<RequestId>, Error> {
    let (mut changed, mut succeeded) = (Vec::new(), Vec::new());
    for (request, kind) in events {
        changed.extend(request);
        if kind == EventKind::RequestSucceeded.key() {
            succeeded.extend(request);
        }
    }
    for ids in succeeded.chunks(MAX_ROWS_PER_STATEMENT) {
        let query = Entity::find().select_only().column(C::Id).filter(C::OvertakenById.is_in(ids.iter().copied()));
        changed.extend(query.into_tuple::<Uuid>().all(&**tx).await?);
    }
    Ok(changed.into_iter().map(RequestId).collect())
}
