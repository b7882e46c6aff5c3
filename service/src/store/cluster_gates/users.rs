//! Stores the Kubernetes users whom a gate would have asked, didn't know, or would stop in an outage.

use super::GateRow;
use crate::Error;
use crate::store::Tx;
use crate::store::entities::gate_users::{Column as C, Entity, Model};
use governance::Timestamp;
use governance::ids::ClusterId;
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, EntityTrait, ExprTrait, IntoActiveModel, QueryFilter, QueryOrder};

/// Anyone with the gate's key can invent users, so only the most recent ones are kept.
const MAX_USERS: usize = 200;

pub async fn find(tx: &Tx, gate: &GateRow, name: &str) -> Result<Option<Model>, Error> {
    Ok(Entity::find_by_id((gate.cluster_id, name.to_owned())).one(&**tx).await?)
}

/// Records a change of a user, and counts it if it's protected. The organization must be locked.
pub async fn record(
    tx: &Tx,
    gate: &GateRow,
    name: &str,
    change: &str,
    is_protected: bool,
    now: Timestamp,
) -> Result<(), Error> {
    let update = Entity::update_many()
        .col_expr(C::Changes, Expr::col(C::Changes).add(i64::from(is_protected)))
        .col_expr(C::LastChange, Expr::value(change))
        .col_expr(C::LastSeenAt, Expr::value(now))
        .filter(C::ClusterId.eq(gate.cluster_id))
        .filter(C::Name.eq(name));
    if update.exec(&**tx).await?.rows_affected > 0 {
        return Ok(());
    }
    let cluster = ClusterId(gate.cluster_id);
    delete(tx, cluster, list(tx, cluster).await?.into_iter().skip(MAX_USERS - 1).map(|user| user.name)).await?;
    let row = Model {
        cluster_id: gate.cluster_id,
        name: name.to_owned(),
        organization_id: gate.organization_id,
        changes: is_protected.into(),
        last_change: change.to_owned(),
        last_seen_at: now,
    };
    Entity::insert(row.into_active_model()).exec_without_returning(&**tx).await?;
    Ok(())
}

/// Returns a gate's users, most recent first.
pub async fn list(tx: &Tx, cluster: ClusterId) -> Result<Vec<Model>, Error> {
    let query = Entity::find().filter(C::ClusterId.eq(cluster.0));
    Ok(query.order_by_desc(C::LastSeenAt).order_by_asc(C::Name).all(&**tx).await?)
}

pub(super) async fn delete(tx: &Tx, cluster: ClusterId, names: impl Iterator<Item = String>) -> Result<(), Error> {
    Entity::delete_many().filter(C::ClusterId.eq(cluster.0)).filter(C::Name.is_in(names)).exec(&**tx).await?;
    Ok(())
}

/// Deletes the users of all gates who were last seen before `before`.
pub async fn purge(tx: &Tx, before: Timestamp) -> Result<u64, Error> {
    Ok(Entity::delete_many().filter(C::LastSeenAt.lt(before)).exec(&**tx).await?.rows_affected)
}
