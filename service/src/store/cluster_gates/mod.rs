//! Stores the gates of clusters: here their settings and keys.

pub mod changes;
pub(crate) mod passes;
pub mod permits;
pub mod records;
pub mod releases;
pub mod users;

use super::Tx;
use super::database::json;
use super::database::prepared::{PreparedQuery, parameter};
use super::entities::cluster_gates::{Column as C, Entity, Model};
use super::entities::clusters;
use crate::{Error, secret};
use governance::Timestamp;
use governance::ids::{ClusterId, OrganizationId};
use governance::organization::resources::ClusterGateSettings;
use governance::reporting::erasure::Person;
use sea_orm::sea_query::{Expr, OnConflict};
use sea_orm::{ActiveModelTrait, ColumnTrait, EntityTrait, ExprTrait, IntoActiveModel, QueryFilter, QueryTrait};
use uuid::Uuid;

/// See the entity `cluster_gates` for the fields. It doesn't implement `Debug`, because it holds the gate's keys.
#[derive(Clone)]
pub struct GateRow {
    pub cluster_id: Uuid,
    pub organization_id: Uuid,
    pub key: String,
    pub previous_key: Option<String>,
    pub previous_key_until: Option<Timestamp>,
    pub hash_key: String,
    pub last_seen_at: Option<Timestamp>,
    pub last_revision: String,
}

fn from_row(tx: &Tx, row: Model) -> Result<GateRow, Error> {
    let Model {
        cluster_id,
        organization_id,
        key,
        previous_key,
        previous_key_until,
        hash_key,
        last_seen_at,
        last_revision,
    } = row;
    let (key, hash_key, previous_key) =
        (tx.open(&key)?, tx.open(&hash_key)?, previous_key.map(|key| tx.open(&key)).transpose()?);
    Ok(GateRow {
        cluster_id,
        organization_id,
        key,
        previous_key,
        previous_key_until,
        hash_key,
        last_seen_at,
        last_revision,
    })
}

fn to_row(tx: &Tx, gate: GateRow) -> Result<Model, Error> {
    let GateRow {
        cluster_id,
        organization_id,
        key,
        previous_key,
        previous_key_until,
        hash_key,
        last_seen_at,
        last_revision,
    } = gate;
    let (key, hash_key, previous_key) =
        (tx.seal(&key)?, tx.seal(&hash_key)?, previous_key.map(|key| tx.seal(&key)).transpose()?);
    Ok(Model {
        cluster_id,
        organization_id,
        key,
        previous_key,
        previous_key_until,
        hash_key,
        last_seen_at,
        last_revision,
    })
}

/// Stores a gate's settings. A new gate gets its keys.
pub async fn save(
    tx: &Tx,
    organization: OrganizationId,
    id: ClusterId,
    settings: &ClusterGateSettings,
) -> Result<(), Error> {
    let update =
        clusters::Entity::update_many().col_expr(clusters::Column::Gate, Expr::value(json::serialize(settings)?));
    update.filter(clusters::Column::Id.eq(id.0)).exec(&**tx).await?;
    let row = GateRow {
        cluster_id: id.0,
        organization_id: organization.0,
        key: secret::random(),
        previous_key: None,
        previous_key_until: None,
        hash_key: hex::encode(secret::key()),
        last_seen_at: None,
        last_revision: String::new(),
    };
    let keep_existing = OnConflict::column(C::ClusterId).do_nothing().to_owned();
    Entity::insert(to_row(tx, row)?.into_active_model())
        .on_conflict(keep_existing)
        .exec_without_returning(&**tx)
        .await?;
    Ok(())
}

pub async fn find(tx: &Tx, organization: OrganizationId, id: ClusterId) -> Result<Option<GateRow>, Error> {
    let row = Entity::find_by_id(id.0).filter(C::OrganizationId.eq(organization.0)).one(&**tx).await?;
    row.map(|row| from_row(tx, row)).transpose()
}

pub async fn list(tx: &Tx, organization: OrganizationId) -> Result<Vec<GateRow>, Error> {
    let rows = Entity::find().filter(C::OrganizationId.eq(organization.0)).all(&**tx).await?;
    rows.into_iter().map(|row| from_row(tx, row)).collect()
}

/// Finds a gate by its current or previous key, even if that has expired.
pub async fn find_by_key(tx: &Tx, key: &str) -> Result<Option<GateRow>, Error> {
    static QUERY: PreparedQuery = PreparedQuery::new(|| {
        let has_key = C::Key.into_expr().eq(parameter(1)).or(C::PreviousKey.into_expr().eq(parameter(1)));
        Entity::find().filter(has_key).into_query()
    });
    for stored in tx.secret_keys().stored_forms(key) {
        if let Some(row) = QUERY.first_model(tx, [stored.into()]).await? {
            return from_row(tx, row).map(Some);
        }
    }
    Ok(None)
}

pub async fn update(tx: &Tx, row: GateRow) -> Result<(), Error> {
    to_row(tx, row)?.into_active_model().reset_all().update(&**tx).await?;
    Ok(())
}

/// Removes the Kubernetes users of a person from all gates.
pub async fn erase(tx: &Tx, organization: OrganizationId, person: &Person) -> Result<(), Error> {
    let all = clusters::Entity::find().filter(clusters::Column::OrganizationId.eq(organization.0)).all(&**tx).await?;
    for (id, stored) in all.into_iter().filter_map(|row| Some((ClusterId(row.id), row.gate?))) {
        let mut settings: ClusterGateSettings = json::deserialize(&stored)?;
        let mapped: Vec<String> =
            settings.users.extract_if(.., |_, member| *member == person.member).map(|(name, _)| name).collect();
        if !mapped.is_empty() {
            save(tx, organization, id, &settings).await?;
        }
        let seen = users::list(tx, id).await?.into_iter().map(|user| user.name);
        users::delete(tx, id, seen.filter(|name| mapped.contains(name) || person.redact_names(name) != *name)).await?;
    }
    Ok(())
}
