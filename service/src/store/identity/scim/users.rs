//! Stores the users that identity providers send over SCIM.

use super::connections::{self, ScimConnection};
use super::{Lookup, Resource};
use crate::Error;
use crate::store::database::json;
use crate::store::entities::scim_users::{Column as C, Entity, Model};
use crate::store::entities::{members, scim_connections, scim_members};
use crate::store::{MAX_ROWS_PER_STATEMENT, Tx};
use governance::ids::{LoginId, MemberId};
use governance::organization::scim::User;
use governance::support::names;
use sea_orm::sea_query::{Expr, ExprTrait, Func, IntoCondition, OnConflict};
use sea_orm::{
    ColumnTrait, EntityTrait, IntoActiveModel, PaginatorTrait, QueryFilter, QueryOrder, QuerySelect, QueryTrait,
};
use std::collections::BTreeSet;
use uuid::Uuid;

/// A SCIM user, with the member that it's linked to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoredScimUser {
    pub resource: Resource<User>,
    /// The active flag that the provider last sent.
    pub active: bool,
    /// `None` until the person has joined.
    pub member: Option<MemberId>,
}

/// Returns the matching users, the oldest first.
pub async fn find(tx: &Tx, connection: Uuid, lookup: Lookup<'_>) -> Result<Vec<StoredScimUser>, Error> {
    list(tx, connection, lookup.condition(C::Id, C::NameKey, C::ExternalId)).await
}

/// Returns the users with these ids. Skips unknown ids.
pub async fn by_ids(tx: &Tx, connection: Uuid, ids: &BTreeSet<Uuid>) -> Result<Vec<StoredScimUser>, Error> {
    let mut found = Vec::new();
    for ids in Vec::from_iter(ids.iter().copied()).chunks(MAX_ROWS_PER_STATEMENT) {
        found.extend(list(tx, connection, C::Id.is_in(ids.to_vec())).await?);
    }
    Ok(found)
}

/// Finds a user by their primary email address.
pub async fn by_email(tx: &Tx, connection: Uuid, email: &str) -> Result<Option<StoredScimUser>, Error> {
    Ok(list(tx, connection, C::Email.eq(email)).await?.pop())
}

/// Returns the users who have this address as any of their email addresses. The user whose primary address it is comes
/// first.
pub async fn by_any_email(tx: &Tx, connection: Uuid, address: &str) -> Result<Vec<StoredScimUser>, Error> {
    // Secondary addresses are only in the JSON, so this query scans all users. It runs only for people without a SCIM
    // user. SQLite lowercases only ASCII letters.
    let pattern = if address.is_ascii() { format!("%{address}%") } else { "%".to_owned() };
    let in_json = Func::lower(Expr::col(C::Attributes)).like(pattern);
    let mut found = list(tx, connection, C::Email.eq(address).or(in_json)).await?;
    found.retain(|user| user.resource.attributes.addresses().contains(address));
    found.sort_by_key(|user| user.resource.attributes.email() != address);
    Ok(found)
}

/// Links the SCIM users of member `from` to member `to`, in each connection where `to` has no SCIM user.
pub async fn reassign(tx: &Tx, from: MemberId, to: MemberId) -> Result<(), Error> {
    let taken = Entity::find().filter(C::MemberId.eq(to.0)).select_only().column(C::ConnectionId).into_query();
    let update = Entity::update_many().col_expr(C::MemberId, Expr::value(to.0)).filter(C::MemberId.eq(from.0));
    update.filter(C::ConnectionId.not_in_subquery(taken)).exec(&**tx).await?;
    Ok(())
}

pub async fn for_member(tx: &Tx, connection: Uuid, member: MemberId) -> Result<Option<StoredScimUser>, Error> {
    Ok(list(tx, connection, C::MemberId.eq(member.0)).await?.pop())
}

async fn list(tx: &Tx, connection: Uuid, filter: impl IntoCondition) -> Result<Vec<StoredScimUser>, Error> {
    let query = Entity::find().filter(C::ConnectionId.eq(connection)).filter(filter).order_by_asc(C::Id);
    let user = |row: Model| {
        let attributes = json::deserialize(&row.attributes)?;
        Ok(StoredScimUser {
            resource: Resource { id: row.id, attributes, created_at: row.created_at, changed_at: row.changed_at },
            active: row.active,
            member: row.member_id.map(MemberId),
        })
    };
    query.all(&**tx).await?.into_iter().map(user).collect()
}

pub async fn count_active(tx: &Tx, connection: Uuid) -> Result<u64, Error> {
    Ok(Entity::find().filter(C::ConnectionId.eq(connection)).filter(C::Active.eq(true)).count(&**tx).await?)
}

/// Returns the connections that manage any member with this login.
pub async fn managing_connections(tx: &Tx, login: LoginId) -> Result<Vec<ScimConnection>, Error> {
    let memberships = members::Entity::find().filter(members::Column::LoginId.eq(login.0));
    let users = Entity::find()
        .filter(C::MemberId.in_subquery(memberships.select_only().column(members::Column::Id).into_query()));
    let ids = users.select_only().column(C::ConnectionId).into_query();
    connections::list(tx, scim_connections::Column::Id.in_subquery(ids)).await
}

/// Inserts or replaces a user.
pub async fn save(tx: &Tx, connection: Uuid, user: &StoredScimUser) -> Result<(), Error> {
    let Resource { id, attributes, created_at, changed_at } = &user.resource;
    let row = Model {
        id: *id,
        connection_id: connection,
        name_key: names::key(&attributes.user_name),
        external_id: attributes.external_id.clone(),
        email: attributes.email(),
        active: user.active,
        member_id: user.member.map(|id| id.0),
        attributes: json::serialize(attributes)?,
        created_at: *created_at,
        changed_at: *changed_at,
    };
    let changing = [C::NameKey, C::ExternalId, C::Email, C::Active, C::MemberId, C::Attributes, C::ChangedAt];
    let replace = OnConflict::column(C::Id).update_columns(changing).to_owned();
    Entity::insert(row.into_active_model()).on_conflict(replace).exec_without_returning(&**tx).await?;
    Ok(())
}

/// Deletes a user and their group memberships.
pub async fn delete(tx: &Tx, id: Uuid) -> Result<(), Error> {
    Entity::delete_by_id(id).exec(&**tx).await?;
    Ok(())
}

/// Deletes all SCIM data about a member.
pub async fn erase(tx: &Tx, member: MemberId) -> Result<(), Error> {
    scim_members::Entity::delete_many().filter(scim_members::Column::MemberId.eq(member.0)).exec(&**tx).await?;
    Entity::delete_many().filter(C::MemberId.eq(member.0)).exec(&**tx).await?;
    Ok(())
}
