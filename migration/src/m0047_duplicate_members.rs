//! Members who are the same person as another member. Earlier releases let a user of a provider join a second time under
//! another address, and this marks those. It deactivates no one.

use crate::build::index;
use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::*;
use sea_orm_migration::sea_orm::{QueryResult, Statement};
use serde_json::Value;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        // Members are never deleted, so it needs no foreign key.
        manager.alter_table(Table::alter().table("members").add_column(uuid_null("duplicate_of")).to_owned()).await?;
        index(manager, "provider_links", &["email"]).await?;
        for (duplicate, counted) in duplicates(read_members(manager).await?) {
            let mut update = Query::update();
            update.table("members").value("duplicate_of", counted).and_where(Expr::col("id").eq(duplicate));
            manager.get_connection().execute(&update).await?;
        }
        Ok(())
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        manager.drop_index(Index::drop().name("provider_links_email").table("provider_links").to_owned()).await?;
        manager.alter_table(Table::alter().table("members").drop_column("duplicate_of").to_owned()).await
    }
}

#[derive(Default)]
struct Member {
    id: Uuid,
    organization: Uuid,
    /// Whether they are active, or only their provider deactivated them. Then their duplicate must not take their place.
    can_count: bool,
    addresses: BTreeSet<String>,
    /// The subject of their linked account, by issuer.
    subjects: BTreeMap<String, String>,
    /// The SCIM connections that have a user for them, and the addresses of these users.
    connections: BTreeSet<Uuid>,
    scim_addresses: BTreeSet<String>,
}

impl Member {
    /// Whether a provider tells them apart, though they share an address.
    fn is_other_person(&self, other: &Self) -> bool {
        let joined_by_scim =
            !self.scim_addresses.is_disjoint(&other.addresses) || !other.scim_addresses.is_disjoint(&self.addresses);
        let differs = |(issuer, subject)| other.subjects.get(issuer).is_some_and(|theirs| theirs != subject);
        !self.connections.is_disjoint(&other.connections) || self.subjects.iter().any(differs) && !joined_by_scim
    }
}

async fn rows(manager: &SchemaManager<'_>, sql: &str) -> Result<Vec<QueryResult>, DbErr> {
    manager.get_connection().query_all_raw(Statement::from_string(manager.get_database_backend(), sql)).await
}

async fn read_members(manager: &SchemaManager<'_>) -> Result<Vec<Member>, DbErr> {
    let mut members: BTreeMap<Uuid, Member> = BTreeMap::new();
    for row in rows(manager, "SELECT id, organization_id, active, email FROM members").await? {
        let (id, organization, can_count, email) = row.try_get_many_by_index::<(Uuid, Uuid, bool, String)>()?;
        members.insert(id, Member { id, organization, can_count, addresses: [email].into(), ..Member::default() });
    }
    let links =
        "SELECT m.id, l.issuer, l.subject, l.email FROM members m JOIN provider_links l ON l.login_id = m.login_id";
    for row in rows(manager, links).await? {
        let (id, issuer, subject, email) = row.try_get_many_by_index::<(Uuid, String, String, String)>()?;
        let member = members.entry(id).or_default();
        member.subjects.insert(issuer, subject);
        member.addresses.insert(email);
    }
    let users = "SELECT member_id, connection_id, active, attributes FROM scim_users WHERE member_id IS NOT NULL";
    for row in rows(manager, users).await? {
        let (id, connection, active, user) = row.try_get_many_by_index::<(Uuid, Uuid, bool, String)>()?;
        let user: Value = serde_json::from_str(&user).map_err(|error| DbErr::Migration(error.to_string()))?;
        let given = user["emails"].as_array().into_iter().flatten().map(|email| &email["value"]);
        let given = given.chain([&user["userName"]]).filter_map(Value::as_str).filter(|text| text.contains('@'));
        let member = members.entry(id).or_default();
        member.can_count |= !active;
        member.connections.insert(connection);
        member.scim_addresses.extend(given.map(|address| address.trim().to_lowercase()));
        member.addresses.extend(member.scim_addresses.iter().cloned());
    }
    Ok(members.into_values().collect())
}

/// Returns each duplicate with the member who counts in their place: the one whom SCIM manages, or else the one who is linked.
fn duplicates(mut members: Vec<Member>) -> Vec<(Uuid, Uuid)> {
    members
        .sort_by_key(|one| (Reverse((one.can_count, !one.connections.is_empty(), !one.subjects.is_empty())), one.id));
    // The earlier members with each address, and who counts for each of them.
    let mut holders: BTreeMap<(Uuid, &str), Vec<(&Member, Uuid)>> = BTreeMap::new();
    let mut found = Vec::new();
    for member in &members {
        let keys = || member.addresses.iter().map(|address| (member.organization, address.as_str()));
        let mut earlier = keys().filter_map(|key| holders.get(&key)).flatten();
        let counted = earlier.find(|(other, _)| !member.is_other_person(other)).map(|(_, counted)| *counted);
        found.extend(counted.map(|counted| (member.id, counted)));
        for key in keys() {
            holders.entry(key).or_default().push((member, counted.unwrap_or(member.id)));
        }
    }
    found
}
