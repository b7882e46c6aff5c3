//! Stores which policies guard themselves.

use crate::Error;
use crate::store::Tx;
use crate::store::entities::policies::{Column, Entity};
use governance::ids::{OrganizationId, TemplateId};
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter};
use std::collections::BTreeSet;

/// Writes only the rows that differ, because each write renews the facts.
pub async fn save(tx: &Tx, organization: OrganizationId, guards: &BTreeSet<TemplateId>) -> Result<(), Error> {
    let is_guard = Column::Id.is_in(guards.iter().map(|id| id.0));
    Entity::update_many()
        .col_expr(Column::GuardsItself, is_guard.clone())
        .filter(Column::OrganizationId.eq(organization.0))
        .filter(sea_orm::ExprTrait::ne(Expr::col(Column::GuardsItself), is_guard))
        .exec(&**tx)
        .await?;
    Ok(())
}
