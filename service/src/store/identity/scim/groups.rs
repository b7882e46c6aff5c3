//! Stores the groups that identity providers send over SCIM.

use super::{Lookup, Resource};
use crate::Error;
use crate::store::entities::scim_group_users as pairs;
use crate::store::entities::scim_groups::{Column as C, Entity, Model};
use crate::store::{MAX_ROWS_PER_STATEMENT, Tx};
use governance::organization::scim::Group;
use governance::support::names;
use sea_orm::sea_query::OnConflict;
use sea_orm::{ColumnTrait, EntityTrait, IntoActiveModel, QueryFilter, QueryOrder, QuerySelect, QueryTrait};
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

/// Selects which of a group's users are loaded with it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GroupUserSelection {
    All,
    Only(Uuid),
    None,
}

/// Returns the matching groups, the oldest first.
pub async fn find(
    tx: &Tx,
    connection: Uuid,
    lookup: Lookup<'_>,
    selection: GroupUserSelection,
) -> Result<Vec<Resource<Group>>, Error> {
    let filter = lookup.condition(C::Id, C::NameKey, C::ExternalId);
    let query = Entity::find().filter(C::ConnectionId.eq(connection)).filter(filter);
    let user_filter = match selection {
        GroupUserSelection::All => {
            Some(pairs::Column::GroupId.in_subquery(query.clone().select_only().column(C::Id).into_query()))
        }
        GroupUserSelection::Only(user) => Some(pairs::Column::UserId.eq(user)),
        GroupUserSelection::None => None,
    };
    let mut users: BTreeMap<Uuid, BTreeSet<Uuid>> = BTreeMap::new();
    if let Some(user_filter) = user_filter {
        for pair in pairs::Entity::find().filter(user_filter).all(&**tx).await? {
            users.entry(pair.group_id).or_default().insert(pair.user_id);
        }
    }
    let group = |Model { id, name, external_id, created_at, changed_at, .. }| {
        let attributes = Group { display_name: name, external_id, users: users.remove(&id).unwrap_or_default() };
        Resource { id, attributes, created_at, changed_at }
    };
    Ok(query.order_by_asc(C::Id).all(&**tx).await?.into_iter().map(group).collect())
}

/// Inserts or replaces a group, and applies the difference between its users and `previous_users`.
pub async fn save(
    tx: &Tx,
    connection: Uuid,
    group: &Resource<Group>,
    previous_users: &BTreeSet<Uuid>,
) -> Result<(), Error> {
    let Group { display_name, external_id, users } = &group.attributes;
    let row = Model {
        id: group.id,
        connection_id: connection,
        name_key: names::key(display_name),
        external_id: external_id.clone(),
        name: display_name.clone(),
        created_at: group.created_at,
        changed_at: group.changed_at,
    };
    let replace =
        OnConflict::column(C::Id).update_columns([C::NameKey, C::ExternalId, C::Name, C::ChangedAt]).to_owned();
    Entity::insert(row.into_active_model()).on_conflict(replace).exec_without_returning(&**tx).await?;
    for leaving in Vec::from_iter(previous_users - users).chunks(MAX_ROWS_PER_STATEMENT) {
        let of_group = pairs::Entity::delete_many().filter(pairs::Column::GroupId.eq(group.id));
        of_group.filter(pairs::Column::UserId.is_in(leaving.to_vec())).exec(&**tx).await?;
    }
    for joining in Vec::from_iter(users - previous_users).chunks(MAX_ROWS_PER_STATEMENT) {
        let pair = |user: &Uuid| pairs::Model { group_id: group.id, user_id: *user }.into_active_model();
        let rows: Vec<_> = joining.iter().map(pair).collect();
        pairs::Entity::insert_many(rows).exec_without_returning(&**tx).await?;
    }
    Ok(())
}

pub async fn delete(tx: &Tx, id: Uuid) -> Result<(), Error> {
    Entity::delete_by_id(id).exec(&**tx).await?;
    Ok(())
}
