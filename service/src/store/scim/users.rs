//! The users that providers sent.

use super::connections::{self, Connection};
use super::{Lookup, Resource};
use crate::Error;
use crate::store::entities::scim_users::{Column as C, Entity, Model};
use crate::store::entities::{members, scim_connections, scim_members};
use crate::store::{CHUNK, Tx, json};
use governance::ids::{LoginId, MemberId};
use governance::names;
use governance::scim::User;
use sea_orm::sea_query::{Expr, ExprTrait, Func, IntoCondition, OnConflict};
use sea_orm::{
    ColumnTrait, EntityTrait, IntoActiveModel, PaginatorTrait, QueryFilter, QueryOrder, QuerySelect, QueryTrait,
};
use std::collections::BTreeSet;
use uuid::Uuid;

/// A user, and what Countersign made of it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoredUser {
    pub resource: Resource<User>,
    /// What the provider said last.
    pub active: bool,
    /// `None` until the person has joined.
    pub member: Option<MemberId>,
}

/// Users, the oldest first.
pub async fn find(tx: &Tx, connection: Uuid, lookup: Lookup<'_>) -> Result<Vec<StoredUser>, Error> {
    all(tx, connection, lookup.condition(C::Id, C::NameKey, C::ExternalId)).await
}

/// The users with these ids. Unknown ids are left out.
pub async fn with_ids(tx: &Tx, connection: Uuid, ids: &BTreeSet<Uuid>) -> Result<Vec<StoredUser>, Error> {
    let mut found = Vec::new();
    for ids in Vec::from_iter(ids.iter().copied()).chunks(CHUNK) {
        found.extend(all(tx, connection, C::Id.is_in(ids.to_vec())).await?);
    }
    Ok(found)
}

/// The user with an email address.
pub async fn by_email(tx: &Tx, connection: Uuid, email: &str) -> Result<Option<StoredUser>, Error> {
    Ok(all(tx, connection, C::Email.eq(email)).await?.pop())
}

/// Returns the users who have an address as any of theirs. The one whose main address it is comes first.
pub async fn with_address(tx: &Tx, connection: Uuid, address: &str) -> Result<Vec<StoredUser>, Error> {
    // The other addresses are only in the JSON, so this reads every user. It runs only for people who have no user.
    // SQLite changes the case of ASCII letters only.
    let pattern = if address.is_ascii() { format!("%{address}%") } else { "%".to_owned() };
    let in_json = Func::lower(Expr::col(C::Attributes)).like(pattern);
    let mut found = all(tx, connection, C::Email.eq(address).or(in_json)).await?;
    found.retain(|user| user.resource.attributes.addresses().contains(address));
    found.sort_by_key(|user| user.resource.attributes.email() != address);
    Ok(found)
}

/// Passes a member's users on to another member, at each connection where that one has none.
pub async fn pass_on(tx: &Tx, from: MemberId, to: MemberId) -> Result<(), Error> {
    let taken = Entity::find().filter(C::MemberId.eq(to.0)).select_only().column(C::ConnectionId).into_query();
    let update = Entity::update_many().col_expr(C::MemberId, Expr::value(to.0)).filter(C::MemberId.eq(from.0));
    update.filter(C::ConnectionId.not_in_subquery(taken)).exec(&**tx).await?;
    Ok(())
}

/// The user that stands for a member.
pub async fn of_member(tx: &Tx, connection: Uuid, member: MemberId) -> Result<Option<StoredUser>, Error> {
    Ok(all(tx, connection, C::MemberId.eq(member.0)).await?.pop())
}

async fn all(tx: &Tx, connection: Uuid, which: impl IntoCondition) -> Result<Vec<StoredUser>, Error> {
    let query = Entity::find().filter(C::ConnectionId.eq(connection)).filter(which).order_by_asc(C::Id);
    let user = |row: Model| {
        let attributes = json::read(&row.attributes)?;
        Ok(StoredUser {
            resource: Resource { id: row.id, attributes, created_at: row.created_at, changed_at: row.changed_at },
            active: row.active,
            member: row.member_id.map(MemberId),
        })
    };
    query.all(&**tx).await?.into_iter().map(user).collect()
}

/// How many users are active.
pub async fn count_active(tx: &Tx, connection: Uuid) -> Result<u64, Error> {
    Ok(Entity::find().filter(C::ConnectionId.eq(connection)).filter(C::Active.eq(true)).count(&**tx).await?)
}

/// The connections that manage a member with this login.
pub async fn managing(tx: &Tx, login: LoginId) -> Result<Vec<Connection>, Error> {
    let theirs = members::Entity::find().filter(members::Column::LoginId.eq(login.0));
    let users =
        Entity::find().filter(C::MemberId.in_subquery(theirs.select_only().column(members::Column::Id).into_query()));
    let ids = users.select_only().column(C::ConnectionId).into_query();
    connections::all(tx, scim_connections::Column::Id.in_subquery(ids)).await
}

/// Adds or replaces a user.
pub async fn save(tx: &Tx, connection: Uuid, user: &StoredUser) -> Result<(), Error> {
    let Resource { id, attributes, created_at, changed_at } = &user.resource;
    let row = Model {
        id: *id,
        connection_id: connection,
        name_key: names::key(&attributes.user_name),
        external_id: attributes.external_id.clone(),
        email: attributes.email(),
        active: user.active,
        member_id: user.member.map(|id| id.0),
        attributes: json::write(attributes)?,
        created_at: *created_at,
        changed_at: *changed_at,
    };
    let changing = [C::NameKey, C::ExternalId, C::Email, C::Active, C::MemberId, C::Attributes, C::ChangedAt];
    let replace = OnConflict::column(C::Id).update_columns(changing).to_owned();
    Entity::insert(row.into_active_model()).on_conflict(replace).exec_without_returning(&**tx).await?;
    Ok(())
}

/// Removes a user, also from its groups.
pub async fn delete(tx: &Tx, id: Uuid) -> Result<(), Error> {
    Entity::delete_by_id(id).exec(&**tx).await?;
    Ok(())
}

/// Removes all that providers sent about a member.
pub async fn erase(tx: &Tx, member: MemberId) -> Result<(), Error> {
    scim_members::Entity::delete_many().filter(scim_members::Column::MemberId.eq(member.0)).exec(&**tx).await?;
    Entity::delete_many().filter(C::MemberId.eq(member.0)).exec(&**tx).await?;
    Ok(())
}
