//! Marks the open requests that a recorded outage outdates. [`super::superseding::find_newer_run`] reads the mark.

use super::{load_for_update, read_many, record};
use crate::Error;
use crate::store::entities::requests::{Column as C, Entity};
use crate::store::{MAX_ROWS_PER_STATEMENT, Reader, Tx};
use governance::break_glass::Grant;
use governance::ids::OrganizationId;
use governance::{Facts, Request, StateName, Timestamp};
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QuerySelect};
use uuid::Uuid;

/// `outage` is the request that records it, and `changed` has its actions and targets. The organization must be locked.
pub(crate) async fn outdate_covered(
    tx: &Tx,
    organization: OrganizationId,
    outage: &Request,
    changed: &Grant,
    facts: &Facts,
    now: Timestamp,
) -> Result<(), Error> {
    let reader = Reader::system(organization);
    let open: Vec<Uuid> = Entity::find()
        .select_only()
        .column(C::Id)
        .filter(C::OrganizationId.eq(organization.0))
        .filter(C::State.is_in([StateName::Pending, StateName::Approved].map(<&str>::from)))
        .into_tuple()
        .all(&**tx)
        .await?;
    for ids in open.chunks(MAX_ROWS_PER_STATEMENT) {
        let mut covered = read_many(tx, reader, ids.to_vec(), now).await?;
        covered.retain(|request| request.could_undo(changed, &facts.resources));
        let update = Entity::update_many().col_expr(C::OutageRecordId, Expr::value(outage.id.0));
        update.filter(C::Id.is_in(covered.iter().map(|request| request.id.0))).exec(&**tx).await?;
        for request in covered.iter().filter(|request| request.state.name() == StateName::Approved) {
            let loaded = load_for_update(tx, reader, request.id, now).await?;
            if let Some(outcome) = loaded.request.clone().note_outage(outage.number, now) {
                record(tx, &loaded, &outcome, facts).await?;
            }
        }
    }
    Ok(())
}
