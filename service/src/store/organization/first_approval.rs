//! Checks whether anyone has ever approved a request in an organization.

use crate::Error;
use crate::store::Tx;
use crate::store::entities::events::{self, Column as C};
use crate::store::requests::search::correlated_exists;
use governance::Timestamp;
use governance::event::EventKind;
use governance::ids::OrganizationId;
use sea_orm::sea_query::{Expr, ExprTrait, Order, Query, SelectStatement};
use sea_orm::{ColumnTrait, ConnectionTrait};

/// Returns whether reviewers have approved any request. Requests that were approved because no policy applied don't
/// count.
pub async fn exists(tx: &Tx, organization: OrganizationId) -> Result<bool, Error> {
    has_row(tx, &select(organization)).await
}

/// Like [`exists`], as of an earlier time.
pub(crate) async fn existed_at(tx: &Tx, organization: OrganizationId, at: Timestamp) -> Result<bool, Error> {
    has_row(tx, &select_until(organization, Some(at))).await
}

async fn has_row(tx: &Tx, query: &SelectStatement) -> Result<bool, Error> {
    Ok(tx.query_one_raw(tx.get_database_backend().build(query)).await?.is_some())
}

/// Builds the query for [`exists`]. It scans reviews from the oldest, and stops at the first whose request was
/// approved.
pub fn select(organization: OrganizationId) -> SelectStatement {
    select_until(organization, None)
}

fn select_until(organization: OrganizationId, until: Option<Timestamp>) -> SelectStatement {
    let mut approval = Query::select();
    approval
        .from_as(events::Entity, "approval")
        .and_where(Expr::col(("approval", C::RequestId)).equals((events::Entity, C::RequestId)))
        .and_where(Expr::col(("approval", C::Kind)).eq(EventKind::RequestApproved.key()))
        .and_where_option(until.map(|until| Expr::col(("approval", C::At)).lte(until)));
    let mut query = Query::select();
    query
        .column((events::Entity, C::Sequence))
        .from(events::Entity)
        .and_where(C::OrganizationId.eq(organization.0))
        .and_where(C::Kind.eq(EventKind::RequestReviewed.key()))
        .and_where(correlated_exists(approval))
        .order_by(C::Sequence, Order::Asc)
        .limit(1);
    query
}
