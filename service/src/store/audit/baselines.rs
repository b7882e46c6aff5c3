//! Finds what an earlier release wrote without evidence.

use crate::Error;
use crate::store::Tx;
use crate::store::entities::events::Column as E;
use crate::store::entities::organizations::{Column as O, Entity as Organizations};
use crate::store::requests::search::containing;
use governance::Timestamp;
use governance::ids::OrganizationId;
use governance::reporting::evidence;
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, EntityTrait, ExprTrait, QueryFilter};

/// Returns the organizations without a baseline.
pub(crate) async fn list_missing(tx: &Tx) -> Result<Vec<OrganizationId>, Error> {
    let rows = Organizations::find().filter(O::BaselineAt.is_null()).all(&**tx).await?;
    Ok(rows.into_iter().map(|row| OrganizationId(row.id)).collect())
}

pub(crate) async fn mark_recorded(tx: &Tx, id: OrganizationId, now: Timestamp) -> Result<(), Error> {
    Organizations::update_many().col_expr(O::BaselineAt, Expr::value(now)).filter(O::Id.eq(id.0)).exec(&**tx).await?;
    Ok(())
}

pub(in crate::store) fn lacks_evidence() -> Expr {
    containing(E::Happening.into_expr(), &format!("\"{}\":", evidence::FIELD)).not()
}
