//! Records that an identity provider deactivated a member or removed them from groups. The record outlives the SCIM
//! user and the provider's token.

use crate::Error;
use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::members;
use crate::store::entities::scim_members::{Column as C, Entity, Model};
use governance::ids::{MemberId, OrganizationId};
use sea_orm::sea_query::{Expr, OnConflict};
use sea_orm::{ColumnTrait, EntityTrait, IntoActiveModel, QueryFilter, QuerySelect, QueryTrait};
use std::collections::{BTreeMap, BTreeSet};

/// The access that one provider removed from one member.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ScimRemovals {
    /// Whether the provider deactivated the member. A provider can only reactivate members that it deactivated.
    pub deactivated: bool,
    /// The groups that the member has left since a login last reported their groups.
    pub left_groups: BTreeSet<String>,
}

/// Returns the groups that each member has left. Set `only` to limit the result to one member.
pub async fn left_groups(
    tx: &Tx,
    organization: OrganizationId,
    issuer: &str,
    only: Option<MemberId>,
) -> Result<BTreeMap<MemberId, BTreeSet<String>>, Error> {
    let all = members::Entity::find().filter(members::Column::OrganizationId.eq(organization.0));
    let member_filter = match only {
        Some(member) => C::MemberId.eq(member.0),
        None => C::MemberId.in_subquery(all.select_only().column(members::Column::Id).into_query()),
    };
    let rows = Entity::find().filter(member_filter).filter(C::Issuer.eq(issuer)).all(&**tx).await?;
    rows.into_iter().map(|row| Ok((MemberId(row.member_id), json::deserialize(&row.left_groups)?))).collect()
}

/// Updates a member's removals, and returns the previous value.
pub async fn edit(
    tx: &Tx,
    member: MemberId,
    issuer: &str,
    change: impl FnOnce(&mut ScimRemovals),
) -> Result<ScimRemovals, Error> {
    let before = match Entity::find_by_id((member.0, issuer.to_owned())).one(&**tx).await? {
        Some(row) => ScimRemovals { deactivated: row.deactivated, left_groups: json::deserialize(&row.left_groups)? },
        None => ScimRemovals::default(),
    };
    let mut after = before.clone();
    change(&mut after);
    if after != before {
        let left_groups = json::serialize(&after.left_groups)?;
        let row = Model { member_id: member.0, issuer: issuer.to_owned(), deactivated: after.deactivated, left_groups };
        let replace =
            OnConflict::columns([C::MemberId, C::Issuer]).update_columns([C::Deactivated, C::LeftGroups]).to_owned();
        Entity::insert(row.into_active_model()).on_conflict(replace).exec_without_returning(&**tx).await?;
    }
    Ok(before)
}

/// Returns whether any provider has deactivated the member.
pub async fn is_deactivated(tx: &Tx, member: MemberId) -> Result<bool, Error> {
    Ok(Entity::find().filter(C::MemberId.eq(member.0)).filter(C::Deactivated.eq(true)).one(&**tx).await?.is_some())
}

/// Clears all providers' deactivation marks, after someone has manually reactivated the member.
pub async fn clear_deactivation(tx: &Tx, member: MemberId) -> Result<(), Error> {
    Entity::update_many()
        .col_expr(C::Deactivated, Expr::value(false))
        .filter(C::MemberId.eq(member.0))
        .exec(&**tx)
        .await?;
    Ok(())
}
