//! Finds the environments and clusters that never got a request.

use crate::Error;
use crate::store::entities::{clusters, environments};
use crate::store::{Reader, Tx};
use governance::Target;
use governance::organization::grants::Resource;
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QuerySelect};
use std::collections::BTreeSet;
use uuid::Uuid;

/// Returns their IDs. Leaves out the private ones, of whose requests the reader learns nothing.
pub(crate) async fn among(tx: &Tx, reader: Reader, targets: &[Target]) -> Result<BTreeSet<Uuid>, Error> {
    let limit = reader.limit(tx).await?;
    let is_readable = |resource: Resource| limit.as_ref().is_none_or(|limit| !limit.hides_resource(resource));
    let mut environment_ids = Vec::new();
    let mut cluster_ids = Vec::new();
    for target in targets {
        match (target.project, target.environment, target.cluster) {
            (Some(project), Some(id), _) if is_readable(project.into()) => environment_ids.push(id.0),
            (None, None, Some(id)) if is_readable(id.into()) => cluster_ids.push(id.0),
            _ => {}
        }
    }
    let mut unused = find::<environments::Entity>(tx, environments::Column::Id, environment_ids).await?;
    unused.extend(find::<clusters::Entity>(tx, clusters::Column::Id, cluster_ids).await?);
    Ok(unused.into_iter().collect())
}

async fn find<E: EntityTrait>(tx: &Tx, id: E::Column, ids: Vec<Uuid>) -> Result<Vec<Uuid>, Error> {
    if ids.is_empty() {
        return Ok(ids);
    }
    // Binding a policy or freezing opens a request, too, but shows no use. Unlike `NOT EXISTS`, a subquery with a limit
    // never becomes a join over all requests.
    let has_none = format!(
        "(SELECT 1 FROM request_places AS place JOIN requests AS request ON request.id = place.request_id \
         WHERE place.resource_id = {}.id AND request.action NOT IN \
         ('environment.policy_update', 'environment.freeze', 'environment.unfreeze', 'break_glass.initiate') \
         ORDER BY place.number DESC LIMIT 1) IS NULL",
        E::default().table_name()
    );
    let query = E::find().select_only().column(id).filter(id.is_in(ids)).filter(Expr::cust(has_none));
    Ok(query.into_tuple().all(&**tx).await?)
}
