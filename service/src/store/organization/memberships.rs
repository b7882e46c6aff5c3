//! Finds the organizations that a login belongs to.

use crate::Error;
use crate::store::Tx;
use crate::store::entities::{members, organizations};
use governance::ids::{LoginId, MemberId, OrganizationId};
use governance::support::names::sort_key;
use governance::wire::accounts::{Membership, OrganizationRef};
use sea_orm::sea_query::{Expr, ExprTrait, JoinType, Query, SelectStatement};
use sea_orm::{ColumnTrait, ConnectionTrait, QueryResult};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use uuid::Uuid;

/// A login's active memberships.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Memberships {
    /// Sorted by organization name.
    pub all: Vec<Membership>,
    /// The organizations among them that require a second factor.
    pub requiring_factor: BTreeSet<OrganizationId>,
}

pub async fn load(tx: &Tx, login: LoginId) -> Result<Memberships, Error> {
    let mut query = Query::select();
    query.from(members::Entity).and_where(is_of_login(Expr::value(login.0)));
    from_rows(&tx.query_all(&*add_columns(&mut query)).await?)
}

/// Extends a query, so that it has a row for each membership of the login in `login`, and at least one.
pub(in crate::store) fn join(query: &mut SelectStatement, login: Expr) {
    add_columns(query.join(JoinType::LeftJoin, members::Entity, is_of_login(login)));
}

fn is_of_login(login: Expr) -> Expr {
    members::Column::LoginId.into_expr().eq(login).and(members::Column::Active.eq(true))
}

fn add_columns(query: &mut SelectStatement) -> &mut SelectStatement {
    use {members::Column as M, organizations::Column as O};
    query
        .expr_as(M::Id.into_expr(), "member_id")
        .expr_as(M::Name.into_expr(), "member_name")
        .expr_as(O::Id.into_expr(), "organization_id")
        .expr_as(O::Slug.into_expr(), "slug")
        .expr_as(O::Name.into_expr(), "organization_name")
        .expr_as(O::SecondFactorRequired.into_expr(), "requires_factor")
        .join(JoinType::LeftJoin, organizations::Entity, O::Id.into_expr().eq(M::OrganizationId.into_expr()))
}

pub(in crate::store) fn from_rows(rows: &[QueryResult]) -> Result<Memberships, Error> {
    let mut found = Memberships::default();
    for row in rows {
        let Some(member): Option<Uuid> = row.try_get_by("member_id")? else { continue };
        let id = OrganizationId(row.try_get_by("organization_id")?);
        if row.try_get_by("requires_factor")? {
            found.requiring_factor.insert(id);
        }
        let organization =
            OrganizationRef { id, slug: row.try_get_by("slug")?, name: row.try_get_by("organization_name")? };
        found.all.push(Membership { organization, member: MemberId(member), name: row.try_get_by("member_name")? });
    }
    found.all.sort_by_cached_key(|entry| (sort_key(&entry.organization.name), entry.organization.id));
    Ok(found)
}
